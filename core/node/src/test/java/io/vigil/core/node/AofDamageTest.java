package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.load.AofLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A single server loads exactly what it wrote, a prefix of it after a crash, or nothing. */
class AofDamageTest {
  private static final String DIRECTORY = "appendonlydir";
  private static final String MANIFEST = "appendonly.aof.manifest";
  private static final String FIRST = "appendonly.aof.1.incr.aof";
  private static final String REFUSED = "refused";

  private final CommandTester writer = new CommandTester("");
  private final Map<String, String> files = new TreeMap<>();
  private final CommandTester reader = new CommandTester("");
  private boolean isStart;

  private void start(String fsync, String preamble) {
    writer.run("CONFIG", "SET", "appendfsync", fsync, "aof-use-rdb-preamble", preamble);
    writer.run("CONFIG", "SET", "appendonly", "yes");
    writer.world().advanceMs(200);
  }

  /** Each value is a section of its own. */
  private String append(String... values) throws Exception {
    for (String value : values) {
      writer.run("APPEND", "key", value);
      writer.node().aof.beforeOutput();
    }
    files.clear();
    for (String name : writer.disk().list(DIRECTORY)) {
      files.put(name, new String(writer.disk().bytes(DIRECTORY + "/" + name), ISO_8859_1));
    }
    return files.get(FIRST);
  }

  /** The value of the key after loading the files with one of them changed. */
  private String loadWith(String name, String content) throws Exception {
    files.forEach((each, text) -> reader.disk().put("dir/" + each, text.getBytes(ISO_8859_1)));
    reader.disk().put("dir/" + name, content.getBytes(ISO_8859_1));
    AofFiles aof = new AofFiles(reader.disk(), "dir", "appendonly.aof");
    List<String> outcome = new ArrayList<>();
    AofLoad.Owner owner =
        new AofLoad.Owner() {
          @Override
          public void loaded(AofLoad.Result result) {
            outcome.add(null);
          }

          @Override
          public boolean recoversFromDamage() {
            reader.node().loading().end();
            return outcome.add(REFUSED);
          }

          @Override
          public boolean mayFollowPowerCut() {
            return isStart;
          }
        };
    reader.node().loader.aofLoad(aof, owner).start(aof.readManifest());
    reader.world().runTurns();
    assertThat(outcome).as("%s", reader.world().logged()).hasSize(1);
    if (outcome.getFirst() != null) {
      assertThat(new String(reader.disk().bytes("dir/" + name), ISO_8859_1)).isEqualTo(content);
      return REFUSED;
    }
    return reader.text("GETRANGE", "key", "0", "-1").split("\r\n", 2)[1].stripTrailing();
  }

  private static String flip(String text, int bit) {
    char[] chars = text.toCharArray();
    chars[bit / 8] ^= (char) (1 << (bit % 8));
    return new String(chars);
  }

  private static String zero(String text, int from, int to) {
    return text.substring(0, from) + "\0".repeat(to - from) + text.substring(to);
  }

  private static List<String> sections(String text) {
    return List.of(text.split("(?<=#CRC:.{1,40}\r\n)"));
  }

  @Test
  void noFlippedBitChangesTheData() throws Exception {
    start("always", "yes");
    String log = append("a", "b", "c");
    int lastTrailer = log.lastIndexOf("#CRC:");
    for (int bit = 0; bit < 8 * log.length(); bit++) {
      String loaded = loadWith(FIRST, flip(log, bit));
      assertThat(loaded)
          .as("bit %d of byte %d", bit % 8, bit / 8)
          .isIn(bit / 8 < lastTrailer ? List.of(REFUSED) : List.of(REFUSED, "abc"));
    }
  }

  @Test
  void theRefusalNamesFileOffsetAndRemedy() throws Exception {
    start("always", "yes");
    String log = append("100", "200", "300");
    assertThat(loadWith(FIRST, log.replace("\n200\r", "\n900\r"))).isEqualTo(REFUSED);
    assertThat(reader.world().logged().getLast())
        .contains("dir/" + FIRST, "offset " + sections(log).getFirst().length())
        .contains("vigil-check-aof --fix dir/" + MANIFEST);
  }

