package io.vigil.core.replication.verify;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Host;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.structure.HyperLogLog;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.DataType;
import io.vigil.core.type.DataTypes;
import io.vigil.core.type.Fingerprint;
import io.vigil.core.type.ModuleType;

/**
 * Adds an RDB file's values to a fingerprint that does not depend on the server that wrote them.
 */
public final class ValueFingerprinter {
  private final DataTypes types;
  private final Host host;
  private final Fingerprint fingerprint;

  private final ValueVisitor[] fingerprinters = new ValueVisitor[ValueType.CODES];

  /** Holds one module value at a time; null before the first. */
  private Keyspace scratch;

  private int type;
  private CollectionBuilder module;

  public ValueFingerprinter(DataTypes types, Host host, Fingerprint fingerprint) {
    this.types = types;
    this.host = host;
    this.fingerprint = fingerprint;

    for (DataType each : types.all()) {
      fingerprinters[each.valueType().code()] = each.fingerprinter(fingerprint);
    }
  }

  /** Returns the visitor for the value's elements. */
  public ValueVisitor begin(RdbEntry entry) {
    type = ValueType.STRING.code();
    if (entry.value() instanceof RdbValue.Text text) {
      byte[] registers = HyperLogLog.withoutCount(text.array(), text.offset(), text.length());
      if (registers != null) {
        fingerprint.element(inAnyEncoding(registers));
      } else {
        fingerprint.element(text.array(), text.offset(), text.length());
      }
      return ValueVisitor.SKIP;
    }
    if (entry.value() instanceof RdbValue.LongText text) {
      fingerprint.beginString(text.remainingBytes());
      return fingerprint;
    }
    DataType collection = types.of(entry.type(), entry.value());
    type = collection.valueType().code();
    return collection instanceof ModuleType ? beginModule(collection) : fingerprinters[type];
  }

  /** When a HyperLogLog becomes dense depends on a setting. */
  private static byte[] inAnyEncoding(byte[] hyperLogLog) {
    try {
      return HyperLogLog.of(hyperLogLog).values();
    } catch (HyperLogLog.Corrupted onlyLooksLikeOne) {
      return hyperLogLog;
    }
  }

  /** Servers encode these differently, so each is loaded. */
  private ValueVisitor beginModule(DataType collection) {
    fingerprint.integer(type);

    if (scratch == null) {
      scratch =
          new Keyspace(
              new Settings(host),
              types.valueTypes(),
              new Keyspace.Options(1, 0, Long.MAX_VALUE, false));
    }
    module = collection.builder(scratch.database(0));
    return module;
  }

  /** Completes the value, and returns the code of its type. */
  public int end(RdbEntry entry) {
    if (module != null) {
      endModule(entry.key());
    }
    return type;
  }

  private void endModule(byte[] key) {
    Database database = scratch.database(0);
    module.attach(key, 0, key.length, Database.NO_DEADLINE);
    module = null;
    fingerprint.element(Digest.ofContent(database, database.peekStored(key, 0, key.length)));
    database.delete(key, 0, key.length);
    scratch.reclaimStep(Long.MAX_VALUE);
  }
}
