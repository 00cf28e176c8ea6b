package io.vigil.core.shards;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.shared.ShardEntries;
import io.vigil.core.spec.CommandError;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** This group's entries and function libraries, read and written as a {@link CopiedState}. */
final class OwnState {
  private final Shards node;
  private CopiedState state = new CopiedState();
  private SnapshotMap<String> values = state.values();

  // What the values have been made from.
  private SnapshotMap<String> entries = SnapshotMap.empty();
  private SnapshotMap<byte[]> libraries = SnapshotMap.empty();

  OwnState(Shards node) {
    this.node = node;
  }

  /** The same object until an entry or library changes. */
  CopiedState read() {
    SnapshotMap<String> entriesNow = node.entries.snapshot();
    SnapshotMap<byte[]> librariesNow = node.host.libraries();
    if (entriesNow != entries || librariesNow != libraries) {
      entriesNow.changesSince(entries, this::takeEntry);
      librariesNow.changesSince(libraries, (name, before, after) -> takeLibrary(before, after));
      entries = entriesNow;
      libraries = librariesNow;
      state = state.next(state.serial() + 1, node.log.offset(), values);
    }
    return state;
  }

  private void takeEntry(String name, String before, String after) {
    if (ShardEntries.isCopied(name)) {
      values = values.with(name, after);
    }
  }

  private void takeLibrary(byte[] before, byte[] after) {
    if (before != null) {
      values = values.with(CopiedState.nameOfLibrary(before), null);
    }
    if (after != null) {
      String source = new String(after, StandardCharsets.ISO_8859_1);
      values = values.with(CopiedState.nameOfLibrary(after), source);
    }
  }

  /** Replaces this group's shared state. */
  void write(SnapshotMap<String> wanted) {
    List<byte[]> removed = new ArrayList<>();
    List<byte[]> added = new ArrayList<>();
    List<SharedRecord> changes = new ArrayList<>();
    wanted.changesSince(
        read().values(),
        (name, before, after) -> {
          if (!name.startsWith(CopiedState.LIBRARY)) {
            changes.add(new SharedRecord(name, after));
            return;
          }
          if (before != null) {
            removed.add(Latin1.bytes(before));
          }
          if (after != null) {
            added.add(Latin1.bytes(after));
          }
        });
    if (!removed.isEmpty() || !added.isEmpty()) {
      String error = node.host.changeLibraries(removed, added);
      if (error != null) {
        throw new CommandError("ERR " + error);
      }
    }
    node.entries.copy(changes, wanted);
  }
}
