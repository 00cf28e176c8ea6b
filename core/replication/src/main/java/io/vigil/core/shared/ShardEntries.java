package io.vigil.core.shared;

import io.vigil.core.base.Address;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.base.SnapshotMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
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

  /** The same object until an entry changes. */
  public SnapshotMap<String> snapshot() {
    return state.entries.snapshot();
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

  /** True for an entry that is the same on all shards. */
  public static boolean isCopied(String name) {
    return COPIED.stream().anyMatch(kind -> kind.includes(name));
  }

  /** The value of a note among copied entries. */
  public static String noteIn(SnapshotMap<String> values, String name) {
    return values.get(Kind.SHARDS.entry(name));
  }

  /** Puts the changes into effect that lead to these values. Scripts go only all at once. */
  public void copy(List<SharedRecord> changes, SnapshotMap<String> values) {
    List<SharedRecord> records = new ArrayList<>(changes);
    records.removeIf(each -> !isCopied(each.name()));
    if (records.stream().anyMatch(Entries::removesScript)) {
      state.live.flushScripts();
      records.removeIf(each -> Kind.SCRIPT.includes(each.name()));
      records.add(Entries.FLUSH_SCRIPTS);
      values.forEach(
          Kind.SCRIPT.entry(""), (name, source) -> records.add(new SharedRecord(name, source)));
    }
    records.forEach(each -> state.live.apply(each.name(), each.value()));
    state.publish(records);
  }
}
