package io.vigil.core.persist.aof;

import io.vigil.core.base.Latin1;
import io.vigil.core.propagation.Position;
import java.util.zip.CRC32C;

/**
 * The checksums of a {@link ChecksumChain}, for a tool that edits a file. Unlike {@link AofScan},
 * it goes on after a section that fails, so that the tool can name every section that has changed.
 */
public final class SectionSums {
  private final CRC32C crc = new CRC32C();

  public static boolean isTrailer(String annotation) {
    return Trailer.hasPrefix(Latin1.bytes(annotation), annotation.length());
  }

  /** The length that this annotation states for the preceding file, or -1 if it states none. */
  public static long previousBytes(String annotation) {
    return annotation.startsWith(ChecksumChain.PREVIOUS)
        ? Position.number(annotation.substring(ChecksumChain.PREVIOUS.length()).strip())
        : -1;
  }

  /** The annotation that states the length of the preceding file. */
  public static byte[] link(long previousBytes) {
    return ChecksumChain.line(ChecksumChain.PREVIOUS + previousBytes);
  }

  /** Adds bytes other than a trailer to the section. */
  public void add(byte[] bytes, int length) {
    crc.update(bytes, 0, length);
  }

  /** Ends the section at a trailer that was read; true if that has the section's checksum. */
  public boolean verify(String trailer) {
    byte[] line = Latin1.bytes(trailer);
    Trailer read = Trailer.parse(line, line.length);
    boolean holds = read != null && read.crc() == (int) crc.getValue();
    begin(line);
    return holds;
  }

  /** Ends the section with a new trailer. The file must be fsynced before it is put in place. */
  public byte[] seal(long seed) {
    byte[] line = new Trailer((int) seed & Trailer.MAX_TAG, 0, (int) crc.getValue()).encode();
    begin(line);
    return line;
  }

  private void begin(byte[] trailer) {
    crc.reset();
    crc.update(trailer);
  }
}
