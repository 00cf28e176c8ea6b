package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbFormat;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Vector sets together with the rest of the server. VectorSetIT compares replies with Redis. */
class VectorSetTest {
  private static final String OPTIONS = "enable-debug-command yes\nrepl-diskless-sync-delay 0\n";

  /** Accepts what has a true field n, at a cost that spreads 500 elements over many slices. */
  private static final String SLOW_FILTER = " FILTER .n" + "*1".repeat(500);

  private final CommandTester node = new CommandTester(OPTIONS);
  private final Rng rng = new Rng(1);

  @AfterEach
  void nothingLeaks() {
    node.node().keyspace().verify();
    run("DEL k other copy restored");
    node.world().advanceMs(5000);
    assertThat(node.node().keyspace().usedBytes()).isZero();
  }

  /** Returns the reply without its framing. */
  private String run(String command) {
    return plain(node.text(command.split(" ")));
  }

  private static String plain(String reply) {
    return reply.replaceAll("(?m)^([*$]\\d+\r\n|[:+])", "").replace("\r\n", " ").strip();
  }

  private String vector() {
    return "VALUES 4 "
        + (rng.nextInt(999) - 499)
        + " "
        + (rng.nextInt(999) - 499)
        + " "
        + rng.nextInt(999)
        + " 99";
  }

