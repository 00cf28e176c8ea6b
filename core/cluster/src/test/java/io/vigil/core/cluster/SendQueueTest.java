package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.cluster.TestNet.Member;
import io.vigil.core.cluster.bus.BusLink;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What waits for a node that reads nothing stays within the memory budget. */
final class SendQueueTest implements MemoryBudget.Usage {
  private static final int MESSAGE_BYTES = 50_000;

  private final TestNet net = new TestNet();
  private final MemoryBudget budget = new MemoryBudget();
  private Member publisher;

  @Override
  public long dataLimitBytes() {
    return 0;
  }

  @Override
  public long pageBytes() {
    return 0;
  }

  @Override
  public long serverBufferBytes() {
    return 0;
  }

  @BeforeEach
  void form() {
    net.form(4, 0);
    publisher = net.members.getFirst();
    budget.bind(this);
    publisher.cluster.budget(budget);
  }

  private void publish(long bytes) {
    publisher.cluster.publish(new byte[1], new byte[(int) bytes], false);
  }

  private BusLink linkTo(int member) {
    return publisher.cluster.bus.outbound(publisher.view(net.members.get(member)));
  }

  private long queuedFor(int member) {
    return linkTo(member) == null ? 0 : linkTo(member).pendingBytes();
  }

  @Test
  void aStalledNodesQueueIsBoundedAndOthersKeepTheirLinks() {
    BusLink healthy = linkTo(1);
    net.members.get(3).readsNothing = true;
    net.passMs(100);
    for (int ms = 0; ms < 400; ms++) {
      publish(MESSAGE_BYTES / 5);
      net.passMs(1);
      assertThat(queuedFor(3)).isLessThan(budget.capacityBytes() / 2 + 2 * MESSAGE_BYTES);
    }
    assertThat(publisher.cluster.bus.overflown()).isPositive();
    assertThat(linkTo(1)).isSameAs(healthy);
  }

  @Test
  void stalledNodesShareOneBound() {
    net.members.get(2).readsNothing = true;
    net.members.get(3).readsNothing = true;
    while (queuedFor(2) < budget.capacityBytes() / 5) {
      publish(MESSAGE_BYTES);
    }
    net.passMs(450);
    assertThat(publisher.cluster.bus.overflown()).isEqualTo(1);
    assertThat(queuedFor(2) + queuedFor(3)).isLessThan(budget.capacityBytes() / 4);
  }

  @Test
  void oneLargeMessageWaitsForANodeThatPausesBriefly() {
    net.members.get(3).readsNothing = true;
    publish(budget.capacityBytes() * 2 / 3);
    net.passMs(450);
    publish(MESSAGE_BYTES);
    assertThat(publisher.cluster.bus.overflown()).isZero();
  }
}
