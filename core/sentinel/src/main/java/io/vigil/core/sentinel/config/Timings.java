package io.vigil.core.sentinel.config;

import io.vigil.core.base.Arithmetic;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Every period and limit of a Sentinel, in milliseconds, with Redis's defaults. {@code SENTINEL
 * DEBUG} shows and changes them; otherwise they are constants.
 */
public final class Timings {
  static final class Timing {
    long ms;
  }

  private final Map<String, Timing> byName = new LinkedHashMap<>();
  private final Timing infoPeriod = define("INFO-PERIOD", 10_000);
  private final Timing pingPeriod = define("PING-PERIOD", 1_000);
  private final Timing askPeriod = define("ASK-PERIOD", 1_000);
  private final Timing publishPeriod = define("PUBLISH-PERIOD", 2_000);
  final Timing defaultDownAfter = define("DEFAULT-DOWN-AFTER", 30_000);
  final Timing defaultFailoverTimeout = define("DEFAULT-FAILOVER-TIMEOUT", 180_000);
  private final Timing tiltTrigger = define("TILT-TRIGGER", 2_000);
  private final Timing tiltPeriod = define("TILT-PERIOD", 30_000);
  private final Timing replicaReconfigureTimeout = define("SLAVE-RECONF-TIMEOUT", 10_000);
  private final Timing minLinkReconnectPeriod = define("MIN-LINK-RECONNECT-PERIOD", 15_000);
  private final Timing electionTimeout = define("ELECTION-TIMEOUT", 10_000);
  private final Timing scriptMaxRuntime = define("SCRIPT-MAX-RUNTIME", 60_000);
  private final Timing scriptRetryDelay = define("SCRIPT-RETRY-DELAY", 30_000);

  private Timing define(String name, long defaultMs) {
    byName.put(name, new Timing());
    set(name, defaultMs);
    return byName.get(name);
  }

  /** The names SENTINEL DEBUG uses, in its order, with the present values. */
  public Map<String, Long> all() {
    Map<String, Long> values = new LinkedHashMap<>();
    byName.forEach((name, each) -> values.put(name, each.ms));
    return values;
  }

  /** Sets a value by one of the names in {@link #all}. */
  public void set(String name, long valueMs) {
    byName.get(name).ms = valueMs;
  }

  /**
   * How often an instance is pinged: often enough that its silence is known to a quarter of {@code
   * downAfterMs}.
   */
  public long pingPeriodFor(long downAfterMs) {
    return Arithmetic.clamp(downAfterMs / 4, 1, pingPeriod.ms);
  }

  /** How often the other Sentinels are asked about a primary that is down. */
  public long askPeriodFor(long downAfterMs) {
    return Arithmetic.clamp(downAfterMs / 10, 1, askPeriod.ms);
  }

  public long askPeriodMs() {
    return askPeriod.ms;
  }

  public long electionTimeoutMs() {
    return electionTimeout.ms;
  }

  public long infoPeriodMs() {
    return infoPeriod.ms;
  }

  public long minLinkReconnectPeriodMs() {
    return minLinkReconnectPeriod.ms;
  }

  public long pingPeriodMs() {
    return pingPeriod.ms;
  }

  public long publishPeriodMs() {
    return publishPeriod.ms;
  }

  public long replicaReconfigureTimeoutMs() {
    return replicaReconfigureTimeout.ms;
  }

  public long scriptMaxRuntimeMs() {
    return scriptMaxRuntime.ms;
  }

  public long scriptRetryDelayMs() {
    return scriptRetryDelay.ms;
  }

  public long tiltPeriodMs() {
    return tiltPeriod.ms;
  }

  public long tiltTriggerMs() {
    return tiltTrigger.ms;
  }
}
