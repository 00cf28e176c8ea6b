package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A plain client of a node or proxy sees the shards as one server. */
@Tag("extended")
class RouterTest extends ShardFixture {
  private static final String INVALIDATE_ALL = ">2 $10 invalidate _";

  @ParameterizedTest
  @EnumSource
  void commandsSpanShards(Entry entry) {
    start(2);
    RawClient client = connect(at(entry));
    assertThat(call(client, "SET B 5", "SET A 1", "INCR B", "PING", "INCR A", "NOPE"))
        .startsWith("+OK +OK :6 +PONG :2 -ERR unknown command");
    assertThat(call(client, "MSET A 3 B 4", "MGET B none A B", "EXISTS A B B", "TOUCH A B"))
        .isEqualTo("+OK *4 $1 4 $-1 $1 3 $1 4 :3 :2");
    assertThat(call(client, "DBSIZE", "KEYS *"))
        .isIn(fill(":2 *2 $1 A $1 B"), fill(":2 *2 $1 B $1 A"));
    assertThat(call(client, "RANDOMKEY")).isIn("$1 " + a, "$1 " + b);
    assertThat(call(client, "WAIT 1 0")).isIn(":1", ":2");
    assertThat(call(client, "MSETNX A 1 B 2")).startsWith("-CROSSSLOT");
    assertThat(call(client, "MSET A 1 B")).startsWith("-ERR wrong number");
    assertThat(call(client, "SELECT 1", "MSETNX A 1 B 2", "DBSIZE", "SELECT 0", "DEL A B none"))
        .isEqualTo("+OK :1 :2 +OK :2");
    assertThat(call(client, "MSET A 1 B 1", "FLUSHDB", "DBSIZE", "RANDOMKEY"))
        .isEqualTo("+OK +OK :0 $-1");
    assertThat(call(client, "SET B 1", "SELECT 1", "FLUSHALL", "DBSIZE", "SELECT 0", "GET B"))
        .isEqualTo("+OK +OK +OK :0 +OK $-1");
    assertThat(call(client, "CLIENT REPLY SKIP", "INCR A", "INCR B")).isEqualTo(":1");
    assertThat(call(client, "CLIENT REPLY OFF", "INCR B", "DBSIZE", "CLIENT REPLY ON", "GET B"))
        .isEqualTo("+OK $1 2");
    assertThat(call(client, "INCR B", "QUIT", "INCR A")).isEqualTo(":3 +OK");
    assertThat(client.isClosed()).isTrue();
    assertThat(groups.primary(1).call("GET", a)).isEqualTo("1");
  }

  @ParameterizedTest
  @EnumSource
  void anMsetSpansShardsOnlyIfThatIsAllowed(Entry entry) {
    start(2, "vigil-shards-split-mset no");
    RawClient client = connect(at(entry));
    assertThat(call(client, "MSET A 1 B 2", "EXISTS A B"))
        .matches("-CROSSSLOT .* vigil-shards-split-mset yes :0");
    assertThat(call(client, "MSET A 1 {A}2 2", "SELECT 1", "MSET A 1 B 2", "SELECT 0"))
        .isEqualTo("+OK +OK +OK +OK");
    assertThat(call(client, "CONFIG SET vigil-shards-split-mset yes", "MSET A 3 B 4", "MGET A B"))
        .isEqualTo("+OK +OK *2 $1 3 $1 4");
    assertThat(call(client, "CONFIG SET vigil-shards-split-mset no", "MSET B 5 A 6", "MGET A B"))
        .matches("\\+OK -CROSSSLOT .* \\*2 \\$1 3 \\$1 4");
    assertThat(call(client, "BGSAVE")).contains("only one shard");
  }

