package io.vigil.core.consensus;

import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import org.junit.jupiter.api.Test;

/** REPLCONF PEERS and NOMINATE. */
class SentinelRequestsTest {
  private Address announced = address("a");
  private final Trace a =
      new Trace(
          Trace.diskWithPromise(1),
          trace -> new SentinelHints(trace.world, () -> "", () -> announced));
  private final Manager hints = a.node.manager;
  private final Caller sentinel = new Caller(a);

  private void hint(String from, String peers, int primary, int formed) {
    assertThat(
            sentinel.call(
                "REPLCONF PEERS "
                    + peers
                    + " SENTINEL "
                    + from
                    + " SELF seen:1 PRIMARY "
                    + primary
                    + " FORMED "
                    + formed
                    + " MAJORITY 2"))
        .isEqualTo("OK");
  }

  @Test
  void aMajorityOfCurrentHintsNamesThePrimary() {
    a.start("c");
    assertThat(hints.objectionToForming(true)).isEmpty();
    hint("s1", "", 1, 0);
    hint("s2", "", 0, 0);
    assertThat(hints.objectionToForming(false)).isPresent();
    assertThat(hints.remembersGroup()).isFalse();
    hint("s2", "", 1, 1);
    a.world.passMs(2_999);
    assertThat(hints.objectionToForming(false)).isEmpty();
    assertThat(hints.remembersGroup()).isTrue();
    a.world.passMs(1);
    assertThat(hints.namesThisNode()).isFalse();
    assertThat(hints.remembersGroup()).isFalse();
  }

  @Test
  void addressesAreKeptForHalfAMinuteAndFromAtMost64Sentinels() {
    a.start("c");
    assertThat(hints.ownName()).isEqualTo("a:6379");
    announced = null;
    assertThat(hints.ownName()).isEmpty();
    hint("s1", "b:6379,", 0, 0);
    assertThat(hints.ownName()).isEqualTo("seen:1");
    a.world.passMs(30_000);
    hint("s2", "c:6379", 0, 0);
    assertThat(hints.peers()).containsExactly(address("b"), address("c"));
    a.world.passMs(1);
    hint("s3", "", 0, 0);
    assertThat(hints.peers()).containsExactly(address("c"));
    for (int port = 1; port <= 70; port++) {
      hint("t" + port, "d:" + port, 0, 0);
    }
    assertThat(hints.peers()).hasSize(64);
    assertThat(sentinel.call("REPLCONF PEERS b:1 SENTINEL")).contains("syntax");
  }

  @Test
  void aNewAddressIsDialedAtOnce() {
    a.start(null);
    hint("s1", "d:6379", 1, 1);
    assertThat(a.peer("d").dials()).isEqualTo(1);
  }

  @Test
  void aLongElectionIsPolledAndOnlyANewTokenStartsAnother() {
    a.start("c");
    assertThat(sentinel.call("REPLCONF NOMINATE t1")).isNull();
    a.run(100);
    assertThat(sentinel.reply()).contains("TRYAGAIN 1 of 3");
    a.run(100);
    assertThat(sentinel.call("REPLCONF NOMINATE t1")).isNull();
    a.node.stepSoon();
    assertThat(sentinel.reply()).isNull();
    a.run(1_400);
    assertThat(sentinel.reply()).contains("TRYAGAIN");
    assertThat(sentinel.call("REPLCONF NOMINATE t1")).contains("NOQUORUM 1 of 3");
    a.b.up();
    a.run(2_100);
    assertThat(sentinel.call("REPLCONF NOMINATE t2")).isEqualTo("OK");
  }

  @Test
  void aWinnerReportsFailureOnlyOnceItIsCutOffForLong() {
    a.win(VIEW).run(1_000);
    assertThat(sentinel.call("REPLCONF NOMINATE t")).isEqualTo("OK");
    a.run(100);
    assertThat(sentinel.call("REPLCONF NOMINATE t")).contains("NOQUORUM");
    a.attach(a.b.status());
    assertThat(sentinel.call("REPLCONF NOMINATE t")).isEqualTo("OK");
  }

  @Test
  void anAsynchronousNodeCannotBeNominated() {
    a.node.configure(false);
    a.start("c", View.NONE);
    assertThat(sentinel.call("REPLCONF NOMINATE t"))
        .contains("not set to vigil-consistency strong");
  }
}
