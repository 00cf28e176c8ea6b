package io.vigil.core.search.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Quote;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.search.schema.Analysis;
import io.vigil.core.search.schema.Omission;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.spec.CommandError;
import io.vigil.core.type.DataType;
import io.vigil.core.type.DataTypes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The indexes and aliases of one dataset. */
public final class Catalog implements KeyIndexes {
  private final Contents contents;
  private final DataTypes types;
  private final Env env;
  private final Map<String, SearchIndex> indexes = new TreeMap<>();
  private final Map<String, String> aliases = new TreeMap<>();
  private final Set<String> skipped = new TreeSet<>();

  /** Dropped indexes that the open snapshot may still read; null without one. */
  private List<SearchIndex> retired;

  private long workUnits;

  // A write looks up its key once for each length, however many indexes there are.
  private final Map<String, List<SearchIndex>> byPrefix = new HashMap<>();
  private final BitSet prefixLengths = new BitSet();

  public Catalog(Database database, DataTypes types, Env env) {
    this.contents = database.contents();
    this.types = types;
    this.env = env;
  }

  public List<SearchIndex> all() {
    return List.copyOf(indexes.values());
  }

  /** Null if there is none. */
  public SearchIndex named(String name) {
    return indexes.get(name);
  }

  /** Null if there is no such alias. */
  public SearchIndex aliased(String alias) {
    return aliases.containsKey(alias) ? indexes.get(aliases.get(alias)) : null;
  }

  public int aliasCount() {
    return aliases.size();
  }

  Map<String, List<String>> aliasesByIndex() {
    return aliases.keySet().stream()
        .collect(Collectors.groupingBy(aliases::get, TreeMap::new, Collectors.toList()));
  }

  /** Null removes it. */
  public void setAlias(String alias, SearchIndex index) {
    aliases.compute(alias, (name, old) -> index == null ? null : index.schema().name());
  }

  /** An empty index, which replaces any of the same name and inherits its aliases. */
  public SearchIndex create(Schema schema) {
    String typeName = schema.isJson() ? "ReJSON-RL" : "hash";
    DataType type =
        types.all().stream()
            .filter(each -> each.valueType().redisName().equals(typeName))
            .findFirst()
            .orElseThrow();
    SearchIndex index =
        new SearchIndex(contents, schema, type, contents.keyspace.settings().kernels);
    forgetSkipped(schema.name());
    SearchIndex replaced = indexes.put(schema.name(), index);
    if (replaced != null) {
      retire(replaced);
    }
    for (String prefix : index.prefixes) {
      byPrefix.computeIfAbsent(prefix, any -> new ArrayList<>()).add(index);
      prefixLengths.set(prefix.length());
    }
    contents.keyspace.storedTypes |= 1 << TYPE_CODE;
    return index;
  }

  public void drop(SearchIndex index) {
    dropAliases(index);
    indexes.remove(index.schema().name());
    retire(index);
  }

  void dropAliases(SearchIndex index) {
    aliases.values().removeIf(index.schema().name()::equals);
  }

  /** For new indexes. */
  public Analysis analysis() {
    return Analysis.of(contents.keyspace.settings().search);
  }

  /** Throws unless {@code vigil-skip-unsupported-indexes} allows it. */
  public void skip(Omission omission) {
    if (!contents.keyspace.settings().skipsUnsupportedIndexes) {
      omission.refuse();
    } else if (skipped.add(omission.subject())) {
      env.log().warning(Omission.WARNING + omission.text() + ".");
    }
  }

  /** Redis has dropped the index too, or it has been created here. */
  public void forgetSkipped(String index) {
    skipped.remove(Omission.subject(index));
  }

  public int skippedCount() {
    return skipped.size();
  }

  private void retire(SearchIndex index) {
    index.drop();
    for (String prefix : index.prefixes) {
      byPrefix.get(prefix).remove(index);
      byPrefix.remove(prefix, List.of());
    }
    if (indexes.isEmpty()) {
      prefixLengths.clear();
    }
    if (retired == null) {
      index.release();
    } else {
      retired.add(index);
    }
  }

  private void rebuild(SearchIndex old) {
    Build build = create(old.schema()).build;
    build.begin();
    build.isGuided = old.build.isGuided;
  }

  @Override
  public long workUnits() {
    return workUnits;
  }

  @Override
  public boolean isEmpty() {
    return indexes.isEmpty();
  }

  @Override
  public void changed(byte[] key, int offset, int length) {
    forEachCovering(key, offset, length, SearchIndex::update);
  }

  @Override
  public void expiryChanged(byte[] key, int offset, int length) {
    forEachCovering(key, offset, length, SearchIndex::updateExpiry);
  }

  private void forEachCovering(
      byte[] key, int offset, int length, BiConsumer<SearchIndex, byte[]> update) {
    for (int n = prefixLengths.previousSetBit(length);
        n >= 0;
        n = prefixLengths.previousSetBit(n - 1)) {
      for (SearchIndex index :
          byPrefix.getOrDefault(new String(key, offset, n, ISO_8859_1), List.of())) {
        workUnits -= index.workUnits();
        update.accept(index, Arrays.copyOfRange(key, offset, offset + length));
        workUnits += index.workUnits();
      }
    }
  }

  @Override
  public String apply(byte[] record) {
    try {
      new RecordReader(record).applyTo(this);
      return null;
    } catch (RdbException | CommandError e) {
      return e.getMessage();
    }
  }

  void endRestore() {
    for (SearchIndex index : all()) {
      if (index.build.isRestoring() && --index.build.restoreDepth == 0) {
        boolean isDamaged = index.vectors.stream().anyMatch(each -> each.isLoading);
        // Links cannot be repaired well among nodes whose vectors are unknown.
        boolean isSparse =
            index.hasHnsw() && index.documents.absentCount() > index.documents.size() / 10;
        if (isDamaged || isSparse) {
          env.log()
              .warning(
                  "Rebuilding the search index "
                      + Quote.of(index.schema().name())
                      + (isDamaged
                          ? ": its saved graph is damaged."
                          : ": many of its keys are gone."));
          rebuild(index);
        }
      }
    }
  }

  @Override
  public void loaded() {
    List<SearchIndex> saved = all();
    endRestore();
    for (SearchIndex index : saved) {
      Build build = named(index.schema().name()).build;
      // The primary sends only what its own copy lacks.
      build.repairs = !build.isComplete() && (index.build.wasComplete || build != index.build);
    }
  }

  @Override
  public KeyIndexes.Snapshot snapshot() {
    retired = new ArrayList<>();
    return new IndexSnapshot(
        this,
        () -> {
          retired.forEach(SearchIndex::release);
          retired = null;
        });
  }

  @Override
  public void moveTo(KeyIndexes successor) {
    Catalog next = (Catalog) successor;
    next.aliases.putAll(aliases);
    aliases.clear();
    next.skipped.addAll(skipped);
    skipped.clear();
    for (SearchIndex index : all()) {
      next.rebuild(index);
      drop(index);
    }
  }

  @Override
  public List<SearchIndex> structures() {
    return retired == null ? all() : Stream.concat(all().stream(), retired.stream()).toList();
  }
}
