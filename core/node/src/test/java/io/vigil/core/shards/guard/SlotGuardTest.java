package io.vigil.core.shards.guard;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.TestClient;
import io.vigil.core.relay.Greeting;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.shards.PlayedShard;
import io.vigil.core.shards.ShardNet;
import io.vigil.core.shards.ShardNode;
import io.vigil.core.spec.BundledModule;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The keys "b", "c" and "" (slot 0) belong to the first group, and "a" and "d" to the second. */
class SlotGuardTest {
  private static final String CLOSED = "closed without a reply";
  private static final String TIMEOUT = "vigil-group-client-timeout 500";

  private final ShardNet net = new ShardNet();
  private ShardNode node;
  private PlayedShard other;

  private void startFirst() {
    other = net.play("b", "8192-16383");
    node = net.start("a").leading(other);
  }

  private void startSecond() {
    other = net.play("a", "0-8191");
    node = net.start("b", TIMEOUT).following(other);
  }

  /** The reply to the last command. */
  private String last(TestClient client, String... commands) {
    String reply = "";
    for (String command : commands) {
      assertThat(client.isClosed()).as("closed before " + command).isFalse();
      reply = node.call(client, command);
    }
    return reply.isEmpty() && client.isClosed() ? CLOSED : reply;
  }

  private String onLane(String... commands) {
    return last(node.lane(), commands);
  }

  private String onPort(String... commands) {
    return last(node.clusterClient(), commands);
  }

  private TestClient waiting(TestClient client, String... commands) {
    assertThat(last(client, commands)).as(List.of(commands).toString()).isEmpty();
    return client;
  }

  private static String part(String slots, String command) {
    return "'" + LocalSlots.PART + "' '" + slots + "' " + command;
  }

  /** A script that makes these calls, and declares a key unless that is null. */
  private static String script(String key, String... calls) {
    String body =
        Stream.of(calls)
            .map(call -> "r = redis.call('" + call.replace(" ", "','") + "') ")
            .collect(Collectors.joining());
    return "EVAL \"local r " + body + "return r\" " + (key == null ? "0" : "1 " + key);
  }

  private String noted() {
    net.run(200);
    return node.info("vigil_shards_cross_slot_commands");
  }

  @Test
  void aForeignSlotClosesALaneAndRedirectsAClusterClient() {
    startSecond();
    for (String command :
        List.of(
            "GET ''", "MSET a 1 b 2", "RENAME b {b}2", "WATCH b", "DBSIZE", "TS.DELETERULE b a")) {
      assertThat(onLane(command)).as(command).isEqualTo(CLOSED);
    }
    assertThat(onLane("SELECT 1", "GET a")).isEqualTo(CLOSED);
    assertThat(onLane("SELECT 1", "MOVE a 2")).isEqualTo(CLOSED);
    assertThat(onLane("MULTI", "INCR b", "EXEC")).isEqualTo(CLOSED);
    assertThat(onLane(script(null, "select 1", "incr a"))).contains("declares none");
    assertThat(onLane(script(null, "ping"))).isEqualTo("+PONG");
    assertThat(onLane("MSET a 1 d 2", "TS.DELETERULE a b")).doesNotContain("CROSSSLOT", CLOSED);
    assertThat(onPort("GET ''")).isEqualTo("-MOVED 0 a:7000");
    assertThat(onPort("MULTI", "INCR b")).isEqualTo("-MOVED 3300 a:7000");
    assertThat(onPort("MULTI", "WATCH b")).contains("inside MULTI");
    assertThat(onPort("DBSIZE")).isEqualTo(":2");
  }

