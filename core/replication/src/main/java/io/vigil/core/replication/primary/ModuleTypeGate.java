package io.vigil.core.replication.primary;

import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.rdb.FieldTtlFormat;
import io.vigil.core.type.DataType;
import io.vigil.core.type.ModuleType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Keeps the values of module types from replicas that cannot hold them. Such a Redis would discard
 * its data and exit on a full sync, and silently skip their commands in the stream.
 *
 * <p>A Vigil announces its types. The handshake of Redis and Valkey says nothing about modules, so
 * they count as having a type only if a setting says so, or if they resume the stream from a point
 * at which the dataset already had it.
 *
 * <p>Hash field TTLs count as such a type: a replica without them would keep the fields for good
 * once it is promoted. So do arrays, whose commands a server older than Redis 8.8 would skip.
 */
final class ModuleTypeGate {
  private static final String ARRAY = "array";

  private final Persistence persistence;
  private final ReplicationStream stream;
  private final Settings settings;
  private final BooleanSupplier isReplica;
  private final List<Use> uses = new ArrayList<>();

  /** The codes of the module types that have no values, as bits. */
  private int unused;

  /** The latest period in which the dataset had values of a type. */
  private static final class Use {
    final String name;
    final int code;

    /** A replica beyond this offset has received values. */
    long firstOffset;

    /** The stream has no values after this offset; the largest number while there are some. */
    long endOffset = Long.MIN_VALUE;

    Use(String name, int code) {
      this.name = name;
      this.code = code;
    }

    boolean isCurrent() {
      return endOffset == Long.MAX_VALUE;
    }
  }

  ModuleTypeGate(
      Persistence persistence,
      ReplicationStream stream,
      Settings settings,
      BooleanSupplier isReplica) {
    this.persistence = persistence;
    this.stream = stream;
    this.settings = settings;
    this.isReplica = isReplica;
    for (DataType type : persistence.types().all()) {
      if (type instanceof ModuleType || type.valueType().redisName().equals(ARRAY)) {
        uses.add(new Use(type.valueType().redisName(), type.valueType().code()));
      }
    }
    uses.add(new Use(KeyIndexes.TYPE_NAME, KeyIndexes.TYPE_CODE));
    uses.add(new Use("hash field TTLs", Keyspace.FIELD_TTLS_CODE));
    for (Use use : uses) {
      unused |= 1 << use.code;
    }
  }

  /** True if a type got its first value since the last {@link #update}. Cheap. */
  boolean hasNewType() {
    return (persistence.keyspace().storedTypes & unused) != 0;
  }

  /** Notes which types are in use, and marks the {@code replicas} that must get nothing more. */
  void update(Iterable<Replica> replicas) {
    int stored = persistence.keyspace().storedTypes;
    if (Integer.bitCount(unused) == uses.size() && !hasNewType()) {
      return;
    }
    persistence.keyspace().storedTypes = 0;
    BitSet present = persistence.keyspace().typesInUse();
    present.set(Keyspace.FIELD_TTLS_CODE, persistence.hasFieldDeadlines());
    for (Use use : uses) {
      if (!use.isCurrent() && (present.get(use.code) || (stored >> use.code & 1) != 0)) {
        // On a primary, the command that stored it may not be in the stream yet.
        use.firstOffset = stream.offset() - (isReplica.getAsBoolean() ? 1 : 0);
        use.endOffset = Long.MAX_VALUE;
        unused &= ~(1 << use.code);
        for (Replica replica : replicas) {
          if (replica.counts() && lacks(replica, use)) {
            replica.refusal = missing(replica, use);
          }
        }
      } else if (use.isCurrent() && !present.get(use.code)) {
        use.endOffset = stream.offset();
        unused |= 1 << use.code;
      }
    }
  }

  /**
   * The type that keeps the replica from being served, if any.
   *
   * @param offset up to which it has this history, or -1 if it needs a full sync
   */
  Optional<MissingType> refusal(Replica replica, long offset) {
    for (Use use : uses) {
      if (use.isCurrent() && lacks(replica, use)) {
        if (offset < 0 || offset <= use.firstOffset || use.code == Keyspace.FIELD_TTLS_CODE) {
          return Optional.of(missing(replica, use));
        }
        replica.formats.addModuleType(use.name);
      }
    }
    return Optional.empty();
  }

  /** True if the stream after {@code offset} has values, since deleted, that the replica lacks. */
  boolean needsFullSync(Replica replica, long offset) {
    return uses.stream()
        .anyMatch(use -> !use.isCurrent() && offset <= use.endOffset && lacks(replica, use));
  }

  /** True for a server that would ignore the saved indexes in a full sync. */
  boolean skipsIndexes(Replica replica) {
    return replica.listeningPort != 0
        && !replica.formats.isVigil()
        && persistence.keyspace().hasIndexes();
  }

  private boolean lacks(Replica replica, Use use) {
    if (replica.listeningPort == 0 || replica.onlyDataFile || replica.wantsNoKeys) {
      return false; // A tool, not a server.
    }
    if (use.code == Keyspace.FIELD_TTLS_CODE) {
      boolean assumed = settings.vigilAlwaysSyncFieldTtls.get();
      return replica.formats.fieldTtls(persistence.fieldTtls(), assumed) == FieldTtlFormat.NONE;
    }
    if (use.name.equals(ARRAY)) {
      return !replica.formats.holdsArrays(settings.vigilAlwaysSyncModuleTypes.get())
          && !replica.formats.hasModuleType(ARRAY);
    }
    return !replica.formats.hasModuleType(use.name)
        && (replica.formats.isVigil() || !settings.vigilAlwaysSyncModuleTypes.get());
  }

  private static MissingType missing(Replica replica, Use use) {
    return new MissingType(use.name, use.code, replica.formats.isVigil());
  }

  record MissingType(String name, int code, boolean onVigil) {
    String text() {
      if (code == Keyspace.FIELD_TTLS_CODE) {
        return "the dataset has hash field TTLs, which need Redis 7.4 or Valkey 9. If the replica"
            + " is Redis 7.4 or later, set vigil-always-sync-field-ttls yes on the primary";
      }
      if (name.equals(ARRAY)) {
        return "the dataset has arrays, which need Redis 8.8 with repl-rdb-channel yes. If the"
            + " replica is that, set vigil-always-sync-module-types yes on the primary";
      }
      return "the dataset has "
          + (code >= KeyIndexes.TYPE_CODE ? "search indexes" : "keys of type " + name)
          + (onVigil
              ? ", which the replica's release of Vigil cannot hold. Upgrade the replica"
              : ", which the replica can hold only with a module. If it has the module, set"
                  + " vigil-always-sync-module-types yes on the primary");
    }
  }
}
