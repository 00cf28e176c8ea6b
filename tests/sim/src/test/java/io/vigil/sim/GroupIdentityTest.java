package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.View;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A self-managed group tells its members from copies and strangers, wherever the members move. */
@Tag("extended")
final class GroupIdentityTest {
  private static final String LOSS = "vigil_group_last_loss_epoch";

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = OneLineGroup.start(scenario, 3);
  private final SimMachine a = group.node(0);
  private final SimMachine b = group.node(1);
  private final SimMachine c = group.node(2);

  @BeforeEach
  void write() {
    a.require("SET", "key", "before");
    group.awaitWhole();
    scenario.run(300);
  }

  private SimMachine copyOf(SimMachine original) {
    return scenario.outsider().restore(original.disk()).config(original.config());
  }

  /** The configuration with these machines in the list, by IP address. */
  private static String listing(List<SimMachine> machines) {
    return machines.stream()
        .map(each -> each.address() + ":6379")
        .collect(Collectors.joining(" ", "protected-mode no\nvigil-group ", "\n"));
  }

  private List<SimMachine> staging(SimMachine... originals) {
    List<SimMachine> copies = Stream.of(originals).map(this::copyOf).toList();
    copies.forEach(each -> each.config(listing(copies)));
    return copies;
  }

  private SimMachine awaitVoters(List<SimMachine> nodes) {
    scenario.await(
        "the votes of " + nodes,
        20_000,
        () ->
            nodes.stream().anyMatch(each -> consensus(each).servesWithAllOf(nodes.size()))
                && nodes.stream().allMatch(each -> consensus(each).isVoter()));
    return nodes.stream().filter(each -> consensus(each).isServing()).findFirst().orElseThrow();
  }

  /** The group fails over, and neither side gets the other's writes. */
  private void assertSeparateFrom(List<SimMachine> outsiders) {
    View before = consensus(a).view();
    scenario.run(2_000);
    assertThat(consensus(a).view()).isEqualTo(before);
    group.awaitSuccessor(a.kill(), 400).require("SET", "later", "value");
    outsiders.forEach(each -> each.connect().send("SET", "key", "outsider"));
    scenario.run(3_000);
    a.start();
    assertThat(consensus(group.awaitWhole().primary()).view().voters()).isEqualTo(before.voters());
    group.nodes().forEach(each -> assertThat(each.call("GET", "key")).isEqualTo("before"));
    for (SimMachine outsider : outsiders) {
      assertThat(outsider.node().keyspace().size()).isLessThan(2);
    }
  }

  private static void assertLogged(SimMachine node, String text) {
    assertThat(node.log()).anyMatch(line -> line.contains(text));
  }

  // ---- copies with a list of their own

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void clonedDisksContactNoStoredMember(int started) {
    List<SimMachine> copies = staging(a, b, c).subList(0, started);
    List<String> connections = new ArrayList<>();
    for (SimMachine copy : copies) {
      assertThat(copy.start().call("SENTINEL", "SENTINELS", "mymaster")).doesNotContain(".sim");
      for (int i = 0; i < 100; i++) {
        scenario.run(10);
        group.nodes().forEach(each -> connections.add(each.call("CLIENT", "LIST")));
      }
      assertLogged(copy, "run CONSISTENCY FORK");
    }
    assertThat(connections).noneMatch(list -> list.contains("addr=10.0.9."));
    assertSeparateFrom(copies);
  }

  @ParameterizedTest
  @ValueSource(strings = {"alone", "elected", "one disk", "no voter files", "accept-loss"})
  void oneCommandMakesCopiesANewGroup(String how) {
    List<SimMachine> copies = how.equals("one disk") ? staging(a, a, a) : staging(a, b, c);
    if (how.equals("no voter files")) {
      copies.forEach(each -> each.disk().delete("dump.rdb.voter"));
    }
    boolean alone = how.equals("alone") || how.equals("accept-loss");
    copies.subList(0, alone ? 1 : 3).forEach(SimMachine::start);
    scenario.run(2_000);
    SimMachine first = how.equals("elected") ? awaitVoters(copies) : copies.getFirst();

    first.require("CONSISTENCY", how.equals("accept-loss") ? "ACCEPT-LOSS" : "FORK");
    first.require("SET", "count", "1");
    copies.stream().filter(each -> !each.isAlive()).forEach(SimMachine::start);
    awaitVoters(copies);
    scenario.run(500);
    // Not even a production address in their list joins the two groups now.
    String mistaken = listing(Stream.concat(copies.stream(), Stream.of(c)).toList());
    copies.forEach(each -> each.powerOff().config(mistaken));
    copies.forEach(SimMachine::start);
    String id = awaitVoters(copies).info("vigil_group_id");

    assertThat(id).hasSize(40).isNotEqualTo(a.info("vigil_group_id"));
    for (SimMachine copy : copies) {
      assertThat(copy.call("GET", "key")).isEqualTo("before");
      assertThat(copy.info("vigil_group_id")).isEqualTo(id);
    }
    assertThat(first.call("DEL", "count")).isEqualTo("1");
    assertSeparateFrom(copies);
  }

