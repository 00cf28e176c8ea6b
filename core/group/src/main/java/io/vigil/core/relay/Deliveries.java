package io.vigil.core.relay;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.Sequences;
import io.vigil.core.base.SharedBytes;
import io.vigil.core.relay.Audiences.Audience;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.Session;
import io.vigil.core.session.SubscriptionLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes a run of messages to their subscribers. The messages for one set of subscribers are
 * encoded into one block, which all of their buffers refer to.
 *
 * <p>A shared slice that starts with a message holds only whole messages. A router relies on that.
 */
final class Deliveries {

  /** A reference to fewer bytes would take about as much memory as a copy. */
  private static final int SHARED_FROM_BYTES = 256;

  /** Bounds a run's blocks. A longer payload is not copied into any. */
  private static final int RUN_BYTES = 256 * 1024;

  private static final byte[] CRLF = {'\r', '\n'};

  private static final class Block {
    final ByteQueue bytes = new ByteQueue();
    SharedBytes shared;
  }

  /** Part of a block: whole messages, or else the start of one whose {@code payload} follows. */
  private record Range(
      Audience audience,
      long replayedAt,
      long excluded,
      Block block,
      int from,
      int to,
      SharedBytes payload) {}

  private final Relay relay;
  private final long offset;
  private final Map<Long, Block> blocks = new LinkedHashMap<>();
  private final List<Range> ranges = new ArrayList<>();
  private long runBytes;

  /** The messages precede {@code offset} in the replication stream. */
  Deliveries(Relay relay, long offset) {
    this.relay = relay;
    this.offset = offset;
  }

  void add(FeedReceiver.Message message, List<Audience> audiences) {
    if (message.payload() == null) {
      flush();
      audiences.forEach(each -> relay.closeForLackOfMemory(each.members));
      return;
    }
    byte[] payload = message.payload().array();
    SharedBytes apart = null;
    if (payload.length >= (audiences.size() > 2 ? SHARED_FROM_BYTES : RUN_BYTES)
        && !audiences.isEmpty()) {
      apart =
          new SharedBytes(payload, audiences.stream().mapToInt(each -> each.members.size()).sum());
    }
    for (Audience audience : audiences) {
      Block block = blocks.computeIfAbsent(audience.fingerprint, absent -> new Block());
      int from = block.bytes.size();
      encodeStart(block.bytes, audience.topic, message);
      if (apart == null) {
        appendLine(block.bytes, payload);
      }
      runBytes += block.bytes.size() - from;
      Range last = ranges.isEmpty() || apart != null ? null : Sequences.last(ranges);
      if (last != null
          && last.audience == audience
          && last.payload == null
          && last.excluded == message.excluded()
          && last.replayedAt == message.replayedAt()) {
        from = Sequences.removeLast(ranges).from;
      }
      ranges.add(
          new Range(
              audience,
              message.replayedAt(),
              message.excluded(),
              block,
              from,
              block.bytes.size(),
              apart));
    }
    if (runBytes >= RUN_BYTES) {
      flush();
    }
  }

  private static void encodeStart(
      ByteQueue out, Audiences.Topic topic, FeedReceiver.Message message) {
    boolean isPattern = topic.kind() == SubscriptionLog.PATTERN;
    out.header(topic.resp3() ? '>' : '*', isPattern ? 4 : 3);
    appendBulk(
        out, Ascii.bytes(isPattern ? "pmessage" : message.toShard() ? "smessage" : "message"));
    if (isPattern) {
      appendBulk(out, topic.name().array());
    }
    appendBulk(out, message.channel().array());
    out.header('$', message.payload().array().length);
  }

  private static void appendBulk(ByteQueue out, byte[] bytes) {
    out.header('$', bytes.length);
    appendLine(out, bytes);
  }

  private static void appendLine(ByteQueue out, byte[] bytes) {
    out.append(bytes, 0, bytes.length);
    out.append(CRLF, 0, CRLF.length);
  }

  /** Call before any subscription changes. */
  void flush() {
    List<Channel> receivers = new ArrayList<>();
    for (Range range : ranges) {
      for (Channel channel : range.audience.members) {
        if ((range.replayedAt == 0 || range.replayedAt >= channel.transfer.replayFrom)
            && channel.number != range.excluded
            && !channel.session.isClosing()
            && !channel.session.isClosingAfterReply()) {
          write(range, channel.session.pushWriter().output());
          if (!channel.hasDelivery) {
            channel.hasDelivery = true;
            receivers.add(channel);
          }
        }
      }
    }
    ranges.clear();
    blocks.clear();
    runBytes = 0;
    // Only now, because a client that exceeds its limit leaves its audiences.
    for (Channel channel : receivers) {
      channel.hasDelivery = false;
      relay.delivered(offset);
      if (!channel.session.isClosing()) {
        channel.session.pushed();
        growFor(channel.session);
      }
    }
  }

  /** A proxy's usual budget is below the output limit that one subscriber may use. */
  private void growFor(Session session) {
    Session client = session.client() == null ? session : session.client();
    relay.budget().growFor(client.connection().written().pendingBytes());
  }

  private static void write(Range range, OutputBuffer output) {
    Block block = range.block;
    int receivers = range.audience.members.size();
    // In an empty buffer, even a short copy would take a whole block.
    if (range.payload != null
        || receivers == 1
        || (block.bytes.size() < SHARED_FROM_BYTES
            && output.pendingBytes() > OutputBuffer.BLOCK_BYTES)) {
      output.write(block.bytes.array(), range.from, range.to - range.from);
    } else {
      if (block.shared == null) {
        block.shared = new SharedBytes(block.bytes.copy(), receivers);
      }
      output.writeShared(block.shared, range.from, range.to - range.from);
    }
    if (range.payload != null) {
      output.writeShared(range.payload);
      output.write(CRLF);
    }
  }
}
