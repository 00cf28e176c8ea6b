package io.vigil.core.node;

import static io.vigil.core.node.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A monitored node at {@code maxclients}. */
class SentinelReserveTest {
  private static final String FULL = "-ERR max number of clients reached\r\n";
  private static final String NAME = encode("CLIENT", "SETNAME", "sentinel-0123abcd-cmd");
  private static final String SENTINEL = encode("AUTH", "sentinel", "secret");
  private static final String APP = encode("AUTH", "app", "secret");

  private final CommandTester tester = new CommandTester();

  @BeforeEach
  void fill() {
    tester.run("ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all", "-@dangerous");
    tester.run("ACL", "SETUSER", "sentinel", "on", ">secret", "+slaveof", "+client", "+script");
    tester.run("CONFIG", "SET", "requirepass", "admin", "maxclients", "1");
    tester.client().sendRaw(NAME);
    tester.client().takeText();
  }

  private TestClient connect(String firstPacket) {
    TestClient client = tester.connect();
    client.sendRaw(firstPacket);
    return client;
  }

  @Test
  void aSentinelReconnectsAndKillsScripts() {
    TestClient link = connect(SENTINEL + NAME);
    assertThat(link.takeText()).isEqualTo("+OK\r\n+OK\r\n");
    assertThat(link.raw("CLIENT", "GETNAME")).contains("sentinel-0123abcd-cmd");
    assertThat(connect(SENTINEL + encode("SCRIPT", "KILL")).takeText()).contains("NOTBUSY");
  }

  @Test
  void everyOtherClientGetsTheUsualError() {
    TestClient talking = connect(APP + encode("PING"));
    TestClient silent = tester.connect();
    tester.world().advanceMs(1_000);
    silent.pump();

    for (TestClient client : List.of(talking, silent)) {
      assertThat(client.takeText()).isEqualTo(FULL);
      assertThat(client.isClosed()).isTrue();
    }
    assertThat(tester.text("INFO", "stats")).contains("rejected_connections:2");
  }

  @Test
  void anApplicationWhosePacketLooksLikeAGreetingRunsNothing() {
    TestClient client = connect(APP + encode("SET", "signal", "KILL"));
    client.sendRaw(encode("SET", "later", "1"));

    assertThat(client.takeText()).isEqualTo("+OK\r\n" + FULL);
    assertThat(client.isClosed()).isTrue();
    assertThat(connect(NAME).takeText()).isEqualTo(FULL);
    assertThat(tester.client().raw("DBSIZE")).isEqualTo(":0\r\n");
  }

  @Test
  void anApplicationCannotUseUpTheReserve() {
    for (int i = 0; i < 40; i++) {
      assertThat(connect(APP + NAME).isClosed()).isTrue();
      assertThat(connect(NAME).isClosed()).isTrue();
      tester.connect();
    }
    assertThat(connect(SENTINEL + NAME).takeText()).isEqualTo("+OK\r\n+OK\r\n");
  }

  @Test
  void theReserveIsBoundedAndIsReturned() {
    List<TestClient> links = Stream.generate(() -> connect(SENTINEL + NAME)).limit(16).toList();
    assertThat(links).noneMatch(TestClient::isClosed);
    assertThat(tester.connect().takeText()).isEqualTo(FULL);

    links.getFirst().hangUp();
    assertThat(connect(SENTINEL + NAME).isClosed()).isFalse();
  }
}
