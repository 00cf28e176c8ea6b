package io.vigil.sim;

import static io.vigil.sim.TwoSites.EAST;
import static io.vigil.sim.TwoSites.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.replication.replica.ReplicaSide.LinkState;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What operators do with two sites that are 80 ms apart. {@link SiteWorld} has the faults. */
@Tag("extended")
class StandbySiteTest {
  private final Scenario scenario = new Scenario(1);
  private TwoSites sites;

  StandbySiteTest() {
    scenario.synchronizesClocks = true;
  }

  private SimMachine start(int east, int west, String... config) {
    sites = TwoSites.start(scenario, 0, east, west, config).apart(40);
    sites.awaitSettled();
    scenario.run(500);
    return sites.primary();
  }

  private SimMachine west(int index) {
    return sites.in(WEST).get(index);
  }

  private static String force(SimMachine node) {
    return node.call("CONSISTENCY", "SWITCH", WEST, "FORCE");
  }

  private double lag() {
    return Double.parseDouble(sites.primary().info("vigil_group_standby_lag_seconds"));
  }

  private void loseEast() {
    sites.cutLink();
    sites.in(EAST).forEach(SimMachine::powerOff);
    scenario.run(2_000);
  }

  @Test
  void anyEndpointSwitchesWithinASecond() {
    SimMachine first = start(3, 3);
    SimMachine proxy =
        scenario.proxy("10.0.1.1", List.of(new Address(first.address(), first.port())));
    List<SimClient> writers = List.of(first.connect(), west(1).connect(), proxy.connect());
    int count = 0;
    for (int turn = 0; turn < 4; turn++) {
      String to = turn % 2 == 0 ? WEST : EAST;
      SimClient operator =
          List.of(sites.primary(), proxy, west(0), west(2))
              .get(turn)
              .connect()
              .send("CONSISTENCY", "SWITCH", to);
      for (long untilMs = scenario.nowMs() + 3_000; scenario.nowMs() < untilMs; ) {
        long beganMs = scenario.nowMs();
        writers.forEach(each -> each.send("INCR", "n"));
        writers.forEach(each -> assertThat(SimClient.text(each.read())).containsOnlyDigits());
        count += writers.size();
        assertThat(scenario.nowMs() - beganMs).isLessThan(1_000);
      }
      assertThat(SimClient.text(operator.read())).isEqualTo("OK");
      assertThat(sites.awaitSettled()).isEqualTo(to);
    }
    assertThat(first.call("GET", "n")).isEqualTo(Integer.toString(count));
  }

  @Test
  void theLargerSiteStartsActive() {
    assertThat(TwoSites.siteOf(start(1, 3))).isEqualTo(WEST);
  }

  @Test
  void aRunningGroupGainsAndLosesAStandby() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    group.primary().require("SET", "key", "1");
    for (SimMachine node : group.nodes()) {
      node.kill().config(node.config() + TwoSites.line(EAST)).start();
      group.awaitWhole();
    }
    assertThat(group.primary().call("CONSISTENCY", "SWITCH", WEST)).contains("no standby site");
    scenario.onLog((machine, line) -> assertThat(line).doesNotMatch("Voters: .*node4.*"));
    SimMachine standby = group.add(OneLineGroup.line(4), TwoSites.line(WEST));
    sites = new TwoSites(scenario, group.nodes());
    sites.awaitEqualData();
    assertThat(standby.call("INCR", "key")).isEqualTo("2");

    String config = standby.config();
    standby.kill().config(config.replace(TwoSites.line(WEST), "")).start();
    scenario.await("its exit", 5_000, () -> !standby.isAlive());
    assertThat(standby.log()).anyMatch(line -> line.contains("need vigil-group-site east or west"));
    standby.wipe().start();
    scenario.run(1_500);
    assertThat(standby.node().keyspace().size()).isZero();
    assertThat(standby.info("vigil_group_waiting_for")).contains("vigil-group-site");
    standby.kill().config(config).start();
    sites.awaitEqualData();

