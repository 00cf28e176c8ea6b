package io.vigil.lua;

import io.vigil.lua.Frame.Then;
import io.vigil.lua.Interpreter.Stop;
import io.vigil.lua.LuaThread.Status;
import io.vigil.lua.compiler.Op;
import io.vigil.lua.compiler.Prototype;
import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;

/** Calls and returns: of Lua functions, native ones, and between threads. */
final class Calls {
  private static final int MAX_BOUNDARIES = 199;

  private final Interpreter interpreter;

  /** What the run ended with, when it has finished or failed. */
  Object[] finalResults;

  LuaError finalError;

  /** Where the run failed: chunk and line, or "". */
  String finalPosition;

  Calls(Interpreter interpreter) {
    this.interpreter = interpreter;
  }

  /** Begins a function with whatever stands in a slot; its arguments follow the slot. */
  void call(int slot, int count, int wanted, Then then, int target) {
    LuaThread t = interpreter.thread;
    Object callee = t.get(slot);
    if (callee instanceof NativeFunction function) {
      runNative(t, function, slot, count, wanted, then, target);
    } else if (callee instanceof LuaClosure closure) {
      enter(t, closure, slot, count, wanted, then, target);
    } else {
      Object method = interpreter.metamethods.of(callee, Event.CALL);
      if (!(method instanceof LuaFunction)) {
        int operand = then == Then.RESULTS ? 0 : -1;
        throw interpreter.metamethods.typeError(operand, callee, "call");
      }
      t.ensure(slot + count + 2);
      t.move(slot, slot + 1, count + 1);
      t.put(slot, method);
      call(slot, count + 1, wanted, then, target);
    }
  }

  /**
   * The instruction CALL, if it calls a Lua function with a known number of arguments; else false.
   */
  boolean enter(LuaThread t, Frame f, int i) {
    int slot = ShortWay.a(f.base, i);
    int arguments = (i >>> 16 & 0xFF) - 1;
    if (arguments < 0 || !(t.values[slot] instanceof LuaClosure callee)) {
      return false;
    }
    enter(t, callee, slot, arguments, (i >>> 24) - 1, Then.RESULTS, slot);
    return true;
  }

  /** Makes a frame for a Lua function. */
  void enter(
      LuaThread t, LuaClosure closure, int slot, int count, int wanted, Then then, int target) {
    if (then != Then.FINISH) {
      interpreter.engine.translations.called(closure.code);
    }
    Prototype prototype = closure.prototype;
    int parameters = prototype.parameters();
    int base = slot + 1;
    int extra = 0;
    if (prototype.vararg()) {
      base += count;
      extra = Math.max(count - parameters, 0);
      t.ensure(base + prototype.registers() + extra);
      base = arrangeVarargs(t, slot + 1, count, parameters);
    } else {
      t.ensure(base + prototype.registers());
      t.clear(base + count, base + parameters);
    }
    if (t.isFull()) {
      throw interpreter.error("stack overflow");
    }
    int boundaries = t.depth < 0 ? t.outerBoundaries : t.frames[t.depth].boundaries;
    if (then != Then.RESULTS && then != Then.FINISH && then != Then.NATIVE) {
      boundaries++;
      if (boundaries > MAX_BOUNDARIES) {
        throw interpreter.error("C stack overflow");
      }
    }
    Frame f = t.push();
    f.serve(closure);
    f.pc = 0;
    f.function = slot;
    f.base = base;
    f.extra = extra;
    f.tailCalls = 0;
    f.then(then);
    f.wanted = wanted;
    f.target = target;
    f.boundaries = boundaries;
  }

  /** Moves fixed parameters above the extra ones; where they begin. */
  private static int arrangeVarargs(LuaThread t, int first, int count, int parameters) {
    int fixed = Math.min(count, parameters);
    int base = first + count; // the extra ones stand right below it already
    t.move(first, base, fixed);
    t.clear(base + fixed, base + parameters);
    return base;
  }

  /** A tail call: the frame serves another function. */
  void replace(LuaThread t, Frame f, LuaClosure closure, int from, int count) {
    int slot = f.function;
    t.move(from, slot, count + 1);
    Then then = f.then;
    int tailCalls = f.tailCalls + 1;
    int boundaries = f.boundaries;
    t.depth--;
    enter(t, closure, slot, count, f.wanted, then == Then.FINISH ? then : Then.RESULTS, f.target);
    f.then(then);
    f.tailCalls = tailCalls;
    f.boundaries = boundaries;
  }

