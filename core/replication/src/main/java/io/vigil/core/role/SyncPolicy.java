package io.vigil.core.role;

import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.SyncVerdict;
import io.vigil.core.consensus.View;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.replication.replica.ReplicaGroup;
import java.util.List;
import java.util.function.Consumer;

/** What the role's owner decides for the replication link. */
record SyncPolicy(Replication node) implements ReplicaGroup {
  private Consensus consensus() {
    return node.consensus();
  }

  @Override
  public boolean isSelfManaged() {
    return consensus().takesPart();
  }

  @Override
  public boolean isStrongUnderSentinels() {
    return consensus().takesPart() && !node.lineage.isClustered() && !node.entry.hasGroup();
  }

  @Override
  public boolean comparesLogs() {
    return node.safeguards().electsPrimary();
  }

  @Override
  public boolean mayDial() {
    return !node.settings.vigilGroupWitness.mayBeThisNode()
        || (consensus().isWitness() && !node.entry.followsOutsider());
  }

  @Override
  public boolean verifiesSource() {
    return consensus().isCatchingUp() || node.safeguards().electsPrimary();
  }

  @Override
  public String view() {
    return consensus().storedView();
  }

  @Override
  public long viewEpoch() {
    View view = consensus().view();
    return view.isActive() ? view.epoch() : -1;
  }

  @Override
  public void viewReceived(String view) {
    consensus().received(view);
  }

  @Override
  public String voterStatus() {
    return consensus().handshakes().claim();
  }

  @Override
  public boolean isHandingOver() {
    return node.role.isHandingOver();
  }

  @Override
  public boolean fetchesLostData() {
    return node.role.isFetching();
  }

  @Override
  public String sharedPassword() {
    return node.fetch.sharedPassword();
  }

  @Override
  public Position interruptedHandOver() {
    return node.handOver.interruptedAt();
  }

  @Override
  public boolean asksForOutcome() {
    return node.handOver.asksForOutcome();
  }

  @Override
  public void confirmSuccessor(Consumer<Boolean> send) {
    node.handOver.confirmSuccessor(send);
  }

  @Override
  public void offered(SyncOffer offer) {
    if (node.handOver.showsPrimary(false, offer, null)) {
      psyncAnswered(true, offer, null);
    }
  }

  @Override
  public void primaryReplies(boolean replies) {
    node.copied.primaryReplies(replies);
  }

  @Override
  public void successorLost(boolean asked, boolean refused) {
    node.handOver.linkFailed(asked, refused);
  }

  @Override
  public boolean psyncAnswered(boolean accepted, SyncOffer offer, String continuedId) {
    boolean isPrimary = node.handOver.showsPrimary(accepted, offer, continuedId);
    if (isPrimary) {
      node.role.primaryConfirmed();
    } else if (accepted && offer == null && continuedId == null) {
      node.log()
          .warning(
              "The failover target is a primary, but cannot show that it has this node's data. Both"
                  + " nodes now take writes: send REPLICAOF to the one whose data should go.");
    }
    return node.handOver.answered(isPrimary);
  }

  @Override
  public boolean mayCopy(SyncOffer offer, boolean fullSync) {
    if (node.takeover.refuses(offer)) {
      return false;
    }
    Status source = offer == null || offer.voter() == null ? null : Status.parse(offer.voter());
    if (source != null && source.has(Status.ACTIVE) && node.entry.followsOutsider()) {
      node.log()
          .warning(
              "Synchronization refused: replicaof names a node of another strong group, in which"
                  + " this one would get a vote. Set vigil-consistency async there, or remove"
                  + " replicaof here.");
      return false;
    }
    boolean extendsOwn = !fullSync || (offer != null && offer.includes(node.lineage.announced()));
    SyncVerdict verdict = consensus().handshakes().accept(source, fullSync, extendsOwn);
    if (verdict != SyncVerdict.ALLOWED) {
      node.log()
          .warning("Synchronization refused under strong consistency: " + verdict.text() + ".");
    }
    node.service.offeredOffset = source == null ? 0 : source.position().offset();
    node.service.acknowledgedOffset = 0;
    return verdict == SyncVerdict.ALLOWED;
  }

  @Override
  public boolean losesAcknowledged() {
    return consensus().discards.losesAcknowledged();
  }

  @Override
  public boolean mayDropEarly() {
    return consensus().discards.mayDropEarly();
  }

  @Override
  public boolean keepsLastCopyOfSite() {
    return consensus().discards.keepsLastCopyOfSite();
  }

  @Override
  public void discarding() {
    consensus().discards.check();
  }

  @Override
  public long acknowledgement() {
    node.service.acknowledgedOffset = consensus().handshakes().acknowledgement();
    return node.service.acknowledgedOffset;
  }

  @Override
  public List<String> diskReport() {
    return node.fitness.report();
  }

  @Override
  public boolean acknowledgesBatches() {
    return consensus().handshakes().isVoting();
  }

  @Override
  public void groupChanged() {
    node.roleSwitch.closeSentinels();
  }

  @Override
  public void dataLost(Runnable repaired) {
    node.repair.begin(repaired);
  }

  @Override
  public void tick() {
    node.repair.finishIfSynced();
    node.inSync.review();
  }
}
