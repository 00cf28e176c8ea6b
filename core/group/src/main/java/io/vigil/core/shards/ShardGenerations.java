package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.base.Generations;
import io.vigil.core.base.Numbers;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.role.Voters;
import io.vigil.core.router.KnownShard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps each shard's latest forced promotion in the shared state. While the promoted nodes are
 * down, the other shards thus refuse the primary that these have replaced, and tell it to stop.
 * Only polls count as evidence, since the reports that routers watch are not authenticated.
 */
final class ShardGenerations {
  private static final String ORDER = "FORCED";
  private static final String NOTE = "forced-";
  private static final long REPEAT_MS = 3_000;

  private final Shards node;
  private final List<RespLink> links = new ArrayList<>();
  private long toldMs = Long.MIN_VALUE / 2;

  ShardGenerations(Shards node) {
    this.node = node;
  }

  /** On the first group's primary. */
  void record(ShardReport report) {
    if (Generations.separate(epochOf(report.id()), report.epoch())) {
      node.entries.note(NOTE + report.id(), Long.toString(report.epoch()));
    }
  }

  boolean overrule(String id, long epoch) {
    return Generations.separate(epoch, epochOf(id));
  }

  /** For proxies, which store nothing. */
  Map<String, Long> promotions() {
    Map<String, Long> epochs = new TreeMap<>();
    for (KnownShard shard : node.directory.shards()) {
      long epoch = epochOf(shard.id());
      if (epoch > 0) {
        epochs.put(shard.id(), epoch);
      }
    }
    return epochs;
  }

  private long epochOf(String id) {
    return node.notedNumber(NOTE + id);
  }

  void step() {
    boolean due = node.nowMs() - toldMs >= REPEAT_MS;
    if (due) {
      links.forEach(RespLink::close);
      links.clear();
    }
    for (KnownShard shard : node.directory.shards()) {
      long epoch = epochOf(shard.id());
      if (epoch > 0) {
        shard.observe(epoch);
        if (due) {
          shard.overruledPrimaries().forEach(address -> tell(address, shard.id(), epoch));
        }
      }
    }
  }

  private void tell(Address address, String id, long epoch) {
    toldMs = node.nowMs();
    links.add(new Notice(address, List.of(ORDER, id, Long.toString(epoch))).link);
  }

  /** False if the message is another of the {@link Orders}. */
  boolean receive(String message) {
    String[] words = message.split(" ", -1);
    if (words.length != 3 || !words[0].equals(ORDER)) {
      return false;
    }
    if (words[1].equals(node.own.groupId())) {
      long epoch = Numbers.parseLong(words[2]).orElse(0);
      node.env.timers().schedule(0, () -> new Voters(node.replication).heardOfEpoch(epoch));
    }
    return true;
  }

  /** Its outcome does not matter, because it is repeated for as long as that node leads. */
  private final class Notice implements RespLink.Events {
    final RespLink link;
    private final List<String> words;

    Notice(Address address, List<String> words) {
      this.words = words;
      link = node.log.connect(address, LinkPolicy.timeout(REPEAT_MS), this);
    }

    @Override
    public void opened() {
      link.send(reply -> link.close(), node.own.request(words));
    }

    @Override
    public void closed(String reason) {}
  }
}