  @Test
  void aMemberThatDoesNotLeadCannotFork() {
    assertThat(b.call("CONSISTENCY", "FORK")).contains("Run the command on node1.sim:6379");
    scenario.partition(List.of(b), List.of(a, c), 5_000);
    scenario.run(3_000);
    assertThat(b.call("CONSISTENCY", "FORK")).contains("neither a primary nor a copy");
  }

  @Test
  void copiesThatHaveNotForkedDoNotTakeOverThroughAReusedAddress() {
    List<SimMachine> copies = staging(a, b, c);
    copies.forEach(SimMachine::start);
    awaitVoters(copies);
    for (SimMachine member : group.nodes()) {
      member.kill().config(member.config().replace("6379\n", "6379 " + copies.get(1) + ":6379\n"));
      member.config(member.config().replaceFirst("port .*", "")).start();
      group.awaitWhole();
    }
    scenario.run(3_000);
    awaitVoters(copies).require("SET", "key", "staging");
    assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("before");
  }

  // ---- second holders of an identity

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aClonedMachineIsRefused(int original) {
    SimMachine clone = copyOf(group.node(original)).start();
    scenario.run(1_000);
    assertThat(clone.info("vigil_group_waiting_for"))
        .contains("a copy of the member at " + OneLineGroup.host(original), "CONSISTENCY FORK");
    assertLogged(group.node(original), "it has the identity of the member that runs at");
    assertThat(clone.call("CONSISTENCY", "ACCEPT-LOSS")).contains("No address in vigil-group");
    assertSeparateFrom(List.of(clone));
  }

