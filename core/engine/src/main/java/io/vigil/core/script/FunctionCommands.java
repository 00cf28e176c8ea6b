package io.vigil.core.script;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.ALLOW_BUSY;
import static io.vigil.core.spec.CommandFlag.DENYOOM;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.MAY_REPLICATE;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_MANDATORY_KEYS;
import static io.vigil.core.spec.CommandFlag.READONLY;
import static io.vigil.core.spec.CommandFlag.SKIP_MONITOR;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandFlag.WRITE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Glob;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.common.Help;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** FUNCTION and FCALL. */
final class FunctionCommands {
  private static final String ANY_USE =
      "We cannot tell how the keys will be used so we assume the worst, ";

  private final Scripting scripting;
  private final Functions functions;
  private final LibraryPayload payload;

  FunctionCommands(Scripting scripting, Functions functions, LibraryPayload payload) {
    this.scripting = scripting;
    this.functions = functions;
    this.payload = payload;
  }

  List<CommandSpec> all() {
    return List.of(
        call("fcall")
            .routing(Routing.ONE_SLOT)
            .flags(MAY_REPLICATE)
            .keys(EvalCommands.writtenKeys().notes(ANY_USE + "RW and UPDATE"))
            .summary("Calls a function.")
            .handler((DataInvocation in) -> call(in, false)),
        call("fcall_ro")
            .routing(Routing.ONE_SLOT)
            .flags(READONLY)
            .keys(EvalCommands.readKeys().notes(ANY_USE + "RO and ACCESS"))
            .summary("Calls a read-only function.")
            .handler((DataInvocation in) -> call(in, true)),
        function());
  }

  // ---- FCALL

  private CommandSpec.Builder call(String name) {
    return command(name)
        .group(CommandGroup.SCRIPTING)
        .since("7.0.0")
        .arity(-3)
        .flags(NOSCRIPT, SKIP_MONITOR, NO_MANDATORY_KEYS, STALE)
        .categories(AclCategory.SCRIPTING)
        .arguments(
            arg("function", STRING),
            arg("numkeys", INTEGER),
            keyArg("key").optional().multiple(),
            arg("arg", STRING).optional().multiple())
        .flagFinder(this::flagsOfFunction)
        .complexity("That of the function");
  }

  private long flagsOfFunction(Arguments words, long declared) {
    Library.Function function =
        words.count() < 2 ? null : functions.current().function(words.text(1));
    return function == null ? declared : Scripting.commandFlags(declared, function.flags());
  }

  private void call(DataInvocation in, boolean readOnly) {
    EvalCommands.tellMonitors(in);
    Library.Function function = functions.current().function(in.text(1));
    if (function == null) {
      throw new CommandError("ERR Function not found");
    }
    long keys = in.integer(2, new CommandError("ERR Bad number of keys provided"));
    scripting.fcall(in, function, EvalCommands.keyCount(in, keys), readOnly);
  }

  // ---- FUNCTION

  private CommandSpec function() {
    return command("function")
        .routing(Routing.FIRST_GROUP.localIfReadOnly())
        .group(CommandGroup.SCRIPTING)
        .since("7.0.0")
        .arity(-2)
        .summary("Manages function libraries.")
        .complexity("That of the subcommand")
        .container(delete(), dump(), flush(), help(), kill(), list(), load(), restore(), stats());
  }

  private static CommandSpec.Builder sub(String name, int arity) {
    return command(name)
        .group(CommandGroup.SCRIPTING)
        .since("7.0.0")
        .arity(arity)
        .categories(AclCategory.SCRIPTING);
  }

  private static CommandSpec.Builder changing(String name, int arity) {
    return sub(name, arity)
        .routing(Routing.SHARED_STATE)
        .flags(NOSCRIPT, WRITE)
        .tips("request_policy:all_shards", "response_policy:all_succeeded");
  }

  private CommandSpec load() {
    return changing("load", -3)
        .flags(DENYOOM)
        .arguments(flag("replace", "REPLACE").optional(), arg("function-code", STRING))
        .audit(Audit.showing(0))
        .summary("Loads a library of functions.")
        .complexity("O(N) for N bytes of source")
        .handler((DataInvocation in) -> load(in));
  }

