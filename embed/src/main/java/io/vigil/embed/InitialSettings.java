package io.vigil.embed;

import io.vigil.core.config.Directive;
import io.vigil.core.node.Node;
import io.vigil.core.pubsub.PubSub;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The values of a server's directives and the rules of its users, by name, when it started. */
record InitialSettings(
    Map<String, String> values, Map<String, String> users, boolean hasClientTimeout) {
  static InitialSettings of(Node node) {
    Map<String, String> values = new LinkedHashMap<>();
    node.sessions().settings().all().forEach(each -> values.put(each.name(), each.text()));
    return new InitialSettings(
        values, usersOf(node), node.sessions().settings().vigilGroupClientTimeoutMs.isAssigned());
  }

  private static Map<String, String> usersOf(Node node) {
    Map<String, String> users = new LinkedHashMap<>();
    node.access()
        .users()
        .forEach(user -> users.put(user.name(), node.access().portable().rulesOf(user.name())));
    return users;
  }

  /** Without {@code shared}, it leaves out what the node gets from its group's primary. */
  void restore(VigilServer server, boolean shared) {
    Waiting.answer(server.ask(node -> configCommands(node, shared))).forEach(server::call);
    if (shared) { // Only now, because requirepass changes the default user.
      Waiting.answer(server.ask(this::aclCommands)).forEach(server::call);
    }
  }

  private List<String[]> configCommands(Node node, boolean shared) {
    List<String[]> commands = new ArrayList<>();
    for (Directive directive : node.sessions().settings().all()) {
      String initial = values.get(directive.name());
      if (!initial.equals(directive.text())
          && !isKept(directive, node)
          && (shared || !directive.isGroupWide())) {
        commands.add(new String[] {"CONFIG", "SET", directive.name(), initial});
      }
    }
    return commands;
  }

  /**
   * The role is no setting, and the node itself maintains the list of shards. A cached Spring
   * context listens to events that it turned on once.
   */
  private static boolean isKept(Directive directive, Node node) {
    return switch (directive.name()) {
      case "replicaof", "vigil-shards" -> true;
      case "notify-keyspace-events" -> node.services().pubSub().names(PubSub.Kind.PATTERN) > 0;
      default -> false;
    };
  }

  private List<String[]> aclCommands(Node node) {
    List<String[]> commands = new ArrayList<>();
    Map<String, String> current = usersOf(node);
    users.forEach(
        (name, rules) -> {
          if (!rules.equals(current.remove(name))) {
            commands.add(("ACL SETUSER " + name + " reset " + rules).split(" "));
          }
        });
    current.keySet().forEach(name -> commands.add(new String[] {"ACL", "DELUSER", name}));
    return commands;
  }
}
