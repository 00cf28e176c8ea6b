package io.vigil.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Text between this program and the system. What comes from users, files and the wire has one
 * character per byte here, whatever it means; the JDK takes and gives names of files and words of
 * processes as the text that the bytes are in UTF-8.
 *
 * <p>The JDK can name no file whose name is not UTF-8. Such a name is taken as Latin-1: the file is
 * a new one beside it.
 */
public final class SystemText {
  private static byte[] startedWith;

  private SystemText() {}

  /** For the JDK, what has one character per byte. */
  public static String decoded(String bytes) {
    if (isAscii(bytes)) {
      return bytes;
    }
    byte[] encoded = bytes.getBytes(StandardCharsets.ISO_8859_1);
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(encoded)).toString();
    } catch (CharacterCodingException ignored) {
      return bytes;
    }
  }

  /** What the JDK gave, with one character per byte. */
  public static String encoded(String text) {
    return isAscii(text)
        ? text
        : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** The arguments of {@code main} with one character per byte. */
  public static String[] encodedArguments(String[] arguments) {
    String[] encoded = new String[arguments.length];
    int next = 0;
    for (byte[] typed : argumentBytes(arguments)) {
      encoded[next++] = new String(typed, StandardCharsets.ISO_8859_1);
    }
    return encoded;
  }

  private static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0x7f) {
        return false;
      }
    }
    return true;
  }

  /**
   * The arguments of {@code main} in the bytes that the user typed, which need not be UTF-8: where
   * any is beyond ASCII, Linux is asked for them.
   */
  public static List<byte[]> argumentBytes(String[] arguments) {
    List<byte[]> decoded = new ArrayList<>(arguments.length);
    boolean plain = true;
    for (String argument : arguments) {
      decoded.add(argument.getBytes(StandardCharsets.UTF_8));
      plain &= isAscii(argument);
    }
    if (plain) {
      return decoded;
    }
    try {
      List<byte[]> all = commandLine();
      return all.subList(all.size() - arguments.length, all.size());
    } catch (IOException ignored) {
      return decoded; // not Linux: they are the best there is
    }
  }

  /** This process's command line as it was started, before {@link ProcessList} changed it. */
  public static synchronized List<byte[]> commandLine() throws IOException {
    if (startedWith == null) {
      startedWith = Files.readAllBytes(Path.of("/proc/self/cmdline"));
    }
    List<byte[]> words = new ArrayList<>();
    byte[] line = startedWith;
    int start = 0;
    for (int i = 0; i < line.length; i++) {
      if (line[i] == 0) {
        words.add(Arrays.copyOfRange(line, start, i));
        start = i + 1;
      }
    }
    return words;
  }
}
