package io.vigil.server;

import io.vigil.core.env.Log;
import java.io.IOException;
import java.util.function.UnaryOperator;

/**
 * The init system that watches this process, if any: {@code supervised no|upstart|systemd|auto}.
 * systemd is told by datagrams when the server is ready, upstart by a stop of the process.
 */
final class Supervision {
  /** Sends a message to the socket that systemd named. */
  interface Notifier {
    void send(String socketPath, String message) throws IOException;
  }

  /** Covers what follows the wait, such as a hand-over, and is systemd's default timeout. */
  private static final long EXTENSION_MICROS = 90_000_000;

  private static final long EXTEND_EVERY_MS = 2_000;

  private final Log log;
  private final Notifier notifier;
  private final String socket;
  private boolean stopping;
  private boolean stopSent;
  private boolean ready;
  private boolean failing;
  private String status = "";
  private long extendsAgainMs = Long.MIN_VALUE;

  private Supervision(Log log, Notifier notifier, String socket) {
    this.log = log;
    this.notifier = notifier;
    this.socket = socket;
  }

  /**
   * Finds out who supervises, and says hello; {@code environment} looks up a variable. The result
   * is never null.
   */
  static Supervision begin(
      String mode, UnaryOperator<String> environment, Log log, Notifier notifier)
      throws IOException {
    String upstart = environment.apply("UPSTART_JOB");
    String socket = environment.apply("NOTIFY_SOCKET");
    String wanted = mode;
    if (mode.equals("auto")) {
      wanted = upstart != null ? "upstart" : socket != null ? "systemd" : "no";
    }
    if (wanted.equals("upstart") && upstart == null) {
      log.warning("upstart supervision requested, but UPSTART_JOB not found!");
    } else if (wanted.equals("upstart")) {
      log.notice("Supervised by upstart, will stop to signal readiness.");
      new ProcessBuilder("kill", "-STOP", Long.toString(ProcessHandle.current().pid()))
          .inheritIO()
          .start();
      return new Supervision(log, notifier, "");
    } else if (wanted.equals("systemd") && socket == null) {
      log.warning("systemd supervision error: NOTIFY_SOCKET not found!");
    } else if (wanted.equals("systemd")) {
      Supervision systemd = new Supervision(log, notifier, socket);
      systemd.tell("STATUS=Redis is loading...\n");
      log.notice(
          "Supervised by systemd. Please make sure you set appropriate values for TimeoutStartSec"
              + " and TimeoutStopSec in your service unit.");
      return systemd;
    }
    return new Supervision(log, notifier, null);
  }

  /** True when an init system watches this very process, which then must not detach itself. */
  boolean isSupervised() {
    return socket != null;
  }

  /** The start is complete. Calls count until one message has got through. */
  void ready() {
    if (!ready && !stopping) {
      ready = tell("READY=1\n");
    }
  }

  /** Sets the line in {@code systemctl status}. It may quote a peer, which must add no line. */
  void status(String text) {
    if (!text.equals(status) && tell("STATUS=" + text.replaceAll("[^ -~]", "?") + "\n")) {
      status = text;
    }
  }

  /** The start or the end needs more time. */
  void extendTimeout(long nowMs) {
    if (nowMs >= extendsAgainMs) {
      extendsAgainMs = nowMs + EXTEND_EVERY_MS;
      tell("EXTEND_TIMEOUT_USEC=" + EXTENSION_MICROS + "\n");
    }
  }

  /** The end has begun, by a signal or command. */
  void stopping() {
    if (!stopping) {
      stopping = true;
      extendsAgainMs = Long.MIN_VALUE;
    }
    sendPendingStop();
  }

  /** Announces an end that has begun, unless that message has already got through. */
  void sendPendingStop() {
    if (stopping && !stopSent) {
      stopSent = tell("STOPPING=1\n");
    }
  }

  private boolean tell(String message) {
    if (socket == null || socket.isEmpty()) {
      return true;
    }
    try {
      notifier.send(socket, message);
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        log.warning("systemd supervision error: sd_notify: " + e.getMessage());
      }
      failing = true;
    }
    return !failing;
  }
}
