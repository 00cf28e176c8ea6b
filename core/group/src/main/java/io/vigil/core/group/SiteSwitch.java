package io.vigil.core.group;

import static io.vigil.core.group.SwitchOutcome.failed;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.SitePromotion;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.View;
import io.vigil.core.env.Env;
import io.vigil.core.group.SwitchState.Progress;
import io.vigil.core.group.health.SwitchVerdict;
import io.vigil.core.role.Replication;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * CONSISTENCY SWITCH on the node that receives it. That node asks the primary's {@link
 * SwitchDriver} in its heartbeats, so the request outlasts a failover.
 */
public final class SiteSwitch {
  private static final long TIMEOUT_MS = 30_000;

  /** Carries out the command. */
  public interface Runner {
    /** {@code outcome} is called later. */
    void run(String site, boolean force, Consumer<SwitchOutcome> outcome);
  }

  /** What this node knows of its primary, or of the search for one. */
  record Election(Supplier<Address> primary, BooleanSupplier contested, Supplier<String> awaited) {}

  private enum Kind {
    /** Only finds out whether a planned switch may begin. */
    CHECK,
    PLANNED,
    /** FORCE on a site without a primary. */
    PROMOTE,
    /** FORCE on a site that serves. */
    OVERRULE
  }

  /** A command that waits; {@code before} is the view in which it was given. */
  private record Order(
      Kind kind,
      String site,
      View before,
      long givenMs,
      String warning,
      Consumer<SwitchOutcome> outcome) {
    /** The {@link Sites#switches} that it asks for. */
    long number() {
      boolean begun = kind == Kind.PLANNED && before.sites().wanted().equals(site);
      return before.sites().switches() + (begun ? 0 : 1);
    }
  }

  private final Env env;
  private final Replication node;
  private final GroupSites sites;
  private final Election election;
  private final List<Order> orders = new ArrayList<>();
  private Runner runner = this::run;

  SiteSwitch(Env env, Replication node, GroupSites sites, Election election) {
    this.env = env;
    this.node = node;
    this.sites = sites;
    this.election = election;
  }

  /** Replaces {@link #run} for clients, whose command concerns all shards. */
  public void bind(Runner value) {
    runner = value;
  }

  void command(Invocation in, String site, boolean force) {
    runner.run(site, force, SwitchOutcome.replyTo(in));
  }

  /** The {@link Runner} for this group alone. */
  public void run(String site, boolean force, Consumer<SwitchOutcome> outcome) {
    if (force) {
      force(site, outcome);
      return;
    }
    check(
        site,
        checked -> {
          if (checked.hasFailed() || checked.isUnconfirmed()) {
            outcome.accept(checked);
          } else {
            add(Kind.PLANNED, site, "", outcome);
          }
        });
  }

  /** Tells whether this group would begin a planned switch, and changes nothing. */
  public void check(String site, Consumer<SwitchOutcome> outcome) {
    if (stored().has(site)) {
      add(Kind.CHECK, site, "", outcome);
    } else {
      finish(outcome, failed(unknownSite()));
    }
  }

  private void force(String site, Consumer<SwitchOutcome> outcome) {
    if (mayOverrule(site)) {
      env.log().warning("By operator request, the site " + site + " overrules the other one.");
      add(Kind.OVERRULE, site, "", outcome);
      return;
    }
    String error = objectionToPromotion(site);
    if (error != null) {
      finish(outcome, failed(error));
      return;
    }
    env.log()
        .warning(
            "By operator request, the site "
                + site
                + " takes over. Writes that it lacks are lost.");
    add(Kind.PROMOTE, site, warnings(site), outcome);
  }

  private void add(Kind kind, String site, String warning, Consumer<SwitchOutcome> outcome) {
    orders.add(new Order(kind, site, view(), env.clock().monotonicMs(), warning, outcome));
    node.consensus().stepSoon();
  }

