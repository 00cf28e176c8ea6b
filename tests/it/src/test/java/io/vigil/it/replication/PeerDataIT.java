package io.vigil.it.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.Peer;
import io.vigil.it.SampleData;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Data exchange with current Redis and Valkey by replication, MIGRATE and converted files. */
@Tag("slow")
@Tag("peer")
class PeerDataIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final String NEWER_WRITES =
      """
      HSETEX h FNX EX 9000 FIELDS 3 a 1 b 2 c 3
      HSETEX h FXX KEEPTTL FIELDS 1 a 5
      HINCRBYFLOAT h a 1.5
      HINCRBY h b 1
      HEXPIRE h 9900 GT FIELDS 2 a missing
      HGETEX h PERSIST FIELDS 1 b
      HGETEX h EX 8000 FIELDS 1 b
      HGETDEL h FIELDS 1 c
      COPY h copy
      HPEXPIREAT copy 1 FIELDS 1 a
      HSETEX copy PXAT 1 FIELDS 1 b 1
      MSETEX 2 m 1 n 2 NX EX 9000
      SET m 2 IFEQ 1 GET EX 9000
      """;
  private static final Map<Peer, String> OWN_WRITES =
      Map.of(
          Peer.VALKEY_9,
          """
          DELIFEQ n 2
          HSETEX fresh NX EX 9000 FIELDS 1 a 1
          HSETEX fresh XX FIELDS 1 b 1
          """,
          Peer.REDIS_8,
          """
          DELEX n IFEQ 2
          SET m 3 IFNE 1
          INCREX counter EX 9000
          BITOP DIFF bits m counter
          ZUNIONSTORE union 1 {b}3:zset AGGREGATE COUNT
          XGROUP CREATE x group 0 MKSTREAM
          XADD x 1-1 a 1
          XADD x 2-1 a 1
          XADD x 3-1 a 1
          XCFGSET x IDMP-DURATION 100
          XADD x IDMP producer 1 * a 1
          XADD x IDMPAUTO producer * a 2
          XREADGROUP GROUP group one STREAMS x >
          XNACK x group FAIL IDS 1 3-1
          XREADGROUP GROUP group two CLAIM 0 STREAMS x >
          XACKDEL x group ACKED IDS 1 1-1
          XDELEX x DELREF IDS 1 2-1
          XTRIM x MAXLEN 2 DELREF
          ARSET array 5 a 1 2.5
          ARINSERT array b
          ARRING ring 2 a b c
          ARDEL array 5
          """);

  @TempDir Path directory;

  private static void assertInSync(DataNode replica, DataNode primary) throws IOException {
    Await.until(
        replica::output,
        TIMEOUT,
        () -> replica.info("slave_repl_offset").equals(primary.info("master_repl_offset")));
    assertThat(replica.output()).doesNotContain("CRITICAL");
    assertThat(SampleData.read(replica.port())).isEqualTo(SampleData.read(primary.port()));
  }

  @ParameterizedTest
  @EnumSource
  void replicationThroughVigil(Peer peer) throws IOException {
    try (DataNode source = DataNode.of(peer, directory);
        DataNode vigil = DataNode.ours(directory, "--vigil-always-sync-module-types", "yes");
        DataNode back = DataNode.of(peer, directory);
        Client client = new Client(source.port())) {
      SampleData.write(source.port());
      vigil.follow(source);
      back.follow(vigil);
      SampleData.run(client, NEWER_WRITES + OWN_WRITES.get(peer));
      assertInSync(vigil, source);
      assertInSync(back, source);

      vigil.call("REPLICAOF", "NO", "ONE");
      assertThat(vigil.call("RESTORE", "restored", "0", vigil.call("DUMP", "h"))).isEqualTo("OK");
      try (Client promoted = new Client(vigil.port())) {
        SampleData.run(
            promoted, "DEL h m n x fresh array ring\n" + NEWER_WRITES + OWN_WRITES.get(peer));
      }
      assertInSync(back, vigil);
      try (DataNode loaded =
          DataNode.of(
              peer,
              directory,
              converted(vigil, peer == Peer.REDIS_8 ? "redis-8.8" : "valkey-9.1"))) {
        assertThat(SampleData.read(loaded.port())).isEqualTo(SampleData.read(vigil.port()));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void migrateInBothDirections(Peer peer) throws IOException {
    try (DataNode other = DataNode.of(peer, directory);
        DataNode vigil = DataNode.ours(directory)) {
      SampleData.write(other.port());
      // MIGRATE sends the TTL of a key as a duration, so its expiry time shifts.
      other.call("PERSIST", "{b}3:list");
      other.call("PERSIST", "{b}600:list");
      Map<String, String> data = SampleData.read(other.port());
      for (DataNode target : List.of(vigil, other)) {
        DataNode source = target == vigil ? other : vigil;
        List<String> command =
            new ArrayList<>(
                List.of("MIGRATE", "127.0.0.1", "" + target.port(), "", "0", "20000", "KEYS"));
        command.addAll(data.keySet());
        assertThat(source.call(command.toArray(String[]::new))).isEqualTo("OK");
        assertThat(source.call("DBSIZE")).isEqualTo("0");
        assertThat(SampleData.read(target.port())).isEqualTo(data);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aReplicaFollowsAtomicSlotMigrations(Peer peer) throws IOException {
    String[] options = {"--cluster-enabled", "yes", "--appendonly", "yes"};
    try (DataNode first = DataNode.of(peer, directory, options);
        DataNode second = DataNode.of(peer, directory, options);
        DataNode replica = DataNode.ours(directory, options)) {
      first.call("CLUSTER", "ADDSLOTSRANGE", "1", "16383");
      second.call("CLUSTER", "ADDSLOTS", "0");
      first.call("CLUSTER", "MEET", "127.0.0.1", "" + second.port());
      first.call("CLUSTER", "MEET", "127.0.0.1", "" + replica.port());
      for (DataNode node : List.of(first, second, replica)) {
        Await.until(node::output, TIMEOUT, () -> node.call("CLUSTER", "INFO").contains("state:ok"));
      }
      replica.call("CLUSTER", "REPLICATE", second.call("CLUSTER", "MYID"));
      replica.awaitLink();
      SampleData.write(first.port());
      for (DataNode target : List.of(second, first)) {
        DataNode source = target == first ? second : first;
        String reply =
            peer == Peer.REDIS_8
                ? target.call("CLUSTER", "MIGRATION", "IMPORT", "1", "8000")
                : source.call(
                    "CLUSTER",
                    "MIGRATESLOTS",
                    "SLOTSRANGE",
                    "1",
                    "8000",
                    "NODE",
                    target.call("CLUSTER", "MYID"));
        assertThat(reply).doesNotStartWith("-");
        Await.until(source::output, TIMEOUT, () -> source.info("db0").isEmpty());
        Await.until(
            replica::output, TIMEOUT, () -> replica.call("GET", "b").endsWith(":" + target.port()));
        assertThat(second.call("CLUSTER", "SETSLOT", "0", "STABLE")).isEqualTo("OK");
        assertInSync(replica, second);
      }
      assertThat(replica.call("DEBUG", "LOADAOF")).isEqualTo("OK");
      assertThat(replica.call("CLUSTER", "COUNTKEYSINSLOT", "3300")).isEqualTo("0");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFullSyncKeepsTheActiveTimeOfConsumers(Peer peer) throws IOException {
    try (DataNode vigil = DataNode.ours(directory);
        DataNode replica = DataNode.of(peer, directory)) {
      vigil.call("XGROUP", "CREATE", "s", "group", "0", "MKSTREAM");
      vigil.call("XGROUP", "CREATECONSUMER", "s", "group", "unused");
      replica.follow(vigil);
      assertThat(replica.call("XINFO", "CONSUMERS", "s", "group")).contains("inactive, -1");
    }
  }

  @Test
  void fieldTtlsCanBeSentToAReplicaThatDoesNotAnnounceThem() throws IOException {
    // Without the RDB channel, Redis 8 has the handshake of 7.4.
    try (DataNode vigil = DataNode.ours(directory, "--vigil-always-sync-field-ttls", "yes");
        DataNode replica = DataNode.of(Peer.REDIS_8, directory, "--repl-rdb-channel", "no")) {
      SampleData.write(vigil.port());
      replica.follow(vigil);
      assertInSync(replica, vigil);
    }
  }

  @Test
  void olderFormatsLoadInRedis7() throws IOException {
    try (DataNode source = DataNode.of(Peer.REDIS_8, directory)) {
      SampleData.write(source.port());
      source.call("DEL", "{b}3:volatile", "{b}600:volatile");
      for (String target : List.of("redis-6.2", "redis-7.0")) {
        try (DataNode loaded = DataNode.stock(directory, converted(source, target))) {
          assertThat(loaded.digest()).isEqualTo(source.digest());
          assertThat(loaded.call("XPENDING", "{b}3:stream", "group")).contains("[consumer, 2]");
        }
      }
    }
  }

  /** Converts a node's data, and returns the options with which a server loads the result. */
  private String[] converted(DataNode node, String target) throws IOException {
    assertThat(node.call("SAVE")).isEqualTo("OK");
    Process tool =
        new ProcessBuilder(
                ServerProcess.script("vigil-check-rdb").toString(),
                "--target",
                target,
                node.folder().resolve("dump.rdb").toString(),
                directory.resolve(target).toString())
            .inheritIO()
            .start();
    assertThat(tool.onExit().join().exitValue()).isZero();
    return new String[] {"--dir", directory.toString(), "--dbfilename", target};
  }
}
