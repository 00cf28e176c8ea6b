package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.session.ClientPause;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockingCommandsTest {
  private final CommandTester tester = new CommandTester("enable-debug-command yes");
  private final TestClient first = tester.connect();
  private final TestClient second = tester.connect();

  @Test
  void theWordsOfACommandThatWaitsCount() {
    CommandTester own = new CommandTester();
    own.connect().send("BLPOP", "k".repeat(5000), "0");
    assertThat(own.text("CLIENT", "LIST")).contains(" argv-mem=5006 ");
    own.run("RPUSH", "k".repeat(5000), "v");
    assertThat(own.text("CLIENT", "LIST")).doesNotContain(" argv-mem=5006 ");
  }

  @Test
  void whoWaitsLongestIsServedFirst() {
    assertThat(first.raw("BLPOP", "a", "b", "0")).isEmpty();
    assertThat(second.raw("BRPOP", "b", "0")).isEmpty();
    assertThat(tester.text("RPUSH", "b", "1", "2", "3")).isEqualTo(":3\r\n");
    assertThat(first.takeText()).isEqualTo("*2\r\n$1\r\nb\r\n$1\r\n1\r\n");
    assertThat(second.takeText()).isEqualTo("*2\r\n$1\r\nb\r\n$1\r\n3\r\n");
    assertThat(tester.text("LRANGE", "b", "0", "-1")).isEqualTo("*1\r\n$1\r\n2\r\n");
  }

  /** The key that came first serves who waits, whatever the order of the words and other keys. */
  @Test
  void onlyTheKeyThatCameIsTakenFrom() {
    assertThat(first.raw("BLPOP", "a", "b", "0")).isEmpty();
    assertThat(second.raw("BLMPOP", "0", "2", "b", "a", "LEFT")).isEmpty();
    tester.run("MULTI");
    tester.run("RPUSH", "b", "1");
    tester.run("RPUSH", "a", "2");
    tester.run("EXEC");
    assertThat(first.takeText()).isEqualTo("*2\r\n$1\r\nb\r\n$1\r\n1\r\n");
    assertThat(second.takeText()).isEqualTo("*2\r\n$1\r\na\r\n*1\r\n$1\r\n2\r\n");
    assertThat(first.raw("BZPOPMIN", "a", "b", "0")).isEmpty();
    assertThat(second.raw("BZMPOP", "0", "2", "a", "c", "MIN")).isEmpty();
    tester.run("SET", "a", "no sorted set");
    tester.run("ZADD", "b", "1", "m");
    tester.run("ZADD", "c", "2", "n");
    assertThat(first.takeText()).isEqualTo("*3\r\n$1\r\nb\r\n$1\r\nm\r\n$1\r\n1\r\n");
    assertThat(second.takeText()).isEqualTo("*2\r\n$1\r\nc\r\n*1\r\n*2\r\n$1\r\nn\r\n$1\r\n2\r\n");
  }

  @Test
  void aChainOfMovesServesTheNext() {
    assertThat(first.raw("BLPOP", "c", "0")).isEmpty();
    assertThat(second.raw("BLMOVE", "a", "c", "LEFT", "RIGHT", "0")).isEmpty();
    tester.run("LPUSH", "a", "x");
    assertThat(second.takeText()).isEqualTo("$1\r\nx\r\n");
    assertThat(first.takeText()).isEqualTo("*2\r\n$1\r\nc\r\n$1\r\nx\r\n");
    assertThat(tester.text("DBSIZE")).isEqualTo(":0\r\n");
  }

  @Test
  void aTransactionServesAfterItsEndAndDoesNotWait() {
    assertThat(first.raw("BLPOP", "a", "0")).isEmpty();
    tester.run("MULTI");
    tester.run("LPUSH", "a", "x");
    tester.run("DEL", "a");
    tester.run("LPUSH", "a", "y");
    tester.run("BLPOP", "none", "0");
    assertThat(tester.text("EXEC")).isEqualTo("*4\r\n:1\r\n:1\r\n:1\r\n*-1\r\n");
    assertThat(first.takeText()).isEqualTo("*2\r\n$1\r\na\r\n$1\r\ny\r\n");
  }

  @Test
  void nobodyIsServedInAPauseAndAllAreAfterIt() {
    assertThat(first.raw("BLPOP", "a", "0")).isEmpty();
    tester.run("MULTI");
    tester.run("LPUSH", "a", "x");
    tester.run("CLIENT", "PAUSE", "1000", "WRITE");
    assertThat(tester.text("EXEC")).isEqualTo("*2\r\n:1\r\n+OK\r\n");
    assertThat(first.takeText()).isEmpty();
    assertThat(tester.text("LLEN", "a")).isEqualTo(":1\r\n");
    tester.world().advanceMs(1001);
    first.pump();
    assertThat(first.takeText()).isEqualTo("*2\r\n$1\r\na\r\n$1\r\nx\r\n");
  }

  /** The key that would serve a client has expired by then: it is deleted, and the client waits. */
  @Test
  void anExpiredKeyServesNobody() {
    TestClient replica = tester.connect();
    tester.configure("repl-diskless-sync-delay", "0");
    tester.run("DEBUG", "SET-ACTIVE-EXPIRE", "0");
    replica.send("SYNC");
    replica.pump();
    replica.takeText();
    tester.run("SELECT", "1");
    tester.run("RPUSH", "k", "hello");
    tester.run("PEXPIRE", "k", "100");
    tester.run("SELECT", "9");
    first.send("SELECT", "9");
    first.takeText();
    assertThat(first.raw("BRPOP", "k", "1")).isEmpty();
    tester.world().advanceMs(101);
    replica.pump();
    replica.takeText();
    tester.run("SWAPDB", "1", "9");
    assertThat(first.takeText()).isEmpty();
    replica.pump();
    assertThat(replica.takeText())
        .isEqualTo(
            TestClient.encode("SELECT", "9")
                + TestClient.encode("SWAPDB", "1", "9")
                + TestClient.encode("DEL", "k"));
    tester.run("RPUSH", "k", "again");
    assertThat(first.takeText()).contains("again");
  }

  @Test
  void timeoutsAndUnblock() {
    assertThat(first.raw("BLPOP", "a", "0.05")).isEmpty();
    tester.world().advanceMs(60);
    assertThat(first.takeText()).isEqualTo("*-1\r\n");
    assertThat(first.raw("BLMOVE", "a", "b", "LEFT", "LEFT", "0")).isEmpty();
    String id = second.raw("CLIENT", "ID");
    assertThat(id).startsWith(":");
    tester.run("SET", "a", "x");
    assertThat(first.takeText()).isEmpty();
    assertThat(second.raw("BLPOP", "a", "-1")).isEqualTo("-ERR timeout is negative\r\n");
    assertThat(second.raw("BLPOP", "a", "x"))
        .isEqualTo("-ERR timeout is not a float or out of range\r\n");
    assertThat(second.raw("BLPOP", "a", "1")).startsWith("-WRONGTYPE");
  }

  @Test
  void anErrorOnTheWayEndsTheWait() {
    assertThat(first.raw("BLMOVE", "a", "s", "LEFT", "LEFT", "0")).isEmpty();
    tester.run("SET", "s", "x");
    tester.run("RPUSH", "a", "1");
    assertThat(first.takeText()).startsWith("-WRONGTYPE");
    assertThat(tester.text("LLEN", "a")).isEqualTo(":1\r\n");
  }

  /** Who waits at a node that becomes a replica is sent away; its promotion disturbs nobody. */
  @Test
  void waitsEndWhereThePrimaryIsNoMore() {
    tester.run("SET", "other", "1"); // An empty replica serves no read before its first sync.
    assertThat(first.raw("BLPOP", "a", "0")).isEmpty();
    assertThat(second.raw("WAIT", "1", "0")).isEmpty();
    tester.run("REPLICAOF", "127.0.0.1", "1");
    for (TestClient client : List.of(first, second)) {
      assertThat(client.takeText()).startsWith("-UNBLOCKED force unblock");
      assertThat(client.isClosed()).isTrue();
    }
    TestClient reader = tester.connect();
    assertThat(reader.raw("XREAD", "BLOCK", "0", "STREAMS", "s", "$")).isEmpty();
    tester.run("REPLICAOF", "NO", "ONE");
    assertThat(reader.takeText()).isEmpty();
    tester.run("XADD", "s", "1-1", "f", "v");
    assertThat(reader.takeText()).contains("1-1");
  }

  @Test
  void severalFromOne() {
    assertThat(first.raw("BLMPOP", "0", "2", "a", "b", "RIGHT", "COUNT", "2")).isEmpty();
    tester.run("RPUSH", "b", "1", "2", "3");
    assertThat(first.takeText()).isEqualTo("*2\r\n$1\r\nb\r\n*2\r\n$1\r\n3\r\n$1\r\n2\r\n");
  }

  /** A long row of idle workers costs a push no lookup each. */
  @Test
  void oneElementIsLookedForByOneClient() {
    TestClient[] workers = new TestClient[50];
    for (int i = 0; i < workers.length; i++) {
      workers[i] = tester.connect();
      workers[i].send("BLPOP", "jobs", "0");
    }
    int[] lookups = {0};
    tester.node().keyspace().database(0).onLookup((key, offset, length) -> lookups[0]++);
    tester.run("LPUSH", "jobs", "x");
    assertThat(workers[0].takeText()).isEqualTo("*2\r\n$4\r\njobs\r\n$1\r\nx\r\n");
    assertThat(lookups[0]).isLessThan(10);
  }

  /** What a pause hides from readers is no obstacle to who writes. */
  @Test
  void whoIsServedWhileWritersAreSlowedFindsWhatIsStored() {
    tester.run("DEBUG", "SET-ACTIVE-EXPIRE", "0");
    tester.run("SET", "to", "old", "PX", "1");
    tester.world().advanceMs(10);
    first.send("BLMOVE", "from", "to", "LEFT", "LEFT", "0");
    tester.run("MULTI");
    tester.run("LPUSH", "from", "x");
    tester.run("CLIENT", "PAUSE", "100", "WRITE");
    tester.run("EXEC");
    tester
        .node()
        .sessions()
        .pause()
        .pause(ClientPause.Purpose.BACKLOG, ClientPause.Mode.WRITE, 100_000);
    tester.world().advanceMs(101);
    tester.run("PING");
    assertThat(first.takeText()).isEqualTo("$1\r\nx\r\n");
    assertThat(tester.text("DBSIZE")).isEqualTo(":1\r\n");
  }
}
