package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.consensus.ReplicatedLog;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.group.Group;
import io.vigil.core.group.Member;
import io.vigil.core.link.PolledPeers;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.NodeReport;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.role.Replication;
import io.vigil.core.router.Directory;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.ListedNodes;
import io.vigil.core.router.Membership;
import io.vigil.core.router.ShardMap;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.shared.ShardEntries;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A node's part in a sharded deployment (ADR 32).
 *
 * <pre>
 *   every primary        OwnShard keeps the ledger and moves slots; Orders obeys the first group
 *   of the first group   Coordinator keeps the map, polls the shards, and runs the Rebalancer
 *   of another group     Joining calls the first group until that polls it
 * </pre>
 */
public final class Shards {
  /** The interval of steps and polls during a move. */
  static final long BUSY_MS = 10;

  static final String MAP = "map";

  final Env env;
  final Log logger;
  final Settings settings;
  final Replication replication;
  final ReplicatedLog log;
  final Group group;
  final ShardEntries entries;
  final ShardHost host;
  final Directory directory;
  final PolledPeers peers;
  final OwnSlots slots;
  final OwnShard own;
  final OwnState ownState = new OwnState(this);
  final Orders orders = new Orders(this);
  final Joining joining = new Joining(this);
  final Totals totals = new Totals(this);
  final ShardSwitch siteSwitch = new ShardSwitch(this);
  final ShardGenerations generations = new ShardGenerations(this);
  final ListedNodes listed;
  private final ShardsLine line;
  private final ShardsLineKeeper lineKeeper;
  private final Standing standing = new Standing(this);
  private final OutsideReplicas outsiders = new OutsideReplicas(this);

  /** Null unless this node leads the first group. */
  Coordinator coordinator;

  private final Parts parts;
  private Leadership leadership;
  private String mapText;
  private ShardMap map;
  private String announcedSlots = "";
  private Timer timer;
  private long timerMs;
  private long directoryTickedMs = Long.MIN_VALUE / 2;
  private String appliedLedger;
  private boolean running;

  /**
   * The parts of the node.
   *
   * @param announce tells the routers that watch it
   * @param restrictRelays sets and applies the test for relays from outside the group
   * @param membership tells its own router
   * @param configuration supplies null where there is no configuration file
   */
  public record Parts(
      Env env,
      Replication replication,
      ReplicatedLog log,
      Group group,
      ShardEntries entries,
      ShardHost host,
      Directory directory,
      PolledPeers peers,
      OwnSlots slots,
      Consumer<NodeReport.Sharding> announce,
      Consumer<Function<Greeting, String>> restrictRelays,
      Consumer<Membership> membership,
      Supplier<ConfigRewriter> configuration) {}

  public Shards(Settings settings, Parts parts) {
    this.settings = settings;
    env = parts.env;
    logger = env.log();
    replication = parts.replication;
    log = parts.log;
    group = parts.group;
    entries = parts.entries;
    host = parts.host;
    directory = parts.directory;
    peers = parts.peers;
    slots = parts.slots;
    this.parts = parts;
    line = ShardsLine.of(settings);
    listed = new ListedNodes(directory, line.others(), () -> soon(0));
    lineKeeper = new ShardsLineKeeper(this, parts.configuration);
    own = new OwnShard(this);
    group.sharding().onReview(this::review);
    entries.followsFirstGroup(() -> map() != null && !isFirst(), () -> directory.first().primary());
    group.siteSwitch().bind(siteSwitch);
    directory.onChange(() -> soon(0));
    replication.shardRequests(orders::receive);
  }

  /** Call before the data are loaded, so that the node knows its group's place by then. */
  public void open() {
    listed.tick();
  }

  public void start() {
    running = true;
    parts.restrictRelays.accept(standing::objectionTo);
    soon(0);
  }

