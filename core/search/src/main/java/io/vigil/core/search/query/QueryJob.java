package io.vigil.core.search.query;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.SlicedReads;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.search.aggregate.Input;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.schema.Field;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.type.DocumentType;
import java.util.List;

/** What FT.SEARCH and FT.AGGREGATE share: select the matches, read each, and reply. */
abstract class QueryJob implements SlicedReads.Job {
  private static final int MAX_ROW_VALUES = 4096;

  final SearchIndex index;
  final Slice slice;
  Selection selection;
  DataInvocation call;
  private boolean isRead;
  private int columns;

  /** The JSONPaths among them that may visit a whole document. */
  private int searchingPaths;

  /** A value of a document: a String, a Double, or null if it has none. */
  interface Column {
    Object of(int document, long record);
  }

  QueryJob(SearchIndex index, Slice slice) {
    this.index = index;
    this.slice = slice;
  }

  final void select(Request request) {
    slice.timeout(request.timeoutMs);
    slice.hold(3 * request.words.totalBytes());
    selection = new Selection(index, request.query(), request.scoring, slice);
  }

  /** Whether {@link #read} needs another match. */
  abstract boolean wantsMore();

  abstract void read(int document);

  /** Returns false if it needs another slice first. */
  abstract boolean reply();

  @Override
  public final boolean step(DataInvocation current, Slice same) {
    call = current;
    ExpiryMode mode = call.keyspace().expiryMode();
    selection.evaluation.hidesExpired =
        mode != ExpiryMode.DELETE && mode != ExpiryMode.KEEP && IndexJob.firstExpired(index) >= 0;
    if (selection.search()) {
      while (!isRead && !slice.isSpent()) {
        int document = wantsMore() ? selection.next() : Selection.END;
        isRead = document == Selection.END;
        if (document >= 0) {
          read(document);
        }
      }
      if (isRead && reply()) {
        return true;
      }
    }
    selection.suspend();
    return false;
  }

  @Override
  public final void close() {
    selection.close();
  }

  final long record(int document) {
    slice.spend(8);
    return index.record(index.documents.key(document));
  }

  final double score(int document) {
    return Math.max(0, selection.score(document)) * index.schema().defaultScore();
  }

  /** A named distance, a field of the schema, or else a hash field or JSONPath. */
  final Column column(String name) {
    if (++columns > MAX_ROW_VALUES) {
      throw SearchErrors.limit("returned fields", MAX_ROW_VALUES);
    }
    VectorSearch vectors = selection.evaluation.distances.get(name);
    if (vectors != null) {
      return (document, record) -> {
        if (!selection.evaluation.yields(name, document)) {
          return null;
        }
        double distance = vectors.distance(document);
        return Double.isNaN(distance) ? null : (Object) distance;
      };
    }
    if (name.equals(Input.KEY)) {
      return (document, record) -> new String(index.documents.key(document), ISO_8859_1);
    }
    int field = index.schema().indexOf(name);
    boolean isPath = !index.schema().isJson() || name.startsWith("$");
    DocumentType.Path path =
        field >= 0 ? index.path(field) : isPath ? index.documentType().path(name) : null;
    if (path == null) {
      return (document, record) -> null;
    }
    searchingPaths += path.isSingle() ? 0 : 1;
    return (document, record) -> {
      if (!path.isSingle()) {
        long units = index.database().usage().memoryUsageBytes(record) / 4;
        slice.spend(units);
        if (units * (searchingPaths - 1) > Evaluation.MAX_DOCUMENT_UNITS) {
          throw Evaluation.TOO_COSTLY;
        }
      }
      return counted(path.text(call, index.database(), record));
    };
  }

  /** The same, with a NUMERIC field as a Double. */
  final Column typedColumn(String name) {
    Column column = column(name);
    int field = index.schema().indexOf(name);
    if (field < 0 || index.schema().fields().get(field).type() != Field.Type.NUMERIC) {
      return column;
    }
    return (document, record) -> {
      Object value = column.of(document, record);
      double number =
          value instanceof String text
              ? Numbers.parseDouble(text.getBytes(ISO_8859_1), 0, text.length())
              : Double.NaN;
      return Double.isNaN(number) ? value : (Object) number;
    };
  }

  final List<String> content(long record) {
    List<String> content = index.documentType().content(call, index.database(), record);
    content.forEach(this::counted);
    return content;
  }

  private String counted(String text) {
    int length = text == null ? 0 : text.length();
    slice.spend(4 + length / (index.schema().isJson() ? 8 : 64));
    if (length > MemoryBudget.SMALL_BYTES) {
      call.requireBuffer((long) length * columns); // A row may name one field many times.
    }
    return text;
  }
}
