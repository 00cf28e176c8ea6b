package io.vigil.core.replication.primary;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.link.Backoff;
import io.vigil.core.observe.FailoverTimeline;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.ReplicationCounters;
import io.vigil.core.replication.Role;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.replication.backlog.BacklogSpill;
import io.vigil.core.replication.backlog.LostTail;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * What a node does for its replicas: answers PSYNC and SYNC, feeds the stream, keeps count of who
 * has acknowledged what, and drops those that went silent. A replica of ours may have replicas too;
 * for them it does the same.
 *
 * <pre>
 *   REPLCONF ...      HANDSHAKE
 *   PSYNC id offset   the stream still has it --> +CONTINUE, ONLINE
 *                     it has not             --> {@link FullSync}: +FULLRESYNC, snapshot, ONLINE
 * </pre>
 *
 * <p>The stream is appended to in the middle of commands; replicas get it once per turn of the
 * loop, by reference.
 */
public final class PrimarySide {
  private static final int MAX_ADDRESS_LENGTH = 255;

  /** What is handed to a replica's connection before it has taken it. */
  private static final long FED_AHEAD_BYTES = 1 << 20;

  private final Env env;
  private final Propagation propagation;
  private final ReplicationStream stream;
  private final Settings settings;
  private final ReplicationCounters counters;
  private final Role role;
  private final Group group;
  private final ClientPause pause;
  private final FullSync fullSync;
  private final ModuleTypeGate moduleTypes;
  private final Backoff refusalLog = new Backoff();
  private final WaitingClients waiting;
  private final BacklogSpill spill;
  private final Map<Session, Replica> replicas = new LinkedHashMap<>();
  private long noReplicasSinceMs;
  private long loops;
  private int requiredReplicas;
  private boolean flushScheduled;
  private final AbsentMembers absent;
  private final LongSupplier dataBytes;
  private final GroupCommit groupCommit;
  private boolean acknowledgementsWanted;
  private final LostTail tail;
  private final WriterBrake brake;
  private final ReplicaRedial redial;
  public final WitnessLinks witnesses = new WitnessLinks(this);
  private final Predicate<Replica> isGood;

  /** What the owner of the node's role makes of the replicas. */
  public interface Group {
    /** A replica has sent an acknowledgement; {@code first} if it is the link's first. */
    void acknowledged(boolean first);

    /** The replicas that a commit waits for; null if all count alike. */
    Predicate<Replica> quorum();

    int heldReplies();

    /** True if the backlog must stay even without replicas. */
    boolean needsBacklog();
  }

  public PrimarySide(
      Env env,
      Propagation propagation,
      ReplicationStream stream,
      Settings settings,
      ReplicationCounters counters,
      Persistence persistence,
      ClientPause pause,
      Role role,
      Group group) {
    this.env = env;
    this.groupCommit = new GroupCommit(env.timers(), Replica::heldBytes, this::feed, this::feedAll);
    this.propagation = propagation;
    this.stream = stream;
    this.settings = settings;
    this.counters = counters;
    this.pause = pause;
    this.role = role;
    this.group = group;
    this.tail = new LostTail(env, stream, settings);
    this.brake = new WriterBrake(env, settings, counters, pause);
    brake.subject(() -> growth() > 0.5 ? furthestBehind() : null);
    this.fullSync = new FullSync(env, this, settings, persistence);
    this.moduleTypes = new ModuleTypeGate(persistence, stream, settings, role::isReplica);
    this.waiting = new WaitingClients(this);
    this.redial = new ReplicaRedial(this, stream, settings);
    this.spill = new BacklogSpill(env, stream, settings);
    this.dataBytes = () -> persistence.keyspace().memory().usedBytes();
    this.absent = new AbsentMembers(stream, spill, settings, dataBytes, this::cursorsChanged);
    this.isGood = replica -> lagSeconds(replica) <= settings.minReplicasMaxLagSeconds.getInt();
    this.noReplicasSinceMs = nowMs();
    stream.onAppend(this::appended);
  }

