package io.vigil.core.group;

import io.vigil.core.propagation.Position;

/**
 * How much a node can hold.
 *
 * @param dataBytes the data limit that its heap allows
 * @param maxMemoryBytes its {@code maxmemory}
 */
public record MemoryLimits(long dataBytes, long maxMemoryBytes) {
  public static final long UNLIMITED = Long.MAX_VALUE;
  public static final MemoryLimits NONE = new MemoryLimits(UNLIMITED, UNLIMITED);

  /** Anything but a positive number means no limit. */
  public MemoryLimits {
    dataBytes = dataBytes > 0 ? dataBytes : UNLIMITED;
    maxMemoryBytes = maxMemoryBytes > 0 ? maxMemoryBytes : UNLIMITED;
  }

  static MemoryLimits parse(String text) {
    String[] parts = text.split("/", -1);
    return parts.length < 2
        ? NONE
        : new MemoryLimits(Position.number(parts[0]), Position.number(parts[1]));
  }

  String encode() {
    return dataBytes % UNLIMITED + "/" + maxMemoryBytes % UNLIMITED;
  }

  MemoryLimits min(MemoryLimits other) {
    return new MemoryLimits(
        Math.min(dataBytes, other.dataBytes), Math.min(maxMemoryBytes, other.maxMemoryBytes));
  }
}
