package io.vigil.it.differential;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a stock server says about a command: COMMAND DOCS gives its words as a tree, COMMAND INFO
 * its tips.
 *
 * @param words the name, of two words for a subcommand
 * @param group such as {@code string} or {@code sorted-set}
 * @param tips among them {@code nondeterministic_output} and {@code nondeterministic_output_order}
 */
record Grammar(List<String> words, String group, List<String> tips, List<Argument> arguments) {
  /**
   * An argument or a group of them.
   *
   * @param type of COMMAND DOCS: {@code key}, {@code integer}, {@code oneof}, {@code block} ...
   * @param token the word that stands before it, or is all of it; null for none
   */
  record Argument(
      String name, String type, String token, List<String> flags, List<Argument> arguments) {}

  String name() {
    return String.join(" ", words);
  }

  boolean hasTip(String tip) {
    return tips.contains(tip);
  }

  /** All commands of a server, containers replaced by their subcommands. */
  static List<Grammar> of(RawClient server) {
    Map<String, List<String>> tips = new TreeMap<>();
    for (Reply command : elements(server.call(List.of("COMMAND")).reply())) {
      noteTips(tips, elements(command));
    }
    List<Grammar> grammars = new ArrayList<>();
    Map<String, Reply> docs = fields(server.call(List.of("COMMAND", "DOCS")).reply());
    docs.forEach((name, command) -> add(grammars, List.of(name), "", fields(command), tips));
    return grammars;
  }

  private static void noteTips(Map<String, List<String>> tips, List<Reply> command) {
    tips.put(command.get(0).asText(), texts(command.get(7)));
    elements(command.get(9)).forEach(subcommand -> noteTips(tips, elements(subcommand)));
  }

  private static void add(
      List<Grammar> grammars,
      List<String> words,
      String group,
      Map<String, Reply> fields,
      Map<String, List<String>> tips) {
    String ownGroup = fields.containsKey("group") ? fields.get("group").asText() : group;
    if (fields.containsKey("subcommands")) {
      fields(fields.get("subcommands"))
          .forEach(
              (name, command) -> {
                List<String> both = List.of(name.split("\\|"));
                add(grammars, both, ownGroup, fields(command), tips);
              });
      return;
    }
    List<String> ownTips = tips.getOrDefault(String.join("|", words), List.of());
    grammars.add(new Grammar(words, ownGroup, ownTips, arguments(fields)));
  }

  private static List<Argument> arguments(Map<String, Reply> fields) {
    List<Argument> arguments = new ArrayList<>();
    for (Reply each : elements(fields.get("arguments"))) {
      Map<String, Reply> argument = fields(each);
      String token = argument.containsKey("token") ? argument.get("token").asText() : null;
      List<String> flags = texts(argument.get("flags"));
      String name = argument.get("name").asText();
      String type = argument.get("type").asText();
      arguments.add(new Argument(name, type, token, flags, arguments(argument)));
    }
    return arguments;
  }

  private static List<String> texts(Reply reply) {
    return elements(reply).stream().map(Reply::asText).toList();
  }

  private static List<Reply> elements(Reply reply) {
    return reply instanceof Reply.Array array ? array.elements() : List.of();
  }

  private static Map<String, Reply> fields(Reply reply) {
    List<Reply> elements = elements(reply);
    Map<String, Reply> fields = new TreeMap<>();
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      fields.put(elements.get(i).asText(), elements.get(i + 1));
    }
    return fields;
  }
}
