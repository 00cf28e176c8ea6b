package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Durability;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group with a witness survives any one failure, and serves no old data after a second. */
@Tag("extended")
final class WitnessFailureTest extends WitnessFixture {
  @ParameterizedTest
  @CsvSource({
    "primary, kill, 400",
    "primary, wipe, 400",
    "primary, freeze, 1400",
    "primary, cut, 1400",
    "replica, kill, 50",
    "replica, wipe, 50",
    "replica, freeze, 1300",
    "replica, cut, 1300",
    "witness, kill, 20",
    "witness, wipe, 20",
    "witness, freeze, 20",
    "witness, cut, 20"
  })
  void writesResumeAfterOneFailure(String role, String fault, long boundMs) {
    start(Durability.ALWAYS);
    SimMachine failed =
        role.equals("primary") ? primary : role.equals("replica") ? replica : witness;
    SimMachine entry = failed == witness ? replica : witness;
    Counter counter = new Counter(entry);
    scenario.run(100);
    switch (fault) {
      case "kill" -> failed.kill();
      case "wipe" -> failed.kill().wipe();
      case "freeze" -> failed.pause(3_000);
      default -> scenario.partition(List.of(failed), group.others(failed), 3_000);
    }

    assertThat(write(entry, "new", boundMs)).isEqualTo("OK");

    scenario.run(1_500);
    assertThat(entry.info("vigil_group_single_copy")).isEqualTo(failed == witness ? "0" : "1");
    if (!failed.isAlive()) {
      failed.start();
    }
    awaitSpare();
    counter.assertUndisturbed(boundMs + 20);
    assertThat(failed.call("GET", "key")).isEqualTo("new");
    assertThat(entry.info("vigil_group_single_copy")).isEqualTo("0");
  }

  /** The primary ends after a write that only it has, and the replica returns. */
  private void loseOnlyCopy(Durability level) {
    start(level);
    replica.kill();
    primary.require("SET", "key", "new");
    primary.kill();
    replica.start();
  }

