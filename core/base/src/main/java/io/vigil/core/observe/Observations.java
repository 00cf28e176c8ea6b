package io.vigil.core.observe;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Clock;
import java.util.ArrayList;
import java.util.List;

/** Everything that one node observes of itself, in one place, for the commands that show it. */
public final class Observations {
  public final ConfigRegistry config;
  public final Settings settings;
  public final InfoRegistry info;
  public final Stats stats = new Stats();
  public final ErrorStats errors = new ErrorStats();
  public final CommandStats commands = new CommandStats();
  public final CommandLog slowLog = new CommandLog();
  public final CommandLog largeRequests = new CommandLog();
  public final CommandLog largeReplies = new CommandLog();
  public final LatencyMonitor latency = new LatencyMonitor();
  public final StepTimes steps = new StepTimes();
  public final LostFiles lostFiles = new LostFiles();

  private final List<Runnable> resets = new ArrayList<>();

  /** Path of the program, for INFO; empty when unknown. */
  public String executable = "";

  private ConfigRewriter rewriter;

  public Observations(ConfigRegistry config, InfoRegistry info) {
    this.config = config;
    this.settings = config.settings();
    this.info = info;
  }

  /** A round of deleting keys past their deadline took {@code nanos}. */
  public void expireCycle(long nanos, long wallSeconds) {
    stats.expireCycleMicros += nanos / 1000;
    long thresholdMs = settings.latencyMonitorThresholdMs.get();
    latency.add("expire-cycle", nanos / 1_000_000, thresholdMs, wallSeconds);
  }

  /** Notes that {@code event} took {@code nanos}, if that counts as a spike of latency. */
  public void spike(String event, long nanos, Clock clock) {
    long thresholdMs = settings.latencyMonitorThresholdMs.get();
    if (thresholdMs > 0 && nanos / 1_000_000 >= thresholdMs) {
      latency.add(event, nanos / 1_000_000, thresholdMs, clock.wallMs() / 1000);
    }
  }

  /** What CONFIG REWRITE writes with; null for a node without a configuration file. */
  public ConfigRewriter rewriter() {
    return rewriter;
  }

  public void rewriter(ConfigRewriter value) {
    rewriter = value;
  }

  /** Calls {@code reset} at CONFIG RESETSTAT, for counters that a subsystem keeps itself. */
  public void onReset(Runnable reset) {
    resets.add(reset);
  }

  /** Zeroes every counter. */
  public void reset() {
    stats.reset();
    errors.reset();
    commands.reset();
    steps.reset();
    lostFiles.reset();
    resets.forEach(Runnable::run);
  }
}
