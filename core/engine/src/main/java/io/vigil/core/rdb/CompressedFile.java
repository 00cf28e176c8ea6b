package io.vigil.core.rdb;

import io.vigil.core.base.Lz4;
import io.vigil.core.base.Xxh32;
import io.vigil.core.rdb.RdbException.Kind;
import java.util.Locale;

/**
 * Unpacks an RDB file that Valkey 9.2 has compressed as a whole, as its bytes arrive. The RDB
 * inside has no checksum of its own, so only those of the LZ4 frame protect it.
 *
 * <pre>
 *   file  := "VCS" version(1) codec(1: LZ4, 2: Zstandard) 0 content(1: an RDB) frame
 *   frame := magic(4) flags block-size [content-size(8)] checksum(1) block* 0(4) [checksum(4)]
 *   block := length(4; the top bit marks stored bytes) bytes [checksum(4)]
 * </pre>
 */
public final class CompressedFile {
  public static final String SIGNATURE = "VCS";

  private static final int ENVELOPE_VERSION = 1;
  private static final int CODEC_LZ4 = 1;
  private static final int CODEC_ZSTANDARD = 2;
  private static final int CONTENT_RDB = 1;

  private static final long FRAME_MAGIC = 0x184D2204L;
  private static final int FRAME_VERSION = 0x40;
  private static final int INDEPENDENT_BLOCKS = 0x20;
  private static final int BLOCK_CHECKSUMS = 0x10;
  private static final int CONTENT_SIZE = 0x08;
  private static final int CONTENT_CHECKSUM = 0x04;
  private static final int OPTIONS =
      INDEPENDENT_BLOCKS | BLOCK_CHECKSUMS | CONTENT_SIZE | CONTENT_CHECKSUM;
  private static final long STORED = 0x8000_0000L;

  /** Receives the RDB, a block at a time. The array is valid during the call. */
  public interface Content {
    void accept(byte[] array, int offset, int length) throws RdbException;
  }

  private final RdbInput input = new RdbInput();
  private final Xxh32 contentHash = new Xxh32();
  private final Content content;
  private final boolean verifies;
  private State state = State.ENVELOPE;
  private int flags;
  private int largestBlockBytes;
  private long announcedBytes;
  private long contentBytes;

  /** The end of the earlier blocks' content, to which matches may refer, then room for a block. */
  private byte[] window;

  private int earlierBytes;

  private enum State {
    ENVELOPE,
    FRAME_HEADER,
    BLOCKS,
    DONE
  }

  /**
   * @param verifies whether the checksums of the blocks and the content are compared
   */
  public CompressedFile(Content content, boolean verifies) {
    this.content = content;
    this.verifies = verifies;
  }

  /** Takes the next bytes of the file, from its first on. */
  public void feed(byte[] source, int offset, int length) throws RdbException {
    input.append(source, offset, length);
    while (state != State.DONE && input.worthTrying()) {
      switch (state) {
        case ENVELOPE -> envelope();
        case FRAME_HEADER -> frameHeader();
        default -> block();
      }
      if (input.starved()) {
        input.rollback();
        return;
      }
      input.commit();
    }
  }

  public boolean isDone() {
    return state == State.DONE;
  }

  /** The number of the file's bytes that have been unpacked. */
  public long offset() {
    return input.offset();
  }

  int pendingBytes() {
    return input.pendingBytes();
  }

  boolean hasChecksums() {
    return has(BLOCK_CHECKSUMS | CONTENT_CHECKSUM);
  }

  private boolean has(int flag) {
    return (flags & flag) != 0;
  }

