package io.vigil.core.rdb;

import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Quote;
import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.rdb.RdbException.Kind;
import java.util.Arrays;
import java.util.Locale;

/**
 * Reads an RDB of Redis or Valkey, plain or as a {@link CompressedFile}, as its bytes arrive from a
 * file or a socket: {@link #feed} takes any piece and hands what became whole to the visitor. It
 * never waits, and never takes memory on the word of a length.
 *
 * <pre>
 *   SIGNATURE --> ITEMS --(EOF)--> CHECKSUM --> DONE
 *                 |   ^
 *                 ELEMENTS of a big value
 * </pre>
 *
 * <p>What it cannot read is refused with its key, its type and a remedy. It is never skipped, since
 * its length is unknown. After an exception the reader is of no more use.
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
  private VersionCheck versionCheck = VersionCheck.STRICT;

  /** Null for a plain file. */
  private CompressedFile compressed;

  /** From a key's name to the end of its value. */
  private boolean inValue;

  /** What is refused as soon as the name of its key has arrived. */
  private Unreadable unreadable;

  private long unreadableOffset;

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

  /** Replaces the default, which is strict. Call it before the first {@link #feed}. */
  public RdbReader with(VersionCheck check) {
    versionCheck = check;
    return this;
  }

  /** Takes bytes that have arrived; bytes after the end count as {@link #surplusBytes}. */
  public void feed(byte[] source, int offset, int length) throws RdbException {
    if (compressed != null) {
      compressed.feed(source, offset, length);
      return;
    }
    parse(source, offset, length);
    if (compressed != null) {
      byte[] head = input.takeBack();
      compressed.feed(head, 0, head.length);
    }
  }

  private void parse(byte[] source, int offset, int length) throws RdbException {
    input.append(source, offset, length);
    while (state != State.DONE && input.worthTrying()) {
      input.checksums = verifies && state != State.CHECKSUM;
      try {
        step();
      } catch (RdbException e) {
        throw explained(e);
      }
      if (input.starved() || state == State.SIGNATURE) {
        input.rollback();
        return;
      }
      input.commit();
    }
  }

  private void parseUnpacked(byte[] source, int offset, int length) throws RdbException {
    parse(source, offset, length);
    if (state == State.DONE && input.pendingBytes() > 0) {
      throw RdbInput.corrupt(offset(), "The compressed data go on after the end of the RDB");
    }
  }

  private RdbException explained(RdbException e) {
    if (unreadable != null) {
      return unreadable.inFile(unreadableOffset, inValue ? owner() : "the file");
    }
    if (e.kind() != Kind.UNKNOWN_ENCODING || !inValue) {
      return e;
    }
    return new RdbException(
        e.kind(),
        e.offset(),
        String.format(
            Locale.ROOT,
            "%s in %s, which has RDB type %d. %s",
            e.getMessage(),
            owner(),
            entry.type,
            Unreadable.SCAN_OR_DELETE));
  }

  private String owner() {
    String key = Quote.of(entry.key());
    return "the key '" + key.substring(1, key.length() - 1) + "' in database " + entry.database;
  }

  /** Says that no more bytes will come. */
  public void end() throws RdbException {
    if (!isDone()) {
      throw unreadable != null
          ? unreadable.inFile(unreadableOffset, "the file")
          : new RdbException(Kind.TRUNCATED, offset(), "Unexpected EOF reading RDB file");
    }
  }

  public int version() {
    return input.version;
  }

  public boolean isDone() {
    return state == State.DONE && (compressed == null || compressed.isDone());
  }

  /**
   * True when it was whole with a checksum that fitted: old files, and some new ones, have none.
   */
  public boolean isSummed() {
    return summed || (compressed != null && compressed.hasChecksums());
  }

  /** Offset in the file, compressed or not, of the first byte that is not part of what was read. */
  public long offset() {
    return compressed == null ? input.offset() : compressed.offset();
  }

  /** Number of bytes that came after the end of the RDB; they are the last ones of what was fed. */
  public int surplusBytes() {
    if (!isDone()) {
      return 0;
    }
    return compressed == null ? input.pendingBytes() : compressed.pendingBytes();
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
    if (compressed == null && head.indexOf(CompressedFile.SIGNATURE) == 0) {
      compressed = new CompressedFile(this::parseUnpacked, verifies);
      return;
    }
    if (!head.toString().matches("REDIS[0-9]{4}|VALKEY[0-9]{3}")) {
      throw new RdbException(Kind.SIGNATURE, 0, "Wrong signature trying to load DB from file");
    }
    boolean valkey = head.charAt(0) == 'V';
    int digits = Integer.parseInt(head.substring(valkey ? 6 : 5));
    if (valkey != RdbFormat.isValkey(digits) || digits < RdbFormat.OLDEST_VERSION) {
      throw new RdbException(Kind.UNSUPPORTED, 5, "Can't handle RDB format version " + digits);
    }
    if (!versionCheck.accepts(digits)) {
      throw VersionCheck.refusal(digits);
    }
    input.version = digits;
    state = State.ITEMS;
  }

  private void item() throws RdbException {
    long at = input.offset();
    inValue = false;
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
      case RdbFormat.NO_EVICTION, RdbFormat.HASH_TEMPLATE, RdbFormat.KEY_METADATA ->
          familyOpcode(at, code);
      case RdbFormat.TYPE_MODULE, RdbFormat.TYPE_MODULE_2 -> moduleValue(at, code);
      case RdbFormat.MODULE_AUX -> moduleAux(at);
      case RdbFormat.EOF ->
          state = input.version >= RdbFormat.CHECKSUM_SINCE ? State.CHECKSUM : State.DONE;
      default -> keyAndValue(at, code);
    }
  }

  /** The opcodes whose meaning depends on the server that wrote the file. */
  private void familyOpcode(long at, int code) throws RdbException {
    if (code == RdbFormat.VALKEY_SLOT_IMPORT && input.isValkey()) {
      skipSlotImport();
    } else if (code == RdbFormat.HASH_TEMPLATE && RdbFormat.hasTemplates(input.version)) {
      input.defineTemplate();
    } else if (code == RdbFormat.NO_EVICTION && RdbFormat.hasTemplates(input.version)) {
      entry.isProtected = true;
    } else {
      refuse(at, code);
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
      fields += ModuleValue.skipField(input, tag) == 0 ? 0 : 1;
      if (tag > ModuleValue.STRING || input.offset() - at > MOST_DEFINITION_BYTES) {
        throw RdbInput.corrupt(at, "Invalid search index definitions");
      }
    }
    if (!input.starved() && fields > 1) {
      visitor.indexRecord(input.uncommitted());
    }
  }

  private void moduleValue(long at, int type) throws RdbException {
    key(type);
    ModuleValue value = new ModuleValue(input);
    if (input.starved()) {
      return;
    }
    String missing = value.missing(types, type);
    if (missing != null) {
      throw unsupported(at, "T" + owner().substring(1) + " " + missing + ". " + Unreadable.DELETE);
    }
    begin(value);
  }

  /** The name and slot ranges of an unfinished import. Its keys are ordinary entries. */
  private void skipSlotImport() throws RdbException {
    input.string();
    long ranges = input.length();
    if (ranges > KeySlot.COUNT) {
      throw RdbInput.corrupt(input.offset(), "An import of " + ranges + " slot ranges");
    }
    for (; ranges > 0 && !input.starved(); ranges--) {
      input.length();
      input.length();
    }
  }

  private void keyAndValue(long at, int type) throws RdbException {
    if (!input.knows(types, type)) {
      refuse(at, type);
      return;
    }
    key(type);
    long longBytes = stringsInParts && type == RdbFormat.TYPE_STRING ? input.longStringLength() : 0;
    RdbValue value =
        longBytes > 0 ? new RdbValue.LongText(input, longBytes) : input.value(types, type);
    if (!input.starved()) {
      begin(value);
    }
  }

  private void key(int type) throws RdbException {
    input.string();
    entry.key(input.stringArray, input.stringOffset, input.stringLength);
    entry.type = type;
    entry.valueOffset = input.offset();
    inValue = !input.starved();
  }

  private void begin(RdbValue value) throws RdbException {
    if (value instanceof RdbValue.Elements) {
      entry.keepKey();
    }
    if (entry.value != value) {
      entry.value = value;
    }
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

  /** Throws, unless the input starves before the name of the key to which the code belongs. */
  private void refuse(long at, int code) throws RdbException {
    unreadable = Unreadable.of(code, input.version);
    unreadableOffset = at;
    if (unreadable.isType()) {
      key(code);
    } else if (code == RdbFormat.KEY_METADATA && unreadable.name() != null) {
      skipKeyMetadata(at);
      key(input.octet());
    }
    if (!input.starved()) {
      throw unreadable.inFile(at, inValue ? owner() : "the file");
    }
  }

  /** A count, and for each module four bytes that name it and fields as in its values. */
  private void skipKeyMetadata(long at) throws RdbException {
    for (long left = input.length(); left > 0 && !input.starved(); left--) {
      input.bytes(Integer.BYTES);
      long tag;
      do {
        if (input.offset() - at > MOST_DEFINITION_BYTES) {
          throw unreadable.inFile(at, "the file");
        }
        tag = input.length();
        if (tag != ModuleValue.END) {
          ModuleValue.skipField(input, tag);
        }
      } while (tag != ModuleValue.END);
    }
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
