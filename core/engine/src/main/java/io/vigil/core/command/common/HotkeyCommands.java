package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Rng;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.observe.InfoText;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** HOTKEYS: which keys take the time and the traffic, from START to STOP. */
public final class HotkeyCommands {
  private static final int USUAL_KEYS = 10;
  private static final int MOST_KEYS = 64;
  private static final int MOST_SECONDS = 1_000_000;
  private static final int METRICS = 2;

  private final Env env;
  private final CommandMeters meters;
  private final Supplier<BitSet> ownSlots;
  private HotkeySession session;
  private Timer end;

  /**
   * The nodes through which the session was started, and not yet stopped. A script that starts and
   * stops tracking on each node of a group reaches the primary every time.
   */
  private final Set<String> starters = new TreeSet<>();

  private HotkeySession.Options options;

  /**
   * @param ownSlots those of this node; null where it is in no cluster
   */
  public HotkeyCommands(Env env, CommandMeters meters, Supplier<BitSet> ownSlots) {
    this.env = env;
    this.meters = meters;
    this.ownSlots = ownSlots;
  }

  /** The one command of this file. */
  public CommandSpec hotkeys() {
    return command("hotkeys")
        .routing(Routing.DIAGNOSTIC)
        .group(CommandGroup.SERVER)
        .since("8.6.0")
        .arity(-2)
        .summary("Tracks hot keys.")
        .complexity("That of the subcommand")
        .container(get(), help(), reset(), start(), stop());
  }

  /** The section is empty until START, and after RESET. */
  public void writeInfo(InfoText out) {
    if (session != null) {
      out.field("hotkeys-tracking-active", isActive() ? 1 : 0);
      out.field("hotkeys-cmd-cpu-time", session.ownNanos / 1_000_000);
    }
  }