  private void assertWaitsForPrimary(boolean isWiped) {
    scenario.run(PATIENCE_MS);
    for (SimMachine node : List.of(replica, witness)) {
      assertThat(node.call("GET", "key")).isNotEqualTo("old");
      assertThat(node.info("vigil_group_single_copy")).isEqualTo("1");
      assertThat(node.info("vigil_group_waiting_for"))
          .contains(OneLineGroup.host(group.nodes().indexOf(primary)))
          .contains(isWiped ? "has returned without" : "waits for that node");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ALWAYS", "EVERYSEC"})
  void theGroupWaitsForTheOnlyCurrentCopy(Durability level) {
    loseOnlyCopy(level);
    assertWaitsForPrimary(false);

    primary.start();

    awaitSpare();
    assertThat(replica.call("GET", "key")).isEqualTo("new");
  }

  @ParameterizedTest
  @CsvSource({"ALWAYS, false", "ALWAYS, true", "EVERYSEC, false"})
  void anOperatorCanGiveTheOnlyCurrentCopyUp(Durability level, boolean returnsWiped) {
    loseOnlyCopy(level);
    if (returnsWiped) {
      primary.wipe().start();
    }
    assertWaitsForPrimary(returnsWiped);
    assertThat(witness.call("CONSISTENCY", "ACCEPT-LOSS")).contains("is a witness");

    replica.require("CONSISTENCY", "ACCEPT-LOSS");

    awaitValue(witness, "old");
    if (!returnsWiped) {
      primary.start();
    }
    awaitSpare();
    assertThat(primary.call("GET", "key")).isEqualTo("old");
  }

  @Test
  void atEverysecTheGroupGoesOnOnceTheOnlyCopyHasReturnedEmpty() {
    loseOnlyCopy(Durability.EVERYSEC);
    primary.wipe().start();

    awaitValue(witness, "old");
    assertThat(OneLineGroup.consensus(group.primary()).view().loss().epoch()).isPositive();
  }

  /** The renewals of a lease move the log, but are not stored. A message's position is. */
  @ParameterizedTest
  @CsvSource({"ALWAYS, true", "ALWAYS, false", "EVERYSEC, false"})
  void theOnlyCopyLeadsAgainAfterItsRestart(Durability level, boolean losesPower) {
    start(level);
    replica.kill();
    primary.require("SET", "key", "new");
    scenario.run(2_000);
    assertThat(primary.call("PUBLISH", "channel", "text")).isEqualTo("0");
    assertThat(primary.call("GET", "key")).isEqualTo("new");

    (losesPower ? primary.powerOff() : primary.kill()).start();

    awaitValue(witness, "new");
  }

  @Test
  void aWipedWitnessHelpsToElectNoOldCopy() {
    loseOnlyCopy(Durability.ALWAYS);
    witness.kill().wipe().start();
    scenario.run(PATIENCE_MS);
    assertThat(group.primary()).isNull();

    primary.start();

    awaitSpare();
    assertThat(witness.call("GET", "key")).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void atMemoryTheGroupStartsOverWithoutBothDataNodes(boolean wiped) {
    start(Durability.MEMORY);
    for (SimMachine node : List.of(primary.kill(), replica.kill())) {
      (wiped ? node.wipe() : node).start();
    }

    awaitValue(witness, "nil");
    awaitSpare();
    assertThat(OneLineGroup.consensus(group.primary()).view().loss().epoch()).isPositive();
  }

  @ParameterizedTest
  @CsvSource({
    "ALWAYS, false, old",
    "ALWAYS, true, old",
    "EVERYSEC, false, old",
    "EVERYSEC, true, old",
    "MEMORY, false, nil",
    "MEMORY, true, nil"
  })
  void theWholeGroupRestarts(Durability level, boolean losesPower, String value) {
    start(level);
    primary.require("ACL", "SETUSER", "kept", "on");
    scenario.run(2_000);
    group.nodes().forEach(losesPower ? SimMachine::powerOff : SimMachine::kill);
    group.nodes().forEach(SimMachine::start);

    awaitSpare();
    assertThat(witness.call("GET", "key")).isEqualTo(value);
    assertThat(witness.call("ACL", "USERS")).contains("kept");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0 1", "2 3", "4"})
  void twoSitesAndAWitnessSurviveTheLossOfAnySite(String indexes) {
    start(5);
    List<SimMachine> site =
        List.of(indexes.split(" ")).stream().map(i -> group.node(Integer.parseInt(i))).toList();
    List<SimMachine> rest = group.nodes().stream().filter(each -> !site.contains(each)).toList();
    Counter counter = new Counter(rest.getLast());
    scenario.run(100);

    scenario.partition(site, rest, 3_000);
    site.forEach(SimMachine::powerOff);

    assertThat(write(rest.getFirst(), "new", TIMEOUT_MS + 400)).isEqualTo("OK");
    site.forEach(SimMachine::start);
    awaitSpare();
    counter.assertUndisturbed(TIMEOUT_MS + 420);
    assertThat(site.getFirst().call("GET", "key")).isEqualTo("new");
  }

  @Test
  void twoSitesThatAreCutApartReportThatWritesAreInOne() {
    start(5);
    List<SimMachine> near = List.of(primary, replica);
    List<SimMachine> far = group.others(primary).subList(1, 3);
    far.getFirst().pause(2_000);
    scenario.run(1_900);
    assertThat(primary.info("vigil_group_single_copy")).isEqualTo("0");
    awaitSpare();

    scenario.partition(near, far, 5_000);

    assertThat(write(primary, "new", TIMEOUT_MS + 400)).isEqualTo("OK");
    scenario.run(1_500);
    assertThat(witness.info("vigil_group_single_copy")).isEqualTo("1");
    awaitSpare();
    assertThat(primary.info("vigil_group_single_copy")).isEqualTo("0");
  }

  /** The renewals of the lease move the subscriber's offset beyond the replica's log. */
  @Test
  void aLateSubscriberMissesNothingWhereOffsetsAreReused() {
    start(Durability.ALWAYS);
    SimMachine proxy = GroupFixture.Entry.PROXY.of(scenario, group);
    RawClient subscriber = new RawClient(scenario, proxy);
    subscriber.send("SUBSCRIBE news").read(2_000);
    scenario.partition(List.of(primary), List.of(replica), PATIENCE_MS);
    for (int i = 0; i < 100; i++) {
      assertThat(primary.call("GET", "key")).isEqualTo("old");
      scenario.run(60);
    }
    proxy.pause(900);
    group.awaitSuccessor(primary.kill(), 500);

    String text = "m".repeat(500);
    for (int i = 0; i < 20; i++) {
      replica.call("PUBLISH", "news", text);
    }

    assertThat(subscriber.read(2_000).split(text, -1)).hasSize(21);
  }

  @Test
  void subscribersAndReadOnlyClientsOfTheWitnessOutlastAFailover() {
    start(Durability.ALWAYS);
    List<String> received = new ArrayList<>();
    ClientLink subscriber =
        new ClientLink(scenario.clients, witness.address(), witness.port(), () -> {});
    subscriber.onMessage(received::add);
    subscriber.send(_ -> received.add("subscribed"), "SUBSCRIBE", "news");
    scenario.await("the subscription", 1_000, () -> !received.isEmpty());
    try (SimClient reader = witness.connect()) {
      assertThat(reader.call("READONLY")).isEqualTo("OK");
      assertThat(reader.call("GET", "key")).isEqualTo("old");
      String script = primary.call("SCRIPT", "LOAD", "return 1");
      assertThat(reader.call("SCRIPT", "EXISTS", script)).isEqualTo("[1]");
      assertThat(primary.call("PUBLISH", "news", "before")).isEqualTo("1");

      primary.kill();
      replica.require("SET", "key", "new");
      replica.call("PUBLISH", "news", "after");

      assertThat(reader.call("GET", "key")).isEqualTo("new");
    }
    scenario.await("the last message", 1_000, () -> received.contains("after"));
    assertThat(received).containsExactly("subscribed", "before", "after");
  }
}
