package io.vigil.core.eviction;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.data.generic.MemoryFacts;
import io.vigil.core.env.Host;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.Stats;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.backlog.BacklogSize;
import io.vigil.core.script.Scripting;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * What a node holds in memory, and how much of it counts against {@code maxmemory}:
 *
 * <pre>
 *   used     data + clients + what replicas wait for + backlog + scripts
 *   counted  data + clients + backlog, up to its size, + scripts; of the data not what only the open snapshot needs, nor copies
 * </pre>
 *
 * <p>What grows with every key that goes must not make more keys go: what replicas wait for, and
 * records that are deleted but that the open snapshot has yet to copy. Both have limits of their
 * own.
 */
public final class MemoryUse implements MemoryBudget.Usage {

  private final Stats stats;
  private final Host host;
  private final Keyspace keyspace;
  private final Sessions sessions;
  private final ReplicationStream stream;
  private final AppendOnlyFile appendOnlyFile;
  private final LongSupplier copiedBytes;
  private final LongSupplier clusterLinkBytes;
  private final Scripting scripting;

  /** Published messages that cluster links may still hold; links share one copy. */
  private long busBytes;

  public MemoryUse(
      Stats stats,
      Host host,
      Keyspace keyspace,
      Sessions sessions,
      ReplicationStream stream,
      AppendOnlyFile appendOnlyFile,
      LongSupplier copiedBytes,
      LongSupplier clusterLinkBytes,
      Scripting scripting) {
    this.appendOnlyFile = appendOnlyFile;
    this.copiedBytes = copiedBytes;
    this.clusterLinkBytes = clusterLinkBytes;
    this.scripting = scripting;
    this.stats = stats;
    this.host = host;
    this.keyspace = keyspace;
    this.sessions = sessions;
    this.stream = stream;
    sessions.budget().bind(this);
  }

  /** Bytes of the data set. */
  public long dataBytes() {
    return keyspace.memory().usedBytes();
  }

  /** Bytes of the data set but for what only the open snapshot needs, and for a copy. */
  long countedDataBytes() {
    return dataBytes() - keyspace.snapshotOwnBytes() - copiedBytes.getAsLong();
  }

  /** Bytes that clients hold, replicas not included. */
  long clientBytes() {
    return sessions.memory().countedBytes();
  }

  /** Bytes of the stream in memory: replicas and the backlog share them. */
  public long streamBytes() {
    return stream.isActive() ? stream.memoryBytes() : 0;
  }

  /** What of them is there only because replicas have yet to take it, as Redis counts it. */
  private long awaitedBytes(int replicas) {
    return replicas == 0 ? 0 : Math.max(0, streamBytes() - stream.backlogBytes());
  }

  /** A walk over clients. */
  private int replicas() {
    int[] count = new int[1];
    sessions.forEach(session -> count[0] += session.type() == ClientType.REPLICA ? 1 : 0);
    return count[0];
  }

  /** Bytes of cached scripts and of libraries. */
  private long scriptBytes() {
    return scripting.cacheBytes() + scripting.libraryBytes();
  }

  /** Bytes that count against {@code maxmemory}. */
  public long countedBytes() {
    long backlog = Math.min(streamBytes(), BacklogSize.countedBytes(sessions.settings()));
    return countedDataBytes() + clientBytes() + backlog + scriptBytes();
  }

  /** What clients and history hold beside the data. */
  private long besideBytes() {
    return clientBytes()
        + sessions.memory().bytes(ClientType.REPLICA)
        + streamBytes()
        + clusterLinkBytes.getAsLong()
        + appendOnlyFile.bufferBytes();
  }

  /** Bytes that the data may not take of their own limit, since buffers have borrowed them. */
  long crowdingBytes() {
    return Math.max(0, sessions.budget().bufferBytes() - sessions.budget().reserveBytes());
  }

  @Override
  public long dataLimitBytes() {
    return keyspace.memory().limitBytes();
  }

  @Override
  public long pageBytes() {
    return keyspace.memory().committedBytes();
  }

  @Override
  public long serverBufferBytes() {
    return streamBytes()
        + appendOnlyFile.bufferBytes()
        + sessions.memory().bytes(ClientType.REPLICA)
        + busBytes;
  }

  void publishedToBus(long bytes) {
    busBytes += bytes;
  }

  /** Recounts what is too costly to count for each command, and closes clients if overdrawn. */
  public void sample() {
    scripting.recharge();
    BacklogSize.update(sessions.settings(), sessions.budget(), stream);
    busBytes = Math.min(busBytes, clusterLinkBytes.getAsLong());
    sessions.backpressure().update();
  }

  /** Bytes of memory that is kept for the data, in use or not, and for clients and history. */
  public long heldBytes() {
    return keyspace.memory().committedBytes() + besideBytes();
  }

  /** What an automatic backlog keeps in memory that is otherwise free, and gives back on demand. */
  private long spareBacklogBytes() {
    long backlog = Math.min(streamBytes(), stream.backlogBytes());
    return Math.max(0, backlog - BacklogSize.countedBytes(sessions.settings()));
  }

  /** All bytes in use but the spare backlog, since monitoring compares them with maxmemory. */
  public long usedBytes() {
    return dataBytes() + besideBytes() + scriptBytes() - spareBacklogBytes();
  }

  /** All figures of this moment. */
  public MemoryFacts facts() {
    long used = usedBytes();
    stats.peakMemoryBytes = Math.max(stats.peakMemoryBytes, used);
    List<MemoryFacts.TableBytes> tables = new ArrayList<>();
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      if (keyspace.database(i).size() > 0) {
        tables.add(new MemoryFacts.TableBytes(i, keyspace.database(i).usage().tableBytes()));
      }
    }
    int replicas = replicas();
    long awaited = awaitedBytes(replicas);
    return new MemoryFacts(
        used,
        stats.peakMemoryBytes,
        streamBytes() - awaited - spareBacklogBytes(),
        sessions.memory().bytes(ClientType.REPLICA) + awaited,
        clientBytes(),
        clusterLinkBytes.getAsLong(),
        appendOnlyFile.bufferBytes(),
        scripting.cacheBytes(),
        scripting.libraryBytes(),
        tables,
        keyspace.size(),
        dataBytes(),
        keyspace.memory().committedBytes(),
        host.residentBytes(),
        replicas,
        sessions.count() - replicas);
  }
}
