package io.vigil.core.router;

import io.vigil.core.base.Address;
import io.vigil.core.base.Generations;
import io.vigil.core.env.Clock;
import io.vigil.core.env.IoError;
import io.vigil.core.link.Link;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.NodeReport;
import io.vigil.core.resp.Reply;
import java.util.function.Consumer;

/** A link on which one node sends its reports. */
final class NodeWatch extends Link {
  private static final long PING_MS = 1_000;
  private static final String NO_REPLY = "no reply";

  final Address address;

  /** It has said that its group is not the first. */
  boolean isOfLaterShard;

  private final Consumer<NodeWatch> onChange;
  private NodeReport report;
  private String failure;
  private long promised;
  private boolean awaitsReport = true;
  private long busyUntilMs = Long.MIN_VALUE;

  NodeWatch(Clock clock, Address address, Consumer<NodeWatch> onChange) {
    super(clock);
    this.address = address;
    this.onChange = onChange;
  }

  /** Null before the first, and once the link has failed. */
  NodeReport report() {
    return report;
  }

  /** Null until the link has failed. */
  String failure() {
    return failure;
  }

  /** True if the link has failed for another reason than silence. */
  boolean wasTurnedAway() {
    return failure != null
        && !failure.equals(NO_REPLY)
        && !endedAfterOutage()
        && (wasOpened() ? error() != IoError.TIMED_OUT : error() == IoError.REFUSED);
  }

  boolean isOverdue(long nowMs) {
    return awaitsReport && nowMs - lastHeardMs() >= REPLY_OVERDUE_MS;
  }

  /** True during a slow command on that node, and briefly after it. */
  boolean isBusy(long nowMs) {
    return report != null && nowMs < busyUntilMs;
  }

  /** True if the node has promised a later generation. One that is loading names no group yet. */
  boolean overrules(String group, long epoch) {
    return report != null
        && Generations.separate(epoch, promised)
        && (report.group().isEmpty() || report.group().equals(group));
  }

  void tick(long nowMs) {
    if (!awaitsReport && nowMs - lastHeardMs() >= PING_MS) {
      awaitsReport = true;
      heard(); // The proxy itself may have been paused.
      sendCommand("PING");
      expectBytes();
    } else if (isStale(LinkPolicy.RELAY)) {
      abort(NO_REPLY);
    }
  }

  @Override
  protected long toleratedSilenceMs() {
    return awaitsReport ? REPLY_OVERDUE_MS : UNLIMITED;
  }

  @Override
  protected void onOpened() {
    sendCommand("AUTH", Greeting.USER, NodeReport.REQUEST);
  }

  @Override
  protected void onReceived(byte[] buffer, int offset, int length) {
    readReplies(buffer, offset, length, this::take);
  }

  private void take(Reply reply) {
    awaitsReport = false;
    report = NodeReport.of(reply);
    if (report != null) {
      isOfLaterShard = report.sharding() == null ? isOfLaterShard : !report.sharding().first();
      promised = report.busy() ? promised : report.promised();
      busyUntilMs = report.busy() ? lastHeardMs() + PING_MS : busyUntilMs;
      onChange.accept(this);
    } else if (reply instanceof Reply.Failure error && error.text().startsWith("DENIED")) {
      abort("it is in protected mode");
    } else if (reply instanceof Reply.Failure error && !error.text().startsWith("WRONGPASS")) {
      abort(error.text());
    } else {
      abort("it is not a node of a vigil-group");
    }
  }

  @Override
  protected void onClosed(String reason) {
    report = null;
    failure = reason;
    onChange.accept(this);
  }
}
