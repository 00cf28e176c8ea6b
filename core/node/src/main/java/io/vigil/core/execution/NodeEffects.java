package io.vigil.core.execution;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.EffectSink;
import io.vigil.core.command.data.Recipients;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Effects;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.KeyspaceEvents;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.reply.ReplyGate;
import io.vigil.core.session.Session;
import io.vigil.core.session.Watches;
import io.vigil.core.tracking.Tracking;
import java.util.Arrays;
import java.util.List;
import java.util.function.ObjLongConsumer;

/** Takes the effects of commands to where they belong. */
public final class NodeEffects implements EffectSink, Effects {
  private static final byte[] HDEL = ByteString.of("HDEL").array();

  private final Watches watches;
  private final Tracking tracking;
  private final KeyspaceEvents events;
  private final Propagation propagation;
  private final Keyspace keyspace;
  private final LocalDeadlines localDeadlines;
  private boolean lazyExpiry;
  private boolean lazyEviction;
  private boolean alone;
  private ReplyGate gate;
  private ObjLongConsumer<DataInvocation> served = (invocation, nanos) -> {};
  private Persistence persistence;

  /** Null unless {@code vigil-event-stream} is set. */
  private EventStreams streams;

  /** Removals without a command have made entries, and their scope at the gate is still open. */
  private boolean hasOpenRemovals;

  /** The open unit has run FLUSHALL, whose save waits for the unit's other writes. */
  private boolean unitHasFlushed;

  public NodeEffects(
      Watches watches,
      Tracking tracking,
      KeyspaceEvents events,
      Propagation propagation,
      Keyspace keyspace) {
    this.watches = watches;
    this.tracking = tracking;
    this.events = events;
    this.propagation = propagation;
    this.keyspace = keyspace;
    this.localDeadlines = new LocalDeadlines(keyspace);
  }

  /** What clients of a writable replica made that has a deadline. */
  public LocalDeadlines localDeadlines() {
    return localDeadlines;
  }

  /** Chooses what is propagated for an expired key: UNLINK rather than DEL. */
  public void lazyExpiry(boolean value) {
    lazyExpiry = value;
  }

  /** Chooses what is propagated for an evicted key: UNLINK rather than DEL. */
  public void lazyEviction(boolean value) {
    lazyEviction = value;
  }

  /** Says that no command runs: each effect is a unit of its own. */
  public void alone(boolean value) {
    completeRemovals();
    alone = value;
  }

  public void streams(EventStreams value) {
    streams = value;
  }

  /** Null unless {@code vigil-event-stream} is set. */
  public EventStreams streams() {
    return streams;
  }

  /** Frees some entries of an event stream that nobody needs; false if there are none. */
  public boolean removeSpareEntries() {
    byte[] name = streams == null ? null : streams.streamWithSpare();
    if (name != null) {
      gate.beginRemoval(name, 0, name.length);
      streams.removeSpare(name);
      propagation.flushOutsideUnit();
      gate.end();
    }
    return name != null;
  }

  /** Sends out the removals that wait for their entries. Call where no record is in use. */
  public void completeRemovals() {
    if (hasOpenRemovals) {
      propagation.flushOutsideUnit();
      hasOpenRemovals = false;
      gate.end();
    }
  }

  /** An event stream has changed. No command names it, so its readers must be made to wait. */
  public void eventStreamChanged(byte[] key, boolean grew) {
    gate.beginRemoval(key, 0, key.length);
    invalidate(0, key);
    if (grew) {
      events.event(NotifyClass.STREAM, "xadd", 0, key, 0, key.length);
    }
    persistence.state().changes++;
    gate.end();
  }

  @Override
  public void removing(Database database, long record, String event, Item fieldValue) {
    if (streams != null) {
      streams.removing(database, record, event, fieldValue);
    }
  }

  @Override
  public void entriesLost(byte[] key, long entries) {
    if (streams != null) {
      streams.countLost(key, entries);
    }
  }

