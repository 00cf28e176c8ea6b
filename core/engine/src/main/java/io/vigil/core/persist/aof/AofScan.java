package io.vigil.core.persist.aof;

import io.vigil.core.env.Disk.Seekable;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Verifies the {@link ChecksumChain} of a file of commands before any of them runs. It follows the
 * commands' framing, so text inside a value is never taken for a trailer.
 *
 * <p>Bytes after the last trailer come from a crash or from a server that writes no checksums. They
 * are left to the loader, except for the zeros and the garbage that a power cut leaves.
 */
public final class AofScan {
  private static final int BLOCK_BYTES = 64 * 1024;
  private static final int STEP_BYTES = 1024 * 1024;
  private static final int EOF = -1;

  /** What is wrong with a file. */
  public enum Fault {
    NONE,
    /** The file ends in zeros where its last writes should be. */
    ZERO_TAIL,
    /** Other bytes stand in place of writes that are not known to have been fsynced. */
    GARBLED_TAIL,
    DAMAGE
  }

  /**
   * The result of a scan.
   *
   * @param goodBytes the length of the prefix that may be loaded
   * @param problem describes the fault; null if there is none
   * @param previousBytes the length that the preceding file must have, or -1 if unknown
   * @param needsRewrite an fsync failed, so what was read may exist only in the page cache
   */
  public record Verdict(
      Fault fault,
      long goodBytes,
      String problem,
      ChecksumChain.Tail tail,
      long previousBytes,
      boolean needsRewrite) {
    /** For a file that has its own checksum. */
    public static Verdict unchecked(long bytes) {
      return new Verdict(Fault.NONE, bytes, null, ChecksumChain.Tail.NONE, -1, false);
    }

    /** Why a preceding file of {@code bytes} is not the one that was written, or null. */
    public String problemOfPrevious(long bytes) {
      return previousBytes < 0 || previousBytes == bytes
          ? null
          : "it ends at offset " + bytes + " instead of " + previousBytes;
    }
  }

  private final Seekable file;
  private final byte[] block = new byte[BLOCK_BYTES];
  private final byte[] line = new byte[Trailer.MAX_BYTES];
  private final CRC32C crc = new CRC32C();
  private long blockOffset;
  private int at;
  private int limit;

  /** The checksum includes the block up to here. */
  private int summed;

  private int lastByte;
  private long recordOffset;
  private long verifiedBytes;
  private ChecksumChain.Tail tail = ChecksumChain.Tail.NONE;
  private boolean mismatch;
  private long previousBytes = -1;
  private boolean awaitsEnd;
  private boolean needsRewrite;

  // What has been read since the last trailer.
  private boolean irregular;
  private boolean hasSectorInValue;

  /** The end of the last record before the first irregular one since the last trailer. */
  private long regularBytes;

  /** The last trailer that was read has this file's tag. */
  private boolean hasOwnTag;

  private boolean findsGarbledTail;
  private boolean beginsWithChecksums;
  private boolean hasOneWriter;

  /** Reads {@code file} from its start; the caller closes it. */
  public AofScan(Seekable file) {
    this.file = file;
  }

  /**
   * Tells a {@link Fault#GARBLED_TAIL} from damage, for a node that can do without that tail.
   *
   * @param ownFile false if a server that writes no checksums may have begun the file
   * @param oneWriter false if such a server may have appended to it, or a user may have edited it
   */
  public void findGarbledTail(boolean ownFile, boolean oneWriter) {
    findsGarbledTail = true;
    beginsWithChecksums = ownFile;
    hasOneWriter = oneWriter;
  }

  /** Scans some more; null until the verdict is known. */
  public Verdict step() throws IOException {
    long until = offset() + STEP_BYTES;
    while (offset() < until) {
      recordOffset = offset();
      regularBytes = irregular ? regularBytes : recordOffset;
      if (at == limit && !refill()) {
        if (irregular && mayBeGarbled()) {
          return diagnose();
        }
        return awaitsEnd
            ? verdict(Fault.DAMAGE, verifiedBytes, "it ends early, at offset " + recordOffset)
            : verdict(Fault.NONE, recordOffset, null);
      }
      if (!(block[at] == '#' ? annotation() : command())) {
        return diagnose();
      }
    }
    return null;
  }

  private long offset() {
    return blockOffset + at;
  }

  private boolean refill() throws IOException {
    sumUpToHere();
    blockOffset += limit;
    at = 0;
    summed = 0;
    limit = Math.max(0, file.read(block, 0, block.length));
    return limit > 0;
  }

  private void sumUpToHere() {
    crc.update(block, summed, at - summed);
    summed = at;
  }

  private int next() throws IOException {
    lastByte = at == limit && !refill() ? EOF : block[at++] & 0xff;
    return lastByte;
  }

  /** As lenient as the loader: what it accepted may since have been covered by a checksum. */
  private boolean command() throws IOException {
    if (block[at] == '\r' || block[at] == '\n') {
      irregular = true;
      at++;
      return true;
    }
    long count = header('*');
    long longest = 0;
    for (long i = 0; i < count; i++) {
      long length = header('$');
      if (length < 0 || !skip(length) || !separator('\r') || !separator('\n')) {
        return false;
      }
      longest = Math.max(longest, length);
    }
    hasSectorInValue |= longest >= AofRemainder.SECTOR_BYTES;
    return count >= 0;
  }

