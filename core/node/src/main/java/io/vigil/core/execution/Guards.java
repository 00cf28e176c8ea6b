package io.vigil.core.execution;

import static io.vigil.core.spec.CommandFlag.ALLOW_BUSY;
import static io.vigil.core.spec.CommandFlag.BLOCKING;
import static io.vigil.core.spec.CommandFlag.DENYOOM;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.MAY_REPLICATE;
import static io.vigil.core.spec.CommandFlag.MODULE;
import static io.vigil.core.spec.CommandFlag.MOVABLEKEYS;
import static io.vigil.core.spec.CommandFlag.NOT_QUEUED;
import static io.vigil.core.spec.CommandFlag.NO_ASYNC_LOADING;
import static io.vigil.core.spec.CommandFlag.NO_AUTH;
import static io.vigil.core.spec.CommandFlag.NO_MULTI;
import static io.vigil.core.spec.CommandFlag.PROTECTED;
import static io.vigil.core.spec.CommandFlag.READONLY;
import static io.vigil.core.spec.CommandFlag.RUNS_QUEUE;
import static io.vigil.core.spec.CommandFlag.RUNS_SCRIPT;
import static io.vigil.core.spec.CommandFlag.SPANS_GROUP;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandFlag.TELLS_OF_DISK;
import static io.vigil.core.spec.CommandFlag.TELLS_OF_INPUT;
import static io.vigil.core.spec.CommandFlag.WHILE_SUBSCRIBED;
import static io.vigil.core.spec.CommandFlag.WRITE;
import static io.vigil.core.spec.CommandSpec.has;

import io.vigil.core.acl.AclLog;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.script.ScriptConditions;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandContext;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Denial;
import io.vigil.core.spec.Guard;
import io.vigil.core.spec.Obstacle;
import io.vigil.core.spec.Obstacle.Check;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.Refusal;
import java.util.function.BiFunction;

/**
 * Why a command may not run now, in the order in which Redis asks: clients notice which error wins.
 * Every command passes here, so the reasons stand in one method, which the compiler turns into a
 * row of tests, rather than in a list of objects.
 *
 * <p>Most reasons cannot arise while a burst only reads and writes keys. Once such a command has
 * passed, those that follow it are asked only what a key, the time or used memory can change.
 */
public final class Guards implements Guard {
  private static final long MAY_CHANGE_STREAM = WRITE.mask() | MAY_REPLICATE.mask();

  /** The flags that a command may have which does nothing but read or write the keys it names. */
  private static final long PLAIN =
      WRITE.mask()
          | READONLY.mask()
          | DENYOOM.mask()
          | FAST.mask()
          | MODULE.mask()
          | MOVABLEKEYS.mask();

  static final Refusal NO_AUTHENTICATION = Refusal.error("NOAUTH Authentication required.");
  static final Refusal NOT_IN_TRANSACTION =
      Refusal.error("ERR Command not allowed inside a transaction");
  public static final Refusal OUT_OF_MEMORY = Refusal.error(MemoryBudget.OOM);
  static final Refusal PRIMARY_DOWN =
      Refusal.error(
          "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.");
  private static final Refusal NO_RECENT_COPY =
      Refusal.error("MASTERDOWN This node has no recent copy of its primary's data.");
  private static final Refusal NEVER_SYNCED = Refusal.error(ScriptConditions.NEVER_SYNCED);
  static final Refusal IS_LOADING = Refusal.error("LOADING Redis is loading the dataset in memory");
  static final Refusal IS_REPLICA = Refusal.error("ERR Replica can't interact with the keyspace");

  static final Refusal BEHIND_REPLICA =
      Refusal.error(
          "MASTERDOWN This primary restarted with less data than a replica holds and waits for"
              + " those data or a failover.");

  /** Replies to a Sentinel's PING that make it, stock or not, replace this primary. */
  private static final Refusal PING_BEHIND = Refusal.error("STALE A replica has newer data.");

