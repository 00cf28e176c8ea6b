package io.vigil.cli;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Works out which arguments may still follow on a line that is being typed. */
final class ArgumentHints {
  private ArgumentHints() {}

  /** The text to show after {@code line}; empty if the line fits no command or is complete. */
  static String after(String line, List<CommandDocs> commands) {
    List<byte[]> split = Quoting.split(line.getBytes(StandardCharsets.UTF_8));
    if (split == null) {
      return "";
    }
    List<String> typed = split.stream().map(w -> new String(w, StandardCharsets.UTF_8)).toList();
    List<Argument> rest = null;
    int used = 0;
    for (CommandDocs command : commands) {
      int length = command.name().indexOf(' ') < 0 ? 1 : 2;
      if (length > used
          && length <= typed.size()
          && String.join(" ", typed.subList(0, length)).equalsIgnoreCase(command.name())) {
        rest = command.arguments();
        used = length;
      }
    }
    for (int i = used; i < typed.size() && rest != null; i++) {
      List<Argument> afterKeyword = take(rest, typed.get(i));
      rest = afterKeyword != null ? afterKeyword : take(rest, null);
    }
    if (rest == null || rest.isEmpty()) {
      return "";
    }
    return (line.endsWith(" ") ? "" : " ") + Argument.notation(rest, " ");
  }

  /**
   * What remains of a sequence after {@code keyword}, or after a value if that is null. Returns
   * null if it cannot come next.
   */
  private static List<Argument> take(List<Argument> sequence, String keyword) {
    for (int i = 0; i < sequence.size(); i++) {
      List<Argument> rest = enter(sequence.get(i), keyword);
      if (rest != null) {
        if (keyword != null && sequence.get(i).optional()) {
          // Options come in any order.
          sequence.subList(0, i).stream()
              .filter(one -> enter(one, null) == null)
              .forEach(rest::add);
        }
        rest.addAll(sequence.subList(i + 1, sequence.size()));
        return rest;
      }
      if (!sequence.get(i).optional()) {
        break;
      }
    }
    return null;
  }

  /** As {@link #take}, for one argument. */
  private static List<Argument> enter(Argument argument, String keyword) {
    List<Argument> rest = null;
    if (argument.token() != null) {
      if (argument.token().equalsIgnoreCase(keyword)) {
        rest = new ArrayList<>(argument.isFlag() ? List.of() : List.of(argument.afterToken()));
      }
    } else if (argument.type().equals("block")) {
      rest = take(argument.parts(), keyword);
    } else if (argument.type().equals("oneof")) {
      for (int i = 0; i < argument.parts().size() && rest == null; i++) {
        rest = enter(argument.parts().get(i), keyword);
      }
    } else if (keyword == null) {
      rest = new ArrayList<>();
    }
    if (rest != null
        && argument.multiple()
        && (argument.token() == null || argument.repeatsToken())) {
      rest.add(argument.repetitions());
    }
    return rest;
  }
}
