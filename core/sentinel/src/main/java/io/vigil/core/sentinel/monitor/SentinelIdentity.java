package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.base.Numbers;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.net.Replies;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks on each new connection who is at another Sentinel's address. It may now belong to a
 * Sentinel of an unrelated group with the same name, which a hello would pull into this group.
 */
public final class SentinelIdentity {
  private enum Verdict {
    PENDING,
    CONFIRMED,
    OTHER,
    /** Another id that was started with a dead node of this group as its primary. */
    STRANDED
  }

  private final OtherSentinel other;
  private Verdict verdict = Verdict.PENDING;
  private long connection;
  private long lastAskedMs;

  SentinelIdentity(OtherSentinel other) {
    this.other = other;
  }

  public boolean isConfirmed() {
    return connection == other.link.connectionCount && verdict == Verdict.CONFIRMED;
  }

  boolean isOther() {
    return verdict == Verdict.OTHER || verdict == Verdict.STRANDED;
  }

  /** A stranded Sentinel reaches no data node, so only a direct hello can bring it in. */
  boolean acceptsHello() {
    return isConfirmed() || verdict == Verdict.STRANDED;
  }

  /** Sends what is due on the open link. */
  void check(long nowMs) {
    if (!other.link.canSend()) {
      return;
    }
    if (connection != other.link.connectionCount) {
      connection = other.link.connectionCount;
      verdict = Verdict.PENDING;
      other.link.send(this::receivedId, other.command("SENTINEL"), "myid");
    } else if (isOther() && nowMs - lastAskedMs >= other.sentinel.timings().publishPeriodMs()) {
      lastAskedMs = nowMs;
      other.link.send(
          this::receivedPrimary, other.command("SENTINEL"), "master", other.primary().name);
    }
  }

  /** An error passes: Redis before 6.2 lacks the command, and an ACL may deny it. */
  private void receivedId(Reply reply) {
    boolean differs = reply instanceof Reply.Bulk id && !id.text().equals(other.runId);
    verdict = differs ? Verdict.OTHER : Verdict.CONFIRMED;
    other.step();
  }

  private void receivedPrimary(Reply reply) {
    List<Reply> pairs = reply instanceof Reply.Array array ? array.elements() : List.of();
    Map<String, String> fields = new HashMap<>();
    for (int i = 0; i + 1 < pairs.size(); i += 2) {
      fields.put(Replies.text(pairs.get(i)), String.valueOf(Replies.text(pairs.get(i + 1))));
    }
    int port = (int) Numbers.leadingLong(fields.getOrDefault("port", ""));
    boolean stranded =
        "".equals(fields.get("runid"))
            && fields.containsKey("s-down-time")
            && isDeadNode(new Address(fields.getOrDefault("ip", ""), port));
    verdict = stranded ? Verdict.STRANDED : Verdict.OTHER;
  }

  private boolean isDeadNode(Address address) {
    MonitoredPrimary group = other.primary();
    DataNode node =
        other.sentinel.names().areSame(group.address, address) ? group : group.findReplica(address);
    return node == null
        ? group.formerPrimaries.contains(address)
        : node.subjectivelyDown && !node.identity.isStranger();
  }
}
