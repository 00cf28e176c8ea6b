package io.vigil.core.rdb;

import io.vigil.core.base.IndexRecord;
import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.rdb.RdbException.Kind;
import java.util.Arrays;

/**
 * Reads an RDB of version 1 to 15, or Valkey's 80, as its bytes arrive, from a file or a socket:
 * {@link #feed} takes any piece and hands what became whole to the visitor. It never waits, and
 * never takes memory on the word of a length.
 *
 * <pre>
 *   SIGNATURE --> ITEMS --(EOF)--> CHECKSUM --> DONE
 *                 |   ^
 *                 ELEMENTS of a big value
 * </pre>
 *
 * <p>Limits: unknown value types and the data of unknown modules are refused by name, with their
 * offset. After an exception the reader is of no more use.
 */
public final class RdbReader {
  private static final int MOST_EMPTY_FIELDS = 16;
  private static final int MOST_DEFINITION_BYTES = 16 << 20;

  private final RdbInput input = new RdbInput();
  private final ValueDecoder types;
  private final boolean stringsInParts;
  private final RdbVisitor visitor;
  private final RdbEntry entry = new RdbEntry();
  private final int databases;
  private final boolean verifies;
  private State state = State.SIGNATURE;
  private ValueVisitor elements;
  private boolean summed;

  private enum State {
    /** Waits for "REDIS" and the version. */
    SIGNATURE,
    /** Between two items. */
    ITEMS,
    /** Within a collection that is told element by element. */
    ELEMENTS,
    /** The end mark has been read, the checksum has not. */
    CHECKSUM,
    /** Whole and verified. */
    DONE
  }

  /**
   * @param databases how many databases there are; an entry of a higher one is an error
   * @param verifies whether the checksum is compared
   */
  public RdbReader(ValueDecoder types, RdbVisitor visitor, int databases, boolean verifies) {
    this.types = types;
    this.visitor = visitor;
    this.databases = databases;
    this.verifies = verifies;
    input.limitStrings(visitor::longestStringBytes);
    this.stringsInParts = visitor.takesStringParts();
  }

  /** Takes bytes that have arrived; bytes after the end are kept for {@link #surplus}. */
  public void feed(byte[] source, int offset, int length) throws RdbException {
    input.append(source, offset, length);
    while (state != State.DONE && input.worthTrying()) {
      input.checksums = verifies && state != State.CHECKSUM;
      step();
      if (input.starved()) {
        input.rollback();
        return;
      }
      input.commit();
    }
  }

  /** Says that no more bytes will come. */
  public void end() throws RdbException {
    if (state != State.DONE) {
      throw new RdbException(Kind.TRUNCATED, offset(), "Unexpected EOF reading RDB file");
    }
  }

  public int version() {
    return input.version;
  }

  public boolean isDone() {
    return state == State.DONE;
  }

  /**
   * True when it was whole with a checksum that fitted: old files, and some new ones, have none.
   */
  public boolean isSummed() {
    return summed;
  }

  /** Offset of the first byte that is not part of what was read. */
  public long offset() {
    return input.offset();
  }

  /** Number of bytes that came after the end of the RDB; they are the last ones of what was fed. */
  public int surplusBytes() {
    return isDone() ? input.pendingBytes() : 0;
  }

  private void step() throws RdbException {
    switch (state) {
      case SIGNATURE -> signature();
      case ITEMS -> item();
      case ELEMENTS -> readElements();
      case CHECKSUM -> checksum();
      case DONE -> throw new IllegalStateException("the RDB has ended");
    }
  }

  private void signature() throws RdbException {
    StringBuilder head = new StringBuilder();
    for (int i = 0; i < RdbFormat.SIGNATURE_BYTES; i++) {
      head.append((char) input.octet());
    }
    if (input.starved()) {
      return;
    }
    if (!head.toString().matches("REDIS[0-9]{4}|VALKEY[0-9]{3}")) {
      throw new RdbException(Kind.SIGNATURE, 0, "Wrong signature trying to load DB from file");
    }
    boolean valkey = head.charAt(0) == 'V';
    int digits = Integer.parseInt(head.substring(valkey ? 6 : 5));
    if (valkey
        ? digits != RdbFormat.VALKEY_VERSION
        : digits < RdbFormat.OLDEST_VERSION || digits > RdbFormat.NEWEST_VERSION) {
      throw new RdbException(Kind.VERSION, 5, "Can't handle RDB format version " + digits);
    }
    input.version = digits;
    state = State.ITEMS;
  }

