package io.vigil.core.search.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.Quote;
import io.vigil.core.env.Kernels;
import io.vigil.core.env.Log;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.search.aggregate.Cursors;
import io.vigil.core.search.schema.Field;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.search.schema.SchemaParser;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.structure.SortedPairs;
import io.vigil.core.type.DataType;
import io.vigil.core.type.DocumentType;
import io.vigil.core.vector.Encoding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * One index. Its postings are a function of the keyspace. Its HNSW graphs also depend on the order
 * of the writes, so they change only at points of the replication stream, and are saved.
 */
public final class SearchIndex extends Structure implements Cursors.Owner {
  private static final int FIELD_OBJECT_BYTES = 1024;
  private static final int WORD_OBJECT_BYTES = 96;

  public final Documents documents;
  public final Terms terms;
  public final Build build = new Build(this);
  final List<VectorField> vectors = new ArrayList<>();

  /** The heap that its prefixes and stopwords take, which does not count as data. */
  public final long wordBytes;

  private final Storage storage = new Storage();
  private final DataType type;
  private final Kernels kernels;

  /** None starts with another. */
  final TreeSet<String> prefixes = new TreeSet<>();

  /** By field plus one, for {@link Entry#EXPIRY}; null where a field has no ranges. */
  private final List<SortedPairs> ranges = new ArrayList<>();

  private List<DocumentType.Path> paths = List.of();
  private Schema schema;
  private boolean isDropped;
  private long workUnits;
  private long heapBytes;
  private final TreeSet<String> loggedProblems = new TreeSet<>();
  private String lastFailure = "N/A";
  private String lastFailedKey = "N/A";

  /** Throws, without having taken memory, if a path is invalid. */
  SearchIndex(Contents contents, Schema schema, DataType type, Kernels kernels) {
    super(contents);
    this.type = type;
    this.kernels = kernels;
    for (String prefix : new TreeSet<>(schema.prefixes())) {
      if (prefixes.isEmpty() || !prefix.startsWith(prefixes.last())) {
        prefixes.add(prefix);
      }
    }
    wordBytes =
        bytesOf(schema.prefixes())
            + (schema.customStopwords() == null ? 0 : bytesOf(schema.customStopwords()));
    documents = new Documents(records().allocator, records().hasher(), storage);
    terms = new Terms(records().allocator, records().hasher(), storage);
    ranges.add(newRanges());
    extend(schema);
    contents.structures.add(this);
  }

  private static long bytesOf(Collection<String> words) {
    return words.stream().mapToLong(word -> (long) WORD_OBJECT_BYTES + word.length()).sum();
  }

  /** Adopts a schema that has further fields. */
  public void extend(Schema wider) {
    int known = paths.size();
    paths = wider.fields().stream().map(this::parsePath).toList();
    schema = wider;
    for (int i = known; i < paths.size(); i++) {
      Field field = wider.fields().get(i);
      ranges.add(
          field.type() == Field.Type.NUMERIC || field.type() == Field.Type.GEO
              ? newRanges()
              : null);
      if (field.vector() != null) {
        vectors.add(new VectorField(this, records().allocator, kernels, i, storage));
      }
      chargeObjects(FIELD_OBJECT_BYTES + field.name().length() + 32L * field.path().length());
    }
  }

  private DocumentType.Path parsePath(Field field) {
    DocumentType.Path path = type.documents().path(field.path());
    if (path == null) {
      throw SearchErrors.arguments("Invalid JSONPath '" + SearchErrors.brief(field.path()) + "'");
    }
    if (field.vector() != null && !path.isSingle()) {
      throw SearchErrors.unsupported("a path to several vectors");
    }
    return path;
  }

  private SortedPairs newRanges() {
    SortedPairs pairs = new SortedPairs(records().allocator, Long.BYTES);
    storage.add(pairs);
    return pairs;
  }

  // ---- Reading

  public Schema schema() {
    return schema;
  }

  public DocumentType documentType() {
    return type.documents();
  }

  public DocumentType.Path path(int field) {
    return paths.get(field);
  }

