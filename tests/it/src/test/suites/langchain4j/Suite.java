import dev.langchain4j.community.store.embedding.redis.RedisEmbeddingStore;
import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.embedding.onnx.allminilml6v2q.AllMiniLmL6V2QuantizedEmbeddingModel;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.EmbeddingStoreWithFilteringIT;
import dev.langchain4j.store.embedding.EmbeddingStoreWithRemovalIT;
import dev.langchain4j.store.embedding.filter.Filter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.SchemaField;
import redis.clients.jedis.search.schemafields.TagField;
import redis.clients.jedis.search.schemafields.TextField;

/** LangChain4j's store tests, on its Redis store and the server at {@code SUITE_PORT}. */
final class Suite {
  private static final EmbeddingModel MODEL = new AllMiniLmL6V2QuantizedEmbeddingModel();
  private static final RedisClient CLIENT =
      RedisClient.create("127.0.0.1", Integer.parseInt(System.getenv("SUITE_PORT")));

  /** An empty store whose schema fits the samples. */
  private static EmbeddingStore<TextSegment> storeFor(Stream<Metadata> samples) {
    Map<String, SchemaField> fields = new TreeMap<>();
    samples.forEach(
        sample ->
            sample.toMap().forEach((key, value) -> fields.putIfAbsent(key, field(key, value))));
    CLIENT.flushAll();
    return RedisEmbeddingStore.builder()
        .unifiedJedis(CLIENT)
        .dimension(MODEL.dimension())
        .metadataConfig(fields)
        .build();
  }

  private static SchemaField field(String key, Object value) {
    return switch (value) {
      case Number _ -> NumericField.of("$." + key).as(key);
      // The store does not escape the hyphens in a tag.
      case UUID _ -> TextField.of("$." + key).as(key);
      default -> TagField.of("$." + key).as(key).caseSensitive();
    };
  }

  /** Includes the tests of EmbeddingStoreIT and EmbeddingStoreWithoutMetadataIT. */
  static final class FilteringTest extends EmbeddingStoreWithFilteringIT {
    private EmbeddingStore<TextSegment> store = storeFor(Stream.of(createMetadata()));

    @Override
    protected EmbeddingStore<TextSegment> embeddingStore() {
      return store;
    }

    @Override
    protected EmbeddingModel embeddingModel() {
      return MODEL;
    }

    @Override
    @ParameterizedTest
    @MethodSource
    protected void should_filter_by_metadata(Filter filter, List<Metadata> in, List<Metadata> out) {
      run(in, out, () -> super.should_filter_by_metadata(filter, in, out));
    }

    @Override
    @ParameterizedTest
    @MethodSource
    protected void should_filter_by_metadata_not(
        Filter filter, List<Metadata> in, List<Metadata> out) {
      run(in, out, () -> super.should_filter_by_metadata_not(filter, in, out));
    }

    /** The cases use one key with several types, so each needs its own schema. */
    private void run(List<Metadata> in, List<Metadata> out, Runnable test) {
      store = storeFor(Stream.concat(in.stream(), out.stream()));
      try {
        test.run();
      } catch (UnsupportedOperationException e) {
        // The store has no query for a range of strings or a set of numbers, on any server.
        Assumptions.abort(e.getMessage());
      }
    }
  }

  static final class RemovalTest extends EmbeddingStoreWithRemovalIT {
    private final EmbeddingStore<TextSegment> store =
        storeFor(Stream.of(Metadata.from("type", "")));

    @Override
    protected EmbeddingStore<TextSegment> embeddingStore() {
      return store;
    }

    @Override
    protected EmbeddingModel embeddingModel() {
      return MODEL;
    }
  }
}
