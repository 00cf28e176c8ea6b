package io.vigil.core.forwarding;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.env.Log;
import io.vigil.core.relay.EpochEnd;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.shared.SharedState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * How far each relayed connection has got with its writes, and the output that its relay may not
 * have. Only records of the stream change it, so it always matches the data. It also has what else
 * connections need of earlier primaries: where their epochs ended, and the {@link EvalScripts}.
 *
 * <p>A record is a row of operations, each a code and {@link Fields}. The methods that take a
 * {@link ByteQueue} encode one.
 */
final class ReplyTable implements SharedState.RelayRecords {
  private static final int RESET = 0;
  private static final int RELAY = 1;
  private static final int PROGRESS = 2;
  private static final int TRIM = 3;
  private static final int FORGET = 4;
  private static final int EXPIRE = 5;
  private static final int EPOCH = 6;
  private static final int LOG_OUT = 7;
  private static final int SCRIPT = 8;
  private static final int FLUSH_SCRIPTS = 9;

  /** Begins a {@link ReplyOrder} in the place of a relay's id. */
  private static final char ORDER = '#';

  private static final int ENTRY_BYTES = 240;
  private static final int EPOCHS = 16;
  private static final int SNAPSHOT_RECORD_BYTES = 64 * 1024;

  private final MemoryBudget budget;
  private final Log log;
  private final Map<String, Map<Long, Entry>> relays = new LinkedHashMap<>();
  private final SortedMap<Long, EpochEnd> epochEnds = new TreeMap<>();
  private final EvalScripts scripts = new EvalScripts();
  private final Fields fields = new Fields();
  private final LongSupplier transactionStart;
  private final Runnable epochBegins;
  private long generation;
  private long heapBytes;

  /** How many Pub/Sub messages this node has seen in the stream; see {@link ReplyOrder}. */
  long messages;

  /** One connection, as of its last record. */
  static final class Entry {
    final ByteQueue output = new ByteQueue();
    long done;
    long keepFrom;

    /** Null if the relay has the current one. */
    byte[] state;

    /** Null unless it is a subscriber. */
    ReplyOrder order;

    /** Whom a proxy's client has logged in as, or null. */
    String login;

    /** The output has all messages before this offset of the stream; 0 if that is unknown. */
    long messagesFrom;

    // The values of done and messagesFrom in the first record that had this state.
    private long stateDone;
    private long stateFrom;

    /** An offset from which the state has held, for a relay with answers up to {@code answered}. */
    long stateKnownFrom(long answered) {
      long offset = stateDone > answered ? stateFrom : messagesFrom;
      return offset == 0 ? Long.MAX_VALUE : offset;
    }

    private void forgetOffsets() {
      messagesFrom = 0;
      stateFrom = 0;
    }

    private long heapBytes() {
      return ENTRY_BYTES
          + output.heapBytes()
          + (state == null ? 0 : state.length)
          + (order == null ? 0 : order.heapBytes());
    }
  }

  ReplyTable(MemoryBudget budget, Log log, LongSupplier transactionStart, Runnable epochBegins) {
    this.transactionStart = transactionStart;
    this.epochBegins = epochBegins;
    this.budget = budget;
    this.log = log;
  }

  /** Null if the connection has written nothing. */
  Entry entry(String relay, long channel) {
    Map<Long, Entry> channels = relays.get(relay);
    return channels == null ? null : channels.get(channel);
  }

  boolean has(String relay) {
    return relays.containsKey(relay);
  }

  List<String> relays() {
    return List.copyOf(relays.keySet());
  }

  List<Long> channelsOf(String relay) {
    return has(relay) ? List.copyOf(relays.get(relay).keySet()) : List.of();
  }

  long generation() {
    return generation;
  }

  SortedMap<Long, EpochEnd> epochEnds() {
    return epochEnds;
  }

  Iterable<ByteString> scripts() {
    return scripts.sources();
  }

  /** Of the entries. */
  long heapBytes() {
    return heapBytes;
  }

  long entries() {
    return relays.values().stream().mapToLong(Map::size).sum();
  }

  // ---- operations

  /** The operations that follow concern this relay. */
  static void relay(ByteQueue out, String id) {
    out.number(RELAY).text(id);
  }

