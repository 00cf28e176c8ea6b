package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import org.junit.jupiter.api.Test;

/** What a client sees while a node loads its data. */
class LoadingClientsTest {
  private static final String LOADING = "-LOADING Redis is loading the dataset in memory\r\n";

  private final CommandTester tester = new CommandTester();
  private TestClient client;

  /** Starts a second node, whose load of one key of about 2 KB takes {@code loadMs}. */
  private void startLoading(int loadMs) {
    tester.configure("rdbcompression", "no");
    tester.run("SET", "key", "v".repeat(2000));
    tester.run("SAVE");
    Settings settings = new Settings(tester.world());
    settings.keyLoadDelayMicros.adjust(loadMs * 1000L);
    Node node = new Node(tester.world().env(tester.disk()), new ConfigRegistry(settings));
    node.start(() -> {});
    client = new TestClient(tester.world(), "127.0.0.1:1");
    client.connect(node.sessions().accept(client));
  }

  private String receivedWithin(int ms) {
    client.pump();
    tester.world().advanceMs(ms);
    client.pump();
    return client.takeText();
  }

  @Test
  void aSmallLoadIsWaitedForEvenIfItIsSlow() {
    startLoading(1500);
    client.send("STRLEN", "key");
    assertThat(receivedWithin(1400)).isEmpty();
    assertThat(receivedWithin(200)).isEqualTo(":2000\r\n");
  }

  @Test
  void aLoadBeyondTheIntervalIsReportedSoon() {
    startLoading(1500);
    client.send("CONFIG", "SET", "loading-process-events-interval-bytes", "1024");
    client.send("STRLEN", "key");
    assertThat(receivedWithin(199)).isEqualTo("+OK\r\n");
    assertThat(receivedWithin(1)).isEqualTo(LOADING);
  }

  @Test
  void aSlowScriptInASmallAofIsReported() {
    CommandTester node =
        new CommandTester("appendonly yes\nbusy-reply-threshold 10\nenable-debug-command yes");
    byte[] script = TestClient.encode("EVAL", "while true do end", "0").getBytes(US_ASCII);
    node.disk().put("appendonlydir/appendonly.aof.1.incr.aof", script);
    TestClient waiting = node.connect();
    node.world().mostTurns(20);
    node.client().send("DEBUG", "LOADAOF");
    waiting.send("PING");
    assertThat(waiting.takeText()).isEmpty();

    node.world().passMs(11);
    node.world().runTurns();
    assertThat(waiting.takeText()).isEqualTo(LOADING);
  }

  @Test
  void aStalledLoadIsReportedAfterThreeSeconds() {
    startLoading(60_000);
    client.send("STRLEN", "key");
    assertThat(receivedWithin(2999)).isEmpty();
    assertThat(receivedWithin(1)).isEqualTo(LOADING);
    client.send("STRLEN", "key");
    assertThat(receivedWithin(0)).isEqualTo(LOADING);
  }
}