  private void item() throws RdbException {
    long at = input.offset();
    int code = input.octet();
    if (input.starved()) {
      return;
    }
    switch (code) {
      case RdbFormat.EXPIRETIME -> deadline((int) input.littleEndian(4) * 1000L);
      case RdbFormat.EXPIRETIME_MS -> deadline(input.littleEndian(8));
      case RdbFormat.IDLE -> idle(input.length());
      case RdbFormat.FREQ -> frequency(input.octet());
      case RdbFormat.AUX -> aux();
      case RdbFormat.SELECTDB -> selectDatabase(input.length());
      case RdbFormat.RESIZEDB -> sizes(input.length(), input.length());
      case RdbFormat.SLOT_INFO -> {
        input.length();
        input.length();
        input.length();
      }
      case RdbFormat.FUNCTION2 -> library();
      case RdbFormat.FUNCTION_PRE_RELEASE ->
          throw unsupported(at, "Pre-release function format not supported.");
      case RdbFormat.VALKEY_SLOT_IMPORT -> skipSlotImport(at);
      case RdbFormat.TYPE_MODULE, RdbFormat.TYPE_MODULE_2 -> moduleValue(at, code);
      case RdbFormat.MODULE_AUX -> moduleAux(at);
      case RdbFormat.EOF ->
          state = input.version >= RdbFormat.CHECKSUM_SINCE ? State.CHECKSUM : State.DONE;
      default -> keyAndValue(at, code);
    }
  }

  // What follows an opcode is kept only once it is whole: a rollback comes back to the opcode.

  private void deadline(long deadlineMs) {
    if (!input.starved()) {
      entry.deadlineMs = deadlineMs;
    }
  }

  private void idle(long seconds) {
    if (!input.starved()) {
      entry.idleSeconds = seconds;
    }
  }

  private void frequency(int value) {
    if (!input.starved()) {
      entry.frequency = value;
    }
  }

  private void selectDatabase(long index) throws RdbException {
    if (input.starved()) {
      return;
    }
    if (index >= databases) {
      throw RdbInput.corrupt(
          input.offset(),
          "FATAL: Data file was created with a Redis server configured to handle more than "
              + databases
              + " databases. Exiting");
    }
    entry.database = (int) index;
    visitor.database(entry.database);
  }

  private void sizes(long keys, long keysWithDeadline) {
    if (!input.starved()) {
      visitor.sizes(entry.database, keys, keysWithDeadline);
    }
  }

  private void aux() throws RdbException {
    input.string();
    String name = input.text();
    input.string();
    if (input.starved()) {
      return;
    }
    if (name.equals(IndexRecord.FIELD)) {
      visitor.indexRecord(input.copyString());
    } else {
      visitor.aux(name, input.text());
    }
  }

  private void library() throws RdbException {
    input.string();
    if (!input.starved()) {
      int from = input.stringOffset;
      visitor.library(Arrays.copyOfRange(input.stringArray, from, from + input.stringLength));
    }
  }

  /** Skips a record that holds only zeros, as an unused module may write it. */
  private void moduleAux(long at) throws RdbException {
    String module = ModuleId.name(input.identifier());
    if (module.equals(KeyIndexes.TYPE_NAME) || module.equals(IndexRecord.REDIS_DICTIONARIES)) {
      redisIndexes(at);
      return;
    }
    boolean empty = input.length() == ModuleValue.INTEGER;
    input.length(); // Whether it precedes or follows the keys.
    long tag = input.length();
    for (int fields = 0; empty && tag != ModuleValue.END; fields++) {
      empty = fields < MOST_EMPTY_FIELDS && tag == ModuleValue.INTEGER && input.identifier() == 0;
      tag = empty ? input.length() : tag;
    }
    if (!empty && !input.starved()) {
      throw unsupported(
          at,
          "The RDB file contains AUX module data I can't load: no matching module '"
              + module
              + "'"
              + (module.equals("Vk-Search")
                  ? ". Drop valkey-search's indexes with FT.DROPINDEX, which keeps the keys, and"
                      + " create them again in Vigil"
                  : ""));
    }
  }

