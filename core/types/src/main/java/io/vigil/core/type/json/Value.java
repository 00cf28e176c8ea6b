package io.vigil.core.type.json;

import java.util.Arrays;

/**
 * A view of one JSON value and of its place in its parent. A change to the document invalidates it;
 * {@link Document#refresh} finds the value again by its positions.
 *
 * <p>The content of a string, object or array is a sequence of runs of bytes: one if the value is
 * packed in place, or the leaves of its {@link Branch}.
 */
final class Value {
  /** Resolves references: to the live branches, or to those that a snapshot needs. */
  interface Branches {
    Branch branch(int id);
  }

  private final Branches branches;

  /** Where the tag is; null for the root of a {@link JsonTree}. */
  final byte[] array;

  final int at;

  /** Where the entry starts: at the name of a member, or at the value of an element. */
  final int entryAt;

  final Value parent;

  /** The index among the parent's entries. */
  final int position;

  /** The parent's run that holds the entry. */
  final int run;

  private final int runEnd;

  /** The id of the branch that holds the content, or -1. */
  private final int branchId;

  private final Kind kind;

  private Value(
      Branches branches,
      byte[] array,
      int entryAt,
      Value parent,
      int position,
      int run,
      int runEnd) {
    this.branches = branches;
    this.array = array;
    this.entryAt = entryAt;
    this.parent = parent;
    this.position = position;
    this.run = run;
    this.runEnd = runEnd;
    this.at = parent != null && parent.kind == Kind.OBJECT ? Packed.end(array, entryAt) : entryAt;
    if (array == null) {
      branchId = JsonTree.ROOT_ID;
    } else {
      branchId = array[at] == Packed.REFERENCE ? Packed.referenceId(array, at) : -1;
    }
    this.kind = Packed.kind(branchId < 0 ? array[at] : branch().tag);
  }

  /** A packed value without a parent. {@code branches} is null if it has no references. */
  static Value root(Branches branches, byte[] array, int at) {
    return new Value(branches, array, at, null, 0, 0, 0);
  }

  static Value root(Branches tree) {
    return root(tree, null, 0);
  }

  Kind kind() {
    return kind;
  }

  /** How many containers enclose it. */
  int depth() {
    int depth = 0;
    for (Value above = parent; above != null; above = above.parent) {
      depth++;
    }
    return depth;
  }

  /** A hash of the positions that lead to it. */
  long placeHash() {
    long hash = 0;
    for (Value value = this; value != null; value = value.parent) {
      hash = (hash ^ hash >>> 29) * 0x9e3779b97f4a7c15L + value.position + 1;
    }
    return hash;
  }

  boolean hasBranch() {
    return branchId >= 0;
  }

  Branch branch() {
    return branches.branch(branchId);
  }

  /** The tag of a string, object or array. */
  int tag() {
    return hasBranch() ? branch().tag : Packed.baseTag(array[at]);
  }

  /** The position in {@link #array} after the value. */
  int end() {
    return Packed.end(array, at);
  }

  /** Its bytes in {@link #array}. */
  int packedBytes() {
    return end() - at;
  }

  /** Its bytes including those of the branches below it. */
  long totalBytes() {
    if (hasBranch()) {
      long bytes = 0;
      for (int i = 0; i < runs(); i++) {
        bytes += totalBytes(runArray(i), runStart(i), runEnd(i), kind != Kind.STRING);
      }
      return bytes;
    }
    return totalBytes(array, at, end(), branches != null);
  }

  private long totalBytes(byte[] bytes, int from, int to, boolean mayRefer) {
    long total = to - from;
    int reference = mayRefer ? Packed.nextReference(bytes, from, to) : to;
    while (reference < to) {
      total += root(branches, bytes, reference).totalBytes();
      reference = Packed.nextReference(bytes, Packed.end(bytes, reference), to);
    }
    return total;
  }

  // ---- Scalars

  boolean isTrue() {
    return array[at] == Packed.TRUE;
  }

  /** True for an integer above {@link Long#MAX_VALUE}. */
  boolean isUnsigned() {
    return array[at] == Packed.UNSIGNED;
  }

  /** True for an integer that fits a {@code long}. */
  boolean isLong() {
    return kind == Kind.INTEGER && !isUnsigned();
  }

  long integer() {
    return Packed.integer(array, at);
  }

  double real() {
    return Packed.real(array, at);
  }

  // ---- Content

  int runs() {
    return hasBranch() ? branch().leafCount() : 1;
  }

  byte[] runArray(int index) {
    return hasBranch() ? branch().array(index) : array;
  }

  int runStart(int index) {
    return hasBranch() ? branch().start(index) : Packed.content(array, at);
  }

  int runEnd(int index) {
    return hasBranch() ? branch().end(index) : end();
  }

  /** The bytes of a string, the members of an object or the elements of an array. */
  int length() {
    if (hasBranch()) {
      return branch().length();
    }
    int end = end();
    int entry = runStart(0);
    if (kind == Kind.STRING) {
      return end - entry;
    }
    int count = 0;
    for (; entry < end; count++) {
      entry = Packed.end(array, entry);
    }
    return count / valuesPerEntry();
  }

