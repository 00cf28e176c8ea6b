package io.vigil.core.sentinel.monitor;

import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.net.Replies;

/**
 * Kills the script or function that keeps a data node from replying, unless it has written. It
 * takes a connection of its own, since the command link is stuck behind a waiting PING.
 */
final class ScriptKill implements RespLink.Events {
  private final DataNode node;
  private RespLink peer;

  /** When the silence began for which the last attempt was made. */
  private long triedSinceMs = Long.MIN_VALUE;

  ScriptKill(DataNode node) {
    this.node = node;
  }

  /** Tries once per silence, in the last tenth of the time before the SDOWN at {@code downMs}. */
  void sendBefore(long downMs, long nowMs, Deadline deadline) {
    long dueMs = downMs - node.downAfterMs() / 10;
    if (nowMs < dueMs) {
      deadline.at(dueMs);
    } else if (triedSinceMs != node.link.lastAvailableMs
        && node.link.hasAnswered
        && node.link.isConnected()
        && !node.identity.isStranger()) {
      triedSinceMs = node.link.lastAvailableMs;
      send();
    }
  }

  void send() {
    cancel();
    peer = node.sentinel.connect(node.address, LinkPolicy.SENTINEL_PROBE, this);
  }

  /** A late request could hit a script that has done no harm. */
  void cancel() {
    if (peer != null) {
      peer.close();
      peer = null;
    }
  }

  @Override
  public void opened() {
    peer.authenticate(node.credentials(), reply -> {});
    peer.send(this::scriptReplied, node.command("SCRIPT"), "KILL");
  }

  private void scriptReplied(Reply reply) {
    if (Phrase.FUNCTION_RUNS.isIn(Replies.statusOrError(reply))) {
      peer.send(this::finished, node.command("FUNCTION"), "KILL");
    } else {
      finished(reply);
    }
  }

  private void finished(Reply reply) {
    cancel();
    if (!(reply instanceof Reply.Failure)) {
      node.sentinel.log().warning("Killed a script that blocked " + node.describe());
      // The node works, even if another script begins before it can reply to a PING.
      node.link.lastAvailableMs = node.sentinel.nowMs();
      if (node.link.canSend()) {
        node.sendPing();
      }
    }
  }

  @Override
  public void closed(String reason) {
    peer = null;
  }
}