    group.primary().require("CONSISTENCY", "REMOVE", standby.info("vigil_group_self"));
    scenario.run(500);
    assertThat(group.primary().info("vigil_group_standby_site")).isEmpty();
  }

  @Test
  void sitesWaitForTheLastVoter() {
    OneLineGroup group = new OneLineGroup(scenario);
    List.of("", TwoSites.line(EAST), TwoSites.line(WEST))
        .forEach(line -> group.add(OneLineGroup.line(3), line));
    group.awaitWhole();
    scenario.run(1_000);
    assertThat(group.node(1).info("vigil_voters")).isEqualTo("3");
    group.node(0).kill().config(group.node(0).config() + TwoSites.line(EAST)).start();
    assertThat(new TwoSites(scenario, group.nodes()).awaitSettled()).isEqualTo(EAST);
  }

  @Test
  void threeSitesAllVoteEvenAfterOneIsWiped() {
    OneLineGroup group = new OneLineGroup(scenario);
    List.of(EAST, WEST, "north")
        .forEach(site -> group.add(OneLineGroup.line(3), TwoSites.line(site)));
    group.awaitWhole().node(2).kill().wipe().start();
    scenario.run(2_000);
    assertThat(group.awaitWhole().primary().info("vigil_group_active_site")).isEmpty();
    assertThat(group.node(0).log()).anyMatch(line -> line.contains("more than two names"));
  }

  @Test
  void slotsStayWhereTheyHaveAStandby() {
    String line = ShardedGroups.SPLIT_MSET + "\nvigil-shards " + TwoSites.addresses(0, 2);
    SimMachine primary = start(1, 1, line);
    TwoSites.start(scenario, 1, 2, 0, line);
    scenario.run(5_000);
    assertThat(primary.info("vigil_shard_slots")).isEqualTo("16384");
    assertThat(primary.call("SHARDS", "STATUS")).contains("would lose their standby");
  }

  @Test
  void forcingTheOldSiteBackSaysWhatItGivesUp() {
    SimMachine old = start(1, 1, "vigil-group-durability memory");
    scenario.network.reject(sites.link());
    scenario.run(2_000);
    assertThat(force(west(0))).startsWith("OK").doesNotContain("gives up");
    west(0).require("SET", "key", "1");
    scenario.network.heal();
    scenario.awaitLog("The site west has been promoted", 5_000);
    scenario.network.reject(sites.link());
    scenario.run(2_000);
    assertThat(old.call("CONSISTENCY", "SWITCH", EAST, "FORCE"))
        .contains("gives up the writes of west");
    sites.repair();
    assertThat(sites.awaitSettled()).isEqualTo(EAST);
    assertThat(west(0).info("vigil_kept_tail")).endsWith(".rdb");
  }

  @Test
  void unsafeSwitchesAreRefused() {
    SimMachine primary = start(3, 1, "user app on >secret ~* +@all -@admin");
    assertThat(primary.call("CONSISTENCY", "SWITCH", "north")).startsWith("ERR No such site");
    assertThat(primary.call("CONSISTENCY", "SWITCH", WEST, "NOW")).startsWith("ERR syntax");
    primary.require("CONSISTENCY", "SWITCH", EAST);
    west(0).jumpClock(5_000);
    scenario.run(500);
    assertThat(primary.call("CONSISTENCY", "SWITCH", WEST)).startsWith("ERR The clock of");
    west(0).require("CONFIG", "SET", "replica-priority", "0");
    scenario.run(500);
    assertThat(primary.call("CONSISTENCY", "SWITCH", WEST)).contains("replica-priority 0");
    scenario.partition(List.of(primary), sites.in(WEST), 60_000);
    scenario.run(2_000);
    assertThat(primary.call("CONSISTENCY", "SWITCH", WEST)).startsWith("TRYAGAIN No majority");
    assertThat(force(west(0))).contains("still hears a primary");
    loseEast();
    SimClient app = west(0).connect();
    assertThat(app.call("AUTH", "app", "secret")).isEqualTo("OK");
    assertThat(app.call("CONSISTENCY", "SWITCH", WEST, "FORCE")).startsWith("NOPERM");
    assertThat(west(0).call("CONSISTENCY", "SWITCH", EAST, "FORCE")).startsWith("ERR Send FORCE");
    assertThat(force(west(0))).startsWith("OK west is active and has").contains("The clock of");
  }

  @Test
  void forceClosesEarlierClients() {
    start(3, 1);
    SimClient client = west(0).connect();
    assertThat(client.call("SET", "key", "1")).isEqualTo("OK");
    loseEast();
    assertThat(force(west(0))).startsWith("OK west");
    assertThat(client.call("GET", "key")).isEqualTo(SimClient.CLOSED);
  }

  @Test
  void aMinorityOfTheStandbyNeedsAcceptLoss() {
    start(3, 3);
    west(1).kill();
    west(2).kill();
    loseEast();
    assertThat(force(west(0))).contains("No majority", "ACCEPT-LOSS");
    west(0).require("CONSISTENCY", "ACCEPT-LOSS");
    sites.repair();
    assertThat(sites.awaitSettled()).isEqualTo(WEST);
  }

  @Test
  void aWipedActiveSiteDoesNotStartEmpty() {
    start(3, 1).require("SET", "key", "1");
    sites.awaitEqualData();
    loseEast();
    sites.in(EAST).forEach(SimMachine::wipe);
    sites.repair();
    scenario.run(3_000);
    assertThat(sites.primary()).isNull();
    assertThat(force(west(0))).startsWith("OK");
    sites.awaitEqualData();
    assertThat(west(0).call("GET", "key")).isEqualTo("1");
  }

  @Test
  void theLagGrowsThroughAnOutageAndAFailover() {
    SimMachine primary = start(3, 1);
    assertThat(lag()).isLessThan(0.2);
    sites.cutLink();
    scenario.run(5_000);
    primary.kill();
    scenario.await("a local failover", 400, () -> sites.primary() != null);
    assertThat(lag()).isBetween(5.0, 6.0);
    assertThat(sites.primary().info("vigil_group_standbys_online")).isEqualTo("0");
  }

  @Test
  void restartsDoNotHideTheLag() {
    start(1, 1);
    sites.cutLink();
    scenario.run(25_000);
    sites.nodes().forEach(each -> each.powerOff().start());
    scenario.run(3_000);
    assertThat(lag()).isBetween(27.0, 30.0);
    assertThat(Double.parseDouble(west(0).info("vigil_group_standby_lag_seconds")))
        .isBetween(27.0, 30.0);
    assertThat(force(west(0))).contains("(28.");
  }

  @Test
  @Tag("slow")
  void aStandbySiteWithoutRoomForTwoCopiesKeepsOne() {
    scenario.dataLimitBytes = 24 << 20;
    sites = TwoSites.start(scenario, 0, 3, 3, "vigil-group-durability memory", "rdbcompression no");
    sites.awaitSettled();
    Runnable fill =
        () ->
            IntStream.range(0, 140)
                .forEach(i -> sites.primary().require("SET", "key" + i, "x".repeat(100_000)));
    fill.run();
    sites.awaitEqualData();
    scenario.network.reject(sites.link());
    fill.run();
    fill.run();
    scenario.network.heal();
    long offset = sites.primary().node().stream().offset();
    scenario.await(
        "all full syncs",
        40_000,
        () -> {
          assertThat(sites.in(WEST)).anyMatch(each -> each.node().replica().lineage().isSynced());
          return sites.in(WEST).stream().allMatch(each -> each.node().stream().offset() >= offset);
        });
    assertThat(west(0).log()).anyMatch(line -> line.contains("drops the old data first"));
  }

  @Test
  void bothSitesMayChangeThePasswordWhileApart() {
    SimClient old = start(3, 3, "requirepass first").connect();
    scenario.run(2_000);
    sites.cutLink();
    old.call("AUTH", "first");
    assertThat(old.call("CONFIG", "SET", "requirepass", "eastern")).isEqualTo("OK");
    scenario.run(4_000);
    SimClient operator = west(0).connect();
    operator.call("AUTH", "first");
    assertThat(operator.call("CONSISTENCY", "SWITCH", WEST, "FORCE")).startsWith("OK");
    assertThat(operator.call("CONFIG", "SET", "requirepass", "western")).isEqualTo("OK");
    scenario.run(4_000);
    sites.repair();
    assertThat(sites.awaitSettled()).isEqualTo(WEST);
    scenario.run(500);
    assertThat(operator.call("CONSISTENCY", "SWITCH", EAST)).isEqualTo("OK");
    sites.primary().require("AUTH", "western");
  }

  @Test
  void aStandbyCatchesUpWithAChangedPassword() {
    SimClient client = start(3, 1, "requirepass first").connect();
    scenario.run(2_000);
    west(0).kill();
    client.call("AUTH", "first");
    assertThat(client.call("CONFIG", "SET", "requirepass", "second")).isEqualTo("OK");
    scenario.run(3_000);
    sites.repair();
    sites.awaitEqualData();
    loseEast();
    west(0).require("AUTH", "second");
  }

  @Test
  void aWipedStandbyCopiesItsOwnSite() {
    start(3, 3).require("SET", "key", "1");
    scenario.run(500);
    List<String> before = sites.in(EAST).stream().map(each -> each.info("sync_full")).toList();
    west(0).kill().wipe().start();
    sites.awaitEqualData();
    assertThat(sites.in(EAST).stream().map(each -> each.info("sync_full"))).isEqualTo(before);
  }

  @Test
  @Tag("slow")
  void aSlowLinkNeitherSlowsNorFillsTheActiveSite() {
    sites =
        TwoSites.start(
            scenario,
            0,
            3,
            1,
            "vigil-group-durability memory",
            "rdbcompression no",
            "repl-backlog-size 64kb",
            "vigil-backlog-memory 1mb");
    sites.awaitSettled();
    SimMachine primary = sites.primary();
    String fullSyncs = primary.info("sync_full");
    scenario.network.narrow(sites.link(), 500_000);
    for (int i = 0; i < 500; i++) {
      SiteWorld.writeLocally(scenario, primary, "SET", "key" + i % 30, i + "x".repeat(100_000));
      scenario.run(25);
      sites
          .in(EAST)
          .forEach(each -> assertThat(each.node().stream().historyLength()).isLessThan(16 << 20));
    }
    assertThat(primary.log()).anyMatch(line -> line.contains("standby-link"));
    assertThat(primary.info("sync_full")).isEqualTo(fullSyncs);
    assertThat(lag()).isGreaterThan(5);

    while (west(0).node().replica().state() != LinkState.TRANSFER) {
      primary.require("SET", "key0", "x".repeat(100_000));
      scenario.run(25);
      assertThat(scenario.nowMs()).isLessThan(60_000);
    }
    SimMachine donor = scenario.machineAt(west(0).node().replica().donor().host());
    SimMachine voter =
        sites.in(EAST).stream()
            .filter(each -> each != primary && each != donor)
            .findFirst()
            .orElseThrow();
    voter.kill().start();
    scenario.await("the voter's full sync", 1_500, () -> voter.node().keyspace().size() == 30);
    scenario.network.heal();
    sites.awaitEqualData();
  }

  @Test
  @Tag("slow")
  void oneCommandSwitchesAllShards() {
    String line = ShardedGroups.SPLIT_MSET + "\nvigil-shards " + TwoSites.addresses(0, 6);
    start(3, 3, line).require("MSET", "a", "1", "b", "2");
    TwoSites second = TwoSites.start(scenario, 1, 3, 3, line).apart(40);
    scenario.awaitLog("Slot migration: ", 20_000);
    sites.primary().require("CONSISTENCY", "SWITCH", WEST);
    assertThat(second.awaitSettled()).isEqualTo(WEST);
    scenario.run(2_000);
    for (TwoSites shard : List.of(sites, second)) {
      shard.in(WEST).forEach(SimMachine::powerOff);
    }
    second.in(EAST).forEach(SimMachine::kill);
    scenario.run(2_000);
    SimMachine entry = sites.in(EAST).getFirst();
    assertThat(entry.call("CONSISTENCY", "SWITCH", EAST, "FORCE"))
        .startsWith("ERR Not every shard")
        .contains("10.1.2.1");
    second.in(EAST).forEach(SimMachine::start);
    scenario.run(2_000);
    assertThat(entry.call("CONSISTENCY", "SWITCH", EAST, "FORCE"))
        .startsWith("OK")
        .contains("10.1.2.1");
    assertThat(entry.call("MGET", "a", "b")).isEqualTo("[1, 2]");
  }

  @Test
  void aNewShardFollowsTheActiveSite() {
    String line = ShardedGroups.SPLIT_MSET + "\nvigil-shards " + TwoSites.addresses(0, 2);
    start(1, 1, line).require("CONSISTENCY", "SWITCH", WEST);
    sites.primary().require("MSET", "a", "1", "b", "2");

    TwoSites second = TwoSites.start(scenario, 1, 3, 1, line).apart(40);

    SimMachine western = second.nodes().getLast();
    scenario.await("a moved key", 60_000, () -> western.node().keyspace().size() > 0);
    assertThat(second.primary()).isSameAs(western);
    assertThat(western.call("MGET", "a", "b")).isEqualTo("[1, 2]");
  }

  @Test
  void forceReachesAShardWhoseJoinTheFirstStandbyMissed() {
    String line = ShardedGroups.SPLIT_MSET + "\nvigil-shards " + TwoSites.addresses(0, 2);
    SimMachine first = start(1, 1, line);
    first.require("MSET", "a", "1", "b", "2");
    TwoSites second = TwoSites.start(scenario, 1, 1, 1, line);
    scenario.await("a moved key", 60_000, () -> first.node().keyspace().size() == 1);
    scenario.run(3_000);
    sites.cutLink();
    TwoSites third = TwoSites.start(scenario, 2, 1, 1, line);
    scenario.await("the join", 60_000, () -> first.info("vigil_shards_count").equals("3"));
    scenario.run(1_000);
    List.of(second, third).forEach(shard -> shard.in(EAST).forEach(SimMachine::powerOff));
    loseEast();

    assertThat(force(west(0))).startsWith("OK").contains(TwoSites.addresses(2, 2));
    assertThat(west(0).call("MGET", "a", "b")).isEqualTo("[1, 2]");
  }

  @Test
  void aFailoverReachesADistantVoter() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    SimMachine primary = group.primary();
    SimMachine far = group.others(primary).getLast();
    scenario.network.distance(Scenario.ways(List.of(far), group.others(far)), 75);
    scenario.run(2_000);
    primary.require("FAILOVER", "TO", far.address(), "6379");
    assertThat(group.awaitSuccessor(primary, 5_000)).isSameAs(far);
  }
}
