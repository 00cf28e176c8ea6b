package io.vigil.core.reply;

import static io.vigil.core.reply.Dependency.READ;
import static io.vigil.core.reply.Dependency.WRITE;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.List;

/** All that surrounds a {@link ReplyGate}. Output may wait for a commit for one second. */
final class PlayedRole implements ReplyGate.Policy, ReplyGate.Observer, CommitRule {
  final List<String> events = new ArrayList<>();
  Dependency next;
  boolean holdsOutput = true;
  boolean lease = true;
  boolean fsyncs;
  boolean coversRemovals;
  boolean holdsBlocked;
  long committed;
  long fsynced;

  // The last arguments of requiredOffset and awaits.
  boolean abandoned;
  long awaited;

  private final ManualEnv world;
  private final ReplicationStream stream;

  PlayedRole(ManualEnv world, ReplicationStream stream) {
    this.world = world;
    this.stream = stream;
  }

  @Override
  public Dependency classify(DataInvocation call, Session client) {
    return next;
  }

  @Override
  public boolean coversRemovals() {
    return coversRemovals;
  }

  @Override
  public void keyRemoved(byte[] key, int offset, int length) {
    events.add("key removed");
  }

  @Override
  public void wroteUnknownKeys() {
    events.add("unknown keys");
  }

  @Override
  public long requiredOffset(Dependency total, long startOffset, long nowMs, boolean abandoned) {
    this.abandoned = abandoned;
    return total.compareTo(READ) > 0 ? stream.offset() : NO_OFFSET;
  }

  @Override
  public long requiredAofMark(Dependency total) {
    return fsyncs ? stream.offset() : NO_MARK;
  }

  @Override
  public boolean mustHold(Dependency total, long offset) {
    return offset > committed;
  }

  @Override
  public boolean holdsBlockedClients() {
    return holdsBlocked;
  }

  @Override
  public void awaits(long offset) {
    awaited = offset;
  }

  @Override
  public boolean isLostWithRole(Dependency total) {
    return total == WRITE;
  }

  @Override
  public boolean holdsOutput() {
    return holdsOutput;
  }

  @Override
  public CommitRule rule() {
    return this;
  }

  @Override
  public void flush() {
    events.add("flush");
  }

  @Override
  public boolean awaitsFsync(long aofMark) {
    return aofMark > fsynced;
  }

  @Override
  public boolean isCommitted(long offset) {
    return offset <= committed;
  }

  @Override
  public void advance(boolean all) {
    events.add(all ? "abandoned" : "advance");
  }

  @Override
  public boolean holdsLease() {
    return lease;
  }

  @Override
  public long leftMs(long sinceMs, long offset) {
    return sinceMs + 1_000 - world.monotonicMs();
  }

  @Override
  public void scopeBegins(Session relayedClient) {
    events.add("begin");
  }

  @Override
  public void scopeEnds(boolean hadEffect, boolean wrote) {
    events.add("end: effect " + hadEffect + ", write " + wrote);
  }

  @Override
  public void beforeMessage(Session receiver) {
    events.add("message");
  }

  @Override
  public void beforeFlush() {
    events.add("before flush");
  }

  @Override
  public void afterRelease() {
    events.add("after release");
  }

  @Override
  public void abandons() {
    events.add("abandons");
  }
}
