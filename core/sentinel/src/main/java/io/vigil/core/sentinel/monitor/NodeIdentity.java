package io.vigil.core.sentinel.monitor;

import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.net.Replies;
import java.util.Optional;

/**
 * Who answers at a data node's address. Addresses are reused, so a new connection carries no order,
 * lease or hello message until INFO has shown that the node holds no other group's data.
 */
public final class NodeIdentity {
  /** Replicas that restarted together with their primary are still marked down for a moment. */
  private static final long DOWN_REPLICAS_COUNT_MS = 2_000;

  private static final long REPEAT_MS = 9_000;

  private final DataNode node;
  private boolean checked;
  private boolean introduced;
  private boolean introductionRefused;
  private long toldDownAfterMs;
  private long toldAtMs;

  /** A Sentinel that is new to the group does not know yet how many replicas there are. */
  private boolean knewGroup;

  private String memberRunId;
  private String probedRunId;
  private String loggedStranger;
  private Reply.Failure orderRefusal;
  private Reply.Failure nominationRefusal;

  NodeIdentity(DataNode node) {
    this.node = node;
  }

  void connected() {
    if (!node.command("SLAVEOF").equalsIgnoreCase("SLAVEOF")) {
      probedRunId = null; // Only a connection that has used the new name may fence the node.
    }
    checked = false;
    introduced = false;
    introductionRefused = false;
    toldDownAfterMs = 0;
    knewGroup = node.primary().groupId != null;
  }

  boolean isChecked() {
    return checked;
  }

  public boolean isMember() {
    return checked && !isStranger();
  }

  /** An empty replica that has joined no group yet may be watched by the Sentinels of two. */
  boolean carriesHellos() {
    boolean undecided =
        node != node.primary()
            && node.primary().groupId != null
            && node.report.knowsPositions()
            && node.report.groupId == null;
    return isMember() && !undecided;
  }

  /** True while the node holds its clients for as many replicas as this Sentinel names. */
  boolean awaitsReplicas() {
    return knewGroup && !introductionRefused && node.report.awaitsReplicas();
  }

  public boolean isStranger() {
    String ours = node.primary().groupId;
    String theirs = node.report.groupId;
    return ours != null && theirs != null && !ours.equals(theirs);
  }

  /** True if the node has accepted REPLCONF GROUP on this connection. */
  boolean isIntroduced() {
    return introduced;
  }

  /** Why the node would refuse REPLICAOF from this Sentinel. */
  public Optional<Reply.Failure> orderRefusal() {
    return Optional.ofNullable(orderRefusal);
  }

  /** Why the node would refuse REPLCONF NOMINATE from this Sentinel. */
  public Optional<Reply.Failure> nominationRefusal() {
    return Optional.ofNullable(nominationRefusal);
  }

  /** Takes the reply to REPLCONF PEERS, which needs the same rights as a nomination. */
  public void peersReplied(Reply reply) {
    nominationRefusal = denial(reply);
  }

  /** The node may not be asked who it is. */
  void infoDenied() {
    checked = true;
  }

  void reported(InfoReport report) {
    checked = !report.isStarting();
    MonitoredPrimary group = node.primary();
    // A running primary gets another id when the operator has it copy another group's data.
    boolean sameProcess = report.runId != null && report.runId.equals(memberRunId);
    boolean names = node == group && report.isPrimary && report.groupId != null;
    if (names && (group.groupId == null || (sameProcess && isStranger()))) {
      group.groupId = report.groupId;
      node.sentinel.saveConfiguration();
      group.replicas().forEach(DataNode::requestInfo);
    }
    if (isStranger()) {
      logStranger(report);
      if (report.isPrimary && checked) {
        // It refuses, but learns that it may have been started from another deployment's file.
        node.link.send(refusal -> {}, node.command("REPLCONF"), "GROUP", group.groupId);
      }
    } else if (checked) {
      memberRunId = report.runId;
      introduce(report);
      tellDownAfter(report);
      probe(report);
    }
  }

  private void logStranger(InfoReport report) {
    if (!report.groupId.equals(loggedStranger)) {
      loggedStranger = report.groupId;
      String text = " holds the data of another group and is left alone. To use it here, ";
      String remedy = node == node.primary() ? "run SENTINEL RESET." : "send it REPLICAOF.";
      node.sentinel.log().warning(node.describe() + text + remedy);
    }
  }

  private void introduce(InfoReport report) {
    MonitoredPrimary group = node.primary();
    boolean expects = awaitsReplicas();
    boolean founds = group.groupId == null && node == group;
    boolean due = !introduced || report.groupId == null || expects;
    if (!report.knowsPositions() || introductionRefused || !due) {
      return;
    }
    String command = node.command("REPLCONF");
    if (founds) {
      node.link.send(this::introduced, command, "GROUP", "?");
    } else if (group.groupId != null && expects) {
      String replicas = Long.toString(expectedReplicas());
      node.link.send(this::introduced, command, "GROUP", group.groupId, "REPLICAS", replicas);
    } else if (group.groupId != null) {
      node.link.send(this::introduced, command, "GROUP", group.groupId);
    }
  }

  /** For the node's check after a stall. */
  private void tellDownAfter(InfoReport report) {
    String groupId = node.primary().groupId;
    long nowMs = node.sentinel.nowMs();
    boolean due = toldDownAfterMs != node.downAfterMs() || nowMs - toldAtMs >= REPEAT_MS;
    if (due && report.knowsPositions() && groupId != null && !introductionRefused) {
      toldDownAfterMs = node.downAfterMs();
      toldAtMs = nowMs;
      node.link.send(
          reply -> {},
          node.command("REPLCONF"),
          "GROUP",
          groupId,
          "DOWN-AFTER",
          Long.toString(toldDownAfterMs));
    }
  }

  /**
   * A primary that was or is being replaced is to wait for its demotion, so no number of replicas
   * satisfies it.
   */
  private long expectedReplicas() {
    MonitoredPrimary group = node.primary();
    boolean early = node.connectedForMs() < DOWN_REPLICAS_COUNT_MS;
    return node != group || group.failover.inProgress()
        ? Integer.MAX_VALUE
        : group.replicas().stream()
            .filter(each -> each.mayAttach() && (early || !each.subjectivelyDown))
            .count();
  }

  private void introduced(Reply reply) {
    introduced = !(reply instanceof Reply.Failure);
    if (reply instanceof Reply.Failure failure && !introductionRefused) {
      introductionRefused = true;
      String text = " refuses REPLCONF, so a failover cannot fence it: ";
      node.sentinel.log().warning(node.describe() + text + failure.text());
    }
  }

  /** An invalid port makes the command harmless, but a rename or an ACL rule refuses it first. */
  private void probe(InfoReport report) {
    boolean isNew = report.runId != null && !report.runId.equals(probedRunId);
    if (node != node.primary() && (isNew || orderRefusal != null)) {
      probedRunId = report.runId;
      node.link.send(this::probed, node.command("SLAVEOF"), "sentinel", "probe");
    }
  }

  private void probed(Reply reply) {
    orderRefusal = denial(reply);
  }

  /** The error in {@code reply} if an ACL rule or a rename caused it; otherwise null. */
  private static Reply.Failure denial(Reply reply) {
    String text = Replies.statusOrError(reply);
    return reply.isError("NOPERM") || Phrase.UNKNOWN.begins(text) ? new Reply.Failure(text) : null;
  }
}
