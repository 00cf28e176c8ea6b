package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways into a self-managed group and out of it that docs/start/migrate.md describes. */
final class GroupEntryTest {
  private static final String LINE = OneLineGroup.line(3) + "\n";
  private static final String OLD = "10.0.2.1";
  private static final String FOLLOWS_OLD = "replicaof " + OLD + " 6379";
  private static final String NO_DELAY = "repl-diskless-sync-delay 0";
  private static final String STRONG = "vigil-consistency strong\n" + NO_DELAY;
  private static final long TIMEOUT_MS = 30_000;

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = new OneLineGroup(scenario);

  // ---- a single server

  @ParameterizedTest
  @ValueSource(strings = {"", "appendonly no\nappendfsync everysec", "appendonly yes"})
  void aSingleServerKeepsItsData(String storage) {
    group.add(LINE);
    SimMachine single = group.add(storage);
    single.require("SET", "kept", "yes");
    single.save();
    addLine(single);
    scenario.run(500);
    single.powerOff().start();
    group.add(LINE);

    assertThat(group.awaitWhole().primary()).isSameAs(single);
    single.require("SET", "later", "yes");
    group.nodes().forEach(SimMachine::powerOff);
    group.nodes().forEach(SimMachine::start);

    for (SimMachine node : group.awaitWhole().nodes()) {
      assertThat(node.call("EXISTS", "kept", "later")).isEqualTo("2");
    }
  }

  @Test
  void aLeftoverAofDoesNotHideTheRdbFile() {
    SimMachine single = group.add("appendonly yes");
    single.require("SET", "key", "old");
    single.require("CONFIG", "SET", "appendonly", "no");
    single.require("SET", "key", "new");
    single.save();
    single.require("CONFIG", "REWRITE");

    addLine(single);

    group.add(LINE);
    group.add(LINE);

    assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("new");
  }

  @Test
  void aStoppedPrimaryAndItsReplicasGetTheLine() {
    SimMachine primary = group.add(NO_DELAY);
    group.add("replicaof " + OneLineGroup.host(0) + " 6379");
    group.add("replicaof " + OneLineGroup.host(0) + " 6379");
    awaitLinks(group.others(primary));
    primary.require("SET", "kept", "yes");
    scenario.run(100);
    group.nodes().forEach(SimMachine::save);
    group.nodes().forEach(SimMachine::kill);

    group.nodes().forEach(node -> node.config(node.config() + LINE).start());

    assertThat(group.awaitWhole().primary().call("GET", "kept")).isEqualTo("yes");
  }

  @Test
  void aGroupBecomesASingleServerAgain() {
    SimMachine last = OneLineGroup.start(scenario, 3).primary();
    last.require("SET", "kept", "yes");
    scenario.machines().forEach(SimMachine::kill);
    last.disk().delete("dump.rdb.voter");

    last.config(last.config().replace(LINE, "appendonly yes\n")).start();

    scenario.await("a write", TIMEOUT_MS, () -> last.call("APPEND", "kept", "!").equals("4"));
  }

  @Test
  void theReadPortNeedsARecentCopyOfAnOutsidePrimary() {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    old.require("SET", "a", "1");
    old.pause(2_000);
    SimMachine node = group.add(LINE, FOLLOWS_OLD, ReadPortTest.LINE);
    scenario.run(500);
    RawClient reader = new RawClient(scenario, node, ReadPortTest.PORT);
    assertThat(reader.call("GET a")).startsWith("-MASTERDOWN");
    scenario.run(6_000);
    assertThat(reader.call("GET a")).isEqualTo("$1 1");
    old.kill();
    scenario.run(7_000);
    assertThat(reader.call("GET a")).startsWith("-MASTERDOWN");
  }

  private static void addLine(SimMachine single) {
    single.kill().config(single.config() + LINE).start();
  }

  // ---- a live primary

  /** This gives all nodes the HNSW graphs that the relay has built. */
  @Test
  void theNodesCopyARelayAndThenContinueFromTheOldServer() {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    old.require("SET", "kept", "yes");
    SimMachine relay = scenario.server("10.0.2.2", NO_DELAY, FOLLOWS_OLD);
    awaitLinks(List.of(relay));
    for (int i = 0; i < 3; i++) {
      SimMachine next = group.add(LINE, "replicaof " + relay.address() + " 6379");
      awaitLinks(List.of(next));
      old.call("APPEND", "kept", "!");
      next.require("REPLICAOF", OLD, "6379");
    }
    relay.kill();
    scenario.run(2_000);
    old.require("FAILOVER", "TO", group.node(1).address(), "6379");

    assertThat(group.awaitWhole().primary().call("GET", "kept")).isEqualTo("yes!!!");
    assertThat(old.info("sync_full")).isEqualTo("1");
  }

