package io.vigil.core.shards;

import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.Sites;
import io.vigil.core.group.SiteSwitch;
import io.vigil.core.group.SwitchOutcome;
import io.vigil.core.resp.Reply;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.shards.ShardCall.Message;
import io.vigil.core.spec.CommandError;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * CONSISTENCY SWITCH for all shards. A planned switch first asks each of them, then moves all at
 * once, and moves them back if one fails. FORCE begins with this shard, and is never taken back. If
 * this node fails midway, {@link SwitchRollback} moves the shards back.
 */
record ShardSwitch(Shards node) implements SiteSwitch.Runner {
  private static final String CHECK = "CAN-SWITCH";

  /** The reply of that release to FORCE on a site that serves. */
  private static final String IGNORED_BY_0_5_0 = "OK already active";

  /** Stands for this node's shard among the ids. */
  private static final String OWN = "";

  // Longer than a shard waits for its own check, and for its own switch.
  private static final long CHECK_MS = 8_000;
  private static final long SWITCH_MS = 40_000;

  @Override
  public void run(String site, boolean force, Consumer<SwitchOutcome> outcome) {
    boolean known = sites().has(site) || (force && node.group.siteSwitch().mayOverrule(site));
    if (!hasOthers() || !known) {
      node.group.siteSwitch().run(site, force, outcome);
    } else if (force) {
      runHere(site, true, own -> forceOthers(site, own, outcome));
    } else {
      Message question =
          new Message(List.of(CHECK, site), site, true, CHECK_MS, ShardSwitch::readCheck);
      new Round(question, any -> true, checks -> switchAll(site, checks, outcome))
          .start(own -> node.group.siteSwitch().check(site, own));
    }
  }

  private void forceOthers(String site, SwitchOutcome own, Consumer<SwitchOutcome> outcome) {
    if (own.hasFailed()) {
      outcome.accept(own);
      return;
    }
    Consumer<Round> report =
        round ->
            outcome.accept(
                round.hasFailed()
                    ? incomplete(round)
                    : SwitchOutcome.succeeded(round.describe(any -> true)));
    new Round(order(site, true), any -> true, report).start(here -> here.accept(own));
  }

  private void switchAll(String site, Round checks, Consumer<SwitchOutcome> outcome) {
    if (checks.hasFailed()) {
      outcome.accept(SwitchOutcome.failed("ERR No shard has switched: " + checks.failures()));
      return;
    }
    move(
        site,
        checks,
        moves -> {
          if (moves.hasFailed()) {
            move(sites().otherThan(site), checks, back -> outcome.accept(undone(moves, back)));
          } else {
            confirm(site, checks, outcome);
          }
        });
  }

  /** Repeats the order, since a rollback may have taken a shard that was waiting for the others. */
  private void confirm(String site, Round checks, Consumer<SwitchOutcome> outcome) {
    SwitchOutcome done =
        checks.any(SwitchOutcome::isUnconfirmed)
            ? SwitchOutcome.unconfirmed(site)
            : SwitchOutcome.OK;
    Consumer<Round> report = round -> outcome.accept(round.hasFailed() ? incomplete(round) : done);
    new Round(order(site, false), any -> true, report).start(own -> runHere(site, false, own));
  }

  /** Does nothing if this shard has been switched or forced since it reported that number. */
  void goBack(long switches, String site) {
    if (sites().switches() == switches) {
      runHere(
          site,
          false,
          outcome ->
              node.env.log().notice("Going back to the site " + site + ": " + outcome.text()));
    }
  }

  /** Leaves alone the shards that {@code checks} found in the wanted site already. */
  private void move(String site, Round checks, Consumer<Round> then) {
    new Round(order(site, false), id -> !checks.wasNeedless(id), then)
        .start(own -> runHere(site, false, own));
  }

  private static SwitchOutcome undone(Round moves, Round back) {
    return back.hasFailed()
        ? SwitchOutcome.failed(
            "ERR Not every shard has switched: "
                + moves.failures()
                + ". Nor has every shard gone back yet. Check the status, or repeat the command: "
                + back.failures())
        : SwitchOutcome.failed(
            "ERR The switch has failed, and the shards have gone back: " + moves.failures());
  }

  private static SwitchOutcome incomplete(Round round) {
    return SwitchOutcome.failed(
        "ERR Not every shard has switched, so repeat the command: " + round.describe(any -> true));
  }

  /** After a disaster there are no primaries to carry the order. */
  private Message order(String site, boolean force) {
    List<String> words = List.of("SWITCH", node.own.groupId(), site, force ? "FORCE" : "-");
    return new Message(
        words, site, !force, SWITCH_MS, force ? ShardSwitch::readForced : SwitchOutcome::of);
  }

  static SwitchOutcome readForced(Reply reply) {
    SwitchOutcome outcome = SwitchOutcome.of(reply);
    return outcome.text().equals(IGNORED_BY_0_5_0)
        ? SwitchOutcome.failed(
            "ERR It serves in that site, but release 0.5.0 cannot overrule the other one. If that"
                + " was promoted later, keep the link down, upgrade this shard and repeat the"
                + " command. Otherwise this shard needs nothing")
        : outcome;
  }

  /** Release 0.5.0 does not know the question, and decides when it gets the order. */
  private static SwitchOutcome readCheck(Reply reply) {
    String[] words = (reply instanceof Reply.Bulk bulk ? bulk.text() : "").split(" ", 2);
    for (SwitchOutcome.Kind kind : SwitchOutcome.Kind.values()) {
      if (words.length == 2 && kind.name().equals(words[0])) {
        return new SwitchOutcome(kind, words[1]);
      }
    }
    return SwitchOutcome.OK;
  }