  private boolean separator(char expected) throws IOException {
    irregular |= next() > 0 && lastByte != expected;
    return lastByte > 0;
  }

  /** Reads a line such as {@code $3}; -1 if there is none. */
  private long header(char mark) throws IOException {
    if (next() != mark) {
      return -1;
    }
    long number = 0;
    while (next() >= '0' && lastByte <= '9' && number < Long.MAX_VALUE / 100) {
      number = number * 10 + (lastByte - '0');
    }
    return lastByte == '\r' && separator('\n') ? number : -1;
  }

  private boolean skip(long bytes) throws IOException {
    long left = bytes;
    while (left > limit - at) {
      left -= limit - at;
      at = limit;
      if (!refill()) {
        lastByte = EOF;
        return false;
      }
    }
    at += (int) left;
    return true;
  }

  private boolean annotation() throws IOException {
    sumUpToHere();
    int sectionCrc = (int) crc.getValue();
    int length = 0;
    do {
      int before = lastByte;
      if (next() <= 0) {
        return false;
      }
      irregular |= lastByte > '~' || (lastByte == '\n' && before != '\r');
      if (length < line.length) {
        line[length++] = (byte) lastByte;
      }
    } while (lastByte != '\n');
    if (Trailer.hasPrefix(line, length)) {
      return verify(length, sectionCrc);
    }
    String text = new String(line, 0, length, StandardCharsets.ISO_8859_1).strip();
    if (text.startsWith(ChecksumChain.PREVIOUS) && verifiedBytes == 0) {
      previousBytes = Position.number(text.substring(ChecksumChain.PREVIOUS.length()));
    }
    awaitsEnd = text.equals(ChecksumChain.BEGIN) || (awaitsEnd && !text.equals(ChecksumChain.END));
    needsRewrite |= text.equals(ChecksumChain.REWRITE);
    return true;
  }

  private boolean verify(int length, int sectionCrc) {
    Trailer trailer = Trailer.parse(line, length);
    hasOwnTag = trailer != null && isOwn(trailer);
    mismatch = !hasOwnTag || trailer.crc() != sectionCrc;
    if (!mismatch) {
      crc.reset();
      crc.update(line, 0, length);
      summed = at;
      verifiedBytes = offset();
      irregular = false;
      hasSectorInValue = false;
      tail = new ChecksumChain.Tail(trailer.tag(), recordOffset);
    }
    return !mismatch;
  }

  private boolean isOwn(Trailer trailer) {
    return verifiedBytes == 0 || trailer.tag() == tail.tag();
  }

  /** The record at {@link #recordOffset} is incomplete, malformed or fails its checksum. */
  private Verdict diagnose() throws IOException {
    long failedAt = offset();
    boolean chained = verifiedBytes > 0 || mismatch;
    AofRemainder rest =
        new AofRemainder(file, chained ? verifiedBytes : recordOffset, recordOffset, this::isOwn);
    rest.readUntilSyncedBeyond(verifiedBytes);
    boolean endsAtZero = lastByte == 0;
    boolean sealed = mismatch || rest.hasTrailer();
    boolean foreign = irregular || (endsAtZero ? rest.nonZeroBytes() > failedAt : lastByte > 0);
    boolean garbled =
        hasOneWriter
            ? sealed || foreign || (hasSectorInValue && chained)
            : sealed ? mayBeWholeSectors(rest, failedAt) : foreign;
    if (garbled && mayBeGarbled() && rest.syncedBytes() <= verifiedBytes) {
      long good = sealed || hasOneWriter ? verifiedBytes : wholeBytes(rest);
      return verdict(Fault.GARBLED_TAIL, good, "no checksum holds after offset " + good);
    }
    if (sealed) {
      return verdict(
          Fault.DAMAGE, verifiedBytes, "its checksum fails from offset " + verifiedBytes);
    }
    if (endsAtZero && (chained || rest.nonZeroBytes() < failedAt)) {
      // A zeroed page inside a value leaves the framing intact.
      long good = chained ? Math.min(recordOffset, rest.firstZeroSector()) : recordOffset;
      return verdict(Fault.ZERO_TAIL, good, "it ends in zeros after offset " + good);
    }
    return verdict(Fault.NONE, file.size(), null);
  }

  /**
   * Whether a power cut explains a failure that a trailer follows, which an edit or a flipped bit
   * does not. Its garbage reaches the end of a sector, and breaks the framing unless a value holds
   * it.
   */
  private boolean mayBeWholeSectors(AofRemainder rest, long failedAt) {
    return mismatch ? !hasOwnTag || hasSectorInValue : !rest.hasTrailerUpToSectorOf(failedAt - 1);
  }

  /** Whole commands without a trailer may be writes that another server has acknowledged. */
  private long wholeBytes(AofRemainder rest) {
    return Math.max(verifiedBytes, Math.min(regularBytes, rest.firstZeroSector()));
  }

  private boolean mayBeGarbled() {
    return findsGarbledTail
        && (verifiedBytes > 0 || beginsWithChecksums || (hasOneWriter && recordOffset == 0));
  }

  private Verdict verdict(Fault fault, long goodBytes, String problem) {
    long verifiedPrevious = verifiedBytes == 0 ? -1 : previousBytes;
    return new Verdict(fault, goodBytes, problem, tail, verifiedPrevious, needsRewrite);
  }
}
