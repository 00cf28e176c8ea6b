package io.vigil.lua;

import io.vigil.lua.compiler.LuaCompiler;
import io.vigil.lua.compiler.Prototype;
import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A Lua 5.1 machine: its globals, its limits and what runs in it. Engines share nothing; one is
 * used by one Java thread at a time.
 */
public final class LuaEngine {
  private static final int MAX_KNOWN_STRINGS = 20_000;

  final MemoryAccount memory;
  final Translations translations = new Translations();
  private final Map<LuaString, LuaString> strings = new HashMap<>();
  private final Interpreter interpreter;
  private final LuaThread mainThread;
  private final LuaTable globals;
  private final LuaUserdata nullPointer = new LuaUserdata(0);
  private final List<Object> kept = new ArrayList<>();
  private Iterable<Object> keptByHost = List.of();
  private LuaTable stringMetatable;

  /** The run that has not ended; null without one, so that nothing keeps what the last returned. */
  private LuaRun current;

  LineWatcher lineWatcher = line -> false;
  private int ids;
  private int censuses;

  /**
   * An engine without any library; see {@link io.vigil.lua.lib.Libraries}.
   *
   * @param memoryLimitBytes what its values may need before a script gets an error
   */
  public LuaEngine(long memoryLimitBytes) {
    memory = new MemoryAccount(this::reachableBytes, memoryLimitBytes);
    interpreter = new Interpreter(this);
    mainThread = new LuaThread(nextId(), memory);
    globals = newTable(0, 0);
  }

  // Values

  int nextId() {
    return ++ids;
  }

  /** The table of global variables. */
  public LuaTable globals() {
    return globals;
  }

  /** A new table. */
  public LuaTable newTable() {
    return new LuaTable(nextId(), this, 0, 0);
  }

  /** A new table with room for entries 1..n and for others. */
  public LuaTable newTable(int arraySize, int hashSize) {
    return new LuaTable(nextId(), this, arraySize, hashSize);
  }

  /** A new string that counts into the memory account; it takes the bytes over. */
  public LuaString newString(byte[] bytes) {
    memory.charge(LuaString.OVERHEAD_BYTES + (long) bytes.length);
    return LuaString.wrap(bytes);
  }

  /** The string of a text, the same object for the same text. */
  public LuaString name(String text) {
    LuaString string = LuaString.of(text);
    LuaString known = strings.putIfAbsent(string, string);
    return known == null ? string : known;
  }

  /**
   * A native function.
   *
   * @param held the values of Lua that the body refers to, for the memory account
   */
  public NativeFunction function(String name, NativeFunction.Body body, Object... held) {
    memory.charge(NativeFunction.OVERHEAD_BYTES);
    return new NativeFunction(nextId(), name, body, held);
  }

  /** Puts a native function into a table under its name. */
  public void register(LuaTable table, String name, NativeFunction.Body body) {
    table.set(name(name), function(name, body));
  }

  /** A userdata, which is equal to itself only. */
  public LuaUserdata newUserdata() {
    return new LuaUserdata(nextId());
  }

  /** The null pointer as a value: what cjson calls null. */
  public LuaUserdata nullPointer() {
    return nullPointer;
  }

  /** Sets the metatable that all strings share. */
  public void setStringMetatable(LuaTable metatable) {
    stringMetatable = metatable;
  }

  /** The metatable of any value, or null. */
  public LuaTable metatable(Object value) {
    if (value instanceof LuaTable table) {
      return table.metatable;
    }
    if (value instanceof LuaString) {
      return stringMetatable;
    }
    return value instanceof LuaUserdata userdata ? userdata.metatable : null;
  }

  /** Keeps a value alive in the eyes of the memory account, as long as the engine lives. */
  public void keep(Object value) {
    kept.add(value);
  }