  /** The shards lack these scripts, so NOSCRIPT shows that a call was split. */
  @Test
  void onlyAWellFormedRenewalOfRedissonIsSplit() {
    start(2);
    RawClient client = connect(replica(1));
    String locks = "EVALSHA 6a3d31570dc6f4b0bd32bcdc8e75667747c6f635 ";
    String readLocks = "EVALSHA 38d2b478dfbe264ab67c221b7e4be62245f00ba0 4 A {A} B {B} 9000 ";
    for (String renewal : List.of(locks + "2 A B 9000 x y", readLocks + "2 x y 1 z")) {
      assertThat(call(client, renewal)).as(renewal).startsWith("-NOSCRIPT");
    }
    for (String other :
        List.of(
            locks + "2 A B",
            locks + "2 A B 9000 x",
            locks.replace("635", "636") + "2 A B 9000 x y",
            readLocks + "2 x y 2 z",
            readLocks + "-1 1 z")) {
      assertThat(call(client, other)).as(other).startsWith("-CROSSSLOT");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET", "REPLCONF"})
  void aLoginThatOnlyAnOutdatedReplicaHasCheckedGrantsNothing(String first) {
    start(1, "vigil-group-client-timeout 300");
    groups.primary(0).require("ACL", "SETUSER", "alice", "on", ">old", "+@all", "~*");
    scenario.run(200);
    SimMachine outdated = replica(0);
    scenario.partition(
        List.of(outdated),
        groups.nodes().stream().filter(each -> each != outdated).toList(),
        5_000);
    groups.primary(0).require("ACL", "SETUSER", "alice", "resetpass", ">new");
    scenario.run(3_000);
    RawClient client = connect(outdated);
    assertThat(call(client, "AUTH alice old")).isEqualTo("+OK");
    client.send(first.equals("GET") ? "GET k" : "REPLCONF unknown option").read(4_000);
    if (first.equals("GET")) {
      groups.primary(0).require("FAILOVER", "TO", outdated.address(), "6379");
      scenario.await("the hand-over", 5_000, () -> groups.primary(0) == outdated);
    }

    String reply = client.send("SET k 1").read(5_000);
    assertThat(reply).doesNotContain("+OK");
    assertThat(client.isClosed()).as(reply).isTrue();
  }

  /** As Celery's result backend does, in a whole database. */
  @ParameterizedTest
  @EnumSource(names = {"PROXY", "SECOND_REPLICA"})
  void aSubscriberThatChangesChannelsHearsEveryTransaction(Entry entry) {
    groups = ShardedGroups.start(scenario, 1);
    RawClient subscriber = connect(entry == Entry.PROXY ? proxy(0) : replica(0));
    RawClient worker = connect(replica(0));
    worker.call("SELECT 1");
    subscriber.call("SELECT 1");
    for (int task = 0; task < 6; task++) {
      if (task == 2) {
        groups.add();
        groups.awaitBalanced(2);
      }
      subscriber.send("SUBSCRIBE task" + task).read(50);
      String reply =
          worker.call(
              "MULTI", "SETEX task" + task + " 60 done", "PUBLISH task" + task + " done", "EXEC");
      assertThat(subscriber.read(50)).as(task + ": " + reply).endsWith("task" + task + " $4 done");
      subscriber.send("UNSUBSCRIBE task" + task, "UNSUBSCRIBE task" + task);
    }
  }

  /** Celery does not wait for the confirmation before its task runs. */
  @ParameterizedTest
  @EnumSource(names = {"PROXY", "FIRST_PRIMARY", "SECOND_REPLICA"})
  void noOtherShardDelaysASubscription(Entry entry) {
    start(2);
    SimMachine node = at(entry);
    RawClient subscriber = connect(node);
    RawClient worker = connect(replica(0));
    call(subscriber, "SUBSCRIBE c d", "PSUBSCRIBE p*");
    groups.shard(1).stream().filter(each -> each != node).forEach(each -> each.pause(600));

    subscriber.send("UNSUBSCRIBE c").read(20);
    subscriber.send("SUBSCRIBE e", "PING", "UNSUBSCRIBE", "PUNSUBSCRIBE").read(20);
    subscriber.send("UNSUBSCRIBE", "SUBSCRIBE f", "GET k").read(20);
    assertThat(worker.call("PUBLISH f m", "PUBLISH e m")).isEqualTo(":1 :0");
    assertThat(subscriber.read(3_000).replaceAll("[*$]\\d+ ", ""))
        .startsWith(
            "unsubscribe c :2 subscribe e :3 pong  unsubscribe d :2 unsubscribe e :1"
                + " punsubscribe p* :0 unsubscribe $-1 :0 subscribe f :1 message f m -ERR Can't");
    assertThat(call(subscriber, "UNSUBSCRIBE f", "PING", "INCR B")).endsWith(":0 +PONG :1");
  }

  @Test
  void aShardThatJoinsGetsTheUnconfirmedSubscriptions() {
    start(2, "notify-keyspace-events K$");
    RawClient subscriber = connect(replica(0));
    call(subscriber, "SUBSCRIBE c");
    scenario.delay(List.of(replica(0)), groups.shard(1), 150, 4_000);
    groups.add();
    for (int i = 0; i < 40; i++) {
      subscriber.send("PSUBSCRIBE __keyspace@0__:*" + i);
      scenario.run(100);
    }
    groups.awaitBalanced(3);
    assertThat(subscriber.read(1_000)).endsWith(":*39 :41");
    RawClient writer = connect(groups.primary(2));
    for (int i = 10; i < 40; i++) {
      assertThat(writer.call("SET {" + keyOf(2) + "}" + i + " v")).isEqualTo("+OK");
      assertThat(subscriber.read(0)).contains("__keyspace@0__:*" + i + " ");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"PROXY", "FIRST_PRIMARY"})
  @Tag("slow")
  void aLossOfWritesClosesThatShardsClientsEvenBetweenLanes(Entry entry) {
    start(2, "vigil-group-durability everysec");
    SimMachine node = at(entry);
    RawClient writer = connect(node);
    RawClient bystander = connect(node);
    assertThat(call(writer, "INCR B", "CLIENT SETNAME x")).isEqualTo(":1 +OK");
    assertThat(call(bystander, "INCR A")).isEqualTo(":1");
    groups.shard(1).forEach(SimMachine::powerOff);
    groups.shard(1).forEach(SimMachine::start);
    groups.awaitBalanced(2);
    scenario.run(1_000);
    assertThat(writer.isClosed()).isTrue();
    assertThat(call(bystander, "INCR A", "SET B 1")).isEqualTo(":2 +OK");
  }

  /** The router learns of the move only after one shard has been flushed. */
  @ParameterizedTest
  @ValueSource(strings = {"FLUSHDB", "FLUSHALL"})
  void aFlushThatMeetsAMoveEmptiesEachSlotOnce(String flush) {
    start(2, "vigil-group-client-timeout 60000");
    SimMachine proxy =
        scenario.proxy("10.0.1.1", ShardedGroups.addresses(0), "vigil-group-client-timeout 60000");
    RawClient flusher = connect(proxy);
    RawClient writer = connect(groups.primary(0));
    call(flusher, "PING");
    assertThat(call(flusher, "MSET A old B old")).isEqualTo("+OK");
    call(writer, "SELECT 1", "SET whole old", "SELECT 0");
    scenario.delay(List.of(proxy), groups.shard(1), 1_200, 1_200);
    flusher.send(flush).read(50);
    groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.1:6379");
    assertThat(writer.call("GET " + a, "SET " + a + " new")).isEqualTo("$-1 +OK");
    scenario.await("the move", 1_000, () -> groups.ownerOf(b) == 0);

    assertThat(flusher.read(10_000)).isEqualTo("+OK");
    groups.awaitBalanced(1);
    assertThat(call(writer, "MGET A B", "SELECT 1", "DBSIZE"))
        .isEqualTo("*2 $3 new $-1 +OK " + (flush.equals("FLUSHDB") ? ":1" : ":0"));
    assertThat(replica(0).node().keyspace().database(0).size()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource
  void transactionsGoToTheShardOfTheirKeys(Entry entry) {
    start(2);
    RawClient client = connect(at(entry));
    assertThat(call(client, "MULTI", "INCR A", "EXEC", "MULTI", "INCR B", "INCR B", "EXEC"))
        .isEqualTo("+OK +QUEUED *1 :1 +OK +QUEUED +QUEUED *2 :1 :2");
    for (String key : List.of("A", "B")) {
      assertThat(call(client, "MULTI")).isEqualTo("+OK");
      assertThat(call(client, "PING")).isEqualTo("+QUEUED");
      assertThat(call(client, "SET " + key + " 7")).isEqualTo("+QUEUED");
      assertThat(call(client, "EXEC")).isEqualTo("*2 +PONG +OK");
    }
    assertThat(call(client, "MULTI", "INCR A", "INCR B", "EXEC", "MGET A B"))
        .matches("\\+OK \\+QUEUED -CROSSSLOT .* -EXECABORT .* \\*2 \\$1 7 \\$1 7");
    assertThat(call(client, "MULTI", "NOPE")).contains("-ERR unknown");
    assertThat(call(client, "INCR B", "EXEC")).startsWith("+QUEUED -EXECABORT");
    assertThat(call(client, "MULTI", "DISCARD", "MULTI", "EXEC", "EXEC"))
        .isEqualTo("+OK +OK +OK *0 -ERR EXEC without MULTI");
    assertThat(call(client, "WATCH B", "CLIENT SETNAME x", "MULTI", "INCR B", "EXEC"))
        .isEqualTo("+OK +OK +OK +QUEUED *1 :8");
    assertThat(call(client, "WATCH B", "INCR B", "MULTI", "INCR B", "EXEC"))
        .isEqualTo("+OK :9 +OK +QUEUED *-1");
    assertThat(call(client, "WATCH A B", "WATCH A", "MULTI", "INCR A", "EXEC"))
        .matches("-CROSSSLOT .* \\+OK \\+OK \\+QUEUED \\*1 :8");
    assertThat(call(client, "MULTI", "SELECT 1", "INCR B", "EXEC", "DBSIZE"))
        .isEqualTo("+OK +QUEUED +QUEUED *2 +OK :1 :1");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void loginsUsersAndScriptsHoldOnEveryShard(Entry entry) {
    start(2);
    groups.primary(0).require("CONFIG", "SET", "requirepass", "secret");
    scenario.run(200);
    RawClient client = connect(at(entry));
    assertThat(call(client, "GET A", "MGET A B", "DBSIZE")).matches("(-NOAUTH[^-]*){3}");
    assertThat(call(client, "AUTH secret", "MSET A 1 B 2")).isEqualTo("+OK +OK");
    client.send(fill("ACL SETUSER u on >p ~B +@all"), "AUTH u p", fill("GET B"), fill("GET A"));
    assertThat(client.read(2_000)).startsWith("+OK +OK $1 2 -NOPERM");
    assertThat(call(client, "MSET A 3 B 4")).matches("-NOPERM.*applied on other shards\\)");
    assertThat(call(client, "HELLO 3 AUTH default secret")).startsWith("%7");
    assertThat(call(client, "MGET A none", "GET {B}none")).isEqualTo("*2 $1 1 _ _");
    String sha = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
    client.write(RawClient.encode("EVAL", "return 1", "1", a));
    assertThat(call(client, "EVALSHA " + sha + " 1 B")).isEqualTo(":1 :1");

    SimMachine lost = groups.primary(entry == Entry.FIRST_PRIMARY ? 1 : 0);
    lost.kill();
    assertThat(client.send(fill("MGET A B")).read(3_000)).isEqualTo("*2 $1 1 $1 4");
    assertThat(call(client, "RESET", "GET B")).startsWith("+RESET -NOAUTH");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"FIRST_PRIMARY", "PROXY"}) // The drained shard closes its own clients.
  void aMoveLooksLikeAFailover(Entry entry) {
    start(2);
    SimMachine node = at(entry);
    RawClient queued = connect(node);
    RawClient watching = connect(node);
    RawClient popping = connect(node);
    RawClient timed = connect(node);
    RawClient reading = connect(node);
    RawClient tracking = connect(node);
    call(queued, "XADD {B}s 1 f v", "MULTI", "INCR B");
    call(watching, "WATCH B");
    call(popping, "BLPOP {B}list 0");
    call(reading, "XREAD BLOCK 0 STREAMS {B}s $");
    call(tracking, "HELLO 3", "CLIENT TRACKING ON", "GET B");
    long startMs = scenario.nowMs();
    call(timed, "BLPOP {B}none 30");
    removeSecondShard();

    assertThat(tracking.read(0)).contains(INVALIDATE_ALL);
    assertThat(call(watching, "MULTI", "INCR B", "EXEC")).isEqualTo("+OK +QUEUED *-1");
    assertThat(call(queued, "INCR B", "EXEC")).isEqualTo("+QUEUED *2 :1 :2");
    assertThat(call(queued, "RPUSH {B}list x", "XADD {B}s 2 f w")).isEqualTo(":1 $3 2-0");
    assertThat(popping.read(0)).endsWith("$1 x");
    assertThat(reading.read(0)).endsWith("2-0 *2 $1 f $1 w");
    assertThat(timed.read(startMs + 29_900 - scenario.nowMs())).isEmpty();
    assertThat(timed.read(300)).isEqualTo("*-1");
  }

  @Test
  @Tag("slow")
  void pipelinesAndScansRunThroughGrowthAndFailovers() {
    start(1);
    List<RawClient> clients = List.of(connect(replica(0)), connect(proxy(0)));
    RawClient scanner = connect(replica(0));
    String[] keys = IntStream.range(0, 100).mapToObj(i -> "k" + i).toArray(String[]::new);
    scanner.call(Arrays.stream(keys).map(key -> "SET " + key + " v").toArray(String[]::new));
    groups.add();
    groups.add();
    StringBuilder expected = new StringBuilder();
    List<String> seen = new ArrayList<>();
    String cursor = "0";
    for (int round = 1; round <= 300; round++) {
      for (int c = 0; c < clients.size(); c++) {
        String prefix = "INCR c" + c + ":";
        clients
            .get(c)
            .send(IntStream.range(0, 10).mapToObj(i -> prefix + i).toArray(String[]::new));
      }
      expected.append((":" + round + " ").repeat(10));
      if (round == 150) {
        groups.awaitPrimary(0).kill();
      }
      if (cursor != null && round % 10 == 0 && round < 150) {
        cursor = scan(scanner, cursor, seen);
      }
      scenario.run(20);
    }
    groups.shard(0).stream().filter(node -> !node.isAlive()).forEach(SimMachine::start);
    groups.awaitBalanced(3);
    while (cursor != null) {
      cursor = scan(scanner, cursor, seen);
    }
    clients.forEach(client -> assertThat(client.read(100)).isEqualTo(expected.toString().strip()));
    assertThat(seen).contains(keys);
    assertThat(scanner.call("DBSIZE")).isEqualTo(":120");
  }

  /** Returns the next cursor, or null at the end. */
  private static String scan(RawClient client, String cursor, List<String> seen) {
    List<String> words = List.of(client.call("SCAN " + cursor + " COUNT 5").split(" "));
    seen.addAll(words);
    return words.get(2).equals("0") ? null : words.get(2);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void subscribersHearEveryShardOnce(Entry entry) {
    start(2, "notify-keyspace-events E$");
    SimMachine node = at(entry);
    RawClient subscriber = connect(node);
    RawClient client = connect(node);
    assertThat(call(subscriber, "GET B", "SUBSCRIBE c __keyevent@0__:set", "PING", "GET B"))
        .startsWith("$-1 *3 $9 subscribe $1 c :1 *3 $9 subscribe $18 __keyevent@0__:set :2")
        .contains(":2 *2 $4 pong $0  -ERR Can't execute 'get'");
    assertThat(call(client, "PUBLISH c m")).isEqualTo(":1");
    assertThat(subscriber.read(0)).isEqualTo("*3 $7 message $1 c $1 m");
    groups.add();
    groups.awaitBalanced(3);
    for (int shard = 0; shard < 3; shard++) {
      String key = keyOf(shard);
      client.call("SET " + key + " 1");
      assertThat(subscriber.read(0)).isEqualTo("*3 $7 message $18 __keyevent@0__:set $1 " + key);
    }
    assertThat(call(subscriber, "UNSUBSCRIBE", "DBSIZE")).endsWith("__:set :0 :3");
    assertThat(call(client, "PUBLISH c m", "SET B 1")).isEqualTo(":0 +OK");
    assertThat(subscriber.read(0)).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void everyShardInvalidates(Entry entry) {
    start(2);
    SimMachine node = at(entry);
    RawClient client = connect(node);
    RawClient writer = connect(replica(0));
    call(client, "HELLO 3", "SUBSCRIBE c");
    assertThat(call(client, "CLIENT TRACKING ON OPTIN", "GET A", "CLIENT CACHING YES", "GET B"))
        .isEqualTo("+OK _ +OK _");
    call(writer, "MSET A 1 B 1");
    assertThat(client.read(0)).isEqualTo(fill(">2 $10 invalidate *1 $1 B"));

    RawClient target = connect(replica(1));
    RawClient redirecting = connect(node);
    String id = call(target, "CLIENT ID").substring(1);
    assertThat(call(redirecting, "CLIENT TRACKING ON BCAST REDIRECT " + id)).isEqualTo("+OK");
    call(target, "SUBSCRIBE __redis__:invalidate");
    for (String key : List.of(a, b)) {
      call(writer, "INCR " + key);
      assertThat(target.read(0)).isEqualTo("*3 $7 message $20 __redis__:invalidate *1 $1 " + key);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SECOND_PRIMARY", "SECOND_REPLICA", "PROXY"})
  @Tag("slow")
  void aShardWithoutAMajorityFailsOnlyItsOwnCommands(Entry entry) {
    start(2, "vigil-group-client-timeout 3000");
    RawClient client = connect(at(entry));
    assertThat(call(client, "MSET A 1 B 2")).isEqualTo("+OK");
    groups.shard(0).forEach(SimMachine::kill);
    scenario.run(5_000);
    assertThat(call(client, "GET B", "INCR A", "PING", "CLIENT SETNAME x", "INCR B"))
        .matches("\\$1 2 -MASTERDOWN .* \\+PONG \\+OK :3");
    assertThat(call(client, "MULTI", "INCR A", "EXEC", "GET B"))
        .matches("\\+OK -MASTERDOWN .* -(MASTERDOWN|EXECABORT) .* \\$1 3");
    groups.shard(0).forEach(SimMachine::start);
    groups.awaitPrimary(0);
    scenario.run(2_000);
    assertThat(call(client, "MGET A B")).isEqualTo("*2 $1 1 $1 3");
  }

  @Test
  void aCommandBehindABlockedOneOutlastsItsMove() {
    start(1, "vigil-group-client-timeout 3000");
    RawClient client = connect(replica(0)).send("BLPOP {a}list 0", "SET b 1", "INCR b");
    groups.add();
    groups.awaitBalanced(2);
    assertThat(List.of(groups.ownerOf("b"), groups.ownerOf("a"))).containsExactly(0, 1);
    scenario.run(5_000);
    assertThat(groups.primary(1).call("RPUSH", "{a}list", "x")).isEqualTo("1");
    assertThat(client.read(200)).endsWith("$1 x +OK :2");
  }

  @Test
  void trackingOutlastsALaneThatIsOpenedAgain() {
    start(2);
    RawClient client = connect(replica(0));
    call(client, "HELLO 3", "CLIENT TRACKING ON", "GET B");
    call(client, "MULTI", "SELECT 0", "GET A", "EXEC");
    call(client, "GET B");
    groups.primary(1).require("SET", b, "1");
    assertThat(client.read(200)).isEqualTo(fill(">2 $10 invalidate *1 $1 B"));
  }

  @Test
  void invalidationsFollowATargetWhoseLaneAMoveHasClosed() {
    start(1);
    RawClient target = connect(replica(0));
    RawClient reader = connect(replica(0));
    target.call("HELLO 3");
    String id = target.call("CLIENT ID").substring(1);
    assertThat(reader.call("CLIENT TRACKING ON REDIRECT " + id)).isEqualTo("+OK");
    target.send("BLPOP {a}list 0");
    groups.add();
    groups.awaitBalanced(2);
    reader.call("GET b");
    target.read(0);
    groups.primary(0).require("SET", "b", "1");
    assertThat(target.read(200)).isEqualTo(">2 $10 invalidate *1 $1 b");
  }

  @Test
  void aSubscriberThatAlsoUsesKeysMissesNothingInAMove() {
    start(2);
    RawClient client = connect(replica(0));
    call(client, "HELLO 3", "SUBSCRIBE c", "BLPOP {B}list 0");
    removeSecondShard();
    assertThat(call(connect(replica(0)), "PUBLISH c m", "RPUSH {B}list x")).isEqualTo(":1 :1");
    assertThat(client.read(0)).containsOnlyOnce("message $1 c $1 m").contains("list $1 x");
  }

  @Test
  void largeRepliesAndLongPipelinesKeepTheirOrder() {
    start(2);
    RawClient client = connect(proxy(0));
    String large = "x".repeat(600_000);
    String bulk = "$" + large.length() + " " + large;
    assertThat(client.send("MSET " + a + " " + large + " " + b + " " + large).read(1_000))
        .isEqualTo("+OK");
    client.send(fill("GET B"), fill("GET A"), fill("GET A"), fill("MGET A B"), fill("DEL A B"));
    StringBuilder expected = new StringBuilder((bulk + " ").repeat(3));
    expected.append("*2 ").append((bulk + " ").repeat(2)).append(":2");
    for (int i = 1; i <= 10_000; i++) {
      expected.append(" :").append(i).append(" :").append(-i);
    }
    client.write((RawClient.encode("INCR", a) + RawClient.encode("DECR", b)).repeat(10_000));
    assertThat(client.read(5_000)).isEqualTo(expected.toString());
  }

  @Test
  void aProxyKeepsItsClientsWhenItsGroupBecomesAShard() {
    groups = new ShardedGroups(scenario);
    List<SimMachine> first = groups.add("");
    groups.awaitPrimary(0);
    SimMachine proxy = proxy(0);
    RawClient client = connect(proxy);
    RawClient subscriber = connect(proxy);
    assertThat(client.send("CLIENT SETNAME app", "MSET a 1 b 1").read(2_000)).isEqualTo("+OK +OK");
    subscriber.call("SUBSCRIBE c");
    String lines = ShardedGroups.line("vigil-shards", 0);
    for (SimMachine node : first) {
      node.kill().config(node.config() + "\n" + lines).start();
      scenario.run(3_000);
    }
    groups.add();
    groups.awaitBalanced(2);
    assertThat(client.call("INCR a", "INCR b", "CLIENT GETNAME")).isEqualTo(":2 :2 $3 app");
    assertThat(subscriber.isClosed()).as("it would miss the second shard's messages").isTrue();
  }

  @Test
  void aSubscriberOutlastsAnotherShardsOutage() {
    start(2, "vigil-group-client-timeout 3000");
    RawClient subscriber = connect(replica(0));
    call(subscriber, "SUBSCRIBE c");
    groups.shard(1).forEach(SimMachine::kill);
    scenario.run(5_000);
    assertThat(call(subscriber, "SUBSCRIBE d")).isEqualTo("*3 $9 subscribe $1 d :2");
    assertThat(call(connect(groups.primary(0)), "PUBLISH d m")).isEqualTo(":1");
    assertThat(subscriber.read(0)).isEqualTo("*3 $7 message $1 d $1 m");
  }

  @Test
  void aFirstGroupThatNamesItselfByAnAliasServes() {
    scenario.network.name("alias", "10.1.1.1");
    groups = new ShardedGroups(scenario, "vigil-group-client-timeout 300");
    groups.add("vigil-shards alias:6379");

    assertThat(groups.awaitPrimary(0).call("SET", "k", "v")).isEqualTo("OK");
  }

  /** Its files have no map of the shards yet. */
  @ParameterizedTest
  @ValueSource(strings = {"SUBSCRIBE c", "MONITOR"})
  void aSubscriberStaysConnectedWhileARestartedNodeFindsItsShard(String command) {
    groups = new ShardedGroups(scenario);
    List<SimMachine> nodes = groups.add("");
    groups.awaitPrimary(0).require("SET", "k", "v");
    scenario.run(500);
    String line = "\n" + ShardedGroups.line("vigil-shards", 0);
    nodes.forEach(each -> each.kill().config(each.config() + line));

    RawClient subscriber = connect(nodes.getFirst().start()).send(command);
    scenario.run(300);
    nodes.stream().skip(1).forEach(SimMachine::start);
    groups.awaitBalanced(1);
    scenario.run(500);

    assertThat(subscriber.isClosed()).isFalse();
    groups.primary(0).call("PUBLISH", "c", "news");
    assertThat(subscriber.read(200)).containsOnlyOnce("news");
  }

  @Test
  void eachClientIsListedOnceAndLeavesNothingBehind() {
    start(2);
    SimMachine proxy = proxy(0);
    RawClient admin = connect(groups.primary(1));
    List<RawClient> clients = new ArrayList<>();
    for (SimMachine node : List.of(groups.primary(0), groups.primary(1), replica(1), proxy)) {
      clients.add(connect(node));
      call(clients.getLast(), "CLIENT SETNAME app", "MSET A 1 B 1");
    }
    String list = admin.send("CLIENT LIST").read(2_000);
    List<String> ids =
        list.lines()
            .filter(line -> line.contains(" name=app "))
            .map(line -> line.replaceAll(".*\\bid=(\\d+) .*", "$1"))
            .collect(Collectors.toList());
    assertThat(ids).as(list).hasSize(4).doesNotHaveDuplicates();
    call(clients.get(2), "BLPOP {B}list 0");
    assertThat(ids.stream().map(id -> call(admin, "CLIENT UNBLOCK " + id))).containsOnlyOnce(":1");
    ids.forEach(id -> assertThat(call(admin, "CLIENT KILL ID " + id)).isEqualTo(":1"));
    assertThat(clients).allMatch(RawClient::isClosed);
    admin.connection.close("done");
    scenario.run(500);
    for (int shard = 0; shard < 2; shard++) {
      assertThat(groups.primary(shard).info("vigil_relayed_clients")).isEqualTo("0");
    }
  }

  @Test
  void aClientThatHasEndedItsInputIsAnsweredButTakesNothingLater() {
    start(2);
    RawClient client = connect(groups.primary(0));
    client.send(fill("INCR B"), fill("INCR A"), fill("BLPOP {B}list 0")).shutdownOutput();
    assertThat(client.read(500)).isEqualTo(":1 :1");
    assertThat(client.isClosed()).isTrue();
    assertThat(call(connect(replica(0)), "RPUSH {B}list x", "LLEN {B}list")).isEqualTo(":1 :1");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aShutdownAnswersWhatItHasApplied(Entry entry) {
    start(2);
    SimMachine node = at(entry);
    RawClient client = connect(node);
    call(client, "PING");
    for (int i = 0; i < 60; i++) {
      client.send(fill("INCR A"), fill("INCR B"));
      if (i == 30) {
        node.terminate();
      }
      scenario.run(1);
    }
    String[] replies = client.read(5_000).split(" ");
    assertThat(node.isAlive()).isFalse();
    assertThat(call(connect(groups.primary(0)), "MGET A B"))
        .isEqualTo("*2 $2 " + (replies.length + 1) / 2 + " $2 " + replies.length / 2);
  }
}
