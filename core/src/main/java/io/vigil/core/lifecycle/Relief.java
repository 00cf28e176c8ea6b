package io.vigil.core.lifecycle;

import io.vigil.core.base.ByteString;
import io.vigil.core.cluster.Cluster;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.Settings;
import io.vigil.core.group.Group;
import io.vigil.core.link.Backoff;
import io.vigil.core.role.Fitness;
import io.vigil.core.sentinel.net.LeavingMessage;
import io.vigil.core.sentinel.net.UnfitMessage;
import java.nio.charset.StandardCharsets;

/**
 * Has a fit replica take over from an unfit primary, by the hand-over that {@link Succession} uses
 * at shutdown. It starts after half of the node timeout or of {@code down-after-milliseconds}. A
 * primary whose disk hangs for all of it counts as down instead.
 */
public final class Relief implements Fitness.Manager {
  private static final ByteString CHANNEL = ByteString.of(LeavingMessage.CHANNEL);

  private final Services services;
  private final Settings settings;
  private final Cluster cluster;
  private final Group group;
  private final Backoff attempts = new Backoff();

  /**
   * {@code cluster} is null outside cluster mode, and {@code group} outside a self-managed group.
   */
  public Relief(Services services, Settings settings, Cluster cluster, Group group) {
    this.group = group;
    this.services = services;
    this.settings = settings;
    this.cluster = cluster;
  }

  @Override
  public String nodeName() {
    return cluster == null ? services.runId() : cluster.nodeId();
  }

  @Override
  public void unfit(Fitness.Verdict verdict) {
    if (cluster != null) {
      offerSlots(verdict);
    } else if (group != null) {
      group.plannedFailover().unfit(verdict);
    } else if (verdict.trouble() != Fitness.Trouble.FAILING_DISK) {
      // A failing disk needs no message: Sentinels get MISCONF for PING, and fail over.
      UnfitMessage message =
          new UnfitMessage(
              services.runId(), verdict.forMs(), verdict.hungMs(), verdict.successors());
      byte[] payload = message.encode().getBytes(StandardCharsets.ISO_8859_1);
      services.pubSub().publish(CHANNEL, payload, 0, payload.length);
    }
  }

  private void offerSlots(Fitness.Verdict verdict) {
    long nowMs = services.clock().monotonicMs();
    long timeoutMs = settings.clusterNodeTimeoutMs.get();
    if (verdict.hungMs() >= timeoutMs) {
      cluster.declareFailed();
    } else if (verdict.hungMs() == 0
        && verdict.forMs() >= timeoutMs / 2
        && !cluster.awaitsSuccessor()
        && attempts.mayTry(nowMs)
        && cluster.offerPlace(verdict.successors()::contains)) {
      attempts.failed(nowMs);
    }
  }
}