  /** The cost of finding or counting entries, in steps of a {@link Budget}. */
  int scanSteps() {
    return hasBranch() ? 2 : packedBytes() / (2 * Budget.BYTES_PER_STEP);
  }

  /** A copy of a string's bytes. */
  byte[] text() {
    byte[] text = new byte[length()];
    int size = 0;
    for (int i = 0; i < runs(); i++) {
      int bytes = runEnd(i) - runStart(i);
      System.arraycopy(runArray(i), runStart(i), text, size, bytes);
      size += bytes;
    }
    return text;
  }

  Precision precision() {
    return Precision.ofArrayTag(tag());
  }

  // ---- Navigation

  private int valuesPerEntry() {
    return kind == Kind.OBJECT ? 2 : 1;
  }

  /** The first entry of a container, or null. */
  Value first() {
    return firstOf(0, 0);
  }

  private Value firstOf(int index, int firstPosition) {
    if (index == runs()) {
      return null;
    }
    int start = runStart(index);
    int end = runEnd(index);
    return start == end
        ? null
        : new Value(branches, runArray(index), start, this, firstPosition, index, end);
  }

  /** The parent's next entry, or null. */
  Value next() {
    int end = end();
    return end < runEnd
        ? new Value(branches, array, end, parent, position + 1, run, runEnd)
        : parent.firstOf(run + 1, position + 1);
  }

  /** The entry at a position of a container, or null if it has fewer. */
  Value entry(int wanted) {
    int index = 0;
    int skipped = wanted;
    if (hasBranch()) {
      Branch branch = branch();
      if (wanted >= branch.length()) {
        return null;
      }
      index = branch.leafOf(wanted);
      skipped -= branch.firstPosition(index);
    }
    byte[] bytes = runArray(index);
    int entry = runStart(index);
    int end = runEnd(index);
    for (long i = (long) skipped * valuesPerEntry(); i > 0 && entry < end; i--) {
      entry = Packed.end(bytes, entry);
    }
    return entry < end ? new Value(branches, bytes, entry, this, wanted, index, end) : null;
  }

  /** The member of an object, or null. */
  Value member(byte[] name) {
    if (hasBranch() && branch().index != null) {
      return branch().index.find(this, name);
    }
    int count = 0;
    for (int index = 0; index < runs(); index++) {
      byte[] bytes = runArray(index);
      int end = runEnd(index);
      for (int entry = runStart(index); entry < end; count++) {
        if (isName(bytes, entry, name)) {
          return new Value(branches, bytes, entry, this, count, index, end);
        }
        entry = Packed.end(bytes, Packed.end(bytes, entry));
      }
    }
    return null;
  }

  /** The name of a member. */
  Value name() {
    return root(branches, array, entryAt);
  }

  boolean hasName(byte[] name) {
    return isName(array, entryAt, name);
  }

  private boolean isName(byte[] bytes, int entry, byte[] name) {
    int length = name.length;
    if (length > Packed.LONGEST_SHORT_STRING) {
      Value stored = root(branches, bytes, entry);
      return stored.length() == length && Arrays.equals(stored.text(), name);
    }
    if (bytes[entry] != length) {
      return false;
    }
    // From the end: generated names tend to share a prefix.
    for (int i = length; i > 0; i--) {
      if (bytes[entry + i] != name[i - 1]) {
        return false;
      }
    }
    return true;
  }

  /** Deep equality. An integer never equals a float, and the order of members is irrelevant. */
  boolean isEqualTo(Value other, Budget budget) {
    budget.spend(1);
    if (kind != other.kind) {
      return false;
    }
    budget.spend(kind.isContainer() ? scanSteps() + other.scanSteps() : 0);
    return switch (kind) {
      case NULL -> true;
      case BOOLEAN -> isTrue() == other.isTrue();
      case INTEGER -> integer() == other.integer() && isUnsigned() == other.isUnsigned();
      case NUMBER -> real() == other.real();
      case STRING -> length() == other.length() && compareText(other, budget) == 0;
      case ARRAY, OBJECT -> length() == other.length() && hasEntriesOf(other, budget);
    };
  }

  int compareText(Value other, Budget budget) {
    budget.spend(((long) length() + other.length()) / Budget.BYTES_PER_STEP);
    return Arrays.compareUnsigned(text(), other.text());
  }

  private boolean hasEntriesOf(Value other, Budget budget) {
    Value own = first();
    for (Value entry = other.first(); entry != null; entry = entry.next(), own = own.next()) {
      Value counterpart = own;
      if (kind == Kind.OBJECT) {
        byte[] name = entry.name().text();
        budget.spend(name.length / Budget.BYTES_PER_STEP);
        counterpart = own.hasName(name) ? own : member(name);
      }
      if (counterpart == null || !counterpart.isEqualTo(entry, budget)) {
        return false;
      }
    }
    return true;
  }
}
