package io.vigil.transport;

import io.vigil.core.env.Log;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Logs failed TLS handshakes. Peers retry many times a second, so a run of like failures is logged
 * once. Used inside the core.
 */
final class HandshakeLog {
  /** A failure is new if it has not occurred for this long. */
  static final long QUIET_NANOS = 60_000_000_000L;

  /** Bounds the memory and the lines per minute, since anybody can fail a handshake. */
  static final int MAX_RUNS = 32;

  private static final int MAX_LINE = 500;

  private final Log log;
  private final LongSupplier nanos;
  private final Map<String, Long> lastNanos = new HashMap<>();

  HandshakeLog(Log log, LongSupplier nanos) {
    this.log = log;
    this.nanos = nanos;
  }

  void failed(String connection, String cause) {
    String text = connection + " failed: " + cause;
    // The cause may quote the peer's certificate.
    String line = text.substring(0, Math.min(text.length(), MAX_LINE)).replaceAll("[^ -~]", "?");
    long now = nanos.getAsLong();
    lastNanos.values().removeIf(last -> now - last >= QUIET_NANOS);
    if (lastNanos.replace(line, now) == null && lastNanos.size() < MAX_RUNS) {
      lastNanos.put(line, now);
      log.warning(line + " (repeats are not logged)");
    }
  }
}
