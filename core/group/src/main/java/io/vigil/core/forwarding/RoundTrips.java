package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.Sequences;
import io.vigil.core.group.Member;
import io.vigil.core.group.status.Workload;
import io.vigil.core.relay.Channel;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.session.Attachment;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.RequestStream;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import java.util.ArrayList;
import java.util.List;

/**
 * Times a random sample of commands until their replies may leave, so that forwarding, fsyncs and
 * the wait for a majority count. A client is timed on its own node, but on the primary if it comes
 * through a proxy or another shard.
 */
public final class RoundTrips implements CommandRunner {
  private static final int SAMPLES_PER_SECOND = 1_000;
  private static final int MAX_PENDING = 256;

  private final Forwarding node;
  private final Workload workload;
  private final List<Trip> pending = new ArrayList<>();

  /** A node's run id is also the id of its relay. */
  private List<String> nodeRelays = List.of();

  private long commands;
  private long stride = 1;
  private long untilSample;
  private long random = 1;

  /** The sample of the running burst, or null. */
  private Trip started;

  public RoundTrips(Forwarding node, Workload workload) {
    this.node = node;
    this.workload = workload;
  }

  /** Call once a second. */
  public void tick() {
    stride = Math.max(1, commands / SAMPLES_PER_SECOND);
    untilSample = Math.min(untilSample, stride);
    commands = 0;
    nodeRelays = node.group.members().stream().map(Member::runId).toList();
  }

  @Override
  public long beginBurst() {
    return node.beginBurst();
  }

  @Override
  public void run(Session session, Arguments arguments) {
    commands++;
    if (--untilSample <= 0) {
      sample(session);
    }
    node.run(session, arguments);
  }

  private void sample(Session session) {
    // A fixed stride would see only one of two alternating commands.
    random = random * 6364136223846793005L + 1442695040888963407L;
    untilSample = 1 + (random >>> 33) % (2 * stride - 1);
    if (started == null || started.session != session) {
      started = new Trip(session, node.env.clock().monotonicNanos());
    }
    started.weight += stride;
  }

  @Override
  public RequestStream stream(Session session, Arguments outline) {
    return node.stream(session, outline);
  }

  @Override
  public boolean refuses(Session session, String error, boolean closes) {
    return node.refuses(session, error, closes);
  }

  @Override
  public void prepare(Session session, RequestIndex requests) {
    node.prepare(session, requests);
  }

  @Override
  public void endBurst(Session session) {
    node.endBurst(session);
    if (started != null) {
      if (started.session == session && pending.size() < MAX_PENDING && isTimedHere(session)) {
        started.sent();
        pending.add(started);
      }
      started = null;
    }
  }

  private boolean isTimedHere(Session session) {
    Command last = session.lastCommand();
    return workload.counts(last)
        && !last.spec().has(CommandFlag.BLOCKING)
        && !last.fullName().startsWith("wait")
        && session.type().isClient()
        && !session.needsAuthentication()
        && Forwarding.outlivesRole(session)
        && !(session.attachment() instanceof RelayedConnection relayed
            && nodeRelays.contains(relayed.relayId()));
  }

  /** Call before the transport takes output. */
  public void afterRelease() {
    for (int i = pending.size() - 1; i >= 0; i--) {
      Trip trip = pending.get(i);
      if (!trip.session.isClosing()) {
        if (!trip.isAnswered()) {
          continue;
        }
        workload.answered(
            (node.env.clock().monotonicNanos() - trip.startNanos) / 1000, trip.weight);
      }
      pending.set(i, Sequences.last(pending));
      Sequences.removeLast(pending);
    }
  }

  /** A burst of one client's commands. */
  private static final class Trip {
    final Session session;
    final long startNanos;
    long weight;

    /** Null unless the burst was forwarded. */
    private Channel channel;

    private long inputEnd;

    /** Where its replies end; -1 until they are written. */
    private long outputEnd = -1;

    Trip(Session session, long startNanos) {
      this.session = session;
      this.startNanos = startNanos;
    }

    void sent() {
      if (session.attachment() instanceof Channel forwarded && forwarded.isBusy()) {
        channel = forwarded;
        inputEnd = forwarded.input().end();
      } else if (!session.isBlocked()) {
        outputEnd = session.connection().written().writtenBytes();
      }
    }

    boolean isAnswered() {
      if (channel != null && channel.input().start() >= inputEnd) {
        return true;
      }
      Attachment attachment = session.attachment();
      if ((attachment != null && attachment.isBusy()) || (outputEnd < 0 && session.isBlocked())) {
        return false;
      }
      OutputBuffer output = session.connection().written();
      outputEnd = outputEnd < 0 ? output.writtenBytes() : outputEnd;
      return !output.isHeld() || output.consumedBytes() + output.sendableBytes() >= outputEnd;
    }
  }
}
