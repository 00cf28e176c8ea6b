package io.vigil.core.search.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteText;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.search.schema.Analysis;
import io.vigil.core.search.schema.Field;
import io.vigil.core.search.schema.Omission;
import io.vigil.core.search.schema.RedisDefinitions;
import io.vigil.core.search.schema.RedisDefinitions.Definition;
import io.vigil.core.search.schema.SchemaParser;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.spec.CommandError;
import io.vigil.core.vector.Graph;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Reads and applies one {@link IndexRecord}, which may come from a client. */
public final class RecordReader {
  private final byte[] record;
  private final RdbInput input;

  RecordReader(byte[] record) {
    this.record = record;
    input = RdbInput.of(record, record.length);
  }

  /** The indexes that a record defines. Throws if it is damaged or needs what Vigil lacks. */
  public static List<Definition> definitions(byte[] record) throws RdbException {
    return definitions(record, Omission::refuse);
  }

  public static List<Definition> definitions(byte[] record, Consumer<Omission> omissions)
      throws RdbException {
    try {
      RecordReader reader = new RecordReader(record);
      return switch ((byte) reader.input.octet()) {
        case IndexRecord.DEFINITION -> List.of(reader.definition());
        case IndexRecord.REDIS -> reader.redisDefinitions(Analysis.DEFAULT, omissions);
        default -> List.of();
      };
    } catch (CommandError e) {
      throw new RdbException(RdbException.Kind.UNSUPPORTED, 0, e.text());
    }
  }

  public static void describe(byte[] record, Consumer<String> names) throws RdbException {
    for (var each : definitions(record, left -> names.accept("the search " + left.subject()))) {
      names.accept("the search index '" + ByteText.decode(each.schema().name()) + "'");
    }
  }

  /** Throws before it changes anything. */
  void applyTo(Catalog catalog) throws RdbException {
    switch ((byte) input.octet()) {
      case IndexRecord.DEFINITION -> define(catalog, definition(), number());
      case IndexRecord.REDIS -> {
        for (Definition each : redisDefinitions(catalog.analysis(), catalog::skip)) {
          try {
            define(catalog, each, 0);
          } catch (CommandError unsupportedPath) {
            catalog.skip(Omission.of(each.schema().name(), unsupportedPath));
          }
        }
      }
      case IndexRecord.MEMBERS -> {
        SearchIndex index = restored(catalog);
        rest(index, 1).forEach(key -> expect(index, key));
      }
      case IndexRecord.NODES -> nodes(restored(catalog));
      case IndexRecord.ENTRY_POINT -> {
        SearchIndex index = restored(catalog);
        VectorField field = hnswField(index);
        int entry = (int) number();
        if (field.isLoading && field.graph.finishSaved(entry)) {
          field.isLoading = false;
        }
      }
      case IndexRecord.END -> catalog.endRestore();
      case IndexRecord.PROGRESS -> {
        SearchIndex index = catalog.named(text());
        long status = number();
        if (index != null) { // A writable replica may have dropped it.
          index.build.follow(rest(index, 1), status);
        }
      }
      case IndexRecord.GRAPH_CHECK, IndexRecord.GRAPH_LINKS -> graph(catalog.named(text()));
      default -> throw RdbException.corrupt("unknown kind of search index record");
    }
  }

  private List<Definition> redisDefinitions(Analysis analysis, Consumer<Omission> omissions) {
    return RedisDefinitions.parse(
        Arrays.copyOfRange(record, 1, record.length), analysis, omissions);
  }

  private Definition definition() throws RdbException {
    input.littleEndian(Long.BYTES);
    Arguments command = Arguments.of(texts().toArray(String[]::new));
    return new Definition(SchemaParser.create(command).schema(), texts());
  }

  private static void define(Catalog catalog, Definition definition, long flags) {
    SearchIndex index = catalog.create(definition.schema());
    catalog.dropAliases(index); // Those of an index that it replaces.
    definition.aliases().forEach(alias -> catalog.setAlias(alias, index));
    Build build = index.build;
    build.isPartial = (flags & IndexSnapshot.PARTIAL) != 0;
    build.needsScan =
        (flags & IndexSnapshot.NEEDS_SCAN) != 0
            || (index.database().size() > 0 && !build.isPartial);
    build.isGuided = (flags & IndexSnapshot.GUIDED) != 0;
    build.wasComplete = (flags & IndexSnapshot.COMPLETE) != 0;
    build.restoreDepth = (flags & IndexSnapshot.RESTORING) != 0 ? 2 : 1;
  }