  public Database database() {
    return contents.keyspace.database(0);
  }

  /** False once it has been dropped, flushed or replaced; its memory must then not be used. */
  @Override
  public boolean isLive() {
    return !isDropped && database().contents() == contents;
  }

  /** The documents whose number in a field lies between two bounds, both included. */
  public PairCursor range(int field, long min, long max) {
    return new PairCursor(ranges.get(field + 1), min, max);
  }

  /** Null unless it is a vector field. */
  public VectorField vectorField(long field) {
    for (VectorField each : vectors) {
      if (each.field == field) {
        return each;
      }
    }
    return null;
  }

  public boolean hasHnsw() {
    return vectors.stream().anyMatch(each -> each.isHnsw);
  }

  public List<GraphCopy> graphCopies() {
    return vectors.stream().map(each -> each.copy).filter(Objects::nonNull).toList();
  }

  public long vectorBytes() {
    return vectors.stream().mapToLong(each -> each.graph.bytes()).sum();
  }

  public String lastFailure() {
    return lastFailure;
  }

  public String lastFailedKey() {
    return lastFailedKey;
  }

  /** The work of one distance, in units of about 50 ns. */
  public int distanceUnits(int field) {
    Field.Vector vector = schema.fields().get(field).vector();
    return 1 + vector.dimension() / (vector.type() == Encoding.FLOAT32 ? 128 : 48);
  }

  /** The work of all updates so far, in the same units. */
  long workUnits() {
    return workUnits;
  }

  // ---- Following the keyspace

  boolean covers(byte[] key) {
    String start =
        new String(key, 0, Math.min(key.length, SchemaParser.MAX_NAME_BYTES), ISO_8859_1);
    String prefix = prefixes.floor(start);
    return prefix != null && start.startsWith(prefix);
  }

  /** The record of a key if it has the indexed type, or 0. */
  public long record(byte[] key) {
    Database database = database();
    long record = database.peekStored(key, 0, key.length);
    return record != 0 && database.type(record).code() == type.valueType().code() ? record : 0;
  }

  /** Null if the key is no document. */
  Extraction extract(byte[] key) {
    long record = record(key);
    return record == 0 ? null : extract(record, field -> false);
  }

  Extraction extract(long record, IntPredicate skipsField) {
    return new Extraction(schema, paths, database(), record, skipsField);
  }

  /** As {@link #tryUpdate}; without memory, queries fail until a build has caught up. */
  public void update(byte[] key) {
    if (!tryUpdate(key)) {
      build.repair(key);
    } else {
      build.updated(key);
    }
  }

  /**
   * An entry has only the earliest expiry time, which most changes of a field's TTL leave as is.
   */
  void updateExpiry(byte[] key) {
    int document = build.isComplete() ? documents.keys.find(key) : -1;
    if (document < 0
        || documents.entry(document).expiryMs()
            != database().expiry().earliestDeadlineMs(record(key))) {
      update(key);
    }
  }

  /** Brings a covered key up to date, which is idempotent. False if there is no memory for it. */
  boolean tryUpdate(byte[] key) {
    int document = documents.keys.find(key);
    Extraction found = document < 0 && build.admitsOnlySaved() ? null : extract(key);
    workUnits += 20 + (found == null ? 0 : found.workUnits());
    if (found != null && found.failure != null) {
      lastFailure = found.failure;
      lastFailedKey = new String(key, 0, Math.min(key.length, 1024), ISO_8859_1);
    }
    if (found == null ? document < 0 : found.lacksRoom) {
      return found == null;
    }
    document = document < 0 ? documents.keys.add(key) : document;
    boolean isValid = found != null && found.failure == null;
    int state = isValid ? Documents.INDEXED : found == null ? 0 : Documents.FAILED;

    setEntry(document, isValid ? found.encode(terms::intern) : new byte[Entry.HEADER_BYTES]);
    for (VectorField each : vectors) {
      byte[] vector = found == null ? null : found.vectors[each.field];
      if (each.isHnsw && build.isRestoring()) {
        int node = each.nodeOf(document);
        if (node >= 0 && vector != null) {
          each.graph.setVector(node, vector);
        }
        state |= (node >= 0) == (isValid && vector != null) ? 0 : Documents.UNSETTLED;
      } else {
        long before = each.graph.distances();
        each.update(document, key, isValid ? vector : null);
        workUnits += (each.graph.distances() - before) * distanceUnits(each.field);
      }
    }
    documents.setState(document, state == 0 && build.isRestoring() ? Documents.UNSETTLED : state);
    return true;
  }