  /** The name that {@code tostring} prints for a value without a text of its own. */
  public static String address(Object value) {
    int id =
        switch (value) {
          case LuaTable table -> table.id;
          case LuaFunction function -> function.id;
          case LuaThread thread -> thread.id;
          case LuaUserdata userdata -> userdata.id;
          default -> throw new IllegalArgumentException("has no address: " + value);
        };
    if (id == 0) {
      return "(nil)";
    }
    String digits = Long.toHexString(0x5581_0000_0000L + 32L * id);
    return "0x" + digits;
  }

  /** Keeps whatever {@code values} gives, each time that it is asked anew. */
  public void keepEach(Iterable<Object> values) {
    keptByHost = values;
  }

  // Running

  /** Counts what was done with so many bytes into the steps of the script. */
  void spendOnBytes(long bytes) {
    interpreter.spend(bytes / Call.BYTES_PER_STEP);
  }

  /**
   * Compiles source text into a function.
   *
   * @param name the name of the source, see {@link LuaCompiler#compile}
   * @throws LuaError that tells where it is wrong
   */
  public LuaClosure load(byte[] source, LuaString name) {
    return load(source, name, false);
  }

  /**
   * As {@link #load(byte[], LuaString)}, for a debugger: {@code watcher} is asked at each line of
   * this code, and of no other.
   */
  public LuaClosure loadWatched(byte[] source, LuaString name, LineWatcher watcher) {
    lineWatcher = watcher;
    return load(source, name, true);
  }

  private LuaClosure load(byte[] source, LuaString name, boolean watched) {
    memory.charge(source.length);
    interpreter.spend(source.length / 8);
    if (strings.size() > MAX_KNOWN_STRINGS) {
      strings.clear();
    }
    Prototype prototype = LuaCompiler.compile(source, name, strings, watched, memory::charge);
    return new LuaClosure(nextId(), translations.of(prototype), new Cell[0], globals);
  }

  /**
   * Says where functions that run much are made classes of the JVM, which run faster. Nothing else
   * depends on it. Without this call the engine does it itself, which takes it some milliseconds
   * for each.
   */
  public void translateIn(Background background) {
    translations.translateIn(background);
  }

  /**
   * Begins to run a function; nothing happens before {@link LuaRun#advance}.
   *
   * @throws IllegalStateException if another run of this engine has neither ended nor been
   *     abandoned
   */
  public LuaRun start(LuaFunction function, Object... arguments) {
    if (current != null) {
      throw new IllegalStateException("another run of this engine has not ended");
    }
    current = new LuaRun(this, interpreter, mainThread, function, arguments);
    return current;
  }

  /**
   * Begins to run a function while another run is {@link LuaRun.State#PAUSED}, which may go on once
   * this one is over.
   */
  public LuaRun startWithin(LuaFunction function, Object... arguments) {
    if (current == null || current.state() != LuaRun.State.PAUSED) {
      throw new IllegalStateException("no run of this engine is paused");
    }
    LuaThread thread = new LuaThread(nextId(), memory);
    return new LuaRun(this, interpreter, thread, function, arguments);
  }

  void ended(LuaRun run) {
    if (run == current) {
      current = null;
    }
  }

  /** Runs a function to its end; for libraries and tests, which need no interruption. */
  public Object[] run(LuaFunction function, Object... arguments) {
    LuaRun run = start(function, arguments);
    LuaRun.State state;
    do {
      state = run.advance(Integer.MAX_VALUE);
    } while (state == LuaRun.State.INTERRUPTED);
    if (state == LuaRun.State.FAILED) {
      throw run.error();
    }
    if (state != LuaRun.State.FINISHED) {
      throw new IllegalStateException("the run was suspended by a native function");
    }
    return run.results();
  }

  // Memory

  /**
   * Says that the host is about to allocate so many bytes for the script.
   *
   * @throws LuaError if they are too many
   */
  public void reserve(long bytes) {
    memory.charge(bytes);
  }

