package io.vigil.core.replication.replica;

import io.vigil.core.propagation.Position;
import io.vigil.core.replication.SyncOffer;
import java.util.List;
import java.util.function.Consumer;

/** The decisions that a replica's link leaves to the owner of the node's role. */
public interface ReplicaGroup {
  /** True if the data nodes elect their primary themselves. */
  boolean isSelfManaged();

  /** True in strong mode outside a cluster and a {@code vigil-group}. */
  boolean isStrongUnderSentinels();

  /** True if logs are compared before a sync, so that the primary's data are always the later. */
  boolean comparesLogs();

  /** False while a link could bring data to a witness. */
  boolean mayDial();

  /** True if no {@link ReplicaSide.SyncPermit} is needed. */
  boolean verifiesSource();

  /** The voters that are stored with the data; empty if there are none. */
  String view();

  /** The epoch of that view, or -1. */
  long viewEpoch();

  void viewReceived(String view);

  /** What a voter says about itself in a new link's handshake; else null. */
  String voterStatus();

  /** True while this former primary waits for its successor's reply to PSYNC. */
  boolean isHandingOver();

  /** True while this restarted primary replicates from its own replica. */
  boolean fetchesLostData();

  /** What to log in with if the source wants a password and there is no {@code masterauth}. */
  String sharedPassword();

  /** Where this node's history ended, if it has restarted during the hand-over; else null. */
  Position interruptedHandOver();

  /** The successor may have taken over without this node hearing of it. */
  boolean asksForOutcome();

  /** Unless the hand-over ends instead, tells {@code send} whether PSYNC gets FAILOVER. */
  void confirmSuccessor(Consumer<Boolean> send);

  /** The offer precedes the reply to PSYNC, by seconds if that is a full sync. */
  void offered(SyncOffer offer);

  /** The primary has sent a line of the handshake, or a link has ended without any. */
  void primaryReplies(boolean replies);

  /** The link for that request has failed: after it was {@code asked}, or as a refused dial. */
  void successorLost(boolean asked, boolean refused);

  /**
   * False if the handshake must not go on. {@code continuedId} is the id under which the primary
   * continues this node's history, or null.
   */
  boolean psyncAnswered(boolean accepted, SyncOffer offer, String continuedId);

  /** {@code offer} is null for a primary that sent none. */
  boolean mayCopy(SyncOffer offer, boolean fullSync);

  /** True if the accepted source has gone on without writes that may have been acknowledged. */
  boolean losesAcknowledged();

  /** False while the group needs these data until their replacement has arrived. */
  boolean mayDropEarly();

  /** Call right before data are dropped, replaced or truncated; asserts that they may be. */
  void discarding();

  /** The offset for an acknowledgement that is sent now. */
  long acknowledgement();

  /** Arguments that tell a Vigil primary, with an acknowledgement, how this node's disk is. */
  List<String> diskReport();

  /** True if each batch is acknowledged after its AOF write, whether or not the primary asks. */
  boolean acknowledgesBatches();

  /** The stream is about to carry another group's hello messages. */
  void groupChanged();

  /** The node's files turned out to be damaged and were set aside. */
  void dataLost(Runnable repaired);

  /** Once a second. */
  void tick();

  /** True while the old data are all that a standby site could be promoted with. */
  boolean keepsLastCopyOfSite();
}