  /** Starts the clockwork: one tick a second. */
  public void start() {
    env.timers().schedule(1000, this::tick);
    spill.start();
  }

  public LostTail tail() {
    return tail;
  }

  /** Not in a hand-over, also a cluster's: the successor waits for an offset that must not move. */
  private boolean mayPing() {
    return !pause.isActive(ClientPause.Purpose.FAILOVER);
  }

  /** True while this node may not append to the stream. */
  boolean isSealed() {
    return propagation.isSealed();
  }

  public ReplicationStream stream() {
    return stream;
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }

  /** More of what this node wrote is on its own device: who waits for that may be answered. */
  public void moreSaved() {
    waiting.acknowledged();
  }

  public ReplicaRedial redial() {
    return redial;
  }

  public WaitingClients waiting() {
    return waiting;
  }

  /** The {@link #links} without observers. */
  public List<Replica> replicas() {
    List<Replica> all = links();
    all.removeIf(Replica::isObserver);
    return all;
  }

  /** True if a server that takes no part in strong mode follows this one. */
  public boolean hasAsyncReplica() {
    for (Replica replica : replicas.values()) {
      if (replica.counts() && replica.isAsync()) {
        return true;
      }
    }
    return false;
  }

  public boolean hasObserver() {
    return links().stream().anyMatch(Replica::isObserver);
  }

  /** Since when an observer has a snapshot to go with its stream; the largest number if never. */
  public long observedSinceMs() {
    return hasObserver() ? fullSync.observerSnapshotMs : Long.MAX_VALUE;
  }

  /** Those that asked for data, in the order in which they did. */
  public List<Replica> links() {
    List<Replica> all = new ArrayList<>();
    for (Replica replica : replicas.values()) {
      if (replica.counts()) {
        all.add(replica);
      }
    }
    return all;
  }

  /** Number of replicas, whatever their state. */
  public int replicaCount() {
    int count = 0;
    for (Replica replica : replicas.values()) {
      count += replica.counts() && !replica.observes ? 1 : 0;
    }
    return count;
  }

  public Replica of(Session session) {
    return replicas.computeIfAbsent(
        session,
        absent -> {
          Replica replica = new Replica(session, this);
          session.peer(replica);
          session.connection().writeFirst();
          return replica;
        });
  }

  /** True for a client that is a replica of ours. */
  public boolean isReplica(Session session) {
    Replica replica = replicas.get(session);
    return replica != null && replica.counts();
  }

  public void budget(MemoryBudget budget) {
    spill.budget(budget);
  }

  /**
   * Moves backlog to disk if it crowds the memory budget; if the disk fails, drops the replica that
   * is furthest behind. True while a write is under way.
   */
  public boolean shrinkBacklog() {
    spill.check(true);
    cursorsChanged(); // After a failed spill, nothing is kept for absent members.
    Replica last = spill.hasFailed() && spill.crowdsBudget() ? furthestBehind() : null;
    if (last != null) {
      drop(last, "backlog-memory", "its backlog fits neither in memory nor on disk");
    }
    return spill.isWriting() && spill.crowdsBudget();
  }

  /** Frees the part of the backlog that no replica waits for. */
  public void dropHistory() {
    spill.dropHistory();
  }

  // ---- REPLCONF

  /** REPLCONF listening-port. */
  public void listeningPort(Session session, int port) {
    of(session).listeningPort = port;
  }

  /** REPLCONF ip-address; false when it is too long. */
  public boolean announcedAddress(Session session, String address) {
    if (address.length() > MAX_ADDRESS_LENGTH) {
      return false;
    }
    of(session).announcedAddress = address.isEmpty() ? null : address;
    return true;
  }

