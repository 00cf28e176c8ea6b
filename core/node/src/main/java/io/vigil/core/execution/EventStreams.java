package io.vigil.core.execution;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.Quote;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.EventRules;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.propagation.EventStore;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Turns key events into stream entries, as {@code vigil-event-stream} asks.
 *
 * <p>An event occurs in the middle of a change, where no other key may be touched. So its entry
 * waits until {@link Propagation} sends out the cause, and joins the same transaction. Replicas and
 * loads make no entries, because they receive the primary's.
 *
 * <p>Changes of event streams make no entries, and an entry needs no right of the writer. Entries
 * may exceed {@code maxmemory}: writes leave 8 to 32 MiB of the heap for them, and eviction takes
 * none that a group has yet to acknowledge. A stream without groups that fills this room loses its
 * older half.
 *
 * <p>A key that expires while the server is down gets its entry after the start. Shards and
 * clusters have no event streams, because a key and the stream could be on different nodes.
 */
public final class EventStreams {
  private static final byte[] XADD = Latin1.bytes("XADD");
  private static final byte[] EVENT = Latin1.bytes("event");
  private static final byte[] KEY = Latin1.bytes("key");
  private static final byte[] DB = Latin1.bytes("db");
  private static final byte[] USER = Latin1.bytes("user");
  private static final byte[] CLIENT = Latin1.bytes("client");
  private static final byte[] FIELD = Latin1.bytes("field");

  private static final long WARNING_INTERVAL_MS = 60_000;

  private final Services services;
  private final Keyspace keyspace;
  private final Database home;
  private final Propagation propagation;
  private final LoadState loading;
  private final EventStore store;
  private final MemoryBudget budget;
  private final EntryPrices prices;
  private final Runnable writer = this::write;
  private final List<Entry> pending = new ArrayList<>();

  /** The values that have been removed since the last event. */
  private final List<RemovedValue> removed = new ArrayList<>();

  private final List<byte[]> words = new ArrayList<>();
  private List<Target> targets = List.of();
  private BiConsumer<byte[], Boolean> onChange;
  private Runnable serveBlocked;
  private boolean isServeScheduled;

  /** By the problem that the warning names. */
  private final Map<String, Long> nextWarningMs = new HashMap<>();

  /** What is charged to the budget for {@link #pending}. */
  private long pendingBytes;

  /** The same for {@link #removed}, and for the entries of the fields that are about to expire. */
  private long announcedBytes;

  /** A stream with its lines. */
  record Target(ByteString name, long maxLength, List<EventRules.Line> lines) {
    /** A line that wants the event, if possible one with values; or null. */
    EventRules.Line lineFor(String event, byte[] key, int offset, int length) {
      EventRules.Line found = null;
      for (int i = 0; i < lines.size(); i++) {
        EventRules.Line line = lines.get(i);
        if ((found == null || line.values())
            && line.selects(event)
            && line.matches(key, offset, length)) {
          found = line;
        }
      }
      return found;
    }
  }

  private record Entry(Target target, byte[][] xadd, long dataBytes, long bytes) {}

  /** An event on a key; {@code client} is null unless it is what a command has asked for. */
  private record Event(String name, int database, byte[] key, Session client) {}

  public EventStreams(
      Services services,
      Keyspace keyspace,
      Propagation propagation,
      LoadState loading,
      EventStore store) {
    this.services = services;
    this.keyspace = keyspace;
    this.home = keyspace.database(0);
    this.propagation = propagation;
    this.loading = loading;
    this.store = store;
    this.budget = services.sessions().budget();
    this.prices = new EntryPrices(keyspace, propagation, budget);
  }

  /** Binds who hears that a stream has changed, and whether it grew, and who serves consumers. */
  public void bind(BiConsumer<byte[], Boolean> changed, Runnable serve) {
    onChange = changed;
    serveBlocked = serve;
  }

  /** Follows the directive; returns whether it has any line. */
  public boolean refresh() {
    EventRules rules = keyspace.config().vigilEventStream;
    targets =
        rules.streams().stream()
            .map(
                name ->
                    new Target(
                        name,
                        rules.maxLength(name),
                        rules.get().stream().filter(line -> line.stream().equals(name)).toList()))
            .toList();
    prices.follow(targets);
    return rules.isSet();
  }

  public EntryPrices prices() {
    return prices;
  }

  /** Why a client may not set the directive's new value, or null. Replicas and loads take any. */
  public String objection() {
    if (services.tracking().current() == null || !makesEntries()) {
      return null;
    }
    for (ByteString name : keyspace.config().vigilEventStream.streams()) {
      long record = home.peek(name.array(), 0, name.length());
      if (record != 0 && store.obstacle(record) != null) {
        return "The stream "
            + Quote.of(name.array())
            + " can take no events: "
            + store.obstacle(record)
            + ". Choose another name.";
      }
    }
    return null;
  }

