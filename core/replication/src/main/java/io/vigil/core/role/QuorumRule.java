package io.vigil.core.role;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.consensus.UncommittedKeys;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.reply.CommitRule;
import io.vigil.core.reply.Dependency;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;

/** The commit rule of one epoch in strong mode: output shows only what a majority holds. */
record QuorumRule(ReplicationStream stream, Leadership leadership) implements CommitRule {
  @Override
  public Dependency classify(DataInvocation call, Session client) {
    if (call.spec().has(CommandFlag.PUBSUB)
        && call.mustPropagate()
        && client.attachment() != null) {
      return Dependency.WRITE; // In a group, the next primary must have it for the subscribers.
    }
    if (leadership.isWithholding() && call.command().routing().kind() == Routing.Kind.WATCH) {
      // Otherwise its client could read a cached value from before a write that WATCH has missed.
      return read(leadership.uncommitted().affects(call.command(), call.arguments()));
    }
    return classify(call, leadership.uncommitted());
  }

  /** Also notes the keys that the command may have changed. */
  private static Dependency classify(DataInvocation call, UncommittedKeys uncommitted) {
    CommandSpec spec = call.spec();
    if (spec.has(CommandFlag.WRITE) || (spec.has(CommandFlag.READONLY) && call.dirtyCount() > 0)) {
      uncommitted.add(call.command(), call.arguments());
      if (call.unnamedKeys() != null) {
        call.unnamedKeys().forEach(key -> uncommitted.add(key, 0, key.length));
      }
      return Dependency.WRITE;
    }
    if (spec.has(CommandFlag.RUNS_SCRIPT)) {
      return read(uncommitted.containsAll());
    }
    if (spec.has(CommandFlag.READONLY) && uncommitted.isEmpty()) {
      return Dependency.READ;
    }
    if (call.unnamedKeys() != null || DataReads.readsBeyondKeys(call.command())) {
      return read(!uncommitted.isEmpty());
    }
    return spec.has(CommandFlag.READONLY)
        ? read(uncommitted.affects(call.command(), call.arguments()))
        : Dependency.NONE;
  }

  private static Dependency read(boolean showsUncommitted) {
    return showsUncommitted ? Dependency.EARLIER_WRITES : Dependency.READ;
  }

  @Override
  public boolean coversRemovals() {
    return true;
  }

  @Override
  public void keyRemoved(byte[] key, int offset, int length) {
    leadership.uncommitted().add(key, offset, length);
  }

  @Override
  public void wroteUnknownKeys() {
    leadership.uncommitted().addAll();
  }

  /** A write never relies on the lease, even if it changed nothing, so it depends on no clock. */
  @Override
  public long requiredOffset(Dependency total, long startOffset, long nowMs, boolean abandoned) {
    if (total == Dependency.NONE) {
      return NO_OFFSET;
    }
    if (total == Dependency.WRITE || !leadership.holdsLease(nowMs)) {
      return leadership.confirmation(startOffset);
    }
    return total == Dependency.READ ? NO_OFFSET : stream.offset();
  }

  @Override
  public boolean mustHold(Dependency total, long offset) {
    return offset > leadership.committedOffset();
  }

  @Override
  public boolean holdsBlockedClients() {
    return true;
  }

  @Override
  public boolean isLostWithRole(Dependency total) {
    return total != Dependency.NONE;
  }
}
