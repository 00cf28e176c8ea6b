package io.vigil.core.persist.aof;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.env.Log;

/**
 * Holds back rewrites that begin by themselves once several in a row have failed: each leaves
 * another increment behind. They are tried again after one minute, then two, four, up to an hour.
 */
final class RewriteLimit {
  private static final int FAILURES = 3;
  private static final int MOST_MINUTES = 60;

  private final Log log;
  private int failures;
  private int delayMinutes;
  private long nextSeconds;

  RewriteLimit(Log log) {
    this.log = log;
  }

  void succeeded() {
    failures = 0;
  }

  void failed() {
    failures++;
  }

  /** Failures since the last rewrite that succeeded. */
  int failures() {
    return failures;
  }

  boolean isReached() {
    return failures >= FAILURES;
  }

  /** True while none may begin by itself. */
  boolean holdsBack(long nowSeconds) {
    if (!isReached()) {
      delayMinutes = 0;
      nextSeconds = 0;
      return false;
    }
    if (nextSeconds != 0) {
      if (nowSeconds < nextSeconds) {
        return true;
      }
      nextSeconds = 0;
      return false;
    }
    delayMinutes = Arithmetic.clamp(delayMinutes * 2L, 1, MOST_MINUTES);
    nextSeconds = nowSeconds + delayMinutes * 60L;
    log.warning(
        "Background AOF rewrite has repeatedly failed and triggered the limit, will retry in "
            + delayMinutes
            + " minutes");
    return true;
  }
}
