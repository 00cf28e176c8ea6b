package io.vigil.core.type.stream;

import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;

/**
 * Reads a stream part by part.
 *
 * <pre>
 *   NODES --> FACTS --> GROUPS --> PENDING --> CONSUMERS --> OWNED --+
 *                        |  ^                     |   ^             |
 *                        |  +---- OWNERLESS <-----+   +-------------+
 *                        v
 *                    PRODUCERS --> PRODUCER --> MESSAGES --+
 *                                  |      ^               |
 *                                  v      +---------------+
 *                                 SUMS --> DONE
 * </pre>
 *
 * <p>Some servers save what others refuse to load, so that is repaired here: nodes without a live
 * entry are left out, and counters are brought into their ranges.
 *
 * <p>What is known of producers is read and let go: those who send a message again after that have
 * it added twice.
 */
final class StreamReader extends RdbValue.Elements {
  private static final int ID_BYTES = 16;

  /** Redis writes both IDMP limits for every stream, and this is their default. */
  private static final int DEFAULT_LIMIT = 100;

  private final int type;
  private State state = State.NODES;
  private long groups;
  private long pending;
  private long consumers;
  private long owned;
  private long ownerless;
  private long producers;
  private long messages;
  private boolean usesIdmp;
  private long entriesAdded;

  private enum State {
    NODES,
    FACTS,
    GROUPS,
    PENDING,
    CONSUMERS,
    OWNED,
    OWNERLESS,
    PRODUCERS,
    PRODUCER,
    MESSAGES,
    SUMS,
    DONE
  }

  StreamReader(RdbInput input, int type) throws RdbException {
    super(input, input.length());
    this.type = type;
  }

  @Override
  public void read(ValueVisitor visitor) throws RdbException {
    while (state != State.DONE) {
      StreamPart part = next();
      if (input.starved()) {
        return;
      }
      if (part != null) {
        visitor.part(part);
      }
      input.commit();
    }
  }

  @Override
  public String omission() {
    return usesIdmp
        ? "IDMP state and XCFGSET settings, so a retried XADD may add a duplicate"
        : null;
  }

  /** The next part; null when starved, or when nothing but a step to another state was read. */
  private StreamPart next() throws RdbException {
    return switch (state) {
      case NODES -> node();
      case FACTS -> facts();
      case GROUPS -> group();
      case PENDING -> pending();
      case CONSUMERS -> consumer();
      case OWNED -> owned();
      case OWNERLESS -> ownerless();
      case PRODUCERS -> producers();
      case PRODUCER -> producer();
      case MESSAGES -> message();
      case SUMS -> sums();
      case DONE -> throw new IllegalStateException("the stream has ended");
    };
  }

  private StreamId id() throws RdbException {
    long ms = input.identifier();
    return new StreamId(ms, input.identifier());
  }

