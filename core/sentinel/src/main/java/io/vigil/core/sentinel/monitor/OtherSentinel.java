package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.link.Credentials;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.net.HelloMessage;
import io.vigil.core.sentinel.net.Replies;
import java.util.List;

/**
 * Another Sentinel that watches the same group: asked whether the primary is down, and for its
 * vote.
 */
public final class OtherSentinel extends Instance {
  /** Exchanges the group's member list with one Sentinel. */
  public interface MemberSync {
    void sendWhenDue(long nowMs, Deadline deadline);

    void sendNow();
  }

  private final MonitoredPrimary primary;
  final SentinelIdentity identity = new SentinelIdentity(this);
  private final MemberSync exchange;

  /** It said, lately, that the primary is down. */
  boolean saysPrimaryDown;

  private long lastAnswerMs = Long.MIN_VALUE / 2;
  long lastAskMs = Long.MIN_VALUE / 2;
  long lastHelloMs;

  /** Whom it voted for, and in which epoch; null before it said so. */
  String votedLeader;

  long votedEpoch;

  /** The last epoch in which it was asked for a vote and gave none. */
  private long refusedEpoch;

  /** The last question, while it is unanswered. */
  private Question open;

  /** {@code epoch} is the one in which a vote is requested, or 0. */
  private record Question(Address primary, long epoch, long connection, long askedMs) {}

  OtherSentinel(
      LocalSentinel sentinel,
      MonitoredPrimary primary,
      String runId,
      Address address,
      List<MonitoredPrimary> groups) {
    super(sentinel, runId, address);
    this.primary = primary;
    this.runId = runId;
    this.lastHelloMs = sentinel.nowMs();
    this.exchange = primary.memberSyncs.apply(this);
    this.link = sharedLink(groups);
  }

  public String votedLeader() {
    return votedLeader;
  }

  public long votedEpoch() {
    return votedEpoch;
  }

  public boolean hasRefused(long epoch) {
    return refusedEpoch == epoch;
  }

  /**
   * True if its vote in {@code epoch} was requested less than {@code timeoutMs} ago. While it saves
   * the vote it replies to no PING either, and may look down.
   */
  public boolean maySaveVote(long epoch, long timeoutMs) {
    return open != null && open.epoch == epoch && sentinel.nowMs() - open.askedMs < timeoutMs;
  }

  public SentinelIdentity identity() {
    return identity;
  }

  public MemberSync exchange() {
    return exchange;
  }

  private InstanceLink sharedLink(List<MonitoredPrimary> groups) {
    for (MonitoredPrimary group : groups) {
      OtherSentinel known = group.findSentinel(runId);
      if (known != null && sentinel.names().areSame(known.address, address)) {
        known.link.share(this);
        return known.link;
      }
    }
    return new InstanceLink(sentinel, this, false);
  }

  public void heardHello() {
    lastHelloMs = sentinel.nowMs();
  }

  @Override
  public String typeWord() {
    return "sentinel";
  }

  @Override
  public MonitoredPrimary primary() {
    return primary;
  }

  @Override
  void appendRoleFlags(StringBuilder flags) {
    appendFlag(flags, saysPrimaryDown, "master_down");
  }

  @Override
  String passwordDirective() {
    return "sentinel sentinel-pass";
  }

  @Override
  Credentials credentials() {
    return sentinel.settings().credentials();
  }

  @Override
  void sendPeriodic(long nowMs, Deadline deadline) {
    pingWhenDue(nowMs, deadline);
    identity.check(nowMs);
    if (identity.acceptsHello()) {
      publishWhenDue(nowMs, deadline);
    }
    if (identity.isConfirmed()) {
      exchange.sendWhenDue(nowMs, deadline);
    }
  }

  @Override
  void publish(HelloMessage hello) {
    super.publish(hello);
    SignedHello signed = identity.isConfirmed() ? null : SignedHello.of(primary, hello);
    if (signed != null) {
      link.send(reply -> {}, command("PUBLISH"), HelloMessage.CHANNEL, signed.encode());
    }
  }

  /** True if it runs on the host with this IP address. */
  public boolean isAt(String host) {
    return sentinel.names().numeric(address.host()).equalsIgnoreCase(host);
  }

  @Override
  boolean isWrong(long nowMs, Deadline deadline) {
    return identity.isOther();
  }

  @Override
  void act(long nowMs, Deadline deadline) {
    if (saysPrimaryDown && isAnswerStale(nowMs)) {
      saysPrimaryDown = false;
    }
  }

  private boolean isAnswerStale(long nowMs) {
    return nowMs - lastAnswerMs > sentinel.timings().askPeriodMs() * 5;
  }

  public boolean isReachable() {
    return link.isConnected() && !subjectivelyDown;
  }

  /**
   * Asks for its view of the primary, and for its vote when {@code epoch} is one this Sentinel
   * stands in.
   */
  void ask(long nowMs, boolean standing) {
    if (!link.canSend() || !identity.isConfirmed()) {
      return;
    }
    lastAskMs = nowMs;
    long epoch = standing ? primary.failover.epoch() : 0;
    if (open != null
        && open.connection == link.connectionCount
        && open.primary.equals(primary.address)
        && (open.epoch == epoch || !standing)) {
      return; // Repeating it would only add to the backlog of a busy peer.
    }
    Question question = new Question(primary.address, epoch, link.connectionCount, nowMs);
    open = question;
    if (standing) {
      // Replies come in order, so the voter's member list is known before its vote counts.
      exchange.sendNow();
    }
    link.send(
        reply -> answered(question, reply),
        command("SENTINEL"),
        "is-master-down-by-addr",
        primary.address.host(),
        Integer.toString(primary.address.port()),
        Long.toUnsignedString(standing ? epoch : sentinel.currentEpoch()),
        standing ? sentinel.myId() : "*");
  }

  private void answered(Question question, Reply reply) {
    if (question.equals(open)) {
      open = null;
    }
    if (!(reply instanceof Reply.Array array) || array.elements().size() != 3) {
      return;
    }
    List<Reply> parts = array.elements();
    if (!(parts.get(0) instanceof Reply.Int down) || !(parts.get(2) instanceof Reply.Int epoch)) {
      return;
    }
    lastAnswerMs = sentinel.nowMs();
    saysPrimaryDown = down.value() == 1 && question.primary.equals(primary.address);
    if (question.epoch != 0) {
      sentinel.observeDelaySince(question.askedMs);
      if (Long.compareUnsigned(epoch.value(), question.epoch) < 0) {
        refusedEpoch = question.epoch;
      }
    }
    String leader = Replies.text(parts.get(1));
    boolean asked = leader != null && !leader.equals("*");
    // A Sentinel that was started anew knows that it voted in an epoch, and no longer for whom.
    boolean forgotten = !asked && epoch.value() != 0;
    if (forgotten && epoch.value() != votedEpoch) {
      votedLeader = null;
      votedEpoch = epoch.value();
    }
    if (asked) {
      if (votedEpoch != epoch.value() && !isReleased()) {
        primary.observer.voted(this, leader);
        sentinel
            .log()
            .warning(name + " voted for " + leader + " " + Long.toUnsignedString(epoch.value()));
      }
      votedLeader = leader;
      votedEpoch = epoch.value();
    }
    if (!isReleased()) {
      primary.step();
    }
  }
}
