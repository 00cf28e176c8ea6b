package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.resp.Phrase;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.shards.guard.Library;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Which groups are in the map: the first group's primary founds it, and lets shards in and out. */
final class Admission {
  static final String CROSS_SLOT = "cross-slot";
  static final String SPREAD_ANYWAY = "spread-anyway";
  static final String LAST_LOSS = "last-loss";

  /** The version of the map with which the first group was last left alone. */
  private static final String ALONE_SINCE = "alone-since";

  static final long FORGET_MS = 3_000;
  private static final long GONE_MS = 5_000;
  private static final int MOST_NAMES = 32;

  /** A group that asks to be polled; {@code map} and {@code state} are its copies, or null. */
  record Caller(
      Shard shard, long database, boolean isEmpty, ShardMap map, SnapshotMap<String> state) {}

  record Refused(Caller caller, String reason, long atMs) {}

  /** Whether a shard may be given up with its data. */
  enum Loss {
    NONE,
    UNPROVEN,
    GONE;

    /** For SHARDS ACCEPT-LOSS. */
    static Loss of(boolean works, long silentMs) {
      return works ? NONE : silentMs < GONE_MS ? UNPROVEN : GONE;
    }

    /** When a new group calls from {@code addresses}. */
    static Loss of(Shard shard, List<Address> addresses, boolean isFirst, boolean relaxed) {
      if (shard.nodes().stream().noneMatch(addresses::contains)) {
        return NONE;
      }
      return relaxed && !isFirst && shard.consistsOf(addresses) ? GONE : UNPROVEN;
    }
  }

  /** Whether a new group may become a shard. */
  enum Entry {
    BLOCKED,
    OTHER_DATABASE,
    HAS_KEYS,
    FULL,
    SPREADS,
    JOINS;

    static Entry of(Caller caller, ShardMap map, boolean blocked) {
      if (blocked) {
        return BLOCKED;
      }
      if (caller.database != map.database()) {
        return OTHER_DATABASE;
      }
      if (!caller.isEmpty) {
        return HAS_KEYS;
      }
      return map.shards().size() == ShardMap.MAX_SHARDS ? FULL : map.spread() ? JOINS : SPREADS;
    }
  }

  /** By id. */
  final Map<String, Refused> refused = new LinkedHashMap<>();

  private final Shards node;
  private final Succession succession;

  Admission(Shards node, Succession succession) {
    this.node = node;
    this.succession = succession;
  }

  String waitingFor() {
    if (succession.isBlocked()) {
      return succession.waitingFor();
    }
    return refused.values().stream()
        .map(each -> each.caller.shard.name() + " to join: " + each.reason)
        .findFirst()
        .orElse("");
  }

  void step() {
    succession.step();
    refused.values().removeIf(each -> node.nowMs() - each.atMs > FORGET_MS);
    if (node.map() == null && !succession.isListening() && !succession.isBlocked()) {
      publish(new ShardMap(1, node.slots.database(), false, List.of(self())));
    } else if (node.map() != null && !node.map().spread()) {
      ShardMap now =
          new ShardMap(node.map().version() + 1, node.slots.database(), false, List.of(self()));
      if (now.database() != node.map().database() || !node.map().first().consistsOf(node.nodes())) {
        publish(now);
      }
    }
    if (node.isDisplaced() && node.map().first().lacksAll(node.nodes())) {
      publish(node.map().with(node.map().shards().stream().map(this::afterMove).toList()));
    }
    if (!node.slots.crossSlot.isEmpty()) {
      Set<String> names = new TreeSet<>(node.slots.crossSlot);
      node.slots.crossSlot.clear();
      String noted = node.entries.note(CROSS_SLOT);
      names.addAll(noted == null ? List.of() : List.of(noted.split(" ", -1)));
      node.entries.note(
          CROSS_SLOT, names.stream().limit(MOST_NAMES).collect(Collectors.joining(" ")));
    }
  }

  private Shard afterMove(Shard shard) {
    return shard.equals(node.map().first())
        ? self()
        : new Shard(shard.id(), shard.nodes(), shard.leaving(), false);
  }

  /** Follows a shard to new addresses, unless it still replies at the old ones. */
  private void locate(Shard listed, List<Address> nodes) {
    if (listed.located() && !listed.lacksAll(nodes)) {
      return;
    }
    ShardLink link = node.coordinator.links.get(listed.id());
    if (listed.located() && (link == null || node.nowMs() - link.heardMs < GONE_MS)) {
      throw new CommandError(
          "ERR it is a copy of the shard " + listed.name() + ", or that has only just stopped");
    }
    node.logger.notice("The shard " + listed.name() + " calls from " + Joining.text(nodes) + ".");
    replace(listed, new Shard(listed.id(), nodes, listed.leaving()));
  }

