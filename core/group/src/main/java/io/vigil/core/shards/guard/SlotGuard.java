package io.vigil.core.shards.guard;

import static io.vigil.core.shards.guard.Placement.ALL_SLOTS;
import static io.vigil.core.shards.guard.Placement.NOWHERE;
import static io.vigil.core.shards.guard.Placement.SEVERAL_DATABASES;
import static io.vigil.core.shards.guard.Placement.SEVERAL_SLOTS;
import static io.vigil.core.shards.guard.Placement.WHOLE;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.command.data.BlockedCommands;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.forwarding.Forwarding;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.script.ScriptSlots;
import io.vigil.core.session.Session;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.ChannelUse;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Refusal;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Decides whether this shard runs a command.
 *
 * <pre>
 *                       a router's lane              a client of the cluster port
 *   a held slot         waits                        waits
 *   a foreign slot      is closed before it: moved   MOVED, once the owner is known
 *   several slots       CROSSSLOT                    CROSSSLOT
 * </pre>
 */
public final class SlotGuard {
  private static final String REMEDY = ", or use a database that is not spread over the shards";

  private static final Refusal SUBSCRIBER =
      Refusal.error(
          "ERR The cluster port gets only this shard's messages: use SSUBSCRIBE, or subscribe on"
              + " the node's main port");

  private final Services services;
  private final Keyspace keyspace;
  private final LocalSlots slots;
  private final ShardRequests requests;
  private final ClusterFacade cluster;
  private final Placement placement;
  private final Consumer<BlockedCommands.Judge> reviewBlocked;
  private final List<Runnable> waiting = new ArrayList<>();

  /** The commands and libraries whose refusal has been logged. */
  private final Set<String> warned = new HashSet<>();

  /** The slots that are foreign or held; all in a group that is no member. */
  private final BitSet unserved = new BitSet();

  /** Ends the wait for a slot's owner, or for the end of its move. */
  private Timer ownerTimeout;

  private BitSet held = new BitSet();
  private long heldSinceMs;
  private long changedMs;
  private boolean reviewScheduled;

  /** {@code reviewBlocked} judges the blocked clients, and then serves those that are ready. */
  public SlotGuard(
      Services services,
      Keyspace keyspace,
      LocalSlots slots,
      ShardRequests requests,
      ClusterFacade cluster,
      Consumer<BlockedCommands.Judge> reviewBlocked) {
    this.services = services;
    this.keyspace = keyspace;
    this.slots = slots;
    this.requests = requests;
    this.cluster = cluster;
    this.reviewBlocked = reviewBlocked;
    placement = new Placement(slots.database(), keyspace.databaseCount());
    keyspace.unservedSlots(unserved);
    findUnserved();
    slots.listen(this::slotsChanged);
    cluster.onChange(this::scheduleReview);
  }

  // ---- commands

  /** Null if the command may run here now. */
  public Refusal check(Invocation in) {
    Session session = in.session();
    Kind kind = in.command().routing().kind();
    if (in.spec().channels() != ChannelUse.NONE) {
      return session.isClusterClient() ? checkChannels(in, kind) : null;
    }
    if (kind == Kind.EXEC) {
      return checkTransaction(in);
    }
    if (session.inTransaction()) {
      return checkQueued(in, kind);
    }
    return in.spec().hasOneKey()
        ? admit(in, placement.of(in.command(), in.arguments(), session.database()))
        : checkAlone(in, kind);
  }

  private Refusal checkAlone(Invocation in, Kind kind) {
    Session session = in.session();
    int place = placement.of(in.command(), in.arguments(), session.database());
    if (place == ALL_SLOTS) {
      return checkKeyspace(in);
    }
    if (kind.splitsByKey() && place == SEVERAL_SLOTS && (!session.isClusterClient() || isAlone())) {
      if (kind == Kind.MSET && isAlone() && !maySplitMset(session)) {
        slots.sawCrossSlot(in.command().fullName());
      }
      place =
          unserved.isEmpty() ? NOWHERE : placement.anyIn(unserved, in.command(), in.arguments());
    } else if (kind == Kind.WATCH) {
      place = Placement.join(place, placement.ofWatched(session));
    } else if (place == SEVERAL_SLOTS && in.spec().name().equals("ts.deleterule")) {
      // It removes a rule from before the first move. Like a flush, it makes a move start over.
      return slots.held().isEmpty() ? admit(in, KeySlot.of(in.arguments(), 1)) : await(in);
    }
    return requests.onlyCaches() ? null : admit(in, place);
  }

