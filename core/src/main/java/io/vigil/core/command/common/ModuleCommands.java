package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_ASYNC_LOADING;
import static io.vigil.core.spec.CommandFlag.PROTECTED;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.env.Log;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/**
 * MODULE. There are no modules here, so the list that tools ask for is empty, and loading one fails
 * as it does in Redis when the file is none.
 */
public final class ModuleCommands {
  private static final CommandError NOT_LOADED =
      new CommandError("ERR Error loading the extension. Please check the server logs.");
  private static final CommandError NOT_THERE =
      new CommandError("ERR Error unloading module: no such module with that name");

  private final Log log;

  public ModuleCommands(Log log) {
    this.log = log;
  }

  /** MODULE with its subcommands. */
  public CommandSpec module() {
    return command("module")
        .group(CommandGroup.SERVER)
        .since("4.0.0")
        .arity(-2)
        .summary("Module commands. Vigil does not support modules.")
        .complexity("Depends on subcommand.")
        .container(help(), list(), load(), loadEx(), unload());
  }

  private static CommandSpec.Builder sub(String name, String since, int arity) {
    return command(name).group(CommandGroup.SERVER).since(since).arity(arity).complexity("O(1)");
  }

  private static CommandSpec list() {
    return sub("list", "4.0.0", 2)
        .flags(ADMIN, NOSCRIPT)
        .tips("nondeterministic_output_order")
        .summary("Returns an empty list: modules are not supported.")
        .handler((Invocation in) -> in.reply().emptyArray());
  }

  private CommandSpec load() {
    return sub("load", "4.0.0", -3)
        .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, PROTECTED)
        .arguments(arg("path", STRING), arg("arg", STRING).optional().multiple())
        .summary("Always fails: modules are not supported.")
        .handler(this::refuse);
  }

  private CommandSpec loadEx() {
    return sub("loadex", "7.0.0", -3)
        .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, PROTECTED)
        .arguments(
            arg("path", STRING),
            block("configs", arg("name", STRING), arg("value", STRING))
                .token("CONFIG")
                .optional()
                .multipleToken(),
            block("args", arg("arg", STRING)).token("ARGS").optional().multiple())
        .summary("Always fails: modules are not supported.")
        .handler(this::refuse);
  }

  private void refuse(Invocation in) {
    log.warning("Module " + in.text(2) + " is not loaded: modules are not supported.");
    throw NOT_LOADED;
  }

  private static CommandSpec unload() {
    return sub("unload", "4.0.0", 3)
        .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, PROTECTED)
        .arguments(arg("name", STRING))
        .summary("Always fails: modules are not supported.")
        .handler(
            (Invocation in) -> {
              throw NOT_THERE;
            });
  }

  private static CommandSpec help() {
    return sub("help", "5.0.0", 2)
        .flags(LOADING, STALE)
        .summary("Lists the subcommands.")
        .handler(
            (Invocation in) ->
                Help.reply(
                    in,
                    List.of(
                        "LIST",
                        "    Reply with an empty list: Vigil does not load modules.",
                        "LOAD <path> [<arg> ...]",
                        "    Always fails, because modules are not supported.",
                        "LOADEX <path> [[CONFIG NAME VALUE] [CONFIG NAME VALUE]] [ARGS ...]",
                        "    Always fails, as LOAD does.",
                        "UNLOAD <name>",
                        "    Always fails, because no module is loaded.")));
  }
}
