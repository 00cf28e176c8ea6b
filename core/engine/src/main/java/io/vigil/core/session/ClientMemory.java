package io.vigil.core.session;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The memory that clients hold, by type: kept up to date as each client's own changes, so that to
 * ask for it costs nothing. When normal and subscribed clients together hold more than they may,
 * the largest are closed, those of about the same size (a power of two) in the order in which they
 * came.
 *
 * <p>Clients are closed between bursts only, never while somebody goes over clients.
 */
public final class ClientMemory {
  /** Sizes are not told apart below 32 KiB and above 8 GiB. */
  private static final int LEAST_BITS = 15;

  private static final int MOST_BITS = 33;

  /** What the objects behind a client take, about. */
  private static final int OWN_BYTES = 400;

  /** The socket, selection key and parser of a connection. */
  private static final int CONNECTION_BYTES = 600;

  /** Short commands are never held back, so they must not keep others waiting either. */
  private static final int MIN_TRANSIT_BYTES = 1024;

  private final MemoryBudget budget;
  private long transitBytes;
  private long connectionBytes;
  private final long[] bytesByType = new long[ClientType.values().length];
  private long evictableBytes;

  /**
   * The output of relayed clients that get pushes. Like a replica's, it waits for a link and must
   * evict no keys.
   */
  private long linkBytes;

  private long awaitedBytes;

  /** What is counted of one client; its base rather than a part of it, as there are thousands. */
  abstract static class Share {
    private long bytes;
    private long chargedBytes;
    private long transitBytes;
    private long linkBytes;
    private int connectionBytes;
    private long awaitedBytes;
    private ClientType type = ClientType.NORMAL;
    private boolean evictable;
    private boolean countsOutput;
  }

  ClientMemory(MemoryBudget budget) {
    this.budget = budget;
  }

  /** Bytes that clients of {@code type} hold. */
  public long bytes(ClientType type) {
    return bytesByType[type.ordinal()];
  }

  /** What is counted for one client. */
  public long bytes(Session session) {
    return ((Share) session).bytes;
  }

  /**
   * Bytes that {@code maxmemory-clients} limits: also those that clients have announced and that
   * are still on their way.
   */
  public long limitedBytes() {
    return bytes(ClientType.NORMAL) + bytes(ClientType.PUBSUB) + awaitedBytes;
  }

  /** Bytes that count as used memory beside the data; replicas are told apart. */
  public long countedBytes() {
    return bytes(ClientType.NORMAL)
        + bytes(ClientType.PUBSUB)
        + bytes(ClientType.PRIMARY)
        - linkBytes;
  }

  /**
   * Bytes that {@code session} holds now: input kept, words running or queued, output, and what it
   * watches and subscribes to. Blocks of the stream are shared and not counted here.
   */
  static long heldBytes(Session session) {
    return outputBytes(session) + besideOutputBytes(session);
  }

  /**
   * A single block is borrowed from a pool until the end of the turn, when most replies have gone
   * out; counted, it would make whoever asks for a long reply grow for that moment.
   */
  private static long outputBytes(Session session) {
    long held = session.connection().written().heldBytes();
    return held <= OutputBuffer.BLOCK_BYTES ? 0 : held;
  }

  private static long besideOutputBytes(Session session) {
    return OWN_BYTES
        + session.parser().heldBytes()
        + session.input().argumentBytes()
        + session.stateBytes();
  }

  /** What {@code session} is charged for its input and state. Output buffers charge themselves. */
  long chargedBytes(Session session) {
    return ((Share) session).chargedBytes;
  }

  /** The sum of the clients' {@link Attachment#transitBytes}. */
  long transitBytes() {
    return transitBytes;
  }

  /** True if the end of its commands is to be reported with {@link Sessions#noteMemory}. */
  public boolean countsTransit(Session session) {
    return ((Share) session).transitBytes > 0;
  }

  /** What all connections take even when idle. */
  long connectionBytes() {
    return connectionBytes;
  }