  /** Returns from a Lua function with values that begin at a slot. */
  void leave(Frame f, int from, int count) {
    interpreter.thread.depth--;
    deliver(from, count, f.wanted, f.then, f.target);
  }

  /** Hands results to the frame that is now the current one. */
  private void deliver(int from, int count, int wanted, Then then, int target) {
    LuaThread t = interpreter.thread;
    switch (then) {
      case RESULTS -> {
        if (wanted < 0) {
          t.move(from, target, count);
          t.top = target + count;
        } else {
          int have = Math.min(count, wanted);
          t.move(from, target, have);
          t.clear(target + have, target + wanted);
        }
      }
      case STORE -> t.put(target, count > 0 ? t.get(from) : null);
      case DROP -> {}
      case TEST ->
          interpreter.metamethods.decide(
              t.frame(), count > 0 && LuaOperators.isTrue(t.values[from]));
      case TEST_NOT ->
          interpreter.metamethods.decide(
              t.frame(), !(count > 0 && LuaOperators.isTrue(t.values[from])));
      case CONCAT -> {
        t.put(target, count > 0 ? t.get(from) : null);
        interpreter.metamethods.concatFrom(t.frame(), target);
      }
      case NATIVE -> {
        Frame f = t.frame();
        t.move(from, f.resultsFrom, count);
        f.top = f.resultsFrom + count;
      }
      case FINISH -> finish(t, from, count);
    }
  }

  // Native functions

  private void runNative(
      LuaThread t,
      NativeFunction function,
      int slot,
      int count,
      int wanted,
      Then then,
      int target) {
    Call call = interpreter.call;
    call.begin(t, slot + 1, count);
    call.engine.memory.enterNative(0);
    int results = function.body.run(call);
    call.engine.memory.leaveNative();
    if (results >= 0) {
      deliver(call.top - results, results, wanted, then, target);
      return;
    }
    if (results == Call.YIELD) {
      yieldValues(t, call, wanted, then, target);
      return;
    }
    int boundaries = (t.depth < 0 ? t.outerBoundaries : t.frame().boundaries) + 1;
    if (boundaries > MAX_BOUNDARIES) {
      throw new LuaError("C stack overflow");
    }
    if (t.isFull()) {
      throw interpreter.error("stack overflow");
    }
    Frame f = t.push();
    f.serve(null);
    f.function = slot;
    f.base = slot + 1;
    f.argumentCount = count;
    f.nativeFunction = function;
    f.then(then);
    f.wanted = wanted;
    f.target = target;
    f.tailCalls = 0;
    f.boundaries = boundaries;
    ask(f, call, results);
  }

  /** A waiting native function has what it waited for. */
  void continueNative(Frame f) {
    Call call = wake(f);
    conclude(f, call, f.continuation.resume(call));
  }

  /** Lets a native function see its call again. It runs, so its frame is none of those below. */
  private Call wake(Frame f) {
    LuaThread t = interpreter.thread;
    Call call = interpreter.call;
    call.begin(t, f.base, f.argumentCount);
    call.resultsFrom = f.resultsFrom;
    call.top = f.top;
    t.ensure(f.top + 24);
    call.engine.memory.enterNative(f.continuation.heldBytes());
    t.depth--;
    return call;
  }

  private void conclude(Frame f, Call call, int results) {
    call.engine.memory.leaveNative();
    if (results >= 0) {
      f.continuation = null;
      deliver(call.top - results, results, f.wanted, f.then, f.target);
    } else {
      interpreter.thread.depth++;
      ask(f, call, results);
    }
  }

  /** Does what a native function asked for; its frame is the current one. */
  private void ask(Frame f, Call call, int request) {
    f.continuation = call.continuation;
    f.resultsFrom = call.invokeAt;
    f.top = call.top;
    call.continuation = null;
    switch (request) {
      case Call.INVOKE -> {
        int count = call.top - call.invokeAt - 1;
        call(call.invokeAt, count, -1, Then.NATIVE, -1);
      }
      case Call.RESUME -> resume(call, call.toResume, call.top - call.invokeAt);
      case Call.SUSPEND -> interpreter.stop = Stop.SUSPENDED;
      case Call.REST -> {}
      default -> throw new IllegalStateException("a native function returned " + request);
    }
  }

  /** Values from the host for the native function that let the run be suspended. */
  void provide(Object[] values) {
    LuaThread t = interpreter.thread;
    Frame f = t.frame();
    t.ensure(f.resultsFrom + values.length + 1);
    for (int i = 0; i < values.length; i++) {
      t.put(f.resultsFrom + i, values[i]);
    }
    f.top = f.resultsFrom + values.length;
  }

