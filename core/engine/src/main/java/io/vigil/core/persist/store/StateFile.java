package io.vigil.core.persist.store;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.FileContent;
import io.vigil.core.rdb.RdbException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
 *
 * <p>It is a {@link GrowingFile}, in which a later record replaces an earlier one.
 */
public record StateFile(Disk disk, Settings settings) {
  /** Where this and the other small files of a node are written. A shutdown waits for it. */
  public static final String LANE = "state";

  private static final String RECORD = "record ";
  private static final String LIBRARY = "library ";

  /** Bytes that are encoded at a time. A multiple of three needs no padding in Base64. */
  private static final int PIECE_BYTES = 3 * 8192;

  public String path() {
    return Sidecar.STATE.path(settings);
  }

  public boolean exists() {
    return disk.exists(path());
  }

  /** All lines of a file. */
  public static FileContent content(
      String group, List<SharedRecord> records, List<byte[]> libraries) {
    return out -> {
      out.write(Latin1.bytes(group + "\n"));
      lines(records, libraries).writeTo(out);
    };
  }

  /** The lines that add these records and libraries. */
  public static FileContent lines(List<SharedRecord> records, List<byte[]> libraries) {
    return out -> {
      for (SharedRecord record : records) {
        writeLine(out, RECORD, Latin1.bytes(record.text()));
      }
      for (byte[] source : libraries) {
        writeLine(out, LIBRARY, source);
      }
    };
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
   * Throws unless the disk takes {@code moreBytes}, and with {@code replaces} a copy of the file
   * too. It waits for no fsync, and the caller deletes {@code trial}.
   */
  public void writeTrial(String trial, long moreBytes, boolean replaces) throws IOException {
    long bytes = moreBytes;
    if (replaces && exists()) {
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
    Deque<String> lines = GrowingFile.read(disk, path());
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

  static String checksum(String body) {
    CRC32C crc = new CRC32C();
    crc.update(Latin1.bytes(body));
    return Long.toHexString(crc.getValue());
  }
}
