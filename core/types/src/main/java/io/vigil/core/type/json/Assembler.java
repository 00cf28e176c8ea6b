package io.vigil.core.type.json;

import io.vigil.core.base.KeyHash;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.rdb.RdbException;

/**
 * Builds a stored document as its reader decodes it. It moves large values to the pages as they
 * grow, so a document that fitted in memory loads without room for a second copy.
 */
final class Assembler {
  /** An open value moves its content to a branch when it has this many bytes. */
  static final int SPILL_BYTES = 32 * 1024;

  /** The size of a value that is ended by {@link #end}. */
  static final long UNKNOWN_SIZE = -1;

  /** A string, object or array whose content has not all arrived. */
  static final class Open {
    int tag;
    TypedArray type;

    /** The bytes of a string or the names and values of a container, in all and so far. */
    long total;

    long count;

    private Open parent;
    private int depth;
    private int header;
    private Branch branch;

    boolean awaitsName() {
      return tag == Packed.OBJECT && count % 2 == 0;
    }
  }

  /** The reader appends scalars and the bytes of strings, and then calls {@link #added}. */
  final Packer out = new Packer(Budget.unlimited(), 256);

  /** The innermost open value, or null. */
  Open open;

  private final KeyHash hash;
  private final Contents contents;
  private JsonTree tree;
  private boolean complete;

  /** Without {@code contents}, the whole document stays on the heap. */
  Assembler(KeyHash hash, Contents contents) {
    this.hash = hash;
    this.contents = contents;
  }

  static void check(boolean condition, String problem) throws RdbException {
    if (!condition) {
      throw RdbException.corrupt("Invalid JSON document: " + problem);
    }
  }

  /** The tree that holds the document, or null if it is in {@link #out}. */
  JsonTree tree() {
    return tree;
  }

  boolean isComplete() {
    return complete;
  }

  void finish() throws RdbException {
    check(complete, "truncated");
    if (tree != null && out.array[0] != Packed.REFERENCE) {
      tree.buildRoot(out.value());
    }
  }

  /** {@code type} is null except for a typed array. */
  void begin(int tag, long total, TypedArray type) throws RdbException {
    Open value = new Open();
    value.parent = open;
    value.depth = open == null ? 0 : open.depth + 1;
    check(tag == Packed.STRING || value.depth < Budget.MAX_LOADED_DEPTH, "nested too deeply");
    value.tag = tag;
    value.header = out.open(tag);
    value.total = total;
    value.type = type;
    open = value;
    added(0);
  }

  /** Closes the innermost open value. */
  void end() throws RdbException {
    open.total = open.count;
    added(0);
  }

  /** Counts content of the innermost open value, and closes the values that this completes. */
  void added(int count) throws RdbException {
    int arrived = count;
    while (open != null && (open.count += arrived) == open.total) {
      close();
      open = open.parent;
      arrived = 1;
    }
    if (open == null) {
      complete = true;
    } else if (contents != null
        && out.size - open.header > SPILL_BYTES
        && (open.tag != Packed.OBJECT || open.awaitsName())) {
      spill();
    }
  }

  private void spill() throws RdbException {
    if (tree == null) {
      tree = JsonTree.withoutRoot(contents);
    }
    if (open.branch == null) {
      open.branch = tree.begin(open.tag, open.parent == null);
    }
    int content = open.header + Packed.HEADER_BYTES;
    int end = out.size;
    if (open.tag == Packed.STRING) {
      // The last character may be incomplete, so it stays.
      while (open.count != open.total && out.size - end < 4 && (out.array[--end] & 0xc0) == 0x80) {
        check(out.size - end < 4, "invalid UTF-8");
      }
      check(Utf8.isValid(out.array, content, end), "invalid UTF-8");
    }
    tree.extend(open.branch, out.array, content, end);
    System.arraycopy(out.array, end, out.array, content, out.size - end);
    out.size -= end - content;
  }

  private void close() throws RdbException {
    boolean floats = open.type != null && open.type.precision != null;
    Precision precision = floats ? open.type.precision : Precision.F64;
    if (open.branch != null) {
      spill();
      check(tree.finish(open.branch), "duplicate member");
      if (precision != Precision.F64 && precision.shortensAny(tree.valueOf(open.branch))) {
        open.branch.tag = precision.arrayTag();
      }
      out.size = open.header;
      out.reference(open.branch);
    } else if (open.tag == Packed.OBJECT) {
      check(out.closeObject(open.header, (int) (open.total / 2), hash), "duplicate member");
    } else {
      int content = open.header + Packed.HEADER_BYTES;
      check(
          open.tag != Packed.STRING || Utf8.isValid(out.array, content, out.size), "invalid UTF-8");
      out.close(open.header, precision);
    }
  }
}