  private static CommandSpec.Builder sub(String name, int arity) {
    return command(name)
        .group(CommandGroup.SERVER)
        .since("8.6.0")
        .arity(arity)
        .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT);
  }

  private boolean isActive() {
    return session != null && session.isActive();
  }

  // ---- START

  private CommandSpec start() {
    return sub("start", -2)
        .tips("request_policy:special")
        .arguments(
            block(
                    "metrics",
                    arg("count", INTEGER),
                    flag("cpu", "CPU").optional(),
                    flag("net", "NET").optional())
                .token("METRICS"),
            arg("k", INTEGER).token("COUNT").optional(),
            arg("seconds", INTEGER).token("DURATION").optional(),
            arg("ratio", INTEGER).token("SAMPLE").optional(),
            block("slots", arg("count", INTEGER), arg("slot", INTEGER).multiple())
                .token("SLOTS")
                .optional())
        .summary("Starts tracking CPU time and network traffic per key.")
        .complexity("O(1)")
        .handler((Invocation in) -> start(in));
  }

  private void start(Invocation in) {
    if (isActive()) {
      if (starters.contains(entryNode(in)) || !new Words(in).options().equals(options)) {
        throw new CommandError("ERR hotkey tracking session already in progress");
      }
      starters.add(entryNode(in));
      in.reply().ok();
      return;
    }
    options = new Words(in).options();
    starters.clear();
    starters.add(entryNode(in));
    session = new HotkeySession(options, env, new Rng(env.entropy().nextLong()));
    meters.set(session, true);
    if (options.seconds() > 0) {
      end =
          env.timers()
              .schedule(
                  options.seconds() * 1000L,
                  () -> {
                    starters.clear();
                    end();
                  });
    }
    in.reply().ok();
  }

  private static String entryNode(Invocation in) {
    return in.session().isRelayed() ? in.session().connection().localAddress() : "";
  }

  private void end() {
    Timer.cancelIfSet(end);
    end = null;
    meters.set(session, false);
    session.end();
  }

  /** The words of START, read one after the other. */
  private final class Words {
    private final Invocation in;
    private boolean time;
    private boolean network;
    private int keys = USUAL_KEYS;
    private int seconds;
    private int ratio = 1;
    private BitSet slots;
    private int next;

    Words(Invocation in) {
      this.in = in;
    }

    HotkeySession.Options options() {
      metrics();
      while (next < in.count()) {
        if (next + 1 == in.count()) {
          throw CommandError.SYNTAX;
        }
        next += 2;
        option(next - 2);
      }
      BitSet counted = slots != null ? slots : ownSlots != null ? ownSlots.get() : allSlots();
      return new HotkeySession.Options(time, network, keys, seconds, ratio, counted, slots != null);
    }

    private static BitSet allSlots() {
      BitSet all = new BitSet();
      all.set(0, KeySlot.COUNT);
      return all;
    }

    private void metrics() {
      if (in.count() < 4 || !in.is(2, "METRICS")) {
        throw new CommandError("ERR METRICS parameter is required");
      }
      int count = number(3, 1, METRICS, "METRICS count must be > 0 and <= 2");
      next = 4 + count;
      if (next > in.count()) {
        throw new CommandError("ERR METRICS count does not match number of metric types provided");
      }
      for (int i = 4; i < next; i++) {
        // Words that name no metric are passed over, as long as another does.
        time |= metric(i, "CPU", time);
        network |= metric(i, "NET", network);
      }
      if (!time && !network) {
        throw new CommandError("ERR METRICS no valid metrics passed. Supported: CPU|NET");
      }
    }

    private boolean metric(int index, String name, boolean given) {
      if (in.is(index, name) && given) {
        throw new CommandError("ERR METRICS " + name + " defined more than once!");
      }
      return in.is(index, name);
    }

    private void option(int at) {
      if (in.is(at, "COUNT")) {
        keys = number(at + 1, 1, MOST_KEYS, "COUNT must be between 1 and 64");
      } else if (in.is(at, "DURATION")) {
        seconds = number(at + 1, 1, MOST_SECONDS, "DURATION must be between 1 and 1000000");
      } else if (in.is(at, "SAMPLE")) {
        ratio = number(at + 1, 1, Integer.MAX_VALUE, "SAMPLE ratio must be positive");
      } else if (in.is(at, "SLOTS")) {
        slots(at + 1);
      } else {
        throw CommandError.SYNTAX;
      }
    }

    private void slots(int at) {
      if (ownSlots == null) {
        throw new CommandError("ERR SLOTS parameter cannot be used in non-cluster mode");
      }
      if (slots != null) {
        throw new CommandError("ERR SLOTS parameter already specified");
      }
      int count = number(at, 1, KeySlot.COUNT, "SLOTS count must be between 1 and 16384");
      next = at + 1 + count;
      if (next > in.count()) {
        throw new CommandError("ERR not enough slot numbers provided");
      }
      BitSet own = ownSlots.get();
      slots = new BitSet();
      for (int i = at + 1; i < next; i++) {
        int slot = number(i, 0, KeySlot.COUNT - 1, "Invalid or out of range slot");
        if (!own.get(slot)) {
          throw new CommandError("ERR slot " + slot + " not handled by this node");
        }
        if (slots.get(slot)) {
          throw new CommandError("ERR duplicate slot number");
        }
        slots.set(slot);
      }
    }

    private int number(int index, int least, int most, String otherwise) {
      CommandError error = new CommandError("ERR " + otherwise);
      long number = in.integer(index, error);
      if (number < least || number > most) {
        throw error;
      }
      return (int) number;
    }
  }

  // ---- STOP, GET, RESET

  private CommandSpec stop() {
    return sub("stop", 2)
        .tips("request_policy:special")
        .summary("Stops tracking hot keys and keeps the results.")
        .complexity("O(1)")
        .handler(
            (Invocation in) -> {
              boolean isStarter = starters.remove(entryNode(in));
              if (isActive()) {
                end();
                if (!isStarter) {
                  starters.clear();
                }
              } else if (!isStarter) {
                in.reply().nil();
                return;
              }
              in.reply().ok();
            });
  }

  private CommandSpec get() {
    return sub("get", 2)
        .tips("nondeterministic_output", "request_policy:special", "response_policy:special")
        .audit(Audit.NEVER)
        .summary("Returns the hottest keys since tracking started.")
        .complexity("O(N) for N keys returned")
        .handler(
            (Invocation in) -> {
              if (session == null) {
                in.reply().nil();
                return;
              }
              in.reply().array(1);
              session.tell(in.reply());
            });
  }

  private CommandSpec reset() {
    return sub("reset", 2)
        .tips("request_policy:special")
        .summary("Discards the hot key statistics.")
        .complexity("O(1)")
        .handler(
            (Invocation in) -> {
              if (isActive()) {
                throw new CommandError(
                    "ERR hotkey tracking session in progress, stop tracking first");
              }
              session = null;
              in.reply().ok();
            });
  }

  // ---- HELP

  private static CommandSpec help() {
    return Help.command(CommandGroup.SERVER, "8.6.0").handler(Help.of(LINES));
  }

  private static final List<String> LINES =
      List.of(
          "START <METRICS count [CPU] [NET]> [COUNT k] [DURATION duration] [SAMPLE ratio]"
              + " [SLOTS count slot...]",
          "    Begin to measure which keys cause the most load.",
          "    * METRICS count [CPU] [NET]",
          "        How many metrics follow, and which:",
          "        - CPU: rank keys by their share of execution time",
          "        - NET: rank keys by their share of traffic",
          "    * COUNT k",
          "        How many keys to report for each metric, 10 by default.",
          "    * DURATION duration",
          "        Stop after this many seconds. With 0, the default, run until STOP.",
          "    * SAMPLE ratio",
          "        Measure one in <ratio> commands, chosen at random. The default, 1, measures"
              + " all.",
          "    * SLOTS count slot...",
          "        In cluster mode, measure only these slots instead of all.",
          "STOP",
          "    End the measurement and keep its results.",
          "GET",
          "    Show the results of the current or last measurement.",
          "RESET",
          "    Discard the results and free their memory.",
          "    A running measurement needs STOP first.");
}
