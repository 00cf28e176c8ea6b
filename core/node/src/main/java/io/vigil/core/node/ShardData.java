package io.vigil.core.node;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.cluster.local.ImportRoom;
import io.vigil.core.command.data.Recipients;
import io.vigil.core.config.Durability;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.consensus.View;
import io.vigil.core.keyspace.Database;
import io.vigil.core.replication.UsageReports;
import io.vigil.core.role.GroupMember;
import io.vigil.core.session.Session;
import io.vigil.core.shards.OwnSlots;
import io.vigil.core.shards.ShardHost;
import io.vigil.core.shards.SlotSizes;
import io.vigil.core.spec.CommandError;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** Binds the shards to the node's keyspace and functions. */
final class ShardData extends SlotTransfer implements ShardHost {
  private final Node node;
  private final OwnSlots own;
  private final int spread;
  private SlotSizes sizes;

  ShardData(Node node, OwnSlots own) {
    super(node, own.database());
    this.node = node;
    this.own = own;
    this.spread = own.database();
  }

  /** Subscribers listen to every shard, and have had these keys' events from the source. */
  @Override
  public boolean apply(Session source, BitSet slots, Arguments words) {
    if (UsageReports.isCarriedBy(words)) {
      node.services.role().primaryNoted(words.text(1));
      node.propagation.also(spread, words.retain(), Recipients.REPLICAS);
      node.propagation.flushOutsideUnit();
      return true;
    }
    node.events.mute(spread, slots);
    try {
      return super.apply(source, slots, words);
    } finally {
      node.events.mute(spread, null);
    }
  }

  @Override
  boolean isShard() {
    return true;
  }

  @Override
  public boolean isSafe(long offset) {
    return node.replication.isCommitted(offset);
  }

  @Override
  public boolean delaysClients(long offset) {
    return !isSafe(offset);
  }

  /**
   * The source would otherwise delete keys of any age that only one site, or at everysec only
   * memory, holds.
   */
  @Override
  public boolean isDurable(long offset) {
    Leadership leadership = node.replication.consensus().leadership();
    if (leadership == null || !leadership.otherSiteHolds(offset)) {
      return false;
    }
    View view = node.replication.consensus().view();
    long saved =
        node.primary().replicas().stream()
            .filter(
                each ->
                    each.isOnline()
                        && each.savedOffset() >= offset
                        && view.contains(GroupMember.voterId(each)))
            .count();
    return node.settings.durability() != Durability.EVERYSEC
        || (node.aof.syncedOffset() >= offset ? 1 : 0) + saved > view.voters().size() / 2;
  }

  @Override
  public boolean awaitsFsync(long offset) {
    return false; // A commit includes it.
  }

  @Override
  public Load load() {
    long wholeBytes = 0;
    for (int i = 0; i < node.keyspace.databaseCount(); i++) {
      Database database = node.keyspace.database(i);
      wholeBytes += i == spread || database.size() == 0 ? 0 : database.allocator().usedBytes();
    }
    return new Load(
        node.eviction.effectiveLimitBytes(),
        node.keyspace.memory().usedBytes(),
        wholeBytes,
        node.keyspace.database(spread).size(),
        node.observed.stats.commands,
        node.eviction.isEnabled() && node.settings.maxMemoryPolicy.text().startsWith("allkeys"));
  }

  @Override
  public SlotSizes slotSizes() {
    if (sizes == null) {
      sizes =
          new SlotSizes(
              node.env, node.keyspace.database(spread), () -> node.persistence.state().changes);
    }
    sizes.refresh(own.owned());
    return sizes;
  }

  @Override
  public long tableBytes(int slot) {
    return node.keyspace.database(spread).slotKeys().tableBytes(slot);
  }

  @Override
  public ImportRoom importRoom(Session link, long bytes, boolean drains) {
    return node.eviction.roomFor(link, bytes, drains);
  }

  @Override
  public long wholeKeys() {
    return IntStream.range(0, node.keyspace.databaseCount())
        .filter(i -> i != spread)
        .mapToLong(i -> node.keyspace.database(i).size())
        .sum();
  }

  @Override
  public long crossSlotErrors() {
    return node.observed.errors.countOf("CROSSSLOT");
  }

  @Override
  public boolean hasIndexes() {
    return spread == 0 && node.keyspace.indexes() != null && !node.keyspace.indexes().isEmpty();
  }

  @Override
  public boolean isEmpty() {
    for (int i = 0; i < node.keyspace.databaseCount(); i++) {
      if (node.keyspace.database(i).size() > 0) {
        return false;
      }
    }
    return true;
  }

  @Override
  public SnapshotMap<byte[]> libraries() {
    return node.scripting.functions().current().sourcesByName();
  }

  @Override
  public String changeLibraries(List<byte[]> removed, List<byte[]> added) {
    List<String> names;
    try {
      names = node.scripting.functions().change(removed, added);
    } catch (CommandError wrong) {
      return "Failed creating the library: " + wrong.text();
    }
    node.persistence.state().changes++;
    node.propagation.beginUnit();
    names.forEach(name -> node.propagation.also(0, Arguments.of("FUNCTION", "DELETE", name)));
    if (!added.isEmpty()) {
      node.propagation.also(
          0,
          Arguments.of(Ascii.bytes("FUNCTION"), Ascii.bytes("RESTORE"), node.functions.of(added)));
    }
    node.propagation.endUnit();
    return null;
  }
}
