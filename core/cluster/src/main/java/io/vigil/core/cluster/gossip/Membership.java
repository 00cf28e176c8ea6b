package io.vigil.core.cluster.gossip;

import io.vigil.core.base.Rng;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import java.util.function.Supplier;

/** Tracks which nodes are in the cluster, where they are and whether they are alive. */
public final class Membership {
  private final Announcement announcement;
  private final Health health;
  private final Outbox outbox;
  private final ForgottenNodes forgotten;
  private final FailureDetector failures;
  private final Locator locator;
  private final Gossip gossip;
  private final Handshakes handshakes;
  private final Heartbeat heartbeat;
  private final Greetings greetings;

  public Membership(
      ClusterContext context, Bus bus, Rng rng, Supplier<MembershipListener> listener) {
    announcement = new Announcement(context);
    health = new Health(context, listener);
    outbox = new Outbox(context, bus, announcement, health, listener);
    forgotten = new ForgottenNodes(context, bus);
    failures = new FailureDetector(context, health, outbox, listener);
    locator = new Locator(context, bus, listener);
    gossip = new Gossip(context, bus, outbox, failures, locator, forgotten, listener, rng);
    handshakes = new Handshakes(context, bus, gossip, locator, forgotten);
    heartbeat = new Heartbeat(context, bus, gossip, handshakes, failures, listener, rng);
    greetings = new Greetings(context, bus, gossip, locator, handshakes, failures, forgotten);
  }

  public Announcement announcement() {
    return announcement;
  }

  public Health health() {
    return health;
  }

  public Outbox outbox() {
    return outbox;
  }

  public ForgottenNodes forgotten() {
    return forgotten;
  }

  public Gossip gossip() {
    return gossip;
  }

  public Heartbeat heartbeat() {
    return heartbeat;
  }

  public Greetings greetings() {
    return greetings;
  }

  public void start() {
    locator.start();
  }

  /** Looks for unreachable nodes at other addresses, if that is due. */
  public void probe() {
    locator.tick();
  }

  /** Handles CLUSTER MEET. */
  public void meet(NodeAddress address) {
    handshakes.start(address);
  }

  public int failureReports(ClusterNode node) {
    return failures.reports(node);
  }

  /** Cancels probes, and stops waiting for late replies to handshakes. */
  public void cancelPending() {
    locator.clear();
    handshakes.clear();
  }
}
