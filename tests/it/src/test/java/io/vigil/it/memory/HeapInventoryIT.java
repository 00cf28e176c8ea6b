package io.vigil.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Client;
import io.vigil.it.DataNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads that grow something other than the data pages, against a heap of 128 MiB. */
@Tag("slow")
class HeapInventoryIT {
  private static final int BATCH = 100;

  @TempDir Path folder;

  private DataNode start() throws IOException {
    return DataNode.oursWith(List.of("VIGIL_HEAP=128"), folder, "--save", "");
  }

  /** Repeats commands, with # a counter and @ a long text; returns the first error, or null. */
  private static String flood(DataNode node, String commands, int times) throws IOException {
    List<String> each = List.of(commands.replace("@", "x".repeat(9_000)).split("; "));
    try (Client client = new Client(node.port())) {
      for (int done = 0; done < times; done += BATCH) {
        for (int i = done; i < done + BATCH; i++) {
          for (String command : each) {
            client.send(command.replace("#", Integer.toString(i)).split(" "));
          }
        }
        for (int i = 0; i < BATCH * each.size(); i++) {
          String reply = Client.text(client.receive());
          if (reply.startsWith("-")) {
            return reply;
          }
        }
      }
    }
    return null;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "XGROUP CREATE s # $", "XGROUP CREATE # g $ MKSTREAM", "XREADGROUP GROUP g # STREAMS s 0",
            "XREADGROUP GROUP g #@ STREAMS s 0",
        "XADD # IDMP p 1 * a b", "HSET # a @ b 1; HDEL # a", "ZADD # 1 @ 2 b; ZREM # @",
            "ACL SETUSER # ~@"
      })
  void objectsAreRefusedAtTheLimit(String commands) throws IOException {
    try (DataNode node = start()) {
      node.call("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");

      assertThat(flood(node, commands, 1_000_000)).containsAnyOf("OOM", "vigil_memory_budget");

      assertThat(node.call("FLUSHALL")).isEqualTo("OK");
      assertThat(node.call("SETRANGE", "room", "50000000", "x")).contains("50000001");
    }
  }

  @Test
  void objectsAreEvictedWithTheirKeys() throws IOException {
    try (DataNode node = start()) {
      node.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
      assertThat(flood(node, "SET k# @", 12_000)).isNull();
      assertThat(flood(node, "XGROUP CREATE # g $ MKSTREAM", 250_000)).isNull();
    }
  }

  @Test
  void theSlowLogIsBoundedInBytes() throws IOException {
    try (DataNode node = start()) {
      node.call("CONFIG", "SET", "slowlog-log-slower-than", "0", "slowlog-max-len", "100000000");
      assertThat(flood(node, "EXISTS" + (" " + "x".repeat(128)).repeat(30), 40_000)).isNull();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SADD s #@, SPOP s 8000, SCARD s",
    "SADD s #@, SPOP s 99999, SCARD s",
    "ZADD s # #@, ZPOPMIN s 8000, ZCARD s"
  })
  void aPopWhoseReplyDoesNotFitRemovesNothing(String fill, String pop, String count)
      throws IOException {
    try (DataNode node = start()) {
      assertThat(flood(node, fill, 10_000)).isNull();

      assertThat(node.call(pop.split(" "))).contains("vigil_memory_budget");

      assertThat(node.call(count.split(" "))).contains("10000");
    }
  }

  @Test
  void aStringOfMostOfTheHeapLoadsAgain() throws IOException {
    try (DataNode node = start()) {
      node.call("SETRANGE", "big", "80000000", "end");
      node.call("PEXPIREAT", "big", "99999999999999");
      try (DataNode replica = start()) {
        replica.follow(node);

        assertThat(replica.call("GETRANGE", "big", "80000000", "-1")).isEqualTo("end");
        assertThat(replica.call("PEXPIRETIME", "big")).contains("99999999999999");
      }
    }
  }

  @Test
  void aTransactionThatWouldOutgrowTheHeapIsRefusedWhole() throws IOException {
    try (DataNode node = start();
        Client client = new Client(node.port())) {
      node.call("SETRANGE", "big", "60000000", "x");
      for (String command :
          List.of(
              "SETRANGE k 90000000 x",
              "SETBIT k 720000000 1",
              "BITFIELD k SET u8 #90000000 1",
              "COPY big k",
              "BITOP NOT k big")) {
        for (String queued : List.of("MULTI", "SET first 1", command)) {
          client.send(queued.split(" "));
          client.receive();
        }
        client.send("EXEC");

        assertThat(Client.text(client.receive()))
            .as(command)
            .startsWith("-EXECABORT")
            .contains("OOM");
        assertThat(node.call("DBSIZE")).endsWith("1");
      }
    }
  }
}
