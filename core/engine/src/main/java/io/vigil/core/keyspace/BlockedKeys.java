package io.vigil.core.keyspace;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Sequences;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keys that somebody waits for, and those of them that have come to be since the last look. Who
 * waits longest for a key is first.
 */
public final class BlockedKeys {
  private final Map<Key, List<Waiter>> waiters = new LinkedHashMap<>();
  private final Set<Key> ready = new LinkedHashSet<>();

  /** When a key is signalled by the clock. */
  private final Map<Key, Long> dueMs = new LinkedHashMap<>();

  /** So many wait for {@link Need#MORE}. */
  private int waitingForMore;

  /** What somebody waits for. */
  public enum Need {
    /** That a key comes to be. */
    KEY,
    /** The same, and to know when there is no such key any more. */
    KEY_OR_ITS_END,
    /** That a key, which may be there, has more than it has. */
    MORE
  }

  /** Who waits. */
  public interface Waiter {
    Need need();
  }

  /** A key of a database. */
  public record Key(int database, ByteString name) implements Comparable<Key> {
    /** Lets a hash map stay fast for names with equal hash codes. */
    @Override
    public int compareTo(Key other) {
      return database == other.database ? name.compareTo(other.name) : database - other.database;
    }
  }

  /** True when nobody waits for anything. */
  public boolean isEmpty() {
    return waiters.isEmpty();
  }

  /** How many keys somebody waits for. */
  public int count() {
    return waiters.size();
  }

  /** How many of them somebody waits for who must know when they are gone. */
  public long countNeeded() {
    return waiters.values().stream()
        .filter(row -> row.stream().anyMatch(each -> each.need() == Need.KEY_OR_ITS_END))
        .count();
  }

  /** The keys that somebody waits for; a copy. */
  public List<Key> all() {
    return List.copyOf(waiters.keySet());
  }

  /** {@code waiter} waits for a key; once, however often this is called. */
  public void add(Key key, Waiter waiter) {
    List<Waiter> row = waiters.computeIfAbsent(key, absent -> new ArrayList<>());
    // A command adds all its keys at once, so a repeated key finds it last.
    if (row.isEmpty() || Sequences.last(row) != waiter) {
      row.add(waiter);
      waitingForMore += waiter.need() == Need.MORE ? 1 : 0;
    }
  }

  /** {@code waiter} no longer waits for a key. */
  public void remove(Key key, Waiter waiter) {
    List<Waiter> row = waiters.get(key);
    if (row != null) {
      waitingForMore -= row.remove(waiter) && waiter.need() == Need.MORE ? 1 : 0;
      if (row.isEmpty()) {
        waiters.remove(key);
        dueMs.remove(key);
      }
    }
  }

  /** Who waits for a key, in order; a copy. */
  public List<Waiter> waitersFor(Key key) {
    List<Waiter> row = waiters.get(key);
    return row == null ? List.of() : List.copyOf(row);
  }

  /** A key may have what somebody waits for. */
  public void signal(int database, byte[] name) {
    if (waiters.isEmpty()) {
      return;
    }
    Key key = new Key(database, ByteString.wrap(name));
    if (waiters.containsKey(key)) {
      ready.add(key);
    }
  }

  /** A key has been changed, and may have more than before. */
  public void changed(int database, byte[] array, int offset, int length) {
    if (waitingForMore > 0) {
      signal(database, Arrays.copyOfRange(array, offset, offset + length));
    }
  }

  /** A key that somebody waits for will have it at a time, if not before. */
  public void signalAt(int database, byte[] name, long wallMs) {
    Key key = new Key(database, ByteString.wrap(name));
    if (waiters.containsKey(key)) {
      dueMs.merge(key, wallMs, Math::min);
    }
  }

  /** Signals the keys whose time has come; false if there are none. */
  public boolean signalDue(long wallMs) {
    List<Key> due = new ArrayList<>();
    dueMs.forEach(
        (key, ms) -> {
          if (ms <= wallMs) {
            due.add(key);
          }
        });
    due.forEach(dueMs::remove);
    return ready.addAll(due);
  }

  /** Any key of a database may: its contents are others now. */
  public void signalAll(int database) {
    for (Key key : waiters.keySet()) {
      if (key.database == database) {
        ready.add(key);
      }
    }
  }

  /** True when {@link #nextReady} has one. */
  public boolean hasReady() {
    return !ready.isEmpty();
  }

  /** Takes the key that was signalled first. */
  public Key nextReady() {
    return Sequences.removeFirst(ready);
  }
}
