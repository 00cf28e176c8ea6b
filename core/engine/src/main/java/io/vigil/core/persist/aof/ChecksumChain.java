package io.vigil.core.persist.aof;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Disk.DiskFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Computes the checksum annotations of one AOF file. Redis skips them.
 *
 * <pre>
 *   #CRC:tag:unsynced:crc   ends a section; see {@link Trailer}
 *   #PREV:length            in a file's first section: the length of the incremental AOF before it
 *   #BEGIN ... #END         enclose a base in command format
 *   #REWRITE                an fsync of this file failed, so it must be replaced
 *   #SYNCED                 fills a section whose trailer only reports the last fsync
 * </pre>
 *
 * Each checksum covers the previous trailer and all bytes since, so a missing or repeated section
 * breaks the chain just as a changed byte does.
 */
public final class ChecksumChain {
  static final String PREVIOUS = "#PREV:";
  static final String BEGIN = "#BEGIN";
  static final String END = "#END";
  static final String SYNCED = "#SYNCED";
  static final String REWRITE = "#REWRITE";

  private static final int READ_BYTES = 64 * 1024;

  private final CRC32C crc = new CRC32C();
  private final int tag;

  /**
   * Where the chain of an existing file ends.
   *
   * @param tag -1 if the file has no trailer
   * @param offset where its last trailer begins, or 0
   */
  public record Tail(int tag, long offset) {
    public static final Tail NONE = new Tail(-1, 0);
  }

  /** Starts a chain; {@code seed} should be random. */
  ChecksumChain(long seed) {
    this.tag = (int) seed & Trailer.MAX_TAG;
  }

  /** Continues a file's chain. The next trailer also covers what another server has appended. */
  static ChecksumChain resume(DiskFile reader, Tail tail, long seed) throws IOException {
    ChecksumChain chain = new ChecksumChain(tail.tag() < 0 ? seed : tail.tag());
    byte[] block = new byte[READ_BYTES];
    reader.seek(tail.offset());
    int length;
    while ((length = reader.read(block, 0, block.length)) > 0) {
      chain.crc.update(block, 0, length);
    }
    return chain;
  }

  int tag() {
    return tag;
  }

  /** Adds what {@code buffer} holds after its first {@code skipped} bytes to the section. */
  void update(OutputBuffer buffer, long skipped) {
    buffer.addTo(crc, skipped);
  }

  /** Ends the section and returns its trailer, with which the next checksum begins. */
  byte[] seal(long unsyncedBytes) {
    byte[] line = new Trailer(tag, unsyncedBytes, (int) crc.getValue()).encode();
    crc.reset();
    crc.update(line);
    return line;
  }

  static byte[] line(String annotation) {
    return (annotation + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
  }
}
