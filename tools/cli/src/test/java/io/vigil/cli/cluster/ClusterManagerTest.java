package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterManagerTest {
  private final FakeNodes nodes = new FakeNodes();

  private int run(String line) throws IOException {
    List<byte[]> words =
        Stream.of(line.split(" ")).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
    ClusterOptions options = new ClusterOptions();
    for (int at = 0; at < words.size(); at++) {
      at = options.read(words, at);
    }
    Surroundings around =
        new Surroundings(
            InputStream.nullInputStream(), nodes.shown, nodes.err, false, _ -> {}, _ -> null);
    return new ClusterManager(options, nodes.access, around).run();
  }

  @Test
  void keysMoveAtLeastOneAtATime() throws IOException {
    assertThat(run("--cluster reshard a:7000 --cluster-pipeline 0")).isOne();
    assertThat(run("--cluster reshard a:7000 --cluster-pipeline x")).isOne();
    assertThat(nodes.shown())
        .isEqualTo("[ERR] --cluster-pipeline has to be a number above 0.\n".repeat(2));
    assertThat(nodes.commands("")).isEmpty();
  }

  /** Two masters, of which b has no slots. */
  private void answerAsTwo(String openSlot) {
    String a = "aaaaaaaa a:7000@17000 %smaster - 0 0 1 connected 0-16383%s\n";
    String b = "bbbbbbbb b:7000@17000 %smaster - 0 0 2 connected\n";
    nodes
        .answer("a INFO", FakeNodes.bulk("cluster_enabled:1"))
        .answer(
            "a CLUSTER NODES", FakeNodes.bulk(a.formatted("myself,", openSlot) + b.formatted("")))
        .answer("b CLUSTER NODES", FakeNodes.bulk(a.formatted("", "") + b.formatted("myself,")));
  }

  @Test
  void aNodeWithKeysIsNotRemoved() throws IOException {
    answerAsTwo("");
    nodes.answer("b DBSIZE", ":3\r\n");
    assertThat(run("--cluster del-node a:7000 bbbbbbbb")).isOne();
    assertThat(nodes.shown()).contains("[ERR] Node b:7000 has keys in slots that it does not own!");
    nodes.answer("b DBSIZE", ":0\r\n");
    answerAsTwo(" [7->-bbbbbbbb]");
    assertThat(run("--cluster del-node a:7000 bbbbbbbb")).isOne();
    assertThat(nodes.shown()).contains("[ERR] A slot is migrating from or to node b:7000!");
    assertThat(nodes.commands("a CLUSTER FORGET", "b CLUSTER RESET")).isEmpty();
    answerAsTwo("");
    assertThat(run("--cluster del-node a:7000 bbbbbbbb")).isZero();
    assertThat(nodes.commands("a CLUSTER FORGET", "b CLUSTER RESET")).hasSize(2);
  }

  @Test
  void aNodeThatHangsUpIsOutOfReach() throws IOException {
    answerAsTwo("");
    nodes.answer("b CLUSTER NODES", FakeNodes.HANG_UP).answer("a DBSIZE", ":3\r\n");
    assertThat(run("--cluster check a:7000")).isZero();
    assertThat(nodes.shown())
        .contains("[ERR] Unable to load info for node b:7000\n")
        .contains("[OK] 3 keys in 1 masters.\n")
        .contains("[OK] All 16384 slots covered.\n");
  }

  @Test
  void aNodeThatHangsUpLaterIsNamed() throws IOException {
    answerAsTwo("");
    nodes.answer("a DBSIZE", ":3\r\n").answer("b DBSIZE", FakeNodes.HANG_UP);
    assertThat(run("--cluster check a:7000")).isOne();
    assertThat(nodes.shown())
        .contains("Node b:7000 did not answer: Server closed the connection\n")
        .contains("[OK] All 16384 slots covered.\n");
  }
}
