import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.embedding.onnx.AbstractInProcessEmbeddingModel;
import dev.langchain4j.model.embedding.onnx.OnnxBertBiEncoder;
import dev.langchain4j.model.embedding.onnx.PoolingMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

/** {@code Embeddings FILE COUNT}: writes the embeddings of a fixed sample of WordNet's glosses. */
final class Embeddings {
  public static void main(String[] args) throws IOException, OrtException {
    List<String> glosses = glosses().subList(0, Integer.parseInt(args[1]));
    EmbeddingModel model = singleThreadedModel();
    try (var out = Files.newOutputStream(Path.of(args[0]))) {
      for (String gloss : glosses) {
        float[] vector = model.embed(gloss).content().vector();
        var bytes = ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(vector);
        out.write(bytes.array());
      }
    }
  }

  /** Shuffled, because WordNet's files are ordered by topic. */
  private static List<String> glosses() throws IOException {
    var distinct = new TreeSet<String>();
    for (String part : List.of("noun", "verb", "adj", "adv")) {
      for (String line : Files.readAllLines(Path.of("/usr/share/wordnet/data." + part))) {
        int bar = line.indexOf('|');
        if (bar >= 0) distinct.add(line.substring(bar + 1).strip());
      }
    }
    var glosses = new ArrayList<>(distinct);
    Collections.shuffle(glosses, new Random(1));
    return glosses;
  }

  private static EmbeddingModel singleThreadedModel() throws IOException, OrtException {
    var environment = OrtEnvironment.getEnvironment();
    var options = new OrtSession.SessionOptions();
    options.setIntraOpNumThreads(1);
    try (var weights = ClassLoader.getSystemResourceAsStream("all-minilm-l6-v2-q.onnx");
        var tokenizer =
            ClassLoader.getSystemResourceAsStream("all-minilm-l6-v2-q-tokenizer.json")) {
      var session = environment.createSession(weights.readAllBytes(), options);
      var encoder = new OnnxBertBiEncoder(environment, session, tokenizer, PoolingMode.MEAN);
      return new AbstractInProcessEmbeddingModel(Runnable::run) {
        @Override
        protected OnnxBertBiEncoder model() {
          return encoder;
        }
      };
    }
  }
}