  /** Passes the record on whole, unless it is only a phase and a count of zero. */
  private void redisIndexes(long at) throws RdbException {
    int fields = 0;
    for (long tag = input.length();
        tag != ModuleValue.END && !input.starved();
        tag = input.length()) {
      if (tag == ModuleValue.STRING) {
        input.string();
      } else if (tag <= ModuleValue.INTEGER) {
        fields += input.identifier() == 0 ? 0 : 1;
      } else {
        input.littleEndian(tag == ModuleValue.DOUBLE ? Double.BYTES : Float.BYTES);
      }
      if (tag > ModuleValue.STRING || input.offset() - at > MOST_DEFINITION_BYTES) {
        throw RdbInput.corrupt(at, "Invalid search index definitions");
      }
    }
    if (!input.starved() && fields > 1) {
      visitor.indexRecord(input.uncommitted());
    }
  }

  private void moduleValue(long at, int type) throws RdbException {
    input.string();
    entry.key(input.stringArray, input.stringOffset, input.stringLength);
    entry.valueOffset = input.offset();
    String key = input.text();
    ModuleValue value = new ModuleValue(input);
    if (input.starved()) {
      return;
    }
    String missing = value.missing(types, type);
    if (missing != null) {
      throw unsupported(at, "The key '" + key + "' in database " + entry.database + " " + missing);
    }
    begin(type, value);
  }

  /** The name and slot ranges of an unfinished import. Its keys are ordinary entries. */
  private void skipSlotImport(long at) throws RdbException {
    if (!input.isValkey()) {
      throw unknownType(at, RdbFormat.VALKEY_SLOT_IMPORT);
    }
    input.string();
    for (long ranges = input.length(); ranges > 0 && !input.starved(); ranges--) {
      input.length();
      input.length();
    }
  }

  private void keyAndValue(long at, int type) throws RdbException {
    if (!input.knows(types, type)) {
      throw unknownType(at, type);
    }
    input.string();
    entry.key(input.stringArray, input.stringOffset, input.stringLength);
    entry.valueOffset = input.offset();
    long longBytes = stringsInParts && type == RdbFormat.TYPE_STRING ? input.longStringLength() : 0;
    RdbValue value =
        longBytes > 0 ? new RdbValue.LongText(input, longBytes) : input.value(types, type);
    if (!input.starved()) {
      begin(type, value);
    }
  }

  private void begin(int type, RdbValue value) throws RdbException {
    if (value instanceof RdbValue.Elements) {
      entry.keepKey();
    }
    if (entry.value != value) {
      entry.value = value;
    }
    entry.type = type;
    ValueVisitor receiver = visitor.entry(entry);
    if (value instanceof RdbValue.Text) {
      entry.forgetMetadata();
      return;
    }
    elements = receiver;
    state = State.ELEMENTS;
    if (value instanceof RdbValue.Packed) {
      readElements(); // Before the commit invalidates key and value.
    }
  }

  private void readElements() throws RdbException {
    entry.value.read(elements);
    if (!input.starved()) {
      elements.end();
      visitor.elementsEnd();
      entry.forgetMetadata();
      state = State.ITEMS;
    }
  }

  private RdbException unknownType(long at, int type) {
    String missing = RdbFormat.missingEncoding(type, input.version);
    if (missing != null) {
      return unsupported(at, "The RDB file uses " + missing + ", which Vigil cannot read");
    }
    return RdbInput.corrupt(at, "Unknown RDB encoding type " + type);
  }

  private static RdbException unsupported(long at, String what) {
    return new RdbException(Kind.UNSUPPORTED, at, what);
  }

  private void checksum() throws RdbException {
    long at = input.offset();
    long stored = input.littleEndian(8);
    if (input.starved()) {
      return;
    }
    if (verifies && stored != 0 && stored != input.checksum()) {
      throw new RdbException(
          Kind.CHECKSUM,
          at,
          "Wrong RDB checksum expected: ("
              + Long.toHexString(input.checksum())
              + ") but got ("
              + Long.toHexString(stored)
              + "): RDB CRC error");
    }
    summed = stored != 0;
    state = State.DONE;
  }
}
