package io.vigil.core.consensus;

import static io.vigil.core.consensus.Status.BUSY;
import static io.vigil.core.consensus.Status.GRANTED;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Origin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** REPLCONF VOTER, and the confirmation that a replica's user needs. */
class ConsensusRequestsTest {
  private static final String ELECT = "ELECT " + id("a") + " EPOCH ";
  private static final String FOLLOW = "FOLLOW " + id("a") + " AT ";

  private final Trace a = new Trace();
  private final Caller caller = new Caller(a);

  /** What the request says about b; {@code a.b} is what b says when it is asked. */
  private final PlayedPeer sender = new PlayedPeer("b");

  private static boolean grants(String reply) {
    return Status.parse(reply).has(GRANTED);
  }

  @ParameterizedTest
  @CsvSource({
    "x, syntax",
    "RENEW x, syntax",
    "STATUS STATE, syntax",
    "STATUS ELECT x, syntax",
    "STATUS STATE ID x, syntax",
    "STATUS ELECT ID AT 2, syntax",
    "STATUS ELECT ID EPOCH -1, not an integer",
    "STATUS FOLLOW ID AT b, Invalid address",
    "STATUS OTHER ID AT b:1, syntax"
  })
  void aMalformedRequestChangesNothing(String request, String error) {
    a.follow().manager.needsAnnouncements = true;
    assertThat(
            caller.call(
                "REPLCONF VOTER "
                    + request.replace("STATUS", sender.status().encode()).replace("ID", id("a"))))
        .contains(error);
    a.expect();
  }

