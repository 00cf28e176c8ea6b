package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ManualEnv;
import io.vigil.core.role.WriteLease;
import org.junit.jupiter.api.Test;

/** A lease that two Sentinels must lend, each for 900 ms. */
class WriteLeaseTest {
  private static final String RUN = "this life";
  private static final int FOR_MS = 900;

  private final ManualEnv world = new ManualEnv();
  private final WriteLease lease = new WriteLease(world, RUN);

  WriteLeaseTest() {
    lease.needed(2);
  }

  private void lend(String sentinel) {
    lease.lend(sentinel, RUN, lease.nowMs(), FOR_MS);
  }

  @Test
  void lastsAsLongAsTheSecondLongestLoan() {
    assertThat(lease.isHeld()).isFalse();
    lend("a");
    assertThat(lease.isHeld()).isFalse();
    world.advanceMs(300);
    lend("b");
    assertThat(lease.isHeld()).isTrue();
    world.advanceMs(200);
    lend("c");
    world.advanceMs(699);
    assertThat(lease.isHeld()).isTrue();
    assertThat(lease.lenders()).isEqualTo(2);
    world.advanceMs(1);
    assertThat(lease.isHeld()).isFalse();
    assertThat(lease.lenders()).isEqualTo(1);
  }

  @Test
  void goesOnEndingWhileTheMachineSleeps() {
    lend("a");
    lend("b");
    world.sleepMs(899);
    assertThat(lease.isHeld()).isTrue();
    world.sleepMs(1);
    assertThat(lease.isHeld()).isFalse();
    lend("a");
    lend("b");
    world.sleepMs(-5_000); // Somebody has put the clock back.
    assertThat(lease.isHeld()).isTrue();
    world.advanceMs(FOR_MS);
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void twoLoansOfOneSentinelAreOne() {
    lend("a");
    world.advanceMs(1);
    lend("a");
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void aLoanCountsFromTheMomentThatTheNodeNamed() {
    long namedMs = lease.nowMs();
    lend("a");
    world.advanceMs(800);
    lease.lend("b", RUN, namedMs, FOR_MS);
    assertThat(lease.isHeld()).isTrue();
    world.advanceMs(100);
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void whatWasMeantForAnotherLifeOrForTheFutureIsIgnored() {
    lend("a");
    lease.lend("b", "another life", lease.nowMs(), FOR_MS);
    lease.lend("b", RUN, lease.nowMs() + 1, FOR_MS);
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void whatIsTakenBackStaysSoWhateverIsStillOnItsWay() {
    long namedMs = lease.nowMs();
    lend("a");
    lend("b");
    lease.takeBack("b");
    assertThat(lease.isHeld()).isFalse();
    lease.lend("b", RUN, namedMs, FOR_MS);
    assertThat(lease.isHeld()).isFalse();
    world.advanceMs(1);
    lend("b");
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void anotherRoleBeginsWithoutIt() {
    long namedMs = lease.nowMs();
    lend("a");
    lend("b");
    lease.roleChanged();
    assertThat(lease.isHeld()).isFalse();
    lease.lend("a", RUN, namedMs, FOR_MS);
    lease.lend("b", RUN, namedMs, FOR_MS);
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void nobodyIsAskedUnlessSomebodyMustBe() {
    lease.needed(0);
    assertThat(lease.isHeld()).isTrue();
    world.advanceMs(FOR_MS);
    assertThat(lease.isHeld()).isTrue();
  }
}
