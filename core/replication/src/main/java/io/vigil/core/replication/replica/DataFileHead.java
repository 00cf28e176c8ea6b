package io.vigil.core.replication.replica;

import io.vigil.core.base.Version;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.persist.aof.AofRelation;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.FileStamp;
import io.vigil.core.persist.store.Persistence.Purpose;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import java.util.LinkedHashMap;
import java.util.Map;

/** The facts at the head of a data file: who wrote it, and where in the replication stream. */
public record DataFileHead(
    Env env,
    Keyspace keyspace,
    ReplicationStream stream,
    ReplicaSide replica,
    String openSlots,
    AofRelation aof) {
  /** The facts of a file that is written now. */
  public Map<String, String> facts(Purpose purpose) {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("redis-ver", Version.REDIS);
    facts.put("redis-bits", "64");
    facts.put("ctime", Long.toString(env.clock().wallMs() / 1000));
    facts.put("used-mem", Long.toString(keyspace.memory().usedBytes()));
    boolean isBase = purpose == Purpose.BASE;
    if (!isBase && stream.isActive()) {
      facts.put("repl-stream-db", Integer.toString(database()));
      facts.put("repl-id", stream.id());
      facts.put("repl-offset", Long.toString(stream.offset()));
    }
    if (purpose == Purpose.DATA_FILE) {
      facts.put(FileStamp.AOF_FIELD, aof.text());
    }
    Position position = replica.lineage().stored();
    long written = position.has(Position.HAS_VIEW) ? 0 : replica.lineage().writtenEpoch();
    facts.put(
        Position.RDB_FIELD, position.with(Position.RECORDED, !isBase).writtenIn(written).encode());
    if (position.has(Position.HAS_VIEW)) {
      facts.put(Position.RDB_VIEW_FIELD, position.view());
    }
    // Only for a full sync: Valkey would apply the field wherever the file is restored.
    boolean syncs = replica.primarySide().links().stream().anyMatch(each -> !each.isOnline());
    if (!isBase && syncs && !openSlots.isEmpty()) {
      facts.put(FileFacts.OPEN_SLOTS, openSlots);
    }
    facts.put("aof-base", isBase ? "1" : "0");
    return facts;
  }

  /** Where the stream has selected none yet, any will do: every stream begins with a SELECT. */
  private int database() {
    int database = replica.role.isReplica() ? replica.streamDatabase() : stream.database();
    return database == ReplicationStream.NO_DATABASE ? 0 : database;
  }
}
