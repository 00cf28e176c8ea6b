package io.vigil.core.group;

import static io.vigil.core.group.health.Path.ECHO_BYTES;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Controls;
import io.vigil.core.env.Env;
import io.vigil.core.group.health.Path;
import io.vigil.core.group.health.Path.Result;
import io.vigil.core.group.health.Vitals;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;

/**
 * Repeats with one peer what a failover would need, and heartbeats do not show: resolving its name,
 * a new connection, the TLS handshake, the login, and full-size packets in both directions.
 */
final class EchoProbe implements RespLink.Events {

  private static final String PADDING = "x".repeat(ECHO_BYTES);
  private static final long PERIOD_MS = 5_000;
  private static final long RETRY_MS = 1_000;
  private static final long TIMEOUT_MS = 2_000;

  // To confirm a path, echoes repeat until they have used up the burst that a shaped link allows.
  private static final int CONFIRMING_ECHOES = 32;
  private static final long CONFIRMING_MS = 200;

  private final Env env;
  private final Controls controls;
  private final Address address;
  private String peerId;
  private Path path = Path.UNTESTED;
  private RespLink link;
  private long dueMs = Long.MIN_VALUE;
  private long openedMs;
  private long sentMs;
  private int echoes;
  private int alarms;
  private boolean failedOnce;

  EchoProbe(Env env, Controls controls, Address address) {
    this.env = env;
    this.controls = controls;
    this.address = address;
  }

  /**
   * Begins or ends a test if that is due, and returns the latest outcome.
   *
   * @param groupAlarms the sum of all members' {@link Vitals#alarms}
   * @param paused whether the peer is {@link Vitals#PAUSED}, so that a timeout says nothing
   */
  Path step(String voterId, int groupAlarms, boolean paused) {
    peerId = voterId;
    if (groupAlarms > alarms) {
      dueMs = nowMs();
    }
    if (groupAlarms > alarms || groupAlarms == 0) {
      unconfirm();
    }
    alarms = groupAlarms;
    if (link == null && nowMs() >= dueMs) {
      // The timeout below comes first, unless it is extended for a slow command.
      link = controls.connect(address, LinkPolicy.timeout(10 * TIMEOUT_MS), this);
      link.limitReplies(ECHO_BYTES);
      echoes = 0;
      sentMs = nowMs();
    } else if (link != null && waitedMs(link.lastHeardMs()) > TIMEOUT_MS) {
      if (paused) {
        end(Path.UNTESTED, RETRY_MS);
      } else if (echoes == 0) {
        failed(Result.NO_CONNECTION, "it timed out");
      } else {
        failed(Result.NO_ECHO, ECHO_BYTES + " bytes got no reply. Check the MTU of the path");
      }
    }
    if (link != null && alarms > 0 && path.works() && !paused) {
      path = new Path(path.result(), Math.max(path.echoMs(), waitedMs(sentMs)));
    }
    return path;
  }

  /** True if {@link #step} has a test to begin or to watch, or a failure to report. */
  boolean isDue() {
    return nowMs() >= dueMs || failedOnce;
  }

  /** Slow commands, here or there, are no fault of the path. */
  private long waitedMs(long sinceMs) {
    return TIMEOUT_MS - controls.leftMs(TIMEOUT_MS, Math.max(sinceMs, controls.busyMs(peerId)));
  }

  private void unconfirm() {
    path = path.result() == Result.CONFIRMED ? new Path(Result.PASSED, path.echoMs()) : path;
  }

  @Override
  public void opened() {
    openedMs = nowMs();
    echo();
  }

  private void echo() {
    echoes++;
    sentMs = nowMs();
    controls.echo(link, peerId, PADDING, this::replied);
  }

  private void replied(Reply reply) {
    if (!(reply instanceof Reply.Bulk bulk && bulk.text().equals(PADDING))) {
      failed(
          Result.REFUSED,
          reply instanceof Reply.Failure error ? error.text() : "another node has replied");
    } else if (alarms > 0 && echoes < CONFIRMING_ECHOES && nowMs() - openedMs < CONFIRMING_MS) {
      echo();
    } else {
      if (path.fails()) {
        env.log().notice("New connections to " + address + " work again.");
      }
      failedOnce = false;
      end(new Path(alarms > 0 ? Result.CONFIRMED : Result.PASSED, waitedMs(sentMs)), PERIOD_MS);
    }
  }

  @Override
  public void closed(String reason) {
    failed(Result.NO_CONNECTION, reason == null ? "the peer closed it" : reason);
  }

  /** One failure may be a lost packet, a CLIENT KILL or the end of the peer's process. */
  private void failed(Result result, String reason) {
    if (!failedOnce) {
      failedOnce = true;
      unconfirm();
      end(path, 0);
      return;
    }
    if (path.result() != result) {
      env.log()
          .warning(address + " answers heartbeats, but a new connection fails: " + reason + ".");
    }
    end(new Path(result, 0), RETRY_MS);
  }

  private void end(Path outcome, long pauseMs) {
    stop();
    path = outcome;
    dueMs = nowMs() + pauseMs;
  }

  void stop() {
    if (link != null) {
      link.close();
      link = null;
    }
  }

  private long nowMs() {
    return env.clock().monotonicMs();
  }
}
