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
 *   padding      only where the checksum would have fewer than eight digits
 * </pre>
 *
 * <p>An addition counts once it is durable and the checksum has been overwritten. So lines beyond
 * the checksum are from an interrupted addition, and a file that has lost any other byte is
 * damaged. 0.9.0 reads the same format. Each object stands for one version of the file.
 */
public final class GrowingFile implements FileContent {
  /** Below this size, a replacement costs no more than an addition. */
  public static final int SMALL_BYTES = 32 * 1024;

  /** 0.9.0 decodes what follows the first space of any line. */
  private static final String PADDING = "padding ";

  private static final int HEAD_BYTES = 9;
  private static final int POLYNOMIAL = 0x82F63B78;
  private static final int PIECE_BYTES = 32 * 1024;

  private final String path;
  private final int checksum;

  /** Null if this version has no addition. */
  private final GrowingFile previous;

  private final FileContent part;
  private final long firstBytes;
  private final long bytes;

  private GrowingFile(String path, GrowingFile previous, FileContent lines) throws IOException {
    this.path = path;
    this.previous = previous;
    CRC32C crc = continuing(previous == null ? 0 : previous.checksum);
    long added = measure(lines, crc);
    StringBuilder padding = new StringBuilder();
    while (crc.getValue() >>> 28 == 0) {
      crc.update(Latin1.bytes(PADDING + "\n"));
      padding.append(PADDING + "\n");
    }
    part = joined(lines, FileContent.of(Latin1.bytes(padding.toString())));
    checksum = (int) crc.getValue();
    bytes = (previous == null ? HEAD_BYTES : previous.bytes) + added + padding.length();
    firstBytes = previous == null ? bytes : previous.firstBytes;
  }

  /** Replaces the file, and blocks until that is durable. */
  public static GrowingFile write(Disk disk, String path, FileContent lines) throws IOException {
    GrowingFile file = new GrowingFile(path, null, lines);
    disk.replacePrivate(path, path + ".tmp", file);
    return file;
  }

  /** Blocks likewise. After a failure, only {@link #write} may follow. */
  public GrowingFile add(Disk disk, FileContent lines) throws IOException {
    GrowingFile next = new GrowingFile(path, this, lines);
    GrowingFile result = next.bytes == bytes ? this : next;
    disk.extendPrivate(path, bytes, next.part, next.head(), result);
    return result;
  }

  private byte[] head() {
    return Latin1.bytes(Integer.toHexString(checksum) + "\n");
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
    sink.write(head());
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

  /**
   * A CRC that goes on from {@code checksum}. The class cannot be given one, so it gets the four
   * bytes that lead there.
   */
  private static CRC32C continuing(int checksum) {
    int register = ~checksum;
    for (int i = 0; i < Integer.SIZE; i++) {
      register = register < 0 ? ((register ^ POLYNOMIAL) << 1) | 1 : register << 1;
    }
    CRC32C crc = new CRC32C();
    for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
      crc.update(~register >>> shift);
    }
    return crc;
  }

  /** The lines that the checksum covers. They are the only copy of the file in memory. */
  public static Deque<String> read(Disk disk, String path) throws IOException {
    Deque<String> unchecked = readLines(disk, path);
    String expected = unchecked.poll();
    Deque<String> lines = new ArrayDeque<>();
    CRC32C crc = new CRC32C();
    int covered = 0;
    while (!unchecked.isEmpty()) {
      String line = unchecked.remove();
      crc.update(Latin1.bytes(line));
      crc.update('\n');
      if (!line.equals(PADDING)) {
        lines.add(line);
      }
      covered = Long.toHexString(crc.getValue()).equals(expected) ? lines.size() : covered;
    }
    if (covered == 0) {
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
