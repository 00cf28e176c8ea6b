package io.vigil.admin.doctor;

import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.Member;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What clients would find changed on another node: within a group after a failover, or between the
 * primaries of a cluster.
 *
 * @param nodes the first is the one with which the others' users and functions are compared
 * @param occasion when clients would notice, as the start of a sentence
 */
record DifferenceChecks(Object subject, List<Member> nodes, String occasion, Report report) {
  /** {@code value} is null where it could not be read. */
  private record Setting(
      Check check, String name, Function<Member, String> value, String consequence) {}

  private static final List<Setting> SETTINGS =
      List.of(
          new Setting(
              Check.SETTINGS_DIFFER,
              "maxmemory-policy",
              node -> read(node, "maxmemory-policy", "maxmemory_policy"),
              "a full node would evict other keys, or refuse writes instead"),
          new Setting(
              Check.SETTINGS_DIFFER,
              "maxclients",
              node -> read(node, "maxclients", "maxclients"),
              "clients beyond the lower limit would be refused"),
          new Setting(
              Check.DATABASES_DIFFER,
              "the number of databases",
              DifferenceChecks::databases,
              "SELECT of the higher ones would fail, and their keys be missing"),
          new Setting(
              Check.PERSISTENCE_DIFFERS,
              "appendonly",
              node -> node.info.is("aof_enabled", "1") ? "yes" : "no",
              "a crash could lose every write since the last snapshot"),
          new Setting(
              Check.PERSISTENCE_DIFFERS,
              "appendfsync",
              node -> node.info.is("aof_enabled", "1") ? read(node, "appendfsync", "") : null,
              "a power cut could lose more writes"),
          new Setting(
              Check.PERSISTENCE_DIFFERS,
              "save",
              node -> node.config.has("save") ? '"' + node.config.text("save") + '"' : null,
              "snapshots would be older, or missing"),
          new Setting(
              Check.VERSIONS_DIFFER,
              "the reported version",
              DifferenceChecks::reportedVersion,
              "clients could get other replies, or use commands that the node lacks"));

  static void within(Group group, Report report) {
    new DifferenceChecks(group, group.nodes(), "After a failover", report).run();
  }

  static void acrossShards(List<Group> shards, Report report) {
    List<Member> primaries =
        shards.stream().map(Group::primary).filter(Member::isDataNode).toList();
    new DifferenceChecks("cluster", primaries, "Depending on the key's slot", report).run();
  }

  private void run() {
    if (nodes.size() < 2) {
      return;
    }
    SETTINGS.forEach(this::compare);
    users();
    functions();
    if (nodes.stream().anyMatch(each -> !each.config.has("save"))) {
      report.note(
          "Without CONFIG GET, databases, appendfsync and save were not compared on every node.");
    }
    if (nodes.stream().map(Member::version).distinct().count() > 1) {
      report.note("The nodes run different releases, as they should only during an upgrade.");
    }
  }

  private static String read(Member node, String directive, String infoField) {
    return node.config.all().getOrDefault(directive, node.info.all().get(infoField));
  }

  private static String databases(Member node) {
    return node.isClustered() && node.config.has("databases")
        ? node.config.all().getOrDefault("cluster-databases", "1")
        : read(node, "databases", "");
  }

  /** Patch releases do not change what clients see. */
  private static String reportedVersion(Member node) {
    String product = node.info.has("valkey_version") ? "valkey" : "redis";
    return product + " " + node.info.text(product + "_version").replaceFirst("\\.\\d+$", "");
  }

  private void compare(Setting setting) {
    Map<String, List<String>> byValue = new LinkedHashMap<>();
    for (Member node : nodes) {
      String value = setting.value.apply(node);
      if (value != null) {
        byValue.computeIfAbsent(value, any -> new ArrayList<>()).add(node.toString());
      }
    }
    if (byValue.size() > 1) {
      String values =
          byValue.entrySet().stream()
              .map(each -> each.getKey() + " on " + String.join(", ", each.getValue()))
              .collect(Collectors.joining("; "));
      report.warning(
          setting.check,
          subject,
          "The nodes differ on "
              + setting.name
              + ": "
              + values
              + ". "
              + occasion
              + ", "
              + setting.consequence
              + ".");
    }
  }

  private void users() {
    compare(
        Check.USERS_DIFFER,
        "user",
        collect(nodes, "users", Account::parse, "ACL", "LIST"),
        (one, other) -> String.join(", ", one.differences(other)),
        "clients could get WRONGPASS or NOPERM, or keep rights that were revoked");
  }

  /** A replica gets its functions with its data, so one that is not in sync says nothing. */
  private void functions() {
    List<Member> synced =
        nodes.stream().filter(each -> !each.isReplica() || each.isLinked()).toList();
    // Code has no bound on its size, and the console's doctor runs in a node's heap.
    String[] command =
        (report.isForConsole() ? "FUNCTION LIST" : "FUNCTION LIST WITHCODE").split(" ", -1);
    compare(
        Check.FUNCTIONS_DIFFER,
        "library",
        collect(synced, "functions", Replies::libraries, command),
        (one, other) -> one.equals(other) ? "" : "code",
        "FCALL could fail or run other code");
  }

  private static <T> Map<Member, Map<String, T>> collect(
      List<Member> members,
      String what,
      Function<Reply, Map<String, T>> parser,
      String... command) {
    Map<Member, Map<String, T>> all = new LinkedHashMap<>();
    for (Member member : members) {
      Reply reply = member.askFor("Its " + what + " were not compared. ", command);
      if (reply instanceof Reply.Array) {
        all.put(member, parser.apply(reply));
      }
    }
    return all;
  }

  /** {@code difference} names what differs between two items of one name, or is empty. */
  private <T> void compare(
      Check check,
      String kind,
      Map<Member, Map<String, T>> items,
      BiFunction<T, T, String> difference,
      String consequence) {
    Member reference = items.keySet().stream().findFirst().orElse(null);
    items.forEach(
        (node, own) -> {
          List<String> facts = facts(kind, items.get(reference), own, difference);
          if (!facts.isEmpty()) {
            report.warning(
                check,
                node,
                "Compared with "
                    + reference
                    + ", it "
                    + String.join("; it ", facts)
                    + ". "
                    + occasion
                    + ", "
                    + consequence
                    + ".");
          }
        });
  }

  private <T> List<String> facts(
      String kind, Map<String, T> wanted, Map<String, T> own, BiFunction<T, T, String> difference) {
    Set<String> names = new TreeSet<>(wanted.keySet());
    names.addAll(own.keySet());
    List<String> facts = new ArrayList<>();
    for (String name : names) {
      String item = report.named(kind, name);
      if (!own.containsKey(name)) {
        facts.add("lacks " + item);
      } else if (!wanted.containsKey(name)) {
        facts.add("has " + item + " that is missing there");
      } else {
        String what = difference.apply(wanted.get(name), own.get(name));
        if (!what.isEmpty()) {
          facts.add("differs on " + item + " (" + what + ")");
        }
      }
    }
    return facts.stream().distinct().toList();
  }
}
