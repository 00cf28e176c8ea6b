package io.vigil.core.persist.aof;

import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_ASYNC_LOADING;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;

/** BGREWRITEAOF of one node. */
public final class RewriteCommand {
  private final AppendOnlyFile file;

  public RewriteCommand(AppendOnlyFile file) {
    this.file = file;
  }

  /** The declaration. */
  public CommandSpec spec() {
    return command("bgrewriteaof")
        .routing(Routing.THIS_NODE)
        .group(CommandGroup.SERVER)
        .since("1.0.0")
        .arity(1)
        .flags(NO_ASYNC_LOADING, ADMIN, NOSCRIPT)
        .summary("Rewrites the AOF in the background.")
        .complexity("O(1)")
        .handler(this::rewrite);
  }

  private void rewrite(Invocation in) {
    if (file.isRewriting()) {
      throw new CommandError("ERR Background append only file rewriting already in progress");
    }
    if (!file.mayRewrite()) {
      file.schedule();
      in.reply().simple("Background append only file rewriting scheduled");
      return;
    }
    if (!file.startRewrite()) {
      throw new CommandError(
          "ERR Can't execute an AOF background rewriting. Please check the server logs for"
              + " details.");
    }
    in.reply().simple("Background append only file rewriting started");
  }
}
