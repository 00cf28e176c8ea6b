package io.vigil.core.sentinel.failover;

import io.vigil.core.resp.Phrase;
import io.vigil.core.sentinel.members.Membership;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import io.vigil.core.sentinel.policy.FailoverMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Whether a group's Sentinels could elect a leader now, for SENTINEL CKQUORUM and the log. */
public final class QuorumCheck {
  /** Startup and membership changes pass through states that are not worth a warning. */
  private static final long LOG_AFTER_MS = 5_000;

  /** The verdict, with the text of the CKQUORUM reply. */
  public record Result(boolean ok, String text) {}

  private final MonitoredPrimary group;
  private final Membership members;
  private final FailoverMode mode;
  private long lastOkMs;
  private String logged;

  public QuorumCheck(MonitoredPrimary group, Membership members, FailoverMode mode) {
    this.members = members;
    this.mode = mode;
    this.group = group;
    this.lastOkMs = group.sentinel().nowMs();
  }

  public Result run() {
    LocalSentinel sentinel = group.sentinel();
    Set<String> usable = new HashSet<>();
    List<String> notes = new ArrayList<>();
    if (sentinel.saveFailure() == null) {
      usable.add(sentinel.myId());
    } else {
      String reason = sentinel.saveFailure().replaceAll("[\r\n]", " ");
      notes.add(Phrase.SENTINEL_CANNOT_SAVE.text + ", so it cannot vote: " + reason);
    }
    for (OtherSentinel other : group.sentinels()) {
      if (other.subjectivelyDown()) {
        continue;
      }
      if (members.canSave(other.runId())) {
        usable.add(other.runId());
      } else {
        notes.add("Sentinel " + other.address().joined() + " cannot save its configuration");
      }
    }
    List<String> sentences = obstacles(usable);
    String refusal = refusalByAllReplicas();
    if (sentences.isEmpty() && refusal != null) {
      String command = mode.policy().promotionCommand();
      return new Result(
          false, "NOGOODSLAVE No replica accepts " + command + " from this Sentinel: " + refusal);
    }
    if (lacksCandidate()) {
      notes.add(
          "But no replica can be promoted: each is down, out of date, not yet synchronized or has"
              + " priority 0");
    }
    String minority = mode.obstacle(sentinel.nowMs());
    if (minority != null) {
      notes.add(minority);
    }
    boolean ok = sentences.isEmpty();
    if (ok) {
      sentences.add("Quorum and failover authorization can be reached");
    }
    sentences.addFirst((ok ? "OK " : "NOQUORUM ") + usable.size() + " usable Sentinels");
    sentences.addAll(notes);
    return new Result(ok, String.join(". ", sentences));
  }

  /** A fault of the configuration, which does not go away by itself; null if there is none. */
  private String refusalByAllReplicas() {
    List<String> refusals =
        group.replicas().stream()
            .filter(each -> !each.subjectivelyDown() && each.priority() != 0)
            .map(mode.policy()::refusal)
            .toList();
    return refusals.isEmpty() || refusals.contains(null) ? null : refusals.getFirst();
  }

  /** The reply stays OK, since readiness probes that use it run before the replicas are up. */
  private boolean lacksCandidate() {
    return !group.replicas().isEmpty()
        && mode.policy().candidates(group.sentinel().nowMs()).isEmpty();
  }

  private List<String> obstacles(Set<String> usable) {
    List<String> obstacles = new ArrayList<>();
    if (usable.size() < group.options().quorum()) {
      obstacles.add("Not enough available Sentinels to reach the specified quorum for this master");
    }
    if (usable.size() <= (group.sentinels().size() + 1) / 2) {
      obstacles.add(
          "Not enough available Sentinels to reach the majority and authorize a failover");
    } else if (mode.policy().needsMemberMajority() && !members.authorizes(usable::contains)) {
      obstacles.add(
          "No majority of the "
              + members.voters().size()
              + " Sentinels on the member list is available. If the missing ones are gone for"
              + " good, run SENTINEL RESET");
    }
    return obstacles;
  }

  /** Logs a lasting obstacle once, and its end. */
  public void logChanges(long nowMs) {
    Result result = run();
    if (result.ok && !lacksCandidate() && mode.obstacle(nowMs) == null) {
      lastOkMs = nowMs;
      if (logged != null) {
        logged = null;
        group.sentinel().log().notice("Failover of '" + group.name() + "' is possible again");
      }
    } else if (nowMs - lastOkMs > LOG_AFTER_MS && !result.text.equals(logged)) {
      logged = result.text;
      group.sentinel().log().warning("Failover of '" + group.name() + "' would fail: " + logged);
    }
  }

  /** Why this Sentinel could not replace the primary now, or null. */
  public String obstacle() {
    long nowMs = group.sentinel().nowMs();
    Result quorum = run();
    if (!quorum.ok()) {
      return quorum.text();
    }
    if (group.sentinel().isTilted()) {
      return "This Sentinel is in TILT mode";
    }
    if (group.sentinel().saveFailure() != null) {
      return Phrase.SENTINEL_CANNOT_SAVE.text;
    }
    if (mode.policy().candidates(nowMs).isEmpty()) {
      return "No replica can be promoted";
    }
    return mode.obstacle(nowMs) == null
        ? null
        : "Without the primary, the voting data nodes have no majority";
  }
}
