package io.vigil.core.script;

import io.vigil.core.base.SplitArguments;
import io.vigil.core.spec.CommandError;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The first line of a script, {@code #!lua flags=no-writes,allow-stale}.
 *
 * @param length bytes of that line, its end not included; 0 when there is none
 */
record Shebang(ScriptFlag.Set flags, int length) {
  private static final Shebang NONE = new Shebang(ScriptFlag.Set.UNDECLARED, 0);
  private static final String FLAGS = "flags=";

  /** Reads the first line of a script. */
  static Shebang of(byte[] body) {
    if (!begins(body)) {
      return NONE;
    }
    int end = endOfLine(body);
    if (end < 0) {
      throw new CommandError("ERR Invalid script shebang");
    }
    List<String> words = words(body, end);
    if (words == null || words.isEmpty()) {
      throw new CommandError("ERR Invalid engine in script shebang");
    }
    if (!words.get(0).equals("#!lua")) {
      throw new CommandError("ERR Unexpected engine in script shebang: " + words.get(0));
    }
    ScriptFlag.Set flags = ScriptFlag.Set.NONE;
    for (String word : words.subList(1, words.size())) {
      if (!word.startsWith(FLAGS)) {
        throw new CommandError("ERR Unknown lua shebang option: " + word);
      }
      flags = addFlags(flags, word.substring(FLAGS.length()));
    }
    return new Shebang(flags, end);
  }

  private static ScriptFlag.Set addFlags(ScriptFlag.Set flags, String list) {
    ScriptFlag.Set all = flags;
    if (list.isEmpty()) {
      return all;
    }
    for (String name : list.split(",", -1)) {
      ScriptFlag flag = ScriptFlag.named(name);
      if (flag == null) {
        throw new CommandError("ERR Unexpected flag in script shebang: " + name);
      }
      all = all.with(flag);
    }
    return all;
  }

  /** True when a source begins with such a line. */
  static boolean begins(byte[] body) {
    return body.length >= 2 && body[0] == '#' && body[1] == '!';
  }

  /** Where the first line ends, or -1; as in C, a zero byte ends everything. */
  static int endOfLine(byte[] body) {
    for (int i = 0; i < body.length && body[i] != 0; i++) {
      if (body[i] == '\n') {
        return i;
      }
    }
    return -1;
  }

  /** The words of the first line; null when its quotes do not match. */
  static List<String> words(byte[] body, int end) {
    List<byte[]> words = SplitArguments.of(body, 0, end);
    return words == null
        ? null
        : words.stream().map(word -> new String(word, StandardCharsets.ISO_8859_1)).toList();
  }
}