  private void fill(String key, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(
              run("VADD " + key + " " + vector() + " e" + i + " EF 20 SETATTR {\"n\":" + i + "}"))
          .isEqualTo("1");
    }
  }

  private String change(String options) {
    String name = " e" + rng.nextInt(500);
    return switch (rng.nextInt(4)) {
      case 0 -> "VREM k" + name;
      case 1 -> "VSETATTR k" + name + " {\"n\":" + rng.nextInt(2) + "}";
      default -> "VADD k " + vector() + name + options;
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {" Q8", " NOQUANT M 4", " BIN M 4096"})
  void copiesDevelopLikeTheOriginal(String options) {
    for (int i = 0; i < 1000; i++) {
      run(change(options));
    }
    run("COPY k copy");
    node.run("RESTORE", "restored", "0", node.run("DUMP", "k").asText());
    for (int i = 0; i < 1000; i++) {
      String command =
          i % 2 == 0 ? change(options) : "VSIM k " + vector() + " EF 1 WITHSCORES WITHATTRIBS";
      assertThat(run(command))
          .doesNotStartWith("-")
          .isEqualTo(run(command.replace(" k ", " copy ")))
          .isEqualTo(run(command.replace(" k ", " restored ")));
    }
    assertThat(run("DUMP k")).isEqualTo(run("DUMP copy")).isEqualTo(run("DUMP restored"));
  }

  @Test
  void namesOfAnyLengthStayInOrder() {
    TreeSet<String> model = new TreeSet<>();
    for (int i = 0; i < 3000; i++) {
      int id = rng.nextInt(400);
      String name = "x".repeat(id % 40 == 0 ? 20_000 : id % 3) + id;
      if (rng.nextInt(3) == 0) {
        assertThat(run("VREM k " + name)).isEqualTo(model.remove(name) ? "1" : "0");
      } else {
        assertThat(run("VADD k " + vector() + " " + name + " EF 5"))
            .isEqualTo(model.add(name) ? "1" : "0");
      }
    }
    assertThat(run("VRANGE k - +").split(" ")).containsExactlyElementsOf(model);
    assertThat(run("VRANGE k (3 [xx2").split(" "))
        .containsExactlyElementsOf(model.subSet("3", false, "xx2", true));
    assertThat(run("VRANDMEMBER k 200").split(" "))
        .hasSize(200)
        .doesNotHaveDuplicates()
        .isSubsetOf(model);
    model.forEach(name -> run("VREM k " + name));
    assertThat(run("EXISTS k")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"random changes", "loses its hits", "another set", "deleted"})
  void aSlicedScanAnswersForTheDataAtItsEnd(String meanwhile) {
    fill("k", 500);
    fill("other", 100);
    String query = "VSIM k " + vector() + " TRUTH";
    List<String> writes =
        switch (meanwhile) {
          case "random changes" -> Stream.generate(() -> change("")).limit(400).toList();
          case "loses its hits" ->
              Stream.of(run(query + " COUNT 300").split(" "))
                  .map(name -> "VREM k " + name)
                  .toList();
          case "another set" -> List.of("RENAME other k");
          default -> List.of("DEL k");
        };
    TestClient reader = node.connect();
    node.world().mostTurns(5);
    reader.arrives(TestClient.encode((query + SLOW_FILTER).split(" ")));
    node.world().runTurns();
    node.world().mostTurns(0);
    writes.forEach(write -> assertThat(run(write)).isIn("0", "1", "OK"));
    assertThat(reader.takeText()).isEmpty();
    node.world().mostTurns(Integer.MAX_VALUE);
    reader.pump();
    assertThat(plain(reader.takeText())).isEqualTo(run(query + " FILTER .n"));
  }

  @Test
  void aScanThatWritersOutrunFails() {
    List<String> names = Stream.iterate(0, i -> i + 1).limit(60).map(i -> "e" + i).toList();
    names.forEach(name -> run("VADD k " + vector() + " " + name + " SETATTR {\"n\":1}"));
    TestClient reader = node.connect();
    node.world().mostTurns(0);
    reader.arrives(TestClient.encode(("VSIM k " + vector() + " TRUTH" + SLOW_FILTER).split(" ")));
    String reply = "";
    for (int round = 2; round < 1000 && reply.isEmpty(); round++) {
      node.world().mostTurns(0);
      for (String name : names) {
        run("VSETATTR k " + name + " {\"n\":" + round + "}");
      }
      node.world().mostTurns(1);
      node.world().runTurns();
      reply = reader.takeText();
    }
    assertThat(reply).startsWith("-TRYAGAIN");
  }

  @Test
  void aCostlyFilterGivesEveryMatchOrAnError() {
    fill("k", 3000);
    String query = "VSIM k ELE e0" + SLOW_FILTER + "%1000==7";
    assertThat(run(query).split(" ")).containsExactlyInAnyOrder("e7", "e1007", "e2007");
    assertThat(run(query + " FILTER-EF 1")).isEmpty();
    run("MULTI");
    run(query);
    assertThat(run("EXEC")).contains("too costly");
    assertThat(run("VSIM k ELE e0 COUNT 9223372036854775807").split(" ")).hasSize(3000);
  }

  @Test
  void aSnapshotIgnoresChangesBetweenItsSteps() {
    fill("other", 1000);
    fill("k", 3000);
    run("VSETATTR k e400 " + "x".repeat(300_000));
    run("DEL other");
    String before = run("DUMP k");
    node.world().mostTurns(0);
    run("BGSAVE");
    int steps = 0;
    for (; steps == 0 || node.node().keyspace().hasSnapshot(); steps++) {
      for (int i = 0; i < 50; i++) {
        run(change(""));
      }
      run("VREM k e400");
      node.world().mostTurns(1);
      node.world().passMs(1);
      node.world().runTurns();
      node.world().mostTurns(0);
    }
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().advanceMs(1000);
    assertThat(steps).isGreaterThan(2);
    assertThat(plain(new CommandTester("", node.disk().copy()).text("DUMP", "k")))
        .isEqualTo(before);
  }

  @Test
  void compactionMovesEveryPart() {
    for (int i = 0; i < 6000; i++) {
      run(
          "VADD "
              + (i % 4 == 0 ? "k " : "other ")
              + vector()
              + " e"
              + i
              + " EF 5 SETATTR "
              + "x".repeat(2000));
    }
    String before = run("DUMP k");
    long committed = node.node().keyspace().memory().committedBytes();
    run("DEL other");
    node.node().keyspace().compactUntil(() -> false);
    assertThat(node.node().keyspace().memory().committedBytes()).isLessThan(committed * 2 / 3);
    assertThat(run("DUMP k")).isEqualTo(before);
  }

  @Test
  void aDamagedPayloadIsRefusedOrUsable() {
    fill("other", 12);
    byte[] payload = node.run("DUMP", "other").asText().getBytes(StandardCharsets.ISO_8859_1);
    int refused = 0;
    for (int bit = 80; bit < 8 * (payload.length - 10); bit++) {
      RdbEncoder out = new RdbEncoder(false);
      for (int i = 0; i < payload.length - 10; i++) {
        out.octet(payload[i] & 0xff ^ (i == bit / 8 ? 1 << bit % 8 : 0));
      }
      String damaged =
          new String(DumpPayload.of(out, RdbFormat.WRITTEN_VERSION), StandardCharsets.ISO_8859_1);
      refused += node.text("RESTORE", "k", "0", damaged, "REPLACE").startsWith("-") ? 1 : 0;
      for (String command :
          List.of("VSIM k ELE e1 FILTER .n", "VREM k e2", "VADD k " + vector() + " e2")) {
        run(command);
      }
      assertThat(node.client().isClosed()).isFalse();
    }
    assertThat(refused).isGreaterThan(4 * payload.length);
  }

  @Test
  void refusesWhatItCannotBound() {
    assertThat(run("VADD k VALUES 2 1 inf a")).isEqualTo("-ERR invalid vector specification");
    assertThat(run("VADD k REDUCE 4000 FP32 " + "aaaa".repeat(4000) + " a")).contains("32 MiB");
    assertThat(run("VADD k VALUES 1 1 " + "a".repeat(5 << 20))).contains("4 MiB");
    node.node().keyspace().memory().setLimitBytes(16 << 20);
    assertThat(run("VADD k REDUCE 2000 FP32 " + "aaaa".repeat(4000) + " a")).startsWith("-OOM");
    assertThat(run("EXISTS k")).isEqualTo("0");
    run("VADD k VALUES 2 3e38 3e38 a BIN");
    assertThat(run("VSIM k VALUES 2 1e-40 1e-40 WITHSCORES")).isEqualTo("a 1");
    assertThat(run("VRANDMEMBER k -9223372036854775808")).contains("cost limit");
  }

  @Test
  void aReadOnlyUserMaySearch() {
    fill("k", 1);
    run("ACL SETUSER reader on nopass +@read +vrem %R~k");
    TestClient reader = node.connect();
    reader.call("AUTH", "reader", "x");
    assertThat(reader.raw("VSIM", "k", "ELE", "e0")).contains("e0");
    for (String command : List.of("VSIM other ELE e0", "VREM k e0", "VSETATTR k e0 x")) {
      assertThat(reader.raw(command.split(" "))).startsWith("-NOPERM");
    }
  }

  @Test
  void aReplicaWithoutTheTypeIsRefused() {
    fill("k", 1);
    TestClient replica = node.connect();
    replica.raw("REPLCONF listening-port 7000 capa eof capa vigil-types=TSDB-TYPE".split(" "));
    assertThat(replica.raw("PSYNC", "?", "-1")).startsWith("-").contains("vectorset");
  }
}