  @Override
  public boolean isStepFull() {
    return streams != null && streams.isStepFull(alone);
  }

  @Override
  public void modified(int database, byte[] key, int offset, int length) {
    changed(database, key, offset, length);
    if (!tracking.isIdle()) {
      tracking.modified(key, offset, length);
    }
  }

  @Override
  public void expiryChanged(int database, byte[] key, int offset, int length) {
    if (database == 0 && keyspace.hasIndexes()) {
      keyspace.indexes().expiryChanged(key, offset, length);
    }
    localDeadlines.written(database, key, offset, length);
    touched(database, key, offset, length);
  }

  @Override
  public void touched(int database, byte[] key, int offset, int length) {
    watches.touch(database, key, offset, length, this);
    if (!tracking.isIdle()) {
      tracking.modified(key, offset, length);
    }
  }

  private void changed(int database, byte[] key, int offset, int length) {
    if (keyspace.usesIndexes) {
      keyspace.reindex(database, key, offset, length);
    }
    localDeadlines.written(database, key, offset, length);
    if (!watches.isEmpty()) {
      watches.touch(database, key, offset, length, this);
    }
  }

  @Override
  public void modifiedDatabase(int database, int replacement) {
    watches.touchDatabase(database, replacement, this);
  }

  @Override
  public void flushing(int database) {
    if (streams != null && database == 0) {
      streams.flushing();
    }
  }

  @Override
  public void allKeysChanged() {
    tracking.allChanged();
  }

