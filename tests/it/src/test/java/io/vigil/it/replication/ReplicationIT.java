package io.vigil.it.replication;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.Load;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replication between our server and stock Redis, both ways, while clients write. */
class ReplicationIT {

  /**
   * A replica may be several MB behind the load when its link is cut. The default backlog of 1 MB
   * would then rule out a partial resynchronisation, with Redis too.
   */
  private static final String BACKLOG = "64mb";

  @TempDir Path folder;

  private static String[] options(String... more) {
    String[] all = new String[more.length + 2];
    all[0] = "--save";
    all[1] = "";
    System.arraycopy(more, 0, all, 2, more.length);
    return all;
  }

  private static void awaitWrites(Load load, long count) {
    long from = load.writes();
    Await.until(count + " writes of the load", PATIENCE, () -> load.writes() >= from + count);
  }

  @Tag("peer")
  @ParameterizedTest
  @CsvSource("no")
  @Tag("slow")
  void stockRedisIsOurReplicaByFile(String diskless) throws IOException {
    stockRedisIsOurReplica(diskless);
  }

  @Tag("peer")
  @ParameterizedTest
  @CsvSource("yes")
  void stockRedisIsOurReplica(String diskless) throws IOException {
    try (DataNode ours =
            DataNode.ours(
                folder, options("--repl-diskless-sync", diskless, "--repl-backlog-size", BACKLOG));
        DataNode stock = DataNode.stock(folder, options())) {
      try (Load load = new Load(ours, 1)) {
        awaitWrites(load, 5_000);
        stock.follow(ours);
        awaitWrites(load, 5_000);
        stock.call("CLIENT", "KILL", "TYPE", "master");
        stock.awaitLink();
        awaitWrites(load, 2_000);
      }
      stock.awaitEqualTo(ours);
      assertThat(ours.info("sync_full")).isEqualTo("1");
      assertThat(ours.info("sync_partial_ok")).isEqualTo("1");
      assertThat(ours.info("slave0"))
          .startsWith("ip=127.0.0.1,port=" + stock.port() + ",state=online,");
    }
  }

  @Tag("peer")
  @ParameterizedTest
  @CsvSource({"yes,disabled", "yes,swapdb", "no,on-empty-db"})
  @Tag("slow")
  void stockRedisIsOurPrimaryInOtherModes(String disklessSync, String disklessLoad)
      throws IOException {
    stockRedisIsOurPrimary(disklessSync, disklessLoad);
  }

  @Tag("peer")
  @ParameterizedTest
  @CsvSource("no,disabled")
  void stockRedisIsOurPrimary(String disklessSync, String disklessLoad) throws IOException {
    try (DataNode stock =
            DataNode.stock(
                folder,
                options("--repl-diskless-sync", disklessSync, "--repl-backlog-size", BACKLOG));
        DataNode ours = DataNode.ours(folder, options("--repl-diskless-load", disklessLoad))) {
      try (Load load = new Load(stock, 2)) {
        awaitWrites(load, 5_000);
        ours.follow(stock);
        awaitWrites(load, 5_000);
        stock.call("CLIENT", "KILL", "TYPE", "replica");
        ours.awaitLink();
        awaitWrites(load, 2_000);
      }
      ours.awaitEqualTo(stock);
      assertThat(stock.info("sync_full")).isEqualTo("1");
      assertThat(stock.info("sync_partial_ok")).isEqualTo("1");
      assertThat(ours.call("SET", "a", "b"))
          .isEqualTo("-READONLY You can't write against a read only replica.");
    }
  }

  /** As between two of ours, with a file on the primary's side and each way on the replica's. */
  @ParameterizedTest
  @CsvSource({"disabled", "on-empty-db", "swapdb"})
  @Tag("slow")
  void aDataFileSynchronisesTwoOfOurs(String disklessLoad) throws IOException {
    try (DataNode primary =
            DataNode.ours(
                folder, options("--repl-diskless-sync", "no", "--repl-backlog-size", BACKLOG));
        DataNode replica = DataNode.ours(folder, options("--repl-diskless-load", disklessLoad))) {
      try (Load load = new Load(primary, 4)) {
        awaitWrites(load, 5_000);
        replica.follow(primary);
        awaitWrites(load, 5_000);
        primary.call("CLIENT", "KILL", "TYPE", "replica");
        replica.awaitLink();
        awaitWrites(load, 2_000);
      }
      replica.awaitEqualTo(primary);
      assertThat(primary.info("sync_full")).isEqualTo("1");
      assertThat(primary.info("sync_partial_ok")).isEqualTo("1");
      assertThat(primary.output()).contains("Starting BGSAVE for SYNC with target: disk");
      assertThat(replica.output())
          .contains(
              disklessLoad.equals("disabled")
                  ? "bytes from master to disk"
                  : "bytes from master to parser");
    }
  }

