package io.vigil.core.script;

import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.ALLOW_BUSY;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.command.common.Help;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;

/** SCRIPT: the cache, and the script that runs. */
final class ScriptCommand {
  private final Scripting scripting;

  ScriptCommand(Scripting scripting) {
    this.scripting = scripting;
  }

  CommandSpec script() {
    return command("script")
        .routing(Routing.FIRST_GROUP.localIfReadOnly())
        .group(CommandGroup.SCRIPTING)
        .since("2.6.0")
        .arity(-2)
        .summary("Manages Lua scripts.")
        .complexity("That of the subcommand")
        .container(debug(), exists(), flush(), help(), kill(), load(), show());
  }

  private static CommandSpec.Builder sub(String name, int arity) {
    return command(name)
        .group(CommandGroup.SCRIPTING)
        .since("2.6.0")
        .arity(arity)
        .flags(NOSCRIPT)
        .categories(AclCategory.SCRIPTING);
  }

  private CommandSpec debug() {
    return command("debug")
        .routing(Routing.of(Kind.SCRIPT_DEBUG).localIfReadOnly())
        .group(CommandGroup.SCRIPTING)
        .since("3.2.0")
        .arity(3)
        .flags(NOSCRIPT)
        .categories(AclCategory.SCRIPTING)
        .arguments(oneOf("mode", flag("yes", "YES"), flag("sync", "SYNC"), flag("no", "NO")))
        .summary("Sets the Lua debugger mode for this connection.")
        .complexity("O(1)")
        .handler((Invocation in) -> debug(in));
  }

  private void debug(Invocation in) {
    if (in.session().outputBytes() > 0) {
      throw new CommandError("ERR SCRIPT DEBUG must be called outside a pipeline");
    }
    Debugger.Mode mode = null;
    if (in.is(2, "YES")) {
      mode = Debugger.Mode.COPY;
    } else if (in.is(2, "SYNC")) {
      mode = Debugger.Mode.SYNC;
    } else if (!in.is(2, "NO")) {
      throw new CommandError("ERR Use SCRIPT DEBUG YES/SYNC/NO");
    }
    scripting.debugger().mode(in.session(), mode);
    in.reply().ok();
  }

  private CommandSpec load() {
    return sub("load", 3)
        .routing(Routing.SHARED_STATE)
        .flags(STALE)
        .tips("request_policy:all_nodes", "response_policy:all_succeeded")
        .arguments(arg("script", STRING))
        .summary("Loads a script into the cache without running it.")
        .complexity("O(N) for N bytes of source")
        .handler((Invocation in) -> load(in));
  }

  private void load(Invocation in) {
    Script script = scripting.cache().bySource(in.arguments(), 2);
    if (script == null || !script.kept()) {
      scripting.requireRoomForScript(in);
    }
    if (script == null) {
      script = scripting.load(in.arguments(), 2, true);
    } else if (!script.kept()) {
      script = new Script(script.sha(), script.body(), script.flags(), script.code(), true);
      scripting.cache().add(script);
      scripting.recharge();
    }
    in.reply().bulk(script.sha());
  }

  private CommandSpec exists() {
    return sub("exists", -3)
        .tips("request_policy:all_shards", "response_policy:agg_logical_and")
        .arguments(arg("sha1", STRING).multiple())
        .summary("Checks which scripts are cached.")
        .complexity("O(N) for N scripts asked about")
        .handler((Invocation in) -> exists(in));
  }

  private void exists(Invocation in) {
    in.reply().array(in.count() - 2);
    for (int i = 2; i < in.count(); i++) {
      in.reply().integer(scripting.cache().byDigest(in.arguments(), i) == null ? 0 : 1);
    }
  }

  private CommandSpec show() {
    return sub("show", 3)
        .since("8.0.0")
        .flags(STALE)
        .arguments(arg("sha1", STRING))
        .summary("Returns the source of a script in the cache.")
        .complexity("O(1)")
        .handler((Invocation in) -> show(in));
  }

  private void show(Invocation in) {
    Script script = scripting.cache().byDigest(in.arguments(), 2);
    if (script == null) {
      throw new CommandError("NOSCRIPT No matching script.");
    }
    in.reply().bulk(script.body());
  }

  private CommandSpec flush() {
    return sub("flush", -2)
        .routing(Routing.SHARED_STATE)
        .tips("request_policy:all_nodes", "response_policy:all_succeeded")
        .history("6.2.0", "Accepts ASYNC and SYNC.")
        .arguments(
            oneOf("async", flag("async", "ASYNC"), flag("sync", "SYNC")).since("6.2.0").optional())
        .audit(Audit.ALWAYS)
        .summary("Clears the script cache.")
        .complexity("O(N) for N scripts in the cache")
        .handler((Invocation in) -> flush(in));
  }

  private void flush(Invocation in) {
    boolean known = in.count() == 2 || (in.count() == 3 && (in.is(2, "SYNC") || in.is(2, "ASYNC")));
    if (!known) {
      throw new CommandError("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
    }
    scripting.flush();
    in.reply().ok();
  }

  private CommandSpec kill() {
    return sub("kill", 2)
        .routing(Routing.of(Kind.INTERRUPT).localIfReadOnly())
        .flags(ALLOW_BUSY)
        .tips("request_policy:all_shards", "response_policy:one_succeeded")
        .audit(Audit.ALWAYS)
        .summary("Kills the running script unless it has written data.")
        .complexity("O(1)")
        .handler(
            (Invocation in) -> {
              scripting.kill(true, in.session());
              in.reply().ok();
            });
  }

  private CommandSpec help() {
    return Help.command(CommandGroup.SCRIPTING, "5.0.0")
        .categories(AclCategory.SCRIPTING)
        .handler(Help.of(HELP));
  }

  private static final List<String> HELP =
      List.of(
          "DEBUG (YES|SYNC|NO)",
          "    Choose whether this connection's next script runs in the Lua debugger.",
          "EXISTS <sha1> [<sha1> ...]",
          "    For each digest, reply 1 if that script is cached and 0 if not.",
          "FLUSH [ASYNC|SYNC]",
          "    Empty the script cache.",
          "    Both modes are accepted for compatibility,",
          "    and the scripts are gone before the reply in either:",
          "    * ASYNC",
          "    * SYNC",
          "KILL",
          "    Stop the script that is executing, unless it has written data.",
          "LOAD <script>",
          "    Compile and cache a script, and reply with its SHA1 digest for EVALSHA.",
          "SHOW <sha1>",
          "    Reply with the source of a cached script.");
}
