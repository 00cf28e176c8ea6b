package io.vigil.core.sentinel.net;

/**
 * What a primary that is about to end tells the Sentinels that listen to it, through {@value
 * #CHANNEL}: its run id. One of them then has a replica take its place.
 */
public final class LeavingMessage {
  public static final String CHANNEL = "__sentinel__:leaving";

  /** On the same channel: asks the Sentinels to renew their leases, and so to fetch the new set. */
  public static final String IN_SYNC_SET_CHANGED = "in-sync-set";

  private LeavingMessage() {}
}
