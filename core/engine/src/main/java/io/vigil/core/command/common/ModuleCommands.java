package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_ASYNC_LOADING;
import static io.vigil.core.spec.CommandFlag.PROTECTED;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.env.Log;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.Arrays;
import java.util.List;

/** MODULE. It lists the modules that are built in; none can be loaded or unloaded. */
public final class ModuleCommands {
  private static final CommandError NOT_LOADED =
      new CommandError("ERR Error loading the extension. Please check the server logs.");
  private static final CommandError NOT_THERE =
      new CommandError("ERR Error unloading module: no such module with that name");

  private static final CommandError HAS_TYPES =
      new CommandError(
          "ERR Error unloading module: the module exports one or more module-side data types,"
              + " can't unload");

  private final Log log;

  public ModuleCommands(Log log) {
    this.log = log;
  }

  /** MODULE with its subcommands. */
  public CommandSpec module() {
    return command("module")
        .routing(Routing.THIS_NODE)
        .group(CommandGroup.SERVER)
        .since("4.0.0")
        .arity(-2)
        .summary("Module commands. Vigil has built-in modules and loads no others.")
        .complexity("That of the subcommand")
        .container(help(), list(), load(), loadEx(), unload());
  }

  private static CommandSpec.Builder sub(String name, String since, int arity) {
    return command(name).group(CommandGroup.SERVER).since(since).arity(arity).complexity("O(1)");
  }

  private static CommandSpec list() {
    return sub("list", "4.0.0", 2)
        .flags(ADMIN, NOSCRIPT)
        .tips("nondeterministic_output_order")
        .audit(Audit.NEVER)
        .summary("Lists the built-in modules.")
        .handler((Invocation in) -> list(in.reply()));
  }

  /** The reply of MODULE LIST, which is also part of HELLO's. */
  static void list(ReplyWriter reply) {
    reply.array(BundledModule.values().length);
    for (BundledModule module : BundledModule.values()) {
      reply.map(4);
      reply.field("name", module.wireName());
      reply.field("ver", BundledModule.VERSION);
      reply.field("path", "");
      reply.bulk("args");
      reply.emptyArray();
    }
  }

  private CommandSpec load() {
    return sub("load", "4.0.0", -3)
        .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, PROTECTED)
        .arguments(arg("path", STRING), arg("arg", STRING).optional().multiple())
        .audit(Audit.showing(1))
        .summary("Always fails: modules cannot be loaded.")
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
        .audit(Audit.showing(1))
        .summary("Always fails: modules cannot be loaded.")
        .handler(this::refuse);
  }

  private void refuse(Invocation in) {
    log.warning("Module " + in.text(2) + " is not loaded: Vigil has only its built-in modules.");
    throw NOT_LOADED;
  }

  private static CommandSpec unload() {
    return sub("unload", "4.0.0", 3)
        .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, PROTECTED)
        .arguments(arg("name", STRING))
        .summary("Always fails: the modules are built in.")
        .handler(
            (Invocation in) -> {
              throw Arrays.stream(BundledModule.values())
                      .anyMatch(module -> module.wireName().equals(in.text(2)))
                  ? HAS_TYPES
                  : NOT_THERE;
            });
  }

  private static CommandSpec help() {
    return Help.command(CommandGroup.SERVER, "5.0.0")
        .handler(
            Help.of(
                List.of(
                    "LIST",
                    "    List the built-in modules.",
                    "LOAD <path> [<arg> ...]",
                    "    Always fails, because Vigil has only its built-in modules.",
                    "LOADEX <path> [[CONFIG NAME VALUE] [CONFIG NAME VALUE]] [ARGS ...]",
                    "    Always fails, as LOAD does.",
                    "UNLOAD <name>",
                    "    Always fails, because the modules are built in.")));
  }
}
