package io.vigil.transport;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Takes secrets out of this process's command line, which every local user can read. Linux shows it
 * from the process's own memory, where it can be overwritten.
 */
public final class ProcessList {
  /** Of {@code arg_start} in /proc/self/stat, counted from the field after the program's name. */
  private static final int ARGUMENTS_FIELD = 45;

  private ProcessList() {}

  /**
   * Removes the values of secret options.
   *
   * @param arguments those of {@code main}
   * @param isSecret is given an option with its dashes, and without a value in the same argument
   * @param severalValues whether an option's values reach to the next that begins with {@code --}
   * @return a warning for the user, if secrets stay visible
   */
  public static Optional<String> hide(
      String[] arguments, Predicate<String> isSecret, boolean severalValues) {
    boolean hasSecret = false;
    for (String argument : arguments) { // A stream would be the only one in a start of vigil-cli.
      hasSecret |= isSecret.test(name(argument));
    }
    if (!hasSecret) {
      return Optional.empty();
    }
    try {
      List<String> all = new ArrayList<>();
      SystemText.commandLine()
          .forEach(word -> all.add(new String(word, StandardCharsets.ISO_8859_1)));
      // The JVM's own options come first. Arguments from an @file are not there at all.
      List<String> own = all.subList(Math.max(0, all.size() - arguments.length), all.size());
      List<String> shown = withoutSecrets(own, isSecret, severalValues);
      own.clear();
      own.addAll(shown);
      overwrite(String.join("\0", all).getBytes(StandardCharsets.ISO_8859_1));
      return Optional.empty();
    } catch (IOException e) {
      String reason =
          e instanceof NoSuchFileException ? "this system has no /proc" : e.getMessage();
      return Optional.of(
          "A password given as an option stays visible in the process list: " + reason);
    }
  }

  private static String name(String argument) {
    int end = 0;
    while (end < argument.length() && argument.charAt(end) > ' ' && argument.charAt(end) != '=') {
      end++;
    }
    return argument.substring(0, end);
  }

  private static List<String> withoutSecrets(
      List<String> arguments, Predicate<String> isSecret, boolean severalValues) {
    List<String> shown = new ArrayList<>();
    boolean valueFollows = false;
    boolean inSecret = false;
    for (String argument : arguments) {
      String name = name(argument);
      if (isSecret.test(name)) {
        shown.add(name);
        valueFollows = name.equals(argument.stripTrailing());
        inSecret = severalValues;
      } else if (valueFollows) {
        valueFollows = false;
      } else if (!inSecret || argument.startsWith("--")) {
        shown.add(argument);
        inSecret = false;
      }
    }
    return shown;
  }

  private static void overwrite(byte[] line) throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    boolean known = fields.length > ARGUMENTS_FIELD + 1;
    long start = known ? Long.parseUnsignedLong(fields[ARGUMENTS_FIELD]) : 0;
    long end = known ? Long.parseUnsignedLong(fields[ARGUMENTS_FIELD + 1]) : 0;
    if (end - start <= line.length) {
      throw new IOException("the kernel does not say where the arguments are");
    }
    try (RandomAccessFile memory = new RandomAccessFile("/proc/self/mem", "rw")) {
      memory.seek(start);
      memory.write(Arrays.copyOf(line, (int) (end - start)));
    }
  }
}
