package io.vigil.admin.doctor;

import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.Discovery;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Watch;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether replicas and Sentinels could log in and work after the roles change. Passwords are
 * compared with the ACL's hashes; they are never tried or printed.
 */
record AccessChecks(Group group, Report report) {
  private static final Pattern SENTINEL_LINK = Pattern.compile("sentinel-\\w{8}-(cmd|pubsub)");
  private static final List<String> REPLICATION = List.of("PSYNC ? -1", "REPLCONF");
  private static final List<String> MONITORING =
      List.of(
          "PING",
          "INFO",
          "SLAVEOF NO ONE",
          "SUBSCRIBE " + Discovery.HELLO_CHANNEL,
          "PUBLISH " + Discovery.HELLO_CHANNEL + " hello");

  /** A stock Sentinel sends these with SLAVEOF in a transaction, which aborts if one is denied. */
  private static final List<String> TRANSACTION =
      List.of("MULTI", "EXEC", "CONFIG REWRITE", "CLIENT KILL TYPE normal");

  void run() {
    for (Member node : group.nodesAndWitnesses()) {
      for (Member source : group.nodesAndWitnesses()) {
        if (node != source
            && node.config.has("masterauth")
            && (mayLead(source) || group.isStrong())) {
          replicationLogin(node, source);
        }
      }
    }
    new FileChecks(group, report).run();
    // CLIENT LIST has no bound on its size, and the console's doctor runs in a node's heap.
    if (!group.watches().isEmpty() && !report.isForConsole()) {
      sentinelUsers().forEach(user -> group.nodes().forEach(node -> sentinelRights(node, user)));
    }
  }

  private boolean mayLead(Member node) {
    return node == group.primary() || node.isClustered() || !node.info.is("slave_priority", "0");
  }

  private void replicationLogin(Member node, Member source) {
    boolean implied = node.isSelfManaged() && node.config.is("masterauth", "");
    String password = node.config.text(implied ? "requirepass" : "masterauth");
    boolean named = !password.isEmpty() && !node.config.is("masteruser", "");
    String user = named ? node.config.text("masteruser") : "default";
    Reply reply = source.ask("ACL", "GETUSER", user);
    if (reply instanceof Reply.Failure || !source.isReachable()) {
      return;
    }
    if (password.indexOf('\ufffd') >= 0) {
      report.note("The masterauth of " + node + " is not UTF-8 and was not checked.");
      return;
    }
    InfoFields account = Replies.fields(reply);
    List<String> flags = List.of(account.text("flags").split(" ", -1));
    // AUTH with only a password is an error if the default user has none.
    boolean matches =
        flags.contains("nopass")
            ? named || password.isEmpty()
            : account.text("passwords").contains(sha256(password));
    if (flags.contains("on") && matches) {
      rights(source, user, REPLICATION, group.isStrong(), "Replicas");
    } else if (node.isSelfManaged() && flags.contains("on") && reaches(node, source)) {
      report.warning(
          Check.STALE_PASSWORD,
          node,
          "Its own password is no longer the group's. It logs in with its node key, which it would"
              + " lose with its disk.");
    } else {
      report.add(
          group.isStrong(),
          Check.MASTERAUTH,
          node,
          password.isEmpty()
              ? "It has no masterauth, so it could not replicate from the new primary after a"
                  + " failover."
              : source
                  + " would reject its masterauth for "
                  + report.named("user", user)
                  + ", so it could not replicate from there.");
    }
  }

  private static boolean reaches(Member node, Member other) {
    return node.peers.stream()
        .anyMatch(peer -> peer.is("runid", other.info.text("run_id")) && !Watch.isDown(peer));
  }

  private static String sha256(String password) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256")
                  .digest(password.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
  }

  /** Sentinels do not reveal their auth-user, but they name their connections. */
  private Set<String> sentinelUsers() {
    Set<String> users =
        group.nodes().stream()
            .flatMap(node -> node.askText("CLIENT", "LIST").lines())
            .map(line -> InfoFields.pairs(line, " "))
            .filter(
                client ->
                    client.has("user") && SENTINEL_LINK.matcher(client.text("name")).matches())
            .map(client -> client.text("user"))
            .collect(Collectors.toCollection(TreeSet::new));
    if (users.isEmpty()
        && group.nodes().stream().anyMatch(node -> !node.askText("CLIENT", "LIST").isEmpty())) {
      report.warning(
          Check.ACL_RIGHTS,
          group,
          "No connection is named as a Sentinel's: their user cannot log in or lacks CLIENT"
              + " SETNAME. Its other rights were not checked.");
    }
    return users;
  }

  private void sentinelRights(Member node, String user) {
    if (node.ask("ACL", "GETUSER", user) instanceof Reply.Nil && node.isReachable()) {
      report.warning(
          Check.ACL_RIGHTS,
          node,
          "The Sentinels' user " + user + " does not exist here, so it has no rights.");
      return;
    }
    boolean candidate = node != group.primary() && mayLead(node);
    boolean stockSentinel = group.watches().stream().anyMatch(each -> each.sentinel().isStock());
    rights(node, user, MONITORING, candidate, "Sentinels");
    if (stockSentinel || node.isStock()) {
      rights(node, user, TRANSACTION, candidate && stockSentinel, "Sentinels");
    }
  }

  private void rights(
      Member node, String user, List<String> commands, boolean critical, String purpose) {
    List<String> denied =
        commands.stream().filter(command -> isDenied(node, user, command)).toList();
    if (!denied.isEmpty()) {
      report.add(
          critical,
          Check.ACL_RIGHTS,
          node,
          purpose
              + " need rights that "
              + report.named("user", user)
              + " lacks: "
              + String.join(", ", denied)
              + ".");
    }
  }

  private static boolean isDenied(Member node, String user, String command) {
    return node.ask(
            Stream.concat(Stream.of("ACL", "DRYRUN", user), Stream.of(command.split(" ", -1)))
                .toArray(String[]::new))
        instanceof Reply.Bulk;
  }
}
