package io.vigil.core.cluster.ownership;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.gossip.Health;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.topology.ClientRoute;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.script.ScriptSlots;
import io.vigil.core.session.Session;
import io.vigil.core.session.Transaction;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Refusal;

/**
 * Whether a command may run at this node, by the slot of its keys; if not, its client is sent on.
 *
 * <pre>
 *   slot of another node            MOVED slot host:port      for good: the client notes it
 *   keys on their way, key is gone  ASK slot host:port        this once, after ASKING
 *   some keys here, some gone       TRYAGAIN                  when the rest has arrived
 *   keys of several slots           CROSSSLOT
 *   nobody serves the slot, or the cluster is down            CLUSTERDOWN
 * </pre>
 *
 * <p>A transaction is judged as a whole, at EXEC. A script is judged by the keys that it declares,
 * and then each of its calls by its own; those are not sent on, they fail.
 */
public final class Routing {
  private static final Refusal CROSS_SLOT =
      Refusal.elsewhere("CROSSSLOT Keys in request don't hash to the same slot");
  private static final Refusal TRY_AGAIN =
      Refusal.elsewhere("TRYAGAIN Multiple keys request during rehashing of slot");
  private static final Refusal IN_TRANSFER =
      Refusal.elsewhere("TRYAGAIN The slot is moving to another shard");
  private static final Refusal DOWN = Refusal.elsewhere("CLUSTERDOWN The cluster is down");
  private static final Refusal DOWN_READ_ONLY =
      Refusal.elsewhere("CLUSTERDOWN The cluster is down and only accepts read commands");
  private static final Refusal NOT_SERVED = Refusal.elsewhere("CLUSTERDOWN Hash slot not served");
  private static final int NO_SLOT = -1;

  private final ClusterContext context;
  private final Health health;
  private final SlotMigrations migrations;
  private final OwnershipPolicy policy;
  private final ClusterMap map;
  private final Database database;
  private final KeyPositions positions = new KeyPositions();

  // What has been found out of the command that is being judged.
  private int slot;
  private Arguments firstWords;
  private int firstKey;
  private boolean severalKeys;
  private int missingKeys;
  private int presentKeys;

  public Routing(
      ClusterContext context,
      Health health,
      SlotMigrations migrations,
      OwnershipPolicy policy,
      Keyspace keyspace) {
    this.context = context;
    this.health = health;
    this.migrations = migrations;
    this.policy = policy;
    this.map = context.map();
    this.database = keyspace.database(0);
  }

  /** Null when the command may run here. {@code flags} are those by which it is judged. */
  public Refusal judge(Invocation in, long flags) {
    return judge(in.session(), in.command(), in.arguments(), flags);
  }

  private Refusal judge(Session session, Command command, Arguments words, long flags) {
    slot = NO_SLOT;
    severalKeys = false;
    Refusal refusal;
    if (!command.spec().has(CommandFlag.RUNS_QUEUE)) {
      refusal = findSlot(command, words);
    } else {
      refusal = session.inTransaction() ? findSlot(session.transaction()) : null;
    }
    if (refusal != null || slot == NO_SLOT) {
      return refusal;
    }
    return place(session, command, words, flags);
  }

  /**
   * Judges the calls of a script that is about to run in {@code in}. Unless it may use {@code
   * anySlots}, they all keep to one: that of the keys it declares, or of the transaction around it.
   */
  public ScriptSlots slotsOf(Invocation in, boolean anySlots) {
    if (anySlots) {
      return this::refuseCall;
    }
    slot = NO_SLOT;
    if (in.session().inTransaction()) {
      findSlot(in.session().transaction());
    } else {
      findSlot(in.command(), in.arguments());
    }
    return new OneSlot(slot);
  }

  private final class OneSlot implements ScriptSlots {
    private int own;

    OneSlot(int declared) {
      own = declared;
    }

    @Override
    public String refusal(Session session, Command command, Arguments words) {
      String refusal = refuseCall(session, command, words);
      if (refusal != null || slot == NO_SLOT) {
        return refusal;
      }
      own = own == NO_SLOT ? slot : own;
      return own == slot
          ? null
          : "ERR Script attempted to access keys that do not hash to the same slot";
    }
  }

  private String refuseCall(Session session, Command command, Arguments words) {
    Refusal refusal = judge(session, command, words, command.spec().flags());
    if (refusal == null) {
      return null;
    }
    if (refusal == DOWN_READ_ONLY) {
      return "ERR Script attempted to execute a write command while the cluster is down and"
          + " readonly";
    }
    boolean specific = context.settings().redisVersion().hasSpecificErrors();
    if (specific && refusal == NOT_SERVED) {
      return "ERR Script attempted to access a slot not served";
    }
    if (specific && refusal == CROSS_SLOT) {
      return "ERR Command '"
          + command.fullName()
          + "' in script attempted to access keys that don't hash to the same slot";
    }
    return refusal == DOWN
        ? "ERR Script attempted to execute a command while the cluster is down"
        : "ERR Script attempted to access a non local key in a cluster node";
  }

