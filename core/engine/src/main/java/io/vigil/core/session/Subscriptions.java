package io.vigil.core.session;

import io.vigil.core.base.ByteString;
import java.util.LinkedHashSet;
import java.util.Set;

/** The channels, patterns and shard channels of one client, in the order it asked for them. */
public final class Subscriptions {
  private static final int OVERHEAD_BYTES = 256;

  private final Set<ByteString> channels = new LinkedHashSet<>();
  private final Set<ByteString> patterns = new LinkedHashSet<>();
  private final Set<ByteString> shardChannels = new LinkedHashSet<>();
  private long memoryBytes;

  /** Null until somebody asks for it, and when it has grown stale. */
  private SubscriptionLog log;

  /** Adds a name to one of the sets; false when it is there already. */
  public boolean add(Set<ByteString> names, ByteString name) {
    boolean added = names.add(name);
    memoryBytes += added ? name.length() + OVERHEAD_BYTES : 0;
    if (added && log != null) {
      log(names, true, name);
    }
    return added;
  }

  /** Removes a name from one of the sets; false when it is not there. */
  public boolean remove(Set<ByteString> names, ByteString name) {
    boolean removed = names.remove(name);
    memoryBytes -= removed ? name.length() + OVERHEAD_BYTES : 0;
    if (removed && log != null) {
      log(names, false, name);
    }
    return removed;
  }

  private void log(Set<ByteString> names, boolean added, ByteString name) {
    int kind = names == channels ? 0 : names == patterns ? 1 : 2;
    int count = channels.size() + patterns.size() + shardChannels.size();
    boolean stale = log != null && log.length() > 2 * count;
    log = stale ? null : new SubscriptionLog(log, kind, added, name);
  }

  /** The same object as long as nothing changes; null without subscriptions. */
  public SubscriptionLog log() {
    if (log == null) {
      channels.forEach(name -> log(channels, true, name));
      patterns.forEach(name -> log(patterns, true, name));
      shardChannels.forEach(name -> log(shardChannels, true, name));
    }
    return log;
  }

  /** Bytes of memory that the names take. */
  long memoryBytes() {
    return memoryBytes;
  }

  public Set<ByteString> channels() {
    return channels;
  }

  public Set<ByteString> patterns() {
    return patterns;
  }

  public Set<ByteString> shardChannels() {
    return shardChannels;
  }

  public boolean isEmpty() {
    return channels.isEmpty() && patterns.isEmpty() && shardChannels.isEmpty();
  }
}
