package io.vigil.core.group;

import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Sites;
import io.vigil.core.group.health.SpareVerdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * CONSISTENCY SWITCH on the node that receives it. That node asks for a planned switch in its
 * heartbeats, so the request outlasts a failover. The primary obeys only replies, since any user
 * that may replicate can send a request.
 */
public final class SiteSwitch {
  private static final long TIMEOUT_MS = 30_000;
  private static final long MAX_CLOCK_OFFSET_MS = 1_000;

  /** Carries out the command. */
  public interface Runner {
    /** {@code outcome} later gets a status that starts with OK, or else the error reply. */
    void run(String site, boolean force, Consumer<String> outcome);
  }

  /** A command that waits; {@code number} is the {@link Sites#switches} that it asks for. */
  private record Order(
      String site,
      boolean force,
      long number,
      long untilMs,
      String warning,
      Consumer<String> outcome) {}

  private final Group group;
  private final List<Order> orders = new ArrayList<>();
  private Runner runner = this::run;

  SiteSwitch(Group group) {
    this.group = group;
  }

  /** Replaces {@link #run} for clients, whose command concerns all shards. */
  public void bind(Runner value) {
    runner = value;
  }

  void command(Invocation in, String site, boolean force) {
    runner.run(site, force, replyTo(in));
  }

  /** Defers the reply until a {@link Runner} has its outcome. */
  public static Consumer<String> replyTo(Invocation in) {
    Deferred reply = in.defer();
    return text ->
        reply.complete(
            out -> {
              if (isSuccess(text)) {
                out.simple(text);
              } else {
                out.error(text);
              }
            });
  }

  public static boolean isSuccess(String outcome) {
    return outcome.startsWith("OK");
  }

  /** The {@link Runner} for this group alone. */
  public void run(String site, boolean force, Consumer<String> outcome) {
    String error = objection(site, force);
    if (error != null) {
      finish(outcome, error);
      return;
    }
    if (force) {
      group
          .log()
          .warning(
              "By operator request, the site "
                  + site
                  + " takes over. Writes that it lacks are lost.");
    }
    long number = sites().switches() + (!force && sites().wanted().equals(site) ? 0 : 1);
    orders.add(new Order(site, force, number, group.nowMs() + TIMEOUT_MS, warnings(site), outcome));
    group.consensus().stepSoon();
  }

  /** What a forced switch adds to its report. */
  private String warnings(String site) {
    String clock = wrongClock(site);
    String overruled =
        group.consensus().promotion.overrulesOtherSite()
            ? ", except that it gives up the writes of "
                + sites().otherThan(site)
                + " since that site was promoted"
            : "";
    return overruled + (clock.isEmpty() ? "" : ". " + clock);
  }

  private void finish(Consumer<String> outcome, String text) {
    group.env.timers().schedule(0, () -> outcome.accept(text));
  }

  /** True if only that site votes, and this node is or follows its primary. */
  public boolean isActive(String site) {
    return sites().active().equals(site)
        && !group.consensus().view().isSwitching()
        && (group.consensus().isViewFinal()
            || (group.primary() != null && group.consensus().handshakes().isVoting()));
  }

  private String objection(String site, boolean force) {
    if (!sites().exist()) {
      return "ERR This node knows of no standby site. That needs vigil-group-site on every node,"
          + " with two names in all";
    }
    if (!sites().has(site)) {
      return "ERR No such site. The group has "
          + group.sites.active()
          + " and "
          + group.sites.standby();
    }
    if (!force) {
      return sites().wanted().equals(site) ? null : objectionToPlanned(site);
    }
    if (group.primary() != null) {
      return "ERR This node still hears a primary, "
          + group.primary()
          + ". Switch without FORCE, which loses nothing";
    }
    return site.equals(group.sites.own())
        ? group.consensus().promotion.objection()
        : "ERR Send FORCE to a node of the site " + site;
  }

  private String objectionToPlanned(String site) {
    if (group.primary() == null) {
      return "TRYAGAIN This node hears no primary. If a site is lost, send SWITCH with FORCE to a"
          + " node of the one that is left";
    }
    List<Member> inSync =
        group.members().stream()
            .filter(
                each ->
                    sites().siteOf(each.voterId()).equals(site)
                        && each.isReachable()
                        && group.sites.lagMs(each) <= SpareVerdict.MAX_LAG_MS)
            .toList();
    if (inSync.size() <= sites().nodesOf(site).size() / 2) {
      return "TRYAGAIN No majority of the site " + site + " is online and in sync";
    }
    if (inSync.stream().allMatch(each -> each.priority() == 0)) {
      return "ERR The nodes of the site " + site + " have replica-priority 0";
    }
    String clock = site.equals(sites().active()) ? "" : wrongClock(site);
    return clock.isEmpty() ? null : "ERR " + clock;
  }