  /** Heap that CLIENT LIST does not show. */
  private static long overheadBytes(Session session) {
    long bytes =
        session.parser().overheadBytes()
            + length(session.name())
            + length(session.libraryName())
            + length(session.libraryVersion());
    if (session.inTransaction()) {
      bytes += session.transaction().heapBytes() - session.transaction().argumentBytes();
    }
    if (session.attachment() != null) {
      bytes += session.attachment().heapBytes();
    }
    return bytes + session.input().waitOverheadBytes();
  }

  private static int length(ByteString text) {
    return text == null ? 0 : text.length();
  }

  /** True when output was a part of it, so that its end is to be told by {@link #update}. */
  boolean countsOutput(Session session) {
    return ((Share) session).countsOutput;
  }

  /** Counts anew what {@code session} holds. */
  void update(Session session) {
    forget(session);
    Share share = session;
    long outputBytes = outputBytes(session);
    share.bytes = outputBytes + besideOutputBytes(session);
    share.chargedBytes =
        share.bytes
            - outputBytes
            + overheadBytes(session)
            + session.connection().partialRecordBytes();
    share.connectionBytes = CONNECTION_BYTES + session.connection().tlsStateBytes();
    connectionBytes += share.connectionBytes;
    budget.charge(share.chargedBytes + share.connectionBytes);
    share.countsOutput = outputBytes > 0;
    share.linkBytes = outputBytes > 0 && getsRelayedPushes(session) ? outputBytes : 0;
    linkBytes += share.linkBytes;
    long transit = session.attachment() == null ? 0 : session.attachment().transitBytes();
    share.transitBytes = transit > MIN_TRANSIT_BYTES ? transit : 0;
    transitBytes += share.transitBytes;
    share.type = session.type();
    boolean limited = share.type == ClientType.NORMAL || share.type == ClientType.PUBSUB;
    share.evictable =
        limited
            && !session.isNoEvict()
            && !session.isSentinel()
            && !session.isNodeLink()
            && !session.sessions.reserve().holds(session);
    share.awaitedBytes = limited ? session.parser().awaitedBytes() : 0;
    bytesByType[share.type.ordinal()] += share.bytes;
    evictableBytes += share.evictable ? share.bytes : 0;
    awaitedBytes += share.awaitedBytes;
  }

  private static boolean getsRelayedPushes(Session session) {
    return session.isRelayed()
        && (session.cacheMode() != null || session.isMonitor() || session.isSubscribed());
  }

  /** A client is gone. */
  void forget(Session session) {
    Share share = session;
    bytesByType[share.type.ordinal()] -= share.bytes;
    evictableBytes -= share.evictable ? share.bytes : 0;
    awaitedBytes -= share.awaitedBytes;
    budget.charge(-share.chargedBytes - share.connectionBytes);
    connectionBytes -= share.connectionBytes;
    transitBytes -= share.transitBytes;
    share.transitBytes = 0;
    share.chargedBytes = 0;
    share.connectionBytes = 0;
    linkBytes -= share.linkBytes;
    share.linkBytes = 0;
    share.bytes = 0;
    share.awaitedBytes = 0;
  }

  /** True when clients are to be closed, and there are any that may be. */
  boolean exceeds(long limitBytes) {
    return limitBytes > 0 && limitedBytes() >= limitBytes && evictableBytes > 0;
  }

  /**
   * Calls {@code close} for one client after the other until the rest holds less than {@code
   * limitBytes}; false when all that may go have gone and it does not.
   */
  boolean evict(Sessions sessions, long limitBytes, Consumer<Session> close) {
    List<Session> candidates = new ArrayList<>();
    sessions.forEach(
        session -> {
          if (((Share) session).evictable) {
            candidates.add(session);
          }
        });
    candidates.sort(Comparator.comparingInt(ClientMemory::sizeClass).reversed());
    for (Session session : candidates) {
      if (limitedBytes() < limitBytes) {
        break;
      }
      close.accept(session);
    }
    return limitedBytes() < limitBytes;
  }

  private static int sizeClass(Session session) {
    Share share = session;
    int bits = Long.SIZE - Long.numberOfLeadingZeros(share.bytes + share.awaitedBytes);
    return Arithmetic.clamp(bits, LEAST_BITS, MOST_BITS);
  }
}