  @Test
  void aSentinelGroupMovesInAndBackUnderWrites() {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    SimMachine spare = scenario.server("10.0.2.2", NO_DELAY, FOLLOWS_OLD);
    awaitLinks(List.of(spare));
    startFollowers();
    SimMachine sentinel = scenario.sentinel("10.0.1.1", monitor(old));
    scenario.run(1_000);
    old.kill();
    scenario.await("the Sentinel's choice", TIMEOUT_MS, () -> allName(spare.address()));

    Numbers writer = new Numbers();
    writer.awaitProgress();
    sentinel.kill();
    awaitLinks(group.nodes());
    List<String> switches = new ArrayList<>();
    group.node(2).node().group().onPrimaryChange((from, to) -> switches.add(from + " " + to));
    SimMachine first = group.node(1);
    spare.require("FAILOVER", "TO", first.address(), "6379");

    scenario.await("the group's primary", 1_000, () -> allName(OneLineGroup.host(1)));
    assertThat(switches).containsExactly("10.0.2.2:6379 node2.sim:6379");
    writer.awaitProgress();
    assertThat(first.info("sync_full")).isEqualTo("0");
    first.require("CONFIG", "REWRITE");
    assertThat(first.config()).doesNotContain("replicaof");

    group.others(first).forEach(SimMachine::kill);
    long offset = first.node().stream().offset();
    scenario.await("the last write", TIMEOUT_MS, () -> spare.node().stream().offset() >= offset);
    first.kill();
    spare.require("REPLICAOF", "NO", "ONE");
    writer.directory = List.of(scenario.sentinel("10.0.1.2", monitor(spare)));
    writer.awaitProgress();
    writer.verify(spare);
  }

  /** The nodes have followed for longer than the client timeout, and their disks are slow. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commandsWaitWhileTheGroupFormsByAHandOver(boolean hasWitness) {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    for (int i = 0; i < 3; i++) {
      group.add(LINE, FOLLOWS_OLD, hasWitness ? OneLineGroup.witnessLine(2) : "");
    }
    scenario.run(8_000);
    group.nodes().forEach(node -> node.slowFsync(100));
    Numbers writer = new Numbers();
    writer.awaitProgress();
    SimMachine target = group.node(0);

    old.require("FAILOVER", "TO", target.address(), "6379");
    scenario.await("the promotion", TIMEOUT_MS, target::isPrimary);
    RawClient direct = new RawClient(scenario, target).send("INCR n");

    group.awaitWhole();
    assertThat(direct.read(1_000)).isEqualTo(":1");
    // As with Redis, the old primary refuses writes once it is a replica.
    assertThat(writer.errors).allMatch(error -> error.startsWith("READONLY"));
    writer.verify(target);
  }

  /** Through the old primary, its data are always newer than the leader's last heartbeat. */
  @Test
  void aNodeThatHearsOfTheWinnerLateLeavesTheOldPrimaryUnderWrites() {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    startFollowers();
    SimMachine target = group.node(0);
    SimMachine late = group.node(2);
    new Numbers().awaitProgress();
    scenario.delay(List.of(late), List.of(target), 100, TIMEOUT_MS);
    old.require("FAILOVER", "TO", target.address(), "6379");

    scenario.await("three voters", 10_000, () -> "3".equals(target.info("vigil_voters_online")));
  }

  @Test
  void aPowerCutOfTheSuccessorGivesTheRoleBack() {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    startFollowers();
    old.require("SET", "kept", "yes");
    SimMachine target = group.node(0);
    scenario.run(1_000);
    group.others(target).forEach(node -> node.pause(300));
    old.require("FAILOVER", "TO", target.address(), "6379");
    scenario.await(
        "the promotion", TIMEOUT_MS, () -> old.info("master_failover_state").equals("no-failover"));
    assertThat(old.isPrimary()).isFalse();

    target.powerOff().start();

    scenario.await("a write", TIMEOUT_MS, () -> old.call("APPEND", "kept", "!").equals("4"));
    awaitLinks(group.nodes());
    scenario.run(1_000);
    old.require("FAILOVER", "TO", target.address(), "6379");
    assertThat(group.awaitWhole().primary().call("GET", "kept")).isEqualTo("yes!");
  }

  @Test
  void aLeftoverReplicaofLineIsHarmless() {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    old.require("SET", "kept", "yes");
    startFollowers();
    old.require("FAILOVER", "TO", group.node(0).address(), "6379");
    group.awaitWhole();

    group.nodes().forEach(SimMachine::kill);
    group.node(2).wipe();
    group.nodes().forEach(SimMachine::start);

    assertThat(group.awaitWhole().primary().call("GET", "kept")).isEqualTo("yes");
  }

  @Test
  void noGroupFormsWhileANodeFollowsTheOldPrimary() {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    group.add(LINE);
    group.add(LINE);
    awaitLinks(List.of(group.add(LINE, FOLLOWS_OLD)));
    scenario.run(3_000);
    assertThat(group.primary()).isNull();
    assertThat(group.node(0).info("vigil_group_waiting_for")).contains("FAILOVER TO");

    old.require("SET", "kept", "yes");
    scenario.run(100);
    old.kill();
    group.node(2).require("REPLICAOF", "NO", "ONE");

    assertThat(group.awaitWhole().primary().call("GET", "kept")).isEqualTo("yes");
  }

