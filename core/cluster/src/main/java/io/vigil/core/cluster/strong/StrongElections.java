package io.vigil.core.cluster.strong;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.failover.ElectionPolicy;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.consensus.ConsensusState;

/** Elections in a strong shard, which only nominate: the winner catches up before it serves. */
record StrongElections(ClusterContext context, StrongShard shard) implements ElectionPolicy {

  @Override
  public Eligibility eligibility(boolean requested) {
    if (!shard.isActive()) {
      return Eligibility.DEPENDS_ON_DATA;
    }
    boolean fit = shard.isMember() && (shard.consensus.canWin() || requested);
    return fit ? Eligibility.ELIGIBLE : Eligibility.NO_QUORUM;
  }

  @Override
  public boolean electsWithoutSlots() {
    return shard.isActive();
  }

  @Override
  public boolean yieldsTo(ClusterNode sibling) {
    return !(shard.isActive() && sibling.isDoubted());
  }

  @Override
  public boolean usesFencing() {
    return !shard.isActive();
  }

  @Override
  public boolean acceptsFence() {
    return !shard.isMember();
  }

  @Override
  public boolean admits(ClusterNode primary, Header request) {
    boolean strong =
        primary == context.myself() || primary.marks() == 0
            ? shard.isMember()
            : primary.has(BusMessage.STRONG)
                || primary.replicas().stream()
                    .anyMatch(each -> each.has(BusMessage.STRONG) && !each.isDoubted());
    return !strong || request.has(BusMessage.STRONG);
  }

  @Override
  public boolean wantsReplacement() {
    if (!shard.applies() || context.myself().workingReplicas() == 0) {
      return false;
    }
    ConsensusState state = shard.consensus.state();
    boolean othersSuffice =
        2 * context.myself().workingReplicas() > shard.consensus.view().voters().size();
    return state == ConsensusState.BEHIND
        || (state == ConsensusState.NO_QUORUM
            && othersSuffice
            && shard.consensus.unavailableMs() > context.exchangeTimeoutMs());
  }

  @Override
  public boolean allowsReplicaMigration() {
    return !shard.applies();
  }

  @Override
  public int marks() {
    return shard.isMember() ? BusMessage.STRONG : 0;
  }
}
