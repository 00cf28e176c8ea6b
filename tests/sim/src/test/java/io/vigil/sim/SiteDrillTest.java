package io.vigil.sim;

import static io.vigil.sim.TwoSites.EAST;
import static io.vigil.sim.TwoSites.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Switches of sites that are mistaken or cannot work. */
@Tag("extended")
class SiteDrillTest {
  private static final String ROLLBACK = "A switch of sites has stopped halfway";

  private final Scenario scenario = new Scenario(1);
  private TwoSites sites;
  private SimMachine primary;
  private SimMachine west;

  private void start(int eastern, int western, String... config) {
    scenario.synchronizesClocks = true;
    sites = TwoSites.start(scenario, 0, eastern, western, config);
    sites.awaitSettled();
    sites.apart(20);
    scenario.run(1_000);
    primary = sites.primary();
    west = sites.in(WEST).getFirst();
  }

  /** Returns the second shard, whose sites have that many nodes each. */
  private TwoSites startShards(int size) {
    String line = ShardedGroups.SPLIT_MSET + "\nvigil-shards " + TwoSites.addresses(0, 2);
    start(1, 1, line);
    primary.require("MSET", "a", "1", "b", "2");
    TwoSites second = TwoSites.start(scenario, 1, size, size, line);
    scenario.await("the moves", 60_000, () -> primary.info("vigil_shard_slots").equals("8192"));
    scenario.run(1_000);
    return second.apart(20);
  }

  private void forceWest() {
    scenario.network.reject(sites.link());
    scenario.run(1_500);
    assertThat(west.call("CONSISTENCY", "SWITCH", WEST, "FORCE")).startsWith("OK");
  }

  private SimMachine proxy() {
    return scenario.proxy("10.0.1.1", List.of(new Address(primary.address(), primary.port())));
  }

  private SimMachine easternReplica() {
    return sites.in(EAST).stream().filter(each -> each != primary).findFirst().orElseThrow();
  }

  private void splitWest(TwoSites group) {
    Scenario.ways(group.in(WEST), group.in(WEST)).forEach(scenario.network::cut);
  }

