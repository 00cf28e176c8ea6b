package io.vigil.core.persist.store;

import io.vigil.core.base.Latin1;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.FileContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.zip.CRC32C;

/**
 * A private file of lines under one checksum, to which a job can add without writing it again.
 *
 * <pre>
 *   CRC-32C of the rest
 *   line ...
 *   line ...     an addition
 *   seal BYTES   ends it, and brings the checksum back to the value in the first line
 * </pre>
 *
 * <p>So an addition is one append, a reader finds where an interrupted one begins, and 0.9.0, which
 * only compares the checksum, reads the whole file. Each object stands for one version of the file.
 */
public final class GrowingFile implements FileContent {
  /** Below this size, a replacement costs no more than an addition. */
  public static final int SMALL_BYTES = 32 * 1024;

  private static final String SEAL = "seal";

  /** 0.9.0 decodes what follows the first space of any line. */
  private static final String SEAL_END = " \n";

  private static final int POLYNOMIAL = 0x82F63B78;
  private static final int PIECE_BYTES = 32 * 1024;

  private final String path;
  private final int checksum;

  /** Null if this version has no addition. */
  private final GrowingFile previous;

  private final FileContent part;
  private final long firstBytes;
  private final long bytes;

  private GrowingFile(
      String path, int checksum, GrowingFile previous, FileContent part, long added) {
    this.path = path;
    this.checksum = checksum;
    this.previous = previous;
    this.part = part;
    firstBytes = previous == null ? added : previous.firstBytes;
    bytes = previous == null ? added : previous.bytes + added;
  }

  /** Replaces the file, and blocks until that is durable. */
  public static GrowingFile write(Disk disk, String path, FileContent lines) throws IOException {
    CRC32C crc = new CRC32C();
    long length = measure(lines, crc);
    byte[] head = Latin1.bytes(Long.toHexString(crc.getValue()) + "\n");
    FileContent whole = joined(FileContent.of(head), lines);
    disk.replacePrivate(path, path + ".tmp", whole);
    return new GrowingFile(path, (int) crc.getValue(), null, whole, head.length + length);
  }

  /** Blocks likewise. After a failure, only {@link #write} may follow. */
  public GrowingFile add(Disk disk, FileContent lines) throws IOException {
    CRC32C crc = new CRC32C();
    crc.update(bytesBetween(0, checksum, ""));
    long length = measure(lines, crc);
    byte[] seal = length == 0 ? new byte[0] : seal(crc);
    FileContent addition = joined(lines, FileContent.of(seal));
    GrowingFile next =
        length == 0 ? this : new GrowingFile(path, checksum, this, addition, length + seal.length);
    disk.extendPrivate(path, bytes, addition, next);
    return next;
  }

  public long bytes() {
    return bytes;
  }

  public long addedBytes() {
    return bytes - firstBytes;
  }

  @Override
  public void writeTo(Sink sink) throws IOException {
    Deque<FileContent> parts = new ArrayDeque<>();
    for (GrowingFile version = this; version != null; version = version.previous) {
      parts.push(version.part);
    }
    for (FileContent each : parts) {
      each.writeTo(sink);
    }
  }

  private static FileContent joined(FileContent first, FileContent second) {
    return out -> {
      first.writeTo(out);
      second.writeTo(out);
    };
  }

  private static long measure(FileContent content, CRC32C crc) throws IOException {
    long[] length = {0};
    content.writeTo(
        piece -> {
          crc.update(piece);
          length[0] += piece.length;
        });
    return length[0];
  }

  /** Dots are added until the four bytes include no space or line break. */
  private byte[] seal(CRC32C crc) {
    StringBuilder line = new StringBuilder(SEAL);
    crc.update(Latin1.bytes(SEAL));
    while (true) {
      byte[] found = bytesBetween((int) crc.getValue(), checksum, SEAL_END);
      String text = new String(found, StandardCharsets.ISO_8859_1);
      if (!text.contains(" ") && !text.contains("\n")) {
        return Latin1.bytes(line + text + SEAL_END);
      }
      line.append('.');
      crc.update('.');
    }
  }

  /** The four bytes that, followed by {@code suffix}, lead from one checksum to another. */
  private static byte[] bytesBetween(int from, int to, String suffix) {
    int register = ~to;
    for (int i = suffix.length() - 1; i >= 0; i--) {
      register = rewound(register, Byte.SIZE) ^ suffix.charAt(i);
    }
    int word = rewound(register, Integer.SIZE) ^ ~from;
    return new byte[] {(byte) word, (byte) (word >> 8), (byte) (word >> 16), (byte) (word >> 24)};
  }

  /** The CRC's register before so many zero bits. */
  private static int rewound(int register, int bits) {
    int earlier = register;
    for (int i = 0; i < bits; i++) {
      earlier = earlier < 0 ? ((earlier ^ POLYNOMIAL) << 1) | 1 : earlier << 1;
    }
    return earlier;
  }

  /**
   * The lines that the checksum covers, without the seals. They are the only copy of the file in
   * memory. A last addition that is not whole is left out, since a crash has interrupted it.
   */
  public static Deque<String> read(Disk disk, String path) throws IOException {
    Deque<String> unchecked = readLines(disk, path);
    String expected = unchecked.poll();
    Deque<String> lines = new ArrayDeque<>();
    CRC32C crc = new CRC32C();
    int covered = 0;
    boolean damaged = false;
    while (!unchecked.isEmpty()) {
      String line = unchecked.remove();
      crc.update(Latin1.bytes(line));
      crc.update('\n');
      boolean isSeal = line.startsWith(SEAL);
      if (!isSeal) {
        lines.add(line);
      }
      if (Long.toHexString(crc.getValue()).equals(expected)) {
        covered = lines.size();
      } else {
        damaged |= isSeal && !unchecked.isEmpty();
      }
    }
    if (damaged || covered == 0) {
      throw new IOException("it is damaged");
    }
    while (lines.size() > covered) {
      lines.removeLast();
    }
    return lines;
  }

  private static Deque<String> readLines(Disk disk, String path) throws IOException {
    Deque<String> lines = new ArrayDeque<>();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    byte[] piece = new byte[PIECE_BYTES];
    try (DiskFile file = disk.open(path)) {
      int length;
      while ((length = file.read(piece, 0, piece.length)) >= 0) {
        int from = 0;
        for (int at = 0; at < length; at++) {
          if (piece[at] == '\n') {
            line.write(piece, from, at - from);
            lines.add(line.toString(StandardCharsets.ISO_8859_1));
            line.reset();
            from = at + 1;
          }
        }
        line.write(piece, from, length - from);
      }
    }
    return lines;
  }
}
