package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.group.SwitchOutcome;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** One message of a {@link ShardSwitch} to one node of another shard. */
final class ShardCall {
  private static final long FIND_MS = 3_000;

  /**
   * What to send.
   *
   * @param site the first of its nodes that replies gets the message
   * @param prefersPrimary whether the shard's primary gets it instead, if one is known
   */
  record Message(
      List<String> words,
      String site,
      boolean prefersPrimary,
      long timeoutMs,
      Function<Reply, SwitchOutcome> reader) {}

  private final Shards node;
  private final Shard shard;
  private final Message message;
  private final Consumer<ShardMap> onMap;
  private final Consumer<SwitchOutcome> outcome;
  private final List<RespLink> links = new ArrayList<>();
  private Address primary;
  private RespLink chosen;
  private Timer timer;

  ShardCall(
      Shards node,
      Shard shard,
      Message message,
      Consumer<ShardMap> onMap,
      Consumer<SwitchOutcome> outcome) {
    this.node = node;
    this.shard = shard;
    this.message = message;
    this.onMap = onMap;
    this.outcome = outcome;
  }

  void start() {
    KnownShard known = node.directory.find(shard.id());
    primary = known != null && message.prefersPrimary ? known.primary() : null;
    failAfter(
        FIND_MS,
        primary == null
            ? "ERR No node of that site replies"
            : "TRYAGAIN Its primary does not reply");
    (primary == null ? shard.nodes() : List.of(primary))
        .forEach(address -> links.add(new Probe(address).link));
  }

  private void failAfter(long delayMs, String error) {
    timer = node.env.timers().schedule(delayMs, () -> end(SwitchOutcome.failed(error)));
  }

  private void send(RespLink link) {
    chosen = link;
    timer.cancel();
    failAfter(message.timeoutMs, "TRYAGAIN It has not replied yet");
    link.send(reply -> end(message.reader.apply(reply)), node.own.request(message.words));
  }

  private void end(SwitchOutcome result) {
    timer.cancel();
    links.forEach(RespLink::close);
    outcome.accept(result);
  }

  /** Asks one node for its shard, site and map. */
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
      String[] words = (reply instanceof Reply.Bulk bulk ? bulk.text() : "").split(" ", 3);
      if (words.length == 3
          && words[0].equals(shard.id())
          && (primary != null || words[1].equals(message.site))) {
        onMap.accept(ShardMap.parse(words[2]));
        if (chosen == null) {
          send(link);
        }
      }
    }

    @Override
    public void closed(String reason) {
      if (link == chosen) {
        end(SwitchOutcome.failed("TRYAGAIN The link to it has closed"));
      }
    }
  }
}
