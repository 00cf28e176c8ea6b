package io.vigil.it.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.Peer;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the names in INFO, CLUSTER INFO and CONFIG GET with those of current Redis and Valkey,
 * in each mode and state. The manual must list exactly the ones that Vigil lacks.
 */
@Tag("slow")
@Tag("peer")
class FieldNamesIT {
  private static final Pattern FIELD = Pattern.compile("(?m)^([a-z][\\w.-]*):");
  private static final Pattern BY_TRAFFIC =
      Pattern.compile("(cmdstat|errorstat|latency_percentiles_usec|cluster_stats_messages)_.*");

  @TempDir Path directory;

  /** The names that one program shows, by place and state. A null {@code peer} is Vigil. */
  private final class Survey implements AutoCloseable {
    final Map<String, Set<String>> names = new TreeMap<>();
    private final List<DataNode> nodes = new ArrayList<>();
    private final Peer peer;

    Survey(Peer peer) {
      this.peer = peer;
    }

    private DataNode start(String... options) throws IOException {
      nodes.add(
          peer == null ? DataNode.ours(directory, options) : DataNode.of(peer, directory, options));
      return nodes.getLast();
    }

    private DataNode startServer(String... options) throws IOException {
      List<String> all = new ArrayList<>(List.of(options));
      all.addAll(peer == null ? List.of("--vigil-redis-version", "8") : List.of());
      return start(all.toArray(String[]::new));
    }

    private void note(String place, String reply) {
      Set<String> found = names.computeIfAbsent(place, any -> new TreeSet<>());
      FIELD.matcher(reply).results().forEach(match -> found.add(match.group(1)));
      found.removeIf(BY_TRAFFIC.asMatchPredicate());
      assertThat(found).as(place).isNotEmpty();
    }

    private void noteInfo(String state, DataNode node) throws IOException {
      note("INFO of " + state, node.call("INFO", "everything"));
    }

    private void noteDirectives(DataNode node) throws IOException {
      try (Client client = new Client(node.port())) {
        client.send("CONFIG", "GET", "*");
        List<Reply> pairs = ((Reply.Array) client.receive()).elements();
        for (int i = 0; i < pairs.size(); i += 2) {
          note("CONFIG GET", Client.text(pairs.get(i)) + ":");
        }
      }
    }

    void replication() throws IOException {
      DataNode primary = startServer("--appendonly", "yes");
      primary.call("SET", "key", "value", "EX", "1000");
      noteInfo("a server with an AOF", primary);
      noteDirectives(primary);

      DataNode replica = startServer();
      primary.call("CONFIG", "SET", "rdb-key-save-delay", "3000000");
      replica.call("REPLICAOF", "127.0.0.1", "" + primary.port());
      Await.until(
          "a full sync", Await.PATIENCE, () -> replica.info("master_sync_in_progress").equals("1"));
      noteInfo("a replica in a full sync", replica);
      noteInfo("a primary in a full sync", primary);
      replica.awaitLink();
      noteInfo("a replica", replica);
      noteInfo("a primary", primary);
      primary.kill();
      Await.until(
          "the loss", Await.PATIENCE, () -> replica.info("master_link_status").equals("down"));
      noteInfo("a replica without its primary", replica);
    }

    void cluster() throws IOException {
      DataNode node =
          startServer("--cluster-enabled", "yes", "--cluster-port", "" + Ports.block(1));
      note("CLUSTER INFO without slots", node.call("CLUSTER", "INFO"));
      node.call("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
      note("CLUSTER INFO", node.call("CLUSTER", "INFO"));
      noteInfo("a cluster node", node);
      // The manual says that Valkey's copy of these fields in INFO is missing.
      names.get("INFO of a cluster node").removeAll(names.get("CLUSTER INFO"));
    }

    /** The manual says what a Sentinel's {@code stats} section has instead of what it lacks. */
    void sentinel() throws IOException {
      Path file = Files.createTempFile(directory, "sentinel", ".conf");
      Files.writeString(file, "sentinel monitor g 127.0.0.1 " + Ports.block(1) + " 1\n");
      DataNode node = start(file.toString(), "--sentinel");
      note("INFO of a Sentinel", node.call("INFO", "server", "clients", "cpu", "sentinel"));
    }

    @Override
    public void close() {
      nodes.forEach(DataNode::close);
    }
  }

  private Map<String, Set<String>> namesOf(Peer peer) throws IOException {
    try (Survey survey = new Survey(peer)) {
      survey.replication();
      survey.cluster();
      survey.sentinel();
      return survey.names;
    }
  }

  /** The names in the manual's table, where {@code *} stands for any text. */
  private static List<Pattern> listed() throws IOException {
    String page = Files.readString(Programs.root().resolve("docs/reference/differences.md"));
    String table = page.split("### Missing names", 2)[1].split("\n#", 2)[0];
    return Pattern.compile("`([a-z*][\\w*-]+)`")
        .matcher(table.substring(table.indexOf('|')))
        .results()
        .map(match -> Pattern.compile(match.group(1).replace("*", ".*")))
        .toList();
  }

  @Test
  void theManualListsEachMissingName() throws IOException {
    Map<String, Set<String>> ours = namesOf(null);
    Map<String, String> missing = new TreeMap<>();
    for (Peer peer : List.of(Peer.REDIS_8, Peer.VALKEY_9)) {
      namesOf(peer)
          .forEach(
              (place, names) ->
                  names.stream()
                      .filter(name -> !ours.get(place).contains(name))
                      .forEach(name -> missing.put(name, peer + ", " + place)));
    }

    List<Pattern> listed = listed();
    List<Pattern> outdated = new ArrayList<>(listed);
    outdated.removeIf(each -> missing.keySet().stream().anyMatch(each.asMatchPredicate()));
    missing.keySet().removeIf(name -> listed.stream().anyMatch(p -> p.matcher(name).matches()));
    assertThat(missing).as("missing and not listed").isEmpty();
    assertThat(outdated).as("listed and not missing").isEmpty();
  }
}
