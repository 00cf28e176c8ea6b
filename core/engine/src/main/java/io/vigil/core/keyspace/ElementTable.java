package io.vigil.core.keyspace;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.Rng;
import io.vigil.core.structure.Table;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/**
 * A big hash or set, or the members of a big sorted set: a table like that of the database itself.
 *
 * <pre>
 *   element   a record of the data set (see {@link Records}): key = field or member, value =
 *             hash: a string, as the value of a string key    sorted set: the score, 8 bytes    set: nothing
 * </pre>
 *
 * <p>So elements have all that records have: long fields and values, an epoch each for snapshots, a
 * cursor that survives growth, fair random choice, and fields of hashes a deadline, found by
 * segments as those of keys are. Their access clock is not used.
 */
public class ElementTable extends Structure {
  /** On a shard, {@link #scan} leaves these bits of a cursor zero, so that they can hold a tag. */
  public static final long SHARD_TAG_MASK = 0xffff;

  private static final long[] NONE_PRESERVED = {};
  private static final long UNITS_PER_MOVED = 4;

  /** What an element holds besides its key. */
  public enum Payload {
    NONE,
    STRING,
    DOUBLE
  }

  private final Payload payload;
  private final Table table;
  private final Records.Shape shape = new Records.Shape();
  private final Item item = new Item();

  /** Bytes of the elements' blocks. */
  private long elementBytes;

  /** Elements with a deadline. */
  private long deadlines;

  private boolean added;

  // For a snapshot: how many elements there were, those handed over, and how far it has read.
  private long frozenCount;

  private long frozenEarliestMs;
  private long[] preserved = NONE_PRESERVED;
  private int preservedCount;
  private long readCursor;
  private boolean readToEnd;

  private boolean reclaimed;

  /** Frees elements of a table that is taken apart; null before. */
  private Table.Visitor freeing;

  public ElementTable(Contents contents, Payload payload) {
    super(contents);
    this.payload = payload;
    this.table = new Table(contents.records.allocator, recordsOf(contents, payload));
  }

  private static Records recordsOf(Contents contents, Payload payload) {
    return payload == Payload.NONE ? contents.records.members : contents.records;
  }

  @Override
  public final Records records() {
    return recordsOf(contents, payload);
  }

  // ---- Reading ----

  @Override
  public long count() {
    return table.count();
  }

  /** The element with this key, or 0. */
  public long find(byte[] key, int offset, int length) {
    return table.find(records().hash(key, offset, length), key, offset, length);
  }

  /** An element drawn with equal chances. */
  public long random(Rng rng) {
    return table.random(rng);
  }

  /** Visits every element. */
  public final void forEach(Table.Visitor visitor) {
    long cursor = 0;
    do {
      cursor = table.step(cursor, visitor);
    } while (cursor != 0);
  }

  /**
   * One step of HSCAN and its like: shows elements until {@code count} or more are seen or the end
   * is reached.
   *
   * @param cursor 0 at first, then what the last step returned
   * @return the next cursor, below 2^48; 0 at the end
   */
  public long scan(long cursor, int count, Table.Visitor visitor) {
    long buckets = Math.max(1, count) * 10L;
    long[] seen = {0};
    long hashCursor = cursor << 16;
    long reserved = contents.keyspace.isSharded() ? SHARD_TAG_MASK << 16 : 0;
    do {
      hashCursor =
          table.step(
              hashCursor,
              element -> {
                seen[0]++;
                visitor.visit(element);
              });
      buckets--;
    } while ((hashCursor != 0 && buckets > 0 && seen[0] < count) || (hashCursor & reserved) != 0);
    return hashCursor >>> 16;
  }

  public Item key(long element, Item target) {
    return target.key(records(), element);
  }

  /** The value of a hash's element. */
  public Item value(long element, Item target) {
    return target.stringValue(records(), element);
  }

  /** The score of a sorted set's element. */
  public double score(long element) {
    return Double.longBitsToDouble(records().pages.getLong(records().value(element)));
  }

  @Override
  public void walk(ItemParts parts, ItemVisitor visitor) {
    walkWhile(() -> true, parts, visitor);
  }

