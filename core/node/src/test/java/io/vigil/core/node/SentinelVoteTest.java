package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Refused;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Statement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a Sentinel says of its vote, and what of it is on disk by then. */
class SentinelVoteTest {
  private static final String FIRST = "a".repeat(40);
  private static final String SECOND = "b".repeat(40);
  private static final String NO_VOTE = "*3\r\n:0\r\n$1\r\n*\r\n:0\r\n";

  private final ManualEnv world = new ManualEnv();
  private final MemoryDisk disk = new MemoryDisk();
  private TestClient client;

  @BeforeEach
  void start() throws Refused {
    List<String> lines = List.of("sentinel monitor mymaster 10.0.0.1 6379 2");
    client = life(lines);
  }

  private TestClient life(List<String> lines) throws Refused {
    ConfigRegistry registry = new ConfigRegistry(new Settings(world));
    SentinelNode node = new SentinelNode(world.env(disk), registry, "sentinel.conf", lines);
    List<Statement> statements = new ArrayList<>();
    for (String line : lines) {
      List<String> words = Arrays.asList(line.split(" "));
      if (words.getFirst().equals("sentinel")) {
        statements.add(new Statement(1, words.subList(1, words.size())));
      }
    }
    node.configure(statements);
    node.start();
    TestClient peer = new TestClient(world, "127.0.0.1:40000");
    peer.connect(node.sessions().accept(peer));
    return peer;
  }

  @Test
  void aNameWithALineBreakIsRefused() {
    for (String name : List.of("a\nb", "a\rb")) {
      assertThat(client.raw("SENTINEL", "MONITOR", name, "10.0.0.2", "6379", "2"))
          .isEqualTo("-ERR Master name must not contain a line break\r\n");
    }
  }

  private String ask(long epoch, String candidate) {
    return client.raw(
        "SENTINEL", "IS-MASTER-DOWN-BY-ADDR", "10.0.0.1", "6379", Long.toString(epoch), candidate);
  }

  private static String vote(String candidate, long epoch) {
    return "*3\r\n:0\r\n$40\r\n" + candidate + "\r\n:" + epoch + "\r\n";
  }

  private String saved() {
    return new String(disk.bytes("sentinel.conf"), StandardCharsets.ISO_8859_1);
  }

  @Test
  void aVoteIsOnDiskWhenItIsTold() {
    assertThat(ask(1, FIRST)).isEqualTo(vote(FIRST, 1));
    assertThat(saved()).contains("sentinel leader-epoch mymaster 1\n");
    assertThat(ask(1, SECOND)).isEqualTo(vote(FIRST, 1));
    assertThat(ask(2, SECOND)).isEqualTo(vote(SECOND, 2));
  }

  @Test
  void aVoteThatCannotBeSavedIsNoneAndTheConnectionGoesOn() {
    disk.failWrites(new IOException("No space left on device"));
    assertThat(ask(1, FIRST)).isEqualTo(NO_VOTE);
    assertThat(client.raw("PING")).isEqualTo("+PONG\r\n");
    disk.failWrites(null);
    // It was decided, so no other may have it; now it is saved and told.
    assertThat(ask(1, SECOND)).isEqualTo(vote(FIRST, 1));
    assertThat(saved()).contains("sentinel leader-epoch mymaster 1\n");
  }

  @Test
  void theEpochsOfOtherGroupsOutdateNoRequest() throws Refused {
    client = life(List.of("sentinel monitor mymaster 10.0.0.1 6379 2", "sentinel current-epoch 9"));
    assertThat(ask(3, FIRST)).isEqualTo(vote(FIRST, 3));
  }

  @Test
  void aRequestOlderThanTheConfigurationIsRefused() throws Refused {
    client =
        life(
            List.of(
                "sentinel monitor mymaster 10.0.0.1 6379 2", "sentinel config-epoch mymaster 5"));
    assertThat(ask(5, FIRST)).isEqualTo(NO_VOTE);
  }

  @Test
  void theNextLifeGivesNoSecondVoteInAnEpoch() throws Refused {
    ask(1, FIRST);
    client = life(List.of(saved().split("\n")));
    assertThat(ask(1, SECOND)).isEqualTo("*3\r\n:0\r\n$1\r\n*\r\n:1\r\n");
    assertThat(ask(2, SECOND)).isEqualTo(vote(SECOND, 2));
  }
}