  private void envelope() throws RdbException {
    input.bytes(SIGNATURE.length());
    int version = input.octet();
    int codec = input.octet();
    int reserved = input.octet();
    int kind = input.octet();
    if (input.starved()) {
      return;
    }
    boolean isRdb = version == ENVELOPE_VERSION && reserved == 0 && kind == CONTENT_RDB;
    if (isRdb && codec == CODEC_ZSTANDARD) {
      throw new RdbException(
          Kind.UNSUPPORTED,
          0,
          "The RDB file is compressed with Zstandard, which Vigil cannot read. Unpack it with 'tail"
              + " -c +8 FILE | zstd -d > NEWFILE', or save it with rdbcompression lz4 or yes");
    }
    if (!isRdb || codec != CODEC_LZ4) {
      throw new RdbException(
          Kind.UNSUPPORTED,
          0,
          String.format(
              Locale.ROOT,
              "The file has an unknown kind of Valkey's compression (version %d, codec %d, flags"
                  + " %d, content %d). Save it with rdbcompression lz4 or yes",
              version,
              codec,
              reserved,
              kind));
    }
    state = State.FRAME_HEADER;
  }

  private void frameHeader() throws RdbException {
    long at = input.offset();
    long magic = input.littleEndian(4);
    flags = input.octet();
    int sizeCode = input.octet();
    announcedBytes = has(CONTENT_SIZE) ? input.littleEndian(8) : 0;
    byte[] header = input.uncommitted();
    int checksum = input.octet();
    if (input.starved()) {
      return;
    }
    if (magic != FRAME_MAGIC
        || (flags & ~OPTIONS) != FRAME_VERSION
        || (sizeCode & ~0x30) != 0x40
        || checksum != (Xxh32.of(header, 4, header.length - 4) >>> 8 & 0xFF)) {
      throw RdbInput.corrupt(at, "Invalid LZ4 frame header");
    }
    largestBlockBytes = 1 << (8 + 2 * (sizeCode >>> 4)); // 64 KiB to 4 MiB
    window = new byte[Lz4.WINDOW_BYTES + largestBlockBytes];
    state = State.BLOCKS;
  }

  private void block() throws RdbException {
    long at = input.offset();
    long header = input.littleEndian(4);
    if (header == 0) {
      frameEnd(at);
      return;
    }
    int length = (int) (header & ~STORED);
    if (length > largestBlockBytes) {
      throw RdbInput.corrupt(at, "An LZ4 block of " + length + " bytes");
    }
    input.bytes(length);
    int checksum = has(BLOCK_CHECKSUMS) ? (int) input.littleEndian(4) : 0;
    if (input.starved()) {
      return;
    }
    byte[] block = input.stringArray;
    int offset = input.stringOffset;
    if (verifies && has(BLOCK_CHECKSUMS) && checksum != Xxh32.of(block, offset, length)) {
      throw new RdbException(Kind.CHECKSUM, at, "Wrong checksum of an LZ4 block");
    }
    int end = earlierBytes + length;
    if ((header & STORED) != 0) {
      System.arraycopy(block, offset, window, earlierBytes, length);
    } else {
      end =
          Lz4.expand(block, offset, length, window, earlierBytes, earlierBytes + largestBlockBytes);
    }
    if (end < 0) {
      throw RdbInput.corrupt(at, "Invalid LZ4 block");
    }
    passOn(end);
  }

  private void passOn(int end) throws RdbException {
    int length = end - earlierBytes;
    contentBytes += length;
    contentHash.update(window, earlierBytes, length);
    content.accept(window, earlierBytes, length);
    earlierBytes = has(INDEPENDENT_BLOCKS) ? 0 : Math.min(end, Lz4.WINDOW_BYTES);
    System.arraycopy(window, end - earlierBytes, window, 0, earlierBytes);
  }

  private void frameEnd(long at) throws RdbException {
    int checksum = has(CONTENT_CHECKSUM) ? (int) input.littleEndian(4) : 0;
    if (input.starved()) {
      return;
    }
    if (verifies && has(CONTENT_CHECKSUM) && checksum != contentHash.value()) {
      throw new RdbException(Kind.CHECKSUM, at, "Wrong checksum of the LZ4 frame");
    }
    if (has(CONTENT_SIZE) && announcedBytes != contentBytes) {
      throw RdbInput.corrupt(at, "The LZ4 frame does not have the size that it announces");
    }
    state = State.DONE;
  }
}
