package io.vigil.core.type.timeseries;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Estimates what the rules will cost a command, before it changes anything. Each rule recomputes
 * the whole bucket of a late sample.
 */
final class CompactionCost {
  /** The steps of passing a sample to a rule. */
  private static final int RULE_STEPS = 4;

  private static final int BUCKET_STEPS = 32;
  private static final int BUCKET_BYTES = 48;

  private record Bucket(Rule rule, long start) {}

  /** The samples that the command has appended to a series so far. */
  private static final class Appended {
    long first;
    long last;
    long count;
  }

  private final DataInvocation call;
  private final WorkLimit limit;
  private final Map<Series, Appended> appended = new LinkedHashMap<>();

  /** The stored and late samples of the buckets that have had a late one. */
  private final Map<Bucket, Long> bucketSizes = new LinkedHashMap<>();

  private long steps;

  CompactionCost(DataInvocation call) {
    this.call = call;
    this.limit = new WorkLimit(call);
  }

  long steps() {
    return steps;
  }

  /** Refuses the command if one more sample exceeds its limit. */
  void add(Series series, long timestamp) {
    Appended own = appended.get(series);
    if (own == null) {
      own = new Appended();
      own.last = series.isEmpty() ? -1 : series.lastTimestamp();
      appended.put(series, own);
      limit.allow(Backfill.allowance(series.sampleCount()));
    }
    spend((long) RULE_STEPS * series.rules().size());
    if (timestamp > own.last) {
      own.first = own.count++ == 0 ? timestamp : own.first;
      own.last = timestamp;
    } else if (timestamp >= series.retainedFrom()) {
      for (Rule rule : series.rules()) {
        long from = rule.buckets.start(timestamp);
        long to = rule.buckets.last(timestamp);
        Bucket bucket = new Bucket(rule, from);
        Long known = bucketSizes.get(bucket);
        if (known == null) {
          call.useBuffer(BUCKET_BYTES);
          spend(BUCKET_STEPS);
        }
        long size = (known == null ? series.estimateCount(from, to) : known) + 1;
        bucketSizes.put(bucket, size);
        size += Series.share(own.count, own.first, own.last, from, to);
        spend(Math.min(size, rule.buckets.duration()));
      }
    }
  }

  private void spend(long count) {
    limit.spend(count);
    steps += count;
  }
}
