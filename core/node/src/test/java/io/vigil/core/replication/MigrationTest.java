package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import org.junit.jupiter.api.Test;

/** MIGRATE to a server that the test plays. */
class MigrationTest extends PlayedPrimary {
  private final String[] migrate = {"MIGRATE", "10.0.0.9", "7009", "old", "0", "5000"};

  /** Sends the key and returns the connection to the target, which has not answered yet. */
  private TestClient startedBy(TestClient client) {
    client.send(migrate);
    TestClient target = lastLink();
    target.accept();
    assertThat(target.takeText()).contains("RESTORE");
    return target;
  }

  @Test
  void aKeyThatHasArrivedIsDeleted() {
    TestClient client = tester.connect();
    startedBy(client).sendRaw("+OK\r\n+OK\r\n");
    assertThat(client.takeText()).isEqualTo("+OK\r\n");
    assertThat(get("old")).isEqualTo("$-1\r\n");
  }

  @Test
  void aNodeOfAClusterTellsThatItsKeysComeBeforeTheirSlot() {
    tester = new CommandTester("cluster-enabled yes\n");
    tester.run("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
    tester.world().advanceMs(10_000);
    assertThat(tester.text("SET", "old", "data")).isEqualTo("+OK\r\n");
    tester.connect().send(migrate);
    lastLink().accept();
    assertThat(lastLink().takeText()).contains("RESTORE-ASKING");
  }

  @Test
  void aNodeThatHasBecomeAReplicaMeanwhileDeletesNothing() {
    TestClient client = tester.connect();
    TestClient target = startedBy(client);
    follow();
    handshake();
    lastLink().sendRaw("+CONTINUE " + OTHER_ID + "\r\n");
    target.sendRaw("+OK\r\n+OK\r\n");
    assertThat(client.takeText()).startsWith("-UNBLOCKED instance state changed");
    assertThat(get("old")).isEqualTo(bulk("data"));
  }

  /** The slot is still this node's there: a plain RESTORE would be sent back here. */
  @Test
  void aNodeOfAClusterAsksItsTargetToTakeTheKeyAnyway() {
    tester = new CommandTester("cluster-enabled yes\n");
    tester.run("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
    tester.world().advanceMs(5000);
    assertThat(tester.text("SET", "old", "data")).isEqualTo("+OK\r\n");
    tester.connect().send(migrate);
    lastLink().accept();
    assertThat(lastLink().takeText())
        .contains(TestClient.encode("RESTORE-ASKING", "old", "0").substring(4));
  }
}
