package io.vigil.sim;

import static io.vigil.sim.TwoSites.EAST;
import static io.vigil.sim.TwoSites.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby that is distant, down or small must not affect the active site's clients. */
@Tag("extended")
class StandbyCostTest {
  private static final String STANDBY = "10.1.1.3";
  private static final String REPLICAS = "SENTINEL REPLICAS mymaster";
  private static final long MIB = 1 << 20;

  private final Scenario scenario = new Scenario(1);
  private TwoSites sites;
  private SimMachine primary;
  private SimMachine standby;

  private void start(String... config) {
    scenario.synchronizesClocks = true;
    sites = TwoSites.start(scenario, 0, 2, 1, config).apart(40);
    sites.awaitSettled();
    scenario.run(1_000);
    primary = sites.primary();
    standby = sites.in(WEST).getFirst();
  }

  private void startWithStandbyOf(long mib, String policy) {
    scenario.dataLimitBytes = 32 * MIB;
    scenario.dataLimits.put(STANDBY, mib * MIB);
    start("vigil-group-durability memory", "maxmemory-policy " + policy);
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      primary.require("SET", "key" + i, "x".repeat(100_000));
      scenario.run(10);
    }
    scenario.run(2_000);
  }

  @Test
  void noSentinelThatTheActiveSiteNamesOffersAStandby() {
    start(ReadPortTest.LINE);
    assertThat(new RawClient(scenario, primary).call("SENTINEL SENTINELS mymaster"))
        .contains(STANDBY + " $4 port $4 6380");
    assertThat(new RawClient(scenario, primary).call(REPLICAS)).doesNotContain(STANDBY);
    RawClient referred = new RawClient(scenario, standby, ReadPortTest.PORT);
    assertThat(referred.call(REPLICAS)).contains(":6380").doesNotContain(STANDBY);
    assertThat(new RawClient(scenario, standby).call(REPLICAS)).contains(STANDBY + ":6380");

    sites.in(EAST).forEach(SimMachine::powerOff);
    sites.switchTo(WEST, true);
    assertThat(referred.call("SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")).contains(STANDBY);
  }

  @Test
  void aStandbyWithoutAReadPortIsOfferedToNobody() {
    start();
    assertThat(new RawClient(scenario, standby).call(REPLICAS))
        .contains(":6379")
        .doesNotContain(STANDBY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void locksDoNotWaitForAStandbyThatIsCutOffOrBehind(boolean cutOff) {
    start();
    assertThat(primary.info("connected_slaves")).isEqualTo("2");
    if (cutOff) {
      sites.cutLink();
    } else {
      standby.require("CLIENT", "PAUSE", "3000", "WRITE");
      primary.require("SET", "lock", "1");
    }
    scenario.run(1_500);
    assertThat(primary.info("connected_slaves")).isEqualTo("1");
    assertThat(primary.info("slave1")).contains(STANDBY);
    sites.repair();
    scenario.run(5_000);
    assertThat(primary.info("connected_slaves")).isEqualTo("2");
  }

  @Test
  void aMixedPipelineOnTheReadPortTakesOneRoundTrip() {
    start(ReadPortTest.LINE);
    RawClient client = new RawClient(scenario, standby, ReadPortTest.PORT);
    client.send("INCR n,GET n,PING,".repeat(20).split(","));
    assertThat(client.read(240)).endsWith(":20 $2 20 +PONG");
    assertThat(client.send("GET n").read(30)).isEqualTo("$2 20");
  }

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "noeviction"})
  void aSmallStandbyStopsUntilItHasMoreMemory(String policy) {
    startWithStandbyOf(12, policy);
    fill(160);
    assertThat(primary.call("DBSIZE")).isEqualTo("160");
    assertThat(primary.info("vigil_last_dropped_replica")).contains("standby-memory");
    assertThat(standby.log()).anyMatch(line -> line.contains("the standby's heap holds"));
    assertThat(standby.info("vigil_stream_failures")).isEqualTo("0");

    standby.kill().wipe().start();
    scenario.run(2_000);
    scenario.dataLimits.clear();
    standby.kill().start();
    sites.awaitEqualData();
    assertThat(standby.node().keyspace().size()).isEqualTo(160);
  }

  @Test
  void aSmallStandbyCanStillBeForcedWithItsOlderCopy() {
    startWithStandbyOf(12, "noeviction");
    fill(160);
    sites.in(EAST).forEach(SimMachine::powerOff);
    sites.switchTo(WEST, true);
    assertThat(standby.call("EXISTS", "key0", "key50")).isEqualTo("2");
  }

  @Test
  void aFullCacheKeepsAStandbyOfAlmostTheSameSize() {
    startWithStandbyOf(31, "allkeys-lru");
    fill(340);
    sites.awaitEqualData();
    assertThat(primary.info("vigil_dropped_replicas")).isEqualTo("0");
  }

  @Test
  void aStandbysMaxmemoryEvictsNothing() {
    startWithStandbyOf(32, "allkeys-lru");
    standby.require("CONFIG", "SET", "maxmemory", "4mb");
    fill(60);
    sites.awaitEqualData();
    assertThat(primary.call("DBSIZE")).isEqualTo("60");
    for (SimMachine node : sites.nodes()) {
      assertThat(node.call("CONSISTENCY", "SWITCH", WEST))
          .startsWith("ERR")
          .contains("would evict");
    }
    standby.require("CONFIG", "SET", "maxmemory", "0");
    sites.switchTo(WEST, false);
  }
}
