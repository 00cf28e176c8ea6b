package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.propagation.InSyncSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A write is acknowledged only when every replica that could be promoted has it. */
final class InSyncRuleTest {
  private record At(String name, long offset) implements InSyncRule.Copy {
    @Override
    public boolean has(long wanted) {
      return offset >= wanted;
    }
  }

  private final InSyncRule rule = new InSyncRule();
  private final At fast = new At("fast", 20);
  private final At slow = new At("slow", 10);

  @BeforeEach
  void confirmTwoMembers() {
    rule.numberFrom(100);
    rule.begin(true);
    rule.admit(fast, 5);
    rule.admit(slow, 7);
    rule.publish();
    rule.confirmed();
  }

  @Test
  void aWriteWaitsForEveryMember() {
    assertThat(rule.published().encode()).isEqualTo("100/fast=5,slow=7");
    assertThat(rule.mayAcknowledge(10)).isTrue();
    assertThat(rule.mayAcknowledge(11)).isFalse();
    assertThat(rule.awaitsManagers()).isFalse();
  }

  @Test
  void andForARemovedOneUntilTheManagersConfirm() {
    rule.remove(slow);
    assertThat(rule.published().encode()).isEqualTo("101/fast=5");
    assertThat(rule.awaitsManagers()).isTrue();
    assertThat(rule.mayAcknowledge(11)).isFalse();
    rule.confirmed();
    assertThat(rule.mayAcknowledge(20)).isTrue();
    assertThat(rule.mayAcknowledge(21)).isFalse();
  }

  @Test
  void aReplicaThatReturnsBeforeThatNeedsNoConfirmation() {
    rule.remove(slow);
    rule.admit(slow, 10);
    assertThat(rule.awaitsManagers()).isFalse();
    rule.confirmed();
    assertThat(rule.mayAcknowledge(11)).isFalse();
  }

  @Test
  void aNewOrDoubtedPrimaryAcknowledgesNothingUntilItIsConfirmed() {
    rule.doubt();
    assertThat(rule.mayAcknowledge(0)).isFalse();
    rule.confirmed();
    assertThat(rule.mayAcknowledge(0)).isTrue();
    rule.begin(true);
    assertThat(rule.published()).isEqualTo(InSyncSet.NONE);
    assertThat(rule.mayAcknowledge(0)).isFalse();
  }

  @Test
  void aSetIsPublishedAnewAboveAnyVersionThatAManagerNames() {
    assertThat(rule.seen(100)).isFalse();
    assertThat(rule.seen(500)).isTrue();
    assertThat(rule.published().version()).isEqualTo(501);
    assertThat(rule.seen(InSyncSet.floor(3))).isTrue();
    assertThat(rule.published().version()).isEqualTo(InSyncSet.floor(3) + 100);
    assertThat(rule.epoch()).isEqualTo(3);
  }

  @Test
  void anUnboundPrimaryWaitsForNobodyAndTellsItsManagersSo() {
    rule.begin(false);
    assertThat(rule.mayAcknowledge(Long.MAX_VALUE)).isTrue();
    assertThat(rule.seen(0)).isTrue();
    assertThat(rule.published()).isEqualTo(InSyncSet.asynchronous(101));
  }
}
