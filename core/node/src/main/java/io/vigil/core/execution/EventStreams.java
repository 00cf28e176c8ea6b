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
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Turns key events into stream entries, as {@code vigil-event-stream} asks.
 *
 * <p>An event occurs in the middle of a change, where no other key may be touched. So its entry
 * waits until {@link Propagation} sends out the cause, and joins the same transaction. Replicas and
 * loads make no entries, because they receive the primary's.
 */
public final class EventStreams {
  private static final byte[] XADD = Latin1.bytes("XADD");
  private static final byte[] EVENT = Latin1.bytes("event");
  private static final byte[] KEY = Latin1.bytes("key");
  private static final byte[] DB = Latin1.bytes("db");
  private static final byte[] USER = Latin1.bytes("user");
  private static final byte[] CLIENT = Latin1.bytes("client");
  private static final byte[] FIELD = Latin1.bytes("field");

  /** The objects of an entry that waits. */
  private static final int ENTRY_BYTES = 256;

  private static final long WARNING_INTERVAL_MS = 60_000;

  private final Services services;
  private final Keyspace keyspace;
  private final Database home;
  private final Propagation propagation;
  private final LoadState loading;
  private final EventStore store;
  private final MemoryBudget budget;
  private final Runnable writer = this::write;
  private final List<Entry> pending = new ArrayList<>();

  /** The values that have been removed since the last event. */
  private final List<RemovedValue> removed = new ArrayList<>();

  private final List<byte[]> words = new ArrayList<>();
  private List<Target> targets = List.of();
  private BiConsumer<byte[], Boolean> onChange;
  private Runnable serveBlocked;
  private boolean isServeScheduled;
  private long nextWarningMs = Long.MIN_VALUE;

  /** A stream with its lines. */
  private record Target(ByteString name, long maxLength, List<EventRules.Line> lines) {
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

  private record Entry(Target target, byte[][] xadd, long bytes) {}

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
    return rules.isSet();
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
      countUnread(key, store.unread(record));
      return;
    }
    for (Target target : targets) {
      EventRules.Line line = target.lineFor(event, key, 0, key.length);
      if (line != null && line.values()) {
        RemovedValue value =
            fieldValue == null
                ? RemovedValue.ofKey(database, record, budget)
                : RemovedValue.ofField(fieldValue, budget);
        budget.charge(value.heapBytes());
        removed.add(value);
        return;
      }
    }
  }

  /** Database 0 is about to be emptied. */
  void flushing() {
    for (Target target : targets) {
      long record = home.peekStored(target.name.array(), 0, target.name.length());
      if (record != 0 && makesEntries()) {
        countUnread(target.name.array(), store.unread(record));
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
        RemovedValue value = hasValues ? removed.get(removed.size() - count + j) : null;
        note(targets.get(i), event, fields == null ? null : fields.get(j), value);
      }
    }
    if (!removed.isEmpty()) {
      removed.forEach(value -> budget.charge(-value.heapBytes()));
      removed.clear();
    }
  }

  private void note(Target target, Event event, byte[] field, RemovedValue value) {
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
    long bytes = ENTRY_BYTES + event.key.length + (field == null ? 0 : field.length);
    bytes += value == null ? 0 : value.heapBytes();
    pending.add(new Entry(target, words.toArray(new byte[0][]), bytes));
    words.clear();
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
    keyspace.setExpiryMode(mode);
    if (keyspace.blockedKeys().hasReady() && services.tracking().current() == null) {
      serveSoon();
    }
  }

  private void write(Entry entry) {
    byte[] name = entry.target.name.array();
    long record = home.lookupWrite(name, 0, name.length);
    String obstacle = record == 0 ? null : store.obstacle(record);
    if (obstacle == null && record != 0 && !keyspace.canTakeEvent(entry.bytes)) {
      store.shrink(record, name);
      onChange.accept(name, false);
      record = home.peekStored(name, 0, name.length);
    }
    if (obstacle == null && !keyspace.canTakeEvent(entry.bytes)) {
      obstacle = "the heap is full";
    }
    if (obstacle != null) {
      keyspace.stats().eventsDropped++;
      warn(name, "can take no events: " + obstacle);
      return;
    }
    record = store.append(record, entry.xadd);
    countUnread(name, store.trim(record, name, entry.target.maxLength));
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

  private void countUnread(byte[] stream, long entries) {
    if (entries > 0) {
      keyspace.stats().eventsRemovedUnread += entries;
      warn(stream, "has lost entries that a consumer group had not read");
    }
  }

  private void warn(byte[] stream, String problem) {
    long nowMs = services.clock().monotonicMs();
    if (nowMs >= nextWarningMs) {
      nextWarningMs = nowMs + WARNING_INTERVAL_MS;
      String name = services.log().userData(Quote.of(stream));
      services.log().warning("The event stream " + name + " " + problem + ".");
    }
  }
}