  /** Cluster clients split it themselves once there are several shards. */
  private boolean maySplitMset(Session session) {
    return services.sessions().settings().vigilShardsSplitMset.get()
        || session.isImportSource()
        || session.isClusterClient();
  }

  /** A lane's transaction is placed at EXEC: no shard would take it if it has several slots. */
  private Refusal checkQueued(Invocation in, Kind kind) {
    Session session = in.session();
    if (isAlone() && session.transaction().failed()) {
      return null; // It will not run, so it shows nothing that the application depends on.
    }
    if (!isAlone()
        && !session.isClusterClient()
        && placement.selectsNoDatabase(in.command(), in.arguments())) {
      // A proxy does not know how many there are, and would send the rest to the wrong shard.
      return Refusal.error("ERR DB index is out of range");
    }
    int database = session.transaction().database(session.database());
    int place = kind == Kind.WATCH ? NOWHERE : placement.of(in.command(), in.arguments(), database);
    return Placement.isCrossSlot(place) || session.isClusterClient() ? admit(in, place) : null;
  }

  private Refusal checkTransaction(Invocation in) {
    Session session = in.session();
    if (!session.inTransaction() || session.transaction().failed() || session.isDirty()) {
      return null; // It runs nothing.
    }
    return admit(
        in, Placement.join(placement.ofTransaction(session), placement.ofWatched(session)));
  }

  private Refusal checkKeyspace(Invocation in) {
    if (slots.objection() != null) {
      return objection();
    }
    BitSet part = requests.part();
    if (part == null) {
      boolean runs = isAlone() || in.session().isClusterClient();
      return !runs ? turnAway(in) : slots.held().isEmpty() ? null : await(in);
    }
    BitSet foreign = SlotRanges.minus(part, slots.owned());
    // A flush empties the whole database, the slots that are about to arrive included.
    boolean flushes = in.spec().has(CommandFlag.WRITE) && !requests.flushesOnlyPart();
    if (flushes ? !part.equals(slots.owned()) : !foreign.isEmpty()) {
      return turnAway(in);
    }
    return (flushes ? !slots.held().isEmpty() : part.intersects(slots.held())) ? await(in) : null;
  }

  private Refusal checkChannels(Invocation in, Kind kind) {
    if (in.spec().keys().isEmpty()) { // Only shard channels are declared like keys.
      return kind == Kind.SUBSCRIPTION && !namesOnlyEvents(in) ? SUBSCRIBER : null;
    }
    int place = placement.ofKeys(in.command(), in.arguments());
    return place >= 0 && slots.owns(place) ? null : admit(in, place);
  }

  /** Keyspace events and invalidations belong to one node in Redis Cluster too. */
  private static boolean namesOnlyEvents(Invocation in) {
    for (int i = 1; i < in.count(); i++) {
      if (!in.text(i).startsWith("__key") && !in.text(i).equals("__redis__:invalidate")) {
        return false;
      }
    }
    return true;
  }

  private Refusal admit(Invocation in, int place) {
    if (place >= 0 ? !unserved.get(place) : place == NOWHERE) {
      return null;
    }
    if (place == WHOLE) {
      return slots.isFirst() ? objection() : turnAway(in);
    }
    if (Placement.isCrossSlot(place)) {
      String error = crossSlot(place, in.command());
      if (error != null) {
        warnOnce(in, error);
      }
      return error == null ? null : Refusal.elsewhere(error);
    }
    if (slots.owns(place)) {
      return slots.objection() == null ? await(in) : objection();
    }
    if (!in.session().isClusterClient()) {
      return turnAway(in);
    }
    String redirection = redirection(place);
    return redirection == null ? suspend(in) : Refusal.elsewhere(redirection);
  }