  /** Inconsistent links leave the field loading, so that the index is rebuilt from the keys. */
  private void nodes(SearchIndex index) throws RdbException {
    VectorField field = hnswField(index);
    List<byte[]> pairs = rest(index, 2);
    require(pairs.size() % 2 == 0 && (field.isLoading || field.graph.count() == 0));
    Field.Vector options = index.schema().fields().get(field.field).vector();
    if (!index
        .database()
        .keyspace()
        .canLoad(pairs.size() / 2 * (options.bytes() + 8L * options.m() + 100))) {
      throw new CommandError(
          "OOM no memory for the vectors of the index "
              + SearchErrors.brief(index.schema().name()));
    }
    field.isLoading = true;
    for (int i = 0; i < pairs.size(); i += 2) {
      int document = expect(index, pairs.get(i));
      if (field.nodeOf(document) < 0) {
        field.setNode(document, field.graph.addSaved(document, pairs.get(i + 1)));
      }
    }
  }

  /** A writable replica may have dropped or replaced the index. */
  private void graph(SearchIndex index) throws RdbException {
    VectorField field = index == null ? null : index.vectorField(number());
    if (field == null || !field.isHnsw) {
      return;
    }
    var sums = new GraphCopy.Checksums(checksum(), checksum(), checksum());
    if (record[0] == IndexRecord.GRAPH_CHECK) {
      field.copy.compare(sums);
      return;
    }
    long step = number();
    List<GraphCopy.Node> nodes = new ArrayList<>();
    while (input.offset() < record.length) {
      GraphCopy.Node node = new GraphCopy.Node();
      node.number = below(Integer.MAX_VALUE);
      node.key = bytes();
      node.links = new int[below(Graph.MAX_LEVEL + 2)][];
      for (int level = 0; level < node.links.length; level++) {
        node.links[level] = new int[below(record.length)];
        for (int i = 0; i < node.links[level].length; i++) {
          node.links[level][i] = below(Integer.MAX_VALUE);
        }
      }
      nodes.add(node);
    }
    field.copy.receive(sums, step, nodes);
  }

  private long checksum() throws RdbException {
    long checksum = input.littleEndian(Long.BYTES);
    require(!input.starved());
    return checksum;
  }

  private int below(int bound) throws RdbException {
    long number = number();
    require(number >= 0 && number < bound);
    return (int) number;
  }

  private static int expect(SearchIndex index, byte[] key) {
    Documents documents = index.documents;
    int document = documents.keys.find(key);
    document = document < 0 ? documents.keys.add(key) : document;
    documents.setState(document, documents.state(document) | Documents.UNSETTLED);
    return document;
  }

  private SearchIndex restored(Catalog catalog) throws RdbException {
    SearchIndex index = catalog.named(text());
    require(index != null && index.build.isRestoring());
    return index;
  }

  private VectorField hnswField(SearchIndex index) throws RdbException {
    VectorField field = index.vectorField(number());
    require(field != null && field.isHnsw);
    return field;
  }

  /** The remaining strings, of which every {@code stride}th is a key of the index. */
  private List<byte[]> rest(SearchIndex index, int stride) throws RdbException {
    List<byte[]> strings = new ArrayList<>();
    while (input.offset() < record.length) {
      byte[] string = bytes();
      require(strings.size() % stride != 0 || index.covers(string));
      strings.add(string);
    }
    return strings;
  }

  private List<String> texts() throws RdbException {
    List<String> texts = new ArrayList<>();
    for (long left = number(); left > 0; left--) {
      texts.add(text());
    }
    return texts;
  }

  private String text() throws RdbException {
    return new String(bytes(), ISO_8859_1);
  }

  private byte[] bytes() throws RdbException {
    input.string();
    require(!input.starved());
    return input.copyString();
  }

  private long number() throws RdbException {
    long number = input.length();
    require(!input.starved());
    return number;
  }

  private void require(boolean isValid) throws RdbException {
    if (!isValid) {
      throw RdbException.corrupt("invalid search index record");
    }
  }
}
