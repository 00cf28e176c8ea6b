package io.vigil.core.persist.store;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.FileContent;
import io.vigil.core.env.Offload.FileJob;
import io.vigil.core.rdb.RdbException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Keeps users, scripts, functions and settings on a group's node that has no data files.
 *
 * <pre>
 *   checksum of the rest
 *   group id
 *   record TEXT        in Base64, as is a library's source
 *   library SOURCE
 * </pre>
 */
public record StateFile(Disk disk, Settings settings) {
  /** Where this and the other small files of a node are written. A shutdown waits for it. */
  public static final String LANE = "state";

  private static final String RECORD = "record ";
  private static final String LIBRARY = "library ";

  /** Bytes that are encoded or read at a time. A multiple of three needs no padding in Base64. */
  private static final int PIECE_BYTES = 3 * 8192;

  public String path() {
    return Sidecar.STATE.path(settings);
  }

  public boolean exists() {
    return disk.exists(path());
  }

  /** The job that replaces the file with this content. */
  public FileJob writing(String group, List<SharedRecord> records, List<byte[]> libraries) {
    FileContent body =
        out -> {
          out.write(Latin1.bytes(group + "\n"));
          for (SharedRecord record : records) {
            writeLine(out, RECORD, Latin1.bytes(record.text()));
          }
          for (byte[] source : libraries) {
            writeLine(out, LIBRARY, source);
          }
        };
    FileContent whole =
        out -> {
          CRC32C crc = new CRC32C();
          body.writeTo(crc::update);
          out.write(Latin1.bytes(Long.toHexString(crc.getValue()) + "\n"));
          body.writeTo(out);
        };
    String path = path();
    return () -> disk.replacePrivate(path, path + ".tmp", whole);
  }

  private static void writeLine(FileContent.Sink out, String kind, byte[] content)
      throws IOException {
    out.write(Latin1.bytes(kind));
    for (int from = 0; from < content.length; from += PIECE_BYTES) {
      int to = Math.min(content.length, from + PIECE_BYTES);
      out.write(Base64.getEncoder().encode(Arrays.copyOfRange(content, from, to)));
    }
    out.write(new byte[] {'\n'});
  }

  /**
   * Throws unless the disk takes a replacement that is {@code moreBytes} longer. It waits for no
   * fsync, and the caller deletes {@code trial}.
   */
  public void writeTrial(String trial, long moreBytes) throws IOException {
    long bytes = moreBytes;
    if (exists()) {
      try (DiskFile present = disk.open(path())) {
        bytes += present.size();
      }
    }

    byte[] block = new byte[4096];
    try (DiskFile file = disk.create(trial)) {
      for (long written = 0; written <= bytes; written += block.length) {
        file.write(block, 0, block.length);
      }
    }
  }

  /** Returns the group id. */
  public String readInto(DataSet.Loading data) throws IOException, RdbException {
    Deque<String> lines = readLines();
    String group = lines.remove();
    while (!lines.isEmpty()) {
      String line = lines.remove();
      byte[] content = Base64.getDecoder().decode(line.substring(line.indexOf(' ') + 1));
      if (line.startsWith(LIBRARY)) {
        data.library(content);
      } else if (line.startsWith(RECORD)) {
        SharedRecord record = SharedRecord.parse(new String(content, StandardCharsets.ISO_8859_1));
        data.aux(record.field(), record.value());
      }
    }
    return group;
  }

  /**
   * The lines after the checksum, which they match. They are the only copy of the file in memory.
   */
  private Deque<String> readLines() throws IOException {
    Deque<String> lines = new ArrayDeque<>();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    byte[] piece = new byte[PIECE_BYTES];
    try (DiskFile file = disk.open(path())) {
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
    String expected = lines.poll();
    CRC32C crc = new CRC32C();
    for (String each : lines) {
      crc.update(Latin1.bytes(each));
      crc.update('\n');
    }
    if (lines.isEmpty() || line.size() > 0 || !Long.toHexString(crc.getValue()).equals(expected)) {
      throw new IOException("it is damaged");
    }
    return lines;
  }

  static String checksum(String body) {
    CRC32C crc = new CRC32C();
    crc.update(Latin1.bytes(body));
    return Long.toHexString(crc.getValue());
  }
}
