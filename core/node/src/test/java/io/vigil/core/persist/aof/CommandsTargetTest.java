package io.vigil.core.persist.aof;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.persist.store.FileTarget;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The expected commands are those that redis-server 7.0.15 writes of the same data. */
class CommandsTargetTest {
  private final CommandTester tester = new CommandTester();

  private static final String PENDING = "XCLAIM st g bob 0 1-1 TIME ";

  private byte[] commands() throws Exception {
    FileTarget file = new FileTarget(tester.disk(), "temp.aof", "base.aof");
    boolean[] ended = {false};
    tester
        .node()
        .persistence()
        .startStream(
            new CommandsTarget(
                BuiltinTypes.ALL, file, "#TS:5\r\n".getBytes(StandardCharsets.ISO_8859_1)),
            tester.node().persistence().fileVersion(),
            (failure, cancelled) -> {
              assertThat(failure).isNull();
              ended[0] = true;
            });
    tester.world().runTurns();
    assertThat(ended[0]).isTrue();
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try (var in = tester.disk().open("base.aof")) {
      byte[] piece = new byte[4096];
      for (int got = in.read(piece, 0, 4096); got > 0; got = in.read(piece, 0, 4096)) {
        all.write(piece, 0, got);
      }
    }
    return all.toByteArray();
  }

  /** Words of each command, with a blank between them. */
  private static List<String> lines(byte[] file) {
    String text = new String(file, StandardCharsets.ISO_8859_1);
    List<String> lines = new ArrayList<>();
    for (String command : text.split("(^|(?<=\r\n))\\*\\d+\r\n")) {
      lines.add(command.replaceAll("(?:^|(?<=\r\n))\\$\\d+\r\n", "").strip().replace("\r\n", " "));
    }
    return lines;
  }

  private void run(String command) {
    assertThat(tester.text(command.split(" "))).as(command).doesNotStartWith("-");
  }

  @Test
  void writesWhatRedisWrites() throws Exception {
    Stream.of(
            "SET a 1",
            "SET b hello",
            "PEXPIREAT b 99999999999999",
            "SADD ints 1 2",
            "HSET h f v g w",
            "ZADD z 1.5 a 3 b inf c 1e30 d 0.1 e",
            "XADD st 1-1 a b c d",
            "XADD st 2-1 a b",
            "XADD st 3-1 x y",
            "XDEL st 2-1",
            "XGROUP CREATE st g 0",
            "XGROUP CREATECONSUMER st g alone",
            "XREADGROUP GROUP g bob COUNT 1 STREAMS st >",
            "XGROUP CREATE es g $ MKSTREAM",
            "HSET d f v g w",
            "HPEXPIREAT d 4102444800000 FIELDS 1 g",
            "SELECT 3",
            "SET x y")
        .forEach(this::run);
    List<String> lines = lines(commands());
    assertThat(lines.getFirst()).isEqualTo("#TS:5");
    assertThat(lines.get(1)).isEqualTo("SELECT 0");
    assertThat(lines.subList(lines.size() - 2, lines.size()))
        .containsExactly("SELECT 3", "SET x y");
    assertThat(lines)
        .contains(
            "SET a 1",
            "SADD ints 1 2",
            "HMSET h f v g w",
            "ZADD z 0.10000000000000001 e 1.5 a 3 b 1e+30 d inf c")
        .containsSequence("SET b hello", "PEXPIREAT b 99999999999999")
        .containsSequence("HMSET d f v g w", "HPEXPIREAT d 4102444800000 FIELDS 1 g")
        .containsSequence(
            "XADD es MAXLEN 0 0-1 x y",
            "XSETID es 0-0 ENTRIESADDED 0 MAXDELETEDID 0-0",
            "XGROUP CREATE es g 0-0 ENTRIESREAD -1")
        .containsSequence(
            "XADD st 1-1 a b c d",
            "XADD st 3-1 x y",
            "XSETID st 3-1 ENTRIESADDED 3 MAXDELETEDID 2-1",
            "XGROUP CREATE st g 1-1 ENTRIESREAD -1",
            "XGROUP CREATECONSUMER st g alone");
    assertThat(lines)
        .filteredOn(line -> line.startsWith(PENDING))
        .singleElement()
        .asString()
        .endsWith(" RETRYCOUNT 1 JUSTID FORCE");
  }

  @Test
  void longCollectionsComeInChunksAndMakeTheSameData() throws Exception {
    run("CONFIG SET list-max-listpack-size 8");
    for (int from = 0; from < 1000; from += 100) {
      String members =
          String.join(" ", IntStream.range(from, from + 100).mapToObj(i -> "m" + i).toList());
      String pairs =
          String.join(" ", IntStream.range(from, from + 100).mapToObj(i -> i + " m" + i).toList());
      run("RPUSH list " + members);
      run("SADD set " + members);
      run("ZADD zset " + pairs);
      run("HSET hash " + pairs);
    }
    run("HPEXPIREAT hash 4102444800000 FIELDS 2 5 500");
    run("SET long " + "x".repeat(300_000));
    run("RPUSH longs " + "y".repeat(3_000_000) + " " + "z".repeat(3_000_000) + " a b");
    byte[] file = commands();
    assertThat(lines(file)).filteredOn(line -> line.startsWith("RPUSH list ")).hasSize(16);

    String expected = tester.text("DEBUG", "DIGEST");
    CommandTester other = new CommandTester();
    TestClient client = other.connect();
    byte[] commands = Arrays.copyOfRange(file, "#TS:5\r\n".length(), file.length);
    client.sendRaw(new String(commands, StandardCharsets.ISO_8859_1));
    other.world().runTurns();
    assertThat(client.takeText()).startsWith("+OK\r\n").doesNotContain("-");
    assertThat(other.text("DEBUG", "DIGEST")).isEqualTo(expected);
    assertThat(other.text("HPEXPIRETIME", "hash", "FIELDS", "2", "5", "6"))
        .isEqualTo("*2\r\n:4102444800000\r\n:-1\r\n");
  }
}