  private void load(DataInvocation in) {
    boolean replacing = false;
    for (int i = 2; i < in.count() - 1; i++) {
      if (!in.is(i, "REPLACE")) {
        throw new CommandError("ERR Unknown option given: " + in.text(i));
      }
      replacing = true;
    }
    byte[] source = in.arguments().copy(in.count() - 1);
    boolean limited = !in.origin().mustObey();
    scripting.requireRoomForLibrary(in, source);
    String name = functions.load(functions.current(), source, replacing, limited);
    in.dirty(1);
    in.reply().bulk(name);
  }

  private CommandSpec delete() {
    return changing("delete", 3)
        .arguments(arg("library-name", STRING))
        .audit(Audit.ALWAYS)
        .summary("Deletes a library of functions.")
        .complexity("O(1)")
        .handler((DataInvocation in) -> delete(in));
  }

  private void delete(DataInvocation in) {
    Library library = functions.current().library(in.text(2));
    if (library == null) {
      throw new CommandError("ERR Library not found");
    }
    functions.current().remove(library);
    in.dirty(1);
    in.reply().ok();
  }

  private CommandSpec flush() {
    return changing("flush", -2)
        .arguments(oneOf("async", flag("async", "ASYNC"), flag("sync", "SYNC")).optional())
        .audit(Audit.ALWAYS)
        .summary("Deletes all functions.")
        .complexity("O(N) for N functions")
        .handler((DataInvocation in) -> flush(in));
  }

