package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.config.SiteName;
import io.vigil.core.consensus.Status;
import io.vigil.core.group.health.Vitals;
import io.vigil.core.propagation.Position;
import java.util.Collections;
import java.util.List;

/**
 * What a node of a group tells its peers beyond its {@link Status}.
 *
 * @param runId identifies the process, so that a node knows itself and notices a restart
 * @param diskMs how long its fsyncs take, some of which block it
 * @param listDigest of its {@code vigil-group}
 * @param primary the one that it hears, or null
 * @param data null unless it holds data from before the group
 * @param outsidePrimary see {@link OutsidePrimary#address}
 * @param time null if it is out of range
 * @param shards see {@link GroupSharding#line}
 * @param readPort 0 for none
 * @param site its {@code vigil-group-site}, or empty
 * @param requestedSwitch see {@link SiteSwitch#requested}
 * @param announced its {@code replica-announced}
 */
record Heartbeat(
    String runId,
    int priority,
    long offset,
    long diskMs,
    String listDigest,
    Address primary,
    Data data,
    Address outsidePrimary,
    Time time,
    MemoryLimits limits,
    String shards,
    int readPort,
    String site,
    long requestedSwitch,
    Vitals vitals,
    boolean announced,
    boolean shuttingDown) {
  private static final int FIELDS = 18;
  private static final int MAX_PORT = 65_535;
  private static final String NO_DATA = "-";

  /**
   * Data that belong to no group yet.
   *
   * @param epoch the number of failovers in their history
   * @param histories the replication ids and group id under which they were written
   */
  record Data(long epoch, List<String> histories) {
    boolean isRelatedTo(List<String> others) {
      return !Collections.disjoint(histories, others);
    }
  }

  /**
   * A reading of the sender's wall clock.
   *
   * @param offsetMs how far it is ahead of the sender's {@link GroupClock}
   * @param established see {@link GroupClock#isEstablished}
   */
  record Time(long wallMs, long offsetMs, boolean established) {
    /** Larger times would overflow in microseconds. */
    private static final long MAX_MS = 1L << 50;

    static Time parse(String text) {
      String[] parts = text.split("/", -1);
      long wallMs = parts.length < 3 ? -1 : Position.number(parts[0]);
      long groupMs = parts.length < 3 ? -1 : Position.number(parts[1]);
      return Math.min(wallMs, groupMs) < 0 || Math.max(wallMs, groupMs) > MAX_MS
          ? null
          : new Time(wallMs, wallMs - groupMs, parts[2].equals("1"));
    }

    String encode() {
      return wallMs + "/" + (wallMs - offsetMs) + (established ? "/1" : "/0");
    }
  }

  /**
   * Null unless the sender is a group's node that this one can work with. Further fields are
   * ignored.
   */
  static Heartbeat of(Status status) {
    String[] fields = status.note().split(";", -1);
    if (fields.length < FIELDS || !status.isSupported()) {
      return null;
    }
    long priority = Position.number(fields[1]);
    long offset = Position.number(fields[2]);
    long diskMs = Position.number(fields[3]);
    long epoch = fields[6].equals(NO_DATA) ? -1 : Position.number(fields[6]);
    if (priority < 0 || priority > Integer.MAX_VALUE || offset < 0 || diskMs < 0) {
      return null;
    }
    Data data = epoch < 0 ? null : new Data(epoch, List.of(fields[7].split("/", -1)));
    return new Heartbeat(
        fields[0],
        (int) priority,
        offset,
        diskMs,
        fields[4],
        Address.parse(fields[5]),
        data,
        Address.parse(fields[8]),
        Time.parse(fields[9]),
        MemoryLimits.parse(fields[10]),
        fields[11],
        port(fields[12]),
        SiteName.isValid(fields[13]) ? fields[13] : "",
        Position.number(fields[14]),
        Vitals.parse(fields[15]),
        !fields[16].equals("0"),
        fields[17].equals("1"));
  }

  private static int port(String text) {
    long number = Position.number(text);
    return number < 0 || number > MAX_PORT ? 0 : (int) number;
  }

  String encode() {
    return String.join(
        ";",
        runId,
        priority + ";" + offset + ";" + diskMs,
        listDigest,
        primary == null ? "" : primary.toString(),
        data == null ? NO_DATA + ";" : data.epoch() + ";" + String.join("/", data.histories()),
        outsidePrimary == null ? "" : outsidePrimary.toString(),
        time.encode(),
        limits.encode(),
        shards,
        readPort + ";" + site + ";" + requestedSwitch,
        vitals.encode(),
        announced ? "1" : "0",
        shuttingDown ? "1" : "0");
  }
}
