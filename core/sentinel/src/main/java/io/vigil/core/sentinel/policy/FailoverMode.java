package io.vigil.core.sentinel.policy;

import io.vigil.core.base.ObservedDelay;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.config.StateFields;
import io.vigil.core.sentinel.monitor.DataNode;
import io.vigil.core.sentinel.monitor.InfoReport;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks whether a group runs with {@code vigil-consistency strong}, and so which {@link
 * FailoverPolicy} applies. In strong mode it also tells the data nodes where the others are.
 */
public final class FailoverMode {

  private static final long MIN_NOMINEE_TIMEOUT_MS = 2_000;

  /** How long nominees take to reply, which they cannot while they fsync. */
  private final ObservedDelay nomineeDelay = new ObservedDelay();

  private final MonitoredPrimary group;
  private final FailoverPolicy async;
  private final FailoverPolicy strong;

  /** The data nodes have formed a group, so an empty primary must not form another. Persisted. */
  private boolean formed;

  /** The latest view that a data node has reported; older ones say nothing about the mode. */
  private long viewVersion;

  public FailoverMode(MonitoredPrimary group) {
    this.group = group;
    this.async = new AsyncPolicy(group);
    this.strong = new StrongPolicy(group, this);
  }

  /** The mode can change at any time, also during a failover: do not keep the result. */
  public FailoverPolicy policy() {
    return isStrong() ? strong : async;
  }

  private boolean isStrong() {
    return formed
        || group.replicas().stream()
            .anyMatch(
                each ->
                    each.report().isStrongMember() && each.report().viewVersion() >= viewVersion);
  }

  public void reported(DataNode node) {
    InfoReport report = node.report();
    if (!node.identity().isMember()) {
      return;
    }
    boolean next = formed;
    if (report.viewVersion() > 0 && (report.viewVersion() >= viewVersion || report.isElected())) {
      viewVersion = report.viewVersion();
      next = report.isStrongMember() || (formed && report.voters() > 0);
    } else if (node == group
        && report.servesAsynchronously()
        && group.replicas().stream().noneMatch(each -> each.report().isStrongMember())) {
      // All nodes were restarted with another configuration.
      viewVersion = 0;
      next = false;
    }
    if (next != formed) {
      formed = next;
      group.sentinel().saveConfiguration();
    }
    if (report.takesPartInElections()) {
      sendPeers(node);
    }
  }

  private void sendPeers(DataNode node) {
    String peers =
        Stream.<DataNode>concat(Stream.of(group), group.replicas().stream())
            .filter(each -> each != node && !each.identity().isStranger())
            .map(each -> each.address().joined())
            .collect(Collectors.joining(","));
    node.link()
        .send(
            node.identity()::peersReplied,
            node.command("REPLCONF"),
            "PEERS",
            peers,
            "SENTINEL",
            group.sentinel().myId(),
            "SELF",
            node.address().joined(),
            "PRIMARY",
            node.address().equals(group.currentAddress()) ? "1" : "0",
            "FORMED",
            formed ? "1" : "0",
            "MAJORITY",
            Integer.toString(group.votesNeeded()));
  }

  /**
   * Has {@code node} run for election while {@code wanted}; {@code outcome} hears whether it won.
   */
  public void nominate(DataNode node, BooleanSupplier wanted, Consumer<Boolean> outcome) {
    nomineeDelay.age(group.sentinel().nowMs());
    sendPeers(node);
    poll(node, group.sentinel().myId() + "-" + group.sentinel().nowMs(), wanted, outcome);
  }

  /** A nominee that is silent for this long is replaced by the next. */
  public long nomineeTimeoutMs() {
    return nomineeDelay.timeoutMs(MIN_NOMINEE_TIMEOUT_MS, 4);
  }

  /** True while a nominee may be fsyncing, judging by how long it has taken to reply before. */
  public boolean excusesSilence(long silentMs) {
    return silentMs < nomineeDelay.timeoutMs(0, 4);
  }

  private void poll(
      DataNode node, String token, BooleanSupplier wanted, Consumer<Boolean> outcome) {
    long sentMs = group.sentinel().nowMs();
    node.link()
        .send(
            reply -> {
              long nowMs = group.sentinel().nowMs();
              nomineeDelay.record(nowMs, nowMs - sentMs);
              if (!wanted.getAsBoolean()) {
                return;
              }
              if (!(reply instanceof Reply.Failure failure)) {
                outcome.accept(true);
              } else if (failure.code().equals("TRYAGAIN")) {
                poll(node, token, wanted, outcome);
              } else {
                group
                    .sentinel()
                    .log()
                    .warning(node.describe() + " was not elected: " + failure.text());
                outcome.accept(false);
              }
            },
            node.command("REPLCONF"),
            "NOMINATE",
            token);
  }

  /** The voting data nodes, and how many of them are available without the primary. */
  public record Voters(long all, long left) {
    public boolean canElect() {
      return all == 0 || 2 * left > all;
    }
  }

  public Voters voters(long nowMs) {
    long left =
        group.replicas().stream()
            .filter(each -> each.answers(nowMs) && each.report().isVoter())
            .count();
    return new Voters(group.report().voters(), left);
  }

  public void reset() {
    formed = false;
  }

  public void write(StateFields out) {
    out.put("strong", formed ? "1" : null);
  }

  public void read(StateFields in) {
    formed = in.has("strong");
  }
}
