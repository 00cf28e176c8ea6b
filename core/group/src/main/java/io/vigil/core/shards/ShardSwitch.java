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
import io.vigil.core.shards.SwitchRounds.Phase;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * CONSISTENCY SWITCH for all shards. A planned switch first asks each of them, then moves all at
 * once, and moves them back if one fails. FORCE begins with this shard, and is never taken back. If
 * this node fails midway, {@link SwitchRollback} moves the shards back.
 */
record ShardSwitch(Shards node) implements SiteSwitch.Runner {
  private static final String CHECK = "CAN-SWITCH";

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
      new Round(new SwitchRounds(site, new ArrayList<>()), Phase.CHECK, site, outcome)
          .start(own -> node.group.siteSwitch().check(site, own));
    }
  }

  private void forceOthers(String site, SwitchOutcome own, Consumer<SwitchOutcome> outcome) {
    if (own.hasFailed()) {
      outcome.accept(own);
      return;
    }
    new Round(new SwitchRounds(site, new ArrayList<>()), Phase.FORCE, site, outcome)
        .start(here -> here.accept(own));
  }

  /** Does nothing if this shard has been switched or forced since it reported that number. */
  void goBack(long switches, String site) {
    if (sites().switches() == switches) {
      runHere(
          site,
          false,
          outcome -> node.logger.notice("Going back to the site " + site + ": " + outcome.text()));
    }
  }

  /** After a disaster there are no primaries to carry the order. */
  private Message message(Phase phase, String site) {
    if (phase == Phase.CHECK) {
      return new Message(List.of(CHECK, site), site, true, CHECK_MS, ShardSwitch::readCheck);
    }
    boolean force = phase == Phase.FORCE;
    List<String> words = List.of("SWITCH", node.own.groupId(), site, force ? "FORCE" : "-");
    return new Message(words, site, !force, SWITCH_MS, SwitchOutcome::of);
  }

  private static SwitchOutcome readCheck(Reply reply) {
    String[] words = (reply instanceof Reply.Bulk bulk ? bulk.text() : "").split(" ", 2);
    for (SwitchOutcome.Kind kind : SwitchOutcome.Kind.values()) {
      if (words.length == 2 && kind.name().equals(words[0])) {
        return new SwitchOutcome(kind, words[1]);
      }
    }
    return SwitchOutcome.of(reply);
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
      runHere(site, false, outcome -> node.logger.notice(step + ": " + outcome.text()));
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

  /** One step on all shards at once. */
  private final class Round {
    private final SwitchRounds rounds;
    private final Phase phase;
    private final Message message;
    private final Consumer<SwitchOutcome> then;
    private final Set<String> called = new HashSet<>();
    private final Set<String> replied = new HashSet<>();
    private long mapVersion;

    Round(SwitchRounds rounds, Phase phase, String site, Consumer<SwitchOutcome> then) {
      this.rounds = rounds;
      this.phase = phase;
      this.message = message(phase, site);
      this.then = then;
    }

    /** {@code here} takes the step in this node's shard. */
    void start(Consumer<Consumer<SwitchOutcome>> here) {
      called.add(OWN);
      if (hasOthers()) {
        include(knownMap());
        include(node.map());
      }
      Consumer<SwitchOutcome> own = outcome -> ended(OWN, "this shard", outcome);
      if (rounds.concerns(phase, OWN)) {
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
        if (rounds.concerns(phase, shard.id()) && called.add(shard.id())) {
          Consumer<SwitchOutcome> its = outcome -> ended(shard.id(), shard.name(), outcome);
          new ShardCall(node, shard, message, this::include, its).start();
        }
      }
    }

    private void ended(String id, String shard, SwitchOutcome outcome) {
      if (replied.add(id)) {
        rounds.results().add(new SwitchRounds.Result(phase, id, shard, outcome));
        if (replied.size() == called.size()) {
          goOn();
        }
      }
    }

    private void goOn() {
      switch (rounds.after(phase)) {
        case SwitchRounds.End end -> then.accept(end.outcome());
        case Phase next -> {
          String site = next == Phase.GO_BACK ? sites().otherThan(rounds.site()) : rounds.site();
          new Round(rounds, next, site, then).start(own -> runHere(site, false, own));
        }
      }
    }
  }
}
