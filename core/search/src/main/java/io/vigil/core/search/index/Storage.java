package io.vigil.core.search.index;

import io.vigil.core.structure.Blobs;
import io.vigil.core.structure.Rows;
import io.vigil.core.structure.SortedPairs;
import io.vigil.core.vector.Graph;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * The paged parts of one index: counts, defragments and frees them, in the order they were added.
 */
final class Storage {
  private static final int ROWS_PER_STEP = 16;
  private static final int CURSOR_BITS = 50;

  private final List<Part> parts = new ArrayList<>();
  private int reclaimedParts;
  private int reclaimedRows;

  private record Part(LongSupplier bytes, LongUnaryOperator move, LongUnaryOperator reclaim) {}

  void add(Rows rows) {
    parts.add(
        new Part(
            () -> rows.bytes() + rows.viewBytes(), at -> rows.moveStep((int) at), rows::reclaim));
  }

  void add(SortedPairs pairs) {
    parts.add(new Part(pairs::bytes, at -> pairs.moveStep((int) at), pairs::reclaim));
  }

  void add(Graph graph) {
    parts.add(new Part(() -> graph.bytes() + graph.viewBytes(), graph::moveStep, graph::reclaim));
  }

  /** Strings whose handles are in a column of a table, whose rows must be added after them. */
  void add(Blobs blobs, StringTable table, int column) {
    Rows rows = table.rows;
    LongUnaryOperator move =
        at -> {
          int end = (int) Math.min(rows.count(), at + ROWS_PER_STEP);
          for (int row = (int) at; row < end; row++) {
            long handle = table.handle(row) == 0 ? 0 : rows.getLong(row, column);
            long moved = handle == 0 ? 0 : blobs.move(handle);
            if (moved != handle) {
              rows.putLong(row, column, moved);
            }
          }
          return end == rows.count() ? 0 : end;
        };
    LongUnaryOperator reclaim =
        units -> {
          long used = 0;
          for (; used < units && reclaimedRows < rows.count(); used++, reclaimedRows++) {
            if (table.handle(reclaimedRows) != 0 && rows.getLong(reclaimedRows, column) != 0) {
              blobs.free(rows.getLong(reclaimedRows, column));
            }
          }
          return used;
        };
    parts.add(new Part(() -> blobs.bytes() + blobs.viewBytes(), move, reclaim));
  }

  long bytes() {
    return parts.stream().mapToLong(part -> part.bytes.getAsLong()).sum();
  }

  long moveStep(long cursor) {
    long part = cursor >>> CURSOR_BITS;
    long next = parts.get((int) part).move.applyAsLong(cursor & (1L << CURSOR_BITS) - 1);
    return (next == 0 ? (part + 1) % parts.size() : part) << CURSOR_BITS | next;
  }

  long reclaim(long units) {
    for (; reclaimedParts < parts.size(); reclaimedParts++, reclaimedRows = 0) {
      long used = parts.get(reclaimedParts).reclaim.applyAsLong(units);
      if (used > 0) {
        return used;
      }
    }
    return 0;
  }
}
