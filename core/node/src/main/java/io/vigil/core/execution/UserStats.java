package io.vigil.core.execution;

import io.vigil.core.acl.User;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.observe.InfoText;
import io.vigil.core.observe.Observations;
import io.vigil.core.observe.Stats;
import io.vigil.core.observe.UserUsage;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * INFO userstats. After each burst, the growth of the node's and the connection's counters is
 * charged to the client's user, so that a single command has no further work. Serving a blocked
 * client therefore counts for the user whose write has woken it.
 */
public final class UserStats {
  private static final int SHOWN_USERS = 50;
  private static final int LONGEST_NAME = 256;
  private static final long PERIOD_NANOS = 60_000_000_000L;
  private static final Pattern NEEDS_ESCAPE = Pattern.compile("[^\\w.@-]");

  private final Services services;
  private final Stats stats;
  private long chargedCommands;
  private long chargedNanos;
  private long periodStartNanos;

  UserStats(Services services, Observations observed) {
    this.services = services;
    this.stats = observed.stats;
    observed.info.section("userstats", this::write);
    observed.onReset(this::reset);
    services.sessions().onDeparture(Session::chargeTraffic);
  }

  /** What has run since the last charge, such as the replication stream, was no client's. */
  void begin() {
    chargedCommands = stats.commands;
    chargedNanos = stats.commandNanos;
  }

  /** Charges all that has run since {@link #begin} to this client's user. */
  void charge(Session session) {
    UserUsage usage = session.chargeTraffic();
    if (usage != null) {
      usage.commands += stats.commands - chargedCommands;
      usage.nanos += stats.commandNanos - chargedNanos;
    }
    begin();
  }

  /** A command that changes the user within a burst first charges the former one. */
  public CommandSpec adapt(CommandSpec spec) {
    Routing.Kind kind = spec.routing() == null ? null : spec.routing().kind();
    if (kind != Routing.Kind.LOGIN && kind != Routing.Kind.RESET) {
      return spec;
    }
    return spec.withHandler(
        in -> {
          charge(((Invocation) in).session());
          spec.handler().run(in);
        });
  }

  private void reset() {
    services.sessions().forEach(Session::chargeTraffic);
    services.access().users().forEach(user -> user.usage().reset());
    begin();
  }

  /** Users are ranked by their recent time, so that a new spike shows among old totals. */
  private void write(InfoText out) {
    services.sessions().forEach(Session::chargeTraffic); // A subscriber receives without bursts.
    long nowNanos = services.clock().monotonicNanos();
    if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
      periodStartNanos = nowNanos;
      services.access().users().forEach(user -> user.usage().beginPeriod());
    }
    List<User> busiest =
        services.access().users().stream()
            .filter(user -> user.usage().commands > 0 || user.usage().outputBytes > 0)
            .sorted(
                Comparator.comparingLong((User user) -> -user.usage().recentNanos())
                    .thenComparingLong(user -> -user.usage().nanos))
            .limit(SHOWN_USERS)
            .toList();
    for (int i = 0; i < busiest.size(); i++) {
      UserUsage usage = busiest.get(i).usage();
      out.field(
          "vigil_user" + i,
          ("name=" + escaped(busiest.get(i).name()))
              + (",commands=" + usage.commands + ",usec=" + usage.nanos / 1000)
              + (",net_input_bytes=" + usage.inputBytes)
              + (",net_output_bytes=" + usage.outputBytes));
    }
  }

  /** Percent-encodes a name, which may hold the separators of an INFO field. */
  private static String escaped(String name) {
    return NEEDS_ESCAPE
        .matcher(name.substring(0, Math.min(name.length(), LONGEST_NAME)))
        .replaceAll(each -> "%" + HexFormat.of().toHexDigits((byte) each.group().charAt(0)));
  }
}
