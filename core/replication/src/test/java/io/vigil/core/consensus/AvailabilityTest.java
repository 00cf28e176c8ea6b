package io.vigil.core.consensus;

import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.MemoryDisk;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Refusal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients get while a primary has no majority. */
class AvailabilityTest {
  private Trace a = new Trace();

  private Session client() {
    return a.world.newSession(a.sessions, null);
  }

  private List<ClientPause.Purpose> pauses() {
    return Stream.of(ClientPause.Purpose.values()).filter(a.sessions.pause()::isActive).toList();
  }

  @Test
  void clientsWaitForOneSecondAndThenGetErrors() {
    Session idle = client();
    Session blocked = client();
    blocked.block(BlockedReason.KEYS, 0, null);
    a.start(null).run(1_000);
    assertThat(pauses()).containsOnly(ClientPause.Purpose.NO_QUORUM, ClientPause.Purpose.ELECTION);
    assertThat(blocked.isClosing()).isFalse();
    assertThat(a.info().get("vigil_unavailable_ms")).isEqualTo("1000");
    assertThat(a.info().get("vigil_consensus_problem")).contains("1 of 3 voters");
    assertThat(a.timesLogged("serves no data")).isEqualTo(0);
    a.run(100);
    assertThat(pauses()).containsExactly(ClientPause.Purpose.NO_QUORUM);
    assertThat(blocked.isClosing()).isTrue();
    assertThat(idle.isClosing()).isFalse();
    assertThat(a.timesLogged("run CONSISTENCY ACCEPT-LOSS")).isEqualTo(1);
    a.b.up();
    a.settle();
    a.replicateTo(a.b);
    assertThat(pauses()).isEmpty();
    assertThat(a.node.unavailableMs()).isEqualTo(0);
    assertThat(a.timesLogged("serving clients")).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"ERROR", "ELSEWHERE"})
  void aClientIsDisconnectedASecondAfterAnErrorButNotAfterARedirection(Refusal.Kind kind) {
    a.manager.refusalKind = kind;
    Session client = client();
    a.start(null).run(1_100);
    assertThat(a.node.refusal(client).kind()).isEqualTo(kind);
    a.run(900);
    assertThat(client.isClosing()).isFalse();
    a.run(100);
    assertThat(client.isClosing()).isEqualTo(kind == Refusal.Kind.ERROR);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusedClientStaysOnlyIfTheNodeServesAgain(boolean serves) {
    a.manager.refusalKind = Refusal.Kind.ERROR;
    Session client = client();
    a.win(VIEW).run(1_100);
    a.node.refusal(client);
    if (serves) {
      a.replicateTo(a.b);
    }
    a.log.replicateFrom(address("b"));
    a.settle();
    assertThat(client.isClosing()).isEqualTo(!serves);
    assertThat(a.timesLogged("serving clients")).isEqualTo(serves ? 1 : 0);
  }

  @Test
  void aNewGroupGetsThreeSeconds() {
    a = new Trace(new MemoryDisk()).start(null, View.NONE);
    a.run(3_000);
    assertThat(a.node.refusal(null)).isEqualTo(Refusal.POSTPONE);
    a.run(100);
    assertThat(a.node.refusal(null).text()).contains("no reply from [b:6379, c:6379]");
    assertThat(a.timesLogged("ACCEPT-LOSS")).isEqualTo(0);
  }

  @Test
  void theWaitDoesNotEndWhileAWinnerTakesOffice() {
    a.start(null).run(900);
    a.b.up();
    a.run(400);
    assertThat(a.node.refusal(null)).isEqualTo(Refusal.POSTPONE);
    a.replicateTo(a.b);
    assertThat(a.timesLogged("serving clients")).isEqualTo(0);
  }

  @Test
  void onlyANewProblemIsLoggedAndAtMostEveryFiveSeconds() {
    a.start(null).run(1_100);
    a.b.up().at(1, 200);
    a.run(5_000);
    assertThat(a.timesLogged("serves no data")).isEqualTo(1);
    a.run(100);
    assertThat(a.timesLogged("serves no data")).isEqualTo(2);
    a.run(5_200);
    assertThat(a.timesLogged("serves no data")).isEqualTo(2);
  }

  @Test
  void inAGroupOnlyAnElectedPrimaryLogsIt() {
    a.inGroup().start(null).run(1_200);
    assertThat(a.timesLogged("serves no data")).isEqualTo(0);
    a.b.up();
    a.nominate();
    assertThat(a.timesLogged("serves no data")).isEqualTo(1);
  }

  @Test
  void aPrimaryThatCatchesUpDoesNotPauseItsSource() {
    a.b.up().at(1, 200);
    a.start(null).nominate();
    assertThat(pauses()).containsExactly(ClientPause.Purpose.ELECTION);
  }
}