  /** What a forced switch adds to its report. */
  private String warnings(String site) {
    SwitchVerdict verdict = sites.verdict(site);
    String overruled =
        node.consensus().promotion.overrulesOtherSite()
            ? ", except that it gives up the writes of "
                + stored().otherThan(site)
                + " since that site was promoted"
            : "";
    return overruled + (verdict.wrongClock() == null ? "" : ". " + verdict.clockWarning());
  }

  private void finish(Consumer<SwitchOutcome> outcome, SwitchOutcome result) {
    env.timers().schedule(0, () -> outcome.accept(result));
  }

  private SwitchState state() {
    boolean settled =
        node.consensus().isViewFinal()
            || (election.primary.get() != null && node.consensus().handshakes().isVoting());
    return new SwitchState(
        view(), election.primary.get(), settled, sites.standby(), sites::replies);
  }

  /** True if only that site votes, and this node is or follows its primary. */
  public boolean isActive(String site) {
    return state().isActive(site);
  }

  /** True if this node's site is that one and serves, while a standby may have been promoted. */
  public boolean mayOverrule(String site) {
    return !site.isEmpty() && site.equals(sites.own()) && state().mayOverrule(site);
  }

  private String unknownSite() {
    return stored().exist()
        ? "ERR No such site. The group has " + sites.active() + " and " + sites.standby()
        : "ERR This node knows of no standby site. That needs vigil-group-site on every node,"
            + " with two names in all";
  }

  private String objectionToPromotion(String site) {
    if (!stored().has(site)) {
      return unknownSite();
    }
    if (election.primary.get() != null) {
      boolean planned = !stored().active().equals(site) && sites.verdict(site).canSwitch();
      return "ERR This node still hears a primary, "
          + election.primary.get()
          + (planned ? ". Switch without FORCE" : "");
    }
    if (!site.equals(sites.own())) {
      return "ERR Send FORCE to a node of the site " + site;
    }
    return node.consensus().promotion.objection().map(Objection::text).orElse(null);
  }

  /** For heartbeats: the number of the planned switch that this node asks for, or 0. */
  long requested() {
    return asksFor(Kind.PLANNED) ? stored().switches() + 1 : 0;
  }

  boolean asksToOverrule() {
    return asksFor(Kind.OVERRULE);
  }

  private boolean asksFor(Kind kind) {
    for (Order each : orders) {
      if (each.kind == kind && each.number() == stored().switches() + 1) {
        return true;
      }
    }
    return false;
  }

  /** Runs on each step of the group. */
  void step() {
    orders.removeIf(this::ends);
    SitePromotion promotion = node.consensus().promotion;
    if (election.primary.get() == null && orders.stream().anyMatch(this::needsPromotion)) {
      promotion.order();
    } else if (!promotion.isRenewing()) {
      promotion.cancel();
    }
  }

  /**
   * If the primary fails after it has announced a new generation, no ordinary election can follow.
   */
  private boolean needsPromotion(Order order) {
    return order.kind == Kind.PROMOTE
        || (order.kind == Kind.OVERRULE
            && node.consensus().promotion.isUnfinished()
            && !election.contested.getAsBoolean());
  }

  private boolean ends(Order order) {
    Progress progress = progressOf(order);
    if (progress == Progress.WAITS) {
      return false;
    }
    finish(
        order.outcome,
        switch (order.kind) {
          case CHECK -> outcomeOfCheck(order.site, progress);
          case PLANNED -> outcomeOfPlanned(order.site, progress);
          case PROMOTE -> outcomeOfPromotion(order, progress);
          case OVERRULE -> outcomeOfOverruling(order.site, progress);
        });
    return true;
  }