  @ParameterizedTest
  @CsvSource({
    "3, always, true, SWITCH east FORCE",
    "3, memory, false, SWITCH east FORCE",
    "1, everysec, true, ACCEPT-LOSS"
  })
  void theServingSiteOverrulesAMistakenForce(
      int size, String level, boolean onPrimary, String command) {
    start(size, 1, "vigil-group-durability " + level);
    SimMachine proxy = proxy();
    String[] words = ("CONSISTENCY " + command).split(" ", -1);
    assertThat(primary.call(words)).startsWith("ERR");
    assertThat(primary.call("CONSISTENCY", "SWITCH", EAST)).isEqualTo("OK");
    forceWest();
    west.require("SET", "drill", "1");
    primary.require("SET", "production", "1");

    SimClient operator = (onPrimary ? primary : easternReplica()).connect();
    assertThat(operator.call("CONSISTENCY", "SWITCH", EAST))
        .startsWith("OK ")
        .contains("cannot know", "CONSISTENCY SWITCH east FORCE");
    assertThat(operator.call(words)).startsWith("OK east stays active");

    scenario.run(200);
    assertThat(proxy.call("INCR", "production")).isEqualTo("2");
    sites.repair();
    sites.awaitEqualData();
    assertThat(sites.awaitSettled()).isEqualTo(EAST);
    assertThat(west.call("KEYS", "*")).isEqualTo("[production]");
    assertThat(west.info("vigil_kept_tail")).contains("vigil-tail");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aStandbyThatWasRemovedMeanwhileCanBeOverruled(int size) {
    start(size, 1);
    SimMachine proxy = proxy();
    forceWest();
    primary.require("SET", "production", "1");
    primary.require("CONSISTENCY", "REMOVE", west.address() + ":" + west.port());
    scenario.run(1_000);
    SimMachine asked = size == 1 ? primary : easternReplica();
    assertThat(asked.call("CONSISTENCY", "SWITCH", EAST, "FORCE")).startsWith("OK east stays");
    sites.repair();
    scenario.run(3_000);
    assertThat(sites.primary()).isIn(sites.in(EAST));
    assertThat(west.node().replication().consensus().isServing()).isFalse();
    assertThat(proxy.call("GET", "production")).isEqualTo("1");
  }

  @Test
  void aForceThatHasFailedHalfwayCanBeOverruled() {
    start(1, 1);
    west.disk().full(true);
    scenario.network.reject(sites.link());
    scenario.run(1_500);
    west.connect().send("CONSISTENCY", "SWITCH", WEST, "FORCE");
    primary.require("SET", "production", "1");
    scenario.run(31_000);
    sites.repair();
    scenario.run(2_000);
    assertThat(primary.node().group().waitingFor()).contains("whose writes should stay");
    assertThat(primary.call("CONSISTENCY", "SWITCH", EAST, "FORCE")).startsWith("OK");
    assertThat(primary.call("GET", "production")).isEqualTo("1");
  }

  @Test
  void aFastClockDoesNotSaveAMistakenForce() {
    start(3, 3);
    sites.in(WEST).forEach(each -> each.jumpClock(Duration.ofDays(1_000).toMillis()));
    scenario.run(500);
    forceWest();
    assertThat(primary.call("CONSISTENCY", "SWITCH", EAST, "FORCE")).startsWith("OK");
    sites.repair();
    assertThat(sites.awaitSettled()).isEqualTo(EAST);
  }

  @Test
  void theEpochsShowBeforehandWhetherAnUnseenClockLeadWouldWin() {
    start(1, 1);
    // The simulated date precedes the one from which generations count.
    sites.nodes().forEach(each -> each.jumpClock(Duration.ofDays(1_000).toMillis()));
    scenario.run(500);
    scenario.network.reject(sites.link());
    scenario.run(500);
    west.jumpClock(15_000);
    forceWest();
    primary.require("SET", "production", "1");

    String reply = primary.call("CONSISTENCY", "SWITCH", EAST, "FORCE");
    assertThat(reply).contains("in epoch " + epochOf(primary));
    assertThat(epochOf(primary)).isLessThan(epochOf(west));
    scenario.run(15_000);
    assertThat(primary.call("CONSISTENCY", "SWITCH", EAST, "FORCE")).startsWith("OK");
    assertThat(epochOf(primary)).isGreaterThan(epochOf(west));

    sites.repair();
    sites.awaitEqualData();
    assertThat(west.call("GET", "production")).isEqualTo("1");
  }

  private static long epochOf(SimMachine node) {
    return Long.parseLong(node.info("vigil_epoch"));
  }

  @Test
  void aLockedOutSiteCannotStopTheOtherAndSaysSo() {
    start(1, 1, "requirepass first");
    scenario.run(1_000);
    scenario.network.reject(sites.link());
    scenario.run(1_500);
    SimClient western = west.connect();
    western.call("AUTH", "first");
    assertThat(western.call("CONSISTENCY", "SWITCH", WEST, "FORCE")).startsWith("OK");
    assertThat(western.call("CONSISTENCY", "REMOVE", TwoSites.addresses(0, 1))).isEqualTo("OK");
    assertThat(western.call("CONFIG", "SET", "requirepass", "second")).isEqualTo("OK");
    SimClient eastern = primary.connect();
    eastern.call("AUTH", "first");

    assertThat(eastern.call("CONSISTENCY", "SWITCH", EAST, "FORCE"))
        .contains("stop the other one", "if it has removed this site");
    sites.repair();

    scenario.awaitLog("The site west refuses this node's login", 5_000);
    scenario.run(1_000);
    assertThat(west.node().replication().consensus().isServing()).isTrue();
  }

  @Test
  void aPlainSwitchReportsTheSilentSiteOfAnotherShard() {
    TwoSites second = startShards(1);
    assertThat(primary.call("CONSISTENCY", "SWITCH", EAST)).isEqualTo("OK");
    scenario.network.reject(second.link());
    scenario.run(1_500);

    assertThat(primary.call("CONSISTENCY", "SWITCH", EAST))
        .startsWith("OK ")
        .contains("CONSISTENCY SWITCH east FORCE");
  }

  @ParameterizedTest
  @ValueSource(strings = {EAST, WEST})
  void aSwitchWhoseNodeHasFailedCanBeRepeatedForEitherSite(String site) {
    TwoSites second = startShards(1);
    interruptSwitch(second);
    primary.require("MSET", "a", "3", "b", "4");

    sites.switchTo(site, false);

    assertThat(activeSites(second)).containsOnly(site);
    assertThat(primary.call("MGET", "a", "b")).isEqualTo("[3, 4]");
  }

  /** The second shard switches, and the node that has the command dies before its own does. */
  private void interruptSwitch(TwoSites second) {
    west.connect().send("CONSISTENCY", "SWITCH", WEST);
    scenario.awaitLog("Switching to the site west", 5_000);
    west.kill().start();
    scenario.run(4_000);
    assertThat(activeSites(second)).containsExactly(EAST, WEST);
  }

  private List<String> activeSites(TwoSites second) {
    return List.of(sites.awaitSettled(), second.awaitSettled());
  }

  @Test
  void anInterruptedSwitchGoesBackOnceThatIsSafe() {
    TwoSites second = startShards(1);
    interruptSwitch(second);
    second.in(EAST).forEach(SimMachine::kill);
    primary.kill().start();
    scenario.run(15_000);
    primary.require("MSET", "a", "3", "b", "4");
    assertThat(primary.log()).noneMatch(line -> line.startsWith(ROLLBACK));

    second.repair();

    scenario.awaitLog("Going back to the site east: OK", 20_000);
    assertThat(activeSites(second)).containsOnly(EAST);
    assertThat(primary.call("MGET", "a", "b")).isEqualTo("[3, 4]");
  }

  @Test
  @Tag("slow")
  void theShardsEndInOneSiteWhicheverStepIsInterrupted() {
    TwoSites second = startShards(1);
    List<SimMachine> all = scenario.machines();
    int[] steps = {0};
    int[] rollbacks = {0};
    scenario.onLog(
        (_, line) -> {
          steps[0] +=
              line.startsWith("Switching to")
                      || SiteFaults.steps().stream().anyMatch(line::startsWith)
                  ? 1
                  : 0;
          rollbacks[0] += line.startsWith(ROLLBACK) ? 1 : 0;
        });
    int writes = 0;
    for (int step = 1; step <= 14; step++) {
      for (int turn = 0; turn < 4; turn++) {
        String from = sites.awaitSettled();
        String to = TwoSites.otherThan(from);
        SimMachine asked = (turn < 2 ? sites : second).in(turn % 2 == 0 ? from : to).getFirst();
        int until = steps[0] + step;
        asked.connect().send("CONSISTENCY", "SWITCH", to);
        scenario.await("step " + step, 10_000, () -> steps[0] >= until);
        if ((step + turn / 2) % 3 == 0) {
          scenario.partition(List.of(asked), all, 5_000);
        } else {
          scenario.after(5_000, asked.kill()::start);
        }
        scenario.run(8_000);
        writes++;
        assertThat(asked.call("INCR", "a")).isEqualTo("" + (1 + writes));
        assertThat(asked.call("INCR", "b")).isEqualTo("" + (2 + writes));
        scenario.await(
            "one site after step " + step,
            60_000,
            () ->
                all.stream()
                        .map(each -> each.node().group().sites())
                        .map(each -> each.active() + each.switchingTo())
                        .distinct()
                        .count()
                    == 1);
        scenario.run(3_000);
        assertThat(second.awaitSettled()).isEqualTo(sites.awaitSettled());
      }
    }
    assertThat(rollbacks[0]).as("rollbacks").isPositive();
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(ints = {0, 60, 150, 400})
  void aCommandPrevailsOverARollback(int afterMs) {
    TwoSites second = startShards(1);
    interruptSwitch(second);
    scenario.awaitLog(ROLLBACK, 20_000);
    scenario.run(afterMs);

    second.switchTo(WEST, false);

    scenario.run(25_000);
    assertThat(activeSites(second)).containsOnly(WEST);
  }

  @Test
  void aForcedShardIsNotMovedBack() {
    TwoSites second = startShards(1);
    scenario.network.reject(sites.link());
    scenario.run(1_500);
    assertThat(west.call("CONSISTENCY", "SWITCH", WEST, "FORCE")).startsWith("ERR Not every shard");
    sites.repair();
    sites.awaitSettled();
    scenario.run(15_000);

    assertThat(activeSites(second)).containsExactly(WEST, EAST);
  }

  /** Sends a write through a new proxy, which hears the east long before the western node. */
  private SimClient writeThroughNewProxy(SimMachine western) {
    SimMachine proxy = proxy().kill();
    scenario.network.distance(Scenario.ways(List.of(proxy), List.of(western)), 100);
    proxy.start();
    scenario.run(10);
    SimClient client = proxy.connect().send("SET", "b", "new");
    scenario.run(1_000);
    return client;
  }

  @Test
  void aNewProxyWaitsForTheDistantSite() {
    start(1, 1);
    forceWest();

    assertThat(SimClient.text(writeThroughNewProxy(west).read())).isEqualTo("OK");
    assertThat(west.call("GET", "b")).isEqualTo("new");
    assertThat(primary.call("EXISTS", "b")).isEqualTo("0");
  }

  @Test
  void aPromotionThatNeverHappensHoldsAProxyOnlyWhileItsNodeRuns() {
    start(1, 1);
    west.disk().full(true);
    scenario.network.reject(sites.link());
    scenario.run(1_500);
    west.connect().send("CONSISTENCY", "SWITCH", WEST, "FORCE");
    scenario.run(1_000);
    SimClient client = writeThroughNewProxy(west);
    assertThat(primary.call("EXISTS", "b")).isEqualTo("0");

    west.kill();

    assertThat(SimClient.text(client.read())).isEqualTo("OK");
  }

  @Test
  void aNewProxyServesWithoutTheStandby() {
    start(1, 1);
    west.pause(60_000);

    assertThat(SimClient.text(writeThroughNewProxy(west).read())).isEqualTo("OK");
  }

  @Test
  void aNewProxyLearnsOfAPromotionFromAnotherShard() {
    TwoSites second = startShards(1);
    SimMachine secondWest = second.in(WEST).getFirst();
    scenario.network.reject(
        Scenario.ways(List.of(primary, second.primary()), List.of(west, secondWest)));
    forceWest();
    scenario.run(2_000);
    west.kill();

    SimClient client = writeThroughNewProxy(secondWest);

    assertThat(primary.call("GET", "b")).isEqualTo("2");
    west.start();
    assertThat(SimClient.text(client.read())).isEqualTo("OK");
    assertThat(west.call("GET", "b")).isEqualTo("new");
  }

  @Test
  void aLinkThatHealsDuringTheElectionBringsNoOverruledData() {
    start(3, 1);
    forceWest();
    primary.require("SET", "production", "1");
    sites.in(EAST).forEach(each -> each.disk().syncLatency(150));
    SimClient operator = primary.connect().send("CONSISTENCY", "SWITCH", EAST, "FORCE");
    scenario.awaitLog("The site east has been promoted", 10_000);
    scenario.network.heal();
    assertThat(SimClient.text(operator.read())).startsWith("OK east stays active");
    sites.awaitEqualData();
    assertThat(west.call("GET", "production")).isEqualTo("1");
  }

  @Test
  void overrulingOutlastsTheLossOfThePrimary() {
    start(3, 1);
    forceWest();
    primary.require("SET", "production", "1");
    SimClient operator = easternReplica().connect().send("CONSISTENCY", "SWITCH", EAST, "FORCE");
    scenario.onLog(
        (_, line) -> {
          if (line.startsWith("The site east has been promoted") && primary.isAlive()) {
            scenario.after(0, primary::kill);
          }
        });
    assertThat(SimClient.text(operator.read())).startsWith("OK east stays active");
    assertThat(primary.isAlive()).isFalse();
    assertThat(easternReplica().call("GET", "production")).isEqualTo("1");
  }

  @Test
  void oneCommandOverrulesOnAllShards() {
    TwoSites second = startShards(1);
    scenario.network.reject(
        Scenario.ways(
            List.of(primary, second.primary()), List.of(west, second.in(WEST).getFirst())));
    forceWest();
    primary.require("MSET", "a", "3", "b", "4");
    assertThat(primary.call("CONSISTENCY", "SWITCH", EAST)).contains("SWITCH east FORCE");
    String reply = primary.call("CONSISTENCY", "SWITCH", EAST, "FORCE");
    assertThat(reply).startsWith("OK");
    assertThat(List.of(sites, second))
        .allSatisfy(
            shard -> {
              long epoch = Long.parseLong(shard.in(EAST).getFirst().info("vigil_epoch"));
              assertThat(reply).contains("east stays active, in epoch " + epoch);
              assertThat(Long.parseLong(shard.in(WEST).getFirst().info("vigil_epoch")))
                  .isLessThan(epoch);
            });
    sites.repair();
    assertThat(activeSites(second)).containsOnly(EAST);
    scenario.run(1_000);
    assertThat(west.call("MGET", "a", "b")).isEqualTo("[3, 4]");
  }

  @Test
  void aProxyDoesNotReturnToAnOverruledSite() {
    start(1, 1);
    SimMachine proxy = proxy();
    forceWest();
    proxy.require("SET", "key", "west");
    west.kill();
    scenario.run(15_000);
    assertThat(proxy.call("SET", "key", "east")).startsWith("MASTERDOWN");
    west.start();
    scenario.run(2_500);
    assertThat(proxy.call("GET", "key")).isEqualTo("west");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void otherShardsStopAnOverruledOneWhoseSuccessorIsDown(boolean first) {
    TwoSites second = startShards(1);
    SimMachine secondWest = second.in(WEST).getFirst();
    List<SimMachine> east = List.of(primary, second.primary());
    scenario.network.reject(Scenario.ways(east, List.of(west, secondWest)));
    forceWest();
    west.require("MSET", "a", "3", "b", "4");
    scenario.run(2_000);
    west.kill();
    secondWest.kill();
    SimMachine survivor = first ? secondWest : west;
    survivor.start();
    scenario.network.heal();
    scenario.run(1_000);
    SimClient client = survivor.connect().send("INCR", first ? "b" : "a");
    scenario.run(1_000);
    assertThat(east.get(first ? 0 : 1).node().group().primary()).isNull();
    sites.repair();
    second.repair();
    assertThat(SimClient.text(client.read())).isEqualTo(first ? "5" : "4");
    assertThat(activeSites(second)).containsOnly(WEST);
  }

  @Test
  void aLoadingNodeKeepsItselfAndProxiesFromAnOverruledSite() {
    start(1, 1);
    forceWest();
    for (int i = 0; i < 8; i++) {
      west.require("SET", "key" + i, "x".repeat(2_000));
    }
    String slow = "\nkey-load-delay 400000\nloading-process-events-interval-bytes 1024\n";
    west.require("CONFIG", "SET", "rdbcompression", "no");
    west.call("BGREWRITEAOF");
    scenario.run(500);
    west.kill().config(west.config() + slow).start();
    scenario.network.heal();
    writeThroughNewProxy(west);
    scenario.run(1_000);

    assertThat(primary.node().keyspace().size()).isZero();
    assertThat(west.node().group().isLoading()).isTrue();
    assertThat(west.node().group().primary()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"requirepass first, second", "'', second", "requirepass first, ''"})
  void aRemovedSiteStopsAlthoughThePasswordHasChanged(String config, String password) {
    start(1, 1, config);
    scenario.run(1_000);
    scenario.network.reject(sites.link());
    scenario.run(1_500);
    SimClient operator = west.connect();
    operator.call("AUTH", "default", "first");
    assertThat(operator.call("CONSISTENCY", "SWITCH", WEST, "FORCE")).startsWith("OK");
    assertThat(operator.call("CONSISTENCY", "REMOVE", TwoSites.addresses(0, 1))).isEqualTo("OK");
    assertThat(operator.call("CONFIG", "SET", "requirepass", password)).isEqualTo("OK");
    scenario.run(3_000);
    west.kill().start();
    scenario.run(1_500);
    sites.repair();
    scenario.awaitLog("The site west has been promoted by force", 1_000);
    assertThat(primary.node().group().primary()).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "3, split, no tested link",
    "1, disk, cannot write to its disk",
    "1, mtu, large packets"
  })
  void aStandbyThatCouldNotServeIsKnownAndRefused(int size, String fault, String reason) {
    start(size, size);
    assertThat(primary.info("vigil_group_can_switch")).isEqualTo("1");
    switch (fault) {
      case "split" -> splitWest(sites);
      case "disk" -> west.disk().full(true);
      default -> scenario.network.dropLargePackets(sites.link());
    }
    scenario.await(
        "the reason", 12_000, () -> primary.info("vigil_group_switch_obstacle").contains(reason));
    assertThat(primary.info("vigil_group_can_switch")).isEqualTo("0");
    scenario.onLog((_, line) -> assertThat(line).doesNotContain("Switching to"));
    assertThat(primary.call("CONSISTENCY", "SWITCH", WEST)).startsWith("TRYAGAIN").contains(reason);
  }

  @Test
  void aSwitchThatCannotFinishGoesBack() {
    start(3, 3);
    splitWest(sites);
    SimClient operator = primary.connect().send("CONSISTENCY", "SWITCH", WEST);
    scenario.awaitLog("The switch to west is given up", 10_000);
    assertThat(SimClient.text(operator.read())).contains("given up", "could not elect");
    assertThat(sites.awaitSettled()).isEqualTo(EAST);
    SiteWorld.writeLocally(scenario, sites.primary(), "SET", "key", "1");
  }

  @Test
  void noShardSwitchesUnlessAllCan() {
    startShards(1).in(WEST).forEach(SimMachine::kill);
    scenario.run(500);
    scenario.onLog((_, line) -> assertThat(line).doesNotContain("Switching to"));
    assertThat(primary.call("CONSISTENCY", "SWITCH", WEST))
        .contains("No shard has switched", "10.1.2.2:6379 does not reply")
        .doesNotContain("ACCEPT-LOSS");
  }

  @Test
  @Tag("slow")
  void allShardsGoBackIfOneFails() {
    TwoSites second = startShards(3);
    splitWest(second);
    SimClient operator = primary.connect().send("CONSISTENCY", "SWITCH", WEST);
    scenario.awaitLog("The switch to west is given up", 10_000);
    assertThat(SimClient.text(operator.read())).contains("the shards have gone back");
    assertThat(activeSites(second)).containsOnly(EAST);
    assertThat(primary.call("MGET", "a", "b")).isEqualTo("[1, 2]");
  }
}