  private void flush(DataInvocation in) {
    in.limitSubcommand(3);
    if (in.count() == 3 && !in.is(2, "SYNC") && !in.is(2, "ASYNC")) {
      throw new CommandError("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
    }
    functions.replaceAll(functions.newSet());
    in.dirty(1);
    in.reply().ok();
  }

  private CommandSpec dump() {
    return sub("dump", 2)
        .flags(NOSCRIPT)
        .summary("Serializes all function libraries.")
        .complexity("O(N) for N functions")
        .handler((DataInvocation in) -> in.reply().bulk(payload.of(functions.current().sources())));
  }

  private CommandSpec restore() {
    return changing("restore", -3)
        .flags(DENYOOM)
        .arguments(
            arg("serialized-value", STRING),
            oneOf(
                    "policy",
                    flag("flush", "FLUSH"),
                    flag("append", "APPEND"),
                    flag("replace", "REPLACE"))
                .optional())
        .audit(Audit.showing(0))
        .summary("Restores function libraries from a FUNCTION DUMP payload.")
        .complexity("O(N) for N functions in the value")
        .handler((DataInvocation in) -> restore(in));
  }

  private void restore(DataInvocation in) {
    in.limitSubcommand(4);
    boolean replace = in.count() == 4 && in.is(3, "REPLACE");
    boolean flush = in.count() == 4 && in.is(3, "FLUSH");
    if (in.count() == 4 && !replace && !flush && !in.is(3, "APPEND")) {
      throw new CommandError(
          "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
    }
    LibrarySet restored = functions.newSet();
    boolean limited = !in.origin().mustObey();
    long mostBytes =
        limited ? Math.max(MemoryBudget.SMALL_BYTES, in.budget().availableBytes()) : Long.MAX_VALUE;
    List<byte[]> sources = payload.read(in.arguments().copy(2), mostBytes);
    for (byte[] source : sources) {
      scripting.requireRoomForLibrary(in, source);
      functions.load(restored, source, false, limited);
    }
    if (flush) {
      functions.replaceAll(restored);
    } else {
      functions.current().join(restored, replace);
    }
    // A replica, or this node with another rdb-version-check, may refuse the payload's version.
    byte[][] words = new byte[in.count()][];
    Arrays.setAll(words, i -> i == 2 ? payload.of(sources) : in.arguments().copy(i));
    in.rewrite(words);
    in.dirty(1);
    in.reply().ok();
  }

  private CommandSpec kill() {
    return sub("kill", 2)
        .routing(Routing.of(Kind.INTERRUPT).localIfReadOnly())
        .flags(NOSCRIPT, ALLOW_BUSY)
        .tips("request_policy:all_shards", "response_policy:one_succeeded")
        .audit(Audit.ALWAYS)
        .summary("Kills the running function unless it has written data.")
        .complexity("O(1)")
        .handler(
            (DataInvocation in) -> {
              scripting.kill(false, in.session());
              in.reply().ok();
            });
  }

  private CommandSpec stats() {
    return sub("stats", 2)
        .flags(NOSCRIPT, ALLOW_BUSY)
        .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
        .summary("Returns the running function and engine statistics.")
        .complexity("O(1)")
        .handler((DataInvocation in) -> stats(in));
  }

  private void stats(DataInvocation in) {
    ScriptRun running = scripting.running();
    if (running != null && running.isEval()) {
      throw new CommandError(Scripting.BUSY_SCRIPT);
    }
    ReplyWriter reply = in.reply();
    reply.map(2);
    reply.bulk("running_script");
    if (running == null) {
      reply.nil();
    } else {
      reply.map(3);
      reply.field("name", running.name());
      reply.bulk("command");
      Arguments words = running.words();
      reply.array(words.count());
      for (int i = 0; i < words.count(); i++) {
        reply.bulk(words.array(i), words.offset(i), words.length(i));
      }
      reply.field("duration_ms", running.elapsedMs());
    }
    reply.bulk("engines");
    reply.map(1);
    reply.bulk("LUA");
    reply.map(2);
    reply.field("libraries_count", functions.current().libraryCount());
    reply.field("functions_count", functions.current().functionCount());
  }

  private CommandSpec list() {
    return sub("list", -2)
        .flags(NOSCRIPT)
        .tips("nondeterministic_output_order")
        .arguments(
            arg("library-name-pattern", STRING).token("LIBRARYNAME").optional(),
            flag("withcode", "WITHCODE").optional())
        .summary("Lists the libraries and their functions.")
        .complexity("O(N) for N functions")
        .handler((DataInvocation in) -> list(in));
  }

  private void list(DataInvocation in) {
    boolean withCode = false;
    String pattern = null;
    for (int i = 2; i < in.count(); i++) {
      if (!withCode && in.is(i, "WITHCODE")) {
        withCode = true;
      } else if (pattern == null && in.is(i, "LIBRARYNAME")) {
        if (i == in.count() - 1) {
          throw new CommandError("ERR library name argument was not given");
        }
        pattern = in.text(++i);
      } else {
        throw new CommandError("ERR Unknown argument " + in.text(i));
      }
    }
    List<Library> shown = new ArrayList<>();
    for (Library library : functions.current().libraries()) {
      if (pattern == null || Glob.matchesIgnoringCase(pattern, library.name())) {
        shown.add(library);
      }
    }
    in.reply().array(shown.size());
    for (Library library : shown) {
      write(in.reply(), library, withCode);
    }
  }

  private static void write(ReplyWriter reply, Library library, boolean withCode) {
    reply.map(withCode ? 4 : 3);
    reply.field("library_name", library.name());
    reply.field("engine", "LUA");
    reply.bulk("functions");
    reply.array(library.functions().size());
    for (Library.Function function : library.functions().values()) {
      reply.map(3);
      reply.field("name", function.name());
      reply.bulk("description");
      if (function.description() == null) {
        reply.nil();
      } else {
        reply.bulk(function.description());
      }
      reply.bulk("flags");
      List<String> flags = function.flags().names();
      reply.set(flags.size());
      flags.forEach(reply::simple);
    }
    if (withCode) {
      reply.bulk("library_code");
      reply.bulk(library.source());
    }
  }

  private CommandSpec help() {
    return sub("help", 2)
        .flags(LOADING, STALE)
        .summary("Lists the subcommands.")
        .complexity("O(1)")
        .handler(Help.of(FunctionHelp.LINES));
  }
}
