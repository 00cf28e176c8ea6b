package io.vigil.core.type.stream;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.SipHash;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Structure;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The messages that producers have added to a stream lately, so that one that is sent again is not
 * added again. Replicas and files get them as {@link io.vigil.core.rdb.ValueNote}s of big-endian
 * longs:
 *
 * <pre>
 *   seconds, most, added, repeated, [producer: 2, message: 2, ID of the entry: 2] ...
 * </pre>
 */
public final class StreamProducers {
  private static final int PRODUCER_BYTES = 160;
  private static final int HEAD_BYTES = 4 * Long.BYTES;
  private static final int MESSAGE_BYTES = 6 * Long.BYTES;
  private static final int MESSAGES_PER_NOTE = 256;
  private static final SipHash ONE = new SipHash(1, 2);
  private static final SipHash OTHER = new SipHash(3, 4);

  /**
   * So many producers of a stream are known, the last ones: some 20 MB. Else clients that take a
   * new name for each message would fill the memory.
   */
  static final int MOST_PRODUCERS = 100_000;

  static final int MOST_SECONDS = 86_400;
  static final int MOST_MESSAGES = 10_000;

  /** Whoever added a message last comes last. */
  private final Map<Mark, Sent> producers = new LinkedHashMap<>();

  private final Structure owner;
  private long seconds;
  private long most;
  private long added;
  private long repeated;

  StreamProducers(Structure owner) {
    Settings settings = owner.contents.keyspace.config();
    this.owner = owner;
    owner.chargeObjects(PRODUCER_BYTES);
    this.seconds = settings.streamIdmpSeconds.get();
    this.most = settings.streamIdmpMost.get();
  }

  /**
   * What stands for a text: 128 bits of it, so that a long name takes no more memory than a short
   * one.
   */
  private record Mark(long one, long other) implements Comparable<Mark> {
    static Mark of(Arguments words, int index) {
      return new Mark(hash(ONE, words, index), hash(OTHER, words, index));
    }

    /** A table finds its way among marks of one hash code by their order. */
    @Override
    public int compareTo(Mark that) {
      int order = Long.compare(one, that.one);
      return order != 0 ? order : Long.compare(other, that.other);
    }
  }

  /** A message of a producer. */
  public static final class Message {
    private final Mark producer;
    private final Mark mark;

    private Message(Mark producer, Mark mark) {
      this.producer = producer;
      this.mark = mark;
    }

    /** A message with a name. */
    public static Message named(Arguments words, int producer, int name) {
      return new Message(Mark.of(words, producer), Mark.of(words, name));
    }

    /** A message that is known by its fields and values, from {@code first} on, in any order. */
    public static Message ofContent(Arguments words, int producer, int first) {
      long one = 0;
      long other = 0;
      for (int i = first; i < words.count(); i += 2) {
        Mark field = Mark.of(words, i);
        one += hash(new SipHash(field.one, field.other), words, i + 1);
        other += hash(new SipHash(field.other, field.one), words, i + 1);
      }
      return new Message(Mark.of(words, producer), new Mark(one, other));
    }
  }

  private static long hash(SipHash hash, Arguments words, int index) {
    return hash.hash(words.array(index), words.offset(index), words.length(index));
  }

  /** What one producer has sent: [one, other, ID of the entry: 2] ..., the oldest first. */
  private static final class Sent {
    private static final int STEP = 4;

    private long[] messages = new long[STEP];
    private int start;
    private int end;

    long objectBytes() {
      return PRODUCER_BYTES + (long) Long.BYTES * messages.length;
    }

    int count() {
      return (end - start) / STEP;
    }

    StreamId find(Mark message) {
      for (int at = end - STEP; at >= start; at -= STEP) {
        if (messages[at] == message.one && messages[at + 1] == message.other) {
          return new StreamId(messages[at + 2], messages[at + 3]);
        }
      }
      return null;
    }

    void add(Mark message, StreamId id) {
      if (end == messages.length) {
        int used = end - start;
        // Always a new array, since a snapshot may share the old one.
        long[] roomy = new long[Math.max(2 * used, STEP)];
        System.arraycopy(messages, start, roomy, 0, used);
        messages = roomy;
        start = 0;
        end = used;
      }
      messages[end] = message.one;
      messages[end + 1] = message.other;
      messages[end + 2] = id.ms();
      messages[end + 3] = id.seq();
      end += STEP;
    }

    void forgetOldest() {
      start += STEP;
    }

    /** Forgets what was added up to a moment; true if nothing is left. */
    boolean forget(long untilMs) {
      while (start < end && Long.compareUnsigned(messages[start + 2], untilMs) <= 0) {
        forgetOldest();
      }
      return start == end;
    }

    Sent share() {
      Sent view = new Sent();
      view.messages = messages;
      view.start = start;
      view.end = end;
      return view;
    }

    Sent copy() {
      Sent copy = new Sent();
      copy.messages = Arrays.copyOfRange(messages, start, Math.max(end, start + STEP));
      copy.end = end - start;
      return copy;
    }
  }

  // ---- Messages ----

  /** The ID that a message has got, or null if it is not known, or no longer. */
  public StreamId find(Message message, long nowMs) {
    Sent sent = producers.get(message.producer);
    return sent == null || sent.forget(untilMs(nowMs)) ? null : sent.find(message.mark);
  }

  private long untilMs(long nowMs) {
    return Math.max(0, nowMs - 1000 * seconds);
  }

