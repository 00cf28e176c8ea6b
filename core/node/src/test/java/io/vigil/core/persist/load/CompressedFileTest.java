package io.vigil.core.persist.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Latin1;
import io.vigil.core.node.CommandTester;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Valkey's compressed files. The lz4 tool made the frames, from an RDB with one long string. */
class CompressedFileTest {
  private static final String VALUE = "0123456789abcdefg".repeat(6000);
  private static final String ENVELOPE = "VCS\1\1\0\1";

  /** As Valkey writes it: linked blocks of 64 KiB, with both kinds of checksums. */
  private static final String LINKED =
      ENVELOPE
          + fromHex(
              "04224d185440ae3e010000f30556414c4b4559303831fa056374696d650a3138300100ff0cfe0000016b"
                  + "8000018e7030313233343536373839616263646566671100"
                  + "ff".repeat(256)
                  + "b2506162636465bd1e92cb9d0000000fcc"
                  + "ff".repeat(144)
                  + "1190ff0000000000000000bdd5cc4d00000000abcd3b44");

  /** Independent blocks and a content size, without checksums. */
  private static final String INDEPENDENT =
      ENVELOPE
          + fromHex(
              "04224d1868409e8e010000000000113e010000f30556414c4b4559303831fa056374696d650a31383001"
                  + "00ff0cfe0000016b8000018e7030313233343536373839616263646566671100"
                  + "ff".repeat(256)
                  + "b2506162636465af000000ff0266673031323334353637383961626364651100"
                  + "ff".repeat(143)
                  + "0090ff000000000000000000000000");

  private final List<String> values = new ArrayList<>();

  private static String fromHex(String hex) {
    return new String(HexFormat.of().parseHex(hex), ISO_8859_1);
  }

  /** A frame without checksums that has the content in one stored block. */
  private static String stored(String content) {
    return ENVELOPE
        + fromHex("04224d18604082")
        + (char) content.length()
        + "\0\0\200"
        + content
        + "\0\0\0\0";
  }

  private RdbReader read(byte[] file, int pieceBytes) throws RdbException {
    values.clear();
    RdbReader reader =
        new RdbReader(
            BuiltinTypes.ALL,
            entry -> {
              if (entry.value() instanceof RdbValue.Text text) {
                values.add(new String(text.array(), text.offset(), text.length(), ISO_8859_1));
              }
              return ValueVisitor.SKIP;
            },
            16,
            true);
    for (int at = 0; at < file.length; at += pieceBytes) {
      reader.feed(file, at, Math.min(pieceBytes, file.length - at));
    }
    reader.end();
    return reader;
  }

  @Test
  void framesAreReadInPiecesOfAnySize() throws RdbException {
    for (String file : List.of(LINKED, INDEPENDENT)) {
      for (int pieceBytes : new int[] {1, 7, 100, 10_000}) {
        RdbReader reader = read(Latin1.bytes(file + "tail"), pieceBytes);
        assertThat(values).containsExactly(VALUE);
        assertThat(reader.offset()).isEqualTo(file.length());
        assertThat(reader.surplusBytes()).isEqualTo(4);
        assertThat(reader.isSummed()).isEqualTo(file.equals(LINKED));
      }
    }
  }

  @Test
  void everyFlippedBitAndEveryCutIsNoticed() {
    byte[] file = Latin1.bytes(LINKED);
    for (int bit = 0; bit < file.length * 8; bit += 3) {
      byte[] bent = file.clone();
      bent[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThatThrownBy(() -> read(bent, 4096)).as("bit %d", bit).isInstanceOf(RdbException.class);
    }
    for (int length = 0; length < file.length; length++) {
      byte[] cut = Arrays.copyOf(file, length);
      assertThatThrownBy(() -> read(cut, 4096)).hasMessageContaining("Unexpected EOF");
    }
  }

  @Test
  void invalidBlocksAreRefusedWithoutChecksumsToo() {
    // A match before the start, a distance of 0, missing literals, a cut length, too long a match.
    for (String block :
        List.of(
            "1061020000", "1061000000", "5061", "f0ff", "1f610100" + "ff".repeat(258) + "0000")) {
      String length = "%02x%02x0000".formatted(block.length() / 2 % 256, block.length() / 2 / 256);
      byte[] file = Latin1.bytes(ENVELOPE + fromHex("04224d18604082" + length + block));
      assertThatThrownBy(() -> read(file, 4096)).hasMessage("Invalid LZ4 block");
    }
  }

  @Test
  void theFrameMustHoldExactlyOneRdb() throws RdbException {
    String rdb = "VALKEY081\0\1k\1v\377" + "\0".repeat(8);
    read(Latin1.bytes(stored(rdb)), 3);
    assertThat(values).containsExactly("v");
    assertThatThrownBy(() -> read(Latin1.bytes(stored(rdb + "x")), 3))
        .hasMessageContaining("go on after");
    assertThatThrownBy(() -> read(Latin1.bytes(stored(rdb.substring(0, 12))), 3))
        .hasMessageContaining("Unexpected EOF");
    assertThatThrownBy(() -> read(Latin1.bytes(stored(stored(rdb))), 3))
        .hasMessageContaining("Wrong signature");
  }

  @Test
  void aNodeStartsFromOneAsItsRdbFileOrItsAofBase() throws Exception {
    for (CommandTester node :
        List.of(
            LatestFormatsTest.withFile(LINKED, ""), LatestFormatsTest.withAof(LINKED, "", ""))) {
      assertThat(node.run("GET", "k").asText()).isEqualTo(VALUE);
    }
  }

  @Test
  void otherCodecsAreRefusedWithAWayOutAndDoNotCountAsDamage() {
    for (String[] example :
        new String[][] {{"VCS\1\2\0\1", "zstd -d"}, {"VCS\2\1\0\1", "rdbcompression lz4"}}) {
      CommandTester node = LatestFormatsTest.withFile(example[0] + "x".repeat(30), "");
      assertThat(node.world().exitStatus()).isOne();
      assertThat(node.world().logged()).anyMatch(line -> line.contains(example[1]));
      RdbException refusal = new RdbException(RdbException.Kind.UNSUPPORTED, 0, "");
      assertThat(RdbDamage.explains(refusal, node.world().env(node.disk()), "dump.rdb")).isFalse();
    }
  }
}
