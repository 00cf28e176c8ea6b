package io.vigil.core.forwarding;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Glob;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.SubscriptionLog;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The latest Pub/Sub messages of the replication stream, each with the offset at which its
 * transaction starts. It is in memory only, and knows from which offset on it is complete.
 *
 * <p>It covers ten seconds or twice the client timeout, and up to five minutes while subscribers
 * wait. A message above half of its space is omitted.
 */
final class MessageLog {
  private static final int SEGMENT_BYTES = 32 * 1024;

  /** The log may take this fraction of the memory for buffers, up to {@link #MAX_BYTES}. */
  private static final int SHARE = 16;

  private static final long MAX_BYTES = 64 << 20;

  private static final int MAX_OMITTED = 128;
  private static final int MAX_OMITTED_NAME_BYTES = 512;

  /** A message that was too large to keep. Only its own subscribers have a gap. */
  private record Omitted(long offset, ByteString channel) {}

  private final MemoryBudget budget;
  private final ArrayDeque<Omitted> omitted = new ArrayDeque<>();
  private final ArrayDeque<Segment> segments = new ArrayDeque<>();
  private long completeFrom = 1;
  private long heapBytes;

  /** The payload is valid only during the call. */
  @FunctionalInterface
  interface Reader {
    void read(
        long offset,
        long number,
        boolean toShard,
        ByteString channel,
        byte[] array,
        int from,
        int length);
  }

  private static final class Segment {
    final ByteQueue bytes = new ByteQueue();
    long chargedBytes;
    long lastOffset;
    long lastMs;
  }

  MessageLog(MemoryBudget budget) {
    this.budget = budget;
  }

  /** True if it has every message for these subscriptions at {@code offset} and later. */
  boolean covers(long offset, SubscriptionLog subscriptions) {
    return offset >= completeFrom
        && omitted.stream()
            .noneMatch(each -> each.offset >= offset && mayConcern(each.channel, subscriptions));
  }

  /**
   * False if no message for these subscriptions lies at {@code start} or later, before {@code end}.
   */
  boolean mayHaveHad(SubscriptionLog subscriptions, long start, long end) {
    if (!covers(start, subscriptions)) {
      return true;
    }
    Set<ByteString> channels = new LinkedHashSet<>();
    read(
        start,
        (offset, number, toShard, channel, array, from, length) -> {
          if (offset < end) {
            channels.add(channel);
          }
        });
    return channels.stream().anyMatch(channel -> mayConcern(channel, subscriptions));
  }

  private static boolean mayConcern(ByteString channel, SubscriptionLog subscriptions) {
    return SubscriptionLog.since(subscriptions, null).stream()
        .anyMatch(
            each ->
                each.kind() == SubscriptionLog.PATTERN
                    ? Glob.matches(each.name().array(), channel.array())
                    : each.name().equals(channel));
  }

  boolean isEmpty() {
    return segments.isEmpty();
  }

  long heapBytes() {
    return heapBytes;
  }

  void add(
      long offset,
      long number,
      long nowMs,
      boolean toShard,
      byte[] channel,
      byte[] array,
      int from,
      int length) {
    long limit = Math.min(MAX_BYTES, budget.capacityBytes() / SHARE);
    if ((long) channel.length + length > limit / 2) {
      omit(offset, channel);
      return;
    }
    if (segments.isEmpty() || segments.getLast().bytes.size() + length > SEGMENT_BYTES) {
      segments.add(new Segment());
      segments.getLast().bytes.reserve(segments.size() > 1 ? SEGMENT_BYTES : 0);
    }
    Segment last = segments.getLast();
    last.bytes.number(offset).number(number).number(toShard ? 1 : 0).bytes(channel).number(length);
    last.bytes.append(array, from, length);
    last.lastOffset = offset;
    last.lastMs = nowMs;
    charge(last, last.bytes.heapBytes());
    while (heapBytes > limit) {
      dropOldest();
    }
  }

  private void omit(long offset, byte[] channel) {
    if (channel.length > MAX_OMITTED_NAME_BYTES) {
      restartAt(offset + 1);
      return;
    }
    omitted.add(new Omitted(offset, ByteString.wrap(channel.clone())));
    if (omitted.size() > MAX_OMITTED) {
      completeFrom = Math.max(completeFrom, omitted.remove().offset + 1);
    }
  }

  private void charge(Segment segment, long bytes) {
    heapBytes += bytes - segment.chargedBytes;
    budget.charge(bytes - segment.chargedBytes);
    segment.chargedBytes = bytes;
  }

  private void dropOldest() {
    Segment oldest = segments.remove();
    completeFrom = Math.max(completeFrom, oldest.lastOffset + 1);
    charge(oldest, 0);
  }

  void dropBefore(long timeMs) {
    while (!segments.isEmpty() && segments.getFirst().lastMs < timeMs) {
      dropOldest();
    }
  }

  /** The messages before {@code offset} are unknown from now on. */
  void restartAt(long offset) {
    dropBefore(Long.MAX_VALUE);
    omitted.clear();
    completeFrom = Math.max(offset, 1);
  }

  /** Reads the messages at {@code firstOffset} and later, in order. */
  void read(long firstOffset, Reader reader) {
    Fields in = new Fields();
    try {
      for (Segment segment : segments) {
        in.view(
            segment.bytes.array(), 0, segment.lastOffset < firstOffset ? 0 : segment.bytes.size());
        while (in.remaining() > 0) {
          long offset = in.number();
          long number = in.number();
          boolean toShard = in.flag();
          ByteString channel = ByteString.wrap(in.bytes());
          int length = (int) in.number();
          int from = in.skip(length);
          if (offset >= firstOffset) {
            reader.read(offset, number, toShard, channel, in.array(), from, length);
          }
        }
      }
    } catch (Malformed malformed) {
      Invariant.check(false, "the message log cannot be read: " + malformed.getMessage());
    }
  }
}
