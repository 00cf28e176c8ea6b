package io.vigil.core.group;

import io.vigil.core.base.Address;

/**
 * A step of a failover as this node saw it. Events influence no decision.
 *
 * @param node the node that the event is about; null if its address is unknown
 * @param detail a cause in a few words, or empty
 */
public record GroupEvent(Kind kind, Address node, long epoch, String detail) {
  /** In the order of a failover. A node need not see all of them. */
  public enum Kind {
    /** Another node has stopped replying. */
    MEMBER_DOWN,
    MEMBER_UP,
    /** The primary is dead, silent or has stepped down. */
    PRIMARY_LOST,
    /** The node requests votes. */
    ELECTION_STARTED,
    /** The node has won, and is the one that clients are sent to. */
    PRIMARY_ELECTED,
    /** It may lack acknowledged writes. */
    DATA_LOST,
    /** The new primary serves clients. */
    PRIMARY_SERVING
  }
}