  /** REPLCONF capa; what is not known is passed over. */
  public void capability(Session session, String capability) {
    if (capability.equalsIgnoreCase("eof")) {
      of(session).takesEndMark = true;
    } else if (capability.equalsIgnoreCase("psync2")) {
      of(session).takesNewIds = true;
    } else if (capability.equals(SyncOffer.DONOR_CAPABILITY)) {
      of(session).hasDonor = true;
    } else if (capability.equals(SyncOffer.OBSERVER_CAPABILITY)) {
      of(session).observes |= !isReplica(session);
    } else if (capability.startsWith(SyncOffer.CAPABILITY)) {
      of(session).position = Position.parse(capability.substring(SyncOffer.CAPABILITY.length()));
    } else if (capability.startsWith(SyncOffer.REWIND_CAPABILITY)) {
      of(session).branch = capability.substring(SyncOffer.REWIND_CAPABILITY.length());
    } else if (capability.startsWith(SyncOffer.LINK_CAPABILITY)) {
      of(session).linkToken = capability.substring(SyncOffer.LINK_CAPABILITY.length());
    } else if (capability.startsWith(SyncOffer.NODE_CAPABILITY)) {
      of(session).clusterNodeId = capability.substring(SyncOffer.NODE_CAPABILITY.length());
    } else if (capability.startsWith(SyncOffer.VOTER_CAPABILITY)) {
      of(session).voter = capability.substring(SyncOffer.VOTER_CAPABILITY.length());
    } else {
      of(session).formats.capability(capability);
    }
  }

  /** REPLCONF version. */
  public void version(Session session, String version) {
    of(session).formats.release(version);
  }

  /** REPLCONF rdb-only. */
  public void onlyDataFile(Session session, boolean only) {
    of(session).onlyDataFile = only;
  }

  /** REPLCONF rdb-filter-only, with {@code functions} or without any word. */
  public void withoutKeys(Session session, boolean functions) {
    of(session).wantsNoKeys = true;
    of(session).wantsFunctions = functions;
  }

  /**
   * REPLCONF ACK.
   *
   * @param savedOffset up to where the replica has the stream in its append-only file, -1 for none
   */
  public void acknowledged(Session session, long offset, long savedOffset) {
    Replica replica = replicas.get(session);
    if (replica == null || replica.state == Replica.State.HANDSHAKE) {
      return;
    }
    boolean first = replica.acknowledgedOffset == 0 && offset > 0;
    replica.hasAcknowledged = true;
    replica.acknowledgedOffset = Math.max(replica.acknowledgedOffset, offset);
    replica.savedOffset = Math.max(replica.savedOffset, savedOffset);
    replica.acknowledgedMs = nowMs();
    if (!role.isReplica() && !replica.observes && !replica.isWitness()) {
      tail.acknowledged(offset);
    }
    if (replica.streamsOnAcknowledgement && replica.isOnline()) {
      replica.streamsOnAcknowledgement = false;
      scheduleFlush();
    }
    redial.acknowledged(replica);
    waiting.acknowledged();
    group.acknowledged(first);
  }

  // ---- PSYNC and SYNC

  /** Refuses a replica that cannot hold the dataset; {@code id} and {@code offset} are PSYNC's. */
  public void requireTypes(Session session, String id, long offset) {
    Replica replica = of(session);
    moduleTypes.update(replicas.values());
    boolean resumes = isOurHistory(id, offset) && stream.covers(offset);
    var missing = moduleTypes.refusal(replica, resumes ? offset - 1 : -1);
    if (missing.isPresent()) {
      throw refuse(replica, missing.get().text());
    }
    if (!resumes && moduleTypes.skipsIndexes(replica)) {
      log()
          .warning(
              "Replica "
                  + replica.name()
                  + " gets the keys without the search indexes. Create them there after its"
                  + " promotion.");
    }
  }

  /** Closes that server's older connections on which a delayed PSYNC could still arrive. */
  public void closeEarlierHandshakes(Session session) {
    Replica latest = replicas.get(session);
    if (latest == null || latest.listeningPort == 0) {
      return;
    }
    for (Replica other : List.copyOf(replicas.values())) {
      if (!other.counts()
          && other.session().id() < session.id()
          && other.name().equals(latest.name())) {
        other.session().close("the server has reconnected");
      }
    }
  }

