package io.vigil.sim;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Creates users, loads scripts and changes a group-wide setting while faults go on. In the end all
 * nodes must have every acknowledged change, and agree on the others.
 */
final class SharedStateCheck {
  private static final String SETTING = "slowlog-max-len";
  private static final long TIMEOUT_MS = 2_000;

  private final Scenario scenario;
  private final List<String> users = new ArrayList<>();
  private final List<String> scripts = new ArrayList<>();

  /** Those that were acknowledged, beginning with the default. */
  private final List<String> values = new ArrayList<>(List.of("128"));

  /** How many of the values were acknowledged before a later one was even sent. */
  private int overwritten;

  private int changes;

  SharedStateCheck(Scenario scenario) {
    this.scenario = scenario;
  }

  /** Sends one change of each kind, without waiting. */
  void change(SimMachine node) {
    String value = Integer.toString(1_000 + changes++);
    String user = "user" + value;
    int earlier = values.size();
    List<String> script = new ArrayList<>();
    ClientLink link = new ClientLink(scenario.clients, node.address(), node.port(), () -> {});
    send(link, _ -> users.add(user), "ACL", "SETUSER", user, "on", ">" + value);
    send(link, sha -> script.add(sha.asText()), "SCRIPT", "LOAD", "return " + value);
    send(
        link,
        _ -> {
          values.add(value);
          overwritten = Math.max(overwritten, earlier);
          // A replica loads a script only for itself, but refuses the commands around it.
          if (users.contains(user)) {
            scripts.addAll(script);
          }
        },
        "CONFIG",
        "SET",
        SETTING,
        value);
    scenario.after(TIMEOUT_MS, link::close);
  }

  private void send(ClientLink link, Consumer<Reply> onSuccess, String... command) {
    link.send(
        reply -> {
          scenario.print("client", List.of(command) + ": " + reply.asText());
          if (!(reply instanceof Reply.Failure)) {
            onSuccess.accept(reply);
          }
        },
        command);
  }

  int acknowledged() {
    return users.size() + scripts.size() + values.size() - 1;
  }

  /** Null if nothing is missing, and the nodes agree. */
  String problem(List<SimMachine> nodes) {
    String expected = null;
    for (SimMachine node : nodes) {
      try (SimClient client = node.connect()) {
        String known = client.call("ACL", "USERS");
        String value = client.call("CONFIG", "GET", SETTING).replaceAll("\\D", "");
        if (!users.stream().allMatch(known::contains)) {
          return node + " has the users " + known + " after the creation of " + users;
        }
        if (values.subList(0, overwritten).contains(value)) {
          return node + " has " + SETTING + " " + value + " after the changes " + values;
        }
        for (String sha : List.copyOf(scripts)) {
          if (!client.call("SCRIPT", "EXISTS", sha).equals("[1]")) {
            return node + " has lost the script " + sha;
          }
        }
        String state = known + " " + value;
        if (expected != null && !expected.equals(state)) {
          return node + " has " + state + ", and " + nodes.getFirst() + " has " + expected;
        }
        expected = state;
      }
    }
    return null;
  }
}
