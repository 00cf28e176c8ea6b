package io.vigil.core.type.builtin;

import io.vigil.core.keyspace.Database;
import io.vigil.core.propagation.EventStore;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.type.DataTypes;
import io.vigil.core.type.array.ArrayType;
import io.vigil.core.type.hash.HashType;
import io.vigil.core.type.json.JsonType;
import io.vigil.core.type.list.ListType;
import io.vigil.core.type.probabilistic.BloomType;
import io.vigil.core.type.probabilistic.CountMinType;
import io.vigil.core.type.probabilistic.CuckooType;
import io.vigil.core.type.probabilistic.TDigestType;
import io.vigil.core.type.probabilistic.TopKType;
import io.vigil.core.type.set.SetType;
import io.vigil.core.type.stream.EventEntries;
import io.vigil.core.type.stream.StreamType;
import io.vigil.core.type.timeseries.TimeSeriesType;
import io.vigil.core.type.vectorset.VectorSetType;
import io.vigil.core.type.zset.ZsetType;
import java.util.List;

/** The data types that Vigil ships. */
public final class BuiltinTypes {
  public static final DataTypes ALL =
      new DataTypes(
          List.of(
              new ListType(),
              new SetType(),
              new HashType(),
              new ZsetType(),
              new StreamType(),
              new ArrayType(),
              new JsonType(),
              new BloomType(),
              new CuckooType(),
              new CountMinType(),
              new TopKType(),
              new TDigestType(),
              new TimeSeriesType(),
              new VectorSetType()));

  private BuiltinTypes() {}

  /** What writes key events into the streams of a database. */
  public static EventStore eventStore(Database database, Propagation propagation) {
    return new EventEntries(database, propagation);
  }
}
