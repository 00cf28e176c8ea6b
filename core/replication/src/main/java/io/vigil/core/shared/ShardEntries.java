package io.vigil.core.shared;

import io.vigil.core.base.Address;
import io.vigil.core.base.SharedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The shared state as shards see it: the first group's entries are copied to all others. */
public final class ShardEntries {
  private static final List<Kind> COPIED =
      List.of(Kind.SETTING, Kind.USER, Kind.SCRIPT, Kind.SHARD_KEY, Kind.SHARDS, Kind.IMPORT);

  private final SharedState state;

  public ShardEntries(SharedState state) {
    this.state = state;
  }

  /** True on a primary that may change the entries now. */
  public boolean mayPublish() {
    return state.entries.isComplete() && state.mayPublish();
  }

  /**
   * While {@code follows} holds, this group takes the first group's values, not its files'.
   *
   * @param primary supplies the first group's primary, or null
   */
  public void followsFirstGroup(BooleanSupplier follows, Supplier<Address> primary) {
    state.firstPrimary = primary;
    state.followsFirstGroup = follows;
  }

  /** False until this node has its group's entries. */
  public boolean isComplete() {
    return state.entries.isComplete();
  }

  /** Grows with every change of an entry. */
  public long changes() {
    return state.entries.changes;
  }

  /** One of the notes that the shards keep about themselves; null if there is none. */
  public String note(String name) {
    return state.entries.get(Kind.SHARDS.entry(name));
  }

  public void note(String name, String value) {
    if (!Objects.equals(value, note(name))) {
      state.publish(List.of(new SharedRecord(Kind.SHARDS.entry(name), value)));
    }
  }

  /** This group's, by voter id. */
  public SortedMap<String, String> voterKeys() {
    SortedMap<String, String> keys = new TreeMap<>();
    for (String name : state.entries.names(Kind.VOTER_KEY)) {
      keys.put(Kind.VOTER_KEY.id(name), state.entries.get(name));
    }
    return keys;
  }

  /** Adds the keys of all shards' voters; if these are {@code all}, it removes the others. */
  public void trust(Map<String, String> keys, boolean all) {
    List<SharedRecord> records = new ArrayList<>();
    for (String name : state.entries.names(Kind.SHARD_KEY)) {
      if (all && !keys.containsKey(Kind.SHARD_KEY.id(name))) {
        records.add(new SharedRecord(name, null));
      }
    }
    keys.forEach(
        (voterId, key) -> {
          if (!key.equals(state.entries.get(Kind.SHARD_KEY.entry(voterId)))) {
            records.add(new SharedRecord(Kind.SHARD_KEY.entry(voterId), key));
          }
        });
    if (!records.isEmpty()) {
      state.publish(records);
    }
  }

  /** The entries that are the same on all shards. */
  public SortedMap<String, String> copied() {
    SortedMap<String, String> values = new TreeMap<>();
    for (Kind kind : COPIED) {
      state.entries.names(kind).forEach(name -> values.put(name, state.entries.get(name)));
    }
    return values;
  }

  /** The value of a note in {@link #copied}. */
  public static String noteIn(Map<String, String> values, String name) {
    return values.get(Kind.SHARDS.entry(name));
  }

  /** Makes {@link #copied} equal to these values, and puts them into effect. */
  public void copy(Map<String, String> values) {
    Map<String, String> own = copied();
    List<SharedRecord> records = new ArrayList<>();
    if (!values.keySet().containsAll(state.entries.names(Kind.SCRIPT))) {
      state.live.flushScripts();
      records.add(Entries.FLUSH_SCRIPTS);
      own.keySet().removeIf(Kind.SCRIPT::includes);
    }
    TreeSet<String> names = new TreeSet<>(own.keySet());
    names.addAll(values.keySet());
    for (String name : names) {
      boolean isCopied = COPIED.stream().anyMatch(kind -> kind.includes(name));
      if (isCopied && !Objects.equals(own.get(name), values.get(name))) {
        state.live.apply(name, values.get(name));
        records.add(new SharedRecord(name, values.get(name)));
      }
    }
    state.publish(records);
  }
}