  private static final Refusal PING_NO_QUORUM =
      Refusal.error("NOQUORUM This primary serves no data.");
  private static final Refusal PING_PAUSED = Refusal.error("PAUSED All clients are paused.");

  private final Conditions conditions;
  private final BiFunction<Invocation, CommandSpec, Refusal> protection;

  /**
   * The flags of the plain commands that have passed in a row in this burst, and whose they are.
   */
  private long passedFlags;

  private long passedClientId;

  /** {@code protection} refuses commands that the configuration must allow. */
  public Guards(Conditions conditions, BiFunction<Invocation, CommandSpec, Refusal> protection) {
    this.conditions = conditions;
    this.protection = protection;
  }

  @Override
  public void beginBurst() {
    passedFlags = 0;
  }

  @Override
  public Refusal check(CommandContext context, long flags) {
    Invocation in = (Invocation) context;
    CommandSpec spec = in.spec();
    Session session = in.session();
    long allFlags = flags | spec.flags();
    boolean plain = (allFlags & ~PLAIN) == 0 && spec.namesKeys();
    long passed = plain && session.id() == passedClientId ? passedFlags : 0;
    boolean follows = passed != 0 && (allFlags & ~passed) == 0;
    Refusal refusal = follows ? checkKeys(in, flags) : checkRequest(in, flags);
    if (refusal == null && follows && passesAgain(in, flags)) {
      return null;
    }
    refusal = refusal == null ? checkNode(in, flags) : refusal;
    boolean leads = refusal == null && plain && !session.inTransaction();
    passedFlags = leads ? passed | allFlags : 0;
    passedClientId = session.id();
    return refusal;
  }

  /** The part of {@link #checkRequest} that differs between the plain commands of a burst. */
  private Refusal checkKeys(Invocation in, long flags) {
    if (in.origin().mustObey()) {
      return null;
    }
    Session session = in.session();
    Refusal refusal = session.identity().isUnrestricted() ? null : permission(in, session);
    return refusal == null ? conditions.misplacement(in, flags) : refusal;
  }

  /** True if nothing that can change within a burst gives {@link #checkNode} a reason. */
  private boolean passesAgain(Invocation in, long flags) {
    boolean writes = has(flags, WRITE);
    return !in.services().sessions().pause().isActive()
        && !conditions.lacksMemory()
        && (!writes
            || (Check.NEXT_WRITE.first(conditions.obstacles(), false) == null
                && !conditions.isSnapshotFull()))
        && conditions.hasAmpleRoom(in.arguments(), writes);
  }

  /** May this client send this command here? */
  private Refusal checkRequest(Invocation in, long flags) {
    CommandSpec spec = in.spec();
    Refusal refusal = spec.has(PROTECTED) ? protection.apply(in, spec) : null;
    if (refusal == null && !spec.has(NO_AUTH)) {
      refusal = admission(in);
    }
    if (refusal == null && !in.origin().mustObey()) {
      refusal = conditions.misplacement(in, flags);
    }
    return refusal;
  }

