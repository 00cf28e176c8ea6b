package io.vigil.lua;

import java.util.Arrays;

/**
 * A coroutine, or the main thread of an engine: a stack of values, and a stack of frames upon it.
 * No thread of Java belongs to it.
 *
 * <p>A number is no object as long as it is on the stack: {@link #NUMBER} stands in its slot, and
 * its value beside it. It becomes a {@code Double} where it leaves the stack, for a table say.
 *
 * <pre>
 *   values   [function, NUMBER, "text", NUMBER, nil, ...]
 *   numbers  [       -,    2.5,      -,     42,   -, ...]
 * </pre>
 *
 * <p>Writing a reference into an old object is dear: the collector has to be told. So a slot is
 * left alone that holds the right reference already, which {@link #NUMBER} mostly is, and the stack
 * is a new object after every interruption. Short scripts never see one and leave no such garbage.
 */
public final class LuaThread {
  /** Where a coroutine stands. */
  public enum Status {
    SUSPENDED("suspended"),
    RUNNING("running"),
    NORMAL("normal"),
    DEAD("dead");

    private final String text;

    Status(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** What stands in the slot of a number. */
  static final Object NUMBER = new Object();

  private static final Object[] NO_VALUES = {};
  private static final double[] NO_NUMBERS = {};
  private static final Frame[] NO_FRAMES = {};

  private static final int FIRST_SIZE = 64;
  private static final int KEPT_SIZE = 1024;
  private static final int KEPT_FRAMES = 256;
  private static final int MAX_FRAMES = 20_000;
  private static final int FRAME_BYTES = 88;

  final int id;
  private final MemoryAccount memory;
  Object[] values = NO_VALUES;
  double[] numbers = NO_NUMBERS;
  Frame[] frames = NO_FRAMES;

  /** The index of the frame that runs; -1 if there is none. */
  int depth = -1;

  /** End of the values that an instruction with an open number of values has left. */
  int top;

  Status status = Status.SUSPENDED;
  LuaThread resumer;
  int countedIn;

  /** The round of the memory account after which what it does not count was last let go. */
  private int forgottenIn;

  /** Frames below this thread's own that are native, as its resumer had them. */
  int outerBoundaries;

  /** What the call of yield, at which it stands, wants: as in Frame. Not yet started: -2. */
  int yieldWanted = -2;

  int yieldTarget;

  LuaThread(int id, MemoryAccount memory) {
    this.id = id;
    this.memory = memory;
    memory.charge(512);
  }

  Frame frame() {
    return frames[depth];
  }

  /** Makes room for slots up to {@code size}. */
  void ensure(int size) {
    if (size > values.length) {
      extend(size);
    }
  }

  private void extend(int size) {
    int larger = Math.max(size, Math.max(FIRST_SIZE, values.length * 2));
    if (larger > FIRST_SIZE) {
      memory.charge(12L * larger);
    } else {
      memory.expect(12L * larger);
    }
    values = Arrays.copyOf(values, larger);
    numbers = Arrays.copyOf(numbers, larger);
  }

  /**
   * Makes the stack a young object again, unless it is too large for that to be worth it. To be
   * called between two instructions only.
   */
  void renew() {
    if (countedIn != forgottenIn) {
      forgetCallsThatAreOver();
    }
    if (values.length <= KEPT_SIZE) {
      values = values.clone();
    }
  }

  // Slots

  /** The value in a slot. */
  Object get(int slot) {
    Object value = values[slot];
    return value == NUMBER ? (Object) numbers[slot] : value;
  }

  /** Puts a value into a slot. */
  void put(int slot, Object value) {
    put(values, numbers, slot, value);
  }

  /** Puts a number into a slot. */
  void put(int slot, double value) {
    put(values, numbers, slot, value);
  }

  static void put(Object[] values, double[] numbers, int slot, Object value) {
    if (value instanceof Double number) {
      put(values, numbers, slot, number.doubleValue());
    } else {
      values[slot] = value;
    }
  }

  static void put(Object[] values, double[] numbers, int slot, double value) {
    numbers[slot] = value;
    if (values[slot] != NUMBER) {
      values[slot] = NUMBER;
    }
  }

  /** Copies a slot. */
  static void move(Object[] values, double[] numbers, int from, int to) {
    numbers[to] = numbers[from];
    Object value = values[from];
    if (values[to] != value) {
      values[to] = value;
    }
  }

  /** Copies slots; the two ranges may overlap. */
  void move(int from, int to, int count) {
    if (count == 1) {
      move(values, numbers, from, to);
    } else if (count > 0) {
      copy(this, from, this, to, count);
    }
  }

  /** Copies slots of one thread to another. */
  static void copy(LuaThread source, int from, LuaThread target, int to, int count) {
    System.arraycopy(source.values, from, target.values, to, count);
    System.arraycopy(source.numbers, from, target.numbers, to, count);
  }

  /** Makes slots nil. */
  void clear(int from, int to) {
    for (int slot = from; slot < to; slot++) {
      values[slot] = null;
    }
  }

  /** Copies of the values in slots, as the host sees them. */
  Object[] toArray(int from, int count) {
    Object[] copy = new Object[count];
    for (int i = 0; i < count; i++) {
      copy[i] = get(from + i);
    }
    return copy;
  }

  // Frames

  /** A frame above the current one, its fields still those of its last use. */
  Frame push() {
    int next = depth + 1;
    if (next == frames.length) {
      grow(next);
    }
    Frame frame = frames[next];
    if (frame == null) {
      frame = new Frame();
      frames[next] = frame;
    }
    depth = next;
    return frame;
  }

  private void grow(int size) {
    int limit = MAX_FRAMES + 200; // room for the handler of the overflow
    memory.charge((long) FRAME_BYTES * size);
    frames = Arrays.copyOf(frames, Math.min(Math.max(8, 2 * size), limit + 1));
  }

  boolean isFull() {
    return depth >= MAX_FRAMES - 2;
  }

  /** Forgets all values and frames; large stacks are given back, small ones serve the next run. */
  void clear() {
    depth = -1;
    top = 0;
    if (values.length > KEPT_SIZE) {
      values = NO_VALUES;
      numbers = NO_NUMBERS;
    } else {
      Arrays.fill(values, null);
    }
    if (frames.length > KEPT_FRAMES) {
      frames = NO_FRAMES;
    }
    forgetFrames(0);
  }

  /**
   * Lets go of what lies above the slots in use: the memory account does not count it. All that the
   * thread needs must be below, which is so while it waits, but not amid an instruction.
   */
  void forgetCallsThatAreOver() {
    forgottenIn = countedIn;
    Arrays.fill(values, usedSlots(), values.length, null);
    forgetFrames(depth + 1);
  }

  private void forgetFrames(int from) {
    for (int d = from; d < frames.length && frames[d] != null; d++) {
      frames[d].forget();
    }
  }

  /** Whether others run, and this one stands still at a call. */
  boolean isWaiting() {
    return status == Status.SUSPENDED || status == Status.NORMAL;
  }

  /** The end of the slots that are in use. */
  int usedSlots() {
    int end = top;
    for (int i = 0; i <= depth; i++) {
      Frame frame = frames[i];
      int last = frame.code == null ? frame.top : frame.base + frame.closure.prototype.registers();
      end = Math.max(end, last);
    }
    return Math.min(end, values.length);
  }
}