  /** Shows items in any order until {@code goesOn} is false; it is asked every few elements. */
  final void walkWhile(BooleanSupplier goesOn, ItemParts parts, ItemVisitor visitor) {
    Item second = new Item();
    Item first = new Item();
    Table.Visitor show =
        element -> {
          if (parts.hasFirst()) {
            visitor.item(key(element, first));
          }
          if (parts.hasSecond() && payload != Payload.NONE) {
            visitor.item(value(element, second));
          }
        };
    ReadAhead ahead = count() >= ReadAhead.FROM_ELEMENTS ? new ReadAhead(table, records()) : null;
    long cursor = 0;
    do {
      if (ahead != null) {
        ahead.before(cursor);
      }
      cursor = table.step(cursor, show);
    } while (cursor != 0 && goesOn.getAsBoolean());
  }

  // ---- Deadlines ----

  /** True when an element's deadline lies before a time. */
  private boolean isDue(long element, long timeMs) {
    Records records = records();
    return records.hasDeadline(element) && records.deadlineMs(element) < timeMs;
  }

  /** A moment before which no element is due; {@link Long#MAX_VALUE} if none has a deadline. */
  public long earliestDeadlineMs() {
    return deadlines == 0 ? Long.MAX_VALUE : table.earliestDeadlineMs();
  }

  /**
   * Gives the element with this key, which must be there, a deadline, or takes it away.
   *
   * @param deadlineMs milliseconds since 1970, or {@link Database#NO_DEADLINE}
   */
  public void setDeadline(byte[] key, int offset, int length, long deadlineMs) {
    Records records = records();
    boolean preserve = preserves();
    long old = find(key, offset, length);
    preserve &= records.epoch(old) != currentEpoch();
    leaves(old);
    long element = old;
    if (preserve || !records.hasDeadline(old) || deadlineMs == Database.NO_DEADLINE) {
      element = rewrite(old, deadlineMs, preserve);
    } else {
      records.pages.putLong(old + Records.HEADER_BYTES, deadlineMs);
    }
    elementBytes += bytesOf(element);
    if (deadlineMs != Database.NO_DEADLINE) {
      deadlines++;
      table.noteDeadline(records.hash(key, offset, length), deadlineMs);
    }
  }

  /** Writes the element found last anew with or without a deadline. */
  private long rewrite(long old, long deadlineMs, boolean preserve) {
    Records records = records();
    TypeHandler string = ValueType.STRING.handler();
    shape.type = records.type(old);
    shape.encoding = records.encoding(old);
    shape.valueFlags = records.flags(old) & Records.FLAG_LONG_VALUE;
    shape.valueBytes = string.valueBytes(records, old);
    shape.epoch = currentEpoch();
    shape.deadlineMs = deadlineMs;
    long copy = records.createWithKeyOf(old, shape);
    records.pages.copy(records.value(old), records.value(copy), shape.valueBytes);
    table.replaceFound(copy);
    if (preserve) {
      records.duplicateLongKey(copy);
      string.duplicate(records, copy);
      preserve(old);
    } else {
      records.allocator.free(old);
    }
    return copy;
  }

  /**
   * Removes the due elements of the segment that is due first.
   *
   * @param mayGo is asked just before each of them goes; those that it keeps are due again
   * @return the work done
   */
  public long removeDue(long timeMs, LongPredicate mayGo) {
    Records records = records();
    // What a snapshot must know of the deadlines it must know now.
    preserves();
    int candidates = table.takeDueSegment();
    long[] due = new long[candidates];
    int count = 0;
    for (int i = 0; i < candidates; i++) {
      long element = table.dueElement(i);
      if (isDue(element, timeMs)) {
        due[count++] = element;
      } else {
        table.noteDeadline(records.hash(element), records.deadlineMs(element));
      }
    }
    long work = 1 + candidates;
    for (int i = 0; i < count; i++) {
      if (mayGo.test(due[i])) {
        remove(due[i]);
        work += 4;
      } else {
        table.noteDeadline(records.hash(due[i]), records.deadlineMs(due[i]));
      }
    }
    return work;
  }

  // ---- Change ----

  /** See {@link Table#reserve}. */
  public final void reserve(long elements) {
    table.reserve(elements);
  }

  /** See {@link Table#trim}. */
  public final void trim() {
    table.trim();
  }

  /**
   * True when the last {@link #putMember}, {@link #putText} or {@link #putScore} added an element.
   */
  public boolean added() {
    return added;
  }

