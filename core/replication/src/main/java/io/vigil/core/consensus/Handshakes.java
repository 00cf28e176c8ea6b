package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.Sequences;
import io.vigil.core.replication.Standby;
import io.vigil.core.spec.Identity;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Strong mode's part in replication links: who may copy whom, and what a voter acknowledges. */
public final class Handshakes {
  /** Lets the primary tell an idle voter from a lost one. */
  private static final long HEARTBEAT_MS = 250;

  private static final int MAX_REFUSED = 16;

  private final Consensus node;

  /** Replicas that were refused, which may be the only hint where the data are. */
  private final LinkedHashSet<Address> refused = new LinkedHashSet<>();

  /** The id in the current link's handshake, or null if it carried none. */
  private String claimedId;

  /** The epoch that the link's source leads, or 0 if it is no elected primary. */
  private long leaderEpoch;

  /** The id of the last elected primary that this node was linked to. */
  private String leaderId = "";

  private long acknowledged;
  private long sentMs;

  /** On a witness: the offset that it may acknowledge once it has stored its position. */
  private long offered;

  /** Where the primary's log ended when the current link began. */
  private long attachedOffset;

  private final long startedMs;

  /** Until then a read lease may rest on this node's acknowledgements. */
  private long leaseEndsMs;

  boolean exposesWrites;

  Handshakes(Consensus node) {
    this.node = node;
    this.startedMs = node.nowMs();
  }

  /** An earlier run may have renewed a lease of this length until this one started. */
  void restarted(long leaseMs) {
    leaseEndsMs = startedMs + ReadLease.reportedFor(leaseMs);
  }

  // ---- at the source

  /** Sets whether this node's status has {@link Status#EXPOSES_WRITES}. */
  public void exposeWrites(boolean exposes) {
    if (exposesWrites != exposes) {
      exposesWrites = exposes;
      node.stepSoon();
    }
  }

  /** This node's status for a replica that sent its own. */
  public String offer() {
    return node.status().encode();
  }

  /** Why the replica may not synchronize from this node. */
  public Optional<Objection> admit(Status replica, ReplicaLink link, Identity user) {
    Optional<Objection> stranger = node.manager.objectionTo(replica);
    if (stranger.isPresent()) {
      return stranger;
    }
    Status own = node.status();
    SyncVerdict verdict = SyncVerdict.of(replica, own);
    if (verdict == SyncVerdict.ALLOWED) {
      refused.remove(link.address());
      Leadership leadership = node.leadership();
      if (leadership != null) {
        node.heardOfCommits(replica);
        String site = node.manager.siteOf(replica);
        verdict = leadership.attach(new AttachedReplica(replica, link, node.nowMs(), site));
      }
    } else if (replica.isRelatedTo(own)) {
      refused.add(link.address());
      if (refused.size() > MAX_REFUSED) {
        Sequences.removeFirst(refused);
      }
      if (node.confirmation.isNeededFor(user)) {
        node.confirmation.ofRefused(replica);
      } else {
        node.heardFrom(replica);
      }
    }
    return verdict == SyncVerdict.ALLOWED ? Optional.empty() : Optional.of(verdict);
  }

  /** Tells whether that peer is in another site, unless both it and this node have a vote. */
  public BooleanSupplier remoteness(Status peer) {
    String site = node.manager.siteOf(peer);
    boolean apart =
        !site.isEmpty() && !node.manager.site().isEmpty() && !site.equals(node.manager.site());
    return () -> apart && !(node.isVoter() && node.view().contains(peer.id()));
  }

  /** See {@link Manager#standby}. */
  public Standby standby(Status peer) {
    return node.manager.standby(peer);
  }

  Collection<Address> refused() {
    return refused;
  }

  // ---- at the replica

  /** The status for a new link's handshake, or null outside strong mode. */
  public String claim() {
    leaderEpoch = 0;
    acknowledged = 0;
    offered = 0;
    claimedId = node.takesPart() ? node.status().id() : null;
    return claimedId == null ? null : node.manager.annotate(node.status(), null).encode();
  }

  /**
   * Whether the source's data may be taken. {@code source} is null if it sent no status.
   *
   * @param extendsOwn see {@link Discards#review}
   */
  public SyncVerdict accept(Status source, boolean fullSync, boolean extendsOwn) {
    if (claimedId == null) {
      return SyncVerdict.ALLOWED;
    }
    SyncVerdict verdict = node.discards.review(source, extendsOwn);
    boolean elected =
        verdict == SyncVerdict.ALLOWED && source != null && source.has(Status.LEADING);
    leaderEpoch = elected ? source.position().epoch() : 0;
    leaderId = elected ? source.id() : leaderId;
    attachedOffset = elected ? source.position().offset() : 0;
    node.voter.recoversAt(elected ? source.position() : null);
    if (verdict == SyncVerdict.ALLOWED && fullSync) {
      node.voter.checkpoint(node.position());
      if (source != null) {
        node.sharedState.beforeFullSync(source);
      }
    }
    return verdict;
  }

  /** On a witness: the primary's log has no write between {@code stored} and {@code offset}. */
  public void positionReceived(long offset, long stored) {
    if (leaderEpoch != 0 && offered < attachedOffset && offset >= attachedOffset) {
      node.voter.recoversAt(new LogPosition(leaderEpoch, stored));
    }
    offered = offset;
  }

  /** True if the current link's acknowledgements count towards commits. */
  public boolean isVoting() {
    return leaderEpoch != 0 && node.log.isLinked();
  }

  /** See {@link Manager#missesPrimary}. */
  public boolean missesPrimary() {
    return node.manager.missesPrimary();
  }

  /** The offset for an acknowledgement that is sent now. */
  public long acknowledgement() {
    if (leaderEpoch == 0) {
      return node.log.offset();
    }
    advance();
    sentMs = node.nowMs();
    return acknowledged;
  }

  private boolean advance() {
    node.sharedState.review();
    boolean mayAdvance =
        acknowledged < Math.max(node.log.offset(), offered)
            && node.isRunning()
            && node.voter.id().equals(claimedId)
            // Unlike a replica's log, a witness's older position is no part of its primary's.
            && (!node.isWitness() || node.view().epoch() == leaderEpoch);
    long reached = mayAdvance ? node.voter.acknowledge(node.position()) : -1;
    reached = reached == node.log.offset() ? Math.max(reached, offered) : reached;
    if (reached <= acknowledged) {
      return false;
    }
    acknowledged = reached;
    leaseEndsMs =
        Math.max(leaseEndsMs, node.nowMs() + ReadLease.reportedFor(node.view().leaseMs()));
    return true;
  }

  /** Acknowledges a batch of the stream. */
  void flush() {
    if (isVoting() && advance()) {
      node.log.acknowledge();
    }
  }

  void tick() {
    if (node.log.isLinked() && !node.voter.id().equals(claimedId)) {
      node.log.reconnect();
    } else if (isVoting() && (advance() || node.nowMs() - sentMs >= HEARTBEAT_MS)) {
      node.log.acknowledge();
    }
  }

  long acknowledgedOffset() {
    return acknowledged;
  }

  long leaderEpoch() {
    return leaderEpoch;
  }

  String leaderId() {
    return leaderId;
  }

  long leaseMs() {
    return Math.max(0, Math.max(leaseEndsMs, node.lentUntilMs()) - node.nowMs());
  }
}