  private void replace(Shard shard, Shard next) {
    List<Shard> shards = new ArrayList<>(node.map().shards());
    shards.set(shards.indexOf(shard), next);
    publish(node.map().with(shards));
  }

  private Shard self() {
    return new Shard(node.own.groupId(), node.nodes(), false);
  }

  void publish(ShardMap map) {
    node.entries.note(Shards.MAP, map.encode());
    node.soon(0);
  }

  /** Takes back a map that this group has lost with some writes; true if it was one. */
  boolean recall(ShardMap copy) {
    boolean lost =
        copy != null
            && copy.first().id().equals(node.own.groupId())
            && hasLost(copy.version(), node.map(), node.notedNumber(ALONE_SINCE));
    if (lost) {
      resume(copy);
    }
    return lost;
  }

  static boolean hasLost(long version, ShardMap own, long aloneSince) {
    return own == null || version > own.version() || (!own.spread() && version > aloneSince);
  }

  /** Call once this group owns every slot and is the only one in the map. */
  void becomeAlone() {
    node.logger.notice("The first group is alone again, and runs every command.");
    node.replication.consensus().changeSlots("");
    ShardMap map = node.map();
    node.entries.note(ALONE_SINCE, Long.toString(map.version()));
    List.of(Shares.NOTE, Shares.BASIS, CROSS_SLOT, SPREAD_ANYWAY)
        .forEach(name -> node.entries.note(name, null));
    publish(new ShardMap(map.version() + 1, map.database(), false, map.shards()));
  }

  private void resume(ShardMap map) {
    node.own.unsettle();
    long version = Math.max(map.version(), node.map() == null ? 0 : node.map().version());
    publish(new ShardMap(version + 1, map.database(), true, map.shards()));
  }

  /** Returns the reply to JOIN. */
  String called(Caller caller) {
    recall(caller.map);
    boolean isOrphan = caller.map != null && !caller.map.first().id().equals(node.own.groupId());
    String refusal = isOrphan && !isListed(caller) ? objectionToFormerShard(caller) : null;
    succession.heardFrom(caller);
    step();
    String id = caller.shard.id();
    if (isListed(caller)) {
      locate(node.map().find(id), caller.shard.nodes());
      return "OK";
    }
    if (caller.map != null && !isOrphan) {
      requireCompleteMap();
      return Joining.REMOVED;
    }
    String objection = caller.map == null ? objectionTo(caller) : refusal;
    if (objection != null) {
      if (refused.size() < ShardMap.MAX_SHARDS || refused.containsKey(id)) {
        refused.put(id, new Refused(caller, objection, node.nowMs()));
      }
      throw new CommandError("ERR " + objection);
    }
    if (caller.map == null) {
      admit(caller.shard);
    }
    refused.remove(id);
    return succession.isBlocked() ? Joining.SEND_STATE : "OK";
  }

  private boolean isListed(Caller caller) {
    String id = caller.shard.id();
    return node.map() != null && node.map().find(id) != null && !id.equals(node.own.groupId());
  }

  /** After a loss, another shard may have a later map. */
  private void requireCompleteMap() {
    if (succession.isListening() || (node.own.hasLedger() && !node.own.isSettled())) {
      throw new CommandError("TRYAGAIN The first group has yet to hear all shards");
    }
  }

  private String objectionToFormerShard(Caller caller) {
    boolean spread = node.map() != null && node.map().spread();
    return spread ? Phrase.FOREIGN_SHARD.text : succession.inherit(caller);
  }

  private String objectionTo(Caller caller) {
    ShardMap map = node.map();
    if (map == null) {
      throw new CommandError("TRYAGAIN The first group is starting");
    }
    for (Shard shard : map.shards()) {
      Loss loss = Loss.of(shard, caller.shard.nodes(), shard.equals(map.first()), node.isRelaxed());
      if (loss == Loss.UNPROVEN) {
        return "it is a new group at the addresses of the shard "
            + shard.name()
            + ". If that shard's data are gone, run SHARDS ACCEPT-LOSS "
            + shard.nodes().get(0).joined();
      }
      if (loss == Loss.GONE) {
        drop(shard);
        noteLoss(shard.nodes().get(0));
      }
    }
    requireCompleteMap();
    return switch (Entry.of(caller, node.map(), succession.isBlocked())) {
      case BLOCKED -> "it waits for " + succession.waitingFor();
      case OTHER_DATABASE -> "its vigil-shards-database differs from the first group's";
      case HAS_KEYS ->
          "a new shard must be empty, and it has keys. To use them, restart its nodes without"
              + " vigil-shards. To discard them, stop its nodes and delete their files";
      case FULL -> "there are " + ShardMap.MAX_SHARDS + " shards, which is the limit";
      case SPREADS -> objectionToSpreading();
      case JOINS -> null;
    };
  }