  /** Can the node run it now? */
  private Refusal checkNode(Invocation in, long flags) {
    CommandSpec spec = in.spec();
    Refusal refusal = null;
    if (in.services().sessions().pause().isActive()
        || conditions.isBehindReplica()
        || conditions.lacksLease()
        || conditions.awaitsQuorum()) {
      refusal = roleInDoubt(in, flags);
    }
    if (refusal == null && in.session().canBeRedirected()) {
      refusal = redirection(in, flags);
    }
    if (refusal == null) {
      refusal = memory(in, flags);
    }
    if (refusal == null && (has(flags, WRITE) || spec.has(TELLS_OF_DISK))) {
      refusal = obstacle(in, has(flags, WRITE) ? Check.WRITE : Check.PING);
    }
    if (refusal == null && !spec.has(WHILE_SUBSCRIBED)) {
      refusal = subscribed(in);
    }
    if (refusal == null) {
      refusal = data(in, flags);
    }
    if (refusal == null) {
      refusal = importing(in, flags);
    }
    if (refusal == null && !spec.has(ALLOW_BUSY)) {
      refusal = busy();
    }
    if (refusal == null && (flags & (MAY_CHANGE_STREAM | READONLY.mask())) != 0) {
      refusal = isFed(in.session()) ? IS_REPLICA : null;
    }
    if (refusal == null) {
      refusal = pause(in, flags);
    }
    if (refusal == null && spec.has(TELLS_OF_INPUT) && !in.session().isSentinel()) {
      refusal = in.mayBlock() && !in.session().input().isAfterInput() ? Refusal.AFTER_INPUT : null;
    }
    if (refusal == null && has(flags, SPANS_GROUP) && (in.mayBlock() || spec.has(RUNS_QUEUE))) {
      boolean waits = in.services().sessions().remote().postpones(in.session(), in.arguments());
      refusal = waits ? Refusal.DROP : null;
    }
    refusal = refusal == null ? snapshot(in, flags) : refusal;
    return refusal == null ? conditions.reserveMemory(in, flags) : refusal;
  }

  @Override
  public Refusal recheck(CommandContext context) {
    Invocation in = (Invocation) context;
    if (in.origin() == Origin.PRIMARY_LINK) {
      return in.spec().has(DENYOOM) && in.services().role().forwards() ? roomForPrimary(in) : null;
    }
    Refusal refusal = permission(in, in.session());
    refusal = refusal == null ? conditions.misplacedRetry(in) : refusal;
    if (refusal == null && !in.origin().mustObey()) {
      refusal = conditions.importRefusal(in.session());
    }
    return refusal == null && in.spec().has(DENYOOM) && conditions.isOutOfMemory()
        ? OUT_OF_MEMORY
        : refusal;
  }

  /**
   * Who is it, and may it? One guard for what every command is asked: nothing to look up for a user
   * who may do everything.
   */
  private static Refusal admission(Invocation in) {
    Session session = in.session();
    if (session.needsAuthentication() && !in.origin().mustObey() && in.mustLogIn()) {
      return NO_AUTHENTICATION;
    }
    if (in.spec().has(NO_MULTI) && session.inTransaction()) {
      return NOT_IN_TRANSACTION;
    }
    boolean free = session.identity().isUnrestricted() || in.origin().mustObey();
    return free ? null : permission(in, session);
  }

  private static Refusal permission(Invocation in, Session session) {
    boolean script = in.origin() == Origin.SCRIPT;
    AclLog.Context context =
        script
            ? AclLog.Context.SCRIPT
            : session.inTransaction() ? AclLog.Context.MULTI : AclLog.Context.TOPLEVEL;
    int database =
        context == AclLog.Context.MULTI
            ? session.transaction().database(session.database())
            : session.database();
    Denial denial =
        in.services().access().judge(session, database, in.command(), in.arguments(), context);
    if (denial == null) {
      return null;
    }
    return Refusal.error(
        script
            ? denial.errorInScript(in.command(), session.identity(), in.redisVersion())
            : denial.error(in.command(), session.identity(), in.redisVersion()));
  }

