package io.vigil.core.consensus;

import static io.vigil.core.config.Durability.MEMORY;
import static io.vigil.core.consensus.LogPosition.START;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Status.RESIGNED;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.RecoverableState;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Users, scripts and settings that are later than the best copy of the data. */
class LatestSharedStateTest implements RecoverableState {
  private final Trace a = Trace.rebooted(MEMORY);
  private final PlayedPeer b = a.b.up().amnesic();
  private final LatestSharedState state = a.node.sharedState;
  private List<String> content = List.of("own");
  private boolean complete = true;
  private boolean pinned;

  @Override
  public boolean isComplete() {
    return complete;
  }

  @Override
  public List<String> export() {
    return content;
  }

  @Override
  public void publish(List<String> published) {
    content = published;
  }

  @Override
  public void pin(boolean value) {
    pinned = value;
  }

  @BeforeEach
  void bind() {
    state.bind(this);
    a.c.up().amnesic();
  }

  private void peerHasSaved(String text) {
    b.survival = new Survival(0, new LogPosition(1, 150), LogPosition.START);
    b.sharedState = "*3\r\n:1\r\n:150\r\n+" + text + "\r\n";
  }

  private String offered() {
    return new Caller(a).voter(b, "STATE " + id("a"));
  }

  private int fetches() {
    a.settle();
    return Collections.frequency(b.requests, "STATE");
  }

  @Test
  void onlyANodeThatHasLostItsDataButNotItsStateOffersIt() {
    a.start("c");
    assertThat(offered()).isEqualTo("[]");
    a.log.intact = false;
    assertThat(offered()).isEqualTo("[1, 100, own]");
    complete = false;
    assertThat(offered()).isEqualTo("[]");
    complete = true;
    a.log.damaged = true;
    assertThat(offered()).isEqualTo("[]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"later", "own"})
  void aWinnerPublishesTheLatestStateIfItDiffers(String saved) {
    peerHasSaved(saved);
    a.start(null).run(300);
    assertThat(fetches()).isEqualTo(1);
    assertThat(b.connection().isClosed()).isTrue();
    assertThat(offered()).isEqualTo("[1, 150, " + saved + "]");
    a.nominate();
    assertThat(a.actions().contains("disown")).isEqualTo(saved.equals("later"));
    assertThat(content).containsExactly(saved);
    assertThat(offered()).isEqualTo("[]");
  }

  @Test
  void anElectionWithoutALossKeepsTheStateOfItsData() {
    peerHasSaved("later");
    b.with(RESIGNED);
    a.start(null).run(100);
    a.nominate();
    assertThat(a.leads()).isTrue();
    assertThat(content).containsExactly("own");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-ERR no\r\n",
        "*2\r\n:1\r\n:150\r\n",
        "*3\r\n+1\r\n:150\r\n+x\r\n",
        "*3\r\n:1\r\n+150\r\n+x\r\n"
      })
  void aRecoveryWaitsWhileAFailedFetchIsRetried(String reply) {
    peerHasSaved("later");
    b.sharedState = reply;
    a.start(null).nominate();
    a.run(100);
    assertThat(fetches()).isEqualTo(1);
    assertThat(a.leads()).isFalse();
    peerHasSaved("later");
    a.run(100);
    assertThat(content).containsExactly("later");
  }

  @Test
  void aFetchEndsWithItsTimeoutAPrimaryOrTheNode() {
    peerHasSaved("later");
    b.sharedState = "";
    a.start("c").run(5_000);
    assertThat(fetches()).isEqualTo(1);
    a.run(100);
    assertThat(fetches()).isEqualTo(2);
    a.handshake(status("c", 1, 1, 200, LEADING));
    a.run(100);
    assertThat(b.connection().isClosed()).isTrue();
    assertThat(fetches()).isEqualTo(2);
    a.log.linked = false;
    a.run(100);
    assertThat(fetches()).isEqualTo(3);
    a.node.stop();
    assertThat(b.connection().isClosed()).isTrue();
  }

  @Test
  void aStateCountsOnlyWithinItsGroup() {
    peerHasSaved("later");
    a.start("c");
    assertThat(state.lacks(b.status())).isTrue();
    assertThat(new Trace().follow().node.sharedState.lacks(b.status())).isFalse();
    a.settle();
    a.node.install(new View(id("0"), 1, 1, VIEW.voters(), ""));
    assertThat(state.position()).isEqualTo(START);
    assertThat(state.lacks(b.status())).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"true, 90, true", "true, 100, false", "false, 90, false"})
  void aCandidateKeepsItsStateWhileItCopiesOlderData(
      boolean nominated, long offset, boolean keeps) {
    b.at(1, offset);
    a.c.at(1, 10);
    a.log.intact = false;
    a.start("b", View.NONE).settle();
    if (nominated) {
      a.nominate();
    }
    a.node.handshakes().claim();
    a.node.handshakes().accept(b.status(), true, false);
    a.log.intact = true;
    a.log.offset = offset;
    assertThat(pinned).isEqualTo(keeps);
    a.node.received(VIEW.encode());
    assertThat(pinned).isEqualTo(keeps);
    a.log.offset = 100;
    a.node.received(VIEW.encode());
    assertThat(pinned).isFalse();
  }
}
