package io.vigil.core.replication.primary;

import io.vigil.core.base.Arguments;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.ReplicaFormats;
import io.vigil.core.replication.Standby;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Peer;
import io.vigil.core.session.Session;
import java.util.function.BooleanSupplier;

/**
 * A client that wants our data set: what it said of itself by REPLCONF, how far its synchronisation
 * is, and what it has acknowledged. It exists from the first REPLCONF on, and counts as a replica
 * from PSYNC or SYNC on.
 */
public final class Replica implements Peer {
  /** Bytes of a stream block, roughly, for the number of blocks that CLIENT LIST shows. */
  private static final int BLOCK_BYTES = 16 * 1024;

  private final Session session;
  private final PrimarySide primary;
  State state = State.HANDSHAKE;
  int listeningPort;
  String announcedAddress;

  /** What a Vigil replica says it holds; null for others. */
  Position position;

  /** The argument of {@link SyncOffer#REWIND_CAPABILITY}; null if it cannot rewind. */
  String branch;

  /** Its status if it takes part in strong mode; else null. */
  String voter;

  /** The argument of {@link SyncOffer#LINK_CAPABILITY}; null if it takes no keepalives. */
  String linkToken;

  /** The argument of {@link SyncOffer#NODE_CAPABILITY}; null if it has sent none. */
  String clusterNodeId;

  long keepaliveMs = Long.MIN_VALUE / 2;

  /** See {@link SyncOffer#OBSERVER_CAPABILITY}. */
  boolean observes;

  /** See {@link SyncOffer#DONOR_CAPABILITY}. */
  boolean hasDonor;

  private Standby standby = Standby.NONE;
  private BooleanSupplier remote = () -> false;

  boolean expedited;
  boolean takesEndMark;
  boolean takesNewIds;
  boolean onlyDataFile;

  boolean wantsNoKeys;

  /** It wants functions although it wants no keys. */
  boolean wantsFunctions;

  final ReplicaFormats formats = new ReplicaFormats();

  /** Why it must get nothing more of the stream and is about to be dropped; else null. */
  ModuleTypeGate.MissingType refusal;

  /** It came by SYNC: it sends no acknowledgements and knows no offsets. */
  boolean isOld;

  /** Where it is in the stream; null before it has a place there. */
  ReplicationStream.Cursor cursor;

  long acknowledgedOffset;

  /** False until its first ACK. Offset 0 does not tell, since the first snapshot is taken there. */
  boolean hasAcknowledged;

  /** Up to where the stream is safe in its append-only file; -1 until it has reported that. */
  long savedOffset = -1;

  long acknowledgedMs;
  long askedMs;
  long lastProgressMs;

  /** The snapshot has been streamed: commands follow once the replica has acknowledged it. */
  boolean streamsOnAcknowledgement;

  /**
   * From the begin of its synchronisation until it has once had all of the stream: the backlog
   * grows for it, within a bound of its own.
   */
  boolean catchesUp;

  /** A file of the backlog is being read for it. */
  boolean readsFile;

  /** Milliseconds for which writers have been slowed for this synchronisation. */
  long slowedMs;

  /** Sends it the file of the snapshot; null unless in {@link State#SENDING_FILE}. */
  FileSender fileSender;

  /** What drained output lets go on; null when nothing waits. */
  Runnable onDrained;

  /** Steps of a replica, in order; INFO shows Redis's words for them. */
  enum State {
    /** It has said REPLCONF, but not yet asked for data. */
    HANDSHAKE("handshake"),
    /** Waits for a snapshot to begin. */
    WAITING_FOR_SNAPSHOT("wait_bgsave"),
    /** The snapshot that it will get is being made, or streamed to it. */
    SNAPSHOT_RUNS("wait_bgsave"),
    /** The file of the snapshot is being sent. */
    SENDING_FILE("send_bulk"),
    /** Gets the stream. */
    ONLINE("online"),
    /** A group's witness, which gets no data and counts as no replica. */
    WITNESS("witness"),
    /** Asked for the data file alone, and has it. */
    HAS_DATA_FILE("rdb_transmitted");

    private final String wireName;

    State(String wireName) {
      this.wireName = wireName;
    }

    public String wireName() {
      return wireName;
    }
  }

  Replica(Session session, PrimarySide primary) {
    this.session = session;
    this.primary = primary;
  }

  /** Clients wait for this node, so its full sync does not wait for other replicas. */
  public void expedite() {
    expedited = true;
  }

  public Session session() {
    return session;
  }

  public int listeningPort() {
    return listeningPort;
  }

  public long acknowledgedOffset() {
    return acknowledgedOffset;
  }

