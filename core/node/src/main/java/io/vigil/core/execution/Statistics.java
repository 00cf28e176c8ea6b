package io.vigil.core.execution;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.common.CommandMeters;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.NumberDirective;
import io.vigil.core.config.Settings;
import io.vigil.core.observe.CommandLog;
import io.vigil.core.observe.Observations;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.AfterCommand;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandClock;
import io.vigil.core.spec.CommandContext;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Origin;

/** Counts and times commands: INFO commandstats, the logs of commands and latency events. */
public final class Statistics implements AfterCommand {
  /** What a word of a request can have around it: its length and two ends of lines. */
  private static final int LONGEST_FRAME = 15;

  private final Observations observed;
  private final Settings settings;
  private final CommandClock clock;
  private final CommandMeters meters = new CommandMeters();

  public Statistics(Observations observed, CommandClock clock) {
    this.observed = observed;
    this.settings = observed.settings;
    this.clock = clock;
  }

  /** Who else wants to know what commands cost. */
  public CommandMeters meters() {
    return meters;
  }

  /** A command was refused before it ran. */
  public void rejected(Command command) {
    observed.commands.rejected(command.id());
  }

  /** A command has ended that waited for keys, or that let others run meanwhile, as scripts do. */
  public void served(Invocation invocation, long nanos) {
    long micros = nanos / 1000;
    observed.stats.commandNanos += nanos;
    observed.commands.served(
        invocation.command().id(),
        micros,
        invocation.takeFailure(),
        settings.latencyTracking.get());
    logStriking(invocation, nanos);
    boolean waited = invocation.spec().has(CommandFlag.BLOCKING);
    addLatency(waited ? "command-unblocking" : "command", micros);
  }

  /** CLIENT UNBLOCK ended the wait of a command, which counts as its failure. */
  public void cutShort(Command command) {
    observed.commands.failed(command.id());
  }

  @Override
  public void after(CommandContext context, long durationNanos) {
    Origin origin = context.origin();
    if (origin == Origin.LOADING || origin == Origin.SLOT_SOURCE) {
      return;
    }
    Invocation invocation = (Invocation) context;
    Session session = invocation.session();
    long totalNanos = durationNanos + session.slicedNanos;
    session.slicedNanos = 0;
    long micros = totalNanos / 1000;
    // One that waits has not been answered yet: its time is told when it is served.
    boolean waits = session.isBlocked();
    if (waits && session.blockedReason() == BlockedReason.POSTPONED) {
      session.slicedNanos = totalNanos;
      observed.stats.commandNanos += durationNanos;
      return; // It counts when it runs again.
    }
    observed.stats.commands++;
    // The time of EXEC or of a script includes that of its commands.
    boolean queued = context.inTransaction() && !invocation.spec().has(CommandFlag.NOT_QUEUED);
    if (context.origin() != Origin.SCRIPT && !queued) {
      observed.stats.commandNanos += durationNanos;
    }
    observed.commands.called(
        invocation.command().id(),
        micros,
        invocation.takeFailure(),
        settings.latencyTracking.get() && !waits);
    if (waits) {
      return;
    }
    logStriking(invocation, totalNanos);
    addLatency(
        invocation.spec().has(CommandFlag.FAST) ? "fast-command" : "command", durationNanos / 1000);
  }

  private void logStriking(Invocation invocation, long nanos) {
    long micros = nanos / 1000;
    long replyBytes = invocation.takeReplyBytes();
    if (exceeds(micros, settings.slowlogLogSlowerThanMicros) && !isBetweenShards(invocation)) {
      observed.stats.slowCommand(micros);
      log(observed.slowLog, invocation, micros, settings.slowlogMaxLen);
    }
    if (invocation.origin() == Origin.SCRIPT) {
      // What a script says to the server and hears of it crosses no network.
      return;
    }
    Arguments words = invocation.arguments();
    long mostBytes = words.totalBytes() + (words.count() + 1L) * LONGEST_FRAME;
    if (exceeds(mostBytes, settings.largeRequestBytes)) {
      long bytes = requestBytes(words);
      if (exceeds(bytes, settings.largeRequestBytes)) {
        log(observed.largeRequests, invocation, bytes, settings.largeRequestMaxLen);
      }
    }
    if (exceeds(replyBytes, settings.largeReplyBytes)) {
      log(observed.largeReplies, invocation, replyBytes, settings.largeReplyMaxLen);
    }
    if (!meters.isEmpty()) {
      meters.measured(invocation, nanos, requestBytes(words), replyBytes);
    }
  }

  /** The orders for a slot move would push out the clients' commands. */
  private static boolean isBetweenShards(Invocation in) {
    return in.session().isNodeLink() && in.count() > 1 && in.is(0, "REPLCONF") && in.is(1, "SHARD");
  }

  private static boolean exceeds(long measure, NumberDirective threshold) {
    return threshold.get() >= 0 && measure >= threshold.get();
  }

  /** Bytes of a command as it comes over the network. */
  private static long requestBytes(Arguments words) {
    long bytes = 3 + Numbers.longLength(words.count());
    for (int i = 0; i < words.count(); i++) {
      bytes += 5 + Numbers.longLength(words.length(i)) + words.length(i);
    }
    return bytes;
  }

  private void addLatency(String event, long micros) {
    long thresholdMs = settings.latencyMonitorThresholdMs.get();
    if (thresholdMs > 0 && micros / 1000 >= thresholdMs) {
      observed.latency.add(event, micros / 1000, thresholdMs, clock.wallMs() / 1000);
    }
  }

  private void log(
      CommandLog log, Invocation invocation, long measure, NumberDirective mostEntries) {
    if (invocation.spec().has(CommandFlag.SKIP_SLOWLOG)) {
      return;
    }
    Session session = invocation.session();
    log.truncateAt(
        settings.slowlogEntryMaxArgc.getInt(), settings.slowlogEntryMaxStringLen.getInt());
    log.add(
        invocation.arguments(),
        invocation::isRedacted,
        clock.wallMs() / 1000,
        measure,
        Sessions.shownAddress(session.connection()),
        session.name() == null ? "" : session.name().toString(),
        mostEntries.get());
    log.trimBytes(invocation.services().sessions().budget().logBytes());
  }
}
