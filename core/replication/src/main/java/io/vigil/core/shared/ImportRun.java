package io.vigil.core.shared;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.role.Replication;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.Objects;

/** Changes a node's {@link ImportState}, and puts it into effect. */
record ImportRun(Storage storage, Replication node) {
  static final String ENTRY = Kind.IMPORT.entry("run");

  /** Keeps the state in the replication stream and the data files. */
  interface Storage {
    /** Null if there is none. */
    String read();

    boolean isWritable();

    void write(SharedRecord record);
  }

  private record SharedEntry(SharedState state) implements Storage {
    @Override
    public String read() {
      return state.entries.get(ENTRY);
    }

    @Override
    public boolean isWritable() {
      return state.entries.isComplete() && state.mayPublish();
    }

    @Override
    public void write(SharedRecord record) {
      state.changed(List.of(record));
    }
  }

  ImportRun(SharedState state, Replication node) {
    this(new SharedEntry(state), node);
  }

  CommandSpec spec() {
    return CommandSpec.command("import-run")
        .routing(Routing.FIRST_GROUP)
        .group(CommandGroup.SERVER)
        .since("7.0.0")
        .arity(3)
        .flags(
            CommandFlag.ADMIN,
            CommandFlag.NOSCRIPT,
            CommandFlag.NO_MULTI,
            CommandFlag.MAY_REPLICATE)
        .arguments(
            ArgumentSpec.arg("expected", ArgumentSpec.Type.STRING),
            ArgumentSpec.arg("state", ArgumentSpec.Type.STRING))
        .systemCommand()
        .summary("Compares and sets the state of an import or restore. Internal.")
        .complexity("O(1)")
        .handler(this::compareAndSet);
  }

  private void compareAndSet(Invocation in) {
    ImportState next = ImportState.parse(in.text(2));
    if (!ImportState.text(next).equals(in.text(2))) {
      throw CommandError.SYNTAX;
    }
    if (next != null && !next.isRestore() && !node.settings.vigilGroup.isSet()) {
      throw new CommandError("ERR The target of an import must be a group");
    }
    if (!storage.isWritable()) {
      throw new CommandError("TRYAGAIN This node cannot change the shared state now");
    }
    if (!text().equals(in.text(1))) {
      throw new CommandError("TRYAGAIN The state of the import has changed");
    }
    storage.write(new SharedRecord(ENTRY, next == null ? null : in.text(2)));
    in.reply().ok();
  }

  private String text() {
    return Objects.requireNonNullElse(storage.read(), ImportState.NONE);
  }

  /** An import closes only its group, and not the replicas outside it. */
  private boolean isClosed() {
    ImportState current = ImportState.parse(text());
    return current != null
        && current.isClosed()
        && (current.isRestore() || node.settings.vigilGroup.isSet());
  }

  void writeInfo(InfoLines out) {
    out.field(ImportState.FIELD, text());
    out.field(ImportState.CLOSED_FIELD, isClosed() ? 1 : 0);
  }

  void refresh() {
    node.service.reserveFor(
        isClosed() ? ByteString.of(ImportState.parse(text()).clientName()) : null);
  }
}