  @Test
  void aMissingRepeatedOrReorderedSectionIsRefused() throws Exception {
    start("always", "yes");
    List<String> parts = sections(append("a", "b", "b", "c"));
    assertThat(parts).hasSize(4);
    for (String order : List.of("123", "023", "013", "01123", "01233", "0213", "00123")) {
      StringBuilder log = new StringBuilder();
      order.chars().forEach(digit -> log.append(parts.get(digit - '0')));
      assertThat(loadWith(FIRST, log.toString())).as(order).isEqualTo(REFUSED);
    }
  }

  @Test
  void everyTornTailLoadsAsAPrefix() throws Exception {
    start("always", "yes");
    String log = append("a", "b", "c");
    for (int length = 0; length <= log.length(); length++) {
      String kept = log.substring(0, length);
      String expected = "abc".substring(0, kept.split("\n[abc]\r\n", -1).length - 1);
      assertThat(loadWith(FIRST, kept)).as("%d bytes", length).isEqualTo(expected);
      assertThat(loadWith(FIRST, kept + "\0".repeat(600))).as("%d", length).isEqualTo(expected);
    }
  }

  @Test
  void aValueThatHoldsTrailersIsJustAValue() throws Exception {
    start("always", "yes");
    String inner = append("a");
    assertThat(loadWith(FIRST, append(inner + "z"))).isEqualTo("a" + inner + "z");
  }

  @Test
  void aZeroedPageInATornValueIsNotLoaded() throws Exception {
    start("always", "yes");
    String log = append("a", "v".repeat(3_000));
    String torn = zero(zero(log, 1024, 1536), log.lastIndexOf("#CRC:"), log.length());
    assertThat(loadWith(FIRST, torn)).isEqualTo("a");
  }

  @Test
  void onlyAStartCutsAHoleAndOnlyInUnsyncedWrites() throws Exception {
    start("always", "yes");
    String lastWrite = zero(append("a", "v".repeat(3_000)), 1024, 1536);
    assertThat(loadWith(FIRST, lastWrite)).isEqualTo(REFUSED);
    isStart = true;
    assertThat(loadWith(FIRST, lastWrite)).isEqualTo("a");
    assertThat(loadWith(FIRST, zero(append("b"), 1024, 1536))).isEqualTo(REFUSED);
  }

  @Test
  void aShortenedEarlierFileIsRefused() throws Exception {
    start("always", "yes");
    append("a", "b");
    writer.world().mostTurns(0);
    writer.run("BGREWRITEAOF");
    String log = append("c");
    assertThat(files.get(MANIFEST).lines()).hasSize(3);
    assertThat(loadWith(FIRST, log)).isEqualTo("abc");
    assertThat(loadWith(FIRST, sections(log).getFirst())).isEqualTo(REFUSED);
    assertThat(loadWith(FIRST, "")).isEqualTo(REFUSED);
  }

  @Test
  void aBaseOfCommandsIsCheckedToo() throws Exception {
    writer.run("SET", "key", "100");
    start("always", "no");
    append("a");
    String name = "appendonly.aof.1.base.aof";
    String base = files.get(name);
    assertThat(loadWith(name, base)).isEqualTo("100a");
    assertThat(loadWith(name, base.replace("\n100\r", "\n900\r"))).isEqualTo(REFUSED);
    assertThat(loadWith(name, sections(base).getFirst())).isEqualTo(REFUSED);
  }

  @Test
  void anIncrementThatTurnedIntoHistoryIsRefused() throws Exception {
    start("always", "yes");
    append("a");
    assertThat(loadWith(MANIFEST, files.get(MANIFEST).replace("type i", "type h")))
        .isEqualTo(REFUSED);
  }
}
