package io.vigil.cli.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address.Tcp;
import io.vigil.core.env.Log;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nodes n0, n1... join in a random order. Each letter is a node's zone, and '-' is none. */
class ClusterJoinTest {
  private static final Log SILENT =
      new Log() {
        @Override
        public boolean isEnabled(Level level) {
          return false;
        }

        @Override
        public void log(Level level, String message) {}
      };

  private static final class Node {
    String id;
    String zone;
    String primary = "-";
    String slots = "";
    boolean down;
    final List<String> libraries = new ArrayList<>();
  }

  private final List<Node> nodes = new ArrayList<>();

  private void add(String zones) {
    for (String zone : zones.split("")) {
      Node node = new Node();
      node.id = "n" + nodes.size();
      node.zone = zone.replace("-", "");
      nodes.add(node);
    }
  }

  private static Reply bulk(String text) {
    return new Reply.Bulk(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private Reply call(Tcp address, String... words) throws IOException {
    Node node = nodes.get(Integer.parseInt(address.host().substring(1)));
    if (node.down) {
      throw new IOException("down");
    }
    switch (words[1]) {
      case "server" -> {
        return bulk("availability_zone:" + node.zone);
      }
      case "NODES" -> {
        return bulk(nodes.stream().map(each -> line(each, node)).collect(Collectors.joining()));
      }
      case "LIST" -> {
        return new Reply.Array(node.libraries.stream().map(ClusterJoinTest::library).toList());
      }
      case "LOAD" -> node.libraries.add(words[3]);
      case "REPLICATE" -> node.primary = words[2];
      case "ADDSLOTSRANGE" -> node.slots = " " + words[2] + "-" + words[3];
      default -> throw new AssertionError(List.of(words));
    }
    return new Reply.Simple("OK");
  }

  private static Reply library(String code) {
    return new Reply.Array(
        List.of(bulk("library_name"), bulk("l"), bulk("library_code"), bulk(code)));
  }

  private static String line(Node node, Node viewer) {
    return "%s 10.0.0.1:1@2,%s %s %s 0 0 0 connected%s\n"
        .formatted(node.id, node.id, node == viewer ? "myself" : "other", node.primary, node.slots);
  }

  /** Returns each shard's zones, the primary's first. */
  private List<String> join(int replicas, long seed) {
    String servers = nodes.stream().map(each -> each.id + ":1").collect(Collectors.joining(","));
    List<Node> waiting = new ArrayList<>(nodes.stream().filter(each -> !each.down).toList());
    List<String> reasons = new ArrayList<>();
    Random random = new Random(seed);
    for (int round = 0; round <= nodes.size(); round++) {
      Collections.shuffle(waiting, random);
      for (Node node : List.copyOf(waiting)) {
        JoinOptions options =
            JoinOptions.parse(
                "cluster",
                "--self=" + node.id + ":1",
                "--servers=" + servers,
                "--replicas=" + replicas);
        try {
          new ClusterJoin(options, this::call, SILENT).join();
          waiting.remove(node);
        } catch (IOException e) {
          reasons.add(e.getMessage());
        }
      }
    }
    assertThat(waiting).as(reasons.toString()).isEmpty();
    return nodes.stream().filter(each -> each.primary.equals("-")).map(this::zonesOf).toList();
  }

  private String zonesOf(Node primary) {
    return nodes.stream()
        .filter(each -> each.primary.equals(primary.id))
        .map(each -> each.zone)
        .collect(Collectors.joining("", primary.zone, ""));
  }

  @Test
  void everyShardSpansZonesWhicheverNodeComesFirst() {
    for (String zones : List.of("aabbcc", "aaabbb", "abcabc", "aaabbbccc", "aabbccabc")) {
      int size = zones.length() / 3;
      for (int seed = 0; seed < 10; seed++) {
        nodes.clear();
        add(zones);
        assertThat(join(size - 1, seed))
            .hasSize(3)
            .allMatch(shard -> shard.length() == size && shard.chars().distinct().count() == size);
        assertThat(IntStream.range(0, 3)).allMatch(i -> !nodes.get(i * size).slots.isEmpty());
      }
    }
  }

  @Test
  void withoutAChoiceConsecutiveServersFormAShard() {
    for (String zones : List.of("------", "aaaaaa", "aabb-c")) {
      nodes.clear();
      add(zones);
      join(1, 1);
      assertThat(nodes)
          .extracting(each -> each.primary)
          .containsExactly("-", "n0", "-", "n2", "-", "n4");
    }
  }

  @Test
  void aReplicaThatLostItsDiskReturnsToItsShardEvenWhileAnotherIsDown() {
    add("aabbcc");
    join(1, 1);
    String primary = nodes.get(1).primary;
    for (boolean down : new boolean[] {false, true}) {
      nodes.get(5).down = down;
      nodes.get(1).primary = "-";
      join(1, 1);
      assertThat(nodes.get(1).primary).isEqualTo(primary).isNotEqualTo("n0");
    }
  }

  @Test
  void newShardsSpanZonesAndGetTheFunctions() {
    add("aabbcc");
    join(1, 1);
    nodes.get(2).libraries.add("code \u00ff");
    add("aabb");
    assertThat(join(1, 2)).hasSize(5).endsWith("ab", "ba");
    assertThat(nodes.get(6).libraries).containsExactly("code \u00ff");
    assertThat(nodes.get(8).libraries).containsExactly("code \u00ff");
  }
}
