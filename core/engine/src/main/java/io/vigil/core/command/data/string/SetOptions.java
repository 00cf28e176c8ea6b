package io.vigil.core.command.data.string;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.ExpiryWord;
import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.CommandError;

/**
 * The words behind the value of SET, or behind the key of GETEX. Contradictions are syntax errors.
 */
final class SetOptions {
  private boolean onlyIfMissing;
  private boolean onlyIfPresent;
  private boolean returnOld;
  private ValueCondition condition;
  private int conditionIndex;

  /** Null for none. */
  private ExpiryWord expiry;

  private int timeIndex;
  private long deadlineMs = Database.NO_DEADLINE;

  private SetOptions() {}

  static SetOptions withDeadline(long deadlineMs) {
    SetOptions options = new SetOptions();
    options.expiry = ExpiryWord.PX;
    options.deadlineMs = deadlineMs;
    return options;
  }

  static SetOptions ofSet(DataInvocation call) {
    return of(call, 3, true);
  }

  /** Of MSETEX, from {@code first} on: conditions on values and GET are no words of it. */
  static SetOptions ofMany(DataInvocation call, int first) {
    return of(call, first, false);
  }

  private static SetOptions of(DataInvocation call, int first, boolean ofOne) {
    SetOptions options = new SetOptions();
    for (int i = first; i < call.count(); i++) {
      if (call.is(i, "NX") && !options.onlyIfPresent && options.condition == null) {
        options.onlyIfMissing = true;
      } else if (call.is(i, "XX") && !options.onlyIfMissing && options.condition == null) {
        options.onlyIfPresent = true;
      } else if (ofOne && call.is(i, "GET")) {
        options.returnOld = true;
      } else if (ofOne && options.takesCondition(call, i)) {
        options.conditionIndex = ++i;
      } else if (options.takesExpiry(call, i, ExpiryWord.KEEPTTL)) {
        i += options.hasDeadline() ? 1 : 0;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    options.readDeadline(call);
    if (options.condition != null && !call.redisVersion().hasExactStringOptions()) {
      options.condition.check(call, options.conditionIndex);
    }
    return options;
  }

  /** Takes a condition on the old value at {@code index}, if it is the only condition. */
  private boolean takesCondition(DataInvocation call, int index) {
    ValueCondition found = ValueCondition.of(call, index);
    if (found == null
        || index + 1 >= call.count()
        || condition != null
        || onlyIfMissing
        || onlyIfPresent) {
      return false;
    }
    condition = found;
    return true;
  }

  /** Of GETEX, whose number is not read yet: a missing key makes it irrelevant. */
  static SetOptions ofGetEx(DataInvocation call) {
    SetOptions options = new SetOptions();
    for (int i = 2; i < call.count(); i++) {
      if (!options.takesExpiry(call, i, ExpiryWord.PERSIST)) {
        throw CommandError.SYNTAX;
      }
      i += options.hasDeadline() ? 1 : 0;
    }
    return options;
  }

  /**
   * Takes what is said of the deadline at {@code index}, with the time behind it, if it is the
   * first such word, or the same again.
   */
  private boolean takesExpiry(DataInvocation call, int index, ExpiryWord untimed) {
    ExpiryWord found = ExpiryWord.of(call, index, untimed);
    if (found == null
        || found.isTimed() && index + 1 >= call.count()
        || expiry != null && expiry != found) {
      return false;
    }
    expiry = found;
    timeIndex = index + 1;
    return true;
  }

  /** Reads the time, if there is one; an error when it is not valid. */
  void readDeadline(DataInvocation call) {
    if (hasDeadline()) {
      deadlineMs = deadlineMs(call, timeIndex, expiry);
    }
  }

  /**
   * The deadline that the word at {@code index} means behind {@code unit}, in Unix milliseconds; an
   * error when it is not positive.
   */
  static long deadlineMs(DataInvocation call, int index, ExpiryWord unit) {
    long value = call.integer(index);
    if (value <= 0 || value > Long.MAX_VALUE / unit.unitMs()) {
      throw call.invalidExpiry();
    }
    long milliseconds = value * unit.unitMs();
    if (unit.isAbsolute()) {
      return milliseconds;
    }
    long deadlineMs = milliseconds + call.nowMs();
    if (deadlineMs <= 0) {
      throw call.invalidExpiry();
    }
    return deadlineMs;
  }

  boolean isConditional() {
    return onlyIfMissing || onlyIfPresent || returnOld || condition != null;
  }

  /** True if the conditions allow to replace what is in {@code record}, 0 for nothing. */
  boolean areMet(DataInvocation call, long record) {
    if (condition != null && record != 0) {
      // A comparison counts as a hit, but a missing key is no miss.
      call.keyspace().stats().hits++;
      call.requireString(record);
      condition.check(call, conditionIndex);
    }
    boolean known = record == 0 ? !onlyIfPresent : !onlyIfMissing;
    return known && (condition == null || condition.isMet(call, record, conditionIndex));
  }

  /** True if the words hold what older replicas do not know, or do not need. */
  boolean hasWordsForClientsOnly() {
    return returnOld || condition != null;
  }

  boolean onlyIfMissing() {
    return onlyIfMissing;
  }

  boolean onlyIfPresent() {
    return onlyIfPresent;
  }

  boolean returnOld() {
    return returnOld;
  }

  boolean keepDeadline() {
    return expiry == ExpiryWord.KEEPTTL;
  }

  boolean persist() {
    return expiry == ExpiryWord.PERSIST;
  }

  boolean hasDeadline() {
    return expiry != null && expiry.isTimed();
  }

  /** True when the deadline was given as a point in time, which may lie in the past. */
  boolean isAbsolute() {
    return expiry != null && expiry.isAbsolute();
  }

  /** Unix milliseconds, or {@link Database#NO_DEADLINE}. */
  long deadlineMs() {
    return deadlineMs;
  }

  /** The words of a SET without GET and without a condition on the value: what replicas need. */
  byte[][] wordsForReplicas(Arguments words) {
    java.util.List<byte[]> kept = new java.util.ArrayList<>();
    for (int i = 0; i < words.count(); i++) {
      if (condition != null && i == conditionIndex - 1) {
        i++;
      } else if (i < 3 || !words.is(i, "GET")) {
        kept.add(words.copy(i));
      }
    }
    return kept.toArray(byte[][]::new);
  }
}
