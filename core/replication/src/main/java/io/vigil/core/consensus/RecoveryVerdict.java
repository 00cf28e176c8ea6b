package io.vigil.core.consensus;

import java.util.List;

/** Whether a group holds an election by other rules than the ordinary ones. */
sealed interface RecoveryVerdict {
  /** Why it holds none. */
  enum None implements RecoveryVerdict {
    NOT_NEEDED,
    PRIMARY_POSSIBLE,
    OVERRULED,
    LEFT_TO_ANOTHER_NODE,
    NEEDS_DAMAGED_FILES,
    AWAITS_NODES,
    NOTHING_TO_RECOVER,
    PROMOTION_REFUSED
  }

  /** What an election gives up. Each kind includes those before it. */
  enum Kind {
    LOSSLESS,
    LOSES_DATA,
    /** Nodes that have lost their files may have used later epochs. */
    SKIPS_EPOCHS,
    /** A {@link SitePromotion}. */
    FORCED
  }

  /**
   * An election that may be held.
   *
   * @param view the winner's
   * @param participants the nodes that must all vote, this one included
   */
  record Plan(Kind kind, View view, List<String> participants) implements RecoveryVerdict {

    boolean losesData() {
      return kind != Kind.LOSSLESS;
    }

    boolean forced() {
      return kind == Kind.FORCED;
    }

    /** True if the votes that were requested for this plan also count for {@code other}. */
    boolean covers(Plan other) {
      return forced() == other.forced() && kind.compareTo(other.kind) >= 0;
    }
  }
}
