package io.vigil.core.session;

import io.vigil.core.base.ByteString;
import java.util.NavigableSet;
import java.util.TreeSet;

/** What a client has asked for with CLIENT TRACKING; clients that never did have none. */
public final class CacheMode {
  private static final int PREFIX_OVERHEAD_BYTES = 320;

  private final NavigableSet<ByteString> prefixes = new TreeSet<>();
  private long prefixBytes;
  private boolean broadcast;
  private boolean optIn;
  private boolean optOut;
  private boolean noLoop;
  private boolean chosen;
  private boolean redirectBroken;
  private boolean awaitsRedirect;
  private long redirectId;
  private Session redirect;

  /**
   * What is asked for anew; prefixes stay.
   *
   * @param target where messages go, null for the client itself
   */
  public void set(
      boolean isBroadcast, boolean isOptIn, boolean isOptOut, boolean isNoLoop, Session target) {
    broadcast = isBroadcast;
    optIn = isOptIn;
    optOut = isOptOut;
    noLoop = isNoLoop;
    redirect = target;
    redirectId = target == null ? 0 : target.id();
    redirectBroken = false;
    awaitsRedirect = false;
  }

  /** Messages are for the client with this id, which has yet to be found and {@link #set}. */
  public void awaitRedirect(long id) {
    redirectId = id;
    awaitsRedirect = true;
  }

  public boolean awaitsRedirect() {
    return awaitsRedirect;
  }

  /** BCAST: told of all keys with some prefix, whether it has read them or not. */
  public boolean isBroadcast() {
    return broadcast;
  }

  /** OPTIN: keys are remembered only after CLIENT CACHING YES. */
  public boolean isOptIn() {
    return optIn;
  }

  /** OPTOUT: keys are remembered unless after CLIENT CACHING NO. */
  public boolean isOptOut() {
    return optOut;
  }

  /** NOLOOP: not told of its own changes. */
  public boolean isNoLoop() {
    return noLoop;
  }

  /** True from CLIENT CACHING to the end of the command, or transaction, after it. */
  public boolean isChosen() {
    return chosen;
  }

  public void choose(boolean value) {
    chosen = value;
  }

  /** True when the keys of the command that runs are to be remembered. */
  public boolean remembers() {
    return !broadcast && (!optIn || chosen) && (!optOut || !chosen);
  }

  /** The client that gets the messages, 0 for this one. */
  public long redirectId() {
    return redirectId;
  }

  /** The client that gets the messages; null for this one, or when that client is gone. */
  public Session redirect() {
    if (redirect != null && redirect.isClosing()) {
      redirect = null;
    }
    return redirect;
  }

  /** True once a message could not be sent since the client to be told was gone. */
  public boolean isRedirectBroken() {
    return redirectBroken;
  }

  public void redirectBroken() {
    redirectBroken = true;
  }

  /** Takes one more prefix. */
  public void addPrefix(ByteString prefix) {
    if (prefixes.add(prefix)) {
      prefixBytes += prefix.length() + PREFIX_OVERHEAD_BYTES;
    }
  }

  /** Bytes of memory that the prefixes take. */
  long memoryBytes() {
    return prefixBytes;
  }

  /** Prefixes of the keys that are broadcast to the client; the empty one stands for all keys. */
  public NavigableSet<ByteString> prefixes() {
    return prefixes;
  }
}