  @Test
  void whatMustBeAtomicKeepsToOneSlot() {
    startFirst();
    for (String command :
        List.of(
            "RENAME b c",
            "RENAME b a",
            "COPY b c",
            "SORT b BY w*",
            "WATCH b c",
            script("b", "incr c"))) {
      assertThat(onLane(command)).as(command).contains("CROSSSLOT", "hash tag");
    }
    for (String command :
        List.of("MOVE b 1", "COPY b b DB 1", "SWAPDB 1 0", script("b", "select 1", "incr b"))) {
      assertThat(onLane(command)).as(command).contains("CROSSSLOT", "DUMP and RESTORE");
    }
    assertThat(node.info("vigil_shards_cross_slot_errors")).isEqualTo("10");
    assertThat(node.timesLogged("'rename' spans slots")).isEqualTo(1);
    assertThat(onPort("DEL b c")).startsWith("-CROSSSLOT");
    assertThat(onLane("WATCH b", "WATCH c")).startsWith("-CROSSSLOT");
    assertThat(onLane("FT.SEARCH index *")).isEqualTo("-" + BundledModule.SEARCH_IS_SPREAD);
    assertThat(onLane(script(null, "incr "))).contains("declares none");
    assertThat(onLane(script("b", "flushdb"))).contains("outside MULTI and scripts");
    onLane(
        "EVAL \"redis.call('get', KEYS[1]) redis.call('get', KEYS[2])\" 2 b c",
        "EVAL return 2 b c",
        "RENAME :1:page c");
    assertThat(node.timesLogged("'eval' spans slots")).isEqualTo(2);
    assertThat(node.timesLogged("refused. Redisson")).isEqualTo(1);
    assertThat(node.timesLogged("Django")).isZero();
    assertThat(node.storedKeys()).isZero();
    assertThat(onLane("WATCH c", script("b", "ping", "incr {b}2"), "COPY {b}2 b")).isEqualTo(":1");
    assertThat(onLane("SET :1:{b} page", "ZUNION 3 b c")).startsWith("-ERR");
    assertThat(noted()).isEmpty();
  }

  @Test
  void aTransactionIsPlacedWithItsWatchedKeysChannelsAndDatabases() {
    startFirst();
    assertThat(onLane("MULTI", "INCR b", "INCR a", "EXEC")).contains("CROSSSLOT", "hash tag");
    assertThat(onLane("WATCH c", "MULTI", "INCR b", "EXEC")).contains("hash tag");
    assertThat(onLane("MULTI", "SPUBLISH c m", "INCR b", "EXEC")).contains("hash tag");
    assertThat(onLane("MULTI", "INCR b", "SELECT 1", "INCR b", "EXEC")).contains("RESTORE");
    assertThat(onLane("SELECT 1", "MULTI", "INCR b", "SELECT 0", "INCR b", "EXEC"))
        .contains("RESTORE");
    assertThat(onLane("SELECT 1", "WATCH b", "SELECT 0", "MULTI", "INCR b", "EXEC"))
        .contains("RESTORE");
    assertThat(onLane("MULTI", "DBSIZE")).contains("outside MULTI");
    assertThat(onLane("SELECT 1", "MULTI", "FLUSHALL")).contains("outside MULTI");
    assertThat(onLane("MULTI", "UNKNOWN", "RENAME b c")).startsWith("-CROSSSLOT");
    assertThat(onLane("MULTI", "SELECT 3")).endsWith("out of range");
    assertThat(onLane("MULTI", "SELECT -1")).endsWith("out of range");
    assertThat(onPort("MULTI", "GET b", "SELECT 3", "SELECT -1", "GET b", "EXEC")).startsWith("*4");
    assertThat(
            onLane("MULTI", "ECHO 9", "INCR b", "ECHO 1", script(null, "incr b"), "GET b", "EXEC"))
        .endsWith(":2 $1 2");

    assertThat(onLane("EXEC")).endsWith("without MULTI");
    assertThat(onLane("MULTI", "INCR a", "UNKNOWN", "EXEC")).startsWith("-EXECABORT");
    assertThat(onLane("WATCH b", "INCR b", "MULTI", "INCR a", "EXEC")).isEqualTo("*-1");
  }

  @Test
  void theOtherDatabasesKeepEveryCommand() {
    startFirst();
    assertThat(
            node.call(
                "SELECT 1",
                "SET a 1",
                "RENAME a b",
                "COPY b a",
                "SWAPDB 2 2",
                "SORT l BY w*",
                "DBSIZE",
                script(null, "incr a")))
        .isEqualTo("+OK +OK +OK :1 +OK *0 :2 :2");
    assertThat(onLane("SELECT 1", "WATCH a b", "MULTI", "SPUBLISH a m", "INCR a", "EXEC"))
        .isEqualTo("*2 :0 :3");
    assertThat(onLane(script(null, "select 1", "incr a"))).isEqualTo(":4");
  }

