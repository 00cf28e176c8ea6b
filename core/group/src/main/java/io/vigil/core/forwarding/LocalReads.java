package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.group.OwnCopy;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Decides which reads of a READONLY connection a replica runs itself. It forwards the others. */
final class LocalReads {
  private final OwnCopy copy;
  private final LoadedScripts scripts;

  /** False while a shard's replica might take the keys of a slot that has left for missing. */
  BooleanSupplier knowsItsSlots = () -> true;

  LocalReads(OwnCopy copy, LoadedScripts scripts) {
    this.copy = copy;
    this.scripts = scripts;
  }

  boolean includes(Session session, Command command, Arguments arguments) {
    if (!command.spec().has(CommandFlag.READONLY) || !knowsItsSlots.getAsBoolean()) {
      return false;
    }
    return session.isOnReadPort()
        ? copy.isRecent() && !needsPrimary(command, arguments)
        : copy.isComplete();
  }

  private boolean needsPrimary(Command command, Arguments arguments) {
    return switch (command.fullName()) {
      // Each node orders its tables differently, and the next call may reach another node.
      case "scan", "hscan", "sscan", "zscan" -> true;
      // It would go on waiting on a replica that has lost touch.
      case "xread" -> IntStream.range(1, arguments.count()).anyMatch(i -> arguments.is(i, "BLOCK"));
      // EVAL and SCRIPT LOAD were forwarded.
      case "evalsha_ro" -> arguments.count() > 1 && !scripts.has(arguments, 1);
      default -> false;
    };
  }
}