  /** Refuses a client that would serve or store the data of an unfinished restore. */
  public void admitDuringRestore(Session session) {
    if (!of(session).followsRestores(settings.vigilGroup.isSet())) {
      throw refuse(of(session), "vigil backup restore has not finished");
    }
  }

  /** Disconnects such clients. A snapshot that has already begun still has the old data. */
  public void restoreBegan() {
    for (Replica each : links()) {
      if (!each.followsRestores(settings.vigilGroup.isSet())
          && (!each.onlyDataFile || each.state == Replica.State.WAITING_FOR_SNAPSHOT)) {
        each.session().close("a restore has begun");
      }
    }
  }

  /** Refuses a standby that is too small, so that it keeps the complete copy that it has. */
  public void requireRoom(Replica replica) {
    String shortage = replica.shortage();
    if (shortage != null) {
      throw refuse(replica, shortage);
    }
  }

  private CommandError refuse(Replica replica, String refusal) {
    if (refusalLog.mayTry(nowMs())) {
      refusalLog.failed(nowMs());
      log().warning("Replica " + replica.name() + " is refused: " + refusal + ".");
    }
    // After ERR a replica would forget its offset and try SYNC.
    return new CommandError("NOMASTERLINK Can't SYNC: " + refusal);
  }

  private boolean isOurHistory(String id, long offset) {
    return id.equalsIgnoreCase(stream.id())
        || (id.equalsIgnoreCase(stream.secondId()) && offset <= stream.secondIdLimit());
  }

  /**
   * Serves PSYNC.
   *
   * @param id 40 hexadecimal digits, or {@code ?} to ask for everything
   */
  public void psync(Session session, String id, long offset) {
    Replica replica = of(session);
    log().notice("Replica " + replica.name() + " asks for synchronization");
    redial.greet(replica);
    boolean continued = continues(replica, id, offset);
    redial.closeEarlierLinks(replica);
    if (continued) {
      counters.partialSyncs++;
      return;
    }
    if (!id.startsWith("?")) {
      counters.partialSyncsRefused++;
    }
    if (replica.hasDonor && !fullSync.isEmpty()) {
      log().notice("Replica " + replica.name() + " takes its full sync from another replica");
      throw new CommandError(SyncOffer.USE_DONOR);
    }
    synchronizeFully(replica);
  }

  /** Serves SYNC, of a replica or tool that knows no PSYNC. */
  public void sync(Session session) {
    Replica replica = of(session);
    log().notice("Replica " + replica.name() + " asks for synchronization");
    replica.isOld = true;
    synchronizeFully(replica);
  }

  private boolean continues(Replica replica, String id, long offset) {
    if (!isOurHistory(id, offset)) {
      logForeignHistory(replica, id, offset, id.equalsIgnoreCase(stream.secondId()));
      return false;
    }
    if (!stream.covers(offset)) {
      log()
          .notice(
              "Unable to partial resync with replica %s for lack of backlog (Replica request"
                  + " was: %d).",
              replica.name(), offset);
      if (offset > stream.offset()) {
        log()
            .warning(
                "Warning: replica %s tried to PSYNC with an offset that is greater than the"
                    + " master replication offset.",
                replica.name());
      }
      return false;
    }
    if (moduleTypes.needsFullSync(replica, offset - 1)) {
      log().notice("Partial resynchronization not accepted: the backlog has module commands");
      return false;
    }
    replica.state = Replica.State.ONLINE;
    replica.acknowledgedMs = nowMs();
    replica.cursor = stream.cursorAt(offset);
    replica.catchesUp = true;
    cursorsChanged();
    say(replica, replica.takesNewIds ? "+CONTINUE " + stream.id() : "+CONTINUE");
    if (!role.isReplica() && !replica.observes) {
      tail.acknowledged(offset - 1);
    }
    long bytes = stream.offset() + 1 - offset;
    feed(replica);
    log()
        .notice(
            "Partial resynchronization request from %s accepted. Sending %d bytes of backlog"
                + " starting from offset %d.",
            replica.name(), bytes, offset);
    log().failoverStep("", FailoverTimeline.PARTIAL_SYNC, replica.name() + ": " + bytes + " bytes");
    return true;
  }