  @Tag("peer")
  @Test
  @Tag("slow")
  void aChainGoesOnThroughAChangeOfPrimaries() throws IOException {
    try (DataNode first = DataNode.stock(folder, options());
        DataNode second = DataNode.ours(folder, options());
        DataNode third = DataNode.ours(folder, options());
        DataNode fourth = DataNode.stock(folder, options())) {
      second.follow(first);
      third.follow(second);
      fourth.follow(third);
      try (Load load = new Load(first, 3)) {
        awaitWrites(load, 5_000);
      }
      for (DataNode each : List.of(second, third, fourth)) {
        each.awaitEqualTo(first);
      }
      first.kill();
      assertThat(second.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
      assertThat(second.call("SET", "after", "promotion")).isEqualTo("OK");
      fourth.follow(second);
      third.awaitEqualTo(second);
      fourth.awaitEqualTo(second);
      assertThat(second.info("master_replid2")).isNotEqualTo("0".repeat(40));
      // The chain came back by the second id: nothing was sent whole.
      assertThat(third.output()).contains("Successful partial resynchronization with master.");
      assertThat(fourth.output()).contains("Successful partial resynchronization with master.");
    }
  }

  private static void awaitReplicaAt(String address, DataNode primary, DataNode replica) {
    Await.until(
        () -> "the replica comes to " + address + "; it said:\n" + replica.output(),
        Duration.ofSeconds(15),
        () -> primary.call("CLIENT", "LIST", "TYPE", "replica").contains("laddr=" + address + ":"));
  }

  /** As a container does that was started anew: its name is looked up each time. */
  @Test
  @Tag("extended")
  void aPrimaryMayMoveToAnotherAddress() throws IOException {
    Path names =
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 me.test\n127.0.0.2 primary.test\n");
    List<String> environment = List.of("JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + names);
    try (DataNode primary =
            DataNode.ours(folder, "--protected-mode", "no", "--bind", "127.0.0.1", "127.0.0.2");
        // Binding by name is the JVM's first lookup, which fixes its cache policy.
        DataNode replica = DataNode.oursWith(environment, folder, "--bind", "me.test")) {
      replica.call("REPLICAOF", "primary.test", Integer.toString(primary.port()));
      awaitReplicaAt("127.0.0.2", primary, replica);
      assertThat(primary.call("CONFIG", "SET", "bind", "127.0.0.1 127.0.0.3")).isEqualTo("OK");
      Files.writeString(names, "127.0.0.3 primary.test\n");
      primary.call("CLIENT", "KILL", "TYPE", "replica");
      awaitReplicaAt("127.0.0.3", primary, replica);
    }
  }

  @Test
  @Tag("extended")
  void aDemotedPrimaryGoesOnWhereItWas() throws IOException {
    try (DataNode one = DataNode.ours(folder, options());
        DataNode two = DataNode.ours(folder, options())) {
      two.follow(one);
      one.call("SET", "a", "1");
      two.awaitEqualTo(one);
      two.call("REPLICAOF", "NO", "ONE");
      two.call("SET", "b", "2");
      one.follow(two);
      one.awaitEqualTo(two);
      assertThat(two.info("sync_full")).isEqualTo("0");
      assertThat(two.info("sync_partial_ok")).isEqualTo("1");
    }
  }

  @Tag("peer")
  @Test
  @Tag("extended")
  void waitCountsAcknowledgements() throws IOException {
    try (DataNode ours = DataNode.ours(folder, options());
        DataNode stock = DataNode.stock(folder, options())) {
      stock.follow(ours);
      try (Client client = new Client(ours.port())) {
        client.call("SET", "a", "1");
        assertThat(client.call("WAIT", "1", "0")).isEqualTo("1");
        client.call("SET", "a", "2");
        assertThat(client.call("WAIT", "1", "0")).isEqualTo("1");
        assertThat(client.call("WAIT", "2", "200")).isEqualTo("1");
      }
    }
  }

  @Tag("peer")
  @Test
  @Tag("extended")
  void failoverHandsTheRoleOver() throws IOException {
    try (DataNode ours = DataNode.ours(folder, options());
        DataNode stock = DataNode.stock(folder, options())) {
      stock.follow(ours);
      ours.call("SET", "a", "1");
      assertThat(ours.call("FAILOVER", "TO", "127.0.0.1", Integer.toString(stock.port())))
          .isEqualTo("OK");
      Await.until("the roles have changed", PATIENCE, () -> stock.info("role").equals("master"));
      ours.awaitLink();
      ours.awaitEqualTo(stock);
      assertThat(ours.info("master_failover_state")).isEqualTo("no-failover");
      // And back.
      assertThat(stock.call("FAILOVER")).isEqualTo("OK");
      Await.until("the roles are back", PATIENCE, () -> ours.info("role").equals("master"));
      stock.awaitLink();
      assertThat(ours.call("SET", "b", "2")).isEqualTo("OK");
      stock.awaitEqualTo(ours);
    }
  }

  @Tag("peer")
  @Test
  @Tag("slow")
  void aWrongPasswordKeepsTheLinkDownOnEitherSide() throws IOException {
    try (DataNode locked = DataNode.stock(folder, options("--requirepass", ""));
        DataNode ours = DataNode.ours(folder, options("--masterauth", "wrong"))) {
      locked.call("CONFIG", "SET", "requirepass", "secret");
      ours.call("SET", "kept", "yes");
      ours.call("REPLICAOF", "127.0.0.1", Integer.toString(locked.port()));
      ours.awaitOutput("Unable to AUTH to MASTER: -WRONGPASS");
      assertThat(ours.info("master_link_status")).isEqualTo("down");
      assertThat(ours.call("GET", "kept")).isEqualTo("yes");
      ours.call("CONFIG", "SET", "masterauth", "secret");
      ours.awaitLink();
    }
    try (DataNode locked = DataNode.ours(folder, options("--requirepass", ""));
        DataNode stock = DataNode.stock(folder, options("--masterauth", "wrong"))) {
      locked.call("CONFIG", "SET", "requirepass", "secret");
      stock.call("REPLICAOF", "127.0.0.1", Integer.toString(locked.port()));
      stock.awaitOutput("Unable to AUTH to MASTER: -WRONGPASS");
      stock.call("CONFIG", "SET", "masterauth", "secret");
      stock.awaitLink();
    }
  }

  @Tag("peer")
  @Test
  @Tag("extended")
  void keysMigrateBothWays() throws IOException {
    try (DataNode ours = DataNode.ours(folder, options());
        DataNode stock = DataNode.stock(folder, options())) {
      ours.call("MSET", "a", "1", "b", "x".repeat(5000));
      ours.call("SET", "c", "later", "PX", "100000");
      String port = Integer.toString(stock.port());
      assertThat(
              ours.call("MIGRATE", "127.0.0.1", port, "", "0", "5000", "KEYS", "a", "b", "c", "d"))
          .isEqualTo("OK");
      assertThat(ours.call("DBSIZE")).isEqualTo("0");
      assertThat(stock.call("GET", "b")).isEqualTo("x".repeat(5000));
      assertThat(Long.parseLong(stock.call("PTTL", "c"))).isBetween(1L, 100_000L);
      String back = Integer.toString(ours.port());
      assertThat(stock.call("MIGRATE", "127.0.0.1", back, "b", "0", "5000", "COPY"))
          .isEqualTo("OK");
      assertThat(ours.call("DUMP", "b")).isEqualTo(stock.call("DUMP", "b"));
      assertThat(ours.call("MIGRATE", "127.0.0.1", port, "b", "0", "5000"))
          .isEqualTo(
              "-ERR Target instance replied with error: BUSYKEY Target key name already exists.");
      assertThat(ours.call("MIGRATE", "127.0.0.1", port, "none", "0", "5000")).isEqualTo("NOKEY");
      assertThat(ours.call("MIGRATE", "127.0.0.1", "1", "b", "0", "5000"))
          .isEqualTo(stock.call("MIGRATE", "127.0.0.1", "1", "b", "0", "5000"))
          .startsWith("-IOERR");
    }
  }

  @Tag("peer")
  @Test
  @Tag("slow")
  void migrateToNobodyFailsAsStockDoes() throws IOException {
    try (DataNode ours = DataNode.ours(folder, options());
        DataNode stock = DataNode.stock(folder, options())) {
      String closed;
      try (ServerSocket socket = new ServerSocket(0)) {
        closed = Integer.toString(socket.getLocalPort());
      }
      // The label is too long for DNS, so the lookup fails without a query leaving this host.
      String unresolvable = "x".repeat(64) + ".invalid";
      for (DataNode node : List.of(ours, stock)) {
        node.call("SET", "a", "1");
        assertThat(node.call("MIGRATE", "127.0.0.1", closed, "a", "0", "5000"))
            .isEqualTo("-IOERR error or timeout writing to target instance");
        assertThat(node.call("MIGRATE", unresolvable, closed, "a", "0", "5000"))
            .isEqualTo("-IOERR error or timeout connecting to the client");
        assertThat(node.call("GET", "a")).isEqualTo("1");
      }
    }
  }
}
