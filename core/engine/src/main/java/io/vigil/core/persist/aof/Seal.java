package io.vigil.core.persist.aof;

import io.vigil.core.base.Numbers;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * What the manifest of a sealed backup records about one file, in pairs that Redis skips.
 *
 * @param parts how many files the backup has, so that a missing line of the manifest shows
 */
public record Seal(long size, long crc32c, long parts) {
  /** The size and checksum of the bytes seen so far. */
  public static final class Digest {
    private final CRC32C crc = new CRC32C();
    private long size;

    public void update(byte[] bytes, int offset, int length) {
      crc.update(bytes, offset, length);
      size += length;
    }

    public long size() {
      return size;
    }

    public Seal seal(int parts) {
      return new Seal(size, crc.getValue(), parts);
    }
  }

  /** Reads the pairs of a manifest line; null if they hold no seal. */
  static Seal of(Map<String, String> pairs) {
    if (!pairs.containsKey("crc32c") && !pairs.containsKey("parts")) {
      return null;
    }
    return new Seal(number(pairs, "size"), number(pairs, "crc32c"), number(pairs, "parts"));
  }

  private static long number(Map<String, String> pairs, String name) {
    long value = Numbers.parseLong(pairs.getOrDefault(name, "")).orElse(-1);
    if (value < 0) {
      throw new IllegalArgumentException("The sealed backup has no valid '" + name + "'");
    }
    return value;
  }

  String pairs() {
    return " size " + size + " crc32c " + crc32c + " parts " + parts;
  }

  /** Why the file {@code name} with this content is not the one that was sealed, or null. */
  public String mismatch(String name, Digest content) {
    if (content.size == size && content.crc.getValue() == crc32c) {
      return null;
    }
    return "The sealed backup is damaged: "
        + name
        + (content.size == size
            ? " has the wrong checksum"
            : " has " + content.size + " bytes instead of " + size)
        + ". Copy the backup again. To salvage what is left, remove size, crc32c and parts from a"
        + " copy of its manifest and run vigil-check-aof --fix on that copy.";
  }
}
