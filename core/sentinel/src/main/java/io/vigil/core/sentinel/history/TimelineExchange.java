package io.vigil.core.sentinel.history;

import io.vigil.core.observe.FailoverHistory;
import io.vigil.core.observe.FailoverTimeline;
import io.vigil.core.observe.FailoverTimeline.Step;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.config.StateFields;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Only the leader of a failover sees all votes and chooses the replica. The other Sentinels fetch
 * its timeline with SENTINEL TIMELINE while a console is open. Steps travel as ages, so clocks need
 * not agree.
 */
public final class TimelineExchange {
  private static final long MIN_RETRY_MS = 500;
  private static final long MAX_RETRY_MS = 30_000;

  private final MonitoredPrimary group;
  private final Predicate<FailoverTimeline> isOpen;
  private final Predicate<String> isStock;

  /** Both by configuration epoch. */
  private final TreeMap<Long, FailoverTimeline> led = new TreeMap<>();

  private final TreeMap<Long, FailoverTimeline> wanted = new TreeMap<>();
  private long askedMs = Long.MIN_VALUE / 2;
  private long retryMs;

  TimelineExchange(
      MonitoredPrimary group, Predicate<FailoverTimeline> isOpen, Predicate<String> isStock) {
    this.isOpen = isOpen;
    this.isStock = isStock;
    this.group = group;
  }

  void led(FailoverTimeline timeline) {
    remember(led, timeline);
  }

  void observed(FailoverTimeline timeline) {
    remember(wanted, timeline);
    retryMs = MIN_RETRY_MS;
  }

  private void remember(TreeMap<Long, FailoverTimeline> timelines, FailoverTimeline timeline) {
    timelines.put(group.configEpoch(), timeline);
    if (timelines.size() > FailoverHistory.CAPACITY) {
      timelines.pollFirstEntry();
    }
  }

  /** The timeline of an epoch; empty unless this Sentinel promoted a replica in it. */
  public String encode(long epoch) {
    FailoverTimeline timeline = led.get(epoch);
    if (timeline == null) {
      return "";
    }
    long nowMs = group.sentinel().nowMs();
    StateFields fields = new StateFields();
    fields.put("reason", timeline.reason());
    fields.put("open", isOpen.test(timeline) ? "1" : null);
    fields.putAll(
        "steps",
        timeline.steps().stream()
            .flatMap(
                step -> Stream.of(Long.toString(nowMs - step.atMs()), step.label(), step.detail()))
            .toList());
    return fields.encode();
  }

  public void fetch() {
    long nowMs = group.sentinel().nowMs();
    if (wanted.isEmpty() || nowMs - askedMs < retryMs) {
      return;
    }
    askedMs = nowMs;
    retryMs = Math.min(2 * retryMs, MAX_RETRY_MS);
    for (OtherSentinel other : group.sentinels()) {
      // Requests must not pile up on a link that votes need.
      boolean idle =
          other.link().canSend() && other.link().pendingCommands() < FailoverHistory.CAPACITY;
      if (idle && other.identity().isConfirmed() && !isStock.test(other.runId())) {
        for (long epoch : wanted.keySet()) {
          other
              .link()
              .send(
                  reply -> received(other, epoch, reply),
                  other.command("SENTINEL"),
                  "timeline",
                  group.name(),
                  Long.toString(epoch));
        }
      }
    }
  }

  private void received(OtherSentinel leader, long epoch, Reply reply) {
    FailoverTimeline timeline = wanted.get(epoch);
    if (timeline == null || !(reply instanceof Reply.Bulk bulk) || bulk.text().isEmpty()) {
      return;
    }
    try {
      StateFields fields = StateFields.parse(bulk.text());
      timeline.adopt(leader.address().joined(), steps(fields.all("steps")));
      timeline.reason(fields.text("reason"));
      retryMs = MIN_RETRY_MS;
      if (fields.has("open")) {
        return;
      }
    } catch (IllegalArgumentException malformed) {
      group
          .sentinel()
          .log()
          .warning(leader.describe() + " sent an invalid timeline: " + malformed.getMessage());
    }
    wanted.remove(epoch);
  }

  private List<Step> steps(List<String> values) {
    if (values.isEmpty() || values.size() % 3 != 0) {
      throw new IllegalArgumentException("expected age, label and detail of each step");
    }
    long nowMs = group.sentinel().nowMs();
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < values.size(); i += 3) {
      steps.add(
          new Step(nowMs - Long.parseLong(values.get(i)), values.get(i + 1), values.get(i + 2)));
    }
    return steps;
  }
}
