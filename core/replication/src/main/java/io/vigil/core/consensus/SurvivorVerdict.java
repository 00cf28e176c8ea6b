package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import java.util.Locale;

/**
 * Whether CONSISTENCY ACCEPT-LOSS or FORK may promote this node of a group. The others follow the
 * forced epoch, so an empty or outdated node would erase their data.
 */
enum SurvivorVerdict {
  BEST(""),
  HEARS_PRIMARY("ERR This node hears an elected primary. Run the command on %1$s"),
  UNLISTED("ERR No address in vigil-group leads to this node. Correct the line"),
  BEHIND(
      "ERR The node at %2$s has newer data. Run the command there, or stop that node to give them"
          + " up"),
  LOOKING("TRYAGAIN This node is still looking for the other nodes"),
  LACKS_SHARED_STATE("TRYAGAIN This node is fetching later users and settings from another"),
  EMPTY(
      "TRYAGAIN This node has no data of the group, and another node is loading or does not let"
          + " it in. Wait for that node, or stop it");

  /** {@code primary} and {@code ahead} are other nodes that reply, or null. */
  record Snapshot(
      Status own,
      LogPosition held,
      Address primary,
      Address ahead,
      boolean unlisted,
      boolean dials,
      boolean lacksSharedState,
      boolean anyRefuses) {}

  private final String error;

  SurvivorVerdict(String error) {
    this.error = error;
  }

  static SurvivorVerdict of(Snapshot node) {
    if (node.primary != null) {
      return HEARS_PRIMARY;
    }
    boolean looking = node.own.has(Status.WITHHOLDS) && !node.own.has(Status.LEADING);
    if (node.unlisted) {
      return looking && node.dials ? LOOKING : UNLISTED; // It finds itself by dialing.
    }
    if (node.ahead != null) {
      return BEHIND;
    }
    if (looking) {
      return LOOKING;
    }
    if (node.lacksSharedState) {
      return LACKS_SHARED_STATE;
    }
    return node.held.equals(LogPosition.START) && node.anyRefuses ? EMPTY : BEST;
  }

  String error(Snapshot node) {
    return String.format(Locale.ROOT, error, node.primary, node.ahead);
  }
}
