package io.vigil.core.sentinel.failover;

import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.members.Membership;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import io.vigil.core.sentinel.policy.FailoverMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Whether a group's Sentinels could elect a leader now, for SENTINEL CKQUORUM and the log. */
public final class QuorumCheck {
  /** Startup and membership changes pass through states that are not worth a warning. */
  private static final long LOG_AFTER_MS = 5_000;

  /** The verdict, with its text for the operator. */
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
    Optional<Reply.Failure> refusal = refusalByAllReplicas();
    if (sentences.isEmpty() && refusal.isPresent()) {
      String command = mode.policy().promotionCommand();
      return new Result(
          false,
          "NOGOODSLAVE No replica accepts "
              + command
              + " from this Sentinel: "
              + refusal.get().text());
    }
    if (lacksCandidate()) {
      notes.add(
          "But no replica can be promoted: each is down, out of date, not yet synchronized or has"
              + " priority 0");
      if (!mode.policy().candidates(sentinel.nowMs()).isEmpty()) {
        notes.add(
            "Those that are up may lack acknowledged writes. If the primary is down, start it"
                + " again, or give those writes up with SENTINEL FAILOVER "
                + group.name());
      }
    }
    FailoverMode.Voters voters = mode.voters(sentinel.nowMs());
    if (!voters.canElect()) {
      notes.add(
          "But without the primary only "
              + voters.left()
              + " of "
              + voters.all()
              + " voting data nodes are available, which is no majority");
    }
    boolean ok = sentences.isEmpty();
    if (ok) {
      sentences.add("Quorum and failover authorization can be reached");
    }
    sentences.add(0, (ok ? "OK " : "NOQUORUM ") + usable.size() + " usable Sentinels");
    sentences.addAll(notes);
    return new Result(ok, String.join(". ", sentences));
  }

  /** A fault of the configuration, which does not go away by itself. */
  private Optional<Reply.Failure> refusalByAllReplicas() {
    List<Optional<Reply.Failure>> refusals =
        group.replicas().stream()
            .filter(each -> !each.subjectivelyDown() && each.priority() != 0)
            .map(mode.policy()::refusal)
            .toList();
    return refusals.isEmpty() || refusals.contains(Optional.empty())
        ? Optional.empty()
        : refusals.get(0);
  }

  /** The reply stays OK, since readiness probes that use it run before the replicas are up. */
  private boolean lacksCandidate() {
    return !group.replicas().isEmpty() && !mode.policy().hasCandidate(group.sentinel().nowMs());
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
    if (result.ok && !lacksCandidate() && mode.voters(nowMs).canElect()) {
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

  /** Whether this Sentinel could replace the primary now. */
  public Result readiness() {
    long nowMs = group.sentinel().nowMs();
    Result quorum = run();
    if (!quorum.ok()) {
      return quorum;
    }
    if (group.sentinel().isTilted()) {
      return new Result(false, "This Sentinel is in TILT mode");
    }
    if (group.sentinel().saveFailure() != null) {
      return new Result(false, Phrase.SENTINEL_CANNOT_SAVE.text);
    }
    if (!mode.policy().hasCandidate(nowMs)) {
      return new Result(false, "No replica can be promoted");
    }
    return mode.voters(nowMs).canElect()
        ? quorum
        : new Result(false, "Without the primary, the voting data nodes have no majority");
  }
}
