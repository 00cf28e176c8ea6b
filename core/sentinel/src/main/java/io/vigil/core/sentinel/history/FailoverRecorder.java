package io.vigil.core.sentinel.history;

import io.vigil.core.base.Address;
import io.vigil.core.observe.FailoverHistory;
import io.vigil.core.observe.FailoverTimeline;
import io.vigil.core.sentinel.monitor.GroupObserver;
import io.vigil.core.sentinel.monitor.Instance;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import io.vigil.core.sentinel.policy.FailoverMode;
import java.util.function.Predicate;

/** Builds a group's failover timelines from the Sentinel's events. It influences no decision. */
public final class FailoverRecorder implements GroupObserver {
  private static final String ABORT = "-failover-abort-";

  final FailoverHistory history = new FailoverHistory();
  private final TimelineExchange exchange;
  private final MonitoredPrimary group;
  private final FailoverMode mode;
  private FailoverTimeline open;
  private boolean attempted;

  public FailoverRecorder(MonitoredPrimary group, FailoverMode mode, Predicate<String> isStock) {
    this.mode = mode;
    this.group = group;
    this.exchange = new TimelineExchange(group, timeline -> timeline == open, isStock);
  }

  public FailoverHistory history() {
    return history;
  }

  public TimelineExchange exchange() {
    return exchange;
  }

  @Override
  public void event(String event, Instance about, String text) {
    if (about == group && event.equals("+sdown")) {
      suspected();
    } else if (event.equals("+try-failover")) {
      begin();
      attempted = true;
      String epoch = " epoch " + Long.toUnsignedString(group.failover().epoch());
      add(
          group.failover().isForced() ? "Requested" : FailoverTimeline.ELECTION,
          (group.failover().isForced() ? "Planned failover in" : "Votes requested for") + epoch);
    } else if (open != null && event.startsWith(ABORT)) {
      aborted(event.substring(ABORT.length()));
    } else if (open != null) {
      progress(event, about, text);
    }
  }

  private void suspected() {
    if (begin() && group.link().hasAnswered()) {
      open.add(group.link().lastAvailableMs(), "Last reply", "from " + group.address().joined());
    }
    boolean silent =
        group.sentinel().nowMs() - group.link().lastAvailableMs() >= group.downAfterMs();
    add(
        "SDOWN",
        silent
            ? "No valid reply for " + group.downAfterMs() + " ms"
            : "It replies but cannot serve as the primary");
  }

  private void progress(String event, Instance about, String text) {
    String address = about.address().joined();
    switch (event) {
      case "+odown" -> {
        attempted = true;
        add("ODOWN", "Sentinels agree: " + text.substring(text.lastIndexOf('#') + 1));
      }
      case "+elected-leader" -> {
        if (!group.failover().isForced()) {
          add(
              "Leader elected",
              group.votesNeeded() + " of " + (group.sentinels().size() + 1) + " votes were needed");
        }
      }
      case "+selected-slave" -> {
        open.reason(mode.policy().explain((MonitoredReplica) about));
        add("Replica chosen", address);
      }
      case "+promoted-slave" -> {
        history.promoted(open, address, group.sentinel().nowMs());
        exchange.led(open);
      }
      case "+slave-reconf-done" ->
          add(FailoverTimeline.RECONFIGURED, address + " follows the new primary");
      case "-slave-reconf-sent-timeout" ->
          add("Timeout", address + " was not reconfigured in time");
      case "+failover-end-for-timeout" ->
          add("Timeout", "Not all replicas were reconfigured in time");
      case "-sdown" -> {
        if (about == group) {
          add("Recovered", address + " replies again");
          if (!group.failover().inProgress()) {
            abandon();
          }
        }
      }
      case "+reset-master" -> {
        add("Reset", "SENTINEL RESET");
        abandon();
      }
      default -> {}
    }
  }

  private void aborted(String cause) {
    if (cause.equals("not-elected")) {
      add("Not elected", "Another Sentinel leads, or no majority voted");
    } else {
      history.attemptAborted();
      add(
          "Aborted",
          switch (cause) {
            case "no-good-slave" -> "No replica can be promoted";
            case "slave-timeout" -> "The replica was not promoted in time";
            case "master-is-back" -> "The primary is back";
            case "master-is-away" -> "The primary did not hand over";
            default -> cause;
          });
    }
    if (!group.subjectivelyDown()) {
      abandon();
    }
  }

  @Override
  public void voted(Instance voter, String leaderId) {
    if (open != null && !group.failover().isForced()) {
      String voterId = voter instanceof OtherSentinel ? voter.runId() : group.sentinel().myId();
      add(
          FailoverTimeline.VOTE,
          name(voterId) + " for " + (voterId.equals(leaderId) ? "itself" : name(leaderId)));
    }
  }

  private String name(String id) {
    OtherSentinel other = group.findSentinel(id);
    if (other != null) {
      return other.address().joined();
    }
    return group.sentinel().myId().equals(id) ? group.ownAddress() : "an unknown Sentinel";
  }

  @Override
  public void switched(Address target) {
    begin();
    if (target.joined().equals(open.to())) {
      add("Finished", "+switch-master published");
    } else {
      open.reason("");
      history.promoted(open, target.joined(), group.sentinel().nowMs());
      exchange.observed(open);
    }
    open = null;
  }

  private boolean begin() {
    if (open != null) {
      return false;
    }
    open = history.begin(group.address().joined(), group.sentinel().log());
    attempted = false;
    return true;
  }

  private void abandon() {
    history.abandon(open, attempted);
    open = null;
  }

  private void add(String label, String detail) {
    open.add(group.sentinel().nowMs(), label, detail);
  }
}