  /**
   * Begins a connection's progress; {@link #output} completes it.
   *
   * @param login null to leave it as it is
   */
  static void progress(
      ByteQueue out, long channel, long done, long keepFrom, byte[] state, String login) {
    out.number(PROGRESS).number(channel).number(keepFrom).number(done - keepFrom);
    out.bytes(state).text(login);
  }

  /** The caller appends {@code length} bytes, which start at {@code from} in the output. */
  static void output(ByteQueue out, long acknowledged, long from, long length) {
    out.number(acknowledged).number(from).number(length);
  }

  /** Follows the {@link #output} of a subscriber, and empties {@code order}. */
  static void order(ByteQueue out, String relay, long channel, ReplyOrder order, long messages) {
    ByteQueue marks = new ByteQueue().number(ORDER).number(channel);
    order.moveTo(marks, messages);
    relay(out.number(RELAY).bytes(marks.copy()), relay);
  }

  /** The relay has all that is recorded. */
  static void trim(ByteQueue out, long channel) {
    out.number(TRIM).number(channel);
  }

  static void logOut(ByteQueue out, long channel) {
    out.number(LOG_OUT).number(channel);
  }

  static void forget(ByteQueue out, long channel) {
    out.number(FORGET).number(channel);
  }

  /** Drops the relay without its consent. The new generation lets it notice. */
  static void expire(ByteQueue out, long nextGeneration) {
    out.number(EXPIRE).number(nextGeneration);
  }

  static void script(ByteQueue out, byte[] source) {
    out.number(SCRIPT).bytes(source);
  }

  static void flushScripts(ByteQueue out) {
    out.number(FLUSH_SCRIPTS);
  }

  static void epochEnded(ByteQueue out, long epoch, EpochEnd end) {
    end.encode(out.number(EPOCH).number(epoch));
  }

  @Override
  public void apply(SharedRecord record) {
    byte[] bytes = String.valueOf(record.value()).getBytes(StandardCharsets.ISO_8859_1);
    apply(bytes, 0, bytes.length, record.name().equals(SharedRecord.RELAY));
  }

  /** {@code inStream} is false for the records of a snapshot. */
  void apply(byte[] bytes, int offset, int length, boolean inStream) {
    Fields in = fields.view(bytes, offset, length);
    String relay = "";
    try {
      while (in.remaining() > 0) {
        switch (in.below(Byte.MAX_VALUE)) {
          case RESET -> reset(in.number());
          case RELAY -> relay = relayOrOrder(relay, in.bytes());
          case PROGRESS -> progress(relay, in, inStream ? transactionStart.getAsLong() + 1 : 0);
          case TRIM -> trim(entry(relay, in.number()));
          case LOG_OUT -> logOut(entry(relay, in.number()));
          case SCRIPT -> addScript(in.bytes());
          case FLUSH_SCRIPTS -> flushScripts();
          case FORGET -> forget(relay, in.number());
          case EXPIRE -> expire(relay, in.number());
          case EPOCH -> epochEnded(in.number(), EpochEnd.decode(in), inStream);
          default -> throw new Malformed("an operation is unknown");
        }
      }
    } catch (Malformed malformed) {
      log.warning("Dropping the replies of forwarded commands: " + malformed.getMessage());
      reset(generation + 1); // Relays then treat their outcomes as unknown.
    }
  }

  /** Returns the relay that the next operations concern. */
  private String relayOrOrder(String relay, byte[] bytes) throws Malformed {
    if (bytes.length == 0 || bytes[0] != ORDER) {
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }
    Fields in = new Fields().view(bytes, 1, bytes.length - 1);
    Entry entry = entry(relay, in.number());
    if (entry == null) {
      throw new Malformed("an order has no replies");
    }
    long before = entry.heapBytes();
    entry.order = entry.order == null ? new ReplyOrder() : entry.order;
    entry.order.read(in, messages);
    entry.order.dropBefore(entry.output.start());
    charge(entry.heapBytes() - before);
    return relay;
  }

