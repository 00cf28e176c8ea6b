package io.vigil.core.forwarding;

import io.vigil.core.base.Invariant;
import io.vigil.core.relay.ConnectionState;
import java.util.Arrays;

/** A queue of points between a client's commands, in arrays so that adding one makes no garbage. */
final class Checkpoints {
  private static final int DONE = 0;
  private static final int KEEP_FROM = 1;
  private static final int OUTPUT = 2;
  private static final int NEEDS = 3;
  private static final int EFFECT = 4;
  private static final int FIELDS = 5;
  private static final int KEPT_CAPACITY = 256;
  private static final long[] NO_NUMBERS = {};
  private static final ConnectionState[] NO_STATES = {};

  private long[] numbers = NO_NUMBERS;
  private ConnectionState[] states = NO_STATES;
  private int head;
  private int tail;

  int size() {
    return tail - head;
  }

  boolean isEmpty() {
    return head == tail;
  }

  long heapBytes() {
    return states.length * (FIELDS + 1L) * Long.BYTES;
  }

  void add(long done, long keepFrom, long output, long needs, long effect, ConnectionState state) {
    if (tail == states.length) {
      int capacity = Math.max(2, 2 * size());
      numbers = Arrays.copyOfRange(numbers, head * FIELDS, (head + capacity) * FIELDS);
      states = Arrays.copyOfRange(states, head, head + capacity);
      tail -= head;
      head = 0;
    }
    int at = tail * FIELDS;
    numbers[at + DONE] = done;
    numbers[at + KEEP_FROM] = keepFrom;
    numbers[at + OUTPUT] = output;
    numbers[at + NEEDS] = needs;
    numbers[at + EFFECT] = effect;
    if (states[tail] != state) { // A reference costs more to store than to compare.
      states[tail] = state;
    }
    tail++;
  }

  void removeFirst() {
    Invariant.check(head < tail, "a checkpoint is passed twice");
    if (++head == tail) {
      head = 0;
      tail = 0;
      if (states.length > KEPT_CAPACITY) {
        release();
      }
    }
  }

  /** Frees the arrays if the queue is empty. */
  void release() {
    if (isEmpty()) {
      numbers = NO_NUMBERS;
      states = NO_STATES;
    }
  }

  /** The end of the input that has been run. */
  long done(int index) {
    return get(index, DONE);
  }

  /** The start of the open transaction, or else {@link #done}. */
  long keepFrom(int index) {
    return get(index, KEEP_FROM);
  }

  /** The end of the output. */
  long output(int index) {
    return get(index, OUTPUT);
  }

  /** An offset that must commit first, where no held reply sees to that; otherwise 0. */
  long needs(int index) {
    return get(index, NEEDS);
  }

  /** The stream's offset after the last command, if that had an effect; otherwise 0. */
  long effect(int index) {
    return get(index, EFFECT);
  }

  ConnectionState state(int index) {
    return states[head + index];
  }

  private long get(int index, int field) {
    return numbers[(head + index) * FIELDS + field];
  }
}
