package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.local.SlotData;
import io.vigil.core.cluster.migration.Handoff;
import io.vigil.core.cluster.migration.MigrationSite;
import io.vigil.core.cluster.migration.SlotMigration;
import io.vigil.core.cluster.migration.SlotMoves;
import io.vigil.core.cluster.strong.LedgerKeeper;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.cluster.strong.SlotTransfers;
import io.vigil.core.config.Settings;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.ReplicatedLog;
import io.vigil.core.consensus.Sites;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.SlotWalk;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.Dialer;
import io.vigil.core.relay.Greeting;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.ShardMap;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * This group's ledger, and its end of the moves. The ledger's id is {@code database.epoch}, with
 * the epoch of the last loss after which the first group has confirmed it.
 */
final class OwnShard implements LedgerKeeper, MigrationSite {
  private static final long UNSETTLED = -1;
  private static final long BACKUP_WAIT_MS = 10_000;

  /** A backup's snapshot serves from a second after it began. */
  private static final long BACKUP_LAG_MS = 1_500;

  final SlotTransfers transfers;
  final SlotMoves moves;
  private final Shards node;
  private final BitSet unserved = new BitSet();
  private String ledgerText = "";
  private SlotLedger ledger = SlotLedger.parse("");
  private String hashedGroup = "";
  private String id = "";
  private long backupDueMs = Long.MIN_VALUE;

  /** The ledger for which left-over keys were last looked for. */
  private SlotLedger swept;

  /**
   * The ledger against which the moves were last checked, slot by slot; null if others have news.
   */
  private SlotLedger reviewed;

  OwnShard(Shards node) {
    this.node = node;
    transfers = new SlotTransfers(node.env, this);
    moves = new SlotMoves(this, transfers);
    node.directory.onChange(() -> reviewed = null);
  }

  /** False until this group is one shard of several. */
  boolean hasLedger() {
    return !consensus().view().slots().isEmpty();
  }

  /**
   * False in a new shard, and after a loss of writes, which may have undone a move. Such a shard
   * serves no slot, and deletes no key, until the first group has compared all ledgers.
   */
  boolean isSettled() {
    return ledger().shardId().equals(ledgerId(consensus().view().loss().epoch()));
  }

  private String ledgerId(long lossEpoch) {
    return node.slots.database() + "." + lossEpoch;
  }

  void settle(BitSet owned) {
    record(new SlotLedger(ledgerId(consensus().view().loss().epoch()), owned, List.of()));
  }

  void unsettle() {
    moves.failAll("The shard's slots are in doubt");
    record(new SlotLedger(ledgerId(UNSETTLED), ledger().owned(), ledger().transfers()));
  }

  /** Call between commands. */
  void step() {
    moves.tick();
    if (!moves.isIdle() && !moves.holdsWrites() && Rebalancer.isPaused(node)) {
      moves.cancel();
    }
    if (!moves.isIdle()
        && !moves.holdsWrites()
        && ledger().transfers().isEmpty()
        && isPrimary()
        && !consensus().leadership().otherSiteHolds(0)) {
      moves.failAll("The shard's standby site is offline");
    }
    if (reviewed != ledger()) {
      reviewed = ledger();
      moves.reviewExports();
    }
    transfers.resolve(moves::isRunning);
    if (!isFinal() || !isFree()) {
      return;
    }
    transfers.committed(moves);
    for (SlotLedger.Transfer transfer : ledger().transfers()) {
      endIfLost(ledger(), transfer, node.map(), moves.isRunning(transfer.name()))
          .ifPresent(this::record);
    }
    if (!ledger().equals(swept)) {
      swept = ledger();
      unserved.andNot(swept.owned());
      stored().stream().filter(slot -> !swept.owned().get(slot)).forEach(moves.cleaner()::add);
    }
  }

