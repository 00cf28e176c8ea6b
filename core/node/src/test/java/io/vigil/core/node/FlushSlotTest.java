package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * CLUSTER FLUSHSLOT; answers were taken from Valkey 9.1. The keys b and c are of the slots 3300 and
 * 7365.
 */
class FlushSlotTest {
  private final CommandTester tester = ClusterModeTest.tester("0-9999");

  private String run(String line) {
    return tester.text(line.split(" "));
  }

  @Test
  void keysOfOneSlotAreDeleted() {
    for (String way : new String[] {"", " ASYNC", " sync"}) {
      run("SET b 1");
      run("RPUSH {b}list " + "x ".repeat(5000).strip());
      run("SET {b}short 1 PX 5");
      run("SET c 1");
      tester.world().advanceMs(10);
      assertThat(run("CLUSTER FLUSHSLOT 3300" + way)).isEqualTo("+OK\r\n");
      assertThat(run("CLUSTER COUNTKEYSINSLOT 3300")).isEqualTo(":0\r\n");
      assertThat(run("KEYS *")).isEqualTo("*1\r\n$1\r\nc\r\n");
    }
    assertThat(run("CLUSTER FLUSHSLOT 3300")).isEqualTo("+OK\r\n");
    assertThat(run("CLUSTER FLUSHSLOT 16383")).isEqualTo("+OK\r\n");
  }

  @Test
  void allWhoCareForTheKeysHearOfIt() {
    tester.configure("repl-diskless-sync-delay", "0");
    run("MSET {b}1 1 {b}2 2");
    TestClient replica = tester.follower();
    TestClient listener = tester.connect();
    listener.send("PSUBSCRIBE", "__keyevent*").takeText();
    tester.notifyEvents("Eg");
    TestClient watcher = tester.connect();
    watcher.send("WATCH", "{b}2").takeText();
    run("CLUSTER FLUSHSLOT 3300");
    replica.pump();
    assertThat(replica.takeText())
        .contains(TestClient.encode("DEL", "{b}1"))
        .contains(TestClient.encode("DEL", "{b}2"))
        .doesNotContain("FLUSHSLOT");
    assertThat(listener.takeText()).contains("{b}1").contains("{b}2");
    watcher.send("MULTI");
    watcher.send("PING").takeText();
    assertThat(watcher.raw("EXEC")).isEqualTo("*-1\r\n");
  }

  @Test
  void errorsAreThoseOfValkey() {
    assertThat(run("CLUSTER FLUSHSLOT"))
        .isEqualTo("-ERR wrong number of arguments for 'cluster|flushslot' command\r\n");
    assertThat(run("CLUSTER FLUSHSLOT 16384 FOO"))
        .isEqualTo("-ERR Invalid or out of range slot\r\n");
    assertThat(run("CLUSTER FLUSHSLOT 1 FOO")).isEqualTo("-ERR syntax error\r\n");
    assertThat(run("CLUSTER FLUSHSLOT 1 ASYNC SYNC"))
        .isEqualTo(
            "-ERR unknown subcommand or wrong number of arguments for 'FLUSHSLOT'. Try CLUSTER"
                + " HELP.\r\n");
    assertThat(new CommandTester().text("CLUSTER", "FLUSHSLOT", "1"))
        .isEqualTo("-ERR This instance has cluster support disabled\r\n");
  }

  @Test
  void trimSlotsDeletesOnlyUnservedSlots() {
    run("SET b 1");
    run("SET c 1");
    run("CLUSTER DELSLOTS 3300");
    assertThat(run("TRIMSLOTS RANGES 2 3300 3300 7365 7365")).contains("slot 7365 is served");
    assertThat(run("TRIMSLOTS RANGES 2 3300 3300")).contains("invalid number of ranges");
    assertThat(run("DBSIZE")).isEqualTo(":2\r\n");
    assertThat(run("TRIMSLOTS RANGES 1 3300 3300")).isEqualTo("+OK\r\n");
    assertThat(run("KEYS *")).isEqualTo("*1\r\n$1\r\nc\r\n");
  }
}
