package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.Sites;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.group.SiteSwitch;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Passes CONSISTENCY SWITCH on to every shard, once it has succeeded in this one. After a disaster
 * there are no primaries to carry it, so it goes to any node of the wanted site.
 */
record ShardSwitch(Shards node) implements SiteSwitch.Runner {
  private static final String ALREADY_ACTIVE = "OK already active";
  private static final long FIND_MS = 3_000;

  /** Longer than a shard waits for its own switch. */
  private static final long REPLY_MS = 40_000;

  @Override
  public void run(String site, boolean force, Consumer<String> outcome) {
    if (!hasOthers()) {
      node.group.siteSwitch().run(site, force, outcome);
      return;
    }
    runHere(
        site,
        force,
        own -> {
          if (SiteSwitch.isSuccess(own)) {
            new Round(site, force, outcome).start(own);
          } else {
            outcome.accept(own);
          }
        });
  }

  /** The command may be repeated for the sake of other shards. */
  private void runHere(String site, boolean force, Consumer<String> outcome) {
    if (node.group.siteSwitch().isActive(site)) {
      node.env.timers().schedule(0, () -> outcome.accept(ALREADY_ACTIVE));
    } else {
      node.group.siteSwitch().run(site, force, outcome);
    }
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
    Sites sites = node.own.consensus().view().sites();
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
      runHere(site, false, outcome -> node.env.log().notice(step + ": " + outcome));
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
    if (words.length != 4 || !words[0].equals("SWITCH")) {
      return false;
    }
    // The standby of a shard that had just joined may have no map.
    if (node.group.isLoading() || (node.map() != null && node.map().find(words[1]) == null)) {
      throw new CommandError(
          "ERR It does not know the sender's shard. Send the command to one of its own nodes");
    }
    in.session().markGroupPeer(); // The link must outlast this node's promotion.
    runHere(words[2], words[3].equals("FORCE"), SiteSwitch.replyTo(in));
    return true;
  }

  /** One command's calls to the other shards. */
  private final class Round {
    private final String site;
    private final boolean force;
    private final Consumer<String> outcome;
    private final Set<String> called = new HashSet<>();
    private final Map<String, String> results = new LinkedHashMap<>();
    private long mapVersion;
    private int pending = 1;

    Round(String site, boolean force, Consumer<String> outcome) {
      this.site = site;
      this.force = force;
      this.outcome = outcome;
    }

    void start(String own) {
      if (hasOthers()) {
        include(knownMap());
        include(node.map());
      }
      ended("this shard", own);
    }

    /** Another standby may know a shard that joined after this one's last contact. */
    void include(ShardMap map) {
      if (map == null || map.version() <= mapVersion) {
        return;
      }
      mapVersion = map.version();
      for (Shard shard : othersIn(map)) {
        if (called.add(shard.id())) {
          pending++;
          new Call(this, shard).start();
        }
      }
    }

    void ended(String shard, String result) {
      results.put(shard, result);
      if (--pending > 0) {
        return;
      }
      String each =
          results.entrySet().stream()
              .map(entry -> "[" + entry.getKey() + "] " + entry.getValue())
              .collect(Collectors.joining(" "));
      if (results.values().stream().allMatch(SiteSwitch::isSuccess)) {
        outcome.accept(force ? "OK " + each : "OK");
      } else {
        outcome.accept("ERR Not every shard has switched, so repeat the command: " + each);
      }
    }
  }

  /**
   * Asks all nodes of a shard for their site, and gives the order to the first in the wanted one.
   */
  private final class Call {
    private final Round round;
    private final Shard shard;
    private final List<RespLink> links = new ArrayList<>();
    private RespLink chosen;
    private Timer timer;

    Call(Round round, Shard shard) {
      this.round = round;
      this.shard = shard;
    }

    void start() {
      timer =
          node.env
              .timers()
              .schedule(
                  FIND_MS,
                  () ->
                      end(
                          "ERR No node of that site replies. If it has none left, use SHARDS"
                              + " ACCEPT-LOSS"));
      shard.nodes().forEach(address -> links.add(new Probe(address).link));
    }

    private void order(RespLink link) {
      chosen = link;
      timer.cancel();
      timer = node.env.timers().schedule(REPLY_MS, () -> end("TRYAGAIN It has not replied yet"));
      link.send(
          reply -> end(reply instanceof Reply.Failure error ? error.text() : reply.asText()),
          node.own.request(
              List.of("SWITCH", node.own.groupId(), round.site, round.force ? "FORCE" : "-")));
    }

    private void end(String result) {
      timer.cancel();
      links.forEach(RespLink::close);
      round.ended(shard.name(), result);
    }

    private final class Probe implements RespLink.Events {
      final RespLink link;

      Probe(Address address) {
        link = node.log.connect(address, LinkPolicy.timeout(FIND_MS), this);
      }

      @Override
      public void opened() {
        link.send(this::replied, node.own.request(List.of("SITE")));
      }

      private void replied(Reply reply) {
        String expected = shard.id() + " " + round.site + " ";
        if (reply instanceof Reply.Bulk bulk && bulk.text().startsWith(expected)) {
          round.include(ShardMap.parse(bulk.text().substring(expected.length())));
          if (chosen == null) {
            order(link);
          }
        }
      }

      @Override
      public void closed(String reason) {
        if (link == chosen) {
          end("TRYAGAIN The link to it has closed");
        }
      }
    }
  }
}
