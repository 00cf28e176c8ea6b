package io.vigil.core.node;

import io.vigil.core.base.Arguments;
import io.vigil.core.cluster.local.LocalServer;
import io.vigil.core.cluster.ownership.Routing;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.persist.aof.CommandsTarget;
import io.vigil.core.persist.store.KeyspaceSnapshot;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.SnapshotTarget;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.type.DataTypes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** What a server does for slots that change hands: it copies their keys and tells what changes. */
final class SlotTransfer {
  private static final byte[] NOTHING = {};

  /** What Valkey says between writes. */
  private static final List<String> FRAME = List.of("select", "multi", "exec", "ping");

  private final Keyspace keyspace;
  private final Persistence persistence;
  private final Propagation propagation;
  private final CommandTable table;
  private final Sessions sessions;

  SlotTransfer(Node node) {
    this.keyspace = node.keyspace;
    this.persistence = node.persistence;
    this.propagation = node.propagation;
    this.table = node.services.table();
    this.sessions = node.sessions;
  }

  void hearChanges(LocalServer.Changes listener, Routing routing) {
    propagation.listener(listener == null ? null : words -> tell(listener, routing, words));
  }

  private void tell(LocalServer.Changes listener, Routing routing, Arguments words) {
    if (words.is(0, "FLUSHALL") || words.is(0, "FLUSHDB")) {
      listener.writtenEverywhere();
      return;
    }
    Command command = table.find(words, 0);
    int slot = command == null ? Routing.NO_SLOT : routing.slotOf(command, words);
    if (slot == Routing.SEVERAL_SLOTS) {
      listener.writtenEverywhere();
    } else if (slot != Routing.NO_SLOT) {
      listener.written(slot, words);
    }
  }

  /**
   * True for what may stand in a stream of keys of these slots: writes to them, and what frames
   * them.
   */
  boolean isAbout(BitSet slots, Arguments words, Routing routing) {
    Command command = table.find(words, 0);
    if (command == null || !command.acceptsCount(words.count())) {
      return false;
    }
    int slot = routing.slotOf(command, words);
    boolean writes =
        command.spec().has(CommandFlag.WRITE) && !command.spec().has(CommandFlag.RUNS_SCRIPT);
    return slot >= 0 ? writes && slots.get(slot) : FRAME.contains(command.spec().name());
  }

  boolean copySlots(BitSet slots, LocalServer.Copy receiver) {
    if (!persistence.mayStart()) {
      return false;
    }
    persistence.startSlots(
        KeyspaceSnapshot.ofSlots(keyspace, slots),
        new Pieces(persistence.types(), receiver).translator,
        (failure, cancelled) ->
            receiver.ended(
                cancelled ? "it was cancelled" : failure == null ? null : failure.getMessage()));
    return true;
  }

  void endCopy() {
    if (persistence.isRunning(Persistence.Purpose.SLOTS)) {
      persistence.cancel();
    }
  }

  /** Hands a copy on, in pieces at the end of each job. */
  private static final class Pieces implements SnapshotTarget {
    private final LocalServer.Copy receiver;
    private final CommandsTarget translator;
    private List<byte[]> pieces = new ArrayList<>();

    Pieces(DataTypes types, LocalServer.Copy receiver) {
      this.receiver = receiver;
      this.translator = new CommandsTarget(types, this, NOTHING);
    }

    @Override
    public void write(byte[] source, int offset, int length) {
      pieces.add(Arrays.copyOfRange(source, offset, offset + length));
    }

    @Override
    public void finish() {
      // The last piece follows with the end of this job.
    }

    @Override
    public void abandon() {
      // Nothing lasts of it: whoever got the pieces knows that they are not all.
    }

    @Override
    public Delivery endJob() {
      List<byte[]> commands = pieces;
      long heldBytes = translator.heldBytes();
      pieces = new ArrayList<>();
      return resume -> receiver.take(commands, heldBytes, resume);
    }
  }

  long mostUnsentBytes() {
    long hard = sessions.outputLimit(ClientType.REPLICA).hardBytes();
    long room = Math.max(sessions.budget().reserveBytes() / 2, sessions.budget().freeBytes() / 2);
    return hard == 0 ? room : Math.min(hard, room);
  }
}
