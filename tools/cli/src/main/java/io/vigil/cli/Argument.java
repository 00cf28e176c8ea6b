package io.vigil.cli;

import java.util.List;
import java.util.stream.Collectors;

/**
 * An argument as COMMAND DOCS describes it. {@link #toString} gives the usual notation.
 *
 * @param token the keyword that precedes it, or null
 * @param repeatsToken whether each repetition has the keyword
 * @param parts the alternatives of a {@code oneof}, or the members of a {@code block}
 */
record Argument(
    String name,
    String type,
    String token,
    boolean optional,
    boolean multiple,
    boolean repeatsToken,
    List<Argument> parts) {

  static String notation(List<Argument> arguments, String separator) {
    return arguments.stream().map(Argument::toString).collect(Collectors.joining(separator));
  }

  boolean isFlag() {
    return type.equals("pure-token");
  }

  /** What must follow the keyword. */
  Argument afterToken() {
    return new Argument(name, type, null, false, multiple && !repeatsToken, false, parts);
  }

  /** The further repetitions, which may be left out. */
  Argument repetitions() {
    return new Argument(name, type, token, true, true, repeatsToken, parts);
  }

  @Override
  public String toString() {
    String value =
        switch (type) {
          case "oneof" -> notation(parts, "|");
          case "block" -> notation(parts, " ");
          case "pure-token" -> "";
          default -> orQuotes(name);
        };
    String keyword = token == null ? "" : orQuotes(token) + (isFlag() ? "" : " ");
    String shown = keyword + value;
    if (multiple) {
      shown += " [" + (repeatsToken ? keyword : "") + value + " ...]";
    }
    return optional ? "[" + shown + "]" : shown;
  }

  private static String orQuotes(String text) {
    return text.isEmpty() ? "\"\"" : text;
  }
}
