package io.vigil.core.keyspace;

import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The structures of one data set, by number: what a record keeps of its structure is the number, as
 * pages hold no references. Numbers of structures that are gone are used again.
 */
public final class Structures {
  private Structure[] byHandle = new Structure[4];

  /** Numbers given back, the last one first. */
  private int[] free = new int[4];

  private int freeCount;
  private int end = 1;

  /** The most {@link Structure#prefetchSteps} of any structure so far. */
  int prefetchSteps;

  /** Gives a structure a number. */
  public long add(Structure structure) {
    int handle = freeCount > 0 ? free[--freeCount] : end++;
    if (handle == byHandle.length) {
      byHandle = Arrays.copyOf(byHandle, 2 * handle);
    }
    byHandle[handle] = structure;
    structure.setHandle(handle);
    prefetchSteps = Math.max(prefetchSteps, structure.prefetchSteps());
    return handle;
  }

  Structure get(long handle) {
    return byHandle[(int) handle];
  }

  /** All handles are below this. */
  int end() {
    return end;
  }

  /** Forgets all structures, with the pages that their views keep alive. */
  void clear() {
    byHandle = new Structure[4];
    free = new int[4];
    freeCount = 0;
    end = 1;
  }

  void remove(long handle) {
    byHandle[(int) handle] = null;
    if (freeCount == free.length) {
      free = Arrays.copyOf(free, 2 * freeCount);
    }
    free[freeCount++] = (int) handle;
  }

  void forEach(Consumer<Structure> action) {
    for (int i = 1; i < end; i++) {
      if (byHandle[i] != null) {
        action.accept(byHandle[i]);
      }
    }
  }
}
