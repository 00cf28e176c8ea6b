package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Rng;
import java.util.Arrays;
import java.util.Comparator;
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
  /** A file of the AOF is replaced by the one that it has replaced. */
  OLDER_FILE,
  /** A file of the AOF is replaced by another node's. */
  FOREIGN_FILE,
  ZERO_RANGE,
  LOSE_RANGE,
  TRUNCATE,
  EMPTY_FILE;

  private static final Pattern NUMERIC_ARGUMENT = Pattern.compile("\n\\d+\r");

  /** True if the result can look like a write that a power cut interrupted. */
  boolean canShortenLog() {
    return compareTo(ZERO_RANGE) >= 0;
  }

  /** Damages one data file, most often the last incremental AOF; false if there is none. */
  boolean apply(SimMachine machine, Rng rng) {
    SimDisk disk = machine.disk();
    if (this == OLDER_FILE || this == FOREIGN_FILE) {
      return replace(machine, rng.nextInt(2) == 0);
    }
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

  /** Spares a file in the moment before the AOF's record names it, when nothing could tell. */
  boolean replace(SimMachine machine, boolean base) {
    SimDisk disk = machine.disk();
    disk.settle();
    String path = aofFile(disk, base);
    byte[] record = disk.contentOf("appendonlydir/appendonly.aof.record");
    byte[] other = this == OLDER_FILE ? disk.formerContent(base) : foreignContent(machine, base);
    if (path == null || record == null || other == null) {
      return false;
    }
    String proof = "type " + (base ? "b" : "i") + " seq " + sequenceOf(path) + " bytes [1-9]";
    if (!Pattern.compile(proof).matcher(new String(record, ISO_8859_1)).find()) {
      return false;
    }
    disk.install(path, other);
    return true;
  }

  private static byte[] foreignContent(SimMachine machine, boolean base) {
    return machine.others().stream()
        .map(SimMachine::disk)
        .filter(disk -> aofFile(disk, base) != null)
        .map(disk -> disk.contentOf(aofFile(disk, base)))
        .findFirst()
        .orElse(null);
  }

  /** The latest base or incremental file; null if there is none. */
  static String aofFile(SimDisk disk, boolean base) {
    return disk.paths().stream()
        .filter(path -> path.startsWith("appendonlydir/appendonly.aof."))
        .filter(path -> path.endsWith(base ? ".base.rdb" : ".incr.aof"))
        .max(Comparator.comparingLong(DiskDamage::sequenceOf))
        .orElse(null);
  }

  private static long sequenceOf(String path) {
    return Long.parseLong(path.split("\\.")[2]);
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
      case EMPTY_FILE -> {
        return new byte[0];
      }
      case DELETE_FILE, OLDER_FILE, FOREIGN_FILE -> throw new IllegalStateException();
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
