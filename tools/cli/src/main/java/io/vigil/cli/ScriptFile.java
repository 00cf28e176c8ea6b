package io.vigil.cli;

import io.vigil.admin.tool.CliExit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code --eval FILE KEY... , ARGUMENT...}: the words on the command line as a call of EVAL with
 * the script in the file.
 */
final class ScriptFile {
  private ScriptFile() {}

  static List<byte[]> call(CliOptions options) {
    byte[] script;
    try {
      script = Files.readAllBytes(Path.of(options.file));
    } catch (NoSuchFileException ignored) {
      throw new CliExit(1, "Can't open file '" + options.file + "': No such file or directory");
    } catch (IOException e) {
      throw new CliExit(1, "Can't open file '" + options.file + "': " + CliSession.reason(e));
    }
    List<byte[]> words = new ArrayList<>(options.command);
    int keys = 0;
    while (keys < words.size() && !isComma(words.get(keys))) {
      keys++;
    }
    if (keys < words.size()) {
      words.remove(keys);
    }
    byte[] count = Integer.toString(keys).getBytes(StandardCharsets.US_ASCII);
    words.addAll(0, List.of("EVAL".getBytes(StandardCharsets.US_ASCII), script, count));
    return words;
  }

  private static boolean isComma(byte[] word) {
    return word.length == 1 && word[0] == ',';
  }
}