  /** Adds a member that has no value; false if it is there. */
  public boolean putMember(byte[] key, int offset, int length) {
    Records records = records();
    long hash = records.hash(key, offset, length);
    added = table.find(hash, key, offset, length) == 0;
    if (added) {
      preserves();
      describe(Encoding.RAW, 0, 0);
      long element = records.create(key, offset, length, shape);
      table.insert(hash, element);
      elementBytes += records.ownBytes(element);
    }
    return added;
  }

  /** Sets the value of a field to a string. */
  public void putText(
      byte[] key, int keyOffset, int keyLength, byte[] value, int offset, int length) {
    Records records = records();
    if (length > Records.MAX_INLINE_VALUE) {
      long root = records.big.create(value, offset, length);
      long element = put(key, keyOffset, keyLength, Encoding.RAW, Records.FLAG_LONG_VALUE, 8);
      records.pages.putLong(records.value(element), root);
      elementBytes += records.big.blockBytes(root);
      return;
    }
    long element = put(key, keyOffset, keyLength, Encoding.RAW, 0, 2 + length);
    long at = records.value(element);
    records.pages.putShort(at, length);
    records.pages.copyIn(value, offset, at + 2, length);
  }

  /** Sets the score of a member; returns its element. */
  protected long putScore(byte[] key, int offset, int length, double score) {
    long element = put(key, offset, length, Encoding.INT, 0, 8);
    records().pages.putLong(records().value(element), Double.doubleToRawLongBits(score));
    return element;
  }

  /** The element of a key, new or not, with room for a value of this kind, still to be written. */
  private long put(
      byte[] key, int offset, int length, Encoding encoding, int valueFlags, int valueBytes) {
    boolean preserve = preserves();
    Records records = records();
    describe(encoding, valueFlags, valueBytes);
    long hash = records.hash(key, offset, length);
    long old = table.find(hash, key, offset, length);
    added = old == 0;
    long element;
    if (old == 0) {
      element = records.create(key, offset, length, shape);
      table.insert(hash, element);
    } else {
      leaves(old);
      element = replace(old, preserve);
    }
    // The value of a long one is not there yet: its maker counts it.
    elementBytes += records.ownBytes(element);
    return element;
  }

  private void describe(Encoding encoding, int valueFlags, int valueBytes) {
    shape.type = ValueType.STRING.code();
    shape.encoding = encoding.code();
    shape.valueFlags = valueFlags;
    shape.valueBytes = valueBytes;
    shape.epoch = currentEpoch();
    shape.deadlineMs = Database.NO_DEADLINE;
  }

  private long replace(long old, boolean preserve) {
    Records records = records();
    if (preserve && records.epoch(old) != currentEpoch()) {
      long element = records.createWithKeyOf(old, shape);
      records.duplicateLongKey(element);
      table.replaceFound(element);
      preserve(old);
      return element;
    }
    freeLongValue(old);
    if (records.fits(old, shape)) {
      int traits = records.traits(old);
      records.reshape(old, shape);
      if (traits != records.traits(old)) {
        table.replaceFound(old);
      }
      return old;
    }
    long element = records.createWithKeyOf(old, shape);
    records.allocator.free(old);
    table.replaceFound(element);
    return element;
  }

  /** Removes the element with this key; false if there is none. */
  public boolean remove(byte[] key, int offset, int length) {
    long element = find(key, offset, length);
    if (element == 0) {
      return false;
    }
    removeFound(element);
    return true;
  }

  /** Removes an element known by its address. */
  public void remove(long element) {
    table.findElement(records().hash(element), element);
    removeFound(element);
  }

  private void removeFound(long element) {
    boolean preserve = preserves() && records().epoch(element) != currentEpoch();
    table.removeFound();
    leaves(element);
    if (preserve) {
      preserve(element);
    } else {
      free(element);
    }
  }

  /** An element is about to be removed or replaced. */
  private void leaves(long element) {
    elementBytes -= bytesOf(element);
    if (records().hasDeadline(element)) {
      deadlines--;
    }
  }

  private long bytesOf(long element) {
    Records records = records();
    long bytes = records.ownBytes(element);
    return records.hasLongValue(element)
        ? bytes + records.big.blockBytes(StringHandler.root(records, element))
        : bytes;
  }

  private void freeLongValue(long element) {
    Records records = records();
    if (records.hasLongValue(element)) {
      records.big.free(StringHandler.root(records, element));
    }
  }

  private void free(long element) {
    freeLongValue(element);
    records().freeLongKey(element);
    records().allocator.free(element);
  }

  // ---- Snapshots ----