  /** The command may be repeated for the sake of other shards. */
  private void runHere(String site, boolean force, Consumer<SwitchOutcome> outcome) {
    SiteSwitch own = node.group.siteSwitch();
    if (own.isActive(site) && !(force && own.mayOverrule(site))) {
      SwitchOutcome active =
          force
              ? SwitchOutcome.succeeded("already active, and left as it is")
              : SwitchOutcome.ALREADY_ACTIVE;
      node.env.timers().schedule(0, () -> outcome.accept(active));
    } else {
      own.run(site, force, outcome);
    }
  }

  private Sites sites() {
    return node.own.consensus().view().sites();
  }

  private boolean hasOthers() {
    return node.map() != null
        && !node.isDisplaced()
        && !node.joining.hasLeft()
        && !othersIn(knownMap()).isEmpty();
  }

  private ShardMap knownMap() {
    return Objects.requireNonNullElse(node.directory.map(), node.map());
  }

  private List<Shard> othersIn(ShardMap map) {
    return map.shards().stream()
        .filter(each -> each.located() && !each.id().equals(node.own.groupId()))
        .toList();
  }

  /** Before a move to this shard. A new shard first switches to the source's active site. */
  void requireSitesOf(MoveFacts source) {
    if (source.sites().isEmpty()) {
      return;
    }
    Sites sites = sites();
    if (!source.sites().equals(sites.names())) {
      throw new CommandError(
          "ERR The keys would lose their standby. Give this shard nodes in the sites "
              + source.sites());
    }
    String site = source.activeSite();
    if (node.own.ledger().owned().isEmpty()
        && sites.switches() == 0
        && !sites.wanted().equals(site)) {
      String step = "This new shard first switches to the site " + site;
      runHere(site, false, outcome -> node.env.log().notice(step + ": " + outcome.text()));
      throw new CommandError("ERR " + step);
    }
  }

  /** False if the message is another of the {@link Orders}. */
  boolean receive(Invocation in) {
    String[] words = in.arguments().text(2, Byte.MAX_VALUE).split(" ", -1);
    if (in.is(2, "SITE")) {
      String map = node.map() == null ? "-" : node.map().encode();
      in.reply().bulk(node.own.groupId() + " " + node.group.sites().own() + " " + map);
      return true;
    }
    if (words.length == 2 && words[0].equals(CHECK)) {
      Deferred reply = in.defer();
      node.group
          .siteSwitch()
          .check(
              words[1],
              checked ->
                  reply.complete(out -> out.bulk(checked.kind().name() + " " + checked.text())));
      return true;
    }
    if (words.length != 4 || !words[0].equals("SWITCH")) {
      return false;
    }
    // The standby of a shard that had just joined may have no map.
    if (node.group.isLoading() || (node.map() != null && node.map().find(words[1]) == null)) {
      throw new CommandError(
          "ERR It does not know the sender's shard. Send the command to one of its own nodes");
    }
    in.session().markGroupPeer(); // The link must outlast this node's change of role.
    runHere(words[2], words[3].equals("FORCE"), SwitchOutcome.replyTo(in));
    return true;
  }

  private record Result(String shard, SwitchOutcome outcome) {}

  /** One step on all shards at once. */
  private final class Round {
    private final Message message;
    private final Predicate<String> concerns;
    private final Consumer<Round> then;
    private final Set<String> called = new HashSet<>();
    private final Map<String, Result> resultsById = new LinkedHashMap<>();
    private long mapVersion;

    Round(Message message, Predicate<String> concerns, Consumer<Round> then) {
      this.message = message;
      this.concerns = concerns;
      this.then = then;
    }

    /** {@code here} takes the step in this node's shard. */
    void start(Consumer<Consumer<SwitchOutcome>> here) {
      called.add(OWN);
      if (hasOthers()) {
        include(knownMap());
        include(node.map());
      }
      Consumer<SwitchOutcome> own = outcome -> ended(OWN, new Result("this shard", outcome));
      if (concerns.test(OWN)) {
        here.accept(own);
      } else {
        own.accept(SwitchOutcome.ALREADY_ACTIVE);
      }
    }

    /** Another standby may know a shard that joined after this one's last contact. */
    private void include(ShardMap map) {
      if (map == null || map.version() <= mapVersion) {
        return;
      }
      mapVersion = map.version();
      for (Shard shard : othersIn(map)) {
        if (concerns.test(shard.id()) && called.add(shard.id())) {
          Consumer<SwitchOutcome> its =
              outcome -> ended(shard.id(), new Result(shard.name(), outcome));
          new ShardCall(node, shard, message, this::include, its).start();
        }
      }
    }

    private void ended(String id, Result result) {
      if (resultsById.putIfAbsent(id, result) == null && resultsById.size() == called.size()) {
        then.accept(this);
      }
    }

    boolean hasFailed() {
      return any(SwitchOutcome::hasFailed);
    }

    boolean any(Predicate<SwitchOutcome> which) {
      return resultsById.values().stream().map(Result::outcome).anyMatch(which);
    }

    boolean wasNeedless(String id) {
      return resultsById.containsKey(id) && resultsById.get(id).outcome.wasNeedless();
    }

    String failures() {
      return describe(SwitchOutcome::hasFailed);
    }

    String describe(Predicate<SwitchOutcome> which) {
      return resultsById.values().stream()
          .filter(each -> which.test(each.outcome))
          .map(each -> "[" + each.shard + "] " + each.outcome.text())
          .collect(Collectors.joining(" "));
    }
  }
}
