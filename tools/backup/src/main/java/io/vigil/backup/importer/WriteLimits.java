package io.vigil.backup.importer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A node's {@code min-replicas-to-write} and {@code min-replicas-max-lag}.
 *
 * <p>On a closed node the first is 1IIIIICNNN. IIIIIC is the tag that the target stores: the
 * import, and which of its cut-overs this is, with 0 for none yet. NNN is the earlier value. So a
 * later run can undo it, and no run reopens a source that another has closed since.
 */
record WriteLimits(long replicas, long lag) {
  static final String REPLICAS = "min-replicas-to-write";
  static final String LAG = "min-replicas-max-lag";

  /** Matches no node. */
  static final int NO_TAG = Integer.MIN_VALUE;

  private static final long BASE = 1_000_000_000;
  private static final int EARLIER_VALUES = 1000;

  static int newTag() {
    return 10 * ThreadLocalRandom.current().nextInt(100_000);
  }

  /** For the same import's next cut-over. */
  static int nextTag(int tag) {
    return tag / 10 * 10 + tag % 10 % 9 + 1;
  }

  static boolean hasBegunCutover(int tag) {
    return tag % 10 != 0;
  }

  boolean isFence() {
    return replicas >= BASE;
  }

  boolean hasTag(int tag) {
    return isFence() && (replicas - BASE) / EARLIER_VALUES == tag;
  }

  /** True if any cut-over of the import with this tag has closed the node. */
  boolean isOfImport(int tag) {
    return isFence() && (replicas - BASE) / EARLIER_VALUES / 10 == tag / 10;
  }

  /** A lag of 0 turns the check off. */
  WriteLimits fenced(int tag) {
    return new WriteLimits(
        BASE + (long) tag * EARLIER_VALUES + replicas % EARLIER_VALUES, lag == 0 ? BASE : lag);
  }

  WriteLimits earlier() {
    return new WriteLimits(replicas % EARLIER_VALUES, lag == BASE ? 0 : lag);
  }

  /**
   * Redis 6 sets one value at a time. The tag comes first and goes last, so that an interrupted
   * change can be undone.
   */
  List<String> commandsFor(WriteLimits next) {
    List<String> commands =
        new ArrayList<>(List.of("CONFIG SET " + REPLICAS + " " + next.replicas));
    if (next.lag != lag) {
      commands.add("CONFIG SET " + LAG + " " + next.lag);
    }
    return next.isFence() ? commands : commands.reversed();
  }

  String howToReopen() {
    return String.join(", ", commandsFor(earlier()));
  }
}
