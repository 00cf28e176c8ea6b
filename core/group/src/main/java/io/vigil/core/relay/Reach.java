package io.vigil.core.relay;

import io.vigil.core.link.LinkPolicy;
import io.vigil.core.relay.Outcome.Network;

/** Since when a relay has had no primary, and what it has promised the last one. */
final class Reach {
  static final long TICK_MS = 250;

  /** For how long after it was read a command may still start, once its client may have gone. */
  static final long PROMPT_MS = 1_000;

  private static final long LINKED = Long.MAX_VALUE;

  /** What a silent link leaves of the client timeout for another dial. */
  private static final long LAST_DIAL_MS = 1_000;

  /** The lease must outlast several ticks, however short the timeout is. */
  private static final long MIN_PROMISE_MS = 1_000;

  private final Relay.Site site;
  private long lostMs;

  // When the network was last silent, and when no node at all was heard.
  private long silentMs = Long.MIN_VALUE / 2;
  private long cutOffMs = Long.MIN_VALUE / 2;

  /** Until then a primary may rely on this relay to keep the clients whose commands it has. */
  private long promisedUntilMs = Long.MIN_VALUE;

  private long lastTickMs;

  /** When this process last went on after a stall. */
  private long stallEndedMs = Long.MIN_VALUE;

  private long primaryBusyMs = Long.MIN_VALUE;

  Reach(Relay.Site site, long nowMs) {
    this.site = site;
    lostMs = nowMs;
    lastTickMs = nowMs;
  }

  void linked() {
    lostMs = LINKED;
  }

  void lost(long nowMs) {
    lostMs = Math.min(lostMs, nowMs);
  }

  void tick(long nowMs) {
    stallEndedMs = nowMs - lastTickMs > PROMPT_MS ? nowMs : stallEndedMs;
    lastTickMs = nowMs;
    if (site.isPrimaryBusy()) {
      primaryBusyMs = nowMs;
      lostMs = Math.max(lostMs, nowMs);
    }
    silentMs = lostMs != LINKED && site.isNetworkSilent() ? nowMs : silentMs;
    cutOffMs = silentMs == nowMs && site.hearsNoNode() ? nowMs : cutOffMs;
  }

  /**
   * True if the link is to be dialed again. That costs its clients their WATCH and tracking, so
   * short stalls are tolerated.
   */
  boolean givesUp(Uplink link, long nowMs) {
    long heardMs = Math.max(link.lastHeardMs(), primaryBusyMs);
    long patienceMs = Math.max(site.silenceMs(), link.primarySilenceMs);
    long latestMs = Math.max(0, site.timeoutMs() - LAST_DIAL_MS);
    if (nowMs - heardMs <= Math.max(LinkPolicy.RELAY.silenceMs(), Math.min(patienceMs, latestMs))) {
      return false;
    }
    // The silence counts towards the client timeout, unless this process has stalled itself.
    lost(nowMs - Math.min(nowMs - Math.max(heardMs, stallEndedMs), latestMs));
    return true;
  }

  long outageMs(long nowMs) {
    return nowMs - Math.min(lostMs, nowMs);
  }

  boolean hasTimedOut(long nowMs) {
    return outageMs(nowMs) >= site.timeoutMs();
  }

  /** A silence lasts one more timeout, in which the nodes that have returned elect a primary. */
  Network network(long nowMs) {
    Network heard = nowMs - silentMs < site.timeoutMs() ? Network.SILENT : Network.DOWN;
    return nowMs - cutOffMs < site.timeoutMs() ? Network.CUT_OFF : heard;
  }

  /** Renews the promise, from which the primary derives its lease, and returns its end. */
  long promise(long nowMs) {
    promisedUntilMs = Math.max(promisedUntilMs, nowMs + Math.max(site.timeoutMs(), MIN_PROMISE_MS));
    return promisedUntilMs;
  }

  /** True while a primary may still start the commands that it has been sent. */
  boolean isLeased(long nowMs) {
    return nowMs < promisedUntilMs;
  }

  /** True if input that was read then may have waited in its socket while this process stalled. */
  boolean followsStall(long readMs) {
    return readMs - lastTickMs > PROMPT_MS || readMs <= stallEndedMs + TICK_MS;
  }
}