  /** The slots of which this node has keys. */
  BitSet stored() {
    BitSet slots = new BitSet();
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      slots.set(slot, server().keysIn(slot) > 0);
    }
    return slots;
  }

  /** A move begins only once both shards have a map with the other. */
  static Optional<SlotLedger> endIfLost(
      SlotLedger ledger, SlotLedger.Transfer transfer, ShardMap map, boolean running) {
    return map == null || map.find(transfer.group()) != null || running
        ? Optional.empty()
        : Optional.of(ledger.withOwned(transfer.slots(), transfer.incoming()).without(transfer));
  }

  void deposed() {
    swept = null;
    moves.failAll("This node is no longer the elected primary");
  }

  void give(BitSet slots, KnownShard target) {
    Target to = new Target(target.id(), target.primary(), () -> Long.MIN_VALUE / 2);
    moves.give(slots, to, transfers.exportHandoff(null));
  }

  // ---- the ledger

  @Override
  public SlotLedger ledger() {
    String text = consensus().view().slots();
    if (!text.equals(ledgerText)) {
      ledgerText = text;
      try {
        ledger = SlotLedger.parse(text);
      } catch (IllegalArgumentException damaged) {
        node.logger.warning(
            "The slots stored with the data are damaged, so the first group will assign them: "
                + damaged.getMessage());
        ledger = SlotLedger.parse("");
      }
    }
    return ledger;
  }

  @Override
  public void record(SlotLedger next) {
    consensus().changeSlots(next.encode());
    node.updateSlots();
  }

  @Override
  public String groupId() {
    String group = consensus().view().group();
    if (!group.equals(hashedGroup)) {
      hashedGroup = group;
      id = group.isEmpty() ? "" : Greeting.idOf(group);
    }
    return id;
  }

  @Override
  public Consensus consensus() {
    return node.replication.consensus();
  }

  @Override
  public ReplicatedLog log() {
    return node.log;
  }

  @Override
  public boolean isActive() {
    return true;
  }

  @Override
  public boolean isPrimary() {
    return consensus().leadership() != null;
  }

  @Override
  public boolean isFinal() {
    return consensus().isViewFinal() && isSettled();
  }

  @Override
  public Address whomToAsk(SlotLedger.Transfer transfer, int attempt) {
    KnownShard other = node.directory.find(transfer.group());
    return other == null ? null : other.primary();
  }

  @Override
  public String[] request(List<String> words) {
    return new String[] {"REPLCONF", "SHARD", String.join(" ", words)};
  }

  // ---- the moves

  @Override
  public Env env() {
    return node.env;
  }

  @Override
  public Settings settings() {
    return node.settings;
  }

  @Override
  public SlotData server() {
    return node.host;
  }

  @Override
  public String selfId() {
    return groupId();
  }

  @Override
  public boolean isFree() {
    return consensus().isServing() && !log().isBusy() && !node.host.isPausedOrBusy();
  }

  /** Slots that this shard has given up count as its own until the target reports them. */
  @Override
  public String ownerId(int slot) {
    KnownShard owner = ledger().owned().get(slot) ? null : node.directory.ownerOf(slot);
    return owner == null ? groupId() : owner.id();
  }

  @Override
  public long timeoutMs() {
    return node.settings.vigilGroupTimeoutMs.get();
  }

  @Override
  public Dialer dialer() {
    return node.replication.links.dialer();
  }

  @Override
  public Credentials credentials() {
    return node.replication.links.credentials();
  }

  /** The size is measured anew, since the target must not refuse for an outdated one. */
  @Override
  public void establishArguments(SlotMigration move, Handoff handoff, Consumer<List<String>> then) {
    long[] sum = {0};
    SlotWalk walk =
        server()
            .measure(
                move.slots(),
                (slot, bytes, largest) -> sum[0] += bytes + node.host.tableBytes(slot));
    boolean observed = node.replication.primary.hasObserver();
    Sites sites = consensus().view().sites();
    finish(
        walk,
        move,
        () -> then.accept(new MoveFacts(sum[0], observed, sites.names(), sites.wanted()).words()));
  }

  /** A backup can restore a new shard's first slots only from a snapshot that precedes them. */
  void awaitBackup(boolean sourceIsObserved) {
    long waitMs = Math.min(BACKUP_WAIT_MS, node.settings.replTimeoutSeconds.get() * 1000 / 2);
    backupDueMs =
        sourceIsObserved && ledger().owned().isEmpty() ? nowMs() + waitMs : Long.MIN_VALUE;
  }

  @Override
  public boolean mayImport() {
    return nowMs() >= backupDueMs
        || node.replication.primary.observedSinceMs() <= nowMs() - BACKUP_LAG_MS;
  }

  private void finish(SlotWalk walk, SlotMigration move, Runnable then) {
    if (move.isOver()) {
      return;
    }
    if (walk.step()) {
      then.run();
    } else {
      schedule(0, () -> finish(walk, move, then));
    }
  }

  @Override
  public void hold(long forMs) {
    node.updateSlots();
  }

  @Override
  public void release() {
    node.updateSlots();
    node.soon(0);
  }

  @Override
  public BitSet unserved() {
    return unserved;
  }
}
