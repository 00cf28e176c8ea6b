package io.vigil.it.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Vector sets against Redis 8: replies, payloads and replication. */
@Tag("slow")
@Tag("peer")
class VectorSetIT {
  /** A word with slashes is a choice, @ a new vector, and # an element. */
  private static final List<String> CALLS =
      """
      VADD k @ # SETATTR {"n":1,"s":"ab"}/{"n":2.5,"a":[1,"b"]}/{"n":null}/x
      VADD k/text @ # CAS/Q8/x
      VADD k @ # EF/M 16/0/x
      VADD f @ # NOQUANT
      VADD b @ # BIN M 8
      VADD r REDUCE 2/0/9 @ #
      VREM k/f/b/none/text #
      VSETATTR k/none # {"n":3}/{"s":"b"}/
      VGETATTR/VISMEMBER k/none/text #
      VCARD/VDIM k/r/none/text
      VEMB k/f/b/r/none #
      VEMB k/f/b/r # RAW/x
      VRANGE k/none -/[e3/(e3/+/x +/[e7/(e7/[ -1/0/2/x
      VRANDMEMBER/VLINKS none/text 0/2/x
      VSIM k/f/none/text @ COUNT/EF/EPSILON 3/0.25/0/x WITHATTRIBS/TRUTH/NOTHREAD
      VSIM k ELE # WITHSCORES WITHATTRIBS/TRUTH
      VSIM k/r VALUES 1 1
      VSIM k @ FILTER .n>1/.n==null/!(.n%2)/'b'in.s/'b'in.a/.n*2in[2,5]/.n||.s/1+/(1/[1,
      """
          .lines()
          .toList();

  @TempDir Path directory;

  private final Rng rng = new Rng(1);

  private String[] draw(String template) {
    List<String> words = new ArrayList<>();
    for (String word : template.replace("@", "VALUES 4 ? ? ? ?").split(" ", 0)) {
      String[] choices = word.split("/", -1);
      words.add(
          switch (word) {
            case "?" -> Integer.toString(rng.nextInt(1999) - 999);
            case "#" -> "e" + rng.nextInt(10);
            default -> choices[rng.nextInt(choices.length)];
          });
    }
    return words.toArray(String[]::new);
  }

  @ParameterizedTest
  @ValueSource(strings = {"2", "3"})
  void repliesAsRedisDoes(String protocol) throws IOException {
    try (DataNode redis = DataNode.of(Peer.REDIS_8, directory);
        DataNode vigil = DataNode.ours(directory);
        Client theirs = new Client(redis.port());
        Client ours = new Client(vigil.port())) {
      for (Client client : List.of(theirs, ours)) {
        client.call("HELLO", protocol);
        client.call("SET", "text", "1");
      }
      for (int i = 0; i < 1500; i++) {
        String[] words = draw(CALLS.get(rng.nextInt(CALLS.size())));
        if (rng.nextInt(20) == 0) {
          words = Arrays.copyOf(words, 1 + rng.nextInt(Math.min(4, words.length)));
        }
        theirs.send(words);
        ours.send(words);
        assertThat(ours.receive())
            .as(String.join(" ", words))
            .usingRecursiveComparison()
            .isEqualTo(theirs.receive());
      }
    }
  }

  @Test
  void graphsTravelInBothDirections() throws IOException {
    try (DataNode source = DataNode.of(Peer.REDIS_8, directory);
        DataNode vigil = DataNode.ours(directory);
        DataNode back = DataNode.of(Peer.REDIS_8, directory)) {
      write(source, 0);
      vigil.call("CONFIG", "SET", "vigil-always-sync-module-types", "yes");
      vigil.follow(source);
      write(source, 1000);
      back.follow(vigil);
      write(source, 2000);
      for (DataNode replica : List.of(vigil, back)) {
        Await.until(
            replica::output,
            Await.PATIENCE,
            () -> replica.info("slave_repl_offset").equals(source.info("master_repl_offset")));
        for (String template :
            List.of("VRANGE k/r/b - +", "VEMB k/r/b # RAW", "VSIM k @ COUNT 1 WITHATTRIBS")) {
          for (int i = 0; i < 20; i++) {
            String[] words = draw(template);
            assertThat(replica.call(words)).isEqualTo(source.call(words));
          }
        }
      }
      vigil.call("REPLICAOF", "NO", "ONE");
      for (String key : List.of("k", "r", "b")) {
        assertThat(source.call("RESTORE", "copy", "0", vigil.call("DUMP", key), "REPLACE"))
            .isEqualTo("OK");
        assertThat(vigil.call("RESTORE", "copy", "0", source.call("DUMP", key), "REPLACE"))
            .isEqualTo("OK");
      }
    }
  }

  private void write(DataNode node, int first) throws IOException {
    try (Client client = new Client(node.port())) {
      for (int i = first; i < first + 300; i++) {
        client.call(draw("VADD k @ e" + i + " NOQUANT SETATTR {\"n\":" + i + "}"));
        client.call(draw("VADD r REDUCE 3 @ e" + i + " M 4"));
        client.call(draw("VADD b @ e" + i + " BIN M 200"));
        client.call(draw("VREM k/r/b e" + rng.nextInt(i + 1)));
      }
    }
  }
}