  /** Null in a member of the deployment. */
  private Refusal objection() {
    return slots.objection() == null ? null : Refusal.elsewhere(slots.objection());
  }

  private void warnOnce(Invocation in, String error) {
    Library library = Library.mayShowIn(in.spec()) ? Library.of(in.spec(), in.arguments()) : null;
    String name = in.command().fullName();
    if (warned.add(library == null ? name : library.label())) {
      String advice = library == null ? error : library.advice;
      services
          .env()
          .log()
          .warning("A client's '" + name + "' spans slots and was refused. " + advice + ".");
    }
  }

  private boolean isAlone() {
    return slots.isFirst() && !slots.isSpread();
  }

  /** The error for such a place; null while the first group is alone, and only takes note. */
  private String crossSlot(int place, Command command) {
    if (isAlone()) {
      slots.sawCrossSlot(command.fullName());
      return null;
    }
    if (command.spec().module() == BundledModule.SEARCH) {
      return BundledModule.SEARCH_IS_SPREAD;
    }
    return switch (place) {
      case ALL_SLOTS ->
          "CROSSSLOT A command for all keys spans the shards: send it outside MULTI and scripts"
              + REMEDY;
      case SEVERAL_DATABASES ->
          "CROSSSLOT The spread database cannot be used together with another: send separate"
              + " commands, such as DUMP and RESTORE";
      default ->
          "CROSSSLOT Keys in request don't hash to the same slot: give them one hash tag, as in"
              + " {user:1}:name"
              + REMEDY;
    };
  }

  /** Why a blocked command must fail instead of being served, or null. */
  public Refusal recheck(Invocation in) {
    int place = placement.of(in.command(), in.arguments(), in.session().database());
    return Placement.isCrossSlot(place) ? admit(in, place) : null;
  }

  /** A script that has begun can neither wait nor move, so it keeps to the place that it named. */
  public ScriptSlots slotsOf(Invocation in) {
    Session client = in.session();
    Command script = in.command();
    int declared =
        client.inTransaction()
            ? placement.ofTransaction(client)
            : placement.of(script, in.arguments(), client.database());
    return (session, command, arguments) -> {
      int place = placement.of(command, arguments, session.database());
      if (place != NOWHERE && slots.objection() != null) {
        return slots.objection();
      }
      if (declared == NOWHERE && (place >= 0 || (place == WHOLE && !slots.isFirst()))) {
        return crossSlot(SEVERAL_SLOTS, script) == null
            ? null
            : "CROSSSLOT The script uses a key but declares none: pass it in KEYS" + REMEDY;
      }
      int joined = place == NOWHERE ? NOWHERE : Placement.join(declared, place);
      return Placement.isCrossSlot(joined) ? crossSlot(joined, script) : null;
    };
  }

  private void noteLibrary(DataInvocation in) {
    if (isAlone()
        && in.databaseIndex() == slots.database()
        && !in.origin().mustObey()
        && !in.client().isClusterClient()) {
      Library library = Library.of(in.spec(), in.arguments());
      if (library != null) {
        slots.sawCrossSlot(library.label());
      }
    }
  }

  /** Takes note of a {@link Library}, and of compaction rules that lead to another slot. */
  public CommandSpec adapt(CommandSpec spec) {
    if (Library.mayShowIn(spec)) {
      return spec.withHandler(
          context -> {
            noteLibrary((DataInvocation) context);
            spec.handler().run(context);
          });
    }
    if (!spec.name().startsWith("ts.") || !spec.has(CommandFlag.WRITE)) {
      return spec;
    }
    return spec.withHandler(
        context -> {
          spec.handler().run(context);
          DataInvocation in = (DataInvocation) context;
          if (in.unnamedKeys() != null && isAlone() && in.databaseIndex() == slots.database()) {
            int slot = KeySlot.of(in.arguments(), 1);
            if (in.unnamedKeys().stream().anyMatch(key -> KeySlot.of(key, 0, key.length) != slot)) {
              slots.sawCrossSlot(spec.name());
            }
          }
        });
  }