  /** Empty if the clocks of that site agree with the group's time. */
  private String wrongClock(String site) {
    return group.clocks.offsetsMs().entrySet().stream()
        .filter(
            each ->
                sites().siteAt(each.getKey().toString()).equals(site)
                    && Math.abs(each.getValue()) > MAX_CLOCK_OFFSET_MS)
        .map(
            each ->
                String.format(
                    Locale.ROOT,
                    "The clock of %s is %.1f s off the group's time, and TTLs follow the active"
                        + " site's clocks",
                    each.getKey(),
                    Math.abs(each.getValue()) / 1000.0))
        .findFirst()
        .orElse("");
  }

  /** For heartbeats: the number of the planned switch that this node asks for, or 0. */
  long requested() {
    for (Order each : orders) {
      if (!each.force && each.number == sites().switches() + 1) {
        return each.number;
      }
    }
    return 0;
  }

  /** Runs on each step of the group. */
  void step() {
    Consensus consensus = group.consensus();
    if (sites().exist()
        && consensus.isViewFinal()
        && !group.replication.handOver.isActive()
        && (requested() != 0 || group.roster.any(this::requests))) {
      group.controls().wantSite(sites().otherThan(sites().wanted()));
    }
    if (orders.isEmpty()) {
      return;
    }
    orders.removeIf(this::ends);
    if (group.primary() == null && orders.stream().anyMatch(Order::force)) {
      consensus.promotion.order();
    } else {
      consensus.promotion.cancel();
    }
  }

  private boolean requests(Peer peer) {
    return peer.isMember()
        && peer.heartbeat().requestedSwitch() == sites().switches() + 1
        && peer.status().position().epoch() == group.consensus().view().epoch();
  }

  private boolean ends(Order order) {
    String outcome = order.force ? outcomeOfForced(order) : outcomeOfPlanned(order);
    if (outcome != null) {
      finish(order.outcome, outcome);
    }
    return outcome != null;
  }

  private String outcomeOfPlanned(Order order) {
    if (isActive(order.site)) {
      return "OK";
    }
    boolean begun = sites().wanted().equals(order.site);
    if (!begun && order.number != sites().switches() + 1) {
      return "ERR Another change of the sites has superseded this switch";
    }
    if (group.nowMs() < order.untilMs) {
      return null;
    }
    return begun
        ? "TRYAGAIN The switch has not finished yet. It goes on until it does, or until you switch"
            + " back"
        : "TRYAGAIN No primary has confirmed the switch";
  }

  private String outcomeOfForced(Order order) {
    Consensus consensus = group.consensus();
    if (consensus.isServing() && sites().switches() >= order.number && isActive(order.site)) {
      String report = order.site + " is active" + recency() + order.warning;
      group.log().warning("The site " + report + ".");
      return "OK " + report;
    }
    if (group.primary() != null && (consensus.leadership() == null || consensus.isViewFinal())) {
      return "ERR The group has a primary again, " + group.primary();
    }
    return group.nowMs() < order.untilMs || consensus.isCatchingUp()
        ? null
        : "TRYAGAIN This site does not serve yet (" + group.waitingFor() + "). Repeat the command";
  }

  private String recency() {
    Leadership leadership = group.consensus().leadership();
    LogPosition inherited =
        new LogPosition(leadership.inheritedEpoch(), leadership.inheritedOffset());
    LogTimeline.Sample sample = group.sites.timeline.latestWithin(inherited);
    if (sample == null || sample.position().epoch() != inherited.epoch()) {
      return "; the age of its data is unknown, because this process was never in sync with the"
          + " last primary";
    }
    long ageMs = group.nowMs() - sample.atMs();
    return String.format(
        Locale.ROOT,
        " and has every write acknowledged before %s (%.1f s ago)",
        Instant.ofEpochMilli(group.env.clock().wallMs() - ageMs),
        ageMs / 1000.0);
  }

  private Sites sites() {
    return group.sites.stored();
  }
}
