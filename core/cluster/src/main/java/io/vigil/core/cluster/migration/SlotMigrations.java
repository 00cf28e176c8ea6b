package io.vigil.core.cluster.migration;

import io.vigil.core.cluster.gossip.Membership;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.local.ImportRoom;
import io.vigil.core.cluster.migration.SlotMigration.State;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.session.Session;
import java.util.BitSet;

/** A cluster's migrations: the atomic ones of {@link SlotMoves}, and those that go key by key. */
public final class SlotMigrations extends SlotMoves {
  private final ClusterContext context;
  private final MigrationPolicy policy;
  private final Handoff standard;
  private final OpenSlots openSlots;
  private final OpenSlotReplication marks;

  public SlotMigrations(ClusterContext context, MigrationPolicy policy, Membership membership) {
    super(new ClusterSite(context), policy);
    this.context = context;
    this.policy = policy;
    this.standard = new EpochHandoff(context, membership);
    this.openSlots = new OpenSlots(context);
    this.marks = new OpenSlotReplication(context, openSlots, policy);
  }

  /** Starts to give slots of this node to {@code target}. */
  public void give(BitSet slots, ClusterNode target) {
    openSlots.exporting(slots);
    give(
        slots,
        new MigrationSite.Target(
            target.id(),
            target.address().forReplication(context.settings()),
            target::dataReceivedMs),
        policy.exportHandoff(standard));
  }

  /** Lets {@code source}, which speaks through {@code session}, give slots to this node. */
  public void take(
      String name,
      BitSet slots,
      ClusterNode source,
      String sourceGroup,
      Session session,
      Deferred answer) {
    Handoff handoff = policy.importHandoff(sourceGroup, standard);
    take(name, slots, source.id(), handoff, session, ImportRoom.UNRESERVED, answer);
  }

  /** The slots that move key by key instead. */
  public OpenSlots openSlots() {
    return openSlots;
  }

  public OpenSlotReplication marks() {
    return marks;
  }

  /** This replica's primary takes slots, whose keys follow. */
  public void watch(String name, BitSet slots) {
    context.map().unserved().or(slots);
    context.changed();
    if (find(name) == null) {
      note(new SlotMigration(name, false, slots, null, null, State.ON_PRIMARY, nowSeconds()));
    }
  }

  /** What this replica watched is over: where it has failed, the keys are yet to be deleted. */
  public void watched(String name, boolean success, String message) {
    SlotMigration record = find(name);
    if (record == null || record.isOver()) {
      return;
    }
    if (success) {
      context.map().unserved().andNot(record.slots);
      context.changed();
    }
    become(record, success ? State.SUCCESS : State.FAILED, message);
  }

  private SlotMigration find(String name) {
    for (SlotMigration record : records()) {
      if (record.name.equals(name)) {
        return record;
      }
    }
    return null;
  }

  /** True if {@code slot} is being imported in any way, or the policy needs its keys. */
  public boolean expectsKeysOf(int slot) {
    return takes(slot) || policy.needsKeysOf(slot) || context.map().importingFrom(slot) != null;
  }

  @Override
  public void tick() {
    super.tick();
    openSlots.tick();
    marks.tick();
  }

  /** Slots may have changed hands. */
  public void review() {
    reviewExports();
    reviewImports();
    openSlots.review();
  }
}