  @Test
  void aRequestMustBeSmallAndOutsideAScript() {
    a.follow();
    assertThat(caller.voter(sender, "ECHO " + id("a") + " TEXT " + "x".repeat(32 * 1024)))
        .contains("syntax");
    assertThat(caller.voter(sender, FOLLOW + "b:1")).contains("syntax");
    caller.origin = Origin.SCRIPT;
    assertThat(caller.voter(sender, "")).contains("not allowed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLoadingNodeOnlyOverhearsHeartbeats(boolean group) {
    a.manager.selfManaged = group;
    assertThat(caller.call("REPLCONF PEERS " + sender.status().encode())).contains("LOADING");
    assertThat(caller.call("REPLCONF VOTER RENEW")).contains("LOADING");
    assertThat(caller.voter(sender, ELECT + 2)).contains("LOADING");
    assertThat(caller.call("REPLCONF VOTER " + sender.status().encode() + "x".repeat(32 * 1024)))
        .contains("LOADING");
    assertThat(a.manager.events).isEmpty();
    assertThat(caller.voter(sender, "")).endsWith(group ? "; run_id=run1" : "in memory");
    assertThat(a.manager.events).containsExactly("asked while loading");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGroupsEchoIsNotCountedAsAClient(boolean group) {
    a.manager.selfManaged = group;
    a.follow().sessions.counters().connectionsReceived = 5;
    for (int i = 0; i < 2; i++) {
      assertThat(caller.voter(sender, "ECHO " + id("a") + " TEXT hello")).isEqualTo("hello");
    }
    assertThat(a.sessions.counters().connectionsReceived).isEqualTo(group ? 4 : 5);
  }

  @Test
  void aVoteGoesOnlyToAMemberThatAsksForThisId() {
    a.lead();
    assertThat(grants(caller.voter(sender, "ELECT " + id("d") + " EPOCH 3"))).isFalse();
    assertThat(grants(caller.voter(a.peer("d").inOtherGroup(), ELECT + 3))).isFalse();
    a.manager.strangerId = id("e");
    assertThat(grants(caller.voter(a.peer("e").promised(FORCED_EPOCH), ELECT + 3))).isFalse();
    assertThat(a.leads()).isTrue();
    assertThat(a.reports(BUSY)).isFalse();
    Status reply = Status.parse(caller.voter(sender, ELECT + 3));
    assertThat(reply.has(GRANTED)).isTrue();
    assertThat(reply.has(BUSY)).isFalse();
    assertThat(a.node.refusesClients()).isTrue();
    assertThat(Status.parse(caller.voter(a.c, "")).has(BUSY)).isTrue();
    assertThat(a.timesLogged("Voted for")).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"false, false, false", "false, true, true", "true, false, true"})
  void aNodeOutsideStrongModeObeysNobody(boolean strong, boolean hasView, boolean obeys) {
    a.node.configure(strong);
    a.start("c", hasView ? view(1, 1, "b c") : View.NONE);
    assertThat(grants(caller.voter(sender, "ELECT " + a.node.id() + " EPOCH 2"))).isEqualTo(obeys);
  }

  @ParameterizedTest
  @ValueSource(strings = {"saved", "failed", "won without it"})
  void theCandidatesReplyWaitsUntilTheVoteIsDecided(String outcome) {
    a.inGroup().follow().world.holdJobs(true);
    assertThat(caller.voter(sender, ELECT + 2)).isNull();
    assertThat(grants(new Caller(a).voter(a.c, ""))).isFalse();
    a.run(100);
    assertThat(caller.reply()).isNull();
    if (outcome.equals("won without it")) {
      a.handshake(sender.at(2, 110).with(LEADING).status());
      a.run(100);
    } else {
      a.disk.failWrites(outcome.equals("failed") ? new IOException("full") : null);
      a.world.holdJobs(false);
    }
    assertThat(grants(caller.reply())).isEqualTo(outcome.equals("saved"));
    assertThat(a.timesLogged("Voted for")).isEqualTo(outcome.equals("saved") ? 1 : 0);
  }

  @Test
  void aLaterVoteOvertakesOneThatIsBeingSaved() {
    a.inGroup().follow().requestVote("c", 2);
    assertThat(grants(caller.voter(sender, ELECT + 3))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaUserEndsAWorkingEpochOnlyIfTheCandidateConfirms(boolean leads) {
    (leads ? a.lead() : a.follow()).c.promised(leads ? 2 : 3);
    assertThat(grants(caller.asReplicaUser().voter(sender, ELECT + a.promised()))).isFalse();
    assertThat(caller.voter(sender, ELECT + 3)).isNull();
    a.run(1_900);
    assertThat(caller.reply()).isNull();
    a.run(200);
    assertThat(grants(caller.reply())).isFalse();
    a.b.promised(3);
    caller.voter(sender, ELECT + 3);
    a.run(200);
    assertThat(grants(caller.reply())).isTrue();
  }

  @Test
  void confirmationIsNeededForTwoSecondsAfterThePrimaryWorked() {
    a.follow().run(100);
    a.log.linked = false;
    a.run(1_999);
    caller.asReplicaUser().voter(sender.promised(FORCED_EPOCH), "");
    assertThat(a.promised()).isEqualTo(1);
    a.run(1);
    caller.voter(sender, "");
    assertThat(a.node.forced.overruleView()).isTrue();
  }

  private static boolean followsB(Consumer<Trace> change) {
    Trace a = new Trace().follow();
    a.manager.needsAnnouncements = true;
    a.b.at(2, 110).with(LEADING);
    change.accept(a);
    new Caller(a)
        .asReplicaUser()
        .voter(new PlayedPeer("b").at(2, 110).with(LEADING), FOLLOW + "b:6379");
    a.run(100);
    return a.log.source.equals(address("b"));
  }

  @Test
  void aWinnerMustConfirmItsIdEpochAndAddress() {
    assertThat(followsB(_ -> {})).isTrue();
    assertThat(followsB(t -> t.b.without(LEADING))).isFalse();
    assertThat(followsB(t -> t.b.at(3, 110))).isFalse();
    assertThat(followsB(t -> t.b.id = id("d"))).isFalse();
    assertThat(followsB(t -> t.c.at(2, 110).id = t.b.silent().id)).isFalse();
  }

  @Test
  void anOutdatedAnnouncementIsAnsweredAtOnce() {
    a.follow().manager.needsAnnouncements = true;
    assertThat(
            grants(caller.asReplicaUser().voter(sender.at(0, 5).with(LEADING), FOLLOW + "b:6379")))
        .isFalse();
    a.expect();
  }

  private static List<Boolean> handOver(Consumer<Trace> change) {
    Trace a = new Trace().follow();
    List<Boolean> outcomes = new ArrayList<>();
    a.c.without(LEADING);
    a.node.confirmation().ofHandOver(outcomes::add);
    change.accept(a);
    a.run(2_100);
    return outcomes;
  }

  @Test
  void aHandOverIsConfirmedByThePrimaryThatHasSteppedDown() {
    assertThat(handOver(_ -> {})).containsExactly(true);
    assertThat(handOver(t -> t.handshake(t.b.status()))).containsExactly(true);
    assertThat(handOver(t -> t.c.with(LEADING))).containsExactly(false);
    assertThat(handOver(t -> t.c.at(0, 0))).containsExactly(false);
    assertThat(handOver(t -> t.log.busy = true)).containsExactly(false);
    assertThat(handOver(t -> t.node.stop())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, 2, true", "false, 3, true", "false, 2, false"})
  void aRefusedReplicasPromiseDeposesOnlyIfTrustedOrConfirmed(
      boolean trusted, long promised, boolean deposes) {
    a.lead().b.promised(promised);
    assertThat(
            a.node
                .handshakes()
                .admit(
                    sender.promised(3).status(),
                    a.replica("b"),
                    trusted ? Identity.ANYTHING : Caller.REPLICA_USER))
        .contains(SyncVerdict.VOTED_LATER);
    assertThat(a.node.refusesClients()).isEqualTo(trusted);
    a.run(2_100);
    assertThat(a.timesLogged("no longer leads epoch 2")).isEqualTo(deposes ? 1 : 0);
  }
}
