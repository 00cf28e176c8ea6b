package io.vigil.core.sentinel.members;

import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.monitor.Deadline;
import io.vigil.core.sentinel.monitor.OtherSentinel;

/** Exchanges {@link MemberReport}s with one other Sentinel. */
public final class MemberExchange implements OtherSentinel.MemberSync {
  static final long PERIOD_MS = 2_000;

  /** A Sentinel that rejects the command is rarely retried: each try shows in its error stats. */
  private static final long STOCK_PERIOD_MS = 60_000;

  private final OtherSentinel other;
  private final Membership members;
  private long lastSentMs = Long.MIN_VALUE / 2;

  public MemberExchange(OtherSentinel other, Membership members) {
    this.members = members;
    this.other = other;
  }

  @Override
  public void sendWhenDue(long nowMs, Deadline deadline) {
    long periodMs = members.isStock(other.runId()) ? STOCK_PERIOD_MS : PERIOD_MS;
    if (nowMs - lastSentMs >= periodMs) {
      send();
    }
    deadline.at(lastSentMs + periodMs);
  }

  @Override
  public void sendNow() {
    if (other.identity().isConfirmed() && !members.isStock(other.runId())) {
      send();
    }
  }

  private void send() {
    lastSentMs = other.sentinel().nowMs();
    if (other.link().canSend()) {
      other
          .link()
          .send(
              this::replied,
              other.command("SENTINEL"),
              "sync-members",
              other.primary().name(),
              members.report().encode());
    }
  }

  private void replied(Reply reply) {
    if (other.isReleased()) {
      return;
    }
    if (reply instanceof Reply.Bulk bulk) {
      received(bulk.text());
    } else if (reply instanceof Reply.Failure failure
        && (failure.code().equals("NOPERM") || Phrase.SUBCOMMAND.isIn(failure.text()))) {
      members.markStock(other.runId());
    }
  }

  private void received(String text) {
    MemberReport report;
    try {
      report = MemberReport.parse(text);
    } catch (IllegalArgumentException malformed) {
      String problem = " sent an invalid member report: " + malformed.getMessage();
      other.sentinel().log().warning(other.describe() + problem);
      return;
    }
    members.receive(report);
  }
}
