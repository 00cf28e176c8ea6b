package io.vigil.core.node;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.ScriptWrapper;
import io.vigil.core.cluster.local.SlotData;
import io.vigil.core.cluster.migration.SlotCopy;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.SlotWalk;
import io.vigil.core.persist.store.KeyspaceSnapshot;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.KeyPositions;
import java.util.BitSet;
import java.util.List;

/** What a server does for slots that change hands: it copies their keys and tells what changes. */
class SlotTransfer implements SlotData {
  private static final int NO_SLOT = -1;
  private static final int SEVERAL_SLOTS = -2;

  /** What Valkey says between writes. */
  private static final List<String> FRAME = List.of("select", "multi", "exec", "ping");

  private final KeyPositions keys = new KeyPositions();
  private final Node node;
  private final int database;
  private final Keyspace keyspace;
  private final Persistence persistence;
  private final Propagation propagation;
  private final CommandTable table;
  private final Sessions sessions;

  SlotTransfer(Node node, int database) {
    this.node = node;
    this.database = database;
    this.keyspace = node.keyspace;
    this.persistence = node.persistence;
    this.propagation = node.propagation;
    this.table = node.services.table();
    this.sessions = node.sessions;
  }

  @Override
  public long offset() {
    if (!node.role().isReplica()) {
      return node.stream.offset();
    }
    // Nobody is sent to a replica that answers LOADING.
    return node.loading.isLoading() ? 0 : node.replica().appliedOffset();
  }

  @Override
  public long keysIn(int slot) {
    return keyspace.database(database).slotKeys().count(slot);
  }

  @Override
  public SlotWalk measure(BitSet slots, SlotWalk.Sink sink) {
    return new SlotWalk(keyspace.database(database), slots, sink);
  }

  @Override
  public int deleteKeysIn(int slot, int most) {
    node.effects.alone(true);
    int deleted = keyspace.database(database).slotKeys().delete(slot, most);
    node.effects.alone(false);
    return deleted;
  }

  @Override
  public void hearChanges(Changes listener) {
    // A target runs no scripts.
    propagation.listener(
        listener == null
            ? null
            : (index, words) -> tell(listener, index, ScriptWrapper.unwrap(words)));
  }

  private void tell(Changes listener, int index, Arguments words) {
    if (words.is(0, "FLUSHALL") || (index == database && words.is(0, "FLUSHDB"))) {
      listener.writtenEverywhere();
      return;
    }
    Command command = index == database ? table.find(words, 0) : null;
    int slot = command == null ? NO_SLOT : slotOf(command, words);
    ValueNote note = index == database ? ValueNote.of(words) : null;
    if (note != null) {
      listener.written(KeySlot.of(note.key(), 0, note.key().length), words);
    } else if (slot >= 0) {
      listener.written(slot, words);
    } else if (slot == SEVERAL_SLOTS && command.routing().kind().splitsByKey()) {
      int step = command.fullName().equals("mset") ? 2 : 1;
      for (int at = 1; at < words.count(); at += step) {
        Arguments part =
            step == 1
                ? Arguments.of(words.copy(0), words.copy(at))
                : Arguments.of(words.copy(0), words.copy(at), words.copy(at + 1));
        listener.written(KeySlot.of(part, 1), part);
      }
    } else if (slot == SEVERAL_SLOTS) {
      listener.writtenEverywhere();
    }
  }

  /** That of a write's keys, {@link #SEVERAL_SLOTS}, or else {@link #NO_SLOT}. */
  private int slotOf(Command command, Arguments words) {
    if (!command.spec().has(CommandFlag.WRITE) || !command.findPlacedKeys(words, 0, keys)) {
      return NO_SLOT;
    }
    int slot = NO_SLOT;
    for (int i = 0; i < keys.count(); i++) {
      int next = KeySlot.of(words, keys.position(i));
      slot = i == 0 || next == slot ? next : SEVERAL_SLOTS;
    }
    return slot;
  }

  @Override
  public boolean apply(Session source, BitSet slots, Arguments words) {
    Command command = table.find(words, 0);
    if (command == null || !command.acceptsCount(words.count())) {
      return false;
    }
    int slot = slotOf(command, words);
    boolean isAbout =
        slot >= 0
            ? slots.get(slot) && !command.spec().has(CommandFlag.RUNS_SCRIPT)
            : FRAME.contains(command.spec().name());
    return isAbout && fits(words) && node.core.apply(source, words);
  }

  /** A long command is copied by its handler, into the data, and for replicas and the AOF. */
  private boolean fits(Arguments words) {
    return words.totalBytes() <= budget().reserveBytes() / 4
        || words.totalBytes() * (2 + propagation.copies()) <= budget().availableBytes();
  }

  @Override
  public int firstKey(Arguments words) {
    Command command = table.find(words, 0);
    boolean isWrite =
        command != null && command.acceptsCount(words.count()) && slotOf(command, words) >= 0;
    return isWrite ? keys.position(0) : -1;
  }

  @Override
  public boolean isSafe(long offset) {
    return node.primary().isSafe(offset);
  }

  @Override
  public boolean awaitsFsync(long offset) {
    return node.replication.awaitsFsync(offset);
  }

  @Override
  public long fullSynchronisations() {
    return node.replication.counters.fullSyncs;
  }

  @Override
  public MemoryBudget budget() {
    return sessions.budget();
  }

  @Override
  public boolean isPausedOrBusy() {
    return sessions.pause().isActive() || node.core.isOccupied();
  }

  @Override
  public boolean copySlots(BitSet slots, Copy receiver) {
    if (!persistence.mayStart()) {
      return false;
    }
    SlotCopy copy =
        new SlotCopy(persistence, budget(), node.env.entropy().nextId(), isShard(), receiver);
    persistence.startSlots(KeyspaceSnapshot.ofSlots(keyspace, slots), copy, copy);
    return true;
  }

  @Override
  public void endCopy() {
    if (persistence.isRunning(Persistence.Purpose.SLOTS)) {
      persistence.cancel();
    }
  }

  /** False in a cluster, whose other nodes may run Redis or Valkey. */
  boolean isShard() {
    return false;
  }

  @Override
  public long mostUnsentBytes() {
    long hard = sessions.outputLimit(ClientType.REPLICA).hardBytes();
    long room = Math.max(sessions.budget().reserveBytes() / 2, sessions.budget().freeBytes() / 2);
    return hard == 0 ? room : Math.min(hard, room);
  }
}
