package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.spec.Identity;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Verifies a request that would end a working primary's epoch. The replica user's password does not
 * show that the sender is a node of this group, so this node asks its peers, over links that it has
 * dialed itself. Every release answers that question.
 *
 * <p>Without a working primary a request counts as it is, since a candidate may have an address
 * that this node does not know.
 */
public final class Confirmation {
  /** Outlasts a reconnection, which the replica user can force. */
  private static final long GRACE_MS = 2_000;

  private static final long POLL_MS = 2;

  private final Consensus node;
  private long workedMs = Long.MIN_VALUE / 2;
  private boolean checksRefusedReplica;

  Confirmation(Consensus node) {
    this.node = node;
  }

  void tick() {
    if (node.isServing() || node.handshakes().isVoting()) {
      workedMs = node.nowMs();
    }
  }

  /** False for a user that could change this node's role anyway. */
  public boolean isNeededFor(Identity sender) {
    tick();
    return node.nowMs() - workedMs < GRACE_MS && !sender.mayActAsSentinel();
  }

  /** Tells whether the primary has stepped down, as it does before it sends PSYNC FAILOVER. */
  public void ofHandOver(Consumer<Boolean> outcome) {
    String leader = node.handshakes().leaderId();
    long epoch = node.view().epoch();
    of(
        peer ->
            peer.status.id().equals(leader)
                && peer.status.position().epoch() >= epoch
                && !peer.status.has(Status.LEADING),
        outcome);
  }

  /** A replica was refused. Its status counts if it has promised what it says. */
  void ofRefused(Status replica) {
    if (!checksRefusedReplica && node.leadership() != null) {
      checksRefusedReplica = true;
      ofPromise(
          replica.id(),
          replica.promised(),
          confirmed -> {
            checksRefusedReplica = false;
            if (confirmed) {
              node.heardFrom(replica);
            }
          });
    }
  }

  void ofPromise(String id, long epoch, Consumer<Boolean> outcome) {
    of(peer -> peer.status.id().equals(id) && peer.status.promised() >= epoch, outcome);
  }

  void ofWinner(Status winner, Address address, Consumer<Boolean> outcome) {
    of(
        peer ->
            peer.address.equals(address)
                && peer.status.id().equals(winner.id())
                && peer.status.has(Status.LEADING)
                && peer.status.position().epoch() == winner.position().epoch(),
        outcome);
  }

  /** Calls {@code outcome} later, with true if a peer's own status meets the condition in time. */
  private void of(Predicate<Peers.Peer> condition, Consumer<Boolean> outcome) {
    poll(condition, outcome, node.nowMs() + node.timing.replyTimeoutMs(false), POLL_MS);
  }

  private void poll(
      Predicate<Peers.Peer> condition, Consumer<Boolean> outcome, long endMs, long periodMs) {
    node.pollPeers(periodMs);
    node.env
        .timers()
        .schedule(
            periodMs,
            () -> {
              if (!node.isRunning()) {
                return;
              }
              boolean confirmed =
                  !node.log.isBusy() && node.peers.members().stream().anyMatch(condition);
              if (confirmed || node.nowMs() >= endMs) {
                outcome.accept(confirmed);
              } else {
                poll(condition, outcome, endMs, Math.min(2 * periodMs, ElectionTiming.POLL_MS));
              }
            });
  }
}
