package io.vigil.core.role;

import io.vigil.core.replication.primary.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A replica that a {@link HandOver} might choose.
 *
 * @param priority the lowest is preferred, but with 0 it must not lead
 */
record HandOverTarget(
    Replica replica, boolean online, boolean votes, int priority, long offset, long silentMs) {
  /** For how long a voter that is in sync waits for one with a better priority. */
  private static final int PREFERENCE_MS = 200;

  /** A voter acknowledges several times within this. */
  private static final int RESPONSIVE_MS = 1_000;

  enum Verdict {
    FIT(""),
    OFFLINE("is not online."),
    NO_VOTER("is no voter of this strongly consistent group."),
    UNFIT("has replica-priority 0 or a failing disk.");

    final String text;

    Verdict(String text) {
      this.text = text;
    }
  }

  Verdict verdict() {
    if (!online) {
      return Verdict.OFFLINE;
    }
    if (!votes) {
      return Verdict.NO_VOTER;
    }
    return priority > 0 ? Verdict.FIT : Verdict.UNFIT;
  }

  boolean isAvailable() {
    return verdict() == Verdict.FIT && silentMs < RESPONSIVE_MS;
  }

  /** The best one that has the whole stream, unless a better one may be about to. */
  static Optional<HandOverTarget> choose(
      List<HandOverTarget> all, long endOffset, long pausedForMs) {
    return all.stream()
        .filter(each -> each.verdict() == Verdict.FIT && each.offset == endOffset)
        .min(Comparator.comparingInt(HandOverTarget::priority))
        .filter(best -> pausedForMs >= PREFERENCE_MS || all.stream().noneMatch(best::yieldsTo));
  }

  private boolean yieldsTo(HandOverTarget other) {
    return other.isAvailable() && other.priority < priority;
  }
}