  /** False for changes that have happened elsewhere first, and bring their entries along. */
  private boolean makesEntries() {
    Session client = services.tracking().current();
    boolean replays =
        client != null
            && (client.origin().mustObey()
                || (client.isImportSource() && keyspace.expiryMode() == ExpiryMode.KEEP));
    return propagation.isPrimary() && !loading.isActive() && !replays;
  }

  private boolean isStream(int database, byte[] key, int offset, int length) {
    return database == 0 && keyspace.settings().isEventStream(key, offset, length);
  }

  // ---- before and after a change

  /** A key is about to be removed, or the field with {@code fieldValue} if that is not null. */
  void removing(Database database, long record, String event, Item fieldValue) {
    if (!makesEntries()) {
      return;
    }
    byte[] key = database.key(record);
    if (isStream(database.index(), key, 0, key.length)) {
      countLost(key, store.unacknowledged(record));
      return;
    }
    boolean wantsValue = false;
    long bytes = 0;
    for (int i = 0; event != null && i < targets.size(); i++) {
      EventRules.Line line = targets.get(i).lineFor(event, key, 0, key.length);
      wantsValue |= line != null && line.values();
      bytes += line == null || fieldValue == null ? 0 : prices.ofEntry(targets.get(i), key.length);
    }
    if (wantsValue) {
      // Values stop at half of the room, because the command's further entries need the rest.
      long room = budget.availableBytes() - pendingBytes - announcedBytes;
      RemovedValue value =
          fieldValue == null
              ? RemovedValue.ofKey(database, record, room)
              : RemovedValue.ofField(fieldValue, room);
      bytes += value.heapBytes();
      removed.add(value);
    }
    announcedBytes += bytes;
    budget.charge(bytes);
  }

  /** Database 0 is about to be emptied. */
  void flushing() {
    for (Target target : targets) {
      long record = home.peekStored(target.name.array(), 0, target.name.length());
      if (record != 0) {
        countLost(target.name.array(), store.unacknowledged(record));
      }
    }
  }

  /**
   * Notes the entries of an event.
   *
   * @param requested false if the server has acted by itself, even during a client's command
   * @param fields the expired ones of a hash, each of which gets an entry; or null
   */
  void event(
      String name,
      int database,
      byte[] key,
      int offset,
      int length,
      boolean requested,
      List<byte[]> fields) {
    budget.charge(-announcedBytes);
    announcedBytes = 0;
    Event event = null;
    for (int i = 0; i < targets.size(); i++) {
      EventRules.Line line = targets.get(i).lineFor(name, key, offset, length);
      if (line == null || !makesEntries() || isStream(database, key, offset, length)) {
        continue;
      }
      if (event == null) {
        Session client = requested ? services.tracking().current() : null;
        event = new Event(name, database, Arrays.copyOfRange(key, offset, offset + length), client);
      }
      int count = fields == null ? 1 : fields.size();
      boolean hasValues =
          line.values()
              && removed.size() >= count
              && (fields != null || name.equals("del") || name.equals("expired"));
      for (int j = 0; j < count; j++) {
        RemovedValue none = line.values() && name.equals("del") ? RemovedValue.EMPTY : null;
        RemovedValue value = hasValues ? removed.get(removed.size() - count + j) : none;
        note(targets.get(i), event, fields == null ? null : fields.get(j), value);
      }
    }
    removed.clear();
  }

  private void note(Target target, Event event, byte[] field, RemovedValue value) {
    long nameBytes = event.key.length + (field == null ? 0L : field.length);
    long valueBytes = value == null ? 0 : value.heapBytes();
    long bytes = prices.ofEntry(target, nameBytes) + valueBytes;
    if (pendingBytes + bytes > budget.floorBytes() && bytes > budget.freeBytes()) {
      drop(target.name.array(), "the buffers are full"); // Neither admitted nor divisible.
      return;
    }
    add(XADD, target.name.array());
    words.add(null);
    add(EVENT, Latin1.bytes(event.name));
    add(KEY, event.key);
    add(DB, Numbers.longBytes(event.database));
    if (event.client != null) {
      add(USER, Latin1.bytes(event.client.identity().name()));
      add(CLIENT, Latin1.bytes(Sessions.shownAddress(event.client.connection())));
    }
    if (field != null) {
      add(FIELD, field);
    }
    if (value != null) {
      value.addTo(words);
    }
    pending.add(new Entry(target, words.toArray(new byte[0][]), nameBytes + valueBytes, bytes));
    words.clear();
    pendingBytes += bytes;
    budget.charge(bytes);
    propagation.beforeFlush(writer);
  }

