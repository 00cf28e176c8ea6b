package io.vigil.core.type.timeseries;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.tracking.Tracking;
import java.util.List;

/** Applies the rules of a series after its samples have changed. */
final class Compactions {
  private final DataInvocation call;
  private final Series source;

  Compactions(DataInvocation call, Series source) {
    this.call = call;
    this.source = source;
  }

  /** A sample was added after all others. */
  void appended(long timestamp, double value) {
    List<Rule> rules = source.rules();
    for (int i = 0; i < rules.size(); i++) {
      Rule rule = rules.get(i);
      if (rule.isAfterBucket(timestamp)) {
        if (rule.state.hasSamples) {
          rule.state.after(timestamp, value);
          closeBucket(rule);
        }
        rule.open(timestamp);
      }
      rule.state.add(timestamp, value);
      openBucketChanged(rule);
    }
  }

  private void closeBucket(Rule rule) {
    Series destination = destination(rule);
    if (destination != null) {
      destination.put(rule.start(), rule.state.result());
      call.modifiedUnnamed(rule.destination.array());
      call.event(NotifyClass.MODULE, "ts.add:dest", rule.destination.array());
    }
  }

  /** A sample was updated, or added before the last one. {@code backfill} may be null. */
  void updated(long timestamp, Backfill backfill) {
    for (Rule rule : source.rules()) {
      if (rule.buckets.last(timestamp) >= source.lastTimestamp()) {
        rule.recompute(source, timestamp);
        openBucketChanged(rule);
      } else {
        Series destination = destination(rule);
        if (destination != null) {
          rewriteBucket(rule, destination, timestamp);
          if (backfill != null) {
            destination.join(backfill);
          }
          call.modifiedUnnamed(rule.destination.array());
        }
      }
    }
  }

  /** The samples between two timestamps were deleted; {@code oldLast} was the last before. */
  void deleted(long from, long to, long oldLast) {
    long end = Math.min(to, oldLast);
    for (Rule rule : source.rules()) {
      Series destination = destination(rule);
      if (destination == null) {
        continue;
      }
      long first = rule.buckets.start(from);
      long last = rule.buckets.start(end);
      long open = source.isEmpty() ? first : rule.buckets.start(source.lastTimestamp());
      // Without its later samples, a closed bucket becomes the open one again.
      destination.delete(Math.min(first, open), last);
      if (first < open) {
        rewriteBucket(rule, destination, first);
      }
      if (first < last && last < open) {
        rewriteBucket(rule, destination, last);
      }
      if (source.isEmpty()) {
        rule.close();
      } else if (last >= open) {
        rule.recompute(source, open);
      }
      call.modifiedUnnamed(rule.destination.array());
    }
  }

  private void rewriteBucket(Rule rule, Series destination, long timestamp) {
    Rule bucket = rule.copyTo(rule.destination);
    bucket.recompute(source, timestamp);
    if (bucket.state.hasSamples) {
      destination.put(bucket.start(), bucket.state.result());
    } else {
      destination.delete(bucket.start(), bucket.start());
    }
  }

  /** The series that a rule writes to. If it is gone, the rule is dropped and the result null. */
  private Series destination(Rule rule) {
    Series destination = Links.forWriting(call.database()).destination(source, rule);
    if (destination == null) {
      Links.removeRuleTo(source, rule.destination);
    }
    return destination;
  }

  /** A client may have cached a read of the destination with LATEST. */
  private void openBucketChanged(Rule rule) {
    Tracking tracking = call.services().tracking();
    if (!tracking.isIdle()) {
      tracking.modified(rule.destination.array(), 0, rule.destination.length());
    }
  }
}