  /** Remembers a message that is not known. */
  public void add(Message message, StreamId id, long nowMs) {
    Sent sent = producers.remove(message.producer);
    long bytesBefore = sent == null ? 0 : sent.objectBytes();
    if (sent == null) {
      sent = new Sent();
    } else if (sent.count() >= most) {
      sent.forgetOldest();
    }
    sent.add(message.mark, id);
    producers.put(message.producer, sent);
    added++;
    owner.chargeObjects(sent.objectBytes() - bytesBefore);
    Iterator<Sent> longestSilent = producers.values().iterator();
    while (longestSilent.hasNext() && release(longestSilent.next(), nowMs)) {
      longestSilent.remove();
    }
  }

  /** True if the producer is to be forgotten, whose memory then no longer counts. */
  private boolean release(Sent sent, long nowMs) {
    boolean gone = sent.forget(untilMs(nowMs)) || producers.size() > MOST_PRODUCERS;
    owner.chargeObjects(gone ? -sent.objectBytes() : 0);
    return gone;
  }

  /** Counts a message that was sent again. */
  public void countRepeated() {
    repeated++;
  }

  /** Sets for how long and how many messages of each producer are known; a change forgets all. */
  public void limit(long newSeconds, long newMost) {
    if (newSeconds != seconds || newMost != most) {
      seconds = newSeconds;
      most = newMost;
      owner.chargeObjects(-objectBytes());
      producers.clear();
    }
  }

  // ---- Notes ----

  /** The note with the limits and counters. */
  byte[] note() {
    return ByteBuffer.allocate(HEAD_BYTES)
        .putLong(seconds)
        .putLong(most)
        .putLong(added)
        .putLong(repeated)
        .array();
  }

  /** The note for a message that has just been added. */
  byte[] note(Message message, StreamId id) {
    ByteBuffer note = ByteBuffer.allocate(HEAD_BYTES + MESSAGE_BYTES).put(note());
    note.putLong(message.producer.one).putLong(message.producer.other);
    note.putLong(message.mark.one).putLong(message.mark.other);
    return note.putLong(id.ms()).putLong(id.seq()).array();
  }

  static boolean isNote(byte[] content) {
    ByteBuffer note = ByteBuffer.wrap(content);
    return content.length % MESSAGE_BYTES == HEAD_BYTES
        && content.length <= HEAD_BYTES + MESSAGES_PER_NOTE * MESSAGE_BYTES
        && note.getLong(0) > 0
        && note.getLong(0) <= MOST_SECONDS
        && note.getLong(Long.BYTES) > 0
        && note.getLong(Long.BYTES) <= MOST_MESSAGES;
  }

  void apply(byte[] content, long nowMs) {
    ByteBuffer note = ByteBuffer.wrap(content);
    limit(note.getLong(), note.getLong());
    long addedInAll = note.getLong();
    repeated = note.getLong();
    while (note.hasRemaining()) {
      Mark producer = new Mark(note.getLong(), note.getLong());
      Mark mark = new Mark(note.getLong(), note.getLong());
      add(new Message(producer, mark), new StreamId(note.getLong(), note.getLong()), nowMs);
    }
    added = addedInAll;
  }

  List<byte[]> notes() {
    List<byte[]> notes = new ArrayList<>();
    Image image = image();
    while (image.tell(notes::add)) {}
    return notes;
  }

  Image image() {
    return new Image(this);
  }

  /** All that was known at one moment, on its way into a snapshot. No message is copied for it. */
  static final class Image {
    private final byte[] head;
    private final Deque<Map.Entry<Mark, Sent>> left = new ArrayDeque<>();
    private boolean begun;

    private Image(StreamProducers source) {
      head = source.note();
      source.producers.forEach((producer, sent) -> left.add(Map.entry(producer, sent.share())));
    }

    /** Emits the next note; false if there was none left. */
    boolean tell(Consumer<byte[]> out) {
      if (begun && left.isEmpty()) {
        return false;
      }
      begun = true;
      ByteBuffer note =
          ByteBuffer.allocate(HEAD_BYTES + MESSAGES_PER_NOTE * MESSAGE_BYTES).put(head);
      while (note.hasRemaining() && !left.isEmpty()) {
        Mark producer = left.element().getKey();
        Sent sent = left.element().getValue();
        if (sent.count() == 0) {
          left.remove();
          continue;
        }
        note.putLong(producer.one).putLong(producer.other);
        for (int i = 0; i < Sent.STEP; i++) {
          note.putLong(sent.messages[sent.start + i]);
        }
        sent.forgetOldest();
      }
      out.accept(Arrays.copyOf(note.array(), note.position()));
      return true;
    }
  }

  // ---- Facts ----

  /** For how many seconds a message is known. */
  public long seconds() {
    return seconds;
  }

  /** How many messages of each producer are known. */
  public long most() {
    return most;
  }

  /** How many messages were ever added. */
  public long added() {
    return added;
  }

  /** How many were sent again. */
  public long repeated() {
    return repeated;
  }

  /** Forgets all that is no longer to be known, so that the counts are right. */
  public void forget(long nowMs) {
    producers.values().removeIf(sent -> release(sent, nowMs));
  }

  /** Number of producers of whom messages are known. */
  public int producerCount() {
    return producers.size();
  }

  /** Number of messages that are known. */
  public long messageCount() {
    return producers.values().stream().mapToLong(Sent::count).sum();
  }

  private long objectBytes() {
    return producers.values().stream().mapToLong(Sent::objectBytes).sum();
  }

  StreamProducers copyTo(Structure other) {
    StreamProducers copy = new StreamProducers(other);
    copy.limit(seconds, most);
    copy.added = added;
    copy.repeated = repeated;
    producers.forEach((name, sent) -> copy.producers.put(name, sent.copy()));
    other.chargeObjects(copy.objectBytes());
    return copy;
  }
}
