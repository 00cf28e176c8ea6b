package io.vigil.core.role;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.reply.CommitRule;
import io.vigil.core.reply.Dependency;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;

/**
 * The asynchronous commit rule: writes wait for the lease and for replicas. If the fsync of {@code
 * appendfsync always} runs meanwhile, all output that shows data waits for that too.
 */
final class AcknowledgedRule implements CommitRule {
  private static final long MAY_WRITE = CommandFlag.WRITE.mask() | CommandFlag.MAY_REPLICATE.mask();

  private final Replication node;
  private long uncommittedWriteOffset = NO_OFFSET;

  AcknowledgedRule(Replication node) {
    this.node = node;
  }

  @Override
  public Dependency classify(DataInvocation call, Session client) {
    CommandSpec spec = call.spec();
    if (spec.has(CommandFlag.WRITE)) {
      return Dependency.WRITE;
    }
    // A retried script may find its work done and call no write command.
    boolean mayWrite =
        spec.has(CommandFlag.RUNS_SCRIPT) && (spec.flagsOf(call.arguments()) & MAY_WRITE) != 0;
    boolean wokenByWrite = client.blockedReason() == BlockedReason.KEYS;
    if (mayWrite || wokenByWrite) {
      return Dependency.EARLIER_WRITES;
    }
    return hasUnsyncedWrites() && DataReads.showsData(call.command())
        ? Dependency.READ
        : Dependency.NONE;
  }

  private boolean hasUnsyncedWrites() {
    return node.aof.owesSync(node.aof.mark());
  }

  @Override
  public long requiredAofMark(Dependency total) {
    return total != Dependency.NONE && hasUnsyncedWrites() ? node.aof.mark() : NO_MARK;
  }

  @Override
  public boolean coversRemovals() {
    return false;
  }

  @Override
  public long requiredOffset(Dependency total, long startOffset, long nowMs, boolean abandoned) {
    if (total == Dependency.WRITE && node.inSync.areAwaited && !abandoned) {
      uncommittedWriteOffset = node.stream.offset();
      node.inSync.wrote(uncommittedWriteOffset, nowMs);
    }
    return total.compareTo(Dependency.READ) <= 0 ? NO_OFFSET : uncommittedWriteOffset;
  }

  /** A write is held even without an offset, so that the lease is checked as its reply leaves. */
  @Override
  public boolean mustHold(Dependency total, long offset) {
    return total == Dependency.WRITE || offset != NO_OFFSET;
  }

  @Override
  public boolean holdsBlockedClients() {
    return false;
  }

  @Override
  public void awaits(long offset) {
    if (!isCommitted(offset)) {
      node.primary.wantAcknowledgements();
    }
  }

  @Override
  public boolean isLostWithRole(Dependency total) {
    return total == Dependency.WRITE;
  }

  boolean isCommitted(long offset) {
    int replicas = node.settings.vigilMinReplicasToAnswer.getInt();
    return offset == NO_OFFSET
        || (replicas == 0
            ? node.inSync.mayAcknowledge(offset)
            : node.primary.acknowledgedBy(offset) >= replicas);
  }

  /** Forgets the last write once it has committed, or if nothing can wait for it any more. */
  void advance(boolean abandoned) {
    if (abandoned || isCommitted(uncommittedWriteOffset)) {
      uncommittedWriteOffset = NO_OFFSET;
    }
  }
}