  private String objectionToSpreading() {
    if (!node.group.sharding().isUnanimous()) {
      return "not all nodes of the first group run with the same vigil-shards directives";
    }
    if (node.entries.note(SPREAD_ANYWAY) != null) {
      return null;
    }
    List<String> objections = new ArrayList<>();
    if (node.host.hasIndexes()) {
      objections.add(
          "the spread database has search indexes, which would stop answering. To keep them, set"
              + " vigil-shards-database to another number on all nodes. Otherwise drop them, or run"
              + " SHARDS SPREAD");
    }
    String seen = node.entries.note(CROSS_SLOT);
    if (seen != null) {
      objections.add(
          "clients have sent commands that would get CROSSSLOT ("
              + seen
              + ")."
              + Library.adviceFor(seen)
              + (List.of(seen.split(" ", -1)).contains("mset")
                  ? " For a cache, vigil-shards-split-mset yes allows MSET."
                  : "")
              + " Give keys that are used together a hash tag or another database, then run SHARDS"
              + " SPREAD");
    }
    return objections.isEmpty() ? null : String.join(". Also, ", objections);
  }

  private void admit(Shard shard) {
    if (!node.map().spread()) {
      BitSet all = new BitSet();
      all.set(0, KeySlot.COUNT);
      node.own.settle(all);
    }
    List<Shard> shards = new ArrayList<>(node.map().shards());
    shards.add(shard);
    node.logger.notice("The group " + shard.name() + " joins as a shard.");
    publish(node.map().with(shards));
  }

  // ---- leaving

  private Optional<Shard> find(Address address) {
    List<Shard> shards = node.map() == null ? List.of() : node.map().shards();
    return shards.stream().filter(each -> each.nodes().contains(address)).findFirst();
  }

  private Shard shardAt(Address address) {
    Shard shard = find(address).orElse(null);
    if (shard == null) {
      throw new CommandError("ERR No shard has a node at that address. SHARDS STATUS lists them");
    }
    if (shard.equals(node.map().first())) {
      throw new CommandError(
          "ERR The first group cannot leave: it keeps the other databases and the map");
    }
    return shard;
  }

  void drain(Address address) {
    Shard shard = shardAt(address);
    if (!shard.leaving()) {
      node.coordinator.rebalancer.requireRoomWithout(shard);
      replace(shard, new Shard(shard.id(), shard.nodes(), true, shard.located()));
    }
  }

  /** Ends a drain. The shard gets its share back. */
  void keep(Address address) {
    Shard shard = shardAt(address);
    if (shard.leaving()) {
      replace(shard, new Shard(shard.id(), shard.nodes(), false, shard.located()));
    }
  }

  void drop(Shard shard) {
    node.logger.notice("The shard " + shard.name() + " has been removed.");
    publish(
        node.map().with(node.map().shards().stream().filter(each -> !each.equals(shard)).toList()));
  }

  /** Gives up the shard at that address; its slots return empty. */
  void acceptLoss(Address address) {
    ShardLink link = find(address).map(each -> node.coordinator.links.get(each.id())).orElse(null);
    if (succession.isBlocked() && node.nodes().contains(address)) {
      ShardMap map = succession.takeOver(self());
      refused.clear();
      if (map != null) {
        resume(map);
      } else if (node.map() == null) {
        publish(new ShardMap(1, node.slots.database(), false, List.of(self())));
      }
    } else if (!node.coordinator.reconciler.yields(link)) {
      Shard shard = shardAt(address);
      switch (link == null
          ? Loss.GONE
          : Loss.of(link.problem.isEmpty(), node.nowMs() - link.heardMs)) {
        case NONE ->
            throw new CommandError(
                "ERR That shard works, so there is no loss to accept. SHARDS REMOVE drains it");
        case UNPROVEN ->
            throw new CommandError(
                "TRYAGAIN That shard has replied within the last " + GONE_MS / 1000 + " seconds");
        case GONE -> drop(shard);
      }
    }
    noteLoss(address);
  }

  void noteLoss(Address address) {
    node.logger.warning("Keys of the shard at " + address + " are lost.");
    node.entries.note(LAST_LOSS, Long.toString(node.env.clock().wallMs() / 1000));
  }
}