  private void preserve(long element) {
    if (preservedCount == preserved.length) {
      preserved = Arrays.copyOf(preserved, Math.max(16, 2 * preservedCount));
    }
    preserved[preservedCount++] = element;
    contents.takeOver(bytesOf(element));
  }

  private void freePreserved(long element) {
    contents.takeOver(-bytesOf(element));
    free(element);
  }

  @Override
  public void freeze() {
    frozenCount = table.count();
    frozenEarliestMs = earliestDeadlineMs();
    readCursor = 0;
    readToEnd = false;
  }

  @Override
  public long frozenCount() {
    return frozenCount;
  }

  @Override
  public long frozenEarliestMs() {
    return frozenEarliestMs;
  }

  @Override
  public boolean read(ItemStream out) {
    if (preservedCount > 0) {
      long element = preserved[--preservedCount];
      emit(element, out);
      freePreserved(element);
      return true;
    }
    if (readToEnd) {
      return false;
    }
    int epoch = currentEpoch();
    readCursor =
        table.step(
            readCursor,
            element -> {
              if (records().epoch(element) != epoch) {
                emit(element, out);
                records().setEpoch(element, epoch);
              }
            });
    readToEnd = readCursor == 0;
    return true;
  }

  private void emit(long element, ItemStream out) {
    if (frozenEarliestMs != Long.MAX_VALUE) {
      out.number(records().deadlineMs(element));
    }
    out.string(key(element, item));
    switch (payload) {
      case STRING -> out.string(value(element, item));
      case DOUBLE -> out.number(records().pages.getLong(records().value(element)));
      default -> {}
    }
  }

  @Override
  public void thaw() {
    for (int i = 0; i < preservedCount; i++) {
      freePreserved(preserved[i]);
    }
    preservedCount = 0;
    preserved = NONE_PRESERVED;
  }

  @Override
  public void forgetPartEpochs() {
    forEach(element -> records().setEpoch(element, 0));
  }

  // ---- Whole ----

  @Override
  public long blockBytes() {
    return elementBytes + table.blockBytes();
  }

  @Override
  public long fixedObjectBytes() {
    return 768;
  }

  @Override
  public ElementTable copyTo(Contents other) {
    ElementTable copy = new ElementTable(other, payload);
    copy.reserve(count());
    Item first = new Item();
    Item second = new Item();
    forEach(
        element -> {
          byte[] key = key(element, first).bytes();
          switch (payload) {
            case STRING -> {
              byte[] value = value(element, second).bytes();
              copy.putText(key, 0, key.length, value, 0, value.length);
              if (records().hasDeadline(element)) {
                copy.setDeadline(key, 0, key.length, records().deadlineMs(element));
              }
            }
            case DOUBLE -> copy.putScore(key, 0, key.length, score(element));
            default -> copy.putMember(key, 0, key.length);
          }
        });
    return copy;
  }

  @Override
  public long moveStep(long cursor) {
    return table.moveStep(cursor, this::moved);
  }

  /** Moves an element where the allocator asks for it; returns where it is now. */
  public long moved(long element) {
    Records records = records();
    long moved = records.moveOwn(element);
    if (moved != element) {
      contents.keyspace.mover().worked(UNITS_PER_MOVED);
    }
    if (records.hasLongValue(moved)) {
      long at = records.value(moved);
      records.pages.putLong(at, records.moveBig(records.pages.getLong(at)));
    }
    return moved;
  }

  @Override
  public long reclaim(long workUnits) {
    if (reclaimed) {
      return 0;
    }
    if (freeing == null) {
      thaw();
      freeing = this::free; // Made once: a step of few elements comes a million times.
    }
    long used = 0;
    do {
      reclaimed = table.dissolveStep(freeing);
      used += Table.ELEMENTS_PER_STEP;
    } while (!reclaimed && used < workUnits);
    return used;
  }

  @Override
  public void verify() {
    table.verify();
    long[] sums = {0, 0};
    forEach(
        element -> {
          sums[0] += bytesOf(element);
          if (records().hasDeadline(element)) {
            sums[1]++;
            Invariant.check(
                table.earliestDeadlineMs() <= records().deadlineMs(element),
                "deadline of an element unknown to its table");
          }
        });
    Invariant.check(sums[0] == elementBytes, "bytes of elements miscounted");
    Invariant.check(sums[1] == deadlines, "elements with a deadline miscounted");
  }

  @Override
  public void dropViews() {
    item.clear();
  }
}
