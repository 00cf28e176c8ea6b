package io.vigil.core.cluster.local;

import io.vigil.core.cluster.topology.ClientRoute;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodesFile;
import io.vigil.core.cluster.topology.NodesText;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.propagation.Position;
import io.vigil.core.session.Session;

/**
 * What every part of the cluster works on: the node table and its file, the local server, settings
 * and time. It gives no access to the parts themselves.
 */
public final class ClusterContext {
  public static final int TICK_MS = 100;

  private static final int FREE_CHECK_MS = 5;

  private final Env env;
  private final Settings settings;
  private final LocalServer server;
  private final ClusterMap map = new ClusterMap();
  private final NodesFile file;

  /** Null until the node has started. */
  private Runnable review;

  private boolean reviewScheduled;
  private boolean running;

  public ClusterContext(Env env, Settings settings, LocalServer server) {
    this.env = env;
    this.settings = settings;
    this.server = server;
    this.file = new NodesFile(env, settings.clusterConfigFile.get(), () -> nodesText().forFile());
  }

  public Env env() {
    return env;
  }

  public Log log() {
    return env.log();
  }

  public Settings settings() {
    return settings;
  }

  public LocalServer server() {
    return server;
  }

  public ClusterMap map() {
    return map;
  }

  public ClusterNode myself() {
    return map.myself();
  }

  public NodesFile file() {
    return file;
  }

  /** True between the end of startup and shutdown. */
  public boolean isRunning() {
    return running;
  }

  public void running(boolean value) {
    running = value;
  }

  /** From now on, {@code action} runs once after each batch of changes. */
  public void afterChanges(Runnable action) {
    review = action;
  }

  /** Call after changing anything that is saved or that affects the cluster's state. */
  public void changed() {
    file.saveSoon();
    if (review != null && !reviewScheduled) {
      reviewScheduled = true;
      schedule(0, () -> whenFree(this::review));
    }
  }

  private void review() {
    reviewScheduled = false;
    review.run();
  }

  public Timer schedule(long delayMs, Runnable action) {
    return env.timers().schedule(delayMs, action);
  }

  /** A node's replication offset: the current one for this node, else the last reported. */
  public long offsetOf(ClusterNode node) {
    return node == map.myself() ? server.offset() : node.offset();
  }

  public long nowMs() {
    return env.clock().monotonicMs();
  }

  public long timeoutMs() {
    return settings.clusterNodeTimeoutMs.get();
  }

  /** The node timeout, with a floor for waits that must outlast a few round trips. */
  public long exchangeTimeoutMs() {
    return Math.max(timeoutMs(), LinkPolicy.MIN_BUS_TIMEOUT_MS);
  }

  /** A monotonic time as seconds of the Unix epoch, 0 for never. */
  public long wallSeconds(long timeMs) {
    return timeMs == ClusterNode.NEVER ? 0 : (timeMs + env.clock().wallMs() - nowMs()) / 1000;
  }

  /** Seconds of the Unix epoch as a monotonic time. */
  public long monotonicMs(long wallSeconds) {
    return wallSeconds * 1000 - env.clock().wallMs() + nowMs();
  }

  public ClientRoute routeOf(Session session) {
    boolean ipv6 = session.connection().remoteAddress().startsWith("[");
    return new ClientRoute(settings.tlsCluster.get(), session.connection().isEncrypted(), ipv6);
  }

  /** True if this node holds a complete copy of its shard's data, however old. */
  public boolean isSynced() {
    return server.position().has(Position.SYNCED);
  }

  public boolean waitsForReplicas() {
    return settings.vigilMinReplicasToAnswer.get() > 0;
  }

  public boolean isFree() {
    return !server.isOccupied() && !server.isMovingKeys();
  }

  /**
   * Runs what changes roles, slots or the cluster's state: not in the middle of a script, whose
   * effects would be torn, nor while a key is here no more and not yet there.
   */
  public void whenFree(Runnable action) {
    if (isFree()) {
      action.run();
    } else {
      schedule(FREE_CHECK_MS, () -> whenFree(action));
    }
  }

  public ClusterNode newNode(int flags) {
    return new ClusterNode(env.entropy().nextId(), flags, nowMs());
  }

  public NodesText nodesText() {
    return new NodesText(map, nowMs(), env.clock().wallMs(), settings.tlsCluster.get());
  }

  /** Takes a new epoch without asking anybody; false when this node has the greatest already. */
  public boolean bumpEpoch() {
    ClusterNode self = map.myself();
    if (self.configEpoch() != 0 && self.configEpoch() == map.greatestEpoch()) {
      return false;
    }
    takeNewEpoch();
    return true;
  }

  /** Takes an epoch above all that this node has heard of. */
  public void takeNewEpoch() {
    ClusterNode self = map.myself();
    self.configEpoch(map.nextEpoch());
    changed();
    log().warning("New configEpoch set to " + self.configEpoch());
  }
}
