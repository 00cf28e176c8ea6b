package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.keyspace.Records;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.spec.CommandError;
import io.vigil.core.type.ModuleWriter;

/** The time series of one database. Each is a {@link Series}, however small. */
final class SeriesValues extends CollectionValues {
  static final ValueType TYPE = ValueType.collection(14, "TSDB-TYPE", null, 1, SeriesValues::new);

  /** Unlike the core's, it starts with ERR. */
  static final CommandError WRONG_TYPE =
      new CommandError("ERR WRONGTYPE Operation against a key holding the wrong kind of value");

  private static final CommandError NO_SUCH_KEY =
      new CommandError("ERR TSDB: the key does not exist");

  private SeriesValues(Database database) {
    super(database, TYPE);
  }

  /** The series in a record; null for no record or another type. */
  static Series of(Database database, long record) {
    return record == 0 || database.type(record) != TYPE
        ? null
        : ((SeriesValues) database.collections(TYPE)).series(record);
  }

  /** The series at an argument, which must exist. */
  static Series forReading(DataInvocation call, int index) {
    return existing(call, call.database().lookupRead(call.arguments(), index));
  }

  static Series forWriting(DataInvocation call, int index) {
    return existing(call, call.database().lookupWrite(call.arguments(), index));
  }

  private static Series existing(DataInvocation call, long record) {
    Series series = of(call.database(), record);
    if (series == null) {
      throw record == 0 ? NO_SUCH_KEY : WRONG_TYPE;
    }
    return series;
  }

  /** Creates an empty series at a key that does not exist. */
  static Series create(Database database, ByteString key, SeriesOptions options) {
    CollectionValues values = database.collections(TYPE);
    Series series = new Series(database.contents(), options);
    Records.Shape shape = values.external(Encoding.RAW);
    values.link(database.store().replace(0, key.array(), 0, key.length(), shape), series);
    series.setKey(key);
    return series;
  }

  private Series series(long record) {
    return (Series) structure(record);
  }

  /** As in Redis, DUMP leaves out the compaction links. */
  @Override
  public void tell(long record, ItemSink out) {
    write(series(record), false, out);
  }

  @Override
  public void tellForMigration(long record, ItemSink out) {
    write(series(record), true, out);
  }

  private static void write(Series series, boolean withLinks, ItemSink sink) {
    ModuleWriter out = new ModuleWriter(sink);
    SeriesWriter.header(out, series.header(withLinks));
    series.forEachChunk(true, chunk -> SeriesWriter.chunk(out, chunk));
    out.end();
  }

  /** Covers the stored form, open buckets included, but not the name: a copy has another. */
  @Override
  protected void digest(long record, Digest digest) {
    for (Label label : series(record).inheritedLabels()) {
      digest.mix(item.text(label.name().array(), 0, label.name().length()));
      digest.mix(item.text(label.value().array(), 0, label.value().length()));
    }
    write(
        series(record),
        true,
        new ItemSink() {
          private boolean pastName;

          @Override
          public void string(Item text) {
            if (pastName) {
              digest.mix(text);
            }
            pastName = true;
          }

          @Override
          public void length(long value) {
            digest.mix(item.integer(value));
          }

          @Override
          public void number(long bits) {
            // The sign of a computed NaN depends on the processor.
            length(Double.doubleToLongBits(Double.longBitsToDouble(bits)));
          }

          @Override
          public void bytes(byte[] bytes) {
            digest.mix(item.text(bytes, 0, bytes.length));
          }
        });
  }

  /** Leaves out how the samples are divided into chunks. */
  @Override
  protected void digestContent(long record, Digest digest) {
    Series series = series(record);
    digest.mix(series.options().retention() + " " + series.options().labels());
    for (Rule rule : series.rules()) {
      digest.mix(rule.destination + " " + rule.buckets + " " + rule.state.aggregator);
    }
    Samples samples = series.samples(series.retainedFrom(), Long.MAX_VALUE, false);
    while (samples.next()) {
      digest.mix(samples.timestamp + " " + Double.doubleToLongBits(samples.value));
    }
  }
}