  /** A full sync replaces the dataset, which invalidates every watched and tracked key. */
  public void dataReplaced() {
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      modifiedDatabase(i, -1);
    }
    allKeysChanged();
  }

  @Override
  public void event(
      NotifyClass type, String event, int database, byte[] key, int offset, int length) {
    events.event(type, event, database, key, offset, length);
    if (streams != null && type != NotifyClass.KEY_MISS) {
      boolean requested = type != NotifyClass.EXPIRED && type != NotifyClass.EVICTED;
      streams.event(event, database, key, offset, length, requested, null);
    }
  }

  /** An event that the expiry of fields has caused, and not a client. */
  private void fieldEvent(
      NotifyClass type, String event, int database, byte[] key, List<byte[]> fields) {
    events.event(type, event, database, key, 0, key.length);
    if (streams != null) {
      streams.event(event, database, key, 0, key.length, false, fields);
    }
  }

  @Override
  public void alsoPropagate(int database, Arguments words, Recipients recipients) {
    propagation.also(database, words, recipients);
  }

  @Override
  public int copies() {
    return propagation.copies();
  }

  @Override
  public boolean isRecording() {
    return propagation.isActive();
  }

  @Override
  public void beginUnit() {
    propagation.beginUnit();
  }

  @Override
  public void endUnit() {
    propagation.endUnit();
    if (unitHasFlushed && !propagation.isInUnit()) {
      unitHasFlushed = false;
      persistence.saveAfterFlush();
    }
  }

  @Override
  public boolean hasUnitEffects() {
    return propagation.hasUnitEffects();
  }

  @Override
  public boolean isStored(int database, ByteString key) {
    return keyspace.database(database).peekStored(key.array(), 0, key.length()) != 0;
  }

  @Override
  public boolean isExpired(int database, ByteString key) {
    Database keys = keyspace.database(database);
    long record = keys.peekStored(key.array(), 0, key.length());
    return record != 0 && keys.isExpired(record);
  }

  /** Binds the reply gate; once, before anything runs. */
  public void gate(ReplyGate value) {
    gate = value;
  }

  /** Binds what becomes of the effects of commands that waited. */
  public void onServed(ObjLongConsumer<DataInvocation> action) {
    served = action;
  }

  @Override
  public void retries(Session client) {
    gate.begin(client);
    tracking.begins(client);
  }

  @Override
  public void servedBlocked(DataInvocation invocation, long nanos) {
    served.accept(invocation, nanos);
    gate.executed(invocation);
  }

  @Override
  public void stillWaits() {
    propagation.flushOutsideUnit();
  }

  @Override
  public void retried() {
    tracking.ends();
    gate.end();
  }

  /** Binds the RDB file, which FLUSHALL rewrites; once, before anything runs. */
  public void persistence(Persistence value) {
    persistence = value;
  }

  @Override
  public boolean flushedEverything() {
    if (propagation.isInUnit()) {
      unitHasFlushed = true;
      persistence.discardFlushedSnapshot();
      return false;
    }
    return persistence.flushed();
  }

  @Override
  public void created(int database, byte[] key) {
    event(NotifyClass.NEW, "new", database, key, 0, key.length);
  }

  @Override
  public void missed(int database, byte[] key, int offset, int length) {
    event(NotifyClass.KEY_MISS, "keymiss", database, key, offset, length);
  }

  /** A key is gone because its time had come: replicas are told, since none expires by itself. */
  @Override
  public void expired(int database, byte[] key) {
    gate.beginRemoval(key, 0, key.length);
    deleted(database, key, lazyExpiry);
    event(NotifyClass.EXPIRED, "expired", database, key, 0, key.length);
    endRemoval();
  }

  /** Only after its events, which may be effects too. */
  private void endRemoval() {
    if (alone && !hasOpenRemovals && streams != null && streams.hasPending()) {
      hasOpenRemovals = true; // The caller may hold records, which an entry could move.
      return;
    }
    if (alone && !hasOpenRemovals) {
      propagation.flushOutsideUnit();
    }
    gate.end();
  }

  /**
   * Keys are gone with their slot: replicas are told, since they look after no slots themselves.
   */
  @Override
  public void disowned(int database, List<byte[]> keys) {
    Arguments deletion = Arguments.of("DEL");
    keys.forEach(key -> deletion.add(key, 0, key.length));
    propagation.also(database, deletion);
    keys.forEach(key -> invalidate(database, key));
    if (alone) {
      propagation.flushOutsideUnit();
    }
  }

  private void deleted(int database, byte[] key, boolean lazily) {
    propagation.also(database, Propagation.deletion(lazily ? "UNLINK" : "DEL", key));
    invalidate(database, key);
  }

  private void invalidate(int database, byte[] key) {
    changed(database, key, 0, key.length);
    if (!tracking.isIdle()) {
      tracking.removed(key, 0, key.length);
    }
  }

  /** Fields of a hash are gone because their time had come: replicas are told. */
  @Override
  public void fieldsExpired(int database, byte[] key, List<byte[]> fields, boolean all) {
    gate.beginRemoval(key, 0, key.length);
    if (propagation.isActive()) {
      byte[][] words = new byte[2 + fields.size()][];
      words[0] = HDEL;
      words[1] = key;
      for (int i = 0; i < fields.size(); i++) {
        words[i + 2] = fields.get(i);
      }
      propagation.also(database, Arguments.of(words));
    }
    changed(database, key, 0, key.length);
    if (!tracking.isIdle()) {
      tracking.removed(key, 0, key.length);
    }
    fieldEvent(NotifyClass.HASH, "hexpired", database, key, fields);
    if (all) {
      fieldEvent(NotifyClass.GENERIC, "del", database, key, null);
    }
    endRemoval();
  }

  /** A key is gone to make room: replicas are told, since each keeps what its primary keeps. */
  @Override
  public void evicted(int database, byte[] key, int offset, int length) {
    gate.beginRemoval(key, offset, length);
    changed(database, key, offset, length);
    if (!tracking.isIdle()) {
      tracking.removedBefore(key, offset, length);
    }
    event(NotifyClass.EVICTED, "evicted", database, key, offset, length);
    if (propagation.isActive()) {
      byte[] copy = Arrays.copyOfRange(key, offset, offset + length);
      propagation.also(database, Propagation.deletion(lazyEviction ? "UNLINK" : "DEL", copy));
    }
    endRemoval();
  }
}
