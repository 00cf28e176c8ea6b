package io.vigil.sim;

import io.vigil.core.acl.User;
import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Rolls random versions of the users' files over a group, by restarts, replacements and ACL LOAD.
 * Afterwards each node must allow what a fresh server with those files allows, and meanwhile
 * nothing that neither version allows.
 */
public final class UserRollouts {
  private static final int ROLLOUTS = 8;
  private static final List<String> USERS = List.of("default", "app", "link");
  private static final List<String> PASSWORDS = List.of("one", "two", "three", "wrong");
  private static final List<String> COMMANDS = List.of("get a", "get b", "set a 1");
  private static final String ALL = "~* &* +@all";

  /**
   * One version of a node's files.
   *
   * @param requirepass empty for none
   * @param users their rules by name; the nodes log in as {@code link} if there is such a user
   */
  public record Version(String requirepass, Map<String, String> users, boolean hasAclFile) {
    /** The text of {@code users.acl}. */
    public String acl() {
      return users.entrySet().stream()
          .map(user -> "user " + user.getKey() + " " + user.getValue() + "\n")
          .collect(Collectors.joining("", "user admin on >admin " + ALL + "\n", ""));
    }

    public String config() {
      return "protected-mode no\n"
          + (requirepass.isEmpty() ? "" : "requirepass " + requirepass + "\n")
          + (linkUser().equals("link") ? "masteruser link\n" : "")
          + (linkPassword().isEmpty() ? "" : "masterauth " + linkPassword() + "\n")
          + (hasAclFile ? "aclfile users.acl\n" : acl());
    }

    private String linkUser() {
      return users.containsKey("link") ? "link" : "default";
    }

    private String linkPassword() {
      String rules = users.getOrDefault(linkUser(), hasAclFile ? "" : ">" + requirepass);
      return rules.replaceFirst("[^>]*>?(\\w*).*", "$1");
    }
  }

  private final Scenario scenario;
  private final Rng rng;
  private final OneLineGroup group;
  private final String groupLines;
  private final Function<Version, Set<String>> oracle;
  private final List<String> history = new ArrayList<>();
  private final Set<String> eitherAllows = new TreeSet<>();

  /** The oracle gives {@link #allowedBy} a fresh server. */
  public UserRollouts(long seed, Function<Version, Set<String>> oracle) {
    this.oracle = oracle;
    scenario = new Scenario(seed);
    rng = scenario.rng("user rollouts");
    group = new OneLineGroup(scenario);
    String level = Deployment.oneOf(rng, Durability.values()).wireName();
    groupLines = OneLineGroup.line(3) + "\nvigil-group-durability " + level + "\n";
  }

  /** The logins and commands that succeed on a new connection, which gives each reply's text. */
  public static Set<String> allowedBy(Function<String[], String> connection) {
    Set<String> allowed = new TreeSet<>();
    tryCommands(connection, "nobody", allowed);
    for (String user : USERS) {
      for (String password : PASSWORDS) {
        if (connection.apply(new String[] {"AUTH", user, password}).equals("OK")) {
          allowed.add(user + " " + password);
          tryCommands(connection, user + " " + password, allowed);
        }
      }
    }
    return allowed;
  }

  private static void tryCommands(
      Function<String[], String> connection, String login, Set<String> allowed) {
    COMMANDS.stream()
        .filter(command -> !connection.apply(command.split(" ")).matches("NO(PERM|AUTH) .*"))
        .forEach(command -> allowed.add(login + " " + command));
  }

  /** Returns the first violation with the steps that led to it, or null. */
  public String run() {
    String violation = Violation.foundBy(this::operate);
    return violation == null ? null : violation + "\n" + String.join("\n", history);
  }

  private void operate() {
    Version current = edit(edit(new Version("", new TreeMap<>(), rng.nextInt(2) == 0)));
    history.add(groupLines + current);
    for (int i = 0; i < 3; i++) {
      install(group.add().kill().wipe(), groupLines, current).start();
    }
    group.awaitWhole();
    scenario.run(1_500);
    Version former = current;
    Set<String> allowed = oracle.apply(current);
    for (int i = 0; i < ROLLOUTS; i++) {
      Version next = i > 0 && rng.nextInt(4) == 0 ? former : edit(current);
      eitherAllows.clear();
      eitherAllows.addAll(allowed);
      allowed = oracle.apply(next);
      eitherAllows.addAll(allowed);
      rollOut(current, next);
      verify(allowed);
      former = current;
      current = next;
    }
  }

