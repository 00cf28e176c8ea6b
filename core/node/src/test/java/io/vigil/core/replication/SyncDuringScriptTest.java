package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.TestClient;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A full synchronisation that ends while a script of a client is under way. */
class SyncDuringScriptTest extends PlayedPrimary {
  @ParameterizedTest
  @ValueSource(strings = {"disabled", "swapdb"})
  void aScriptSeesTheSameDataToItsEnd(String disklessLoad) {
    tester.configure("repl-diskless-load", disklessLoad);
    follow();
    handshake();
    TestClient client = tester.connect();
    client.send("SCRIPT", "DEBUG", "SYNC");
    client.send("EVAL", "local a = 1\nreturn redis.call('GET', 'old')", "0");
    tester.world().runTurns();
    assertThat(client.takeText()).contains("Stopped at 1");
    synchronise("new", "data");
    tester.world().runTurns();
    client.send("continue");
    tester.world().runTurns();
    assertThat(client.takeText()).endsWith(bulk("data"));
    assertThat(get("old")).isEqualTo("$-1\r\n");
    assertThat(get("new")).isEqualTo(bulk("data"));
  }
}