  private void logForeignHistory(Replica replica, String id, long offset, boolean secondId) {
    if (id.startsWith("?")) {
      log().notice("Full resync requested by replica " + replica.name());
    } else if (secondId) {
      log()
          .notice(
              "Partial resynchronization not accepted: Requested offset for second ID was %d,"
                  + " but I can reply up to %d",
              offset, stream.secondIdLimit());
    } else {
      log()
          .notice(
              "Partial resynchronization not accepted: Replication ID mismatch (Replica asked"
                  + " for '%s', my replication IDs are '%s' and '%s')",
              id, stream.id(), stream.secondId());
    }
  }

  private void synchronizeFully(Replica replica) {
    counters.fullSyncs++;
    replica.state = Replica.State.WAITING_FOR_SNAPSHOT;
    replica.askedMs = nowMs();
    replica.lastProgressMs = nowMs();
    if (!stream.isActive() && !role.isReplica()) {
      // What the old id stood for was not recorded: no one may go on from there.
      stream.newHistory(env.entropy().nextId());
      stream.activate();
      tail.promoted();
      log()
          .notice(
              "Replication backlog created, my new replication IDs are '%s' and '%s'",
              stream.id(), stream.secondId());
    } else if (!stream.isActive()) {
      stream.activate();
    }
    fullSync.asked(replica);
  }

