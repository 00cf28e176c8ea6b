package io.vigil.sim;

import static io.vigil.sim.CopiedFileTest.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An emptied node is made the primary, and its former peers return with a majority. */
@Tag("extended")
final class RivalGroupsTest {
  private Scenario scenario = new Scenario(1);
  private OneLineGroup group;
  private SimMachine first;
  private byte[] backup;

  private void formAndStop(int size, String source) {
    group = OneLineGroup.start(scenario, size);
    first = group.primary();
    backup = CopiedFileTest.backup(scenario, source, first);
    stop();
  }

  private void stop() {
    group.awaitWhole().primary().require("SET", KEY, "old");
    scenario.run(500);
    group.nodes().forEach(SimMachine::kill);
    first.wipe();
  }

  private void preload() {
    first.disk().install("copy.rdb", backup);
    first.config(first.config() + "preload-file rdb:copy.rdb\n");
  }

  /** Simulated clocks start before 2025, where all forced promotions tie. */
  private void force(int daysLater) {
    first.start();
    scenario.run(2_000);
    first.jumpClock(Duration.ofDays(daysLater).toMillis());
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    first.jumpClock(-Duration.ofDays(daysLater).toMillis());
    scenario.run(500);
    first.require("SET", KEY, "new");
  }

  private static boolean serves(SimMachine node) {
    return node.node().replication().consensus().isServing();
  }

