package io.vigil.core.router;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.link.Dialer;
import io.vigil.core.relay.NodeReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The shards, their primaries and their slots, as the nodes report them. All of it is a hint: a
 * shard serves by its ledger. Without {@code vigil-shards} it has one shard and no map.
 */
public final class Directory {
  /** Call {@link #tick} at this interval. */
  public static final long TICK_MS = 250;

  final Dialer dialer;
  private final List<Runnable> listeners = new ArrayList<>();
  private final KnownShard[] owners = new KnownShard[KeySlot.COUNT];
  private final FirstContact firstContact = new FirstContact(this::shards, this::changed);
  private List<KnownShard> shards;
  private ShardMap map;

  /** The map that a node has last sent, parsed once for all nodes. */
  private ShardMap reportedMap;

  private Consumer<Boolean> loginListener = unused -> {};

  private String reportedText = "";
  private boolean sharded;
  private boolean hasMapFromPrimary;
  private long claims;
  private String groupWithoutLine;
  private List<Address> configuredFirst = List.of();

  /** The seeds are nodes of the first group, or for a proxy those of any one shard. */
  public Directory(Dialer dialer, List<Address> seeds) {
    this.dialer = dialer;
    shards = List.of(watch(new Shard("", seeds, false)));
    assignOwners();
  }

  /** A node's seeds. They are watched also if the map has the first group elsewhere. */
  public void expectFirstGroupAt(List<Address> nodes) {
    configuredFirst = nodes;
    first().finder.seeksFirstGroup = true;
  }

  /** The listener runs after any change of the map, a primary or a slot's owner. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Null until a node has reported one. */
  public ShardMap map() {
    return map;
  }

  /** True once a node has reported that it has {@code vigil-shards}. */
  public boolean isSharded() {
    return sharded;
  }

  /** True if that first group's primary was last heard running without {@code vigil-shards}. */
  public boolean hasDroppedLine(String firstId) {
    return firstId.equals(groupWithoutLine);
  }

  public boolean isSpread() {
    return map != null && map.spread();
  }

  public int database() {
    return map == null ? 0 : map.database();
  }

  /** Immutable, the first group first. */
  public List<KnownShard> shards() {
    return shards;
  }

  public KnownShard first() {
    return shards.get(0);
  }

  /** Null if there is no such shard. */
  public KnownShard find(String id) {
    return shards.stream().filter(each -> each.id().equals(id)).findFirst().orElse(null);
  }

  /** Null in the last step of a move, or if no node of the owner has ever replied. */
  public KnownShard ownerOf(int slot) {
    return owners[slot];
  }

  /** A new set of the slots for which {@link #ownerOf} is {@code shard}. */
  public BitSet slotsOf(KnownShard shard) {
    if (!isSpread()) {
      BitSet all = new BitSet();
      all.set(0, KeySlot.COUNT, shard == first());
      return all;
    }
    BitSet slots = new BitSet();
    for (KnownShard each : byClaim()) {
      if (each == shard) {
        slots.or(each.slots);
      } else {
        slots.andNot(each.slots);
      }
    }
    return slots;
  }

  private List<KnownShard> byClaim() {
    return shards.stream().sorted(Comparator.comparingLong(each -> each.claimedAt)).toList();
  }

  /** Dials the nodes that are not connected, and checks the others. */
  public void tick() {
    shards.forEach(each -> each.finder.tick());
  }

  /** Takes a map if it is a later version, unless the first group's primary reports its own. */
  public void offer(ShardMap offered) {
    boolean hearsAuthor = hasMapFromPrimary && first().isReachable(first().finder.primary());
    if (offered != null && !hearsAuthor && (map == null || offered.version() > map.version())) {
      adopt(offered);
    }
  }

  private KnownShard watch(Shard listed) {
    KnownShard shard = new KnownShard(listed);
    shard.finder =
        new PrimaryFinder(
            dialer,
            listed.nodes(),
            firstContact,
            this::changed,
            (from, report) -> heard(shard, from, report));
    return shard;
  }

