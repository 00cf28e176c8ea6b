package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.observe.CommandLog;
import io.vigil.core.observe.Observations;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;

/**
 * The commands that stood out: SLOWLOG, and COMMANDLOG, with which Valkey shows the same log and
 * two more, of large requests and of large replies.
 */
public final class LogCommands {
  private static final CommandError NEGATIVE_COUNT =
      new CommandError("ERR count should be greater than or equal to -1");
  private static final CommandError UNKNOWN_TYPE =
      new CommandError("ERR type should be one of the following: slow, large-request, large-reply");

  /** How many entries SLOWLOG GET returns by default. */
  public static final int USUAL_COUNT = 10;

  private static final String[] FOR_GET = {"request_policy:all_nodes", "nondeterministic_output"};
  private static final String[] FOR_LENGTH = {
    "request_policy:all_nodes", "response_policy:agg_sum", "nondeterministic_output"
  };
  private static final String[] FOR_RESET = {
    "request_policy:all_nodes", "response_policy:all_succeeded"
  };

  private final Observations observed;

  public LogCommands(Observations observed) {
    this.observed = observed;
  }

  public List<CommandSpec> all() {
    return List.of(slowLog(), commandLog());
  }

  private static CommandSpec.Builder sub(String name, String since, int arity) {
    return command(name)
        .group(CommandGroup.SERVER)
        .since(since)
        .arity(arity)
        .flags(ADMIN, LOADING, STALE);
  }

  private static void show(Invocation in, CommandLog log, long count) {
    long wanted = count == -1 ? log.length() : Math.min(count, log.length());
    in.reply().array(wanted);
    long written = 0;
    for (CommandLog.Entry entry : log.entries()) {
      if (written++ == wanted) {
        return;
      }
      write(in.reply(), entry);
    }
  }

  private static void write(ReplyWriter reply, CommandLog.Entry entry) {
    reply.array(6);
    reply.integer(entry.id());
    reply.integer(entry.seconds());
    reply.integer(entry.measure());
    reply.array(entry.words().size());
    entry.words().forEach(reply::bulk);
    reply.bulk(entry.address());
    reply.bulk(entry.clientName());
  }

  private static long count(Invocation in) {
    long count = in.integer(2, NEGATIVE_COUNT);
    if (count < -1) {
      throw NEGATIVE_COUNT;
    }
    return count;
  }

  private static CommandSpec help(String since, List<String> lines) {
    return Help.command(CommandGroup.SERVER, since).handler(Help.of(lines));
  }

  // ---- SLOWLOG

  private CommandSpec slowLog() {
    return command("slowlog")
        .routing(Routing.DIAGNOSTIC)
        .group(CommandGroup.SERVER)
        .since("2.2.12")
        .arity(-2)
        .summary("Inspects the slow log.")
        .complexity("That of the subcommand")
        .container(slowGet(), slowHelp(), slowLength(), slowReset());
  }

  private CommandSpec slowGet() {
    return sub("get", "2.2.12", -2)
        .tips(FOR_GET)
        .history("4.0.0", "Returns the client's address and name.")
        .arguments(arg("count", INTEGER).optional())
        .audit(Audit.NEVER)
        .summary("Returns the newest entries of the slow log.")
        .complexity("O(N) for N entries returned")
        .handler(
            (Invocation in) -> {
              in.limitSubcommand(3);
              show(in, observed.slowLog, in.count() == 3 ? count(in) : USUAL_COUNT);
            });
  }

  private CommandSpec slowLength() {
    return sub("len", "2.2.12", 2)
        .tips(FOR_LENGTH)
        .audit(Audit.NEVER)
        .summary("Counts the entries of the slow log.")
        .complexity("O(1)")
        .handler((Invocation in) -> in.reply().integer(observed.slowLog.length()));
  }

  private CommandSpec slowReset() {
    return sub("reset", "2.2.12", 2)
        .tips(FOR_RESET)
        .summary("Clears the slow log.")
        .complexity("O(N) for N logged entries")
        .handler(
            (Invocation in) -> {
              observed.slowLog.reset();
              in.reply().ok();
            });
  }

  private static CommandSpec slowHelp() {
    return help(
        "6.2.0",
        List.of(
            "GET [<count>]",
            "    Show the newest <count> entries: 10 by default, all with -1.",
            "    An entry has an ID, a Unix time, the duration in microseconds,",
            "    the command with its arguments,",
            "    and the client's address and name.",
            "LEN",
            "    Count the entries.",
            "RESET",
            "    Delete all entries."));
  }

  // ---- COMMANDLOG

  private CommandSpec commandLog() {
    return command("commandlog")
        .routing(Routing.DIAGNOSTIC)
        .group(CommandGroup.SERVER)
        .since("8.1.0")
        .arity(-2)
        .summary("Inspects the logs of slow commands, large requests and large replies.")
        .complexity("That of the subcommand")
        .container(get(), logHelp(), length(), reset());
  }

  private static ArgumentSpec type() {
    return oneOf(
        "type",
        flag("slow", "slow"),
        flag("large-request", "large-request"),
        flag("large-reply", "large-reply"));
  }

  private CommandLog log(Invocation in, int word) {
    if (in.is(word, "SLOW")) {
      return observed.slowLog;
    }
    if (in.is(word, "LARGE-REQUEST")) {
      return observed.largeRequests;
    }
    if (in.is(word, "LARGE-REPLY")) {
      return observed.largeReplies;
    }
    throw UNKNOWN_TYPE;
  }

  private CommandSpec get() {
    return sub("get", "8.1.0", 4)
        .tips(FOR_GET)
        .arguments(arg("count", INTEGER), type())
        .audit(Audit.NEVER)
        .summary("Returns the newest entries of a command log.")
        .complexity("O(N) for N entries returned")
        .handler(
            (Invocation in) -> {
              long count = count(in);
              show(in, log(in, 3), count);
            });
  }

  private CommandSpec length() {
    return sub("len", "8.1.0", 3)
        .tips(FOR_LENGTH)
        .arguments(type())
        .audit(Audit.NEVER)
        .summary("Counts the entries of a command log.")
        .complexity("O(1)")
        .handler((Invocation in) -> in.reply().integer(log(in, 2).length()));
  }

  private CommandSpec reset() {
    return sub("reset", "8.1.0", 3)
        .tips(FOR_RESET)
        .arguments(type())
        .summary("Clears a command log.")
        .complexity("O(N) for N logged entries")
        .handler(
            (Invocation in) -> {
              log(in, 2).reset();
              in.reply().ok();
            });
  }

  private static CommandSpec logHelp() {
    return help(
        "8.1.0",
        List.of(
            "GET <count> <type>",
            "    Show the newest <count> entries of a log, or all with -1.",
            "    An entry has an ID, a Unix time",
            "    and a measurement that depends on <type>:",
            "        slow: the duration in microseconds",
            "        large-request: the bytes of the request",
            "        large-reply: the bytes of the reply",
            "    The command with its arguments follows,",
            "    then the client's address and name.",
            "LEN <type>",
            "    Count the entries of a log.",
            "RESET <type>",
            "    Delete all entries of a log."));
  }
}
