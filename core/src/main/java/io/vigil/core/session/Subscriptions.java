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

  /** Adds a name to one of the sets; false when it is there already. */
  public boolean add(Set<ByteString> names, ByteString name) {
    boolean added = names.add(name);
    memoryBytes += added ? name.length() + OVERHEAD_BYTES : 0;
    return added;
  }

  /** Removes a name from one of the sets; false when it is not there. */
  public boolean remove(Set<ByteString> names, ByteString name) {
    boolean removed = names.remove(name);
    memoryBytes -= removed ? name.length() + OVERHEAD_BYTES : 0;
    return removed;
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
