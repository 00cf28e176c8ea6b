package io.vigil.core.script;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandFlag.MAY_REPLICATE;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_MANDATORY_KEYS;
import static io.vigil.core.spec.CommandFlag.READONLY;
import static io.vigil.core.spec.CommandFlag.SKIP_MONITOR;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.common.Monitors;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeySpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;

/** EVAL and its like. */
final class EvalCommands {
  private static final CommandError NO_SCRIPT =
      new CommandError("NOSCRIPT No matching script. Please use EVAL.");
  private static final String ANY_USE =
      "We cannot tell how the keys will be used so we assume the worst, ";

  private final Scripting scripting;

  EvalCommands(Scripting scripting) {
    this.scripting = scripting;
  }

  List<CommandSpec> all() {
    return List.of(eval(), evalSha(), evalReadOnly(), evalShaReadOnly());
  }

  private static CommandSpec.Builder runner(String name, String since, String what) {
    return command(name)
        .group(CommandGroup.SCRIPTING)
        .since(since)
        .arity(-3)
        .flags(NOSCRIPT, SKIP_MONITOR, NO_MANDATORY_KEYS, STALE)
        .categories(AclCategory.SCRIPTING)
        .arguments(
            arg(what, STRING),
            arg("numkeys", INTEGER),
            keyArg("key").optional().multiple(),
            arg("arg", STRING).optional().multiple())
        .complexity("That of the script");
  }

  static KeySpec writtenKeys() {
    return key(2).keynum(0, 1, 1).rw().access().update();
  }

  static KeySpec readKeys() {
    return key(2).keynum(0, 1, 1).ro().access();
  }

  private CommandSpec eval() {
    return runner("eval", "2.6.0", "script")
        .routing(Routing.of(Kind.EVAL))
        .flags(MAY_REPLICATE)
        .keys(writtenKeys().notes(ANY_USE + "RW and UPDATE"))
        .flagFinder(this::flagsOfSource)
        .summary("Runs a Lua script.")
        .handler((DataInvocation in) -> evalSource(in, false));
  }

  private CommandSpec evalSha() {
    return runner("evalsha", "2.6.0", "sha1")
        .routing(Routing.ONE_SLOT)
        .flags(MAY_REPLICATE)
        .keys(writtenKeys())
        .flagFinder(this::flagsOfDigest)
        .summary("Runs a cached Lua script by its SHA-1 digest.")
        .handler((DataInvocation in) -> evalDigest(in, false));
  }

  private CommandSpec evalReadOnly() {
    return runner("eval_ro", "7.0.0", "script")
        .routing(Routing.of(Kind.EVAL))
        .flags(READONLY)
        .keys(readKeys().notes(ANY_USE + "RO and ACCESS"))
        .flagFinder(this::flagsOfSource)
        .summary("Runs a read-only Lua script.")
        .handler((DataInvocation in) -> evalSource(in, true));
  }

  private CommandSpec evalShaReadOnly() {
    return runner("evalsha_ro", "7.0.0", "sha1")
        .routing(Routing.ONE_SLOT)
        .flags(READONLY)
        .keys(readKeys())
        .flagFinder(this::flagsOfDigest)
        .summary("Runs a cached read-only Lua script by its SHA-1 digest.")
        .handler((DataInvocation in) -> evalDigest(in, true));
  }

  private long flagsOfSource(Arguments words, long declared) {
    if (words.count() < 3) {
      return declared;
    }
    Script script = scripting.cache().bySource(words, 1);
    if (script != null) {
      return Scripting.commandFlags(declared, script.flags());
    }
    try {
      return Scripting.commandFlags(declared, Shebang.of(words.copy(1)).flags());
    } catch (CommandError wrong) {
      // It is told when the script is to run.
      return declared;
    }
  }

  private long flagsOfDigest(Arguments words, long declared) {
    Script script = words.count() < 3 ? null : scripting.cache().byDigest(words, 1);
    return script == null ? declared : Scripting.commandFlags(declared, script.flags());
  }

  private void evalSource(DataInvocation in, boolean readOnly) {
    tellMonitors(in);
    if (scripting.debugger().watches(in.session())) {
      scripting.debugger().eval(in, readOnly);
      return;
    }
    int keys = keyCount(in);
    Script script = scripting.cache().bySource(in.arguments(), 1);
    if (script == null) {
      script = scripting.load(in.arguments(), 1, false);
    }
    scripting.eval(in, script, keys, readOnly);
  }

  private void evalDigest(DataInvocation in, boolean readOnly) {
    tellMonitors(in);
    if (scripting.debugger().watches(in.session())) {
      throw new CommandError("ERR Please use EVAL instead of EVALSHA for debugging");
    }
    if (in.arguments().length(1) != 40) {
      throw NO_SCRIPT;
    }
    int keys = keyCount(in);
    Script script = scripting.cache().byDigest(in.arguments(), 1);
    if (script == null) {
      throw NO_SCRIPT;
    }
    scripting.eval(in, script, keys, readOnly);
  }

  /** Monitors see the command before those that it calls. */
  static void tellMonitors(DataInvocation in) {
    Monitors monitors = in.services().monitors();
    if (!monitors.isEmpty()) {
      monitors.feed(in, in.databaseIndex(), in.services().clock().wallMicros());
    }
  }

  static int keyCount(DataInvocation in) {
    return keyCount(in, in.integer(2));
  }

  static int keyCount(DataInvocation in, long keys) {
    if (keys > in.count() - 3) {
      throw new CommandError("ERR Number of keys can't be greater than number of args");
    }
    if (keys < 0) {
      throw new CommandError("ERR Number of keys can't be negative");
    }
    return (int) keys;
  }
}
