package io.vigil.core.role;

import io.vigil.core.consensus.Leadership;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.reply.CommitRule;
import io.vigil.core.reply.ReplyGate;
import java.util.function.Predicate;

/** Chooses the commit rule, and carries acknowledgements from the replicas to those who wait. */
final class CommitPolicy implements ReplyGate.Policy, PrimarySide.Group {
  private final Replication node;
  private final AcknowledgedRule acknowledged;
  private QuorumRule quorum;

  CommitPolicy(Replication node) {
    this.node = node;
    this.acknowledged = new AcknowledgedRule(node);
  }

  private Leadership leadership() {
    return node.consensus().leadership();
  }

  @Override
  public boolean holdsOutput() {
    boolean configured = node.settings.minReplicasToAnswer > 0 || node.lease.needed() > 0;
    return (configured && !node.role.isReplica()) || leadership() != null;
  }

  @Override
  public CommitRule rule() {
    Leadership current = leadership();
    if (current == null) {
      return acknowledged;
    }
    if (quorum == null || quorum.leadership() != current) {
      quorum = new QuorumRule(node, current);
    }
    return quorum;
  }

  @Override
  public boolean isCommitted(long offset) {
    Leadership current = leadership();
    return (current == null || offset <= current.committedOffset())
        && acknowledged.isCommitted(offset);
  }

  @Override
  public void advance(boolean abandoned) {
    acknowledged.advance(abandoned);
  }

  @Override
  public boolean holdsLease() {
    return !node.service.lacksLease();
  }

  @Override
  public long timeoutMs() {
    return 1000L * Math.max(1, node.settings.minReplicasMaxLagSeconds);
  }

  @Override
  public void flush() {
    node.backlogFile.beforeAof();
    node.aof.beforeOutput();
    node.consensus().beforeOutput();
    node.primary.beforeOutput();
  }

  @Override
  public void acknowledged(boolean first) {
    node.consensus().acknowledged(first);
    node.gate.release();
    node.handOver.check();
  }

  @Override
  public Predicate<Replica> quorum() {
    Leadership current = leadership();
    return current == null ? null : each -> current.isInQuorum(new ConsensusLog.Link(each));
  }

  @Override
  public int heldReplies() {
    return node.gate.heldCount();
  }

  @Override
  public boolean needsBacklog() {
    return node.consensus().takesPart();
  }
}
