package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Whom a {@link Recovery} that may lose data waits for.
 *
 * @param lately the silent nodes that were present within {@link #WAIT_MS}
 * @param waitedMs since a loss first became possible
 */
record AbsentNodes(
    Sites sites,
    String site,
    List<Status> replying,
    List<Address> silent,
    List<Address> lately,
    long waitedMs)
    implements Objection {
  /** Long enough for a machine to reboot. */
  static final long WAIT_MS = 120_000;

  /** A removed node that no list names has dialed this one again by then. */
  private static final long REDIAL_MS = 3_000;

  enum Wait {
    NONE,
    OTHER_SITE,
    SILENT_NODE
  }

  Wait verdict() {
    if (awaitsOtherSite()) {
      return Wait.OTHER_SITE;
    }
    return awaited().isEmpty() ? Wait.NONE : Wait.SILENT_NODE;
  }

  boolean awaitsRemoved(List<String> removed) {
    return !removed.isEmpty() && waitedMs < REDIAL_MS;
  }

  /** That site has not shared this one's fate, and may have been promoted meanwhile. */
  private boolean awaitsOtherSite() {
    List<View.Voter> nodes = sites.nodesOf(sites.otherThan(site));
    // By address, since a wiped node has a new id and no copy to wait for.
    long present =
        nodes.stream()
            .filter(
                each ->
                    replying.stream()
                        .anyMatch(
                            peer ->
                                peer.id().equals(each.id()) || peer.nodeId().equals(each.name())))
            .count();
    return !nodes.isEmpty() && present <= nodes.size() / 2;
  }

  private List<Address> awaited() {
    return waitedMs < WAIT_MS ? silent : lately;
  }

  @Override
  public String text() {
    if (awaitsOtherSite()) {
      return "a majority has lost its state, and the other site may have a better copy. The group"
          + " waits for it, or for CONSISTENCY ACCEPT-LOSS";
    }
    String names = awaited().stream().map(Address::toString).collect(Collectors.joining(" or "));
    return "a majority has lost its state, and "
        + (names.isEmpty() ? "a removed node" : names)
        + " may have a better copy. The group waits for it for up to "
        + WAIT_MS / 1000
        + " s, or until CONSISTENCY ACCEPT-LOSS";
  }
}
