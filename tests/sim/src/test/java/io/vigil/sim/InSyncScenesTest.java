package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.InSyncWorld.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Scenes in which a primary loses writes if a timer, a probe or an absence stands in for its
 * managers. Each passes, and fails with the planted bug that opens its way out.
 */
@Tag("extended")
final class InSyncScenesTest {
  private static final long LONG_MS = 12_000;

  enum Scene {
    RESTART_WHILE_CUT_OFF(Mode.SENTINEL, 2, InSyncScenesTest::restartWhileCutOff),
    RESETTING_FIREWALL(Mode.SENTINEL, 1, InSyncScenesTest::resettingFirewall),
    SENTINELS_RETURN_FIRST(Mode.SENTINEL, 2, InSyncScenesTest::sentinelsReturnFirst),
    CUT_OFF_AT_PROMOTION(Mode.SENTINEL, 2, InSyncScenesTest::cutOffAtPromotion),
    FORGOTTEN_WINNER(Mode.CLUSTER, 1, InSyncScenesTest::forgottenWinner),
    FORGOTTEN_LEADER(Mode.SENTINEL, 1, InSyncScenesTest::forgottenLeader),
    SUCCESSOR_DIES_AT_ONCE(Mode.SENTINEL, 3, InSyncScenesTest::successorDiesAtOnce),
    SUCCESSOR_FORGETS_ITS_ROLE(Mode.SENTINEL, 1, InSyncScenesTest::successorForgetsItsRole);

    private final Mode mode;
    private final int replicas;

    @SuppressWarnings("ImmutableEnumChecker") // The scripts have no state.
    private final Consumer<InSyncWorld> script;

    Scene(Mode mode, int replicas, Consumer<InSyncWorld> script) {
      this.mode = mode;
      this.replicas = replicas;
      this.script = script;
    }
  }

  private static String violation(long seed, Scene scene) {
    return new InSyncWorld(new Scenario(seed), scene.mode, scene.replicas)
        .run(scene.script)
        .violation();
  }

  @ParameterizedTest
  @EnumSource
  void nothingIsLost(Scene scene) {
    assertThat(violation(1, scene)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "RESTART_ENDS_BINDING, RESTART_WHILE_CUT_OFF",
    "RESETS_PROVE_A_STOP, RESETTING_FIREWALL",
    "STOPPED_SENTINEL_IS_INFORMED, SENTINELS_RETURN_FIRST",
    "PROMOTED_PRIMARY_STOPS_WAITING, CUT_OFF_AT_PROMOTION",
    "CLUSTER_VOTE_LAPSES, FORGOTTEN_WINNER",
    "SENTINEL_VOTE_LAPSES, FORGOTTEN_LEADER",
    "SET_NOT_INHERITED, SUCCESSOR_DIES_AT_ONCE",
    "RIVAL_REPLICA_OVERWRITTEN, SUCCESSOR_FORGETS_ITS_ROLE"
  })
  @Tag("slow")
  void eachWayOutLosesWrites(PlantedBug bug, Scene scene) {
    bug.assertCaught("writes are lost", 10, seed -> violation(seed, scene));
  }

  @Test
  void theFirstSeedsOfRandomFaultsHold() {
    var summary = SimMain.inSync(1, 3, List.of());
    assertThat(summary.failures()).as("%s", summary).isEmpty();
  }

  @Test
  @Tag("slow")
  void manySeedsOfRandomFaultsHold() {
    FixedSeeds.assertHold(150, seed -> SimMain.inSync(seed, seed, List.of()));
  }

  private static SimMachine awaitSuccessor(InSyncWorld world) {
    List<SimMachine> replicas = world.nodes.subList(1, world.nodes.size());
    world.scenario.await(
        "a failover", 30_000, () -> replicas.stream().anyMatch(SimMachine::isPrimary));
    return replicas.stream().filter(SimMachine::isPrimary).findFirst().orElseThrow();
  }

  /** Runs {@code action} right after the first log line that has {@code text}. */
  private static void upon(InSyncWorld world, String text, Consumer<SimMachine> action) {
    boolean[] done = {false};
    world.scenario.onLog(
        (machine, line) -> {
          if (!done[0] && line.contains(text)) {
            done[0] = true;
            action.accept(machine);
          }
        });
  }

  private static void restartWhileCutOff(InSyncWorld world) {
    SimMachine primary = world.nodes.getFirst();
    world.isolate(List.of(primary));
    awaitSuccessor(world);
    primary.kill().start();
    world.scenario.run(LONG_MS);
  }

  private static void resettingFirewall(InSyncWorld world) {
    world.scenario.network.reject(world.waysOut(List.of(world.nodes.getFirst())));
    awaitSuccessor(world);
    world.scenario.run(LONG_MS);
  }

  /** Each of three hosts runs a node and a Sentinel. There are only crashes. */
  private static void sentinelsReturnFirst(InSyncWorld world) {
    List<SimMachine> others = new ArrayList<>(world.nodes.subList(1, 3));
    others.addAll(world.managers.subList(1, 3));
    others.forEach(SimMachine::kill);
    world.scenario.run(5_000);
    world.nodes.getFirst().kill();
    world.managers.getFirst().kill();
    others.forEach(SimMachine::start);
    world.scenario.run(LONG_MS);
  }

  private static void cutOffAtPromotion(InSyncWorld world) {
    upon(world, "MASTER MODE enabled", promoted -> world.isolate(List.of(promoted)));
    world.nodes.getFirst().kill();
    world.scenario.run(3 * LONG_MS);
  }

  private static void forgottenWinner(InSyncWorld world) {
    upon(world, "Failover election won", winner -> world.isolate(List.of(winner)));
    world.nodes.getFirst().kill();
    awaitSuccessor(world);
    world.nodes.getFirst().start();
    world.scenario.run(2 * LONG_MS);
  }

  /** Only the leader and the node that it has promoted know of the failover. */
  private static void forgottenLeader(InSyncWorld world) {
    upon(world, "+promoted-slave", leader -> world.isolate(List.of(leader, world.nodes.get(1))));
    world.nodes.getFirst().kill();
    awaitSuccessor(world);
    world.nodes.getFirst().start();
    world.scenario.run(2 * LONG_MS);
  }

  /** Afterwards only a replica that has missed writes is up. */
  private static void successorDiesAtOnce(InSyncWorld world) {
    SimMachine stale = world.nodes.getLast();
    world.scenario.partition(List.of(stale), world.nodes, 6 * LONG_MS);
    world.scenario.run(2_000);
    upon(
        world,
        "+promoted-slave",
        _ -> world.scenario.after(0, () -> world.nodes.subList(1, 3).forEach(SimMachine::kill)));
    world.nodes.getFirst().kill();
    world.scenario.run(3 * LONG_MS);
  }

  /** It restarts with its old configuration, and reaches the primary that it has replaced. */
  private static void successorForgetsItsRole(InSyncWorld world) {
    SimMachine former = world.nodes.getFirst();
    String asReplica = world.nodes.get(1).config();
    world.isolate(List.of(former));
    SimMachine successor = awaitSuccessor(world);
    world.scenario.run(3_000);
    world.scenario.network.heal();
    world.isolate(List.of(former, successor));
    successor.kill().config(asReplica).start();
    world.scenario.run(LONG_MS);
  }
}
