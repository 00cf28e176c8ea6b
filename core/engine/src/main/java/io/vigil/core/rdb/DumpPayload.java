package io.vigil.core.rdb;

import io.vigil.core.base.Crc64;
import io.vigil.core.base.OutputBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The serialized value of DUMP, RESTORE and MIGRATE.
 *
 * <pre>
 *   [NO_EVICTION] type(1) | value as in an RDB | RDB version (2, little endian) | CRC64 of all before (8, little endian)
 * </pre>
 *
 * <p>In a move between shards, two bytes with the value's encoding precede the version. Servers
 * that do not know them ignore what follows a value.
 */
public final class DumpPayload {
  private static final int FOOTER_BYTES = 10;
  private static final int CHECKSUM_BYTES = 8;

  private DumpPayload() {}

  /** The payload of the type and value that have been written to {@code encoder}. */
  public static byte[] of(RdbEncoder encoder, int version) {
    encoder.littleEndian(version, 2);
    encoder.littleEndian(Crc64.update(0, encoder.array(), 0, encoder.size()), CHECKSUM_BYTES);
    return Arrays.copyOf(encoder.array(), encoder.size());
  }

  /** Follows the value. */
  public static void addEncoding(RdbEncoder encoder, int code) {
    encoder.octet(RdbFormat.AUX);
    encoder.octet(code);
  }

  /** Completes the payload that {@code encoder} has streamed, unless its target has overflowed. */
  public static void finish(RdbEncoder encoder, int version) {
    OutputBuffer payload = encoder.drain();
    if (!payload.isOverflown()) {
      encoder.littleEndian(version, 2);
      encoder.littleEndian(encoder.drain().crc64(), CHECKSUM_BYTES);
      encoder.drain();
    }
  }

  /** The RDB version of an intact payload. */
  public static int version(byte[] array, int offset, int length) {
    int footer = offset + length - FOOTER_BYTES;
    return array[footer] & 0xFF | (array[footer + 1] & 0xFF) << 8;
  }

  /** True when an intact payload is of a version that a Redis 7.0 does not read. */
  public static boolean isNewer(byte[] array, int offset, int length) {
    return version(array, offset, length) > RdbFormat.WRITTEN_VERSION;
  }

  /** True if an intact payload begins with Redis 8.12's mark of a key that is never evicted. */
  public static boolean isProtected(byte[] array, int offset, int length) {
    return (array[offset] & 0xFF) == RdbFormat.NO_EVICTION
        && RdbFormat.hasTemplates(version(array, offset, length));
  }

  /**
   * True when {@code check} accepts the version and, unless {@code skipChecksum}, the checksum
   * fits.
   */
  public static boolean isIntact(
      byte[] array, int offset, int length, VersionCheck check, boolean skipChecksum) {
    if (length < FOOTER_BYTES || !check.accepts(version(array, offset, length))) {
      return false;
    }
    int footer = offset + length - FOOTER_BYTES;
    long stored = 0;
    for (int i = 0; i < CHECKSUM_BYTES; i++) {
      stored |= (array[footer + 2 + i] & 0xFFL) << (8 * i);
    }
    return skipChecksum || stored == Crc64.update(0, array, offset, length - CHECKSUM_BYTES);
  }

  /**
   * True if the checksum is zero, as in the payloads that Redis 8 replicates for HIMPORT and slot
   * migrations.
   */
  public static boolean lacksChecksum(byte[] array, int offset, int length) {
    int end = offset + length;
    return length >= FOOTER_BYTES
        && Arrays.equals(
            array, end - CHECKSUM_BYTES, end, new byte[CHECKSUM_BYTES], 0, CHECKSUM_BYTES);
  }

  /** The same content with a checksum, and with a version that a strict check accepts. */
  public static byte[] resealed(byte[] payload) {
    int version = version(payload, 0, payload.length);
    RdbEncoder encoder = new RdbEncoder(false);
    encoder.raw(payload, 0, payload.length - FOOTER_BYTES);
    return of(encoder, Math.min(version, RdbFormat.newestInFamilyOf(version)));
  }

  /** The payload of libraries of functions: what a data file has of them, and the footer. */
  public static byte[] ofLibraries(List<byte[]> sources) {
    RdbEncoder encoder = new RdbEncoder(true);
    for (byte[] source : sources) {
      encoder.octet(RdbFormat.FUNCTION2);
      encoder.string(source, 0, source.length);
    }
    return of(encoder, RdbFormat.WRITTEN_VERSION);
  }

  /**
   * The sources of the libraries in an intact payload.
   *
   * @throws RdbException when it holds anything else, or unpacks to more than {@code mostBytes}
   */
  public static List<byte[]> libraries(byte[] payload, long mostBytes) throws RdbException {
    RdbInput input = new RdbInput();
    input.wrap(payload, 0, payload.length - FOOTER_BYTES, mostBytes);
    List<byte[]> sources = new ArrayList<>();
    while (input.offset() < payload.length - FOOTER_BYTES) {
      if (input.octet() != RdbFormat.FUNCTION2) {
        throw RdbInput.corrupt(input.offset(), "given type is not a function");
      }
      input.string();
      if (input.starved()) {
        throw RdbInput.corrupt(input.offset(), "Failed loading library code");
      }
      input.holdCopy(input.stringLength);
      sources.add(input.copyString());
    }
    return sources;
  }

  /** Takes the start of the value in a payload, and returns the receiver of its elements. */
  public interface Receiver {
    ValueVisitor value(int rdbType, RdbValue value);
  }

  /**
   * Tells the value in an intact payload.
   *
   * @return the code of the encoding that follows the value, or -1
   * @throws RdbException when it does not hold exactly one value of a type we have
   */
  public static int read(
      ValueDecoder types,
      byte[] array,
      int offset,
      int length,
      LongSupplier longestStringBytes,
      Receiver receiver)
      throws RdbException {
    RdbInput input = new RdbInput();
    input.wrap(array, offset, length - FOOTER_BYTES, 0);
    input.limitStrings(longestStringBytes);
    if (isProtected(array, offset, length)) {
      input.octet();
    }
    int type = input.octet();
    input.version = version(array, offset, length);
    try {
      RdbValue value = start(types, type, input);
      ValueVisitor elements = receiver.value(type, value);
      value.read(elements);
      requireFed(input);
      elements.end();
    } catch (RdbException e) {
      boolean mayBeNewer =
          e.kind() == RdbException.Kind.UNKNOWN_ENCODING && RdbFormat.isUntried(input.version);
      throw mayBeNewer ? Unreadable.encodingInPayload(type, e) : e;
    }
    int code = input.octet() == RdbFormat.AUX ? input.octet() : -1;
    return input.starved() ? -1 : code;
  }

  private static RdbValue start(ValueDecoder types, int type, RdbInput input) throws RdbException {
    if (type == RdbFormat.TYPE_MODULE || type == RdbFormat.TYPE_MODULE_2) {
      ModuleValue value = new ModuleValue(input);
      requireFed(input);
      String missing = value.missing(types, type);
      if (missing != null) {
        throw new RdbException(RdbException.Kind.UNSUPPORTED, 0, missing);
      }
      return value;
    }
    if (!input.knows(types, type)) {
      throw Unreadable.of(type, input.version).inPayload();
    }
    RdbValue value = input.value(types, type);
    requireFed(input);
    return value;
  }

  private static void requireFed(RdbInput input) throws RdbException {
    if (input.starved()) {
      throw RdbInput.corrupt(input.offset(), "the value ends too early");
    }
  }
}
