package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The bytes of records, frozen: a change here is a change of format. */
class RecordLayoutTest {
  private final Keyspace keyspace =
      new Keyspace(
          new Settings(new ManualEnv()),
          BuiltinTypes.ALL.valueTypes(),
          new Keyspace.Options(1, 1, Long.MAX_VALUE, true));
  private final Database database = keyspace.database(0);

  RecordLayoutTest() {
    keyspace.setWallMs(0x123456L * 1000);
  }

  private String set(String key, String value, long deadlineMs, int length) {
    byte[] keyBytes = key.getBytes(StandardCharsets.ISO_8859_1);
    byte[] valueBytes = value.getBytes(StandardCharsets.ISO_8859_1);
    database
        .strings()
        .set(keyBytes, 0, keyBytes.length, valueBytes, 0, valueBytes.length, deadlineMs);
    long record = database.peek(keyBytes, 0, keyBytes.length);
    byte[] bytes = new byte[length];
    database.records().pages.copyOut(record, bytes, 0, length);
    return HexFormat.of().formatHex(bytes);
  }

  @Test
  void stringsAreAsTheyAlwaysWere() {
    // type and encoding, key length and flags, epoch, clock | key | length, value
    assertThat(set("key", "value", -1, 18))
        .isEqualTo("20" + "0300" + "0100" + "563412" + "6b6579" + "0500" + "76616c7565");
    // int
    assertThat(set("key", "-2", -1, 19))
        .isEqualTo("10" + "0300" + "0100" + "563412" + "6b6579" + "feffffffffffffff");
    // raw, with a deadline
    assertThat(set("key", "v".repeat(45), 0x0102030405060708L, 66))
        .isEqualTo(
            "00"
                + "0310"
                + "0100"
                + "563412"
                + "0807060504030201"
                + "6b6579"
                + "2d00"
                + "76".repeat(45));
  }

  @Test
  void aMemberOfASetHasAHeaderOfFourBytes() {
    ElementTable set = new ElementTable(database.contents(), ElementTable.Payload.NONE);
    byte[] name = "user:1234567".getBytes(StandardCharsets.ISO_8859_1);
    set.putMember(name, 0, name.length);
    long member = set.find(name, 0, name.length);
    Records records = set.records();
    assertThat(records.epoch(member)).isEqualTo(1);
    records.setEpoch(member, 0xfedc);
    assertThat(records.epoch(member)).isEqualTo(0xfedc);
    assertThat(records.key(member)).isEqualTo(name);
    assertThat(records.ownBytes(member)).isEqualTo(16);
  }

  @Test
  void codesAreFrozen() {
    assertThat(ValueType.STRING.code()).isZero();
    assertThat(Encoding.RAW.code()).isZero();
    assertThat(Encoding.INT.code()).isEqualTo(1);
    assertThat(Encoding.EMBSTR.code()).isEqualTo(2);
    assertThat(keyspace.types())
        .map(type -> type.code() + " " + type.redisName())
        .containsExactly(
            "0 string",
            "1 list",
            "2 set",
            "3 zset",
            "4 hash",
            "6 stream",
            "7 array",
            "8 ReJSON-RL",
            "9 MBbloom--",
            "10 MBbloomCF",
            "11 CMSk-TYPE",
            "12 TopK-TYPE",
            "13 TDIS-TYPE",
            "14 TSDB-TYPE",
            "15 vectorset");
    for (Encoding encoding : Encoding.values()) {
      assertThat(Encoding.of(encoding.code())).isEqualTo(encoding);
    }
  }
}
