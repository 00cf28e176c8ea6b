package io.vigil.core.node;

import io.vigil.core.base.ByteString;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.info.StandaloneStatus;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.role.ConsensusLog;
import io.vigil.core.role.Fitness;
import io.vigil.core.role.StallCheck;
import io.vigil.core.sentinel.net.HelloMessage;
import io.vigil.core.sentinel.net.LeavingMessage;
import io.vigil.core.sentinel.net.UnfitMessage;
import java.nio.charset.StandardCharsets;

/**
 * A server that Sentinels may manage, from any moment on. It asks them for a successor by Pub/Sub.
 */
final class StandaloneMode extends NodeMode {
  static final ByteString HELLO_CHANNEL = ByteString.of("__sentinel__:hello");

  private boolean finishesHandOver;

  StandaloneMode(Node node) {
    super(node);
  }

  @Override
  void bind(ConsensusLog log) {
    ConsensusWiring.bind(node, log, log.sentinels());
    bindHellos(node);
    node.replication.inSync.onAnnounce(
        () -> {
          tell(LeavingMessage.IN_SYNC_SET_CHANGED);
          node.replication.sentinels.count();
        });
  }

  static void bindHellos(Node node) {
    node.services.pubSub().inspect(HELLO_CHANNEL, text -> received(node.replication.stall, text));
  }

  private static void received(StallCheck check, String text) {
    HelloMessage hello = HelloMessage.parse(text);
    if (hello != null) {
      String sender = hello.speakerId() + " " + hello.primaryName();
      check.received(
          new StallCheck.Hello(sender, hello.currentEpoch(), hello.primary(), hello.configEpoch()));
    }
  }

  @Override
  public DeploymentStatus status() {
    return new StandaloneStatus(node.sessions, node.settings);
  }

  @Override
  boolean offerRole() {
    return tell(nodeName());
  }

  /**
   * INFO shows the new role before the successor knows of it, and stop hooks wait only for INFO.
   */
  @Override
  public boolean askForSuccessor(boolean requested) {
    finishesHandOver = node.role().isHandingOver();
    return finishesHandOver || super.askForSuccessor(requested);
  }

  @Override
  public boolean awaitsSuccessor() {
    if (finishesHandOver) {
      return node.role().isHandingOver();
    }
    return node.role().isReplica()
        ? !node.replica().isConnected() || node.replication.handOver.holdsClients()
        : node.primary().replicaCount() > 0;
  }

  @Override
  public ConfigRewriter roleFile() {
    return node.observed.rewriter();
  }

  /** A failing disk needs no message: Sentinels get MISCONF for PING, and fail over. */
  @Override
  public void unfit(Fitness.Verdict verdict) {
    if (verdict.trouble() != Fitness.Trouble.FAILING_DISK) {
      tell(
          new UnfitMessage(nodeName(), verdict.forMs(), verdict.hungMs(), verdict.successors())
              .encode());
    }
  }

  /** False if no Sentinel listens. */
  private boolean tell(String message) {
    byte[] payload = message.getBytes(StandardCharsets.ISO_8859_1);
    ByteString channel = ByteString.of(LeavingMessage.CHANNEL);
    return node.services.pubSub().publish(channel, payload, 0, payload.length) > 0;
  }
}
