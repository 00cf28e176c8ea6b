package io.vigil.core.consensus;

import io.vigil.core.base.RecoverableState;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyWriter;
import java.util.List;

/**
 * Carries users, scripts and settings through a loss of data. A node that has lost its data may
 * have saved later ones than the best copy contains. While there is no primary, the nodes fetch the
 * latest from each other, and a winner that records a loss makes them the group's.
 */
public final class LatestSharedState {
  private static final LinkPolicy POLICY = LinkPolicy.timeout(5_000);
  private static final long RETRY_MS = 200;

  private record Copy(String group, LogPosition position, List<String> content) {}

  private final Consensus node;

  /** Null outside a self-managed group. */
  private RecoverableState store;

  /** Null unless a state has been fetched, or set aside before older data were copied. */
  private Copy held;

  private RespLink link;
  private long retryMs = Long.MIN_VALUE;

  LatestSharedState(Consensus node) {
    this.node = node;
  }

  public void bind(RecoverableState own) {
    store = own;
  }

  /** Where in the log this node's latest state belongs; the start if its data include that. */
  LogPosition position() {
    return isHeldCurrent() ? held.position.max(ownPosition()) : ownPosition();
  }

  private boolean isHeldCurrent() {
    return held != null
        && held.group.equals(node.view().group())
        && held.position.isAfter(node.position());
  }

  private LogPosition ownPosition() {
    if (!isRecoverable() || node.log.isIntact() || node.log.isDamaged() || !store.isComplete()) {
      return LogPosition.START;
    }
    return node.voter.remembered().position().max(node.voter.acknowledged());
  }

  /** A witness has no scripts or functions, so its state cannot become the group's. */
  private boolean isRecoverable() {
    return store != null && !node.isWitness();
  }

  private Copy latest() {
    LogPosition own = ownPosition();
    if (isHeldCurrent() && !own.isAfter(held.position)) {
      return held;
    }
    return own.equals(LogPosition.START)
        ? null
        : new Copy(node.view().group(), own, store.export());
  }

  /** True if that node has saved a later state than this one holds. */
  boolean lacks(Status peer) {
    return isRecoverable()
        && peer.group().equals(node.view().group())
        && peer.survival().sharedState().isAfter(position().max(node.position()));
  }

  /** The data are about to be replaced by those of {@code source}. */
  void beforeFullSync(Status source) {
    if (node.isCatchingUp() && ownPosition().isAfter(source.position())) {
      held = latest();
      store.pin(true);
    }
  }

  /** Drops a state that the data have overtaken. Runs before they are acknowledged. */
  void review() {
    if (held != null && !isHeldCurrent()) {
      release();
    }
  }

  private void release() {
    held = null;
    store.pin(false);
  }

  /** Null unless a later state than that of this node's data exists, and differs from it. */
  List<String> news() {
    return isHeldCurrent()
            && !ownPosition().isAfter(held.position)
            && !held.content.equals(store.export())
        ? held.content
        : null;
  }

  /** This node has begun its epoch; {@code news} may be null. */
  void elected(List<String> news) {
    if (news != null) {
      node.env.log().notice("Restoring users, scripts and settings that are later than the data.");
      store.publish(news);
    }
    review();
  }

  /** Runs on each step. */
  void step() {
    review();
    boolean settled = node.leadership() != null || node.handshakes().isVoting();
    if (link != null && (settled || link.isStale(POLICY))) {
      close();
    }
    if (link == null && !settled && node.nowMs() >= retryMs) {
      node.peers.members().stream()
          .filter(peer -> lacks(peer.status))
          .findFirst()
          .ifPresent(peer -> link = node.log.connect(peer.address, POLICY, new Fetch(peer.status)));
    }
  }

  void close() {
    if (link != null) {
      link.close();
      link = null;
    }
  }

  /** Replies to a peer's request with the position and the content, or with an empty array. */
  void writeTo(ReplyWriter out) {
    Copy copy = latest();
    if (copy == null) {
      out.emptyArray();
      return;
    }
    out.array(2 + copy.content.size());
    out.integer(copy.position.epoch());
    out.integer(copy.position.offset());
    copy.content.forEach(out::bulk);
  }

  private final class Fetch implements RespLink.Events {
    private final Status peer;

    Fetch(Status peer) {
      this.peer = peer;
    }

    @Override
    public void opened() {
      String own = node.manager.annotate(node.status(), null).encode();
      link.send(this::replied, "REPLCONF", "VOTER", own, "STATE", peer.id());
    }

    private void replied(Reply reply) {
      close();
      List<Reply> parts = reply instanceof Reply.Array array ? array.elements() : List.of();
      LogPosition at =
          parts.size() > 2
                  && parts.get(0) instanceof Reply.Int epoch
                  && parts.get(1) instanceof Reply.Int offset
              ? new LogPosition(epoch.value(), offset.value())
              : LogPosition.START;
      if (at.isAfter(position())) {
        held = new Copy(peer.group(), at, parts.stream().skip(2).map(Reply::asText).toList());
        node.stepSoon();
      } else {
        retryMs = node.nowMs() + RETRY_MS;
      }
    }

    @Override
    public void closed(String reason) {
      link = null;
      retryMs = node.nowMs() + RETRY_MS;
    }
  }
}