  private void setEntry(int document, byte[] bytes) {
    if (documents.hasEntry(document, bytes)) {
      return;
    }
    Entry old = documents.entry(document);
    Entry fresh = new Entry(bytes, 0);
    for (int slot = 0; slot < fresh.termCount(); slot++) {
      if (old.slotOf(fresh.term(slot)) < 0) {
        terms.post(fresh.term(slot), document);
      }
    }
    for (int slot = 0; slot < old.termCount(); slot++) {
      if (fresh.slotOf(old.term(slot)) < 0) {
        terms.unpost(old.term(slot), document);
      }
    }
    for (int i = 0; i < old.numberCount(); i++) {
      if (rangesOf(old, i) != null && !fresh.hasNumberOf(old, i)) {
        rangesOf(old, i).remove(old.number(i), document);
      }
    }
    // Also the unchanged ones: an array can hold a number twice.
    for (int i = 0; i < fresh.numberCount(); i++) {
      if (rangesOf(fresh, i) != null) {
        rangesOf(fresh, i).add(fresh.number(i), document);
      }
    }
    workUnits += 10L * (old.termCount() + old.numberCount());
    documents.setEntry(document, bytes, fresh.length() - old.length());
  }

  SortedPairs rangesOf(Entry entry, int index) {
    return ranges.get(entry.numberField(index) + 1);
  }

  long rangedCount() {
    return ranges.stream().filter(Objects::nonNull).mapToLong(SortedPairs::size).sum();
  }

  void drop() {
    isDropped = true;
  }

  // ---- Memory

  /** A periodic task. Also charges the directories of its blocks, which are on the heap. */
  public void maintain(Log log) {
    if (build.lacksMemory()) {
      warn(log, "lacks memory, so its queries fail. See FT.INFO.");
    }
    if (documents.failures() > 0) {
      warn(log, "leaves out keys that have an invalid field. See FT.INFO.");
    }
    graphCopies().forEach(copy -> copy.maintain(log));
    documents.releaseSome();
    long bytes = (storage.bytes() - vectorBytes()) / 64 + vectorBytes() / 512;
    chargeObjects(bytes - heapBytes);
    heapBytes = bytes;
  }

  void warn(Log log, String problem) {
    if (loggedProblems.add(problem)) {
      log.warning("The search index " + Quote.of(schema.name()) + " " + problem);
    }
  }

  @Override
  public long count() {
    return documents.end() + terms.postingCount();
  }

  @Override
  public long blockBytes() {
    return storage.bytes();
  }

  @Override
  public long fixedObjectBytes() {
    return 4096 + schema.toArguments().stream().mapToLong(each -> 64 + 2L * each.length()).sum();
  }

  @Override
  public long moveStep(long cursor) {
    return storage.moveStep(cursor);
  }

  @Override
  public long reclaim(long units) {
    return storage.reclaim(units);
  }

  @Override
  public void verify() {
    if (isLive() && build.isComplete()) {
      IndexCheck.run(this);
    }
  }

  // No record points to an index, so it is never copied or read as a value: see IndexSnapshot.

  @Override
  public Structure copyTo(Contents other) {
    throw Invariant.broken("an index is no value");
  }

  @Override
  public long frozenCount() {
    throw Invariant.broken("an index is no value");
  }

  @Override
  public boolean read(ItemStream out) {
    throw Invariant.broken("an index is no value");
  }

  @Override
  public void freeze() {}

  @Override
  public void thaw() {}

  @Override
  public void dropViews() {}

  @Override
  public void forgetPartEpochs() {}
}
