package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.env.FileContent;
import io.vigil.core.persist.store.StateFile;
import java.util.ArrayList;
import java.util.List;

/** What a {@link StateFile} holds, and how it gets from one content to the next. */
record SavedState(String group, SnapshotMap<String> entries, SnapshotMap<byte[]> libraries) {
  FileContent whole() {
    List<SharedRecord> records = new ArrayList<>();
    entries.forEach("", (name, value) -> records.add(new SharedRecord(name, value)));
    List<byte[]> sources = new ArrayList<>();
    libraries.forEach("", (name, source) -> sources.add(source));
    return StateFile.content(group, Entries.framed(records), sources);
  }

  /**
   * Null if the file must be replaced. It has no line that removes a library, and flushed scripts
   * would stay in memory for the file's repair.
   */
  FileContent additionTo(SavedState saved) {
    List<SharedRecord> records = new ArrayList<>();
    entries.changesSince(
        saved.entries, (name, before, value) -> records.add(new SharedRecord(name, value)));
    List<byte[]> sources = new ArrayList<>();
    libraries.changesSince(
        saved.libraries, (name, before, source) -> sources.add(before == null ? source : null));
    boolean removes = sources.contains(null) || records.stream().anyMatch(Entries::removesScript);
    return removes || !group.equals(saved.group) ? null : StateFile.lines(records, sources);
  }
}
