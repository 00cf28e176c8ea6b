package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.ALLOW_BUSY;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_MULTI;
import static io.vigil.core.spec.CommandFlag.SENTINEL;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Arguments;
import io.vigil.core.session.Exclusive;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Node;
import java.util.stream.IntStream;

/** SHUTDOWN. */
public final class ShutdownCommand {
  private ShutdownCommand() {}

  public static final CommandSpec SHUTDOWN =
      command("shutdown")
          .routing(Routing.THIS_NODE.on(Node.RECEIVER_ONLY))
          .group(CommandGroup.SERVER)
          .since("1.0.0")
          .arity(-1)
          .flags(ADMIN, NOSCRIPT, LOADING, STALE, NO_MULTI, SENTINEL, ALLOW_BUSY)
          .history("7.0.0", "Accepts `NOW`, `FORCE` and `ABORT`.")
          .arguments(
              oneOf("nosave_save", flag("nosave", "NOSAVE"), flag("save", "SAVE")).optional(),
              flag("now", "NOW").since("7.0.0").optional(),
              flag("force", "FORCE").since("7.0.0").optional(),
              flag("abort", "ABORT").since("7.0.0").optional())
          .audit(Audit.beforeRun(5).onlyIf(ShutdownCommand::hasOnlyOptions))
          .summary("Shuts the server down, saving first if configured or requested.")
          .complexity("O(N) if it saves N keys, otherwise O(1)")
          .handler(ShutdownCommand::shutdown);

  /** Anything else is a syntax error, and may be a password. */
  private static boolean hasOnlyOptions(Arguments words) {
    return IntStream.range(1, words.count())
        .allMatch(i -> words.text(i, 16).matches("(?i)nosave|save|now|force|safe|failover|abort"));
  }

  private static void shutdown(Invocation in) {
    boolean noSave = false;
    boolean save = false;
    boolean now = false;
    boolean force = false;
    boolean safe = false;
    boolean failover = false;
    boolean abort = false;
    for (int i = 1; i < in.count(); i++) {
      if (in.is(i, "NOSAVE")) {
        noSave = true;
      } else if (in.is(i, "SAVE")) {
        save = true;
      } else if (in.is(i, "NOW")) {
        now = true;
      } else if (in.is(i, "FORCE")) {
        force = true;
      } else if (in.is(i, "SAFE")) {
        safe = true;
      } else if (in.is(i, "FAILOVER")) {
        failover = true;
      } else if (in.is(i, "ABORT")) {
        abort = true;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    if ((abort && (noSave || save || now || force || safe || failover)) || (noSave && save)) {
      throw CommandError.SYNTAX;
    }
    Exclusive exclusive = in.services().sessions().exclusive();
    if (exclusive.isActive() && !noSave && !abort) {
      // What a script has changed so far must not be saved without the rest.
      if (exclusive.busyError() != null) {
        throw new CommandError(exclusive.busyError());
      }
      in.session().input().hold(in.arguments());
      return;
    }
    in.services()
        .role()
        .shutdown(new ShutdownRequest(noSave, save, now, force, safe, failover, abort), in);
  }
}
