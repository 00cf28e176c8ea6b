package io.vigil.core.script;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Numbers;
import io.vigil.core.script.DebugSession.State;
import io.vigil.lua.LuaClosure;
import io.vigil.lua.LuaEngine;
import io.vigil.lua.LuaRun;
import io.vigil.lua.LuaTable;
import io.vigil.lua.StackLevel;
import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/** What the client of a debugged script may say while it waits. */
final class DebugCommands {
  private static final LuaString CHUNK = LuaString.of("@ldb_eval");
  private static final int EVALUATION_STEPS = 100_000;
  private static final int CONTEXT_LINES = 5;

  private final DebugSession session;
  private final DebugConsole console;
  private final ScriptRun run;
  private final CommandCalls calls;
  private final LuaEngine lua;
  private LuaRun evaluation;

  DebugCommands(DebugSession session, ScriptRun run, CommandCalls calls, LuaEngine lua) {
    this.session = session;
    this.console = session.console();
    this.run = run;
    this.calls = calls;
    this.lua = lua;
  }

  /** Does what the client says; what comes next. */
  State run(Arguments words) {
    int count = words.count();
    switch (words.text(0).toLowerCase(Locale.ROOT)) {
      case "s", "step", "n", "next" -> {
        session.stepOn();
        return State.RUNS;
      }
      case "c", "continue" -> {
        return State.RUNS;
      }
      case "a", "abort" -> {
        return State.ABORTS;
      }
      case "h", "help" -> HELP.lines().forEach(console::add);
      case "l", "list" ->
          console.addSourceAround(
              count > 1 ? integer(words, 1) : 0, count > 2 ? integer(words, 2) : CONTEXT_LINES);
      case "w", "whole" -> console.addSourceAround(1, 1_000_000);
      case "p", "print" -> print(words);
      case "b", "break" -> breakpoints(words);
      case "t", "trace" -> trace();
      case "m", "maxlen" -> maxLength(words);
      case "e", "eval" -> {
        return count > 1 ? beginEvaluation(words) : unknown();
      }
      case "r", "redis" -> {
        return count > 1 ? call(words) : unknown();
      }
      default -> {
        return unknown();
      }
    }
    return State.WAITS;
  }

  private State unknown() {
    console.add("<error> Unknown Redis Lua debugger command or wrong number of arguments.");
    return State.WAITS;
  }

  /** The number at the beginning of a word; 0 if there is none. */
  private static int integer(Arguments words, int index) {
    String text = words.text(index).strip();
    int end = text.startsWith("-") ? 1 : 0;
    while (end < text.length() && Character.isDigit(text.charAt(end))) {
      end++;
    }
    byte[] digits = text.substring(0, end).getBytes(StandardCharsets.ISO_8859_1);
    long number = Numbers.parseLong(digits, 0, digits.length, 0);
    return (int) Arithmetic.clamp(number, Integer.MIN_VALUE + 1L, Integer.MAX_VALUE);
  }

  private void breakpoints(Arguments words) {
    if (words.count() == 1) {
      console.addBreakpoints();
    }
    for (int i = 1; i < words.count(); i++) {
      int line = integer(words, i);
      if (line != 0) {
        console.changeBreakpoint(line);
      } else if (words.text(i).equals("0")) {
        console.clearBreakpoints();
        console.add("All breakpoints removed.");
      } else {
        console.add("Invalid argument:'" + words.text(i) + "'");
      }
    }
  }

  private void maxLength(Arguments words) {
    if (words.count() == 2) {
      console.mostChars(integer(words, 1));
    }
    console.add(
        console.mostChars() == 0
            ? "<value> replies are unlimited."
            : "<value> replies are truncated at " + console.mostChars() + " bytes.");
  }

  // ---- variables and functions

  private void print(Arguments words) {
    if (words.count() == 2) {
      printOne(words.text(1));
      return;
    }
    List<StackLevel.Variable> variables = run.stack().get(0).variables();
    for (StackLevel.Variable variable : variables) {
      console.addCut("<value> " + variable.name() + " = " + text(variable.value()));
    }
    if (variables.isEmpty()) {
      console.add("No local variables in the current context.");
    }
  }

