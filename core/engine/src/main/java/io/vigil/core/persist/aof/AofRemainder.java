package io.vigil.core.persist.aof;

import io.vigil.core.env.Disk.Seekable;
import java.io.IOException;
import java.util.function.Predicate;

/**
 * Searches the bytes around and after a broken record, where the framing can no longer be trusted.
 * A later trailer shows that the record was once complete.
 */
final class AofRemainder {
  static final int SECTOR_BYTES = 512;
  private static final int BLOCK_BYTES = 64 * 1024;

  private final Seekable file;
  private final long trailersFrom;
  private final Predicate<Trailer> isOwn;
  private final byte[] line = new byte[Trailer.MAX_BYTES];
  private int lineLength;
  private long offset;
  private long nonZeroBytes;
  private long firstZeroSector = Long.MAX_VALUE;
  private long syncedBytes = -1;
  private long firstTrailer = Long.MAX_VALUE;

  /** Looks for zeros from {@code from} on, and for trailers from {@code trailersFrom} on. */
  AofRemainder(Seekable file, long from, long trailersFrom, Predicate<Trailer> isOwn) {
    this.file = file;
    this.trailersFrom = trailersFrom;
    this.isOwn = isOwn;
    offset = from;
    nonZeroBytes = from;
  }

  /** Reads to the end, or until a trailer proves that more than {@code bytes} were fsynced. */
  void readUntilSyncedBeyond(long bytes) throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    file.seek(offset);
    int length;
    while (syncedBytes <= bytes && (length = file.read(block, 0, block.length)) > 0) {
      for (int i = 0; i < length; i++) {
        take(block[i]);
      }
    }
  }

  private void take(byte next) {
    offset++;
    if (next != 0) {
      nonZeroBytes = offset;
    } else if (offset % SECTOR_BYTES == 0 && offset - nonZeroBytes >= SECTOR_BYTES) {
      firstZeroSector = Math.min(firstZeroSector, offset - SECTOR_BYTES);
    }
    if (next == '#' && offset > trailersFrom) {
      line[0] = next;
      lineLength = 1;
    } else if (lineLength > 0 && lineLength < line.length) {
      line[lineLength++] = next;
      if (next == '\n') {
        lineEnded();
      }
    }
  }

  private void lineEnded() {
    Trailer trailer = Trailer.parse(line, lineLength);
    if (trailer != null && isOwn.test(trailer)) {
      firstTrailer = Math.min(firstTrailer, offset - lineLength);
      long synced = offset - lineLength - trailer.unsyncedBytes();
      syncedBytes = Math.max(syncedBytes, Math.max(0, synced));
    }
    lineLength = 0;
  }

  boolean hasTrailer() {
    return syncedBytes >= 0;
  }

  /** True if a trailer begins before the end of the sector that holds the byte at that offset. */
  boolean hasTrailerUpToSectorOf(long byteOffset) {
    return firstTrailer / SECTOR_BYTES <= byteOffset / SECTOR_BYTES;
  }

  /** The longest prefix that a trailer reports as fsynced. */
  long syncedBytes() {
    return syncedBytes;
  }

  /** The length of the file without its trailing zeros. */
  long nonZeroBytes() {
    return nonZeroBytes;
  }

  /** The offset of the first sector that holds only zeros, or {@link Long#MAX_VALUE}. */
  long firstZeroSector() {
    return firstZeroSector;
  }
}