  /** While the role may be about to change, clients wait instead of getting its errors. */
  private Refusal roleInDoubt(Invocation in, long flags) {
    ClientPause pause = in.services().sessions().pause();
    if (in.origin() != Origin.CLIENT || isFed(in.session())) {
      return null;
    }
    if (isSentinelTraffic(in, flags)) {
      boolean pingsPrimary = in.spec().has(TELLS_OF_DISK) && conditions.primaryAddress() == null;
      if (pingsPrimary && conditions.isBehindReplica()) {
        return PING_BEHIND;
      }
      if (pingsPrimary && conditions.awaitsQuorum()) {
        return PING_NO_QUORUM;
      }
      return pingsPrimary && pause.mode() == ClientPause.Mode.ALL ? PING_PAUSED : null;
    }
    boolean usesKeys = usesKeys(in, flags);

    if (usesKeys
        && conditions.pausesReadsInHandOver()
        && (pause.isActive(ClientPause.Purpose.ROLE_SWITCH)
            || pause.isActive(ClientPause.Purpose.FAILOVER))) {
      return Refusal.POSTPONE;
    }
    if (conditions.awaitsQuorum()
        && (usesKeys
            || (has(flags, MAY_REPLICATE) && pause.isActive(ClientPause.Purpose.NO_QUORUM)))) {
      return conditions.quorumRefusal(in.session());
    }
    boolean switching =
        pause.isActive(ClientPause.Purpose.ROLE_SWITCH)
            || (pause.isActive(ClientPause.Purpose.FAILOVER)
                && conditions.primaryAddress() == null);
    boolean restarting =
        pause.isActive(ClientPause.Purpose.RESTART) || pause.isActive(ClientPause.Purpose.FETCH);
    boolean cutOff = usesKeys && conditions.lacksLease();
    if ((usesKeys && restarting) || (switching && (cutOff || has(flags, WRITE)))) {
      return Refusal.POSTPONE;
    }
    if (usesKeys && conditions.isBehindReplica()) {
      return BEHIND_REPLICA;
    }
    return cutOff ? Refusal.error(conditions.obstacles().error(Obstacle.NO_LEASE)) : null;
  }

  private static boolean usesKeys(Invocation in, long flags) {
    return has(flags, WRITE) || has(flags, READONLY) || in.spec().has(RUNS_SCRIPT);
  }

  /** What a Sentinel needs for a failover: a pause must not hold it up. */
  private static boolean isSentinelTraffic(Invocation in, long flags) {
    boolean replicates = has(flags, MAY_REPLICATE) && !in.spec().name().equals("publish");
    return in.session().isSentinel() && !usesKeys(in, flags) && !replicates;
  }

  /** A replica sends clients that can be redirected to the primary. */
  private Refusal redirection(Invocation in, long flags) {
    boolean reads = has(flags, READONLY) && !in.session().isReadOnly();
    boolean concerned = (reads || has(flags, WRITE)) && !in.origin().mustObey();
    String primary = concerned ? conditions.primaryAddress() : null;
    if (primary == null) {
      return null;
    }
    // In the middle of a failover the new primary is none yet and would send the client back.
    boolean paused = in.services().sessions().pause().isActive();
    return paused ? Refusal.POSTPONE : Refusal.elsewhere(Invocation.REDIRECTION + primary);
  }

  /**
   * The memory budget bounds a client's MULTI queue. In a server's, every command needs memory.
   *
   * <p>A primary's command cannot be refused: without it the data would be others than the
   * primary's. Where there is no room for it the stream ends, and with it this node's part in it.
   * Slots that come here may as well stay where they are.
   */
  private Refusal memory(Invocation in, long flags) {
    boolean inside = in.origin() == Origin.SCRIPT;
    boolean lacking = inside ? conditions.lackedMemory() : conditions.lacksMemory();
    boolean queued = in.session().inTransaction() && !in.spec().has(NOT_QUEUED);
    if (!has(flags, DENYOOM) && (!queued || in.origin() == Origin.CLIENT)) {
      return null;
    }
    if (in.origin() == Origin.PRIMARY_LINK) {
      // A group's transactions are batches, in which deletions make room for what follows them.
      boolean later = in.session().inTransaction() && in.services().role().forwards();
      return later ? null : roomForPrimary(in);
    }
    boolean mayRefuse = !in.origin().mustObey() || in.origin() == Origin.SLOT_SOURCE;
    boolean refused = mayRefuse && (lacking || conditions.isFull(in));
    return refused ? OUT_OF_MEMORY : null;
  }

  private Refusal roomForPrimary(Invocation in) {
    if (!conditions.isFull(in)) {
      return null;
    }
    in.session().fail(DataInvocation.NO_ROOM);
    return Refusal.DROP;
  }

