package io.vigil.core.script;

import io.vigil.core.spec.CommandError;
import java.util.List;
import java.util.Locale;

/**
 * The first line of a library of functions, {@code #!lua name=mylib}.
 *
 * @param length bytes of that line, its end not included
 */
record LibraryHead(String engine, String name, int length) {
  private static final String NAME = "name=";

  static LibraryHead of(byte[] source) {
    if (!Shebang.begins(source)) {
      throw new CommandError("ERR Missing library metadata");
    }
    int end = Shebang.endOfLine(source);
    List<String> words = end < 0 ? null : Shebang.words(source, end);
    if (words == null || words.isEmpty()) {
      throw new CommandError("ERR Invalid library metadata");
    }
    String name = null;
    for (String word : words.subList(1, words.size())) {
      if (!word.toLowerCase(Locale.ROOT).startsWith(NAME)) {
        throw new CommandError("ERR Invalid metadata value given: " + word);
      }
      if (name != null) {
        throw new CommandError(
            "ERR Invalid metadata value, name argument was given multiple times");
      }
      name = word.substring(NAME.length());
    }
    if (name == null) {
      throw new CommandError("ERR Library name was not given");
    }
    return new LibraryHead(words.get(0).substring(2), name, end);
  }

  /** Refuses a name of a library or function with other characters than Redis allows. */
  static boolean isName(String name) {
    boolean plain = !name.isEmpty();
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      plain &= c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_';
    }
    return plain;
  }
}
