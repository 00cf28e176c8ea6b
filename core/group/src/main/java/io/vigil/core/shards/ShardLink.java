package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.resp.Reply;
import io.vigil.core.router.KnownShard;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The first group's primary's link to one shard, which may be its own. It has one order in flight.
 */
final class ShardLink implements RespLink.Events {
  static final long POLL_MS = 500;
  private static final long RETRY_MS = 50;

  final String id;

  /** The latest; null before the first. */
  ShardReport report;

  /** When, by {@link Coordinator#clock}, the order left that {@link #report} answers. */
  long askedAt;

  /** The latest state that the shard is known to have; null if it has none of this primary's. */
  CopiedState copied;

  /** Why it does not reply; empty if it does. */
  String problem = "it has not replied yet";

  /** When the shard last replied, even with an error; at first, when this object was made. */
  long heardMs;

  /** When {@link #report} arrived. */
  long reportedMs;

  /** Of the ledger in {@link #report}; null until they have been asked for and have come. */
  SizeReport sizes;

  private final Coordinator coordinator;
  private final Shards node;
  private RespLink link;
  private Address dialed;
  private boolean awaiting;
  private boolean retries;

  // Of the latest request: its time by the coordinator's clock, and whether it is a poll.
  private long sentAt;
  private boolean polls;

  private long sentMs = Long.MIN_VALUE / 2;

  ShardLink(Coordinator coordinator, Shards node, String id) {
    this.coordinator = coordinator;
    this.node = node;
    this.id = id;
    heardMs = node.nowMs();
  }

  private boolean isOwn() {
    return id.equals(node.own.groupId());
  }

  String name() {
    return coordinator.nameOf(id);
  }

  /** Slots are moved or granted only while the answers of all shards are final. */
  record Answer(ShardReport report, long askedAt, boolean awaiting, boolean hasState) {
    boolean isFinalAfter(long changedAt) {
      return !awaiting && askedAt > changedAt && hasState && !report.mayChangeSlots();
    }
  }

  Answer answer() {
    return new Answer(report, askedAt, !takesOrder(), has(coordinator.state));
  }

  boolean isAwaiting() {
    return awaiting;
  }

  /** An order may follow a poll, which changes nothing. A slow shard always has one in flight. */
  boolean takesOrder() {
    return !awaiting || polls;
  }

  boolean has(CopiedState state) {
    return isOwn() || (copied != null && state != null && copied.sum().equals(state.sum()));
  }

  void step() {
    if (isOwn()) {
      take(++coordinator.clock, node.orders.report(lacksSizes(), true), null);
      return;
    }
    KnownShard known = node.directory.find(id);
    Address primary = known == null ? null : known.primary();
    if (link != null && (!dialed.equals(primary) || isSilent())) {
      close();
      problem = "its primary has changed or does not reply";
    }
    if (primary == null) {
      problem = "it has no primary that the first group reaches";
    } else if (!awaiting && isDue()) {
      ask(primary);
    }
  }

  /** The time by which this node was late with its request does not count against the shard. */
  private boolean isSilent() {
    return awaiting
        && link.isStale(LinkPolicy.RELAY)
        && link.isStale(LinkPolicy.RELAY, node.nowMs() - sentMs + POLL_MS);
  }

  private boolean lacksSizes() {
    return sizes == null && coordinator.rebalancer.planning.wantsSizes;
  }

  private boolean isDue() {
    boolean urgent =
        report == null
            || askedAt <= coordinator.changedAt
            || (coordinator.state != null && !has(coordinator.state));
    long usualMs = lacksSizes() ? RETRY_MS : POLL_MS;
    long waitMs = retries ? RETRY_MS : urgent ? 0 : report.isBusy() ? Shards.BUSY_MS : usualMs;
    long leftMs = sentMs + waitMs - node.nowMs();
    if (leftMs > 0 && waitMs < POLL_MS) {
      node.soon(leftMs);
    }
    return leftMs <= 0;
  }

  private void ask(Address primary) {
    CopiedState state = coordinator.state;
    if (link == null) {
      dialed = primary;
      polls = false;
      awaiting = true;
      sentMs = node.nowMs();
      link = node.log.connect(primary, LinkPolicy.RELAY, this);
    } else if (report == null || state == null || has(state)) {
      send("POLL", lacksSizes() ? Orders.SIZES : Orders.SUMS, null);
    } else {
      byte[] changes = copied == null ? state.whole() : state.changesFrom(copied, report.digest());
      send("COPY", new String(changes, StandardCharsets.ISO_8859_1), state);
    }
  }

  /** Only while it {@link #takesOrder} and has no problem. */
  void order(String verb, String subject, BitSet slots) {
    order(verb, subject + " " + SlotRanges.text(slots));
  }

  void order(String verb, String rest) {
    if (isOwn()) {
      node.orders.obey(String.join(" ", words(verb, rest)).split(" ", -1));
    } else {
      send(verb, rest, null);
    }
    coordinator.changedAt = ++coordinator.clock;
    node.soon(0);
  }

  private List<String> words(String verb, String rest) {
    return List.of(verb, node.own.groupId(), Long.toString(coordinator.leadership.epoch()), rest);
  }

  private void send(String verb, String rest, CopiedState sent) {
    long at = ++coordinator.clock;
    sentAt = at;
    polls = verb.equals("POLL");
    awaiting = true;
    sentMs = node.nowMs();
    link.send(reply -> replied(at, reply, sent), node.own.request(words(verb, rest)));
  }

  private void replied(long at, Reply reply, CopiedState sent) {
    awaiting = at < sentAt;
    retries = true;
    node.soon(0);
    if (!(reply instanceof Reply.Bulk bulk)) {
      problem = reply instanceof Reply.Failure error ? error.text() : "its reply is no report";
      heardMs = node.nowMs();
      return;
    }
    try {
      ShardReport next = ShardReport.decode(bulk.text().getBytes(StandardCharsets.ISO_8859_1));
      if (next.id().equals(id)) {
        take(at, next, sent);
      } else {
        problem = "another group runs at its addresses";
      }
    } catch (Malformed wrong) {
      problem = "its report is malformed: " + wrong.getMessage();
    }
  }

  private void take(long at, ShardReport next, CopiedState sent) {
    if (report == null
        || next.version() != report.version()
        || next.settled() != report.settled()) {
      coordinator.changedAt = ++coordinator.clock;
      sizes = null;
      node.soon(0);
    }
    sizes = lacksSizes() ? next.sizes() : sizes;
    coordinator.reportArrived();
    heardMs = node.nowMs();
    reportedMs = heardMs;
    report = next;
    askedAt = at;
    problem = "";
    copied =
        Arrays.asList(coordinator.state, sent, copied).stream()
            .filter(each -> each != null && each.isNamedBy(next.digest()))
            .findFirst()
            .orElse(null);
    retries = sent != null && copied == null;
  }

  @Override
  public void opened() {
    send("POLL", Orders.SUMS, null);
  }

  @Override
  public void closed(String reason) {
    link = null;
    awaiting = false;
    retries = true;
    problem = reason;
  }

  void close() {
    if (link != null) {
      link.close();
      closed("the link has been closed");
    }
  }
}