  private void startAndExpectOnePrimary(List<SimMachine> nodes) {
    nodes.stream().filter(node -> !node.isAlive()).forEach(SimMachine::start);
    scenario.run(100);
    int overlapMs = 0;
    for (int i = 0; i < 1_000; i++) {
      scenario.run(10);
      overlapMs += nodes.stream().filter(RivalGroupsTest::serves).count() > 1 ? 10 : 0;
    }
    assertThat(overlapMs).isZero();
    assertThat(nodes).filteredOn(RivalGroupsTest::serves).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void anEmptyNodeStopsUntilTheOperatorChooses(int size) {
    formAndStop(size, "own");
    force(0);
    List<SimMachine> old = group.others(first);
    if (size == 5) {
      old.getLast().wipe().start();
      scenario.await("a second voter", 10_000, () -> first.info("vigil_voters").equals("2"));
    }
    startAndExpectOnePrimary(group.nodes());
    assertThat(old.getFirst().call("GET", KEY)).isEqualTo("old");
    assertThat(first.call("GET", KEY)).startsWith("MASTERDOWN").contains("another group");
    assertThat(first.call("CONSISTENCY", "ACCEPT-LOSS")).contains("another group");

    old.forEach(SimMachine::kill);
    first.kill().start();
    scenario.run(5_000);
    assertThat(serves(first)).isFalse();
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    old.forEach(node -> node.wipe().start());
    assertThat(group.awaitWhole().primary().call("GET", KEY)).isEqualTo("new");
  }

  private void reuseAddressOf(SimMachine lost) {
    lost.wipe().config("protected-mode no\nvigil-group " + lost.address() + ":6379\n");
    scenario.partition(List.of(lost), List.of(first), 5_000);
    lost.start();
    scenario.run(15_000);
    assertThat(serves(lost)).isTrue();
  }

  @Test
  void aSurvivorOutlastsAReusedAddressAndAnOldNode() {
    group = OneLineGroup.start(scenario, 3);
    first = group.primary();
    group.nodes().forEach(SimMachine::kill);
    force(0);
    reuseAddressOf(group.others(first).getFirst());
    assertThat(first.call("GET", KEY)).isEqualTo("new");
    startAndExpectOnePrimary(List.of(first, group.others(first).getLast()));
    assertThat(first.call("GET", KEY)).isEqualTo("new");
  }

  @Test
  void aForcedSiteOutlastsAReusedAddress() {
    TwoSites sites = TwoSites.start(scenario, 0, 3, 3);
    String active = sites.awaitSettled();
    List<SimMachine> lost = sites.in(active);
    List<SimMachine> standby = sites.in(TwoSites.otherThan(active));
    lost.forEach(SimMachine::kill);
    scenario.run(5_000);
    standby.getFirst().connect().send("CONSISTENCY", "SWITCH", TwoSites.otherThan(active), "FORCE");
    scenario.run(10_000);
    first = sites.primary();
    scenario.partition(lost, standby, 5_000);
    reuseAddressOf(lost.getFirst());
    assertThat(first.call("SET", KEY, "new")).isEqualTo("OK");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withAnotherListAnEmptyGroupStops(boolean majority) {
    formAndStop(3, "own");
    List<SimMachine> old = group.others(first);
    String line =
        "vigil-group %s:6379 %s:6379 node4.sim:6379\n"
            .formatted(first.address(), old.getFirst().address());
    first.config("protected-mode no\nvigil-group-client-timeout 5000\n" + line);
    force(0);
    if (majority) {
      group.add(line);
      scenario.await("a second voter", 10_000, () -> first.info("vigil_voters").equals("2"));
    }
    startAndExpectOnePrimary(group.nodes());
    assertThat(first.call("GET", KEY)).contains("another group");
  }

  /** Restores the backup on {@code first}, and starts the listed nodes that are new. */
  private void rebuildAs(String numbers) {
    String line = "vigil-group" + numbers.replaceAll("\\d", " node$0.sim:6379") + "\n";
    first.config("protected-mode no\nvigil-group-client-timeout 5000\n" + line);
    preload();
    force(0);
    while (numbers.contains("" + (group.nodes().size() + 1))) {
      group.add(line);
    }
    scenario.run(5_000);
    assertThat(first.info("vigil_voters")).isNotEqualTo("1");
  }

  @ParameterizedTest
  @CsvSource({"own,false", "redis,true"})
  void aRebuiltGroupStopsWhenItsFoundersFormerPeersReturn(String source, boolean restarts) {
    formAndStop(3, source);
    List<SimMachine> old = group.others(first);
    rebuildAs((group.nodes().indexOf(first) + 1) + "45");
    if (restarts) {
      group.awaitSuccessor(first.kill(), 10_000);
      first.start();
      group.awaitWhole();
    }
    startAndExpectOnePrimary(group.nodes());
    assertThat(first.call("GET", KEY)).contains("another group");

    old.forEach(SimMachine::kill);
    scenario.run(2_000);
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    assertThat(group.awaitWhole().primary().call("GET", KEY)).isEqualTo("new");
  }

  @Test
  void aRebuiltGroupStopsForTheGroupThatWroteItsFile() {
    formAndStop(3, "own");
    List<SimMachine> nodes = new ArrayList<>(group.others(first));
    first = group.add("").kill().wipe();
    rebuildAs((group.nodes().indexOf(nodes.getFirst()) + 1) + "45");
    nodes.addAll(group.nodes().subList(3, 5));
    startAndExpectOnePrimary(nodes);
    assertThat(first.call("GET", KEY)).contains("another group");
  }

  @Test
  void formerPeersThatARebuiltGroupListsStillGiveWay() {
    formAndStop(3, "redis");
    int index = group.nodes().indexOf(first);
    rebuildAs((index + 1) + "4" + ((index + 1) % 3 + 1));
    startAndExpectOnePrimary(group.nodes());
    assertThat(first.call("GET", KEY)).isEqualTo("new");
  }

  @Test
  void aRebuiltGroupOutlastsAReusedAddress() {
    formAndStop(3, "own");
    rebuildAs((group.nodes().indexOf(first) + 1) + "45");
    scenario.partition(List.of(group.node(4)), List.of(group.node(3)), 5_000);
    reuseAddressOf(group.node(4).kill());
    assertThat(first.call("GET", KEY)).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void besideARunningGroupOrAfterADayBothServeAndWarn(boolean running) {
    formAndStop(3, "redis");
    List<SimMachine> old = group.others(first);
    if (running) {
      old.forEach(SimMachine::start);
      scenario.run(5_000);
    }
    rebuildAs((group.nodes().indexOf(first) + 1) + "45");
    if (!running) {
      group.nodes().forEach(node -> node.jumpClock(Duration.ofDays(2).toMillis()));
      old.forEach(SimMachine::start);
    }
    scenario.run(10_000);
    assertThat(first.call("GET", KEY)).isEqualTo("new");
    assertThat(old.getFirst().call("GET", KEY)).isEqualTo("old");
    assertThat(first.log()).anyMatch(line -> line.contains("stop one group"));
  }

  @Test
  void aLoneForcedVoterStopsBesideARebuiltMajority() {
    formAndStop(3, "own");
    force(0);
    SimMachine lone = first.kill();
    group.others(lone).forEach(SimMachine::wipe);
    first = group.others(lone).getFirst();
    force(2_000);
    group.others(lone).getLast().start();
    scenario.await("a second voter", 10_000, () -> first.info("vigil_voters").equals("2"));
    startAndExpectOnePrimary(group.nodes());
    assertThat(lone.call("GET", KEY)).contains("another group");
  }

  @Test
  void aProxyChangesSidesOnlyOnceTheOperatorHasChosen() {
    formAndStop(3, "own");
    force(0);
    var addresses = group.nodes().stream().map(each -> new Address(each.address(), 6379)).toList();
    SimMachine proxy =
        scenario.proxy("10.0.1.1", addresses, "vigil-group-client-timeout 3000", OutageTest.ERRORS);
    assertThat(getThrough(proxy)).endsWith("new");
    startAndExpectOnePrimary(group.nodes());
    assertThat(getThrough(proxy)).startsWith("-MASTERDOWN").contains("leads another group");
    first.kill().wipe().start();
    group.awaitWhole();
    assertThat(getThrough(proxy)).endsWith("old");
  }

  private String getThrough(SimMachine proxy) {
    return new RawClient(scenario, proxy).send("GET " + KEY).read(4_000);
  }

  @Test
  void oneOldNodeStopsNothing() {
    formAndStop(3, "own");
    force(0);
    startAndExpectOnePrimary(List.of(first, group.others(first).getFirst()));
    assertThat(first.call("GET", KEY)).isEqualTo("new");
  }

  @ParameterizedTest
  @CsvSource({"vigil,0,1", "vigil,2000,1", "own,2000,1", "own,0,4"})
  void aClockBehindAnEarlierPromotionLosesNoData(String source, int earlierDays, int seeds) {
    for (int seed = 1; seed <= seeds; seed++) {
      scenario = new Scenario(seed);
      formAndStop(3, source);
      preload();
      force(earlierDays);
      group.others(first).forEach(SimMachine::start);
      stop();
      preload();
      force(0);
      startAndExpectOnePrimary(group.nodes());
      SimMachine other = group.others(first).getFirst();
      SimMachine loser = other.call("GET", KEY).equals("old") ? first : other;
      if (!loser.call("GET", KEY).contains("another group")) {
        assertThat(loser.info("vigil_kept_tail")).endsWith(".rdb");
      }
    }
  }

  @Test
  void aRestoreAtAnAddressThatTheOthersDoNotListStops() {
    formAndStop(3, "redis");
    List<SimMachine> nodes = new ArrayList<>(group.nodes().subList(1, 3));
    first = scenario.outsider();
    scenario.network.name("new.sim", first.id());
    first.config(group.node(0).config().replace("node1.sim", "new.sim"));
    nodes.add(first);
    preload();
    force(0);
    startAndExpectOnePrimary(nodes);
    assertThat(first.call("GET", KEY)).contains("another group");
  }

  @ParameterizedTest
  @CsvSource({"0,true,true", "1,true,true", "1,true,false", "1,false,true", "1,false,false"})
  void sentinelsThatHaveLostTheirStateLeaveOnePrimary(int index, boolean restores, boolean forces) {
    String strong = "appendonly yes\nappendfsync always\nvigil-consistency strong";
    SentinelGroup old = SentinelGroup.start(scenario, 3, strong, "");
    old.awaitGroupId();
    scenario.run(3_000);
    backup = CopiedFileTest.backup(scenario, "vigil", null);
    old.primary().require("SET", KEY, "old");
    old.sentinels().forEach(SimMachine::kill);
    old.servers().forEach(SimMachine::kill);
    first = old.server(index).wipe().config("protected-mode no\n" + strong + "\n");
    if (restores) {
      preload();
    }
    if (forces) {
      force(0);
    } else {
      first.start();
    }
    String monitor = "sentinel monitor g " + first.address() + " 6379 2\n";
    old.sentinels().forEach(each -> each.wipe().config("port 26379\n" + monitor).start());
    scenario.run(15_000);
    first.require("SET", KEY, "new");
    startAndExpectOnePrimary(old.servers());
  }
}