  private Refusal findSlot(Transaction transaction) {
    for (Transaction.Queued queued : transaction.commands()) {
      Refusal refusal = findSlot(queued.command(), queued.arguments());
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  private Refusal findSlot(Command command, Arguments words) {
    CommandSpec spec = command.spec();
    if (spec.keys().isEmpty() && !spec.namesKeys()) {
      return null;
    }
    if (spec.hasOneKey()) {
      return take(words, spec.keyRange().first());
    }
    if (!command.findPlacedKeys(words, 0, positions)) {
      return null; // The handler says what is wrong with its words.
    }
    Refusal refusal = null;
    for (int i = 0; i < positions.count() && refusal == null; i++) {
      refusal = take(words, positions.position(i));
    }
    return refusal;
  }

  private Refusal take(Arguments words, int key) {
    int found = KeySlot.of(words, key);
    if (slot == NO_SLOT) {
      slot = found;
      firstWords = words;
      firstKey = key;
      return map.owner(found) == null ? NOT_SERVED : null;
    }
    severalKeys |= !words.isSame(key, firstWords, firstKey);
    return found == slot ? null : CROSS_SLOT;
  }

  private Refusal place(Session session, Command command, Arguments words, long flags) {
    boolean channel = isPubSub(session, command);
    boolean writes = CommandSpec.has(flags, CommandFlag.WRITE);
    if (!health.isOk()) {
      Refusal refusal = whileDown(channel, writes);
      if (refusal != null) {
        return refusal;
      }
    }
    ClusterNode self = map.myself();
    ClusterNode owner = map.owner(slot);
    // Before its first sync a replica would report every key as missing.
    boolean readsCopy =
        self.primary() == owner
            && !writes
            && (channel || (session.isReadOnly() && context.server().hasSynced()));
    ClusterNode target = owner == self || readsCopy ? map.migratingTo(slot) : null;
    boolean importing = target == null && map.importingFrom(slot) != null && self.isPrimary();
    if (target != null || importing) {
      if (command.spec().name().equals("migrate")) {
        return null;
      }
      countKeys(session, command, words, channel);
    }
    if (target != null && missingKeys > 0) {
      if (owner == self) {
        // A successor that lacked the key's deletion would serve it after writes at the target.
        context.server().holdReplyLikeWrite();
      }
      return presentKeys > 0 ? TRY_AGAIN : sendTo("ASK", target, session);
    }
    if (importing && (session.isAsking() || CommandSpec.has(flags, CommandFlag.ASKING))) {
      return severalKeys && missingKeys > 0 ? TRY_AGAIN : null;
    }
    if (readsCopy) {
      return null;
    }
    if (owner == self && !channel && policy.withholds(slot)) {
      return migrations.holdsWrites() ? Refusal.POSTPONE : IN_TRANSFER;
    }
    return owner == self ? null : sendTo("MOVED", owner, session);
  }

  /** Also true of the EXEC of a transaction that has only Pub/Sub commands. */
  private static boolean isPubSub(Session session, Command command) {
    if (!command.spec().has(CommandFlag.RUNS_QUEUE)) {
      return command.spec().group() == CommandGroup.PUBSUB;
    }
    for (Transaction.Queued queued : session.transaction().commands()) {
      if (queued.command().spec().group() != CommandGroup.PUBSUB) {
        return false;
      }
    }
    return true;
  }

  private Refusal whileDown(boolean channel, boolean writes) {
    if (channel) {
      return context.settings().clusterAllowPubsubshardWhenDown.get() ? null : DOWN;
    }
    if (!context.settings().clusterAllowReadsWhenDown.get()) {
      return DOWN;
    }
    return writes ? DOWN_READ_ONLY : null;
  }

  /** Channels stay with their node until the slot is another's; so they count as present. */
  private void countKeys(Session session, Command command, Arguments words, boolean channel) {
    missingKeys = 0;
    presentKeys = 0;
    if (channel) {
      return;
    }
    if (!command.spec().has(CommandFlag.RUNS_QUEUE)) {
      countKeys(command, words);
      return;
    }
    for (Transaction.Queued queued : session.transaction().commands()) {
      countKeys(queued.command(), queued.arguments());
    }
  }

  private void countKeys(Command command, Arguments words) {
    if (!command.findPlacedKeys(words, 0, positions)) {
      return;
    }
    for (int i = 0; i < positions.count(); i++) {
      int key = positions.position(i);
      if (database.slotKeys().has(words.array(key), words.offset(key), words.length(key))) {
        presentKeys++;
      } else {
        missingKeys++;
      }
    }
  }

  private Refusal sendTo(String how, ClusterNode node, Session session) {
    if (!node.hasAddress()) {
      return NOT_SERVED;
    }
    ClientRoute route = context.routeOf(session);
    return Refusal.elsewhere(
        how + " " + slot + " " + route.endpoint(node, context.settings()) + ":" + route.port(node));
  }

  /**
   * Why a client that waits for a key waits in vain, as the error that it is answered; null when it
   * may go on waiting.
   */
  public String objection(Session session, Command command, byte[] key) {
    if (!health.isOk()) {
      return DOWN.text();
    }
    slot = KeySlot.of(key, 0, key.length);
    ClusterNode self = map.myself();
    ClusterNode owner = map.owner(slot);
    boolean reads =
        session.isReadOnly()
            && !command.spec().has(CommandFlag.WRITE)
            && owner != null
            && self.primary() == owner
            && context.server().hasSynced();
    if (owner == self || reads || (self.isPrimary() && map.importingFrom(slot) != null)) {
      return null;
    }
    return owner == null ? NOT_SERVED.text() : sendTo("MOVED", owner, session).text();
  }
}