  /** The command table's contents, with SHARDS and the limits of a shard that is not the first. */
  public List<CommandSpec> adapt(
      List<CommandSpec> specs, ConfigRegistry config, LoadedScripts scripts) {
    List<CommandSpec> all =
        new ArrayList<>(new FirstGroupCommands(this, config, scripts).adapt(specs));
    all.replaceAll(outsiders::adapt);
    all.add(new ShardsCommand(this).spec());
    return all;
  }

  /** The stored map; null if it does not list this group, as in a copy of another's data. */
  ShardMap map() {
    String text = entries.note(MAP);
    if (!Objects.equals(text, mapText)) {
      mapText = text;
      map = ShardMap.parse(text);
    }
    return map == null || map.find(own.groupId()) == null ? null : map;
  }

  /** True if this group has moved or is a copy, so that the map's addresses may be another's. */
  boolean isDisplaced() {
    return map() != null && map.find(own.groupId()).lacksAll(settings.vigilGroup.get());
  }

  boolean isFirst() {
    if (map() != null) {
      return map.first().id().equals(own.groupId());
    }
    return line().namesOwnGroupFirst();
  }

  /** With this group's nodes under all the names that are known to lead to them. */
  ShardsLine line() {
    return line.withOwn(listed.ofOwnGroup(own.groupId(), line.group()));
  }

  /** At these levels a group comes back without an operator, and so do shards. */
  boolean isRelaxed() {
    return settings.durability() != Durability.ALWAYS;
  }

  /** Why this node's group must not get the deployment's clients, or null. */
  public String problem() {
    standing.review();
    return standing.problem();
  }

  /** For how long there has been a {@link #problem}. */
  public long outsideForMs() {
    return standing.outsideForMs();
  }

  List<Address> nodes() {
    List<Address> members =
        group.members().stream().map(Member::address).filter(Objects::nonNull).distinct().toList();
    return members.isEmpty() ? settings.vigilGroup.get() : members;
  }

  CopiedState state() {
    return ownState.read();
  }

  // ---- steps

  /** Runs with each step of consensus, and in the middle of a command that deposes this node. */
  private void review() {
    if (!running) {
      return;
    }
    if (replication.consensus().leadership() != leadership) {
      resign();
      leadership = replication.consensus().leadership();
    }
    if (leadership == null) {
      soon(0);
    } else {
      step();
    }
  }

  private void resign() {
    own.deposed();
    orders.deposed();
    joining.close();
    if (coordinator != null) {
      coordinator.close();
      coordinator = null;
    }
  }

  void soon(long delayMs) {
    if (running && (timer == null || nowMs() + delayMs < timerMs)) {
      Timer.cancelIfSet(timer);
      timerMs = nowMs() + delayMs;
      timer =
          env.timers()
              .schedule(
                  delayMs,
                  () -> {
                    timer = null;
                    step();
                  });
    }
  }

  private void step() {
    if (nowMs() - directoryTickedMs >= Directory.TICK_MS) {
      directoryTickedMs = nowMs();
      directory.tick();
      if (map() == null) {
        listed.tick();
      } else {
        listed.close();
      }
    }
    generations.step();
    if (log.isBusy()) {
      return;
    }
    boolean leads = leadership != null && leadership == replication.consensus().leadership();
    if (leads && isFirst() && coordinator == null) {
      coordinator = new Coordinator(this, leadership);
    }
    orders.step();
    own.step();
    if (leads && replication.consensus().isViewFinal() && entries.mayPublish()) {
      if (coordinator != null) {
        coordinator.step();
      } else {
        joining.step();
      }
    }
    updateSlots();
    report();
    outsiders.step();
    lineKeeper.step();
    totals.step();
    if (leads && !own.moves.isIdle()) {
      soon(BUSY_MS);
    }
  }