  private Refusal obstacle(Invocation in, Check check) {
    Obstacle first = check.first(conditions.obstacles(), in.origin().mustObey());
    return first == null ? null : Refusal.error(conditions.obstacles().error(first));
  }

  private static Refusal subscribed(Invocation in) {
    Session session = in.session();
    if (!session.isSubscribed() || session.protocol() != 2) {
      return null;
    }
    return Refusal.error(
        "ERR Can't execute '"
            + in.command().fullName()
            + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this"
            + " context");
  }

  /** Are the data there, and fit to be served? */
  private Refusal data(Invocation in, long flags) {
    if (in.session().isOnReadPort()
        && usesKeys(in, flags)
        && in.services().role().refusesReadPort()) {
      return NO_RECENT_COPY;
    }
    if (!has(flags, STALE) && conditions.isStale()) {
      return conditions.replacesCopiedFile() ? IS_LOADING : PRIMARY_DOWN;
    }
    boolean refused =
        (!has(flags, LOADING) && conditions.isLoading())
            || (has(flags, NO_ASYNC_LOADING) && conditions.isLoadingBeside());
    if (!refused) {
      return conditions.awaitsFirstSync() && readsKeys(in, flags) ? NEVER_SYNCED : null;
    }
    return conditions.hasJustBegunToLoad() ? Refusal.AWAIT_DATA : IS_LOADING;
  }

  /** Tools ask every node for DBSIZE, which says nothing about a key. */
  private static boolean readsKeys(Invocation in, long flags) {
    return has(flags, READONLY) && !in.origin().mustObey() && !in.spec().name().equals("dbsize");
  }

  /** Changes of users and settings pass, although their {@code flags} make them writes. */
  private Refusal importing(Invocation in, long flags) {
    Refusal refusal = conditions.importRefusal(in.session());
    if (refusal == null || in.origin() != Origin.CLIENT) {
      return null;
    }
    boolean usesData =
        in.spec().has(RUNS_QUEUE)
            ? (flags & (MAY_CHANGE_STREAM | READONLY.mask())) != 0
            : usesKeys(in, in.spec().flags());
    return usesData ? refusal : null;
  }

  private Refusal busy() {
    if (!conditions.isOccupied()) {
      return null;
    }
    String error = conditions.busyError();
    return error == null ? Refusal.HOLD : Refusal.error(error);
  }

  /**
   * Replicas and monitors: they receive the stream rather than take part. They are exempt from
   * pauses; so that none makes use of that, they get no keys.
   */
  private static boolean isFed(Session session) {
    return session.isMonitor() || session.type() == ClientType.REPLICA;
  }

  /** What a snapshot has yet to see is kept for it: writers wait while that is too much. */
  private Refusal snapshot(Invocation in, long flags) {
    boolean mayWrite =
        has(flags, WRITE) || (in.spec().has(RUNS_SCRIPT) && has(flags, MAY_REPLICATE));
    boolean waits = in.origin() == Origin.CLIENT || in.origin() == Origin.SLOT_SOURCE;
    boolean held = mayWrite && waits && conditions.isSnapshotFull();
    return held ? Refusal.DELAY : null;
  }

  private static Refusal pause(Invocation in, long flags) {
    ClientPause pause = in.services().sessions().pause();
    if (pause.isDraining() && in.spec().has(BLOCKING) && in.mayBlock()) {
      return Refusal.POSTPONE;
    }
    if (!pause.isActive() || isFed(in.session()) || isSentinelTraffic(in, flags)) {
      return null;
    }
    if (in.session().isGroupPeer() && in.spec().name().equals("replconf")) {
      return null; // A paused node is not a dead one.
    }
    if (in.origin() == Origin.PRIMARY_LINK && !pause.freezesStream()) {
      // Writers are slowed for a replica of ours: our own primary is not one that would wait.
      return null;
    }
    boolean held = pause.mode() == ClientPause.Mode.ALL || (flags & MAY_CHANGE_STREAM) != 0;
    return held ? Refusal.POSTPONE : null;
  }
}