  @Test
  void aCloneThatStartsWhileItsOriginalIsDownWaits() {
    SimMachine clone = copyOf(a.kill()).start();
    group.awaitSuccessor(a, 400).require("SET", "later", "value");
    scenario.run(3_000);
    assertThat(clone.node().keyspace().size()).isEqualTo(1);
    a.start();
    group.awaitWhole();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void copiesWhoseListNamesOneMemberStayOutAcrossRestarts(boolean keepVoterFiles) {
    List<SimMachine> copies = List.of(copyOf(a), copyOf(b));
    String config = listing(copies).replace("vigil-group", "vigil-group node3.sim:6379");
    for (SimMachine copy : copies) {
      if (!keepVoterFiles) {
        copy.disk().delete("dump.rdb.voter");
      }
      copy.config(config + (keepVoterFiles ? "" : "vigil-group-name staging\n")).start();
    }
    scenario.run(1_000);
    a.kill();
    copies.forEach(each -> each.kill().start());
    scenario.run(3_000);
    a.start();
    group.awaitWhole().primary().require("FAILOVER", "TO", "node1.sim", "6379");
    scenario.await("the hand-over", 1_000, () -> group.primary() == a);
    assertSeparateFrom(copies);

    List<SimMachine> all = List.of(copies.get(0), copies.get(1), scenario.outsider());
    all.forEach(each -> (each.isAlive() ? each.kill() : each).config(listing(all)).start());
    scenario.run(2_000);
    SimMachine first = consensus(all.get(1)).isServing() ? all.get(1) : all.get(0);
    first.require("CONSISTENCY", "FORK");
    assertThat(awaitVoters(all).call("GET", "key")).isEqualTo("before");
    assertThat(first.disk().exists("dump.rdb.copy")).isFalse();
  }

  @Test
  void aMachineUnderAMembersNameJoinsOnlyOnceThatHasStopped() {
    SimMachine next = scenario.outsider().config(c.config());
    scenario.network.name("node3.sim", next.id());
    next.start();
    scenario.run(3_000);
    assertThat(next.info("vigil_group_waiting_for")).contains("another member with this node's");
    group.awaitWhole();

    c.kill();
    awaitVoters(List.of(a, b, next));
  }

  @Test
  void aCopyThatHasReplacedAFrozenMemberKeepsItsPlace() {
    SimMachine moved = copyOf(a);
    a.pause(4_000);
    moved.config(listing(List.of(moved, b, c))).start();
    awaitVoters(List.of(moved, b, c)).require("SET", "key", "after");
    scenario.run(8_000);

    assertThat(a.info("vigil_group_waiting_for")).contains("this node's identity, at " + moved);
    assertThat(awaitVoters(List.of(moved, b, c)).call("GET", "key")).isEqualTo("after");
  }

  // ---- a disk that is rolled back

  @Test
  void aVoterThatIsRolledBackElectsNobodyWithoutItsWrites() {
    SimDisk snapshot = b.disk().copy();
    scenario.partition(List.of(a), List.of(c), 1_000);
    a.require("SET", "key", "acknowledged");
    scenario.run(300);
    a.kill();
    b.kill().restore(snapshot).start();

    assertThat(scenario.runUntil(10_000, () -> group.primary() != null)).isFalse();
    assertLogged(b, "have been rolled back");
    a.start();
    assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("acknowledged");
  }

  @Test
  void aMajorityThatIsRolledBackCatchesUpFromTheThird() {
    List<SimDisk> snapshots = List.of(a.disk().copy(), b.disk().copy());
    a.require("SET", "key", "acknowledged");
    scenario.run(300);
    a.kill().restore(snapshots.get(0));
    b.kill().restore(snapshots.get(1)).start();
    a.start();
    assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("acknowledged");
  }

  @ParameterizedTest
  @CsvSource({"replica, always", "primary, always", "replica, everysec"})
  void writesThatARollbackHasLostAreSavedAndReported(String rolledBack, String level) {
    SimMachine back = rolledBack.equals("primary") ? a : b;
    SimMachine keeper = back == a ? b : a;
    a.require("CONFIG", "SET", "vigil-group-durability", level);
    scenario.run(2_000);
    SimDisk snapshot = back.disk().copy();
    c.kill();
    a.require("SET", "key", "acknowledged");
    if (keeper == b) {
      scenario.run(2_000); // A replica learns of commits from heartbeats.
    }
    a.kill();
    b.kill();
    back.restore(snapshot).start();
    c.start();
    scenario.await("a primary without the write", 20_000, () -> group.primary() != null);
    group.primary().require("SET", "later", "write");
    assertThat(group.primary().info(LOSS)).isEqualTo("0");

    keeper.start();
    SimMachine primary = group.awaitWhole().primary();
    scenario.run(1_000);
    assertThat(primary.call("GET", "key")).isEqualTo("before");
    assertLogged(primary, "Acknowledged writes are lost");
    assertLogged(keeper, "Discarding writes that may have been acknowledged");
    assertThat(keeper.call("INFO", "replication")).contains("vigil-tail-");
    String reported = primary.info(LOSS);
    assertThat(reported).isNotEqualTo("0");

    primary.kill().start();
    group.awaitWhole();
    assertThat(List.of(a, b, c)).allMatch(each -> each.info(LOSS).equals(reported), "one report");
  }

  @Test
  void discardingWritesThatNeverCommittedIsNoLoss() {
    b.kill();
    c.kill();
    a.connect().send("SET", "key", "unanswered");
    scenario.run(50);
    a.kill();
    b.start();
    c.start();
    scenario.await("a primary", 20_000, () -> group.primary() != null);
    a.start();
    assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("before");
    assertThat(group.primary().info(LOSS)).isEqualTo("0");
  }

  // ---- names

  @Test
  void newNodesOfAnotherNameAreRefused() {
    List<SimMachine> staging = List.of(scenario.outsider(), scenario.outsider());
    String config = listing(List.of(staging.get(0), staging.get(1), c));
    staging.forEach(each -> each.config(config + "vigil-group-name staging\n").start());
    assertSeparateFrom(staging);
    assertLogged(staging.getFirst(), "vigil-group-name differs ('mymaster' and 'staging')");
    assertLogged(c, "vigil-group-name differs ('staging' and 'mymaster')");
  }

  @Test
  void theNameChangesOneNodeAtATime() {
    c.require("CONFIG", "SET", "vigil-group-name", "orders");
    c.require("CONFIG", "REWRITE");
    for (SimMachine node : List.of(b, a)) {
      scenario.run(2_000);
      node.kill().config(node.config() + "vigil-group-name orders\n").start();
      group.awaitWhole().primary().require("SET", "key", node.id());
    }
    b.kill().wipe().start();
    group.awaitWhole();
  }

  // ---- members that move

  @ParameterizedTest
  @ValueSource(strings = {"at once", "in turn", "swapped", "respelled"})
  void allAddressesChangeWithoutACommand(String how) {
    String id = a.info("vigil_group_id");
    List<String> addresses =
        switch (how) {
          case "swapped" -> List.of(b.id(), c.id(), a.id());
          case "respelled" -> List.of(a.id(), b.id(), c.id());
          default -> List.of("10.0.1.1", "10.0.1.2", "10.0.1.3");
        };
    List<String> hosts = new ArrayList<>(addresses);
    boolean rolls = how.equals("in turn") || how.equals("respelled");
    if (!rolls) {
      group.nodes().forEach(SimMachine::kill);
    }
    for (int i = 0; i < 3; i++) {
      scenario.network.staticName(OneLineGroup.host(i), group.node(i).id());
    }
    for (int i = 0; i < 3; i++) {
      SimMachine node = group.node(i).kill().moveTo(addresses.get(i));
      if (!how.equals("swapped")) {
        hosts.addAll(how.equals("in turn") && i == 0 ? List.of("node2.sim") : List.of());
        node.config("protected-mode no\nvigil-group " + String.join(":6379 ", hosts) + ":6379\n");
        hosts.remove("node2.sim");
      }
      node.start();
      scenario.run(3_000);
      if (rolls) {
        group.awaitWhole();
      }
    }
    SimMachine primary = group.awaitWhole().primary();
    assertThat(group.awaitSuccessor(primary.kill(), 400).call("GET", "key")).isEqualTo("before");
    assertThat(group.primary().info("vigil_group_id")).isEqualTo(id);
  }

  @Test
  void allMachinesAreReplacedInTurn() {
    List<SimMachine> members = new ArrayList<>(group.nodes());
    for (int i = 0; i < 3; i++) {
      members.removeFirst().powerOff();
      members.add(scenario.outsider());
      members.getLast().config(listing(members)).start();
      awaitVoters(members);
    }
    members.forEach(each -> each.powerOff().start());
    assertThat(awaitVoters(members).call("GET", "key")).isEqualTo("before");
  }

  // ---- removed nodes

  @Test
  void aRemovedNodeServesWhileItReachesThePrimaryAndThenSaysWhyNot() {
    SimMachine d = group.add(OneLineGroup.line(4), "vigil-group-client-timeout 2000");
    group.awaitWhole();
    SimClient client = d.connect();
    assertThat(client.call("INCR", "count")).isEqualTo("1");
    a.require("CONSISTENCY", "REMOVE", "node4.sim:6379");
    scenario.run(2_000);
    assertThat(client.call("INCR", "count")).isEqualTo("2");
    group.awaitSuccessor(a.kill(), 400);
    assertThat(client.call("INCR", "count")).isEqualTo("3");
    assertThat(d.kill().start().call("INCR", "count")).isEqualTo("4");

    scenario.partition(List.of(d), List.of(b, c), 60_000);
    scenario.run(3_000);
    assertThat(d.call("GET", "count")).contains("MASTERDOWN", "removed from its group");
  }

  @Test
  void aNodeThatMissedItsRemovalAndANewPasswordSaysSo() {
    c.kill();
    scenario.run(100);
    a.require("CONSISTENCY", "REMOVE", "node3.sim:6379");
    a.require("CONFIG", "SET", "requirepass", "example");
    scenario.run(1_000);
    c.config(c.config() + "vigil-group-client-timeout 1000\n").start();
    assertThat(c.call("GET", "key")).contains("MASTERDOWN", "removed from the group");
  }
}
