package io.vigil.core.rdb;

import io.vigil.core.base.Crc64;
import io.vigil.core.base.Lzf;
import io.vigil.core.base.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Bytes of an RDB as they arrive, read element by element.
 *
 * <pre>
 *   buffer: [ taken | elements being read | not yet read | free ]
 *                   ^ mark                ^ position     ^ limit
 * </pre>
 *
 * <p>A reader asks for elements as if all bytes were there. When they run out, the input says
 * {@link #starved()} and answers zeros and empty strings until {@link #rollback}, after which the
 * same elements are asked for again with more bytes; {@link #commit} makes what has been read
 * final. So no element needs a state of its own, and memory grows only with bytes that have really
 * come.
 */
public final class RdbInput {
  /** A match of three bytes stands for at most 264: no packed string grows more than this. */
  private static final long LARGEST_LZF_RATIO = 88;

  /** Longer strings that are made here get an array of their own. */
  private static final int LONGEST_SHARED = 16 * 1024;

  private static final int LONG_ELEMENT = 1 << 20;

  /** What a string in a list takes beside its bytes. */
  private static final int COPY_BYTES = 32;

  private static final byte[] EMPTY = new byte[0];

  private byte[] buffer = new byte[0];
  private int mark;
  private int position;
  private int limit;
  private boolean starved;
  private boolean complete;
  private int missing;
  private long committedBytes;
  private long checksum;
  private final RdbValue.Text text = new RdbValue.Text();
  private LongSupplier longestStringBytes = () -> Long.MAX_VALUE;

  /** What was unpacked or copied since the last commit. It shares the limit of a single string. */
  private long heldBytes;

  /** The part of that limit which {@link #templates} have taken. */
  private long templateBytes;

  /** Strings made since the last commit, one behind the other. */
  private byte[] shared = EMPTY;

  private int sharedBytes;

  /** Where the last string that {@link #string} read lies. */
  public byte[] stringArray = EMPTY;

  public int stringOffset;
  public int stringLength;

  /** Whether committed bytes are added to the checksum. */
  boolean checksums;

  /** The RDB version, which decides what the types above 21 mean. */
  int version;

  /** The field names of the hash templates that the file has defined, by id. */
  private final Map<Long, List<byte[]>> templates = new HashMap<>();

  /** Reads the whole of {@code source} in place. */
  public static RdbInput of(byte[] source, long longestString) {
    RdbInput input = new RdbInput();
    input.wrap(source, 0, source.length, longestString);
    return input;
  }

  /** Reads complete input in place; nothing may be appended. */
  void wrap(byte[] source, int offset, int length, long longestString) {
    complete = true;
    buffer = source;
    mark = offset;
    position = offset;
    limit = offset + length;
    longestStringBytes = () -> longestString;
  }

  void limitStrings(LongSupplier longest) {
    longestStringBytes = longest;
  }

  private void requireMemory(long at, long bytes) throws RdbException {
    long total = bytes + heldBytes + templateBytes;
    if (total > LONGEST_SHARED && total > longestStringBytes.getAsLong()) {
      String what = total == bytes ? "a string" : "strings";
      throw new RdbException(
          RdbException.Kind.NO_ROOM, at, "no memory for " + what + " of " + total + " bytes");
    }
  }

  private void hold(long at, long bytes) throws RdbException {
    requireMemory(at, bytes);
    heldBytes += bytes;
  }

  public long heldBytes() {
    return heldBytes;
  }

  /** Call before adding a copy of a string to a list. Throws if there is no memory for it. */
  public void holdCopy(int length) throws RdbException {
    hold(offset(), (long) length + COPY_BYTES);
  }

  /** Reads the length of a long, uncompressed string. Otherwise reads nothing and returns 0. */
  long longStringLength() throws RdbException {
    if (!has(1) || (buffer[position] & 0xC0) != RdbFormat.LENGTH_32_BITS) {
      return 0;
    }
    int start = position;
    long length = length();
    if (length < LONG_ELEMENT / 4 || length > Integer.MAX_VALUE - 64) {
      position = start;
      return 0;
    }
    return length;
  }

  /** As {@link #longStringLength}, for any length, but only if the string has not all arrived. */
  long incompleteStringLength() throws RdbException {
    if (complete || !has(1) || (buffer[position] & 0xC0) != RdbFormat.LENGTH_32_BITS) {
      return 0;
    }
    int start = position;
    long length = length();
    if (length < LONG_ELEMENT / 4 || length <= limit - position) {
      position = start;
      return 0;
    }
    return length;
  }

  /** Takes what has arrived of the next {@code most} bytes as a string, at least one byte. */
  void stringPart(long most) {
    if (has(1)) {
      stringArray = buffer;
      stringOffset = position;
      stringLength = (int) Math.min(most, limit - position);
      position += stringLength;
    }
  }

  /** Adds bytes that have arrived. */
  void append(byte[] source, int offset, int length) {
    if (mark > LONG_ELEMENT && limit - mark < mark) {
      buffer = Arrays.copyOfRange(buffer, mark, limit); // Frees the room of a long string.
      position -= mark;
      limit -= mark;
      mark = 0;
    }
    if (mark > 0 && (mark == limit || buffer.length - limit < length)) {
      System.arraycopy(buffer, mark, buffer, 0, limit - mark);
      position -= mark;
      limit -= mark;
      mark = 0;
    }
    if (buffer.length - limit < length) {
      int wanted = Math.addExact(limit, length);
      // Once an eighth of a long string is here, its announced length is believed.
      boolean announced = missing > LONG_ELEMENT && missing >= wanted && missing / 8 <= wanted;
      long capacity =
          announced ? (long) missing + LONG_ELEMENT / 4 : Math.max(4096L, wanted * 3L / 2);
      buffer = Arrays.copyOf(buffer, (int) Math.min(Integer.MAX_VALUE - 8L, capacity));
    }
    System.arraycopy(source, offset, buffer, limit, length);
    limit += length;
  }

  /** True when what was asked for since the last commit is not all there. */
  public boolean starved() {
    return starved;
  }

  /** True when enough bytes lie here that trying again may succeed. */
  boolean worthTrying() {
    return limit - mark >= missing;
  }

  /** Bytes that have arrived and are not committed. */
  int pendingBytes() {
    return limit - mark;
  }

  /** Offset in the file of the next element. */
  public long offset() {
    return committedBytes + position - mark;
  }

  long checksum() {
    return checksum;
  }

  /** A copy of what has been read since the last commit. */
  byte[] uncommitted() {
    return Arrays.copyOfRange(buffer, mark, position);
  }

  /** Removes and returns all bytes that are not committed. */
  byte[] takeBack() {
    byte[] pending = Arrays.copyOfRange(buffer, mark, limit);
    position = mark;
    limit = mark;
    return pending;
  }

  /** Makes what has been read final. */
  public void commit() {
    if (checksums) {
      checksum = Crc64.update(checksum, buffer, mark, position - mark);
    }
    committedBytes += position - mark;
    mark = position;
    missing = 0;
    sharedBytes = 0;
    heldBytes = 0;
  }

  /** Goes back to the last commit. */
  void rollback() {
    position = mark;
    starved = false;
    sharedBytes = 0;
    heldBytes = 0;
  }

  private boolean has(long bytes) {
    if (starved) {
      return false;
    }
    if (limit - position >= bytes) {
      return true;
    }
    starved = true;
    missing = (int) Math.min(Integer.MAX_VALUE - 8L, position - mark + bytes);
    return false;
  }

  /** Reads {@code expected} if it comes next. Starves only while what has arrived matches it. */
  boolean skipIfNext(byte[] expected) {
    for (int i = 0; i < expected.length; i++) {
      if ((complete && limit - position <= i)
          || !has(i + 1L)
          || buffer[position + i] != expected[i]) {
        return false;
      }
    }
    position += expected.length;
    return true;
  }

  public int octet() {
    return has(1) ? buffer[position++] & 0xFF : 0;
  }

  public long littleEndian(int bytes) {
    if (!has(bytes)) {
      return 0;
    }
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= (buffer[position++] & 0xFFL) << (8 * i);
    }
    return value;
  }

  private long bigEndian(int bytes) {
    if (!has(bytes)) {
      return 0;
    }
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value = value << 8 | buffer[position++] & 0xFF;
    }
    return value;
  }

  /** A length or other unsigned number that fits 63 bits. */
  public long length() throws RdbException {
    long at = offset();
    int first = octet();
    if (first >>> 6 == 3) {
      throw corrupt(at, "an encoded string where a length was expected");
    }
    return plainLength(at, first);
  }

  private long plainLength(long at, int first) throws RdbException {
    if (first >>> 6 == 0) {
      return first;
    }
    if (first >>> 6 == 1) {
      return (first & 0x3FL) << 8 | octet();
    }
    if (first == RdbFormat.LENGTH_32_BITS) {
      return bigEndian(4);
    }
    if (first == RdbFormat.LENGTH_64_BITS) {
      long value = bigEndian(8);
      if (value < 0) {
        throw corrupt(at, "a length above 2^63");
      }
      return value;
    }
    throw unknownEncoding(at, "unknown length encoding " + first);
  }

  /** An unsigned number that may need all 64 bits. */
  public long identifier() throws RdbException {
    long at = offset();
    int first = octet();
    return first == RdbFormat.LENGTH_64_BITS ? bigEndian(8) : plainLength(at, first);
  }

  /**
   * Reads a string; {@link #stringArray} and its companions say where it lies until the next
   * commit.
   */
  public void string() throws RdbException {
    long at = offset();
    int first = octet();
    if (first >>> 6 == 3) {
      encodedString(at, first & 0x3F);
      return;
    }
    long length = plainLength(at, first);
    if (length > Integer.MAX_VALUE - 64) {
      throw corrupt(at, "a string of " + length + " bytes");
    }
    if (has(length)) {
      if (stringArray != buffer) {
        stringArray = buffer;
      }
      stringOffset = position;
      stringLength = (int) length;
      position += (int) length;
    } else {
      requireMemory(at, complete ? 0 : length);
      useString(EMPTY);
    }
  }

  /** Reads bytes without a length, which then lie where a string would. */
  void bytes(int length) {
    if (has(length)) {
      stringArray = buffer;
      stringOffset = position;
      stringLength = length;
      position += length;
    }
  }

  private void useString(byte[] bytes) {
    stringArray = bytes;
    stringOffset = 0;
    stringLength = bytes.length;
  }

  private void encodedString(long at, int encoding) throws RdbException {
    switch (encoding) {
      case RdbFormat.INT8 -> useInteger((byte) octet());
      case RdbFormat.INT16 -> useInteger((short) littleEndian(2));
      case RdbFormat.INT32 -> useInteger((int) littleEndian(4));
      case RdbFormat.LZF -> packedString(at);
      default -> throw unknownEncoding(at, "unknown string encoding " + encoding);
    }
  }

  private void useInteger(long value) {
    makeString(Numbers.longLength(value));
    Numbers.writeLong(value, stringArray, stringOffset);
  }

  /**
   * Room for a string that does not lie in the buffer as it is. Short ones share an array, which is
   * used again after a commit: there may be one or two for every key.
   */
  private void makeString(int length) {
    if (length > LONGEST_SHARED) {
      useString(new byte[length]);
      return;
    }
    if (shared.length - sharedBytes < length) {
      shared = new byte[Math.min(2 * LONGEST_SHARED, 2 * (shared.length + length))];
      sharedBytes = 0;
    }
    if (stringArray != shared) {
      stringArray = shared;
    }
    stringOffset = sharedBytes;
    stringLength = length;
    sharedBytes += length;
  }

  private void packedString(long at) throws RdbException {
    long packed = length();
    long plain = length();
    if (packed > Integer.MAX_VALUE - 64 || plain > Integer.MAX_VALUE - 64) {
      throw corrupt(at, "a compressed string of " + packed + " bytes for " + plain);
    }
    if (!has(packed)) {
      requireMemory(at, complete ? 0 : packed);
      useString(EMPTY);
      return;
    }
    if (plain == 0 || plain > packed * LARGEST_LZF_RATIO) {
      throw corrupt(at, "a compressed string of " + packed + " bytes cannot hold " + plain);
    }
    hold(at, plain);
    makeString((int) plain);
    if (!Lzf.expand(buffer, position, (int) packed, stringArray, stringOffset, (int) plain)) {
      throw corrupt(at, "Invalid LZF compressed string");
    }
    position += (int) packed;
  }

  /** A copy of the string just read. */
  public byte[] copyString() {
    return Arrays.copyOfRange(stringArray, stringOffset, stringOffset + stringLength);
  }

  /** Passes on the string just read and commits; false if starved. */
  public boolean passString(ValueVisitor visitor) throws RdbException {
    if (!starved) {
      visitor.element(stringArray, stringOffset, stringLength);
      commit();
    }
    return !starved;
  }

  /** Reads a string that holds a collection. */
  public RdbValue packed(RdbValue.Unpacker format) throws RdbException {
    string();
    return new RdbValue.Packed(format, stringArray, stringOffset, stringLength);
  }

  /** Reads the definition of a hash template, which later values of the file refer to. */
  void defineTemplate() throws RdbException {
    long at = offset();
    long id = length();
    List<byte[]> fields = templateFields();
    if (!starved && templates.put(id, fields) != null) {
      throw corrupt(at, "the hash template " + id + " is defined twice");
    }
    templateBytes += starved ? 0 : heldBytes;
  }

  /** Reads a count and that many field names. */
  public List<byte[]> templateFields() throws RdbException {
    long at = offset();
    List<byte[]> fields = new ArrayList<>();
    for (long left = length(); left > 0 && !starved; left--) {
      string();
      holdCopy(stringLength);
      fields.add(copyString());
    }
    if (fields.isEmpty() && !starved) {
      throw corrupt(at, "a hash template without fields");
    }
    return fields;
  }

  /** The field names of a template that the file has defined; none if starved. */
  public List<byte[]> template(long id) throws RdbException {
    List<byte[]> fields = starved ? List.of() : templates.get(id);
    if (fields == null) {
      throw corrupt(offset(), "the hash template " + id + " is not defined");
    }
    return fields;
  }

  public boolean isValkey() {
    return RdbFormat.isValkey(version);
  }

  boolean knows(ValueDecoder types, int type) {
    if (type == RdbFormat.TYPE_STRING) {
      return true;
    }
    return types.knows(type)
        && (isValkey()
            ? type <= RdbFormat.LAST_VALKEY_TYPE
            : RdbFormat.hasTemplates(version) || !RdbFormat.isTemplateHash(type));
  }

  /** Reads the start of a value of a known type. */
  RdbValue value(ValueDecoder types, int type) throws RdbException {
    if (type != RdbFormat.TYPE_STRING) {
      return types.read(type, this);
    }
    string();
    text.set(stringArray, stringOffset, stringLength);
    return text;
  }

  /** The string just read as text, one character per byte. */
  String text() {
    return new String(stringArray, stringOffset, stringLength, StandardCharsets.ISO_8859_1);
  }

  public static RdbException unknownEncoding(long offset, String reason) {
    return new RdbException(RdbException.Kind.UNKNOWN_ENCODING, offset, reason);
  }

  public static RdbException corrupt(long offset, String reason) {
    return new RdbException(RdbException.Kind.CORRUPT, offset, reason);
  }
}