  private void add(byte[] name, byte[] value) {
    words.add(name);
    words.add(value);
  }

  boolean hasPending() {
    return !pending.isEmpty();
  }

  /** Between commands a step stays small; a command may fill a third of the free buffers. */
  boolean isStepFull(boolean alone) {
    long room = budget.availableBytes() / 2;
    return pendingBytes + announcedBytes >= (alone ? Math.min(room, budget.floorBytes() / 2) : room)
        && propagation.isPrimary();
  }

  // ---- making room

  /** The name of a stream that {@link EventStore#hasSpare}, or null. */
  public byte[] streamWithSpare() {
    for (int i = 0; i < targets.size() && propagation.isPrimary() && !loading.isActive(); i++) {
      long record = recordOf(targets.get(i));
      if (record != 0 && store.hasSpare(record)) {
        return targets.get(i).name.array();
      }
    }
    return null;
  }

  void removeSpare(byte[] name) {
    store.removeSpare(home.lookupWrite(name, 0, name.length), name);
    onChange.accept(name, false);
  }

  /** The memory that the entries of all streams take. */
  public long storedBytes() {
    long bytes = 0;
    for (Target target : targets) {
      long record = recordOf(target);
      bytes += record == 0 ? 0 : store.bytes(record);
    }
    return bytes;
  }

  /** Memory is short: names a stream that holds over {@code bytes} and cannot give them up. */
  public void warnOfBacklog(long bytes) {
    for (Target target : targets) {
      long record = recordOf(target);
      if (record != 0
          && store.bytes(record) > bytes
          && !store.hasSpare(record)
          && store.unacknowledged(record) > 0) {
        warn(
            target.name.array(),
            "fills the memory with entries that a consumer group has not acknowledged, so keys may"
                + " be evicted or writes refused");
      }
    }
  }

  private long recordOf(Target target) {
    return home.peek(target.name.array(), 0, target.name.length());
  }

  // ---- writing

  private void write() {
    // Between commands, the mode is that of the last one, and could hide a stream with a TTL.
    ExpiryMode mode = keyspace.expiryMode();
    keyspace.setExpiryMode(ExpiryMode.DELETE);
    for (int i = 0; i < pending.size(); i++) {
      Entry entry = pending.set(i, null);
      budget.charge(-entry.bytes);
      write(entry);
    }
    pending.clear();
    pendingBytes = 0;
    keyspace.setExpiryMode(mode);
    if (keyspace.blockedKeys().hasReady() && services.tracking().current() == null) {
      serveSoon();
    }
  }

  private void write(Entry entry) {
    byte[] name = entry.target.name.array();
    long record = home.lookupWrite(name, 0, name.length);
    String obstacle = record == 0 ? null : store.obstacle(record);
    if (obstacle == null && record != 0 && !keyspace.canTakeEvent(entry.dataBytes)) {
      store.shrink(record, name);
      onChange.accept(name, false);
      record = home.peekStored(name, 0, name.length);
    }
    if (obstacle == null && !keyspace.canTakeEvent(entry.dataBytes)) {
      obstacle = "the heap is full";
    }
    if (obstacle != null) {
      drop(name, obstacle);
      return;
    }
    record = store.append(record, entry.xadd);
    countLost(name, store.trim(record, name, entry.target.maxLength));
    keyspace.stats().eventsWritten++;
    onChange.accept(name, true);
  }

  /** The end of a command serves blocked clients, but that of an eviction or migration does not. */
  private void serveSoon() {
    if (!isServeScheduled) {
      isServeScheduled = true;
      services
          .env()
          .timers()
          .schedule(
              0,
              () -> {
                isServeScheduled = false;
                serveBlocked.run();
              });
    }
  }

  private void drop(byte[] stream, String obstacle) {
    keyspace.stats().eventsDropped++;
    warn(stream, "can take no events: " + obstacle);
  }

  void countLost(byte[] stream, long entries) {
    if (entries > 0 && makesEntries()) {
      keyspace.stats().eventsRemovedUnread += entries;
      warn(stream, "has lost entries that a consumer group had not read or acknowledged");
    }
  }

  private void warn(byte[] stream, String problem) {
    long nowMs = services.clock().monotonicMs();
    if (nowMs >= nextWarningMs.getOrDefault(problem, Long.MIN_VALUE)) {
      nextWarningMs.put(problem, nowMs + WARNING_INTERVAL_MS);
      String name = services.log().userData(Quote.of(stream));
      services.log().warning("The event stream " + name + " " + problem + ".");
    }
  }
}