  private void progress(String relay, Fields in, long messagesFrom) throws Malformed {
    long channel = in.number();
    Entry entry = entry(relay, channel);
    if (entry == null) {
      entry = new Entry();
      relays.computeIfAbsent(relay, absent -> new LinkedHashMap<>()).put(channel, entry);
      charge(entry.heapBytes());
    }
    entry.messagesFrom = messagesFrom;
    long before = entry.heapBytes();
    try {
      entry.keepFrom = in.number();
      entry.done = entry.keepFrom + in.number();
      byte[] state = in.bytesOrNull();
      if (!Arrays.equals(state, entry.state)) {
        entry.stateDone = entry.done;
        entry.stateFrom = messagesFrom;
      }
      entry.state = state;
      String login = in.textOrNull();
      entry.login = login == null ? entry.login : login;
      entry.output.dropTo(in.number());
      long from = in.number();
      if (from != entry.output.end()) {
        entry.output.restartAt(from);
      }
      long length = in.number();
      entry.output.append(in.array(), in.skip(length), (int) length);
    } finally {
      charge(entry.heapBytes() - before);
    }
  }

  private void trim(Entry entry) {
    if (entry != null) {
      long before = entry.heapBytes();
      entry.output.dropTo(entry.output.end());
      entry.output.release();
      if (entry.order != null) {
        entry.order.dropBefore(entry.output.start());
      }
      entry.state = null;
      charge(entry.heapBytes() - before);
    }
  }

  private static void logOut(Entry entry) {
    if (entry != null) {
      entry.login = null;
    }
  }

  private void forget(String relay, long channel) {
    Entry entry = has(relay) ? relays.get(relay).remove(channel) : null;
    if (entry != null) {
      charge(-entry.heapBytes());
      if (relays.get(relay).isEmpty()) {
        relays.remove(relay);
      }
    }
  }

  private void expire(String relay, long nextGeneration) {
    channelsOf(relay).forEach(channel -> forget(relay, channel));
    generation = nextGeneration;
  }

  /** The entries have come from a file, whose offsets are not those of the stream. */
  void forgetMessageOffsets() {
    relays.values().forEach(channels -> channels.values().forEach(Entry::forgetOffsets));
  }

  private void epochEnded(long epoch, EpochEnd end, boolean inStream) {
    if (inStream) {
      epochBegins.run();
    }
    epochEnds.put(epoch, end);
    if (epochEnds.size() > EPOCHS) {
      epochEnds.remove(epochEnds.firstKey());
    }
  }

  private void addScript(byte[] source) {
    long before = scripts.bytes();
    scripts.add(ByteString.wrap(source));
    budget.charge(scripts.bytes() - before);
  }

  private void flushScripts() {
    budget.charge(-scripts.bytes());
    scripts.clear();
  }

  private void reset(long nextGeneration) {
    flushScripts();
    relays.clear();
    epochEnds.clear();
    generation = nextGeneration;
    charge(-heapBytes);
  }

  @Override
  public void clear() {
    reset(0);
  }

  private void charge(long bytes) {
    heapBytes += bytes;
    budget.charge(bytes);
  }

  @Override
  public List<SharedRecord> records() {
    List<SharedRecord> records = new ArrayList<>();
    ByteQueue out = new ByteQueue().number(RESET).number(generation);
    epochEnds.forEach((epoch, end) -> epochEnded(out, epoch, end));
    scripts.sources().forEach(source -> script(out, source.array()));
    relays.forEach(
        (relay, channels) -> {
          relay(out, relay);
          channels.forEach(
              (channel, entry) -> {
                if (out.size() >= SNAPSHOT_RECORD_BYTES) {
                  moveTo(records, out);
                  relay(out, relay);
                }
                progress(out, channel, entry.done, entry.keepFrom, entry.state, entry.login);
                output(out, 0, entry.output.start(), entry.output.size());
                out.append(entry.output, entry.output.start());
              });
        });
    moveTo(records, out);
    return records;
  }

  private static void moveTo(List<SharedRecord> records, ByteQueue out) {
    String value = new String(out.copy(), StandardCharsets.ISO_8859_1);
    records.add(new SharedRecord(SharedRecord.RELAY + ":" + records.size(), value));
    out.restartAt(0);
  }
}