  /** True until its first ACK, unless it is of the kind that sends none. */
  boolean isUnconfirmed() {
    return !hasAcknowledged && !isOld;
  }

  public ReplicaFormats formats() {
    return formats;
  }

  public Position position() {
    return position;
  }

  public String branch() {
    return branch;
  }

  public String voter() {
    return voter;
  }

  public String clusterNodeId() {
    return clusterNodeId;
  }

  public String stateName() {
    return state.wireName();
  }

  /** True from PSYNC or SYNC on, except for a witness. */
  boolean counts() {
    return state != State.HANDSHAKE && state != State.WITNESS;
  }

  boolean isWitness() {
    return state == State.WITNESS;
  }

  /** Sends a witness a command, which is no part of the stream. */
  public void send(Arguments command) {
    ReplyWriter out = new ReplyWriter(session.connection().output());
    out.array(command.count());
    for (int i = 0; i < command.count(); i++) {
      out.bulk(command.copy(i));
    }
    session.pushed();
  }

  public void remoteWhile(BooleanSupplier condition, Standby known) {
    remote = condition;
    standby = known;
  }

  public boolean isLaggingStandby() {
    return isRemote() && (!isOnline() || standby.lags());
  }

  /** See {@link Standby#shortage}. */
  String shortage() {
    return isRemote() ? standby.shortage() : null;
  }

  /** True for a node of a standby site, for which neither writers nor voters may wait. */
  boolean isRemote() {
    return remote.getAsBoolean();
  }

  public long savedOffset() {
    return savedOffset;
  }

  /** True for a server that takes no part in strong mode, unlike a voter or a tool. */
  public boolean isAsync() {
    return voter == null && !observes && !onlyDataFile;
  }

  public boolean isObserver() {
    return observes;
  }

  /** False if it would take the data of an unfinished restore for whole, as Redis does. */
  boolean followsRestores(boolean inGroup) {
    boolean isCurrent = position != null && position.has(Position.RECORDED);
    return !onlyDataFile && (observes || isCurrent || (inGroup && voter != null));
  }

  /** True for a tool that asks for one file without keys. */
  public boolean wantsOnlyFunctions() {
    return onlyDataFile && wantsNoKeys;
  }

  public boolean isOnline() {
    return state == State.ONLINE;
  }

  /** True while it is neither in the handshake nor fed by the stream. */
  boolean synchronizes() {
    return state == State.WAITING_FOR_SNAPSHOT
        || state == State.SNAPSHOT_RUNS
        || state == State.SENDING_FILE;
  }

  /** When it last gave a sign of life: an acknowledgement, or an empty line while it loads. */
  public long lastHeardMs() {
    return Math.max(acknowledgedMs, session.lastInteractionMs());
  }

  /** True until it has acknowledged its full sync, which {@code repl-timeout} ends if it stalls. */
  public boolean takesFullSync() {
    return synchronizes() || streamsOnAcknowledgement;
  }

  /** When its synchronisation last got on, as far as can be told. */
  long progressMs() {
    if (state == State.SNAPSHOT_RUNS && !primary.streamsTo(this)) {
      return primary.nowMs();
    }
    return streamsOnAcknowledgement ? lastHeardMs() : lastProgressMs;
  }

  /** Address without port: the announced one, else that of the connection. */
  public String address() {
    if (announcedAddress != null) {
      return announcedAddress;
    }
    String remote = session.connection().remoteAddress();
    int colon = remote.lastIndexOf(':');
    String host = colon < 0 ? remote : remote.substring(0, colon);
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /** How the log calls it. */
  public String name() {
    String host = address();
    if (host.isEmpty()) {
      return "client id #" + session.id();
    }
    String shown = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    return shown + ":" + (listeningPort == 0 ? "<unknown-replica-port>" : listeningPort);
  }

  @Override
  public ClientType type() {
    return state == State.HANDSHAKE ? ClientType.NORMAL : ClientType.REPLICA;
  }

  @Override
  public long heldBytes() {
    return cursor == null ? 0 : primary.stream().offset() + 1 - cursor.offset();
  }

  @Override
  public boolean isLimited() {
    return !synchronizes() && !catchesUp;
  }

  @Override
  public int heldBlocks() {
    return (int) ((heldBytes() + BLOCK_BYTES - 1) / BLOCK_BYTES);
  }

  @Override
  public void drained() {
    lastProgressMs = primary.nowMs();
    if (onDrained != null) {
      Runnable action = onDrained;
      onDrained = null;
      action.run();
    } else if (isOnline()) {
      primary.drained(this);
    }
  }

  @Override
  public void closed(String reason) {
    primary.lost(this);
  }
}
