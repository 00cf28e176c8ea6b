package io.vigil.core.persist.store;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Offload.FileJob;
import io.vigil.core.rdb.RdbException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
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

  public String path() {
    return settings.dbFilename.get() + ".state";
  }

  public boolean exists() {
    return disk.exists(path());
  }

  /** The job that replaces the file with this content. */
  public FileJob writing(String group, List<SharedRecord> records, List<byte[]> libraries) {
    StringBuilder body = new StringBuilder(group).append('\n');
    Base64.Encoder encoder = Base64.getEncoder();
    for (SharedRecord record : records) {
      body.append(RECORD).append(encoder.encodeToString(Latin1.bytes(record.text()))).append('\n');
    }
    for (byte[] source : libraries) {
      body.append(LIBRARY).append(encoder.encodeToString(source)).append('\n');
    }
    String path = path();
    return () ->
        disk.replacePrivate(
            path, path + ".tmp", Latin1.bytes(checksum(body.toString()) + "\n" + body));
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
    String[] parts = disk.readText(path()).split("\n", 2);
    if (parts.length < 2 || !parts[0].equals(checksum(parts[1]))) {
      throw new IOException("it is damaged");
    }
    List<String> lines = parts[1].lines().toList();
    for (String line : lines.subList(1, lines.size())) {
      byte[] content = Base64.getDecoder().decode(line.substring(line.indexOf(' ') + 1));
      if (line.startsWith(LIBRARY)) {
        data.library(content);
      } else if (line.startsWith(RECORD)) {
        SharedRecord record = SharedRecord.parse(new String(content, StandardCharsets.ISO_8859_1));
        data.aux(record.field(), record.value());
      }
    }
    return lines.getFirst();
  }

  static String checksum(String body) {
    CRC32C crc = new CRC32C();
    crc.update(Latin1.bytes(body));
    return Long.toHexString(crc.getValue());
  }
}