  // ---- waiting and turning away

  private Refusal turnAway(Invocation in) {
    in.session().input().suspend(requests.asSent(in.arguments()), false);
    Forwarding.closeBeforeCommand(in.session(), CloseCode.MOVED);
    return Refusal.DROP;
  }

  /** Waits for held slots. Their move may last as long as the other shard is down. */
  private Refusal await(Invocation in) {
    if (!slots.isSpread() || mayWaitSince(heldSinceMs)) {
      return suspend(in);
    }
    return Refusal.elsewhere(
        (in.session().isClusterClient() ? "CLUSTERDOWN" : "MASTERDOWN")
            + " No shard serves the slots of an unfinished move. See SHARDS STATUS");
  }

  private Refusal suspend(Invocation in) {
    waiting.add(in.session().input().suspend(requests.asSent(in.arguments())));
    return Refusal.DROP;
  }

  /** The error for a cluster client; null while the slot may be about to get its new owner. */
  private String redirection(int slot) {
    String redirection = cluster.redirection(slot);
    return redirection != null || mayWaitSince(changedMs)
        ? redirection
        : "CLUSTERDOWN Hash slot not served";
  }

  /** True within the client timeout, at whose end the waiting commands start over. */
  private boolean mayWaitSince(long sinceMs) {
    long timeoutMs = services.sessions().settings().vigilGroupClientTimeoutMs.get();
    long leftMs = sinceMs + timeoutMs - services.env().clock().monotonicMs();
    if (leftMs > 0 && ownerTimeout == null) {
      ownerTimeout = services.env().timers().schedule(leftMs, this::review);
    }
    return leftMs > 0;
  }

  // ---- changes

  private void findUnserved() {
    BitSet before = (BitSet) unserved.clone();
    unserved.set(0, KeySlot.COUNT);
    if (slots.objection() == null) {
      unserved.andNot(slots.owned());
    }
    unserved.or(slots.held());
    if (!SlotRanges.minus(unserved, before).isEmpty()) {
      services.tracking().recallCaches(); // Their next owner cannot invalidate these entries.
    }
    if (!held.equals(slots.held())) {
      held = (BitSet) slots.held().clone();
      heldSinceMs = services.env().clock().monotonicMs();
    }
  }

  private void slotsChanged(BitSet lost) {
    findUnserved();
    if (!lost.isEmpty()) {
      services.tracking().allChanged();
      services.sessions().forEach(session -> release(session, lost));
    }
    scheduleReview();
  }

  private void release(Session session, BitSet lost) {
    int watched = placement.ofWatched(session);
    if (watched >= 0 ? lost.get(watched) : Placement.isCrossSlot(watched)) {
      session.markDirty();
    }
    if (session.isClusterClient()
        && session.isSubscribed()
        && session.subscriptions().shardChannels().stream()
            .anyMatch(name -> lost.get(KeySlot.of(name.array(), 0, name.length())))) {
      session.dismiss("the slot of its shard channel has moved");
    }
  }

  private void scheduleReview() {
    changedMs = services.env().clock().monotonicMs();
    if (!reviewScheduled) {
      reviewScheduled = true;
      services.env().timers().schedule(0, this::review);
    }
  }

  private void review() {
    reviewScheduled = false;
    Timer.cancelIfSet(ownerTimeout);
    ownerTimeout = null;
    keyspace.blockedKeys().signalAll(slots.database());
    reviewBlocked.accept(this::objectionToWaiting);
    List<Runnable> released = List.copyOf(waiting);
    waiting.clear();
    released.forEach(Runnable::run);
  }

  private String objectionToWaiting(Session session, Command command, byte[] key) {
    int slot = KeySlot.of(key, 0, key.length);
    if (session.database() != slots.database() || slots.owns(slot)) {
      return null;
    }
    if (session.isClusterClient()) {
      return redirection(slot);
    }
    Forwarding.closeBeforeCommand(session, CloseCode.MOVED);
    return null;
  }
}