  @Test
  void theOldPrimaryStaysIfTheGroupCouldNotForm() {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    startFollowers();
    group.node(2).kill();
    scenario.run(100);

    old.require("FAILOVER", "TO", group.node(0).address(), "6379");

    scenario.await("a write", TIMEOUT_MS, () -> old.call("SET", "key", "1").equals("OK"));
    assertThat(group.node(0).isPrimary()).isFalse();
  }

  @Test
  void aStrongGroupMustBeSwitchedOffFirst() {
    SimMachine old = scenario.server(OLD, STRONG);
    scenario.server("10.0.2.2", STRONG, FOLLOWS_OLD);
    SimMachine sentinel = scenario.sentinel("10.0.1.1", monitor(old));
    scenario.await("two voters", TIMEOUT_MS, () -> OneLineGroup.consensus(old).servesWithAllOf(2));
    old.require("SET", "kept", "yes");
    for (int i = 0; i < 3; i++) {
      group.add(LINE, FOLLOWS_OLD);
    }
    scenario.run(3_000);
    assertThat(old.info("vigil_voters")).isEqualTo("2");
    assertThat(group.node(0).log()).anyMatch(line -> line.contains("vigil-consistency async"));

    old.require("CONFIG", "SET", "vigil-consistency", "async");
    awaitLinks(group.nodes());
    sentinel.kill();
    old.require("FAILOVER", "TO", group.node(0).address(), "6379");

    assertThat(group.awaitWhole().primary().call("GET", "kept")).isEqualTo("yes");
  }

  @Test
  void replicaofIsRefusedInAGroup() {
    SimMachine waiting = group.add(LINE);
    scenario.run(100);
    assertRefusesReplicaof(waiting);
    group.add(LINE);
    group.add(LINE);
    group.awaitWhole().nodes().forEach(GroupEntryTest::assertRefusesReplicaof);
  }

  private static void assertRefusesReplicaof(SimMachine node) {
    assertThat(List.of(node.call("REPLICAOF", "NO", "ONE"), node.call("SLAVEOF", OLD, "6379")))
        .allMatch(reply -> reply.contains("not allowed in a vigil-group"));
  }

  private void startFollowers() {
    for (int i = 0; i < 3; i++) {
      group.add(LINE, FOLLOWS_OLD);
    }
    awaitLinks(group.nodes());
    for (SimMachine node : group.nodes()) {
      scenario.await(
          "a node that would take over",
          TIMEOUT_MS,
          () -> node.info("vigil_group_waiting_for").contains("FAILOVER TO"));
    }
  }

  private void awaitLinks(List<SimMachine> replicas) {
    for (SimMachine node : replicas) {
      scenario.await("a link", TIMEOUT_MS, () -> "up".equals(node.info("master_link_status")));
    }
  }

  private static String monitor(SimMachine primary) {
    return "sentinel monitor mymaster "
        + primary.address()
        + " 6379 1\nsentinel down-after-milliseconds mymaster 1000";
  }

  private boolean allName(String host) {
    return group.nodes().stream()
        .allMatch(
            node ->
                node.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster").contains(host)
                    && node.call("SENTINEL", "MASTER", "mymaster").contains(host));
  }

  /** A client that keeps looking the primary up and adding a number to a set there. */
  private final class Numbers {
    private final List<String> acknowledged = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private List<SimMachine> directory = group.nodes();
    private int next;

    Numbers() {
      lookUp();
    }

    private void lookUp() {
      scenario.after(5, this::lookUp);
      SimMachine asked = directory.get(next % directory.size());
      String number = Integer.toString(next++);
      send(
          asked.address(),
          asked.port(),
          "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster",
          reply -> {
            if (!reply.elements().isEmpty()) {
              add(reply.elements().getFirst().asText(), number);
            }
          });
    }

    private void add(String host, String number) {
      send(
          host,
          SimMachine.SERVER_PORT,
          "SADD numbers " + number,
          reply -> {
            if (reply instanceof Reply.Int) {
              acknowledged.add(number);
            } else {
              errors.add(reply.asText());
            }
          });
    }

    private void send(String host, int port, String command, Consumer<Reply> then) {
      ClientLink link = new ClientLink(scenario.clients, host, port, () -> {});
      link.send(
          reply -> {
            link.close();
            then.accept(reply);
          },
          command.split(" ", -1));
    }

    void awaitProgress() {
      int goal = acknowledged.size() + 20;
      scenario.await("writes", TIMEOUT_MS, () -> acknowledged.size() >= goal);
    }

    void verify(SimMachine primary) {
      List<String> expected = List.copyOf(acknowledged);
      assertThat(primary.reply("SMEMBERS", "numbers").elements())
          .map(Reply::asText)
          .containsAll(expected);
    }
  }
}