  /** Says that bytes which the running native function reserved are no part of its result. */
  public void release(long bytes) {
    memory.release(bytes);
  }

  /** Sets what the values of this engine may need. */
  public void setMemoryLimit(long bytes) {
    memory.setLimit(bytes);
  }

  /** Bytes that its values need, and up to 64 KB of garbage. */
  public long usedBytes() {
    return memory.estimatedBytes();
  }

  /** Counts what its values need now. */
  public long countUsedBytes() {
    return memory.count();
  }

  private long reachableBytes(long allocatedBytes) {
    Census census = new Census(++censuses);
    census.visit(globals);
    census.visit(stringMetatable);
    census.visit(mainThread);
    census.visit(interpreter.thread);
    kept.forEach(census::visit);
    keptByHost.forEach(census::visit);
    long bytes = census.finish();
    spendOnBytes(bytes + allocatedBytes);
    return bytes;
  }

  /** Adds up everything that can be reached. It keeps its own list: depth is no matter. */
  private static final class Census {
    private final int round;
    private final Deque<Object> open = new ArrayDeque<>();
    private long bytes;

    Census(int round) {
      this.round = round;
    }

    void visit(Object value) {
      switch (value) {
        case LuaString string -> {
          if (string.countIn(round)) {
            bytes += LuaString.OVERHEAD_BYTES + string.length();
          }
        }
        case Double number -> bytes += LuaTable.NUMBER_BYTES;
        case LuaTable table -> {
          if (table.countedIn != round) {
            table.countedIn = round;
            open.push(table);
          }
        }
        case LuaFunction function -> {
          if (function.countedIn != round) {
            function.countedIn = round;
            open.push(function);
          }
        }
        case FunctionCode code -> {
          if (code.countedIn != round) {
            code.countedIn = round;
            open.push(code);
          }
        }
        case LuaThread thread -> {
          if (thread.countedIn != round) {
            thread.countedIn = round;
            open.push(thread);
          }
        }
        case Cell cell -> {
          bytes += 32;
          visit(cell.content);
        }
        case LuaUserdata userdata -> visit(userdata.metatable);
        case null, default -> {
          // Booleans need nothing.
        }
      }
    }

    long finish() {
      while (!open.isEmpty()) {
        switch (open.pop()) {
          case LuaTable table -> entries(table);
          case LuaClosure closure -> closure(closure);
          case NativeFunction function -> {
            bytes += NativeFunction.OVERHEAD_BYTES;
            visitAll(function.held);
          }
          case FunctionCode code -> {
            bytes += code.prototype.ownBytes();
            visitAll(code.prototype.constants());
            visitAll(code.functions);
          }
          case LuaThread thread -> stack(thread);
          default -> throw new IllegalStateException("not a container");
        }
      }
      return bytes;
    }

    private void visitAll(Object[] values) {
      for (Object value : values) {
        visit(value);
      }
    }

    private void entries(LuaTable table) {
      bytes += table.ownBytes();
      visit(table.metatable);
      visitAll(table.arrayPart());
      visitAll(table.nodePart()); // A removed entry still holds its key.
    }

    private void closure(LuaClosure closure) {
      bytes += 48 + 8L * closure.upvalues.length;
      visit(closure.code);
      visit(closure.environment);
      visitAll(closure.upvalues);
    }

    private void stack(LuaThread thread) {
      bytes += 512 + 12L * thread.values.length + 4L * thread.frames.length;
      int end = thread.usedSlots();
      for (int i = 0; i < end; i++) {
        visit(thread.values[i]);
      }
      for (int d = 0; d <= thread.depth; d++) {
        Frame frame = thread.frames[d];
        bytes += 88;
        visit(frame.closure);
        if (frame.closure == null && frame.continuation != null) {
          bytes += frame.continuation.heldBytes();
        }
      }
      visit(thread.resumer);
      if (thread.isWaiting()) {
        thread.forgetCallsThatAreOver();
      }
    }
  }
}
