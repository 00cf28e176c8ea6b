package io.vigil.it;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** What one application has seen of its counter, or of its numbered jobs. */
public final class Tally {
  private final boolean jobs;
  private final Set<Long> pending = new HashSet<>();
  private final Set<Long> done = new HashSet<>();
  private final Set<String> errorTexts = new LinkedHashSet<>();
  private long last;
  private long errors;
  private long lost;
  private long duplicated;

  /** Each call that has failed since the last reply may have been applied once. */
  private long inDoubt;

  private long acknowledgedNanos;
  private long longestNanos;

  public Tally(boolean jobs) {
    this.jobs = jobs;
  }

  /** {@code number} is the reply to an increment, or the job that has been enqueued. */
  public synchronized void acknowledged(long number) {
    if (!jobs) {
      lost += Math.max(0, last + 1 - number);
      duplicated += Math.max(0, number - last - 1 - inDoubt);
    } else if (!done.contains(number)) {
      pending.add(number);
    }
    long now = System.nanoTime();
    longestNanos = last == 0 ? 0 : Math.max(longestNanos, now - acknowledgedNanos);
    acknowledgedNanos = now;
    last = number;
    inDoubt = 0;
  }

  public synchronized void done(long job) {
    pending.remove(job);
    duplicated += done.add(job) ? 0 : 1;
  }

  public synchronized void error(String text) {
    errors++;
    inDoubt++;
    errorTexts.add(text);
  }

  /** True once a call has been acknowledged after this time, and a worker has started. */
  synchronized boolean worksSince(long nanos) {
    return last > 0 && acknowledgedNanos - nanos > 0 && (!jobs || !done.isEmpty());
  }

  /** The longest time without an acknowledgement since the last call of this method. */
  synchronized long takeLongestWaitMs() {
    long longest = Math.max(longestNanos, System.nanoTime() - acknowledgedNanos);
    longestNanos = 0;
    return longest / 1_000_000;
  }

  /** Errors of a slow start are not those of a fault. */
  public synchronized void forgetErrors() {
    errors = 0;
    errorTexts.clear();
  }

  public synchronized long errors() {
    return errors;
  }

  public synchronized long last() {
    return last;
  }

  public synchronized boolean hasPendingUpTo(long number) {
    return pending.stream().anyMatch(job -> job <= number);
  }

  /** Counts the jobs up to {@code number} that have not been done yet. */
  public synchronized long lostUpTo(long number) {
    return lost + pending.stream().filter(job -> job <= number).count();
  }

  public synchronized long duplicated() {
    return duplicated;
  }

  @Override
  public synchronized String toString() {
    return "at %d, first pending %s, errors %s"
        .formatted(
            last,
            pending.stream().sorted().limit(3).toList(),
            errorTexts.stream().limit(3).toList());
  }
}
