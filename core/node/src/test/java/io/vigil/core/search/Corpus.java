package io.vigil.core.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.node.CommandTester;
import io.vigil.core.resp.Reply;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random documents for one schema, and shorthands for the tests of indexes. */
final class Corpus {
  static final String SCHEMA =
      "SCHEMA t TAG INDEXMISSING n NUMERIC w TEXT v VECTOR HNSW 10 TYPE FLOAT32 DIM 8"
          + " DISTANCE_METRIC L2 M 3 EF_CONSTRUCTION 8";

  final CommandTester tester;
  final Random random = new Random(1);

  Corpus(CommandTester tester) {
    this.tester = tester;
  }

  String run(String line) {
    return tester.text(line.split(" "));
  }

  void create(String options) {
    assertThat(run("FT.CREATE i PREFIX 1 d " + options + SCHEMA)).isEqualTo("+OK\r\n");
  }

  static String vector(Random random) {
    ByteBuffer bytes = ByteBuffer.allocate(32).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      bytes.putFloat(random.nextFloat());
    }
    return new String(bytes.array(), ISO_8859_1);
  }

  String[] write(int key) {
    return new String[] {
      "HSET",
      "d" + key,
      "t",
      "t" + random.nextInt(5),
      "n",
      "" + random.nextInt(1000),
      "w",
      "running w" + random.nextInt(50) + " w" + random.nextInt(5000),
      "v",
      vector(random)
    };
  }

  Corpus fill(int from, int to) {
    IntStream.range(from, to).forEach(key -> tester.text(write(key)));
    return this;
  }

  /** The graph is so poor that these differ unless it is the same. */
  List<String> answers() {
    Random same = new Random(2);
    List<String> answers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      answers.add(
          tester.text(
              "FT.SEARCH",
              "i",
              "*=>[KNN 5 @v $q EF_RUNTIME 5]",
              "PARAMS",
              "2",
              "q",
              vector(same),
              "DIALECT",
              "2"));
    }
    answers.add(run("FT.SEARCH i w1*|runs WITHSCORES"));
    answers.add(run("FT.AGGREGATE i * GROUPBY 1 @t REDUCE FIRST_VALUE 1 @n"));
    assertThat(answers).allMatch(each -> each.startsWith("*"));
    return answers;
  }

  long count(String query) {
    Reply reply = tester.run("FT.SEARCH", "i", query, "LIMIT", "0", "0", "DIALECT", "2");
    assertThat(reply).isInstanceOf(Reply.Array.class);
    return ((Reply.Int) reply.elements().getFirst()).value();
  }

  void verify() {
    assertThat(run("FT.INFO i")).contains("+indexing\r\n:0");
    tester.node().keyspace().verify();
  }

  List<String> records() {
    KeyIndexes.Snapshot snapshot = tester.node().keyspace().indexes().snapshot();
    List<String> records =
        Stream.generate(snapshot::next)
            .takeWhile(Objects::nonNull)
            .map(each -> new String(each, ISO_8859_1))
            .toList();
    snapshot.close();
    return records;
  }
}
