package io.vigil.server;

import io.vigil.core.base.Version;
import io.vigil.core.observe.Metrics;

/** The metrics that redis_exporter reports of itself, for the built-in endpoint. */
final class ScrapeStats {
  private long scrapes;
  private long timeouts;
  private long totalNanos;

  synchronized void timedOut() {
    timeouts++;
  }

  /**
   * Counts a scrape that took {@code nanos}, of which it waited {@code queuedNanos} for the event
   * loop.
   */
  synchronized void finished(Metrics out, long queuedNanos, long nanos) {
    scrapes++;
    totalNanos += nanos;
    out.gauge(
        "redis_exporter_build_info",
        "Version of the built-in exporter.",
        1,
        "version",
        "vigil-" + Version.VIGIL);
    out.counter("redis_exporter_scrapes_total", "Requests for metrics.", scrapes + timeouts);
    out.counter(
        "redis_target_scrape_request_errors_total",
        "Scrapes that timed out waiting for the event loop.",
        timeouts);
    out.summary(
        "redis_exporter_scrape_duration_seconds",
        "Duration of successful scrapes.",
        totalNanos / 1e9,
        scrapes);
    out.gauge(
        "redis_exporter_last_scrape_duration_seconds", "Duration of this scrape.", nanos / 1e9);
    out.gauge(
        "redis_exporter_last_scrape_connect_time_seconds",
        "Time that this scrape waited for the event loop.",
        queuedNanos / 1e9);
    out.gauge(
        "redis_exporter_last_scrape_error",
        "Always 0: a failed scrape gets HTTP status 503.",
        0,
        "err",
        "");
    out.gauge(
        "redis_last_key_groups_scrape_duration_milliseconds",
        "Always 0: a scrape reads no keys.",
        0);
  }
}