  /** Slots that this shard has given up stay held until the routers can know their new owner. */
  void updateSlots() {
    boolean first = isFirst();
    BitSet held = own.moves.held();
    BitSet owned = (BitSet) held.clone();
    boolean alone = first && !own.hasLedger();
    if (alone && coordinator != null && coordinator.succession.isBlocked()) {
      alone = false;
    } else if (alone) {
      owned.set(0, KeySlot.COUNT);
      held.set(0, KeySlot.COUNT, coordinator != null && coordinator.succession.isListening());
    } else if (own.isSettled()) {
      owned.or(own.ledger().owned());
      owned.andNot(Reconciler.conflict(this));
      held.or(own.ledger().moving(true)); // A flush must not take their keys.
    }
    slots.update(owned, held, first, !alone);
    appliedLedger = replication.consensus().view().slots();
  }

  /** False from when a replica's stream changes the ledger until the next step. */
  public boolean areSlotsCurrent() {
    return replication.consensus().view().slots().equals(appliedLedger);
  }

  /** A primary reports only what has committed. */
  private void report() {
    if (!own.isPrimary() || replication.consensus().isViewFinal()) {
      announcedSlots = SlotRanges.text(own.isSettled() ? own.ledger().owned() : slots.owned());
    }
    boolean offers = map() != null && !isDisplaced() && !joining.hasLeft();
    directory.offer(offers ? map : null);
    int port = settings.vigilShardsClusterPort.getInt();
    parts.announce.accept(
        new NodeReport.Sharding(
            announcedSlots,
            port,
            offers ? mapText : "",
            isFirst(),
            generations.promotions(),
            settings.vigilShardsSplitMset.get()));
    Membership membership = standing.review();
    if (membership != null) {
      parts.membership.accept(membership);
    }
    slots.object(standing.objectionToCommands());
    parts.restrictRelays.accept(standing::objectionTo);
  }

  /** What a second shard would break. An index counts even before its first query. */
  String crossSlotCommands() {
    String seen = Objects.requireNonNullElse(entries.note(Admission.CROSS_SLOT), "");
    return host.hasIndexes() && !slots.isSpread() ? (seen + " search-indexes").strip() : seen;
  }

  long notedNumber(String name) {
    String note = entries.note(name);
    return note == null ? 0 : Numbers.parseLong(note).orElse(0);
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }

  /** Adds to INFO replication. */
  public void writeInfo(InfoLines out) {
    out.field("vigil_shard_id", own.groupId());
    out.field("vigil_shard_is_first", isFirst() ? 1 : 0);
    out.field("vigil_shard_is_empty", host.isEmpty() ? 1 : 0);
    out.field("vigil_shard_slots", slots.owned().cardinality());
    out.field(
        "vigil_shard_waiting_for",
        coordinator == null ? joining.waitingFor() : coordinator.waitingFor());
    out.field("vigil_shards_database", slots.database());
    out.field("vigil_shards_cross_slot_commands", crossSlotCommands());
    out.field("vigil_shard_ranges", SlotRanges.text(slots.owned()));
    out.field("vigil_shard_held_ranges", SlotRanges.text(slots.held()));
    out.field("vigil_shards_spread", slots.isSpread() ? 1 : 0);
    out.field("vigil_shards_last_loss_timestamp_seconds", notedNumber(Admission.LAST_LOSS));
    if (coordinator != null) {
      InfoFields status = InfoFields.parse(new ShardsCommand(this).status(coordinator));
      out.field("vigil_shards_state", status.text("state"));
      out.field("vigil_shards_slots_to_move", status.number("slots_to_move"));
      out.field("vigil_shards_too_large", status.text("too_large"));
    }
    out.field("vigil_shards_cross_slot_errors", host.crossSlotErrors());
    totals.fields().all().forEach(out::field);
    out.field("vigil_shards_count", directory.shards().size());
    int index = 0;
    for (KnownShard shard : directory.shards()) {
      out.field(
          "vigil_shards_member" + index++,
          "nodes="
              + shard.name()
              + (",primary=" + (shard.isReachable(shard.primary()) ? shard.primary().joined() : ""))
              + (",slots=" + directory.slotsOf(shard).cardinality())
              + (",leaving=" + (shard.isLeaving() ? 1 : 0))
              + (",id=" + Objects.requireNonNullElse(shard.id(), "")));
    }
  }
}
