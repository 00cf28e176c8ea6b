package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Refused;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A Sentinel, its primary, and a node that was the primary before, came back and still calls itself
 * one. Both answer within a fifth of a second.
 */
class SentinelWatchTest {
  private static final String PRIMARY = "10.0.0.1:6379";
  private static final int STEP_MS = 100;

  private final ManualEnv world = new ManualEnv();

  /** Monotonic time of each order to follow the primary. */
  private final List<Long> ordersMs = new ArrayList<>();

  private int accepted;
  private String primaryFields = "";

  private SentinelNode sentinel() throws Refused {
    ConfigRegistry registry = new ConfigRegistry(new Settings(world));
    SentinelNode node =
        new SentinelNode(world.env(new MemoryDisk()), registry, "sentinel.conf", List.of());
    List<String> words = List.of("monitor", "mymaster", "10.0.0.1", "6379", "2");
    node.configure(List.of(new Statement(1, words)));
    node.start();
    return node;
  }

  private TestClient connect(SentinelNode node) {
    TestClient client = new TestClient(world, "127.0.0.1:40000");
    client.connect(node.sessions().accept(client));
    return client;
  }

  /** Lets time pass while both nodes answer, the one astray always the same. */
  private void passMs(int ms) {
    for (int step = 0; step < ms / STEP_MS; step++) {
      world.advanceMs(STEP_MS);
      while (accepted < world.outgoing().size()) {
        world.outgoing().get(accepted++).accept();
      }
      List.copyOf(world.outgoing()).forEach(this::answerAll);
    }
  }

  /** Answers what was asked by now; what that leads to is for the next step. */
  private void answerAll(TestClient link) {
    StringBuilder answers = new StringBuilder();
    for (Reply request = link.next(); request != null; request = link.next()) {
      answers.append(answer(link.remoteAddress(), ((Reply.Array) request).elements()));
    }
    link.sendRaw(answers.toString());
  }

  private String answer(String address, List<Reply> words) {
    return switch (words.getFirst().asText()) {
      case "PING" -> "+PONG\r\n";
      case "PUBLISH" -> ":1\r\n";
      case "SUBSCRIBE" -> "*3\r\n$9\r\nsubscribe\r\n$18\r\n__sentinel__:hello\r\n:1\r\n";
      case "INFO" -> info(address);
      case "SLAVEOF" -> {
        ordersMs.add(world.monotonicMs());
        yield "+QUEUED\r\n";
      }
      default -> "+OK\r\n";
    };
  }

  private String info(String address) {
    String text = "role:master\r\n";
    if (address.equals(PRIMARY)) {
      text += "slave0:ip=10.0.0.2,port=6379,state=online,offset=0,lag=0\r\n" + primaryFields;
    }
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  @Test
  void anOrderHasTimeToBeCarriedOutBeforeItIsRepeated() throws Refused {
    TestClient client = connect(sentinel());
    assertThat(client.raw("SENTINEL", "DEBUG", "INFO-PERIOD", "100")).isEqualTo("+OK\r\n");
    passMs(30_000);
    assertThat(ordersMs).hasSizeBetween(3, 4);
    for (int i = 1; i < ordersMs.size(); i++) {
      assertThat(ordersMs.get(i) - ordersMs.get(i - 1)).isGreaterThan(8000);
    }
  }

  /** The last answer may be older than the new limit, since nobody asked in its rhythm. */
  @Test
  void aShorterLimitCountsFromTheNextQuestion() throws Refused {
    SentinelNode sentinel = sentinel();
    TestClient administrator = connect(sentinel);
    TestClient listener = connect(sentinel);
    passMs(1000);
    listener.raw("PSUBSCRIBE", "*down");
    for (int round = 0; round < 11; round++) {
      limit(administrator, 30_000);
      passMs(3000 + round * STEP_MS);
      limit(administrator, 500);
      passMs(1000);
    }
    assertThat(listener.takeText()).isEmpty();
  }

  private static void limit(TestClient client, int ms) {
    client.send("SENTINEL", "SET", "mymaster", "down-after-milliseconds", Integer.toString(ms));
  }

  @Test
  void aPrimaryThatRepliesButIsBehindItsVotersIsDown() throws Refused {
    TestClient client = connect(sentinel());
    passMs(1_000);
    assertThat(client.raw("SENTINEL", "MASTER", "mymaster")).doesNotContain("s_down");
    primaryFields = "vigil_consensus_state:behind\r\n";
    passMs(11_000);
    assertThat(client.raw("SENTINEL", "MASTER", "mymaster")).contains("s_down");
  }
}
