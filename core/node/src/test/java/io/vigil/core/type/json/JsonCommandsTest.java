package io.vigil.core.type.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.persist.store.RdbConverter;
import io.vigil.core.persist.store.RdbTarget;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.resp.Reply;
import io.vigil.core.search.index.RecordReader;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the recordings do not show: limits, memory, and the cases where RedisJSON is wrong. */
class JsonCommandsTest {
  private static final String OK = "+OK\r\n";
  private static final String TOO_COSTLY = "-ERR JSON path exceeds the cost limit\r\n";

  private final CommandTester node =
      new CommandTester("enable-debug-command yes\nrepl-diskless-sync-delay 0");

  @AfterEach
  void memoryIsAccountedFor() {
    node.node().keyspace().verify();
  }

  private void set(String document) {
    assertThat(node.text("JSON.SET", "k", "$", document)).isEqualTo(OK);
  }

  private String get(String path) {
    return node.run("JSON.GET", "k", path).asText();
  }

  private static String joined(int count, String brackets, IntFunction<String> entry) {
    return IntStream.range(0, count)
        .mapToObj(entry)
        .collect(Collectors.joining(",", brackets.substring(0, 1), brackets.substring(1)));
  }

  private static String utf8(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  @Test
  void aCharacterIsEscapedAtEveryPlaceOfALongString() {
    for (String escape : List.of("\\\"", "\\\\", "\\n", "\\u0000", "\\u001f")) {
      for (int before = 0; before <= 24; before++) {
        String text = '"' + " ".repeat(before) + escape + "]".repeat(24 - before) + '"';
        set(text);
        assertThat(get("$")).isEqualTo("[" + text + "]");
      }
    }
  }

  // ---- Differences from RedisJSON

  @Test
  void numbersAreRoundedCorrectlyAndPrintedInFull() {
    for (String text :
        new String[] {
          "-95535577795.73523",
          "3.40611132828142e-12",
          "[0.333251953125,0.5]",
          "[0.10000000149011612,1.5]",
          "[16777216.0,3e38]",
          "[0.00006103515625]",
          "[1e-323,1.5e16,0.000095]"
        }) {
      set(text);
      node.run("DEBUG", "RELOAD");
      assertThat(get(".")).isEqualTo(text);
    }
    Random random = new Random(1);
    for (int i = 0; i < 2000; i++) {
      double value =
          i % 2 == 0
              ? Double.longBitsToDouble(random.nextLong() & ~(1L << 52))
              : (random.nextLong() >> random.nextInt(64)) / Math.pow(10, random.nextInt(20));
      set(Double.toString(value));
      assertThat(Double.parseDouble(get("."))).isEqualTo(value);
    }
  }

  @Test
  void anElementOfANumberArrayBehavesLikeAnyNumber() {
    set("[0.5,1.5]");
    assertThat(node.run("JSON.NUMINCRBY", "k", "$[0]", "0.1").asText()).isEqualTo("[0.6]");
    assertThat(node.text("JSON.MERGE", "k", "$[1]", "9223372036854775807")).isEqualTo(OK);
    assertThat(node.text("JSON.NUMINCRBY", "k", "$[1]", "1"))
        .isEqualTo("-ERR numeric overflow\r\n");
    assertThat(get(".")).isEqualTo("[0.6,9223372036854775807]");
  }

  @Test
  void anIndexBeforeTheStartMatchesNothing() {
    set("[1,2,3]");
    assertThat(get("$[-3,-4,3,9223372036854775807,-0]")).isEqualTo("[1,1]");
    assertThat(node.text("JSON.SET", "k", "$[-4]", "0"))
        .isEqualTo("-ERR array index out of range\r\n");
    assertThat(node.text("JSON.SET", "k", "$[0]", "0", "NX")).isEqualTo("$-1\r\n");
    assertThat(node.text("JSON.SET", "k", "$[5:]", "0")).isEqualTo("-Err wrong static path\r\n");
    assertThat(get(".")).isEqualTo("[1,2,3]");
  }

  @Test
  void aNarrowArrayBehavesTheSameAfterAReload() {
    for (int count : new int[] {2, 3000}) {
      for (boolean reloads : new boolean[] {false, true}) {
        String vector = joined(count, "[]", i -> i == 0 ? "0.1" : "0.5");
        node.run("JSON.SET", "k", "$", "{\"v\":" + vector + "}", "FPHA", "FP16");
        if (reloads) {
          node.run("DEBUG", "RELOAD");
        }
        assertThat(get(".v")).startsWith("[0.1,0.5");
        assertThat(node.run("JSON.NUMINCRBY", "k", ".v[1]", "0.1").asText())
            .isEqualTo("0.60009765625");
        node.run("JSON.SET", "k", ".v[1]", "0.5");
        node.run("JSON.ARRPOP", "k", ".v", "0");
        assertThat(node.run("JSON.NUMINCRBY", "k", ".v[0]", "0.1").asText()).isEqualTo("0.6");
      }
    }
  }

  // ---- Regular expressions

  @ParameterizedTest
  @CsvSource(
      delimiterString = " ~ ",
      value = {
        "^.$ ~ é ~ ab",
        "(?i)^CAFÉ$ ~ café ~ cafe",
        "^[а-я]{2,3}$ ~ мир ~ миру",
        "^\\p{Lu}\\p{Greek} ~ Aλ ~ aλ",
        "^[\\d.]+$ ~ 1.5 ~ 1,5",
        "\\bé\\b ~ a é ~ aé",
        "^(?:ab|c)+?(?P<n>d)$ ~ abcd ~ acd",
        "^[^[:digit:]x]\\x41$ ~ yA ~ xA",
        "(?m)^b$ ~ a\\nb ~ a\\nbc",
        "(?s:a.)b|^a.c ~ a\\nb ~ a\\nc",
        "a(?i)b ~ aB ~ AB"
      })
  void matchesUnicodeText(String pattern, String matching, String other) {
    set(utf8("[\"" + matching + "\",\"" + other + "\"]"));
    assertThat(get(utf8("$[?(@=~'" + pattern + "')]"))).isEqualTo(utf8("[\"" + matching + "\"]"));
  }

  @Test
  void aRegularExpressionNeitherBacktracksNorGrowsWithoutLimit() {
    set("[\"" + "a".repeat(100_000) + "\"]");
    assertThat(get("$[?(@=~'^(a|aa)*b')]")).isEqualTo("[]");
    assertThat(node.text("JSON.GET", "k", "$[?(@=~'(a?){1000}b')]")).isEqualTo(TOO_COSTLY);
    assertThat(node.text("JSON.GET", "k", "$[?(@=~'((){9999}){9999}')]")).contains("too complex");
  }

  // ---- Limits

  @Test
  void nestingIsLimitedInValuesAndInDocuments() {
    assertThat(node.text("JSON.SET", "k", "$", "[".repeat(128) + "]".repeat(128)))
        .isEqualTo("-recursion limit exceeded at line 1 column 128\r\n");
    set("[".repeat(127) + "1" + "]".repeat(127));
    String innermost = "$" + "[0]".repeat(126);
    String refusal = "-ERR recursion limit exceeded\r\n";
    assertThat(node.text("JSON.SET", "k", innermost, "[2]")).isEqualTo(OK);
    assertThat(node.text("JSON.SET", "k", innermost, "[[2]]")).isEqualTo(refusal);
    assertThat(node.text("JSON.MERGE", "k", innermost, "{\"a\":{}}")).isEqualTo(refusal);
    assertThat(node.text("JSON.ARRAPPEND", "k", innermost, "[]")).isEqualTo(refusal);
    assertThat(get(innermost)).isEqualTo("[[2]]");
  }

  @Test
  void costlyPathsAreRefusedAndChangeNothing() {
    String document = "[".repeat(100) + "\"" + "x".repeat(50_000) + "\"" + "]".repeat(100);
    set(document);
    assertThat(node.text("JSON.DEL", "k", "$..[?(@..[?(@..[?(@..[?(@..x)])])])]"))
        .isEqualTo(TOO_COSTLY);
    assertThat(node.text("JSON.RESP", "k", "$..*..*")).isEqualTo(TOO_COSTLY);
    assertThat(node.text("JSON.GET", "k", "INDENT", " ".repeat(100_000))).isEqualTo(TOO_COSTLY);
    assertThat(node.text("JSON.GET", "k", "$" + ".a".repeat(40_000))).contains("exceeds 64 KB");
    assertThat(node.text("JSON.GET", "k", "$[?" + "(".repeat(50))).contains("nested too deeply");
    assertThat(get(".")).isEqualTo(document);
  }

  @Test
  void aValueThatManyMatchesMultiplyIsRefused() {
    String document = joined(10_000, "[]", i -> "\"\"");
    set(document);
    String large = "\"" + "x".repeat(30_000) + "\"";
    assertThat(node.text("JSON.SET", "k", "$[*]", large)).contains("maximum size");
    assertThat(node.text("JSON.STRAPPEND", "k", "$[*]", large)).contains("maximum size");
    assertThat(get(".")).isEqualTo(document);
  }

  // ---- Replicas

  @Test
  void changesBeforeAnErrorArePropagated() {
    set("{\"a\":[1,2],\"b\":[]}");
    TestClient replica = node.follower();
    assertThat(node.text("JSON.ARRINSERT", "k", "$.*", "1", "0"))
        .isEqualTo("-ERR index out of bounds\r\n");
    assertThat(node.text("JSON.MSET", "k", "$.a", "[]", "k", "$.a[0]", "1"))
        .isEqualTo("-ERR array index out of range\r\n");
    replica.pump();
    assertThat(replica.takeText())
        .endsWith(
            TestClient.encode("JSON.ARRINSERT", "k", "$.*", "1", "0")
                + TestClient.encode("JSON.MSET", "k", "$.a", "[]"));
  }

  @Test
  void commandsThatFailedHalfwayOrNeedResp3ReplayFromTheAof() {
    String options = "appendonly yes\nappendfsync always";
    CommandTester first = new CommandTester(options);
    first.run("JSON.SET", "k", "$", "{\"a\":[1,2],\"b\":[],\"c\":{\"d\":[1]}}");
    first.run("JSON.ARRINSERT", "k", "$.*", "1", "0");
    first.run("JSON.CLEAR", "k", "$.c..*");
    first.run("HELLO", "3");
    first.run("JSON.ARRPOP", "k", "FORMAT", "EXPAND", "$.a");
    assertThat(new CommandTester(options, first.disk().copy()).run("JSON.GET", "k").asText())
        .isEqualTo("{\"a\":[1,0],\"b\":[],\"c\":{\"d\":[]}}");
  }

  @Test
  void accessControlCoversTheKeysThatRedisDoesNotDeclare() {
    set("1");
    node.run("ACL", "SETUSER", "u", "on", "nopass", "~own", "+@json");
    node.run("AUTH", "u", "x");
    assertThat(node.text("JSON.MGET", "own", "k", "$")).startsWith("-NOPERM");
    assertThat(node.text("JSON.DEBUG", "MEMORY", "k")).startsWith("-NOPERM");
  }

  // ---- Storage

  @Test
  void largeValuesOfEveryKindLoadInPiecesAndDamagedOnesLeaveNothing() {
    String text = "\"" + utf8("a\u00e9\u20ac\ud83d\ude00").repeat(10_000) + "\"";
    String members = joined(9000, "{}", i -> "\"m" + i + "\":" + i);
    node.run("CONFIG", "SET", "rdbcompression", "no");
    for (String document :
        List.of(
            text,
            members,
            "{" + text + ":[" + members + "," + text + "]}",
            joined(70_000, "[]", i -> "" + -i))) {
      set(document);
      node.run("DEBUG", "RELOAD");
      assertThat(get(".")).isEqualTo(document);
    }
    String vector = joined(30_000, "[]", i -> "0.1");
    node.run("JSON.SET", "k", "$", vector, "FPHA", "FP16");
    node.run("DEBUG", "RELOAD");
    assertThat(get(".")).isEqualTo(vector);

    set("[" + text + "," + members + "]");
    String payload = node.run("DUMP", "k").asText();
    node.run("DEBUG", "SET-SKIP-CHECKSUM-VALIDATION", "1");
    assertThat(node.text("RESTORE", "intact", "0", payload.replace("m8999", "x8999")))
        .isEqualTo(OK);
    for (String damaged :
        List.of(payload.replace("m8999", "m8998"), payload.replace("m8999", "m899\u00ff"))) {
      assertThat(node.text("RESTORE", "damaged", "0", damaged)).startsWith("-ERR Bad data format");
    }
    node.node().keyspace().reclaimStep(Long.MAX_VALUE);
  }

  @Test
  void conversionForAnOlderRedisWritesText() throws Exception {
    String document = joined(60_000, "[]", i -> i % 2 == 0 ? "0." + i + "1" : "\"s\"");
    set(document);
    node.run("SAVE");
    ByteArrayOutputStream converted = new ByteArrayOutputStream();
    RdbTarget target = RdbTarget.parse("redis-8.0");
    RdbWriter writer = new RdbWriter(converted::write, false, true, target.version());
    writer.begin(Map.of());
    RdbConverter converter =
        new RdbConverter(
            BuiltinTypes.ALL, RecordReader::describe, writer, target, Assertions::fail);
    RdbReader reader = new RdbReader(BuiltinTypes.ALL, converter, 16, true);
    byte[] file = node.disk().bytes("dump.rdb");
    for (int at = 0; at < file.length; at += 1000) {
      reader.feed(file, at, Math.min(1000, file.length - at));
    }
    reader.end();
    writer.finish();
    assertThat(HexFormat.of().formatHex(converted.toByteArray(), 0, 64))
        .as("the id of ReJSON-RL in version 3")
        .contains("45e25238df912c03");
    node.disk().put("dump.rdb", converted.toByteArray());
    assertThat(new CommandTester("", node.disk().copy()).run("JSON.GET", "k").asText())
        .isEqualTo(get("."));
  }

  @Test
  void aDocumentTakesAtMostOneAndAHalfTimesItsText() {
    for (int count : new int[] {700, 20_000}) {
      for (String document :
          new String[] {
            joined(count, "[]", i -> "" + i % 10),
            joined(count, "[]", i -> i % 10 + "." + i % 7),
            joined(count, "{}", i -> "\"key" + i + "\":" + i % 10),
            joined(count, "[]", i -> "{\"id\":" + i + ",\"tags\":[\"a\"],\"ok\":true}")
          }) {
        set(document);
        assertThat(((Reply.Int) node.run("JSON.DEBUG", "MEMORY", "k")).value())
            .isLessThanOrEqualTo(document.length() * 3L / 2);
      }
    }
  }

  @Test
  void changingOneFieldUnderASnapshotCopiesOneLeaf() {
    set(joined(20_000, "[]", i -> "{\"id\":" + i + ",\"name\":\"some name\"}"));
    var snapshot = node.node().keyspace().openSnapshot();
    assertThat(node.text("JSON.SET", "k", "$[10000].name", "\"a longer name\"")).isEqualTo(OK);
    assertThat(snapshot.heldBytes()).isBetween(1L, 4096L);
    snapshot.close();
  }
}