  private Progress progressOf(Order order) {
    long limitMs = order.kind == Kind.CHECK ? SwitchDriver.GRACE_MS : TIMEOUT_MS;
    boolean late = env.clock().monotonicMs() - order.givenMs >= limitMs;
    Consensus consensus = node.consensus();
    SwitchState state = state();
    return switch (order.kind) {
      case CHECK -> {
        SwitchVerdict verdict = sites.verdict(order.site);
        yield state.ofCheck(order.site, verdict.canSwitch(), verdict.isMisconfigured(), late);
      }
      case PLANNED -> state.ofPlanned(order.site, order.number(), late);
      case PROMOTE ->
          state.ofPromotion(
              order.site,
              order.number(),
              consensus.leadership() != null,
              late && !consensus.isCatchingUp());
      case OVERRULE -> state.ofOverruling(order.site, order.before, late);
    };
  }

  private SwitchOutcome outcomeOfCheck(String site, Progress progress) {
    return switch (progress) {
      case DONE -> SwitchOutcome.OK;
      case NEEDLESS -> SwitchOutcome.ALREADY_ACTIVE;
      case UNCONFIRMED -> SwitchOutcome.unconfirmed(site);
      case IMPOSSIBLE -> failed("ERR " + sites.verdict(site).obstacle());
      default -> failed("TRYAGAIN " + sites.verdict(site).obstacle());
    };
  }

  private SwitchOutcome outcomeOfPlanned(String site, Progress progress) {
    return switch (progress) {
      case DONE -> SwitchOutcome.OK;
      case SUPERSEDED -> failed("ERR The switch was given up or superseded" + obstacle(site));
      default ->
          failed(
              stored().wanted().equals(site)
                  ? "TRYAGAIN The switch has not finished yet. It finishes or goes back once a"
                      + " majority of the voters can commit"
                  : "TRYAGAIN No primary has confirmed the switch" + obstacle(site));
    };
  }

  private SwitchOutcome outcomeOfPromotion(Order order, Progress progress) {
    if (progress == Progress.DONE) {
      Invariant.check(node.consensus().isServing(), "a promoted site does not serve");
      String report = order.site + " is active" + recency() + order.warning;
      env.log().warning("The site " + report + ".");
      return SwitchOutcome.succeeded(report);
    }
    return failed(
        progress == Progress.SUPERSEDED
            ? "ERR The group has a primary again, " + election.primary.get()
            : "TRYAGAIN This site does not serve yet ("
                + election.awaited.get()
                + "). Repeat the command");
  }

  private SwitchOutcome outcomeOfOverruling(String site, Progress progress) {
    return switch (progress) {
      case DONE ->
          SwitchOutcome.succeeded(
              site
                  + " stays active, in epoch "
                  + view().epoch()
                  + ". Before the sites meet, stop the other one if its vigil_epoch is higher,"
                  + " or if it has removed this site");
      case SUPERSEDED ->
          failed("ERR The site " + stored().otherThan(site) + " has taken over meanwhile");
      default -> failed("TRYAGAIN No primary has confirmed it. Repeat the command");
    };
  }

  private String obstacle(String site) {
    SwitchVerdict verdict = sites.verdict(site);
    return verdict.canSwitch() ? "" : ". " + verdict.obstacle();
  }

  private View view() {
    return node.consensus().view();
  }

  private String recency() {
    Leadership leadership = node.consensus().leadership();
    LogPosition inherited =
        new LogPosition(leadership.inheritedEpoch(), leadership.inheritedOffset());
    LogTimeline.Sample sample = sites.timeline.latestWithin(inherited);
    if (sample == null || sample.position().epoch() != inherited.epoch()) {
      return "; the age of its data is unknown, because this process was never in sync with the"
          + " last primary";
    }
    long ageMs = env.clock().monotonicMs() - sample.atMs();
    return String.format(
        Locale.ROOT,
        " and has every write acknowledged before %s (%.1f s ago)",
        Instant.ofEpochMilli(env.clock().wallMs() - ageMs),
        ageMs / 1000.0);
  }

  private Sites stored() {
    return sites.stored();
  }
}
