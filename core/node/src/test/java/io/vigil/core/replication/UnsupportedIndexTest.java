package io.vigil.core.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.rdb.ModuleRecords;
import io.vigil.core.resp.Reply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica of a Redis that has, or gets, an index that Vigil cannot hold. */
class UnsupportedIndexTest extends PlayedPrimary {
  private static final String SETTING = "vigil-skip-unsupported-indexes";
  private static final String PLAIN = " plain! 83 1 t! 0 8 0 -1 2 , HASH! 1 ! 0 0 0 0 1.0 0 0 0 0";
  private static final String FILTERED = " odd! 83 1 n! 0 2 0 -1 HASH! 0 1 f! 0 0 0 1.0 0 0 0 0";

  private void synchronize(String options, byte[]... records) {
    tester = new CommandTester(options);
    StringBuilder payload = new StringBuilder("REDIS0012");
    for (byte[] record : records) {
      payload.append('\367').append(new String(record, ISO_8859_1));
    }
    payload.append("\4\1a\1\1t\1x\377").append("\0".repeat(8));
    follow();
    handshake();
    sendInPieces(
        lastLink(), "+FULLRESYNC " + ID + " 0\r\n$" + payload.length() + "\r\n" + payload, 3);
    tester.world().advanceMs(200);
  }

  private void send(String commands) {
    for (String each : commands.split(";")) {
      lastLink().sendRaw(TestClient.encode(each.split(" ")));
    }
  }

  private String log() {
    return String.join("\n", tester.world().logged());
  }

  @Test
  void theErrorOfAFullSyncNamesTheSetting() {
    synchronize("", ModuleRecords.record(26, "2" + FILTERED + PLAIN));
    assertThat(tester.text("INFO", "replication")).contains("master_link_status:down");
    assertThat(log()).contains("\"odd\": FILTER is not supported", SETTING);
  }

  @Test
  void withTheSettingTheKeysAndTheOtherIndexesLoad() {
    synchronize(
        SETTING + " yes",
        ModuleRecords.record(26, "2" + FILTERED + PLAIN),
        ModuleRecords.record("scdtype00", 1, "1 words! 1 word! 1.0"));
    assertThat(tester.text("FT.SEARCH", "plain", "@t:{x}", "NOCONTENT")).endsWith(bulk("a"));
    assertThat(log()).contains("\"odd\": FILTER is not supported", "dictionaries");
    assertThat(tester.text("INFO", "search")).contains("vigil_skipped_indexes:2");
    send(
        "FT._ALTERIFNX odd SCHEMA ADD g TAG;FT._ALIASADDIFNX alias plain;FT.ALIASUPDATE alias odd;"
            + "FT.DICTDEL words word;FT._DROPINDEXIFX odd;SET k v");
    assertThat(get("k")).isEqualTo(bulk("v"));
    assertThat(tester.text("FT.INFO", "alias")).startsWith("-");
    assertThat(tester.text("INFO", "search")).contains("vigil_skipped_indexes:1");
  }

  @ParameterizedTest
  @CsvSource({
    "FT._CREATEIFNX odd LANGUAGE german SCHEMA t TEXT, LANGUAGE german, 1",
    "FT._ALTERIFNX plain SCHEMA ADD s GEOSHAPE, GEOSHAPE, 0",
    "FT.SYNUPDATE plain group car auto, FT.SYNUPDATE, 0",
    "FT.DICTADD words word, spelling, 1"
  })
  void aChangeTakesTheLinkDownUnlessItIsSkipped(String change, String feature, int indexesLeft) {
    byte[] plain = ModuleRecords.record(26, "1" + PLAIN);
    synchronize("", plain);
    send(change);
    assertThat(tester.text("INFO", "replication")).contains("master_link_status:down");
    assertThat(log()).contains(feature, SETTING);

    synchronize("appendonly yes\n" + SETTING + " yes", plain);
    send(change + ";SET k v");
    assertThat(log()).contains(feature);
    assertThat(tester.text("INFO", "search")).contains("vigil_skipped_indexes:1");
    tester.world().advanceMs(1500);
    tester = new CommandTester("appendonly yes", tester.disk().copy());
    assertThat(get("k")).isEqualTo(bulk("v"));
    assertThat(tester.run("FT._LIST").elements()).map(Reply::utf8).hasSize(indexesLeft);
  }

  @Test
  void clientsStillLearnThatSynonymsAreMissing() {
    assertThat(tester.text("FT.SYNUPDATE", "i", "g", "w")).contains("not supported");
  }
}
