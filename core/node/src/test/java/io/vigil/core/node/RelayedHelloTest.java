package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Refused;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Statement;
import io.vigil.core.sentinel.net.HelloMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A Sentinel watches two scripted nodes, on which an application may be able to publish hellos. */
class RelayedHelloTest {
  private static final String PRIMARY = "10.0.0.1:6379";
  private static final String REPLICA = "10.0.0.2:6379";
  private static final String STOCK = "";
  private static final String VIGIL = "vigil_version:0.9.0\r\n";
  private static final String HELLO =
      "10.0.1.2,26379," + "a".repeat(40) + ",7,mymaster,10.0.0.2,6379,7";

  private final ManualEnv world = new ManualEnv();
  private final Map<String, String> infos = new HashMap<>();
  private final Map<String, TestClient> subscriptions = new HashMap<>();
  private SentinelNode node;
  private int accepted;

  private void start(String primaryVersion, String replicaInfo) throws Refused {
    infos.put(PRIMARY, primaryVersion + "role:master\r\nslave0:ip=10.0.0.2,port=6379\r\n");
    infos.put(REPLICA, replicaInfo);
    ConfigRegistry registry = new ConfigRegistry(new Settings(world));
    node = new SentinelNode(world.env(new MemoryDisk()), registry, "sentinel.conf", List.of());
    List<String> words = List.of("monitor", "mymaster", "10.0.0.1", "6379", "2");
    node.configure(List.of(new Statement(1, words)));
    node.start();
    connect().raw("SENTINEL", "DEBUG", "INFO-PERIOD", "100");
    passMs(1000);
  }

  private static String following(String version) {
    return version + "role:slave\r\nmaster_host:10.0.0.1\r\nmaster_port:6379\r\n";
  }

  private TestClient connect() {
    TestClient client = new TestClient(world, "127.0.0.1:40000");
    client.connect(node.sessions().accept(client));
    return client;
  }

  private void passMs(int ms) {
    for (int passed = 0; passed < ms; passed += 100) {
      world.advanceMs(100);
      while (accepted < world.outgoing().size()) {
        world.outgoing().get(accepted++).accept();
      }
      for (TestClient link : List.copyOf(world.outgoing())) {
        StringBuilder replies = new StringBuilder();
        for (Reply request = link.next(); request != null; request = link.next()) {
          replies.append(reply(link, ((Reply.Array) request).elements().getFirst().asText()));
        }
        link.sendRaw(replies.toString());
      }
    }
  }

  private String reply(TestClient link, String command) {
    return switch (command) {
      case "PING" -> "+PONG\r\n";
      case "INFO" -> bulk(infos.get(link.remoteAddress()));
      case "SUBSCRIBE" -> {
        subscriptions.put(link.remoteAddress(), link);
        yield "*3\r\n" + bulk("subscribe") + bulk(HelloMessage.CHANNEL) + ":1\r\n";
      }
      default -> "+OK\r\n";
    };
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private String primaryAfterHelloThrough(String address) {
    subscriptions
        .get(address)
        .sendRaw("*3\r\n" + bulk("message") + bulk(HelloMessage.CHANNEL) + bulk(HELLO));
    return node.sentinel().primaryAddress("mymaster");
  }

  @Test
  void anUnguardedPrimaryOrItsReplicaCannotRelayASwitch() throws Refused {
    start(STOCK, following(VIGIL));
    assertThat(primaryAfterHelloThrough(PRIMARY)).isEqualTo(PRIMARY);
    assertThat(primaryAfterHelloThrough(REPLICA)).isEqualTo(PRIMARY);
    assertThat(connect().raw("SENTINEL", "MASTER", "mymaster"))
        .contains(bulk("config-epoch") + bulk("0"), bulk("num-other-sentinels") + bulk("1"));
  }

  @Test
  void aGuardedNodeCan() throws Refused {
    start(VIGIL, following(STOCK));
    assertThat(primaryAfterHelloThrough(REPLICA)).isEqualTo(PRIMARY);
    assertThat(primaryAfterHelloThrough(PRIMARY)).isEqualTo(REPLICA);
  }

  @Test
  void aDirectHelloCountsAtOnce() throws Refused {
    start(STOCK, following(STOCK));
    connect().raw("PUBLISH", HelloMessage.CHANNEL, HELLO);
    assertThat(node.sentinel().primaryAddress("mymaster")).isEqualTo(REPLICA);
  }

  @Test
  void aPromotionConfirmsARelayedHello() throws Refused {
    start(STOCK, following(STOCK));
    infos.put(REPLICA, "role:master\r\n");
    passMs(500);
    assertThat(primaryAfterHelloThrough(PRIMARY)).isEqualTo(REPLICA);
  }

  @Test
  void aFormerPrimaryThatReturnsDoesNot() throws Refused {
    start(STOCK, "role:master\r\n");
    assertThat(primaryAfterHelloThrough(PRIMARY)).isEqualTo(PRIMARY);
  }
}
