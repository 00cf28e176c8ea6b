import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.test.vectorstore.BaseVectorStoreTests;
import org.springframework.ai.vectorstore.VectorStore;
import org.springframework.ai.vectorstore.redis.RedisVectorStore;
import org.springframework.ai.vectorstore.redis.RedisVectorStore.MetadataField;
import redis.clients.jedis.JedisPooled;

/** Spring AI's store tests, on its Redis store and the server at {@code SUITE_PORT}. */
final class Suite extends BaseVectorStoreTests {
  @Override
  protected void executeTest(Consumer<VectorStore> test) {
    try (var client = new JedisPooled("127.0.0.1", Integer.parseInt(System.getenv("SUITE_PORT")))) {
      client.flushAll();
      RedisVectorStore store =
          RedisVectorStore.builder(client, new HashModel())
              .metadataFields(MetadataField.tag("country"), MetadataField.numeric("year"))
              .initializeSchema(true)
              .build();
      store.afterPropertiesSet();
      test.accept(store);
    }
  }

  /** The tests do not depend on meaning, and Spring AI's local model would be downloaded. */
  private static final class HashModel implements EmbeddingModel {
    @Override
    public EmbeddingResponse call(EmbeddingRequest request) {
      List<Embedding> embeddings = new ArrayList<>();
      for (String text : request.getInstructions()) {
        Random random = new Random(text.hashCode());
        float[] vector = {random.nextFloat(), random.nextFloat(), random.nextFloat()};
        embeddings.add(new Embedding(vector, embeddings.size()));
      }
      return new EmbeddingResponse(embeddings);
    }

    @Override
    public float[] embed(Document document) {
      return embed(document.getText());
    }
  }
}