  private Version edit(Version from) {
    Map<String, String> users = new TreeMap<>(from.users);
    for (String name : List.of("default", "app")) {
      if (rng.nextInt(2) == 0) {
        String rules =
            String.join(
                " ",
                any("on", "on", "off"),
                any("nopass", ">one", ">two", ">three", ">one >two", "resetpass"),
                any(ALL, ALL, "~a +@all", "~* +@read"));
        users.compute(name, (key, old) -> rng.nextInt(3) == 0 ? null : rules);
      }
    }
    boolean needsLink = !users.getOrDefault("default", "on nopass +@all").matches("on [n>].*@all");
    if (rng.nextInt(4) == 0 || (needsLink && !users.containsKey("link"))) {
      String rules = any("on >one ", "on >two ") + any(ALL, "+ping +psync +replconf");
      users.compute("link", (key, old) -> needsLink || old == null ? rules : null);
    }
    String requirepass = rng.nextInt(3) == 0 ? any("", "one", "two") : from.requirepass;
    return new Version(requirepass, users, from.hasAclFile ^ (rng.nextInt(5) == 0));
  }

  private String any(String... choices) {
    return Deployment.oneOf(rng, choices);
  }

  private void rollOut(Version from, Version to) {
    history.add(to.toString());
    List<SimMachine> order = new ArrayList<>();
    group.nodes().forEach(node -> order.add(rng.nextInt(order.size() + 1), node));
    String plan = any("restart", "replace", "load", "load", "mixed", "cold");
    if (plan.equals("cold")) {
      history.add("  stop all");
      order.forEach(SimMachine::kill);
      order.forEach(node -> install(node, groupLines, to).start());
      return;
    }
    // A new machine has no key, so it needs a login that the group knows.
    boolean sameLogin =
        from.linkUser().equals(to.linkUser()) && from.linkPassword().equals(to.linkPassword());
    for (SimMachine node : order) {
      String way = plan.equals("mixed") ? any("restart", "replace", "load") : plan;
      boolean mayLoad = way.equals("load") && to.hasAclFile && to.config().equals(from.config());
      if (!mayLoad || !loads(install(node, groupLines, to))) {
        restart(node, to, way.equals("replace") && sameLogin);
      }
      watch(rng.nextInt(2) * rng.nextInt(1_500));
    }
  }

  /** False if the file is one of those that need a restart. */
  private boolean loads(SimMachine node) {
    history.add("  load " + node);
    try (SimClient client = node.connect()) {
      client.call("AUTH", "admin", "admin");
      String reply = client.call("ACL", "LOAD");
      boolean refused = reply.matches("ERR .*(NOPERM|line for the default user).*");
      Violation.check(reply.equals("OK") || refused, "ACL LOAD replies " + reply);
      return !refused;
    }
  }

  private void restart(SimMachine node, Version to, boolean replaces) {
    history.add((replaces ? "  replace " : "  restart ") + node);
    node.terminate();
    scenario.await("the end of " + node, 60_000, () -> !node.isAlive());
    install(replaces ? node.wipe() : node, groupLines, to).start();
    for (int ms = 0; !node.hasStarted(); ms += 10) {
      Violation.check(ms < 30_000, node + " does not become ready");
      watch(10);
    }
  }

  static SimMachine install(SimMachine node, String lines, Version version) {
    node.disk().install("users.acl", version.acl().getBytes(StandardCharsets.ISO_8859_1));
    return node.config(lines + version.config());
  }

  /** Lets time pass, and looks at each node's own users, which takes none. */
  private void watch(int durationMs) {
    for (int ms = 0; ms < durationMs; ms += 10) {
      for (SimMachine node : group.nodes()) {
        for (String name : USERS) {
          User user = node.node().services().access().user(name);
          for (String password : PASSWORDS) {
            if (user != null && user.accepts(password)) {
              String access = name + " " + password + (user.mayRun("set") ? " set a 1" : "");
              Violation.check(eitherAllows.contains(access), node + " allows " + access);
            }
          }
        }
      }
      scenario.run(10);
    }
  }

  private void verify(Set<String> expected) {
    watch(1_000);
    group.awaitWhole();
    watch(3_000);
    for (SimMachine node : group.nodes()) {
      try (SimClient client = node.connect()) {
        Set<String> allowed = allowedBy(client::call);
        Violation.check(
            allowed.equals(expected), node + " allows " + allowed + ", not " + expected);
      }
    }
  }
}
