package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Rng;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What can happen to the files of a stopped node. Configuration files are left alone. */
enum DiskDamage {
  FLIP_BIT,
  /** A digit of a number changes, so that the file still parses. */
  FLIP_DIGIT,
  REPEAT_RANGE,
  DELETE_FILE,
  ZERO_RANGE,
  LOSE_RANGE,
  TRUNCATE;

  private static final Pattern NUMERIC_ARGUMENT = Pattern.compile("\n\\d+\r");

  /** True if the result can look like a write that a power cut interrupted. */
  boolean canShortenLog() {
    return compareTo(ZERO_RANGE) >= 0;
  }

  /** Damages one data file, most often the last incremental AOF; false if there is none. */
  boolean apply(SimMachine machine, Rng rng) {
    SimDisk disk = machine.disk();
    List<String> files =
        disk.paths().stream()
            .filter(path -> path.contains("appendonly.aof") || path.startsWith("dump.rdb"))
            .filter(path -> !path.contains("vigil-replaced-") && disk.contentOf(path).length > 0)
            .toList();
    List<String> logs = files.stream().filter(path -> path.endsWith(".incr.aof")).toList();
    boolean aimsAtLog = !logs.isEmpty() && (this == FLIP_DIGIT || rng.nextInt(3) != 0);
    if (files.isEmpty()) {
      return false;
    }
    apply(disk, aimsAtLog ? logs.getLast() : files.get(rng.nextInt(files.size())), rng);
    return true;
  }

  void apply(SimDisk disk, String path, Rng rng) {
    disk.settle();
    if (this == DELETE_FILE) {
      disk.delete(path);
      disk.settle();
    } else {
      disk.install(path, damage(disk.contentOf(path), rng));
    }
  }

  private byte[] damage(byte[] bytes, Rng rng) {
    int from = rng.nextInt(bytes.length);
    int to = Math.min(bytes.length, from + 1 + rng.nextInt(rng.nextInt(2) == 0 ? 64 : 4096));
    switch (this) {
      case FLIP_BIT -> bytes[from] ^= (byte) (1 << rng.nextInt(8));
      case FLIP_DIGIT -> {
        List<MatchResult> numbers =
            NUMERIC_ARGUMENT.matcher(new String(bytes, ISO_8859_1)).results().toList();
        bytes[numbers.isEmpty() ? from : numbers.get(from % numbers.size()).end() - 2] ^= 1;
      }
      case ZERO_RANGE -> Arrays.fill(bytes, from, to, (byte) 0);
      case LOSE_RANGE -> {
        return splice(bytes, from, to);
      }
      case REPEAT_RANGE -> {
        return splice(bytes, to, from);
      }
      case TRUNCATE -> {
        return Arrays.copyOf(bytes, from);
      }
      case DELETE_FILE -> throw new IllegalStateException();
    }
    return bytes;
  }

  /** The bytes before {@code headEnd}, followed by those from {@code tailStart} on. */
  private static byte[] splice(byte[] bytes, int headEnd, int tailStart) {
    byte[] result = Arrays.copyOf(bytes, headEnd + bytes.length - tailStart);
    System.arraycopy(bytes, tailStart, result, headEnd, bytes.length - tailStart);
    return result;
  }
}
