package io.vigil.core.type.stream;

/**
 * Counts the nodes that Redis's radix tree needs for keys of 16 bytes, which are shown in order:
 * XINFO tells it.
 *
 * <pre>
 *   a node for the end of each key            [ab] --> a --> [cd] --> end
 *   one for each place where keys part               \
 *   one for each run of bytes between those            b --> [ef] --> end
 * </pre>
 */
final class RadixShape {
  private static final int KEY_BYTES = 16;

  /** Stands for "above all". */
  private static final int TOP = -1;

  /** Depths at which the key shown last parts from ones before it, the deepest last. */
  private final int[] partings = new int[KEY_BYTES];

  private int open;
  private long nodes;
  private long lastMs;
  private long lastSeq;
  private int lastDepth;
  private boolean any;

  void add(long ms, long seq) {
    int depth = any ? commonBytes(lastMs ^ ms, lastSeq ^ seq) : TOP;
    if (any) {
      endKey(Math.max(lastDepth, depth));
      closeBelow(depth);
      if (open == 0 || partings[open - 1] != depth) {
        partings[open++] = depth;
      }
    }
    any = true;
    lastMs = ms;
    lastSeq = seq;
    lastDepth = depth;
  }

  private static int commonBytes(long ms, long seq) {
    return ms != 0 ? Long.numberOfLeadingZeros(ms) / 8 : 8 + Long.numberOfLeadingZeros(seq) / 8;
  }

  /** The last key's end hangs below a parting. */
  private void endKey(int above) {
    nodes += above + 1 < KEY_BYTES ? 2 : 1;
  }

  /** Nothing more comes below these partings. */
  private void closeBelow(int depth) {
    while (open > 0 && partings[open - 1] > depth) {
      open--;
      int above = Math.max(depth, open == 0 ? TOP : partings[open - 1]);
      nodes += partings[open] > above + 1 ? 2 : 1;
    }
  }

  /** How many there are of the keys shown; no key can be shown afterwards. */
  long nodes() {
    if (!any) {
      return 1;
    }
    endKey(lastDepth);
    closeBelow(TOP);
    return nodes;
  }
}