  private String text(Object value) {
    return DebugText.ofValue(value, console.mostChars());
  }

  /** The first variable of that name, from the innermost function on. */
  private void printOne(String name) {
    for (StackLevel level : run.stack()) {
      for (StackLevel.Variable variable : level.variables()) {
        if (variable.name().equals(name)) {
          console.addCut("<value> " + text(variable.value()));
          return;
        }
      }
    }
    if (name.equals("KEYS") || name.equals("ARGV")) {
      console.addCut("<value> " + text(lua.globals().get(lua.name(name))));
    } else {
      console.add("No such variable.");
    }
  }

  private void trace() {
    String direction = "In ";
    for (StackLevel level : run.stack()) {
      console.add(direction + (level.function() == null ? "top level" : level.function()) + ":");
      console.addSource(level.line());
      direction = "From ";
    }
  }

  // ---- code and commands

  private State beginEvaluation(Arguments words) {
    StringBuilder code = new StringBuilder();
    for (int i = 1; i < words.count(); i++) {
      code.append(i > 1 ? " " : "").append(words.text(i));
    }
    try {
      evaluation = lua.startWithin(load(code.toString()));
      return State.EVALUATES;
    } catch (LuaError error) {
      console.add("<error> " + ErrorTexts.text(error));
      return State.WAITS;
    }
  }

  /** Code may be an expression or statements. */
  private LuaClosure load(String code) {
    try {
      return lua.load(("return " + code).getBytes(StandardCharsets.ISO_8859_1), CHUNK);
    } catch (LuaError noExpression) {
      return lua.load(code.getBytes(StandardCharsets.ISO_8859_1), CHUNK);
    }
  }

  /** Goes on with code of the client; true once it is done. */
  boolean evaluate() {
    LuaRun.State state = evaluation.advance(EVALUATION_STEPS);
    if (state == LuaRun.State.INTERRUPTED) {
      return false;
    }
    if (state == LuaRun.State.FINISHED) {
      Object[] results = evaluation.results();
      console.addCut("<retval> " + text(results.length == 0 ? null : results[0]));
    } else {
      LuaError error = evaluation.error();
      Object message =
          error.value() instanceof LuaTable table ? table.get(lua.name("err")) : error.value();
      console.add("<error> " + ErrorTexts.text(new LuaError(message)));
    }
    return true;
  }

  private State call(Arguments words) {
    Arguments command = new Arguments();
    for (int i = 1; i < words.count(); i++) {
      command.add(words.array(i), words.offset(i), words.length(i));
    }
    session.showCall(command);
    String refusal = calls.call(run, command);
    if (refusal != null) {
      session.showRefusal(refusal);
    } else {
      session.showReply(calls.output());
      calls.output().clear();
    }
    return State.WAITS;
  }

  private static final String HELP =
      """
      Redis Lua debugger help:
      [h]elp               List these commands.
      [s]tep               Execute one line.
      [n]ext               The same as step.
      [c]ontinue           Resume until a breakpoint or the end.
      [l]ist               Print the source near the current line.
      [l]ist [line]        Print the source near that line,
                           or near the current one for 0.
      [l]ist [line] [ctx]  The same, with [ctx] lines of context
                           on each side.
      [w]hole              Print the entire script.
      [p]rint              Print every local variable.
      [p]rint <var>        Print one local variable,
                           or KEYS or ARGV.
      [b]reak              List the breakpoints.
      [b]reak <line>       Set a breakpoint.
      [b]reak -<line>      Clear a breakpoint.
      [b]reak 0            Clear every breakpoint.
      [t]race              Print the call stack.
      [e]val <code>        Run Lua code, which cannot see local variables.
      [r]edis <cmd>        Run a server command and print its reply.
      [m]axlen [len]       Show or set the length at which output is cut off.
                           0 turns the limit off.
      [a]bort              End the script with an error. In sync mode,
                           its writes so far remain.

      A script can call:
      redis.debug()        Print its arguments in the debugger.
      redis.breakpoint()   Pause before the next line,
                           as at a breakpoint.
      """;
}
