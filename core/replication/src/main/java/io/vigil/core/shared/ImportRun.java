package io.vigil.core.shared;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.role.Replication;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.Objects;

/** Keeps a group's {@link ImportState} as a shared entry, and puts it into effect. */
record ImportRun(SharedState state, Replication node) {
  static final String ENTRY = Kind.IMPORT.entry("run");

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
        .summary("Compares and sets the state of vigil import. Internal.")
        .complexity("O(1)")
        .handler(this::compareAndSet);
  }

  private void compareAndSet(Invocation in) {
    ImportState next = ImportState.parse(in.text(2));
    if (!ImportState.text(next).equals(in.text(2))) {
      throw CommandError.SYNTAX;
    }
    if (!state.entries.isComplete() || !state.mayPublish()) {
      throw new CommandError("TRYAGAIN This node cannot change the shared state now");
    }
    if (!text().equals(in.text(1))) {
      throw new CommandError("TRYAGAIN The state of the import has changed");
    }
    state.changed(List.of(new SharedRecord(ENTRY, next == null ? null : in.text(2))));
    in.reply().ok();
  }

  String text() {
    return Objects.requireNonNullElse(state.entries.get(ENTRY), ImportState.NONE);
  }

  boolean isClosed() {
    ImportState current = ImportState.parse(text());
    return current != null && current.isClosed();
  }

  void refresh() {
    ImportState current = ImportState.parse(text());
    node.service.reserveFor(
        current != null && current.isClosed() ? ByteString.of(current.clientName()) : null);
  }
}
