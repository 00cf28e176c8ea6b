package io.vigil.core.persist.store;

import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_ASYNC_LOADING;
import static io.vigil.core.spec.CommandFlag.NO_MULTI;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;

/** SAVE, BGSAVE and LASTSAVE of one node. */
public final class SaveCommands {
  private static final CommandError BUSY =
      new CommandError("ERR Background save already in progress");

  private final Persistence persistence;

  public SaveCommands(Persistence persistence) {
    this.persistence = persistence;
  }

  /** All commands of this file. */
  public List<CommandSpec> all() {
    return List.of(saveSpec(), backgroundSaveSpec(), lastSaveSpec());
  }

  private CommandSpec saveSpec() {
    return command("save")
        .routing(Routing.THIS_NODE)
        .group(CommandGroup.SERVER)
        .since("1.0.0")
        .arity(1)
        .flags(NO_ASYNC_LOADING, ADMIN, NOSCRIPT, NO_MULTI)
        .summary("Saves an RDB snapshot synchronously.")
        .complexity("O(N) for N keys")
        .handler(this::save);
  }

  private void save(Invocation in) {
    persistence.requireData();
    persistence.endThrottling();
    persistence.interruptDefaultRewrite();
    if (persistence.isRunning()) {
      throw BUSY;
    }
    if (!persistence.save()) {
      throw new CommandError("ERR");
    }
    in.reply().ok();
  }

  private CommandSpec backgroundSaveSpec() {
    return command("bgsave")
        .routing(Routing.THIS_NODE)
        .group(CommandGroup.SERVER)
        .since("1.0.0")
        .arity(-1)
        .flags(NO_ASYNC_LOADING, ADMIN, NOSCRIPT)
        .history("3.2.2", "Takes `SCHEDULE`.")
        .arguments(
            oneOf(
                    "operation",
                    flag("schedule", "SCHEDULE").since("3.2.2"),
                    flag("cancel", "CANCEL"))
                .optional())
        .summary("Saves an RDB snapshot in the background.")
        .complexity("O(1)")
        .handler(this::backgroundSave);
  }

  private void cancel(Invocation in) {
    if (persistence.isRunningToFile()) {
      persistence.cancel();
      in.reply().simple("Background saving cancelled");
    } else if (persistence.unschedule()) {
      in.reply().simple("Scheduled background saving cancelled");
    } else {
      throw new CommandError("ERR Background saving is currently not in progress or scheduled");
    }
  }

  private void backgroundSave(Invocation in) {
    if (in.count() == 2 && in.is(1, "CANCEL")) {
      cancel(in);
      return;
    }
    persistence.requireData();
    boolean schedule = in.count() == 2 && in.is(1, "SCHEDULE");
    if (in.count() > 1 && !schedule) {
      throw CommandError.SYNTAX;
    }
    persistence.endThrottling();
    if (!schedule && !in.session().inTransaction()) {
      persistence.interruptDefaultRewrite();
    }
    if (persistence.isRunningToFile()) {
      throw BUSY;
    }
    if (persistence.isRunning() && !schedule && !in.session().inTransaction()) {
      throw new CommandError(
          "ERR Another child process is active (AOF?): can't BGSAVE right now. Use BGSAVE SCHEDULE"
              + " in order to schedule a BGSAVE whenever possible.");
    }
    if (persistence.isRunning() || in.session().inTransaction()) {
      persistence.schedule();
      in.reply().simple("Background saving scheduled");
      return;
    }
    persistence.startBackgroundSave((failure, cancelled) -> {});
    in.reply().simple("Background saving started");
  }

  private CommandSpec lastSaveSpec() {
    return command("lastsave")
        .routing(Routing.THIS_NODE)
        .group(CommandGroup.SERVER)
        .since("1.0.0")
        .arity(1)
        .flags(LOADING, STALE, FAST)
        .categories(AclCategory.ADMIN, AclCategory.DANGEROUS)
        .tips("nondeterministic_output")
        .summary("Returns the Unix time of the last successful save.")
        .complexity("O(1)")
        .handler((Invocation in) -> in.reply().integer(persistence.state().lastSaveSeconds));
  }
}