  // Coroutines

  private void resume(Call call, LuaThread coroutine, int count) {
    LuaThread from = interpreter.thread;
    int outer = from.frame().boundaries;
    coroutine.resumer = from;
    coroutine.outerBoundaries = outer;
    from.status = Status.NORMAL;
    coroutine.status = Status.RUNNING;
    int first = call.invokeAt;
    interpreter.thread = coroutine;
    if (coroutine.yieldWanted == -2) {
      coroutine.ensure(count + 2);
      LuaThread.copy(from, first, coroutine, 1, count);
      coroutine.yieldWanted = -1;
      call(0, count, -1, Then.FINISH, 0);
    } else {
      int at = coroutine.usedSlots();
      coroutine.ensure(at + count);
      LuaThread.copy(from, first, coroutine, at, count);
      coroutine.ensure(coroutine.yieldTarget + count + 1);
      deliver(at, count, coroutine.yieldWanted, Then.RESULTS, coroutine.yieldTarget);
    }
  }

  private void yieldValues(LuaThread t, Call call, int wanted, Then then, int target) {
    boolean crosses = t.resumer == null || then != Then.RESULTS;
    for (int d = 0; d <= t.depth && !crosses; d++) {
      Frame f = t.frames[d];
      crosses =
          f.code == null
              || (f.then != Then.RESULTS && f.then != Then.FINISH)
              || (f.code[f.pc - 1] & 0xFF) == Op.TFORCALL; // calls its iterator as C does
    }
    if (crosses) {
      throw new LuaError("attempt to yield across metamethod/C-call boundary");
    }
    t.yieldWanted = wanted;
    t.yieldTarget = target;
    try {
      toResumer(t, call.top - call.argumentCount, call.argumentCount);
    } finally {
      t.status = Status.SUSPENDED; // only now: the values above its frames had to stay until here
    }
  }

  /** Goes on in the thread that resumed this one, with values of this one. */
  private void toResumer(LuaThread t, int from, int count) {
    LuaThread resumer = t.resumer;
    t.resumer = null;
    interpreter.thread = resumer;
    resumer.status = Status.RUNNING;
    Frame f = resumer.frame();
    resumer.ensure(f.resultsFrom + count + 24);
    LuaThread.copy(t, from, resumer, f.resultsFrom, count);
    f.top = f.resultsFrom + count;
  }

  private void finish(LuaThread t, int from, int count) {
    t.status = Status.DEAD;
    if (t.resumer != null) {
      toResumer(t, from, count);
      t.clear();
    } else {
      finalResults = t.toArray(from, count);
      interpreter.stop = Stop.FINISHED;
    }
  }

  // Errors

  /** Goes back to the nearest function that wants to know of an error; ends the run without one. */
  void unwind(LuaError thrown) {
    LuaError error = thrown;
    String position = "";
    for (; ; ) {
      interpreter.engine.memory.leaveNative();
      LuaThread t = interpreter.thread;
      if (position.isEmpty() && t.depth >= 0) {
        position = Interpreter.position(t.frame());
      }
      Frame f = guardOf(t);
      if (f == null && t.resumer != null) {
        t.status = Status.DEAD;
        t.clear();
        toResumer(t, 0, 0);
        f = interpreter.thread.frame();
      }
      if (f == null) {
        finalError = error;
        finalPosition = position;
        t.status = Status.DEAD;
        interpreter.stop = Stop.FINISHED;
        return;
      }
      try {
        failed(f, error);
        return;
      } catch (LuaError another) {
        error = another;
      }
    }
  }

  private void failed(Frame f, LuaError error) {
    if (error.value() instanceof LuaString message) {
      // It may be a new string that quotes a long argument, and the script may keep it.
      interpreter.engine.memory.expect(LuaString.OVERHEAD_BYTES + (long) message.length());
      interpreter.engine.memory.charge(0);
    }
    Continuation.Guarded guard = (Continuation.Guarded) f.continuation;
    f.top = f.resultsFrom;
    Call call = wake(f);
    conclude(f, call, guard.failed(call, error));
  }

  /** Cuts the frames back to one that waits and wants to know of an error; null if none does. */
  private static Frame guardOf(LuaThread t) {
    for (int d = t.depth; d >= 0; d--) {
      Frame f = t.frames[d];
      if (f.code == null && f.continuation instanceof Continuation.Guarded) {
        t.depth = d;
        return f;
      }
    }
    return null;
  }
}
