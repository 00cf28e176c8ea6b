package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.TestClient;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A link that stays silent after an outage, to a primary that sends no keepalives. */
final class StockPrimaryRedialTest extends PlayedPrimary {
  @ParameterizedTest
  @CsvSource({"1000, true", "900000, false"})
  void itIsReplacedOnlyIfTheBacklogSuffices(long primaryOffset, boolean replaced) {
    follow();
    handshake();
    synchronise("k", "v");
    tester.world().advanceMs(11_000);
    assertThat(tester.world().probes()).as("within the ping period").isEmpty();
    tester.world().advanceMs(2_000);
    tester.world().probes().getLast().accept();
    tester.world().advanceMs(100);

    TestClient check = lastLink();
    check.accept();
    assertThat(check.takeText()).contains("REDIAL");
    check.sendRaw("-ERR Unrecognized REPLCONF option: REDIAL\r\n");
    check.sendRaw(
        bulk(
            String.join(
                "\r\n",
                "master_replid:" + ID,
                "master_repl_offset:" + primaryOffset,
                "repl_backlog_size:1048576")));

    assertThat(tester.world().outgoing()).hasSize(replaced ? 3 : 2);
    assertThat(tester.text("INFO", "replication"))
        .contains("master_link_status:" + (replaced ? "down" : "up"));
  }
}
