package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.SaveState;
import io.vigil.core.persist.store.SharedStore;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.role.Replication;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Obstacle;
import io.vigil.core.spec.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The {@link ImportState} of a node without {@link SharedState}. It uses the same record, so every
 * replica and file that has a part of a restore also has the state that closes it.
 */
public final class ImportEntry implements SharedStore, ImportRun.Storage {
  private final Replication node;
  private final Propagation propagation;
  private final LoadState loading;
  private final SaveState saves;
  private final ImportRun run;
  private String value;

  public ImportEntry(
      Replication node, Propagation propagation, LoadState loading, SaveState saves) {
    this.node = node;
    this.propagation = propagation;
    this.loading = loading;
    this.saves = saves;
    run = new ImportRun(this, node);
    loading.onEnd(run::refresh);
  }

  /** Adds IMPORT-RUN, and lets PING carry its record. */
  public List<CommandSpec> adapt(List<CommandSpec> commands) {
    List<CommandSpec> all = new ArrayList<>(commands);
    all.replaceAll(
        spec ->
            spec.name().equals("ping")
                ? spec.withHandler(in -> ping((Invocation) in, spec))
                : spec);
    all.add(run.spec());
    return all;
  }

  private void ping(Invocation in, CommandSpec plain) {
    boolean trusted = in.origin() == Origin.PRIMARY_LINK || in.origin() == Origin.LOADING;
    SharedRecord record =
        trusted && SharedRecord.isChange(in.arguments()) ? SharedRecord.parse(in.text(1)) : null;
    if (ImportState.isChangedBy(record) || (value != null && Entries.BEGIN.equals(record))) {
      replace(List.of(record));
      saves.changes++;
      in.forcePropagation();
      in.reply().ok();
    } else {
      plain.handler().run(in);
    }
  }

  @Override
  public String read() {
    return value;
  }

  @Override
  public boolean isWritable() {
    Obstacle obstacle = node.service.forWrites();
    return !node.role.isReplica()
        && (obstacle == null || obstacle == Obstacle.IMPORTING)
        && !propagation.isSealed();
  }

  @Override
  public void write(SharedRecord record) {
    propagation.beginUnit();
    propagation.also(0, record.command());
    propagation.endUnit();
    replace(List.of(record));
    saves.changes++;
    node.gate.wrote();
  }

  @Override
  public void replace(List<SharedRecord> records) {
    value =
        records.stream()
            .filter(ImportState::marksRestore)
            .map(SharedRecord::value)
            .findAny()
            .orElse(null);
    if (!loading.isLoading()) {
      run.refresh();
    }
  }

  @Override
  public void dropped() {
    // A closed node stays closed until other data have been loaded.
  }

  /** Adds the state to the auxiliary fields of a snapshot. */
  public void addTo(Map<String, String> fields) {
    if (value != null) {
      fields.put(new SharedRecord(ImportRun.ENTRY, value).field(), value);
    }
  }

  /** Adds to INFO replication. */
  public void writeInfo(InfoLines out) {
    run.writeInfo(out);
  }
}
