package io.vigil.core.group.health;

import java.util.Locale;

/**
 * Why a voter is no spare.
 *
 * @param ms the measured time, for the kinds that have one
 * @param peer the other end, for the kinds that concern a link
 */
public record Defect(Voter voter, Kind kind, long ms, String peer) {
  /** Causes come before their effects, and a voter is given the first that applies. */
  public enum Kind {
    UNREACHABLE,
    TOO_SMALL,
    DISK_FAILING,
    SLOW_DISK,
    STALLING,
    CANNOT_CONNECT,
    TAKES_NO_CONNECTIONS,
    LOGIN_REFUSED,
    LOSES_PACKETS,
    SLOW_LINK,
    NOT_COMMITTING,
    CATCHING_UP,
    LAGGING,
    UNTESTED;

    /** For INFO and metrics. */
    public String code() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean isSlowness() {
      return this == SLOW_DISK || this == STALLING;
    }

    /** False for the states that every restart passes through. */
    public boolean isSickness() {
      return this != UNREACHABLE && this != CATCHING_UP && this != UNTESTED;
    }
  }

  public String text() {
    return voter.name() + " " + cause();
  }

  /** What is said of the voter. It has no commas, which INFO could not carry. */
  public String cause() {
    return switch (kind) {
      case UNREACHABLE -> "does not reply";
      case TOO_SMALL -> "has too small a heap or maxmemory for the data";
      case DISK_FAILING -> "cannot write to its disk";
      case SLOW_DISK -> "has a slow disk: an fsync takes " + seconds();
      case STALLING -> "gets too little CPU: its event loop stalls for " + seconds();
      case CANNOT_CONNECT -> "cannot open a new connection to " + peer;
      case TAKES_NO_CONNECTIONS -> "takes no new connection from " + peer;
      case LOGIN_REFUSED -> "fails the login on a new connection with " + peer;
      case LOSES_PACKETS -> "cannot exchange large packets with " + peer;
      case SLOW_LINK -> "has a slow link to " + peer + ": an echo takes " + seconds();
      case NOT_COMMITTING -> "has waited " + seconds() + " for a commit";
      case CATCHING_UP -> "has not caught up with the primary";
      case LAGGING -> "is " + seconds() + " behind the primary";
      case UNTESTED -> "has no tested link to " + peer;
    };
  }

  private String seconds() {
    return ms < 1000 ? ms + " ms" : String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
  }
}