  @Test
  void aloneTheFirstGroupRunsEverythingAndNotesWhatShardsWouldRefuse() {
    node = net.start("a").alone();
    assertThat(onPort("MSET a 1 b 2", "SET :1:page x", "DEL a b")).isEqualTo(":2");
    assertThat(onLane("SELECT 1", "SET :1:page x", "SELECT 0", "GETSET :1:page y", "DBSIZE"))
        .isEqualTo(":1");
    assertThat(onLane("MULTI", "SELECT 3")).isEqualTo("+QUEUED");
    assertThat(onLane("MULTI", "UNKNOWN", "FLUSHALL")).isEqualTo("+QUEUED");
    assertThat(noted()).isEmpty();
    assertThat(onLane("SET :1:page x", script(null, "incr a"), "RENAME a b")).isEqualTo("+OK");
    assertThat(onLane("MULTI", "DBSIZE", "GET b", "EXEC")).isEqualTo("*2 :2 $1 1");
    assertThat(noted()).isEqualTo("dbsize django eval exec rename");
    assertThat(node.timesLogged("spans slots")).isZero();
  }

  @Test
  void anMsetOverSeveralSlotsIsNotedUnlessItMayBeSplit() {
    node = net.start("a").alone();
    onLane("MSET b 1 {b}2 2", "MGET a b", "DEL a b", "SELECT 1", "MSET a 1 b 2");
    onLane("CONFIG SET vigil-shards-split-mset yes", "MSET a 1 b 2");
    assertThat(noted()).isEmpty();
    assertThat(onLane("CONFIG SET vigil-shards-split-mset no", "MSET a 1 b 2")).isEqualTo("+OK");
    assertThat(noted()).isEqualTo("mset");
  }

  @Test
  void onlyTheClusterPortSavesOneOfSeveralShards() {
    startFirst();
    for (String command :
        List.of("SAVE", "BGSAVE", "BGSAVE SCHEDULE", "BACKUP START", "BACKUP SEAL")) {
      assertThat(onLane(command)).as(command).contains("-ERR", "only one shard", "vigil backup");
    }
    assertThat(onLane("BGSAVE CANCEL")).contains("not in progress");
    assertThat(onPort("SAVE")).isEqualTo("+OK");
  }

  @Test
  void aCompactionIsNotedIfItLeadsToAnotherSlot() {
    node = net.start("a", "ts-compaction-policy sum:1m:1h").alone();
    assertThat(onLane("TS.ADD {b} 1 1", "TS.ALTER {b}", "SELECT 1", "TS.ADD b 1 1"))
        .isEqualTo(":1");
    assertThat(noted()).isEmpty();
    onLane("TS.ADD b 1 1");
    assertThat(noted()).isEqualTo("ts.add");
  }

  @Test
  void whatBeganAcrossSlotsBeforeTheFirstMoveFails() {
    node = net.start("a").alone();
    TestClient mover = waiting(node.lane(), "BLMOVE b c LEFT LEFT 0");
    TestClient elsewhere = waiting(node.lane(), "SELECT 1", "BLPOP a 0");
    TestClient watcher = node.lane();
    TestClient wholeWatcher = node.lane();
    last(watcher, "WATCH c {b}2", "MULTI");
    last(wholeWatcher, "SELECT 1", "WATCH d", "MULTI");
    node.leading(net.play("b", "8192-16383"));
    onLane("RPUSH b x", "SELECT 1", "RPUSH a y");
    assertThat(node.call(mover)).startsWith("-CROSSSLOT");
    assertThat(node.call(elsewhere)).endsWith("y");
    assertThat(last(watcher, "EXEC")).isEqualTo("*-1");
    assertThat(last(wholeWatcher, "EXEC")).isEqualTo("*0");
  }

  @Test
  void theClusterPortTakesOnlySubscriptionsThatMissNothing() {
    startSecond();
    assertThat(onPort("SUBSCRIBE __keyevent@0__:set news")).contains("use SSUBSCRIBE");
    assertThat(onPort("SUBSCRIBE __keyevent@0__:set __redis__:invalidate")).endsWith(":2");
    assertThat(onPort("PUBLISH news m")).isEqualTo(":0");
    assertThat(onPort("SSUBSCRIBE a")).endsWith(":1");
    assertThat(onPort("SSUBSCRIBE a d")).startsWith("-CROSSSLOT");
    assertThat(onPort("SPUBLISH b m")).startsWith("-MOVED");
    assertThat(onLane("SUBSCRIBE news", "SSUBSCRIBE b")).endsWith(":1");
  }

