package io.vigil.core.search.index;

import io.vigil.core.base.IndexRecord;
import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.structure.Rows;
import io.vigil.core.vector.Graph;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/**
 * Saves what the keys do not determine: definitions, the members of a partial index, and the links
 * of HNSW graphs. Writers copy the blocks that they change meanwhile.
 */
final class IndexSnapshot implements KeyIndexes.Snapshot {
  static final int PARTIAL = 1;
  static final int NEEDS_SCAN = 2;
  static final int GUIDED = 4;
  static final int RESTORING = 8;
  static final int COMPLETE = 16;

  private static final int ROWS_PER_RECORD = 16_384;

  private final ArrayDeque<Section> sections = new ArrayDeque<>();
  private final List<Runnable> thaws = new ArrayList<>();
  private int nextItem;

  /** Items that fill as many records as they need, each of which starts with the head. */
  private record Section(
      Supplier<RecordWriter> head, int count, ObjIntConsumer<RecordWriter> item) {}

  IndexSnapshot(Catalog catalog, Runnable closed) {
    Map<String, List<String>> aliases = catalog.aliasesByIndex();
    for (SearchIndex index : catalog.all()) {
      Build build = index.build;
      int flags =
          (build.isPartial ? PARTIAL : 0)
              | (build.needsScan ? NEEDS_SCAN : 0)
              | (build.followsPrimary() ? GUIDED : 0)
              | (build.isRestoring() ? RESTORING : 0)
              | (build.isComplete() ? COMPLETE : 0);
      add(
          new RecordWriter(IndexRecord.DEFINITION, index)
              .texts(index.schema().toArguments())
              .texts(aliases.getOrDefault(index.schema().name(), List.of()))
              .number(flags));
      if (build.isPartial || index.hasHnsw()) {
        freeze(index);
      }
    }
    thaws.add(closed);
  }

  private void add(RecordWriter whole) {
    sections.add(new Section(() -> whole, 0, null));
  }

  private void freeze(SearchIndex index) {
    StringTable keys = index.documents.keys;
    Rows rows = keys.rows.freeze();
    keys.strings.freeze();
    thaws.add(keys.rows::thaw);
    thaws.add(keys.strings::thaw);
    if (index.build.isPartial) {
      sections.add(
          new Section(
              () -> new RecordWriter(IndexRecord.MEMBERS, index),
              rows.count(),
              (out, document) -> {
                if (Documents.state(rows, document) != 0) {
                  out.bytes(keys.strings.copy(rows.getLong(document, 0)));
                }
              }));
    }
    for (VectorField each : index.vectors) {
      if (each.isHnsw && each.graph.count() > 0) {
        Graph.View view = each.graph.freeze();
        thaws.add(each.graph::thaw);
        sections.add(
            new Section(
                () -> new RecordWriter(IndexRecord.NODES, index).number(each.field),
                view.count(),
                (out, node) ->
                    out.bytes(keys.strings.copy(rows.getLong(view.label(node), 0)))
                        .bytes(view.links(node))));
        if (!each.isLoading) {
          add(
              new RecordWriter(IndexRecord.ENTRY_POINT, index)
                  .number(each.field)
                  .number(view.entry()));
        }
      }
    }
  }

  @Override
  public byte[] next() {
    Section section = sections.peek();
    if (section == null) {
      return null;
    }
    RecordWriter out = section.head.get();
    int end = Math.min(section.count, nextItem + ROWS_PER_RECORD);
    while (nextItem < end && !out.isFull()) {
      section.item.accept(out, nextItem++);
    }
    if (nextItem == section.count) {
      sections.remove();
      nextItem = 0;
    }
    return out.toBytes();
  }

  @Override
  public void close() {
    thaws.forEach(Runnable::run);
  }
}
