package io.vigil.core.type.timeseries;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.config.TimeSeriesDefaults;
import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates series with the configured defaults.
 *
 * <p>A replica or a restarted server may be configured differently. So commands from a primary or a
 * file use the built-in defaults, and a server with other defaults propagates every option.
 */
final class SeriesCreation {
  private final DataInvocation call;
  private final TimeSeriesDefaults defaults;
  private final SeriesOptions options;

  /** Validates the options from argument {@code first} on, and changes nothing. */
  SeriesCreation(DataInvocation call, int first) {
    this.call = call;
    this.defaults = defaults(call);
    this.options = SeriesOptions.of(defaults).with(call, first, true);
  }

  static TimeSeriesDefaults defaults(DataInvocation call) {
    return call.origin().mustObey()
        ? TimeSeriesDefaults.BUILT_IN
        : call.keyspace().settings().timeSeries;
  }

  /** What a command may add to the key at argument 1: labels, and a series or a chunk. */
  static long growth(Command command, Arguments arguments, Database database, long longestString) {
    Series series = SeriesValues.of(database, database.peek(arguments, 1));
    long labels = arguments.count() / 2 * (long) Label.OBJECT_BYTES;
    int compactions = database.keyspace().settings().timeSeries.compactions().size();
    return series == null
        ? (2L * Series.OBJECT_BYTES + labels) * (1 + compactions)
        : labels + Math.min(series.growthBytes(), series.memoryBytes());
  }

  /** True if {@link #create} propagates the creation itself. */
  boolean isExplicit() {
    return !defaults.equals(TimeSeriesDefaults.BUILT_IN);
  }

  /** Creates the key at argument 1, and the configured compactions if {@code withRules}. */
  Series create(boolean withRules) {
    List<TimeSeriesDefaults.Compaction> compactions =
        withRules ? defaults.compactions() : List.of();
    long bytes = 4L * Series.OBJECT_BYTES + options.heapBytes() + 4L * call.arguments().length(1);
    call.requireRoom(bytes * (1 + compactions.size()));
    ByteString key = ByteString.copyOf(call.arguments(), 1);
    if (compactions.stream().anyMatch(each -> Links.areApart(call, key, destinationOf(each)))) {
      throw new CommandError(
          "CROSSSLOT ts-compaction-policy would create keys in other slots: give the series a hash"
              + " tag, as in {sensor:1}");
    }
    Series series = create(key, options);
    for (TimeSeriesDefaults.Compaction compaction : compactions) {
      addCompaction(series, compaction);
    }
    return series;
  }

  private Series create(ByteString key, SeriesOptions newOptions) {
    if (isExplicit()) {
      call.alsoPropagate(newOptions.asCommand(key));
    }
    call.dirty(1);
    return SeriesValues.create(call.database(), key, newOptions);
  }

  private ByteString destinationOf(TimeSeriesDefaults.Compaction compaction) {
    String aggregator = Aggregator.named(compaction.aggregator()).upperCase;
    String alignment = compaction.alignmentMs() == 0 ? "" : "_" + compaction.alignmentMs();
    return ByteString.of(call.text(1) + "_" + aggregator + "_" + compaction.bucketMs() + alignment);
  }

  private void addCompaction(Series source, TimeSeriesDefaults.Compaction compaction) {
    Aggregator aggregator = Aggregator.named(compaction.aggregator());
    String duration = Long.toString(compaction.bucketMs());
    ByteString key = destinationOf(compaction);
    Database database = call.database();
    if (!Links.mayLink(database, source.key(), key)
        || database.lookupWrite(key.array(), 0, key.length()) != 0) {
      return;
    }
    List<Label> labels = new ArrayList<>(options.labels());
    labels.add(Label.of("aggregation", aggregator.upperCase));
    labels.add(Label.of("time_bucket", duration));
    SeriesOptions own =
        new SeriesOptions(
            compaction.retentionMs(),
            defaults.chunkBytes(),
            defaults.compressed(),
            DuplicatePolicy.NONE,
            0,
            0,
            List.copyOf(labels));
    Buckets buckets = new Buckets(compaction.bucketMs(), compaction.alignmentMs());
    Links.link(source, create(key, own), aggregator, buckets);
    call.modifiedUnnamed(key.array());
    call.alsoPropagate(
        Ascii.bytes("TS.CREATERULE"),
        source.key().array(),
        key.array(),
        Ascii.bytes("AGGREGATION"),
        Ascii.bytes(aggregator.upperCase),
        Ascii.bytes(duration),
        Numbers.longBytes(buckets.alignment()));
  }
}
