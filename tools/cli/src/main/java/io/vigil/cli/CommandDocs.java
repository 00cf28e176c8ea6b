package io.vigil.cli;

import io.vigil.admin.client.Replies;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What the server says of its own commands: the answer of COMMAND DOCS as a sorted list, so that
 * help and completion tell of the server at the other end and not of the one this tool was built
 * with.
 *
 * @param name in capitals, with its container ({@code CONFIG GET})
 */
record CommandDocs(
    String name, List<Argument> arguments, String summary, String since, String group) {

  /** Reads the answer of COMMAND DOCS; empty if it is an error. */
  static List<CommandDocs> of(Reply answer) {
    List<CommandDocs> all = new ArrayList<>();
    Replies.map(answer).forEach((name, description) -> add(all, name, description));
    all.sort(Comparator.comparing(CommandDocs::name));
    return all;
  }

  private static void add(List<CommandDocs> all, String name, Reply description) {
    Map<String, Reply> fields = Replies.map(description);
    String shownName = name.replace('|', ' ').toUpperCase(Locale.ROOT);
    all.add(
        new CommandDocs(
            shownName,
            arguments(fields),
            textOf(fields, "summary"),
            textOf(fields, "since"),
            textOf(fields, "group")));
    Replies.map(fields.getOrDefault("subcommands", Reply.NIL))
        .forEach((sub, its) -> add(all, sub, its));
  }

  /** The arguments in the usual notation ({@code key [NX|XX]}). */
  String parameters() {
    return Argument.notation(arguments, " ");
  }

  private static List<Argument> arguments(Map<String, Reply> owner) {
    List<Argument> arguments = new ArrayList<>();
    for (Reply each : owner.getOrDefault("arguments", Reply.NIL).elements()) {
      Map<String, Reply> fields = Replies.map(each);
      arguments.add(
          new Argument(
              textOf(fields, "name"),
              textOf(fields, "type"),
              fields.containsKey("token") ? textOf(fields, "token") : null,
              hasFlag(fields, "optional"),
              hasFlag(fields, "multiple"),
              hasFlag(fields, "multiple_token"),
              arguments(fields)));
    }
    return arguments;
  }

  private static boolean hasFlag(Map<String, Reply> argument, String flag) {
    for (Reply each : argument.getOrDefault("flags", Reply.NIL).elements()) {
      if (flag.equals(each.utf8())) {
        return true;
      }
    }
    return false;
  }

  private static String textOf(Map<String, Reply> fields, String name) {
    String text = fields.getOrDefault(name, Reply.NIL).utf8();
    return text != null ? text : "";
  }
}