  @Test
  void commandsWaitForHeldSlotsAndRunIfTheMoveFails() {
    startSecond();
    onLane("MSET a 1 d 1", "MSET {d}2 1 foo 1");
    other.holdSlotsOf(node, "15000-16383");
    List<TestClient> clients =
        List.of(
            waiting(node.lane(), "INCR a"),
            waiting(node.lane(), "EXISTS d a"),
            waiting(node.clusterClient(), "DBSIZE"),
            waiting(node.lane(), part("15000-16383", "DBSIZE")),
            waiting(node.lane(), part("8192-16383", "FLUSHDB")));
    waiting(node.lane(), "TS.DELETERULE d b");
    assertThat(node.call("GET d", part("8192-14999", "DBSIZE"))).isEqualTo("$1 1 :3");
    assertThat(onLane("TS.DELETERULE d {d}2")).isNotEmpty();
    assertThat(onPort("SPUBLISH a m")).isEqualTo(":0");
    other.endHold(false);
    assertThat(clients.stream().map(node::call).toList())
        .containsExactly(":2", ":2", ":4", ":1", "+OK");
  }

  @Test
  void losingSlotZeroAbortsItsWatchers() {
    startFirst();
    TestClient watcher = node.lane().send("WATCH", "");
    node.owning("1-8191", other.undecided(false, "0-0"));
    assertThat(last(watcher, "MULTI", "EXEC")).isEqualTo("*-1");
  }

  @Test
  void aHoldEndsInAnErrorAtTheClientTimeoutAndExpiresNoKey() {
    startSecond();
    onLane("SET a 1 PX 100");
    other.holdSlotsOf(node, "15000-16383");
    TestClient lane = waiting(node.lane(), "GET a");
    TestClient client = waiting(node.clusterClient(), "GET a");
    node.owning("9000-16383");
    net.run(430);
    assertThat(node.call(lane)).isEmpty();
    net.run(20);
    assertThat(node.call(lane)).startsWith("-MASTERDOWN No shard serves");
    assertThat(node.call(client)).startsWith("-CLUSTERDOWN No shard serves");
    assertThat(node.storedKeys()).isEqualTo(1);
  }

  @Test
  void onlyTheClientsOfASlotThatLeavesAreDisturbed() {
    startSecond();
    TestClient blockedLane = waiting(node.lane(), "BLPOP a 0");
    TestClient blocked = waiting(node.clusterClient(), "BLPOP a 0");
    TestClient staying = waiting(node.lane(), "BLPOP {d}list 0");
    TestClient watcher = node.lane().send("WATCH", "a");
    TestClient stayingWatcher = node.lane().send("WATCH", "d");
    List<TestClient> subscribers =
        List.of(
            node.clusterClient().send("SSUBSCRIBE", "a"),
            node.clusterClient().send("SSUBSCRIBE", "d"),
            node.lane().send("SSUBSCRIBE", "a"));
    TestClient cache = node.clusterClient();
    last(cache, "HELLO 3", "CLIENT TRACKING ON", "GET a");
    other.holdSlotsOf(node, "15000-16383");
    TestClient held = waiting(node.clusterClient(), "GET a");
    assertThat(node.call(cache)).isEmpty();

    other.endHold(true);
    assertThat(List.of(node.call(blocked), node.call(held))).containsOnly("-MOVED 15495 a:7000");
    assertThat(last(blockedLane)).isEqualTo(CLOSED);
    assertThat(last(watcher, "MULTI", "EXEC")).isEqualTo("*-1");
    assertThat(last(stayingWatcher, "MULTI", "EXEC")).isEqualTo("*0");
    assertThat(subscribers.stream().map(TestClient::isClosed).toList())
        .containsExactly(true, false, false);
    assertThat(node.call(cache)).isEqualTo(">2 $10 invalidate _");
    onLane("RPUSH {d}list x");
    assertThat(node.call(staying)).endsWith("x");
  }

  @Test
  void aClusterClientWaitsForASlotsOwnerUntilTheTimeout() {
    startSecond();
    node.owning("16000-16383");
    TestClient found = waiting(node.clusterClient(), "GET d");
    TestClient lost = waiting(node.clusterClient(), "GET a");
    other.own("0-12000");
    assertThat(node.call(found)).isEqualTo("-MOVED 11298 a:7000");
    net.run(499);
    assertThat(node.call(lost)).isEmpty();
    net.run(1);
    assertThat(node.call(lost)).isEqualTo("-CLUSTERDOWN Hash slot not served");
  }

