package io.vigil.core.cluster.migration;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.local.LocalServer;
import io.vigil.core.cluster.migration.OpenSlots.Mark;
import io.vigil.core.cluster.topology.ClusterNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Changes a primary's {@link OpenSlots} and carries them to its replicas, in order with the keys.
 *
 * <pre>
 *   a change        CLUSTER SETSLOT slot action [id]        as Valkey does, if a replica is Valkey
 *                   PING "vigil-setslot slot action [id]"   otherwise: Redis rejects the former
 *   full sync       the RDB field cluster-slot-states       as Valkey does: slot&lt;id,slot&gt;id,
 *   partial sync    PING "vigil-open-slots marks"           nodes.conf may not match the offset
 * </pre>
 */
public final class OpenSlotReplication {
  private static final String CHANGE = "vigil-setslot ";
  private static final String ALL = "vigil-open-slots ";

  /** A node flag that Valkey 8 and later set, all of which replicate SETSLOT. */
  private static final int VALKEY_LIGHT_HEADER = 1 << 11;

  private final ClusterContext context;
  private final LocalServer server;
  private final OpenSlots slots;
  private final MigrationPolicy policy;

  // As a primary.
  private long partialSyncs;
  private boolean owesAll;

  /** A wait for this offset timed out. Until it is acknowledged, nothing waits again. */
  private long overdueOffset = -1;

  // As a replica.
  private boolean primaryReplicates;
  private long linkedMs;

  OpenSlotReplication(ClusterContext context, OpenSlots slots, MigrationPolicy policy) {
    this.context = context;
    this.server = context.server();
    this.slots = slots;
    this.policy = policy;
    this.linkedMs = context.nowMs();
  }

  // ---- on the primary

  public void open(int slot, boolean importing, ClusterNode peer) {
    Mark mark = new Mark(slot, importing, peer.id());
    slots.open(mark);
    send(mark);
  }

  public void close(int slot) {
    if (context.map().isInTransit(slot)) {
      slots.close(slot);
      send(Integer.toString(slot), "STABLE");
    }
  }

  /** Closes an open slot that has gone to {@code owner}, which may be this node. */
  public void finish(int slot, ClusterNode owner) {
    if (owner == context.myself()) {
      slots.gained(slot);
    }
    slots.close(slot);
    send(Integer.toString(slot), "NODE", owner.id());
  }

  private void send(Mark mark) {
    send(Integer.toString(mark.slot()), mark.importing() ? "IMPORTING" : "MIGRATING", mark.peer());
  }

  private void send(String... change) {
    if (server.isHandingOver()) {
      owesAll = true;
    } else if (server.replicasExpectSetSlot()) {
      List<String> command = new ArrayList<>(List.of("CLUSTER", "SETSLOT"));
      command.addAll(List.of(change));
      server.tellReplicas(command.toArray(String[]::new));
    } else {
      server.tellReplicas("PING", CHANGE + String.join(" ", change));
    }
  }

  /** All marks in the format of the RDB field. */
  public String encode() {
    return slots.marks().stream().map(mark -> mark.encode() + ",").collect(Collectors.joining());
  }

  /** Runs {@code then} once the online replicas have all changes so far, or after the timeout. */
  public void whenReplicated(long timeoutMs, Runnable then) {
    if (overdueOffset >= 0 && !server.isAcknowledged(overdueOffset)) {
      then.run();
      return;
    }
    overdueOffset = -1;
    server.askForAcknowledgements();
    await(server.offset(), context.nowMs(), timeoutMs, then);
  }

  private void await(long offset, long sinceMs, long timeoutMs, Runnable then) {
    if (context.myself().isReplica() || server.isAcknowledged(offset)) {
      then.run();
    } else if (context.nowMs() - sinceMs >= timeoutMs) {
      context.log().warning("A replica has not acknowledged CLUSTER SETSLOT in time.");
      overdueOffset = offset;
      then.run();
    } else {
      context.schedule(1, () -> await(offset, sinceMs, timeoutMs, then));
    }
  }

  void tick() {
    owesAll |= partialSyncs != server.partialSynchronisations();
    partialSyncs = server.partialSynchronisations();
    if (context.myself().isReplica()) {
      dropUnconfirmed();
    } else if (owesAll && !server.isHandingOver()) {
      owesAll = false;
      sendAll();
    }
  }

  private void sendAll() {
    if (policy.trustsSlotMap()) { // A strong shard has no open slots.
      server.tellReplicas("PING", ALL + encode());
      if (server.replicasExpectSetSlot()) {
        slots.marks().forEach(this::send);
      }
    }
  }

  // ---- on a replica

  /** The argument of a PING in the replication stream. */
  public void noteReceived(String note) {
    if (note.startsWith(CHANGE)) {
      changeReceived(List.of(note.substring(CHANGE.length()).split(" ", -1)));
    } else if (note.startsWith(ALL)) {
      primaryReplicates = true;
      allReceived(note.substring(ALL.length()));
    }
  }

  /** The arguments of a SETSLOT in the replication stream. */
  public void changeReceived(List<String> change) {
    primaryReplicates = true;
    long slot = change.size() < 2 ? -1 : Numbers.parseLong(change.get(0)).orElse(-1);
    String action = slot < 0 || slot >= KeySlot.COUNT ? "" : change.get(1).toUpperCase(Locale.ROOT);
    String id = change.size() > 2 && ClusterNode.isId(change.get(2)) ? change.get(2) : null;
    if (action.equals("STABLE")) {
      slots.close((int) slot);
    } else if (id != null && action.equals("NODE")) {
      slots.assigned((int) slot, id);
    } else if (id != null && (action.equals("IMPORTING") || action.equals("MIGRATING"))) {
      slots.open(new Mark((int) slot, action.equals("IMPORTING"), id));
    } else {
      context.log().warning("Ignoring an invalid SETSLOT from the master.");
    }
  }

  /** All of the primary's marks, as {@link #encode} writes them. */
  public void allReceived(String text) {
    List<Mark> marks = new ArrayList<>();
    for (String item : text.split(",", -1)) {
      Mark mark = Mark.parse(item);
      if (mark != null) {
        marks.add(mark);
      } else if (!item.isEmpty()) {
        context.log().warning("Ignoring an invalid open slot from the master.");
      }
    }
    primaryReplicates |= !marks.isEmpty();
    slots.replaceAll(marks);
  }

  /** This node has a new primary, or has become a replica. */
  public void primaryChanged() {
    primaryReplicates = false;
    linkedMs = context.nowMs();
    overdueOffset = -1;
  }

  /** The node flags in a bus message of this replica's primary. */
  public void primaryFlags(int flags) {
    primaryReplicates |= (flags & VALKEY_LIGHT_HEADER) != 0;
  }

  /** A promoted Redis has no marks, and would never say that one has ended. */
  private void dropUnconfirmed() {
    if (!server.isLinked()) {
      linkedMs = context.nowMs();
    } else if (!primaryReplicates && context.nowMs() - linkedMs > context.exchangeTimeoutMs()) {
      slots.replaceAll(List.of());
    }
  }
}
