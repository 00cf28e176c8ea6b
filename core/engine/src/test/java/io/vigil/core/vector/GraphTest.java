package io.vigil.core.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vigil.core.base.Rng;
import io.vigil.core.env.Kernels;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.SlabPool;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class GraphTest {
  private final Allocator allocator = new Allocator(new SlabPool(new MemoryAccount(1 << 30)), true);
  private final Rng rng = new Rng(1);
  private final List<float[]> byLabel = new ArrayList<>();

  private Graph graph(int dimension, Metric metric, int m) {
    return new Graph(allocator, Kernels.SCALAR, dimension, Encoding.FLOAT32, metric, m, 60);
  }

  private float[] random(int dimension) {
    float[] vector = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      vector[i] = (float) rng.nextDouble() - 0.5f;
    }
    return vector;
  }

  private static byte[] blob(float[] vector) {
    ByteBuffer bytes = ByteBuffer.allocate(4 * vector.length).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(vector);
    return bytes.array();
  }

  private void add(float[] vector, Graph... graphs) {
    long hash = rng.nextLong();
    for (Graph graph : graphs) {
      graph.add(byLabel.size(), hash, blob(vector));
    }
    byLabel.add(vector);
  }

  /** Adds vectors of eight dimensions, some of them twins, and removes a third as many. */
  private void churn(int steps, Graph... graphs) {
    for (int i = 0; i < steps; i++) {
      if (i % 4 == 3) {
        int node = rng.nextInt(30) == 0 ? entry(graphs[0]) : rng.nextInt(graphs[0].count());
        Arrays.stream(graphs).forEach(graph -> graph.remove(node));
      } else {
        add(i % 9 == 8 ? byLabel.get(rng.nextInt(5)) : random(8), graphs);
      }
    }
  }

  private static int entry(Graph graph) {
    return IntStream.range(0, graph.count())
        .filter(node -> graph.level(node) == graph.topLevel())
        .min()
        .orElseThrow();
  }

  private static List<String> shape(Graph.View view) {
    return IntStream.range(0, view.count())
        .mapToObj(node -> view.entry() + " " + view.label(node) + Arrays.toString(view.links(node)))
        .toList();
  }

  private static int reachable(Graph graph) {
    BitSet seen = new BitSet();
    List<Integer> pending = new ArrayList<>(List.of(0));
    while (!pending.isEmpty()) {
      int node = pending.removeLast();
      if (!seen.get(node)) {
        seen.set(node);
        Arrays.stream(graph.links(node, 0)).forEach(pending::add);
      }
    }
    return seen.cardinality();
  }

  private double recall(Graph graph) {
    int hits = 0;
    for (int query = 0; query < 100; query++) {
      Probe probe = graph.probe(blob(random(8)));
      double tenth =
          IntStream.range(0, graph.count())
              .mapToDouble(node -> graph.distance(probe, node))
              .sorted()
              .toArray()[9];
      Neighbors found = graph.search(probe, 40, null, Long.MAX_VALUE);
      for (int i = 0; i < 10; i++) {
        hits += found.distance(i) <= tenth ? 1 : 0;
      }
    }
    return hits / 1000.0;
  }

  @ParameterizedTest
  @EnumSource(Metric.class)
  void findsTheNearestAfterRemovals(Metric metric) {
    Graph graph = graph(8, metric, 8);
    churn(4000, graph);
    assertThat(recall(graph)).isGreaterThan(0.95);
    while (graph.count() > 300) {
      graph.remove(rng.nextInt(graph.count()));
    }
    graph.verify();
    assertThat(reachable(graph)).isEqualTo(300);
    assertThat(recall(graph)).isGreaterThan(0.95);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4, 16, 500})
  void aLoadedOrCopiedGraphDevelopsLikeItsOriginal(int m) {
    Graph graph = graph(8, Metric.L2, m);
    churn(800, graph);
    Graph loaded = graph(8, Metric.L2, m);
    Graph copy = graph.copyTo(allocator);
    Graph.View view = graph.freeze();
    for (int node = 0; node < view.count(); node++) {
      assertThat(loaded.addSaved(view.label(node), view.links(node))).isEqualTo(node);
      loaded.setVector(node, blob(byLabel.get(view.label(node))));
    }
    assertThat(loaded.finishSaved(view.entry())).isTrue();
    List<String> frozen = shape(view);
    churn(800, graph, loaded, copy);
    assertThat(shape(view)).isEqualTo(frozen);
    graph.thaw();
    assertThat(shape(graph.freeze()))
        .isEqualTo(shape(loaded.freeze()))
        .isEqualTo(shape(copy.freeze()));
    assertThat(allocator.ownedBytes()).isEqualTo(graph.bytes() + loaded.bytes() + copy.bytes());
    while (graph.count() > 0) {
      graph.remove(rng.nextInt(graph.count()));
      graph.verify();
    }
    for (Graph each : List.of(graph, loaded, copy)) {
      each.thaw();
      each.reclaim(Long.MAX_VALUE);
    }
    assertThat(allocator.ownedBytes()).isZero();
  }

  @Test
  void twinsLeaveEveryNodeReachable() {
    Graph graph = graph(8, Metric.L2, 8);
    for (int i = 0; i < 5000; i++) {
      add(i > 500 && i % 4 == 0 ? random(8) : new float[8], graph);
      if (i % 5 == 4) {
        graph.remove(rng.nextInt(graph.count()));
      }
    }
    assertThat(reachable(graph)).isEqualTo(graph.count());
    assertThat(recall(graph)).isGreaterThan(0.95);
    assertThat(graph.search(graph.probe(blob(new float[8])), 500, null, 2000).distance(499))
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4})
  void aFilteredSearchIsCompleteOrGivesUp(int m) {
    Graph graph = graph(8, Metric.COSINE, m);
    for (int i = 0; i < 500; i++) {
      add(random(8), graph);
    }
    Probe probe = graph.probe(blob(random(8)));
    assertThat(graph.search(probe, 10, label -> label % 100 == 0, 1000).size()).isEqualTo(5);
    long before = graph.distances();
    assertThat(graph.search(probe, 10, label -> label % 100 == 0, 200)).isNull();
    assertThat(graph.distances() - before).isLessThanOrEqualTo(200);
  }

  @Test
  void damagedLinksAreRefusedOrHarmless() {
    Graph graph = graph(8, Metric.L2, 3);
    churn(200, graph);
    Graph.View view = graph.freeze();
    for (int round = 0; round < 100; round++) {
      Graph loaded = graph(8, Metric.L2, 3);
      for (int node = 0; node < view.count(); node++) {
        byte[] links = view.links(node);
        links[rng.nextInt(links.length)] ^= (byte) (1 << rng.nextInt(12));
        if (loaded.addSaved(node, Arrays.copyOf(links, links.length - rng.nextInt(9) / 8)) < 0) {
          loaded.addSaved(node, new byte[3]);
        }
      }
      churn(40, loaded);
      loaded.verify();
      assertThat(loaded.search(loaded.probe(blob(random(8))), 1000, null, 1000).size())
          .isEqualTo(loaded.count());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 33, 768, 769, 32768})
  void measuresVectorsOfAnyLength(int dimension) {
    Graph graph = graph(dimension, Metric.L2, 4);
    float[] a = random(dimension);
    float[] b = random(dimension);
    add(a, graph);
    double exact = IntStream.range(0, dimension).mapToDouble(i -> Math.pow(a[i] - b[i], 2)).sum();
    assertThat(graph.distance(graph.probe(blob(b)), 0) / exact).isCloseTo(1, within(1e-5));
    assertThat(graph.holds(0, blob(a))).isTrue();
    a[dimension - 1]++;
    assertThat(graph.holds(0, blob(a))).isFalse();
    for (int i = 0; i < 20; i++) {
      add(random(dimension), graph);
    }
    Neighbors found = graph.search(graph.probe(blob(b)), 20, null, 1000);
    for (int i = 0; i < 20; i++) {
      assertThat(found.distance(i)).isEqualTo(graph.distance(graph.probe(blob(b)), found.node(i)));
    }
  }

  @ParameterizedTest
  @CsvSource({"L2, 3e38, Infinity", "IP, 3e38, Infinity", "COSINE, 3e38, 1", "COSINE, 0, 1"})
  void extremeComponentsGiveNoNaN(Metric metric, float component, float expected) {
    Graph graph = graph(2, metric, 4);
    add(new float[] {component, component}, graph);
    assertThat(graph.distance(graph.probe(blob(new float[] {3e38f, -3e38f})), 0))
        .isEqualTo(expected);
  }

  @Test
  void theWorkOfAChangeIsBounded() {
    Graph graph =
        new Graph(allocator, Kernels.SCALAR, 32768, Encoding.FLOAT32, Metric.L2, 512, 1 << 30);
    for (int node = 0; node < 800; node++) {
      graph.addUnlinked(node, 0, graph.probe(blob(random(32768))));
      for (int back = 1; back < 100; back++) {
        graph.linkSaved(node - back, 0);
      }
    }
    add(random(32768), graph);
    graph.remove(400);
    assertThat(graph.distances() * graph.nanosPerDistance()).isLessThan(45_000_000);
  }

  /** In a rolling upgrade, two releases apply the same writes and must give the same answers. */
  @ParameterizedTest
  @CsvSource({
    "FLOAT32, 20, -2057045810",
    "FLOAT32, 300, 1080022238",
    "Q8, 300, 960662787",
    "Q8, 3100, 1443135751",
    "BINARY, 128, -2061308484"
  })
  void theSameChangesGiveTheSameLinksInEveryRelease(Encoding encoding, int dimension, int digest) {
    Graph graph = new Graph(allocator, Kernels.SCALAR, dimension, encoding, 4);
    for (int i = 0; i < 300; i++) {
      ByteBuffer vector =
          ByteBuffer.allocate(encoding.bytes(dimension)).order(ByteOrder.LITTLE_ENDIAN);
      vector.asFloatBuffer().put(random(vector.capacity() / Float.BYTES));
      if (encoding == Encoding.Q8) {
        vector.putFloat(dimension, 0.02f + i * 1e-5f);
      }
      graph.add(i, rng.nextLong(), new Probe(vector.array()), 20);
      if (i % 4 == 3) {
        graph.remove(rng.nextInt(graph.count()));
      }
    }
    assertThat(shape(graph.current()).hashCode()).isEqualTo(digest);
    Neighbors found = graph.search(graph.vector(0), 20, null, 1000);
    for (int i = 0; i < 20; i++) {
      assertThat(found.distance(i)).isEqualTo(graph.distance(graph.vector(0), found.node(i)));
    }
  }
}