  @Test
  void aGroupThatIsNoMemberTouchesNoKey() {
    startSecond();
    node.refused();
    for (String command :
        List.of("GET a", "MGET a d", part("9000-9001", "DBSIZE"), script(null, "get a"))) {
      assertThat(onLane(command))
          .as(command)
          .startsWith("-MASTERDOWN This group is not a working shard");
    }
    assertThat(onLane(script(null, "ping"))).isEqualTo("+PONG");
  }

  // ---- a router's requests

  @Test
  void aPartCoversExactlyItsSlots() {
    startSecond();
    onLane("MSET a 1 d 1");
    assertThat(node.call(part("15000-16383", "KEYS *"), part("9000-12000", "RANDOMKEY")))
        .isEqualTo("*1 $1 a $1 d");
    assertThat(onLane(part("8191-9000", "DBSIZE"))).isEqualTo(CLOSED);
    assertThat(onLane(part("9000-16383", "FLUSHALL"))).isEqualTo(CLOSED);
    for (String request :
        List.of(part("x", "DBSIZE"), part("0-1", "GET a"), part("0-1", "UNKNOWN"))) {
      assertThat(onLane(request)).as(request).startsWith("-ERR unknown command 'vigil slots'");
    }
    assertThat(onLane("MULTI", part("9000-9001", "DBSIZE"))).startsWith("-ERR unknown command");
    assertThat(onLane("SET 9000-9001 DBSIZE")).doesNotStartWith(":");

    onLane("CLIENT PAUSE 100 WRITE");
    TestClient paused = waiting(node.clusterClient(), part("only 15000-16383", "FLUSHDB"));
    net.run(200);
    assertThat(node.call(paused, "KEYS *", "FLUSHDB", "DBSIZE")).isEqualTo("+OK *1 $1 d +OK :0");
    node.owning("8192-16383", other.undecided(true, "0-9"));
    waiting(node.lane(), part("8192-16383", "FLUSHALL"));
  }

  @Test
  void aFlushOfSomeSlotsIsLoggedAsTheDeletionOfTheirKeys() {
    startFirst();
    onLane("MSET b 1 c 1 '' 1");
    TestClient watcher = node.lane().send("WATCH", "b");
    for (String wrong : List.of("FLUSHDB typo", "FLUSHDB SYNC SYNC")) {
      assertThat(onLane(part("only 0-8191", wrong))).isEqualTo("-ERR syntax error");
    }
    assertThat(onLane("SELECT 1", part("only 0-8191", "FLUSHDB"))).isEqualTo("-ERR syntax error");
    long changes = node.tester.node().persistence().state().changes;
    assertThat(onLane("SELECT 1", part("only 1-5000", "FLUSHALL SYNC"))).isEqualTo("+OK");
    assertThat(onLane(part("only 0-0", "FLUSHDB ASYNC"))).isEqualTo("+OK");
    assertThat(node.tester.node().persistence().state().changes).isEqualTo(changes + 2);
    assertThat(last(watcher, "MULTI", "EXEC")).isEqualTo("*-1");
    assertThat(onPort("KEYS *")).isEqualTo("*1 $1 c");
    String log =
        new String(node.tester.disk().bytes("appendonlydir/appendonly.aof.1.incr.aof"), ISO_8859_1);
    assertThat(log).contains(TestClient.encode("DEL", "b")).doesNotContain("FLUSH");
  }

  @Test
  void aScriptIsCachedWithoutRunningByWhoeverMayEvaluateIt() {
    startFirst();
    for (String right : List.of("eval", "eval_ro", "get")) {
      String source = "return #[[" + right + "]]";
      String reply =
          onLane(
              "ACL SETUSER " + right + " on nopass +" + right,
              "AUTH " + right + " any",
              "'" + LocalSlots.SCRIPT + "' '" + source + "'");
      assertThat(reply).startsWith(right.equals("get") ? "-NOPERM" : "+OK");
      assertThat(onLane("EVALSHA " + Greeting.idOf(source) + " 0"))
          .startsWith(right.equals("get") ? "-NOSCRIPT" : ":" + right.length());
    }
  }
}
