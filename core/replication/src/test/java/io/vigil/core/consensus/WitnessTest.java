package io.vigil.core.consensus;

import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.Trace.FakeReplica;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The data nodes a and b, and the witness c. */
class WitnessTest {
  private static final View VIEW =
      Trace.VIEW.withVoters(
          List.of(
              Trace.VIEW.voters().get(0),
              Trace.VIEW.voters().get(1),
              new View.Voter(id("c"), address("c").toString(), true)));

  private final Trace a = new Trace();
  private FakeReplica replica;
  private FakeReplica witness;

  /** Ends with the marker at offset 110 committed and known to all. */
  private Leadership lead() {
    a.c.without(Status.COMPLETE).with(Status.WITNESS);
    a.win(VIEW);
    witness = a.attach(a.c.status());
    a.settle();
    assertThat(witness.positions).as("while the replica is expected").isEmpty();
    a.replicateTo(a.b);
    replica = a.replica("b");
    witness.acknowledge(110);
    a.run(300);
    a.expectState(ConsensusState.SERVING);
    assertThat(witness.positions).containsExactly(110L);
    return a.node.leadership();
  }

  @Test
  void theViewNamesTheWitness() {
    assertThat(VIEW.encode()).contains(id("c") + "=c:6379=w;");
    assertThat(View.parse(VIEW.encode())).isEqualTo(VIEW);
    assertThat(VIEW.withNames(any -> "x:1").witness().id()).isEqualTo(id("c"));
  }

  @Test
  void itNormallyGetsTheCommittedPositionOnceASecond() {
    Leadership leadership = lead();
    assertThat(witness.sentView).isEqualTo(a.node.storedView());
    a.write();
    a.write();
    assertThat(leadership.committedOffset()).isEqualTo(130);
    assertThat(witness.positions).containsExactly(110L);
    assertThat(leadership.progress(id("c"))).as("it does not lag").isEqualTo(130);

    replica.keepsUp = false;
    a.write();
    a.run(700);
    assertThat(witness.positions).containsExactly(110L, 130L);
  }

  @Test
  void itTakesTheSilentReplicasPlaceAfterTheTimeout() {
    Leadership leadership = lead();
    replica.keepsUp = false;
    a.write();
    a.run(900);
    assertThat(witness.positions).containsExactly(110L);

    a.run(100);
    assertThat(witness.positions).containsExactly(110L, 120L);
    assertThat(witness.paddings).isOne();
    assertThat(leadership.committedOffset()).isEqualTo(110);
    assertThat(leadership.isWitnessAhead()).isFalse();

    witness.acknowledge(120);
    assertThat(leadership.committedOffset()).isEqualTo(120);
    assertThat(leadership.isWitnessAhead()).isTrue();
    assertThat(leadership.hasSingleCopy()).isTrue();
  }

  private void killReplica() {
    replica.close("killed");
    a.b.silent().reachable = false;
    a.b.connection().hangUp();
    a.settle();
  }

  @Test
  void itGetsNoPositionBeforeADataNodeHasFsyncedIt() {
    lead();
    killReplica();
    a.storage.fsynced = false;
    a.storage.stored = FakeStorage.position(2, 110);
    a.write();
    assertThat(witness.positions).containsExactly(110L);

    a.storage.fsynced = true;
    a.settle();
    assertThat(witness.positions).containsExactly(110L, 120L);
  }

  @Test
  void aReturnedReplicaIsCurrentOnlyOnceItHasPassedTheWitness() {
    Leadership leadership = lead();
    killReplica();
    a.write();
    witness.acknowledge(120);

    replica = a.attach(a.b.status());
    a.write();
    replica.acknowledge(120);
    assertThat(witness.positions).endsWith(130L);
    assertThat(leadership.hasCaughtUp(id("b"))).isFalse();

    replica.acknowledge(130);
    assertThat(leadership.hasCaughtUp(id("b"))).isTrue();
    assertThat(leadership.hasSingleCopy()).isFalse();
    a.write();
    assertThat(witness.positions).endsWith(130L);
  }

  @Test
  void aWitnessNeverStandsAndAcknowledgesNoPositionOfAnEarlierEpoch() {
    a.manager.witness = true;
    a.log.intact = false;
    a.start("b");
    assertThat(a.node.status().position()).isEqualTo(new LogPosition(1, 100));
    assertThat(a.reports(Status.COMPLETE)).isFalse();
    a.nominate();
    assertThat(a.node.isElecting()).isFalse();

    a.b.up().at(2, 50);
    assertThat(a.handshake(a.b.status())).contains("only an elected primary");
    assertThat(a.handshake(a.b.with(Status.LEADING).status())).isNull();
    assertThat(a.node.handshakes().acknowledgement()).isZero();

    a.log.offset = 50;
    a.node.received(Trace.VIEW.inEpoch(2).encode());
    assertThat(a.node.handshakes().acknowledgement()).isEqualTo(50);
  }
}