  /** Sends a line that stands before the stream. */
  public static void say(Replica replica, String line) {
    replica
        .session()
        .connection()
        .output()
        .write((line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    replica.session().flush();
  }

  // ---- the stream

  private void appended() {
    if (!replicas.isEmpty()) {
      scheduleFlush();
    }
  }

  void scheduleFlush() {
    if (!flushScheduled) {
      flushScheduled = true;
      env.timers().schedule(0, this::beforeOutput);
    }
  }

  /** Hands the stream on to all replicas, before clients hear of what is in it. */
  public void beforeOutput() {
    if (flushScheduled) {
      flushScheduled = false;
      groupCommit.send(group.quorum(), group.heldReplies(), replicas.values());
    }
  }

  private void feedAll() {
    for (Replica replica : List.copyOf(replicas.values())) {
      feed(replica);
      dropIfRefused(replica);
      dropIfLinkTooSlow(replica);
    }
    cursorsChanged();
    spill.check();
    absent.spill();
    boundGrowth();
  }

  /**
   * Hands an online replica what the stream has for it, a little ahead of what it takes: the rest
   * waits in the backlog, which may be on disk.
   */
  private void feed(Replica replica) {
    if (moduleTypes.hasNewType()) {
      moduleTypes.update(replicas.values());
    }
    if (!replica.counts()
        || replica.session().isClosing()
        || replica.refusal != null
        || replica.shortage() != null) {
      return;
    }
    OutputBuffer output = replica.session().connection().output();
    if (replica.isOnline() && !replica.streamsOnAcknowledgement && !replica.readsFile) {
      long room = FED_AHEAD_BYTES - output.pendingBytes();
      if (room > 0) {
        replica.cursor.drainTo(output, room);
      }
      if (output.pendingBytes() < FED_AHEAD_BYTES && replica.cursor.file() != null) {
        feedFromFile(replica);
      }
    }
    replica.session().pushed();
  }

  private void dropIfRefused(Replica replica) {
    if (replica.refusal != null && !replica.session().isClosing()) {
      drop(replica, "module-type", replica.refusal.text());
    } else if (replica.counts() && !replica.session().isClosing() && replica.shortage() != null) {
      drop(replica, "standby-memory", replica.shortage());
    }
  }

  /** On a link that is faster than the writes, a full sync leaves less backlog than it has data. */
  private void dropIfLinkTooSlow(Replica replica) {
    long beyond =
        replica.heldBytes()
            - Math.max(settings.vigilBacklogMemoryBytes.get(), stream.backlogBytes());
    if (beyond > 0
        && replica.isRemote()
        && !replica.session().isClosing()
        && (beyond > 2 * dataBytes.getAsLong() || growth() > 0.5)) {
      drop(replica, "standby-link", "the link to its site is slower than the writes");
    }
  }

  private void feedFromFile(Replica replica) {
    replica.readsFile = true;
    spill.read(
        replica.cursor.file(),
        (bytes, failure) -> {
          replica.readsFile = false;
          if (replicas.get(replica.session()) != replica) {
            return;
          }
          if (failure != null) {
            drop(replica, "backlog-file-unreadable", failure.getMessage());
            return;
          }
          replica.cursor.feed(replica.session().connection().output(), bytes);
          replica.session().pushed();
          scheduleFlush();
        });
  }

  /** All that was handed to {@code replica} is on its way. */
  void drained(Replica replica) {
    if (replica.heldBytes() < FED_AHEAD_BYTES && !replica.streamsOnAcknowledgement) {
      replica.catchesUp = false;
    }
    if (replica.heldBytes() > 0) {
      scheduleFlush();
    }
  }

  public AbsentMembers absentMembers() {
    return absent;
  }

  /** Says from where on the stream is needed. */
  void cursorsChanged() {
    long needed = Math.min(fullSync.neededFrom(), absent.neededFrom());
    for (Replica replica : replicas.values()) {
      if (replica.cursor != null) {
        needed = Math.min(needed, redial.neededFrom(replica));
      }
    }
    stream.keepFrom(needed);
  }

  /** Lets go of the replica that is furthest behind when the backlog can grow no further. */
  private void boundGrowth() {
    double growth = growth();
    if (growth > 0.5) {
      brake.check();
    }
    Replica last = growth > 1 ? furthestBehind() : null;
    if (last != null) {
      drop(
          last,
          spill.fullness() > 1 ? "backlog-memory" : "backlog-limit",
          String.format(
              Locale.ROOT,
              "the backlog that it needs has grown to %d bytes, %d of them in memory",
              stream.historyLength(),
              stream.memoryBytes()));
    }
  }

  /** How far the backlog has grown, as part of what it may; above 1 somebody has to go. */
  private double growth() {
    double limit = Math.max(settings.vigilBacklogLimitBytes.get(), stream.backlogBytes());
    double length = stream.historyLength() - stream.backlogBytes();
    return Math.max(length / limit, spill.fullness());
  }

  private Replica furthestBehind() {
    Replica last = null;
    for (Replica replica : replicas.values()) {
      boolean behind = replica.cursor != null && replica.cursor.offset() <= stream.offset();
      if (behind && (last == null || replica.cursor.offset() < last.cursor.offset())) {
        last = replica;
      }
    }
    return last;
  }

  /**
   * To be called when the open snapshot holds so much that writers wait: if it is streamed, the
   * replica goes that has most of it still to take.
   */
  public void dropSlowestReceiver() {
    Replica slowest = fullSync.slowestReceiver();
    if (slowest != null) {
      drop(
          slowest,
          "snapshot-memory",
          "it takes its snapshot so slowly that no memory is left for what writers change"
              + " meanwhile");
    }
  }

  boolean streamsTo(Replica replica) {
    return fullSync.streamsTo(replica);
  }

  private void drop(Replica replica, String reason, String explanation) {
    counters.droppedReplicas++;
    counters.lastDroppedReplica =
        String.format(
            Locale.ROOT,
            "ip=%s,port=%d,state=%s,reason=%s",
            replica.address(),
            replica.listeningPort,
            replica.state.wireName(),
            reason);
    log().warning("Replica %s is dropped (%s): %s.", replica.name(), reason, explanation);
    replica.session().close(reason);
  }

  /** Has all replicas asked how far they are, once at the end of this turn of the loop. */
  public void wantAcknowledgements() {
    if (!acknowledgementsWanted) {
      acknowledgementsWanted = true;
      env.timers()
          .schedule(
              0,
              () -> {
                acknowledgementsWanted = false;
                // Where nothing may enter the stream, replicas tell it once a second anyway.
                if (mayPing()) {
                  propagation.control("REPLCONF", "GETACK", "*");
                }
              });
    }
  }

  /** How many online replicas have acknowledged {@code offset}. */
  public int acknowledgedBy(long offset) {
    return countOnline(replica -> replica.hasAcknowledged && replica.acknowledgedOffset >= offset);
  }

  /**
   * True when an online replica has the stream up to {@code offset}, or there is none. Where it may
   * have, but has not said so, it is asked.
   */
  public boolean isSafe(long offset) {
    boolean safe = acknowledgedBy(offset) > 0 || !anyOnline();
    if (!safe) {
      wantAcknowledgements();
    }
    return safe;
  }

  /** How many online replicas have the stream up to {@code offset} in their append-only files. */
  public int savedBy(long offset) {
    return countOnline(replica -> replica.savedOffset >= offset);
  }

  private int countOnline(Predicate<Replica> condition) {
    int count = 0;
    for (Replica replica : replicas.values()) {
      count += replica.isOnline() && !replica.observes && condition.test(replica) ? 1 : 0;
    }
    return count;
  }

  // ---- replicas come and go

  /**
   * A snapshot has been sent to {@code replica}: it gets the stream from the snapshot's offset on.
   */
  void putOnline(Replica replica, boolean afterAcknowledgement) {
    if (replica.onlyDataFile) {
      replica.state = Replica.State.HAS_DATA_FILE;
      log()
          .notice(
              "RDB transfer completed, rdb only replica (%s) should be disconnected asap",
              replica.name());
      replica.session().closeAfterReply("only the RDB file was requested");
      return;
    }
    replica.state = Replica.State.ONLINE;
    replica.acknowledgedMs = nowMs();
    replica.streamsOnAcknowledgement = afterAcknowledgement;
    log().notice("Synchronization with replica %s succeeded", replica.name());
    feed(replica);
  }

  /** The connection of a replica is gone. */
  void lost(Replica replica) {
    replicas.remove(replica.session());
    if (!replica.counts()) {
      return;
    }
    log().notice("Connection with replica %s lost.", replica.name());
    fullSync.lost(replica);
    absent.lost(replica);
    replica.cursor = null;
    cursorsChanged();
    if (replicaCount() == 0) {
      noReplicasSinceMs = nowMs();
    }
    waiting.acknowledged();
  }

  /** Closes the connections of all replicas: they come back and learn what has changed. */
  public void disconnectAll(String reason) {
    links().forEach(replica -> replica.session().close(reason));
    witnesses.closeAll(reason);
  }

  /**
   * The time without replicas is counted from now on: a new primary waits for those of the old one.
   */
  public void restartBacklogTtl() {
    noReplicasSinceMs = nowMs();
  }

  // ---- the clockwork

  private void tick() {
    env.timers().scheduleTick(1000, this::tick);
    if (!role.isReplica()) {
      tail.mark();
    }
    if (++loops % Math.max(1, settings.replPingReplicaPeriodSeconds.getInt()) == 0
        && !role.isReplica()
        && anyOnline()
        && mayPing()) {
      propagation.control("PING");
    }
    moduleTypes.update(replicas.values());
    for (Replica replica : links()) {
      keepAlive(replica);
      dropIfRefused(replica);
      dropIfSilent(replica);
    }
    giveUpBacklog();
    fullSync.startIfDue();
  }

  /**
   * A PING in the stream is for those that receive it. For one that synchronises it would be a lag
   * which it cannot make up, and SHUTDOWN would wait for a replica that lacks nothing but that.
   */
  private boolean anyOnline() {
    return countOnline(any -> true) > 0;
  }

  /** While it waits for a snapshot, a replica hears an empty line a second. */
  private void keepAlive(Replica replica) {
    if (replica.state == Replica.State.WAITING_FOR_SNAPSHOT
        || replica.state == Replica.State.SNAPSHOT_RUNS && !fullSync.streamsTo(replica)) {
      replica.session().connection().output().write((byte) '\n');
      replica.session().flush();
    }
  }

  private void dropIfSilent(Replica replica) {
    long timeoutMs = settings.replTimeoutSeconds.getInt() * 1000L;
    if (replica.isOnline() && !replica.isOld && nowMs() - replica.lastHeardMs() > timeoutMs) {
      log().warning("Disconnecting timedout replica (streaming sync): " + replica.name());
      replica.session().close("replica timeout");
    } else if (fullSync.streamsTo(replica)
        && replica.session().connection().output().pendingBytes() > 0
        && nowMs() - replica.lastProgressMs > timeoutMs) {
      log().warning("Disconnecting timedout replica (full sync): " + replica.name());
      replica.session().close("replica timeout");
    }
  }

  private void giveUpBacklog() {
    if (!links().isEmpty()
        || group.needsBacklog()
        || settings.replBacklogTtlSeconds.get() == 0
        || !stream.isActive()
        || role.isReplica()
        || (nowMs() - noReplicasSinceMs) / 1000 <= settings.replBacklogTtlSeconds.get()) {
      return;
    }
    // From here on effects are not counted: under the same id the offset would come to mean two
    // things.
    stream.newHistory(env.entropy().nextId());
    stream.deactivate();
    log()
        .notice(
            "Replication backlog freed after %d seconds without connected replicas.",
            settings.replBacklogTtlSeconds.get());
  }

  // ---- guards and figures

  /** Online replicas that were heard of within {@code min-replicas-max-lag}. */
  public int goodReplicas() {
    return countOnline(isGood);
  }

  /** Call after any directive has changed. Every write asks for the result. */
  public void refreshRequiredReplicas() {
    int toWrite = goesByLag() ? settings.minReplicasToWrite.getInt() : 0;
    requiredReplicas = Math.max(toWrite, settings.vigilMinReplicasToAnswer.getInt());
  }

  private boolean goesByLag() {
    return settings.minReplicasMaxLagSeconds.get() > 0;
  }

  /** False when writes must be refused: NOREPLICAS. */
  public boolean hasEnoughReplicas() {
    return requiredReplicas == 0
        || role.isReplica()
        || (goesByLag() ? goodReplicas() : countOnline(any -> true)) >= requiredReplicas;
  }

  /** True while a replica may lack its snapshot, which offsets do not show while they are 0. */
  public boolean hasUnconfirmedReplica() {
    return replicas().stream().anyMatch(Replica::isUnconfirmed);
  }

  /** True when every replica has acknowledged all of the stream, or there is none. */
  public boolean replicasInSync() {
    return replicas().stream().allMatch(replica -> replica.acknowledgedOffset == stream.offset());
  }

  /**
   * The same at once, for who is about to stop the stream. In the middle of a transaction nothing
   * may come between its commands: replicas then tell it when they do anyway, once a second.
   */
  public void askReplicasNow() {
    if (!propagation.isInUnit()) {
      propagation.control("REPLCONF", "GETACK", "*");
    }
  }

  /** Writes a log line for each replica that lags as the node ends, and one with the sum. */
  public void reportReplicasAtEnd() {
    List<Replica> all = replicas();
    int lagging = 0;
    for (Replica replica : all) {
      if (replica.isUnconfirmed() || replica.acknowledgedOffset != stream.offset()) {
        lagging++;
        log()
            .warning(
                "Lagging replica %s reported offset %d behind master, lag=%d, state=%s.",
                replica.name(),
                stream.offset() - replica.acknowledgedOffset,
                lagSeconds(replica),
                replica.state.wireName());
      }
    }
    if (!all.isEmpty()) {
      log()
          .notice(
              "%d of %d replicas are in sync when shutting down.",
              all.size() - lagging, all.size());
    }
  }

  /** Seconds since {@code replica} was last heard of; 0 unless it is online. */
  public long lagSeconds(Replica replica) {
    return replica.isOnline() ? nowMs() / 1000 - replica.lastHeardMs() / 1000 : 0;
  }

  private io.vigil.core.env.Log log() {
    return env.log();
  }
}
