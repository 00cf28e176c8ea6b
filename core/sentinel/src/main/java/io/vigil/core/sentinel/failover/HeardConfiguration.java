package io.vigil.core.sentinel.failover;

import java.util.function.BooleanSupplier;

/**
 * The configuration in another Sentinel's hello message, beside this Sentinel's.
 *
 * @param samePrimary asked only where it matters, since it may start a DNS lookup
 * @param mayOverrule this Sentinel has the greater id, and has not overruled that address yet
 * @param sure it has promoted its primary, or finds it sane
 */
record HeardConfiguration(
    long epoch,
    long ownEpoch,
    long failoverEpoch,
    BooleanSupplier samePrimary,
    boolean mayOverrule,
    boolean sure) {
  enum Verdict {
    IGNORE,
    TAKE_EPOCH,
    /** Also ends this Sentinel's failover: two leaders, each by an order, need no votes. */
    GIVE_WAY,
    SWITCH,
    /** Two such leaders chose different replicas in one epoch, so one takes a new epoch. */
    OVERRULE
  }

  Verdict verdict() {
    if (epoch == 0 || Long.compareUnsigned(epoch, ownEpoch) < 0) {
      return Verdict.IGNORE;
    }
    boolean same = samePrimary.getAsBoolean();
    if (epoch == ownEpoch) {
      return !same && mayOverrule && sure ? Verdict.OVERRULE : Verdict.IGNORE;
    }
    if (!same) {
      return Verdict.SWITCH;
    }
    return Long.compareUnsigned(epoch, failoverEpoch) > 0 ? Verdict.GIVE_WAY : Verdict.TAKE_EPOCH;
  }
}
