package io.vigil.core.spec;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The reasons why a node refuses writes, in the order in which INFO and the health checks report
 * them. Those up to {@link #STALE} stop reads too, and so does {@link #NO_LEASE}.
 *
 * <p>To add one, declare it here with its error and say in {@code ServiceState} when it applies.
 * Commands and scripts then obey it. Those without an error have guards of their own, because
 * clients may wait or be redirected instead.
 */
public enum Obstacle {
  LOADING("loading the dataset"),
  BEHIND_REPLICA("it restarted with less data than a replica holds"),
  NO_QUORUM("it has no quorum"),
  STALE("it has lost its primary"),
  READ_ONLY(
      "it is a read-only replica",
      "READONLY You can't write against a read only replica.",
      "READONLY Can not run script with write flag on readonly replica",
      Trait.CLIENTS_ONLY,
      Trait.NOT_WITHIN_BURST),
  /** Clients take READONLY as a sign to ask the Sentinels where the primary is now. */
  NO_LEASE(
      "no write lease from enough Sentinels",
      "READONLY This master serves no data: it holds leases from fewer"
          + " Sentinels than 'vigil-min-sentinels-to-write'.",
      null),
  UNCONFIRMED("it was stalled and waits for its Sentinels to confirm it"),
  TOO_FEW_REPLICAS(
      "too few replicas are connected", "NOREPLICAS Not enough good replicas to write.", null),
  CLUSTER_DOWN("the cluster is down"),
  DISK_ERROR(
      "it cannot persist writes",
      "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to"
          + " disk. Commands that may modify the data set are disabled, because this instance is"
          + " configured to report errors during writes if RDB snapshotting fails"
          + " (stop-writes-on-bgsave-error option). Please check the Redis logs for details about"
          + " the RDB error.",
      "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist"
          + " to disk. Writable scripts are blocked. Use 'no-writes' flag for read only scripts.",
      Trait.CLIENTS_ONLY,
      Trait.NOT_WITHIN_BURST),
  BUSY("a script has run for longer than busy-reply-threshold"),
  PAUSED("clients are paused"),
  /** It stops reads too. The import's own connection and the shared state pass, so it is last. */
  IMPORTING("vigil import has not cut over yet");

  private enum Trait {
    /** Commands that must be obeyed, such as a primary's, pass. */
    CLIENTS_ONLY,
    /** It cannot arise while a burst of commands only reads and writes keys. */
    NOT_WITHIN_BURST
  }

  /** For health checks and logs. */
  public final String explanation;

  /** The reply to a write; null if another guard deals with it. */
  public final String error;

  /** The reply to a script that declares writes, if it differs from {@link #error}; else null. */
  public final String scriptError;

  private final boolean clientsOnly;
  private final boolean withinBurst;

  Obstacle(String explanation) {
    this(explanation, null, null);
  }

  Obstacle(String explanation, String error, String scriptError, Trait... traits) {
    this.explanation = explanation;
    this.error = error;
    this.scriptError = scriptError;
    this.clientsOnly = List.of(traits).contains(Trait.CLIENTS_ONLY);
    this.withinBurst = !List.of(traits).contains(Trait.NOT_WITHIN_BURST);
  }

  /** For INFO. */
  public static String wireName(Obstacle obstacle) {
    return obstacle == null ? "ok" : obstacle.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The state of a node. */
  public interface Source {
    boolean applies(Obstacle obstacle);

    /** {@link Obstacle#error}, with any details. */
    default String error(Obstacle obstacle) {
      return obstacle.error;
    }
  }

  /** The obstacles that have an error, in the order in which Redis tests them. */
  public static final class Check {
    public static final Check WRITE = new Check(any -> true, DISK_ERROR, TOO_FEW_REPLICAS);
    public static final Check NEXT_WRITE = new Check(each -> each.withinBurst);
    public static final Check PING = new Check(each -> each == DISK_ERROR);
    public static final Check SCRIPT =
        new Check(any -> true, READ_ONLY, DISK_ERROR, TOO_FEW_REPLICAS);

    private final Obstacle[] order;

    private Check(Predicate<Obstacle> included, Obstacle... first) {
      order =
          Stream.concat(Arrays.stream(first), Arrays.stream(values()))
              .distinct()
              .filter(each -> each.error != null && included.test(each))
              .toArray(Obstacle[]::new);
    }

    /** The first that stops the command, or null. */
    public Obstacle first(Source node, boolean mustObey) {
      for (Obstacle each : order) {
        if (!(mustObey && each.clientsOnly) && node.applies(each)) {
          return each;
        }
      }
      return null;
    }
  }
}
