package io.vigil.it.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.SampleData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** An application that writes to whichever of a source's nodes accepts it, until it is closed. */
final class ImportLoad implements AutoCloseable {
  /** One in each third of the slots. */
  static final List<String> TAGS = List.of("{b}", "{c}", "{a}");

  /** # is the round, and % an earlier one. A TTL is renewed long before the target hears of it. */
  private static final String ROUND =
      """
      INCR @counter
      RPUSH @list # #
      LPOP @list
      XGROUP CREATE @stream group 0 MKSTREAM
      XADD @stream MAXLEN ~ 20 LIMIT 500 * round #
      XREADGROUP GROUP group consumer COUNT 1 STREAMS @stream >
      SADD @set a# b#
      SPOP @set
      ZINCRBY @zset 0.5 member
      SET @renewed# # PX 300
      PEXPIREAT @renewed% 4000000000000
      SET @brief# # PX 20
      EVAL redis.call('INCR',KEYS[1]);redis.call('INCR',KEYS[1]) 1 @scripted
      """;

  /** The last reply to INCR, by key. */
  final Map<String, String> acknowledged = new ConcurrentHashMap<>();

  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  ImportLoad(List<DataNode> nodes) {
    for (String tag : TAGS) {
      threads.add(Thread.startVirtualThread(() -> write(nodes, tag)));
    }
    Await.until("the first writes", Await.PATIENCE, () -> acknowledged.size() == TAGS.size());
  }

  private void write(List<DataNode> nodes, String tag) {
    for (int round = 0, node = 0; !closed; round++) {
      List<String> commands =
          ROUND
              .replace("@", tag)
              .replace("#", "" + round)
              .replace("%", "" + (round - 3))
              .lines()
              .toList();
      try (Client client = new Client(nodes.get(node % nodes.size()).port())) {
        for (String command : commands) {
          client.send(command.split(" "));
        }
        if (client.receive() instanceof Reply.Int count) {
          acknowledged.put(tag + "counter", count.asText());
        } else {
          node++;
        }
        for (int i = 1; i < commands.size(); i++) {
          client.receive();
        }
      } catch (IOException killed) {
        node++;
      }
      Await.sleep(50);
    }
  }

  /** Compares by reads of its own, once the short TTLs have ended on both sides. */
  static void assertSameData(List<DataNode> primaries, int target) throws IOException {
    Await.sleep(301);
    Map<String, String> expected = new TreeMap<>();
    for (DataNode primary : primaries) {
      expected.putAll(SampleData.read(primary.port()));
    }
    assertThat(SampleData.read(target)).isNotEmpty().containsExactlyInAnyOrderEntriesOf(expected);
  }

  void stop() {
    closed = true;
    Await.until(
        "the writers' end", Await.PATIENCE, () -> threads.stream().noneMatch(Thread::isAlive));
  }

  @Override
  public void close() {
    stop();
  }
}