  /** Sets what learns from each report whether a new client must authenticate. */
  public void onLoginRule(Consumer<Boolean> listener) {
    loginListener = listener;
  }

  private void heard(KnownShard shard, Address from, NodeReport report) {
    NodeReport.Sharding news = report.sharding();
    boolean isPrimary = from.equals(shard.finder.primary());
    if (isPrimary && shard == first() && !report.busy()) {
      groupWithoutLine = news == null ? report.group() : null;
    }
    if (shard == first() && !report.busy() && (isPrimary || shard.primary() == null)) {
      loginListener.accept(report.needsLogin());
    }
    if (news == null) {
      if (isPrimary && !report.busy() && map != null && report.group().equals(first().id())) {
        forgetMap();
      }
      return;
    }
    boolean changed = !sharded;
    sharded = true;
    shard.clusterPorts.put(from, news.clusterPort());
    // A replica's word serves only until a primary has been heard.
    boolean isOwn = news.first() || !shard.finder.seeksFirstGroup;
    boolean counts = isPrimary || (isOwn && shard.claimedAt == 0 && !news.slots().isEmpty());
    if (counts) {
      shard.splitsMset = news.splitsMset();
    }
    BitSet slots =
        counts && !news.slots().equals(shard.slotsText) ? SlotRanges.parse(news.slots()) : null;
    if (slots != null) {
      shard.slots = slots;
      shard.slotsText = news.slots();
      shard.claimedAt = isPrimary ? ++claims : 0;
      assignOwners();
      changed = true;
    }
    if (!news.map().isEmpty() && !news.map().equals(reportedText)) {
      reportedText = news.map();
      reportedMap = ShardMap.parse(reportedText);
    }
    ShardMap reported = news.map().isEmpty() ? null : reportedMap;
    if (reported != null && isPrimary && report.group().equals(reported.first().id())) {
      hasMapFromPrimary = true;
      adopt(reported); // It is right even if its version has gone back.
    } else if (reported != null && (map == null || reported.first().id().equals(first().id()))) {
      offer(reported);
    }
    for (KnownShard each : shards) {
      each.observe(news.promotions().getOrDefault(each.id(), 0L));
    }
    if (changed) {
      changed();
    }
  }

  /** The first group is alone, and its primary runs without {@code vigil-shards}. */
  private void forgetMap() {
    hasMapFromPrimary = true;
    adopt(new ShardMap(map.version(), map.database(), false, List.of(map.first())));
    map = null;
    changed();
  }

  private void adopt(ShardMap next) {
    if (next.equals(map)) {
      return;
    }
    map = next;
    List<KnownShard> left = new ArrayList<>(shards);
    List<KnownShard> now = new ArrayList<>();
    for (Shard listed : next.shards()) {
      KnownShard known =
          left.stream()
              .filter(each -> isSame(each, listed))
              .findFirst()
              .orElseGet(() -> watch(listed));
      left.remove(known);
      known.listed = listed;
      List<Address> dialed = new ArrayList<>(listed.located() ? listed.nodes() : List.of());
      if (now.isEmpty() && listed.lacksAll(configuredFirst)) {
        dialed.addAll(configuredFirst);
      }
      known.finder.list(dialed);
      known.finder.seeksFirstGroup = now.isEmpty() && !configuredFirst.isEmpty();
      now.add(known);
    }
    shards = List.copyOf(now);
    left.forEach(each -> each.finder.stop());
    assignOwners();
    changed();
    shards.forEach(each -> each.finder.dialAll());
  }

  /** A shard that has lost all its files returns with a new id. */
  private static boolean isSame(KnownShard known, Shard listed) {
    return known.id().equals(listed.id())
        || listed.id().equals(known.finder.group())
        || listed.nodes().stream().anyMatch(known.nodes()::contains);
  }

  private void assignOwners() {
    Arrays.fill(owners, isSpread() ? null : first());
    if (isSpread()) {
      byClaim()
          .forEach(
              each ->
                  SlotRanges.forEach(
                      each.slots, (from, to) -> Arrays.fill(owners, from, to + 1, each)));
    }
  }

  private void changed() {
    listeners.forEach(Runnable::run);
  }
}