  private static long bigEndian(byte[] bytes, int offset) {
    long value = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      value = value << 8 | bytes[offset + i] & 0xFF;
    }
    return value;
  }

  /** An ID of 16 bytes as they are. */
  private StreamId rawId() {
    long ms = Long.reverseBytes(input.littleEndian(8));
    return new StreamId(ms, Long.reverseBytes(input.littleEndian(8)));
  }

  private StreamPart node() throws RdbException {
    if (left == 0) {
      state = State.FACTS;
      return facts();
    }
    long at = input.offset();
    input.string();
    if (!input.starved() && input.stringLength != ID_BYTES) {
      throw RdbInput.corrupt(at, "Stream node key entry is not the size of a stream ID");
    }
    byte[] key = input.starved() ? null : input.copyString();
    input.string();
    if (input.starved()) {
      return null;
    }
    left--;
    StreamId id = new StreamId(bigEndian(key, 0), bigEndian(key, Long.BYTES));
    byte[] node = StreamNode.normalized(input.copyString(), id);
    if (node == null) {
      throw RdbException.corrupt("Stream listpack integrity check failed.");
    }
    return StreamNode.live(node, 0) == 0 ? null : new StreamPart.Node(id, node);
  }

  private StreamPart facts() throws RdbException {
    long length = input.length();
    StreamId last = id();
    boolean old = type == StreamType.TYPE_STREAM;
    StreamId first = old ? null : id();
    StreamId maxDeleted = old ? null : id();
    long added = old ? 0 : input.identifier();
    long groupCount = input.length();
    if (input.starved()) {
      return null;
    }
    groups = groupCount;
    entriesAdded = added < 0 ? Long.MAX_VALUE : Math.max(added, length);
    groupsGoOn();
    return old
        ? new StreamPart.OldFacts(length, last)
        : new StreamPart.Facts(length, last, first, maxDeleted, entriesAdded);
  }

  private void groupsGoOn() {
    if (groups > 0) {
      state = State.GROUPS;
    } else {
      state = type < StreamType.TYPE_STREAM_4 ? State.DONE : State.PRODUCERS;
    }
  }

  private StreamPart group() throws RdbException {
    input.string();
    byte[] name = input.starved() ? null : input.copyString();
    StreamId last = id();
    boolean old = type == StreamType.TYPE_STREAM;
    long read = old ? 0 : input.identifier();
    long count = input.length();
    if (input.starved()) {
      return null;
    }
    groups--;
    pending = count;
    state = State.PENDING;
    read = read < 0 ? StreamGroup.UNKNOWN : Math.min(read, entriesAdded);
    return old ? new StreamPart.OldGroup(name, last) : new StreamPart.Group(name, last, read);
  }

  private StreamPart pending() throws RdbException {
    if (pending == 0) {
      long count = input.length();
      if (!input.starved()) {
        consumers = count;
        state = State.CONSUMERS;
      }
      return null;
    }
    StreamId id = rawId();
    long deliveredAtMs = input.littleEndian(8);
    long deliveries = input.identifier();
    if (input.starved()) {
      return null;
    }
    pending--;
    return new StreamPart.Pending(id, deliveredAtMs, deliveries);
  }

  private StreamPart consumer() throws RdbException {
    if (consumers == 0) {
      return consumersEnd();
    }
    input.string();
    byte[] name = input.starved() ? null : input.copyString();
    long seenAtMs = input.littleEndian(8);
    // Older files do not tell the two apart.
    long activeAtMs = type >= StreamType.TYPE_STREAM_3 ? input.littleEndian(8) : seenAtMs;
    long count = input.length();
    if (input.starved()) {
      return null;
    }
    consumers--;
    owned = count;
    state = owned == 0 ? State.CONSUMERS : State.OWNED;
    return new StreamPart.Consumer(name, seenAtMs, activeAtMs);
  }

  private StreamPart consumersEnd() throws RdbException {
    if (type < StreamType.TYPE_STREAM_5) {
      groupsGoOn();
      return new StreamPart.GroupEnd();
    }
    long count = input.length();
    if (!input.starved()) {
      ownerless = count;
      state = State.OWNERLESS;
    }
    return null;
  }

  private StreamPart ownerless() {
    if (ownerless == 0) {
      groupsGoOn();
      return new StreamPart.GroupEnd();
    }
    StreamId id = rawId();
    if (input.starved()) {
      return null;
    }
    ownerless--;
    return new StreamPart.Ownerless(id);
  }

  private StreamPart producers() throws RdbException {
    long seconds = input.length();
    long most = input.length();
    long count = input.length();
    if (!input.starved()) {
      producers = count;
      usesIdmp = count > 0 || seconds != DEFAULT_LIMIT || most != DEFAULT_LIMIT;
      state = producers == 0 ? State.SUMS : State.PRODUCER;
    }
    return null;
  }

  private StreamPart producer() throws RdbException {
    input.string(); // its name
    long count = input.length();
    if (!input.starved()) {
      producers--;
      messages = count;
      messagesGoOn();
    }
    return null;
  }

  private StreamPart message() throws RdbException {
    input.string(); // what the producer calls it
    id();
    if (!input.starved()) {
      messages--;
      messagesGoOn();
    }
    return null;
  }

  private void messagesGoOn() {
    if (messages > 0) {
      state = State.MESSAGES;
    } else {
      state = producers > 0 ? State.PRODUCER : State.SUMS;
    }
  }

  private StreamPart sums() throws RdbException {
    input.length(); // messages in all
    input.length(); // those that came again
    if (!input.starved()) {
      state = State.DONE;
    }
    return null;
  }

  private StreamPart owned() {
    StreamId id = rawId();
    if (input.starved()) {
      return null;
    }
    owned--;
    state = owned == 0 ? State.CONSUMERS : State.OWNED;
    return new StreamPart.Owned(id);
  }
}
