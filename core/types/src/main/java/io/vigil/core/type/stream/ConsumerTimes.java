package io.vigil.core.type.stream;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.rdb.ValueNote;
import java.nio.ByteBuffer;

/**
 * A consumer's seen and active times, which no command of Redis sets. Replicas and files get them
 * as a {@link ValueNote}:
 *
 * <pre>
 *   'C', seen: 8, active: 8, length of the group's name: 4, the group's name, the consumer's name
 * </pre>
 */
final class ConsumerTimes {
  /** The notes of {@link StreamProducers} begin with a zero. */
  private static final byte TAG = 'C';

  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES;

  private final byte[] group;
  private final byte[] consumer;
  private final long seenAtMs;
  private final long activeAtMs;

  ConsumerTimes(byte[] group, byte[] consumer, long seenAtMs, long activeAtMs) {
    this.group = group;
    this.consumer = consumer;
    this.seenAtMs = seenAtMs;
    this.activeAtMs = activeAtMs;
  }

  /** Null if the content is another note, or malformed. */
  static ConsumerTimes parse(byte[] content) {
    ByteBuffer in = ByteBuffer.wrap(content);
    if (content.length < HEAD_BYTES || in.get() != TAG) {
      return null;
    }
    long seenAtMs = in.getLong();
    long activeAtMs = in.getLong();
    int groupBytes = in.getInt();
    if (groupBytes < 0 || groupBytes > in.remaining()) {
      return null;
    }
    byte[] group = new byte[groupBytes];
    byte[] consumer = new byte[in.remaining() - groupBytes];
    in.get(group).get(consumer);
    return new ConsumerTimes(group, consumer, seenAtMs, activeAtMs);
  }

  /** Adds the note to a command's effects. A replayed command is followed by its source's note. */
  static void propagate(DataInvocation call, byte[] key, StreamGroup group, StreamConsumer of) {
    if (call.keepsEffects() && !call.isReplayed()) {
      ConsumerTimes times =
          new ConsumerTimes(group.name(), of.name(), of.seenAtMs(), of.activeAtMs());
      if (times.fits(key.length)) {
        call.alsoPropagate(new ValueNote(key, times.note()).command());
      }
    }
  }

  /** False if the names are too long for a note. */
  boolean fits(long keyBytes) {
    return keyBytes + HEAD_BYTES + group.length + consumer.length <= ValueNote.MOST_BYTES;
  }

  byte[] note() {
    return ByteBuffer.allocate(HEAD_BYTES + group.length + consumer.length)
        .put(TAG)
        .putLong(seenAtMs)
        .putLong(activeAtMs)
        .putInt(group.length)
        .put(group)
        .put(consumer)
        .array();
  }

  /** False if the stream lacks the consumer. */
  boolean applyTo(Stream stream) {
    StreamGroup owner = stream.group(group);
    StreamConsumer found = owner == null ? null : owner.consumer(consumer);
    if (found != null) {
      owner.seen(found, seenAtMs);
      owner.active(found, activeAtMs);
    }
    return found != null;
  }
}
