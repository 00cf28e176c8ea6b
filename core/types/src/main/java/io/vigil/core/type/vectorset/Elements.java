package io.vigil.core.type.vectorset;

import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.Records;
import io.vigil.core.memory.Allocator;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.structure.Blobs;
import io.vigil.core.structure.Rows;
import java.util.Arrays;

/** What a set keeps beside its graph: each node's name, attributes and norm, and the matrix. */
final class Elements {
  /** The handle of the empty string, which takes no memory. Empty attributes count as none. */
  static final long EMPTY = 0;

  private static final int NAME = 0;
  private static final int ATTRIBUTES = 8;
  private static final int NORM = 16;
  private static final int ROW_BYTES = 20;
  private static final int ROWS_PER_MOVE = 8;
  private static final byte[] NO_BYTES = {};

  private final Records records;
  private final Blobs blobs;
  private final Rows rows;
  private long matrix;
  private int withAttributes;

  Elements(Records records, byte[] matrix) {
    this(records, new Blobs(records.allocator), new Rows(records.allocator, ROW_BYTES));
    this.matrix = store(matrix);
  }

  private Elements(Records records, Blobs blobs, Rows rows) {
    this.records = records;
    this.blobs = blobs;
    this.rows = rows;
  }

  /** The string with a handle, until the next change. */
  Item item(long handle) {
    if (handle < 0) {
      return new Item().big(records, -handle);
    }
    return handle == EMPTY
        ? new Item().text(NO_BYTES, 0, 0)
        : new Item().text(blobs.array(handle), Blobs.offset(handle), blobs.length(handle));
  }

  long matrix() {
    return matrix;
  }

  Item name(int node) {
    return item(rows.getLong(node, NAME));
  }

  /** Compares a node's name with another as unsigned bytes. */
  int compareName(int node, byte[] other) {
    long handle = rows.getLong(node, NAME);
    if (handle == EMPTY) {
      return -other.length;
    }
    int length = Math.min(blobs.length(handle), other.length + 1);
    byte[] array = handle > 0 ? blobs.array(handle) : blobs.copy(handle, 0, length);
    int at = Blobs.offset(handle);
    return Arrays.compareUnsigned(array, at, at + length, other, 0, other.length);
  }

  long attributes(int node) {
    return rows.getLong(node, ATTRIBUTES);
  }

  void replyAttributes(int node, ReplyWriter reply) {
    if (attributes(node) == EMPTY) {
      reply.nil();
    } else {
      item(attributes(node)).writeTo(reply);
    }
  }

  int withAttributes() {
    return withAttributes;
  }

  float norm(int node) {
    return Float.intBitsToFloat(rows.getInt(node, NORM));
  }

  void add(byte[] name, byte[] attributes, float norm) {
    int node = rows.add(0);
    rows.putLong(node, NAME, store(name));
    setAttributes(node, attributes);
    setNorm(node, norm);
  }

  void setNorm(int node, float norm) {
    rows.putInt(node, NORM, Float.floatToIntBits(norm));
  }

  void setAttributes(int node, byte[] attributes) {
    withAttributes += (attributes.length == 0 ? 0 : 1) - (attributes(node) == EMPTY ? 0 : 1);
    free(attributes(node));
    rows.putLong(node, ATTRIBUTES, store(attributes));
  }

  /** The last node takes its number. */
  void remove(int node) {
    setAttributes(node, NO_BYTES);
    free(rows.getLong(node, NAME));
    rows.remove(node);
  }

  private long store(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : blobs.store(bytes, 0, bytes.length);
  }

  private void free(long handle) {
    if (handle != EMPTY) {
      blobs.free(handle);
    }
  }

  /** A read-only view, until {@link #thaw}. */
  Elements freeze() {
    blobs.freeze();
    Elements view = new Elements(records, blobs, rows.freeze());
    view.matrix = matrix;
    view.withAttributes = withAttributes;
    return view;
  }

  void thaw() {
    blobs.thaw();
    rows.thaw();
  }

  long viewBytes() {
    return blobs.viewBytes() + rows.viewBytes();
  }

  long bytes() {
    return blobs.bytes() + rows.bytes();
  }

  /** Moves the strings of a few nodes, and a few blocks; false if there are no more. */
  boolean moveStep(int step) {
    if (step == 0 && matrix != EMPTY) {
      matrix = blobs.move(matrix);
    }
    rows.moveStep(step);
    int end = Math.min(rows.count(), (step + 1) * ROWS_PER_MOVE);
    for (int node = step * ROWS_PER_MOVE; node < end; node++) {
      move(node, NAME);
      move(node, ATTRIBUTES);
    }
    return end < rows.count();
  }

  private void move(int node, int field) {
    long handle = rows.getLong(node, field);
    long moved = handle == EMPTY ? EMPTY : blobs.move(handle);
    if (moved != handle) {
      rows.putLong(node, field, moved);
    }
  }

  /** Frees about {@code units} blocks, and returns how many. */
  long reclaim(long units) {
    free(matrix);
    matrix = EMPTY;
    long used = 0;
    while (used < units && rows.count() > 0) {
      long before = blobs.bytes();
      remove(rows.count() - 1);
      used += 2 + (before - blobs.bytes()) / Allocator.MAX_BLOCK_BYTES;
    }
    return used;
  }
}
