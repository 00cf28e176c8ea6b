package io.vigil.it.memory;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Servers with a heap of 256 MB and no {@code maxmemory}, whose data reach what the heap allows: on
 * a primary by its clients, on a replica by the stream and by a full synchronisation.
 */
@Tag("extended")
class SmallHeapIT {
  private static final String OUT_OF_MEMORY =
      "-OOM command not allowed when used memory > 'maxmemory'.";
  private static final List<String> SMALL = List.of("VIGIL_HEAP=256");
  private static final int VALUE_BYTES = 4_000;

  @TempDir Path folder;

  private DataNode small() throws IOException {
    return DataNode.oursWith(SMALL, folder, "--save", "");
  }

  private DataNode large() throws IOException {
    return DataNode.oursWithFullHeap(folder, "--save", "", "--rdbcompression", "no");
  }

  /** Sets keys from {@code from} on, to {@code to} or the first refusal; returns the next. */
  private static int fill(DataNode node, int from, int to) throws IOException {
    return fill(node.port(), from, to);
  }

  private static int fill(int port, int from, int to) throws IOException {
    String value = "v".repeat(VALUE_BYTES);
    int burst = 100;
    try (Client client = new Client(port)) {
      for (int next = from; next < to; next += burst) {
        for (int i = 0; i < burst; i++) {
          client.send("SET", "key:" + (next + i), (next + i) + value);
        }
        int stored = 0;
        for (int i = 0; i < burst; i++) {
          String reply = Client.text(client.receive());
          stored += reply.equals("OK") ? 1 : 0;
          assertThat(reply).isIn("OK", OUT_OF_MEMORY);
        }
        if (stored < burst) {
          return next + stored;
        }
      }
    }
    return to;
  }

  private static void delete(DataNode node, int from, int to) throws IOException {
    try (Client client = new Client(node.port())) {
      for (int i = from; i < to; i++) {
        client.send("DEL", "key:" + i);
      }
      for (int i = from; i < to; i++) {
        assertThat(client.receive()).isInstanceOf(Reply.Int.class);
      }
    }
  }

  private static void assertServes(DataNode node, int key) throws IOException {
    assertThat(node.call("GET", "key:" + key)).startsWith(key + "vvv");
    assertThat(node.call("INFO")).contains("used_memory:", "maxmemory:0\r\n");
    assertThat(node.process().isAlive()).isTrue();
    assertThat(node.output()).doesNotContain("OutOfMemoryError").doesNotContain("Exception");
  }

  @Test
  @Tag("slow")
  void aFullPrimaryRefusesWritesAndDoesAllElse() throws Exception {
    try (DataNode primary = small();
        DataNode replica = large()) {
      int count = fill(primary, 0, 1_000_000);
      assertThat(count * (long) VALUE_BYTES).isBetween(120L << 20, 256L << 20);
      assertThat(primary.call("SET", "one", "more".repeat(50_000))).isEqualTo(OUT_OF_MEMORY);
      assertThat(primary.call("APPEND", "key:0", "x".repeat(100_000))).isEqualTo(OUT_OF_MEMORY);
      assertServes(primary, count / 2);
      // A full synchronisation and a save need no more than what is left.
      replica.follow(primary);
      replica.awaitEqualTo(primary);
      assertThat(primary.call("BGSAVE")).isEqualTo("Background saving started");
      Await.until(
          "the save ends", PATIENCE, () -> primary.info("rdb_bgsave_in_progress").equals("0"));
      assertThat(primary.info("rdb_last_bgsave_status")).isEqualTo("ok");
      // Deletions make room, and go to the replica.
      delete(primary, 0, count / 4);
      for (int next = count; next < count + count / 5; next += 1000) {
        assertThat(fill(primary, next, next + 1000)).isEqualTo(next + 1000);
        // What the replica has not had yet takes room, too.
        assertThat(primary.call("WAIT", "1", "60000")).isEqualTo("1");
      }
      replica.awaitEqualTo(primary);
      assertServes(primary, count + 1);
      assertServes(replica, count + 1);
    }
  }

  @Test
  @Tag("slow")
  void aFullReplicaLivesOnAndComesBackWhenThereIsRoom() throws Exception {
    try (DataNode primary = large();
        DataNode replica = small()) {
      int most = 90_000; // 360 MB: more than the replica can hold
      fill(primary, 0, 30_000);
      replica.follow(primary);
      replica.awaitEqualTo(primary);
      // By the stream first, then by full synchronisations that end before their end.
      fill(primary, 30_000, most);
      Await.until(
          () -> "the replica says that it is full; it said:\n" + replica.output(),
          PATIENCE,
          () -> replica.info("master_link_status").equals("down"));
      assertThat(replica.process().isAlive()).isTrue();
      assertThat(replica.call("PING")).isEqualTo("PONG");
      assertThat(replica.call("INFO")).contains("role:slave");
      delete(primary, 20_000, most);
      replica.awaitLink();
      replica.awaitEqualTo(primary);
      assertServes(replica, 10_000);
    }
  }

  @Test
  @Tag("slow")
  void aSynchronisationThatTakesAllTheRoomKeepsTheReplicaAlive() throws Exception {
    try (DataNode primary = large();
        DataNode replica = small()) {
      int old = fill(replica, 500_000, 530_000); // 120 MB, to be replaced by 160
      fill(primary, 0, 40_000);
      try (OldDataWatch watch = new OldDataWatch(replica, "key:500000")) {
        replica.follow(primary);
        replica.awaitEqualTo(primary);
        watch.assertServedWhileTheNewWereChecked();
      }
      assertServes(replica, 39_999);
      assertThat(replica.call("EXISTS", "key:" + (old - 1))).isEqualTo("0");
      // As a primary of its own it refuses what it has no room for.
      assertThat(replica.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
      int full = fill(replica, 40_000, 1_000_000);
      assertThat(full).isLessThan(65_000);
      assertServes(replica, full - 1);
      // A few deletions, scattered over all pages, make room too, once records have been moved.
      delete(replica, 0, 1_000);
      Await.until(
          "there is room for half of what was deleted",
          PATIENCE,
          () -> fill(replica, full, full + 500) == full + 500);
    }
  }

  @Test
  @Tag("slow")
  void aMassDeleteGivesTheHeapBack() throws Exception {
    try (DataNode node = DataNode.oursWith(List.of("VIGIL_HEAP=1024"), folder, "--save", "")) {
      fill(node, 0, 150_000);
      long full = residentBytes(node);
      assertThat(full).isGreaterThan(600L << 20);
      delete(node, 0, 150_000);
      Await.until(
          () -> "of " + (full >> 20) + " MB resident two thirds are given back",
          Duration.ofSeconds(150),
          () -> residentBytes(node) < full / 3);
    }
  }

  @Test
  @Tag("slow")
  void aReplicaAndAProxyHaveTheLimitsOfThePrimary() throws Exception {
    int proxyPort = Ports.block(1);
    try (GroupProcesses group = new GroupProcesses(folder, 2).withoutPassword().withHeapMib(256)) {
      int replica = group.with("--vigil-group-timeout", "60000").neverElectLast();
      group.start();
      try (ServerProcess proxy = group.startProxy(proxyPort).awaitReady()) {
        proxy.awaitOutput("Forwarding to the primary");
        assertLimitsOfThePrimary(replica);
        assertLimitsOfThePrimary(proxyPort);
      }
      assertThat(Resp.text(replica, "INFO")).contains("vigil_stream_failures:0");
    }
  }

  private static void assertLimitsOfThePrimary(int port) throws IOException {
    try (Client client = new Client(port)) {
      String large = "n".repeat(40_000_000);
      assertThat(client.call("SET", "a", large)).isEqualTo("OK");
      assertThat(client.call("GET", "a").equals(large)).isTrue();
      assertThat(client.call("MGET", "a", "a", "a", "a", "a", "a")).startsWith(OUT_OF_MEMORY);
      assertThat(fill(port, 0, 1_000_000) * (long) VALUE_BYTES).isGreaterThan(120L << 20);
      assertThat(client.call("SET", "b", large)).startsWith(OUT_OF_MEMORY);
      assertThat(client.call("GET", "key:7")).startsWith("7vvv");
      assertThat(client.call("FLUSHALL")).isEqualTo("OK");
    }
  }

  /** Reads a key of the old data again and again while new data take their place. */
  private static final class OldDataWatch implements AutoCloseable {
    private static final String CHECKED =
        "The file is checked first; if it fits by itself, the old data are dropped";

    private final DataNode node;
    private final Thread thread;
    private volatile boolean ended;
    private volatile IOException failure;
    private volatile boolean servedDuringCheck;
    private volatile boolean gone;

    OldDataWatch(DataNode node, String key) {
      this.node = node;
      this.thread = new Thread(() -> watch(key), "old data");
      thread.start();
    }

    private void watch(String key) {
      try (Client client = new Client(node.port())) {
        while (!ended) {
          boolean checked = node.output().contains(CHECKED);
          String reply = client.call("EXISTS", key);
          assertThat(reply).matches(gone ? "0" : "[01]|-LOADING .*");
          gone = reply.equals("0");
          if (checked && reply.equals("1")) {
            servedDuringCheck = true;
          }
          Await.sleep(1);
        }
      } catch (IOException | AssertionError e) {
        failure = new IOException(e);
      }
    }

    void assertServedWhileTheNewWereChecked() throws IOException {
      Await.until("the old data are gone", PATIENCE, () -> gone || failure != null);
      close();
      assertThat(servedDuringCheck).isTrue();
    }

    @Override
    public void close() throws IOException {
      ended = true;
      try {
        thread.join();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      if (failure != null) {
        throw failure;
      }
    }
  }

  private static long residentBytes(DataNode node) throws IOException {
    String status = Files.readString(Path.of("/proc/" + node.pid() + "/status"));
    String line =
        status.lines().filter(each -> each.startsWith("VmRSS:")).findFirst().orElseThrow();
    return Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
  }

  private static void assertRefused(DataNode node, String... command) throws IOException {
    try (Client client = new Client(node.port())) {
      assertThat(client.call(command)).startsWith(OUT_OF_MEMORY).contains("vigil_memory_budget");
      assertThat(client.call("GET", "kept")).isEqualTo("1");
    }
  }

  private static void assertCutOff(DataNode node, String... command) throws IOException {
    try (Client client = new Client(node.port())) {
      client.send(command);
      assertThatThrownBy(client::receive).as(command[0]).isInstanceOf(IOException.class);
    }
    assertThat(node.call("GET", "kept")).isEqualTo("1");
  }

  /** A command that waits is copied: without room for that it is refused. */
  @Test
  @Tag("slow")
  void aCommandTooLargeToWaitIsRefused() throws Exception {
    try (DataNode node = small()) {
      node.call("SET", "kept", "1");
      String large = "n".repeat(130_000_000);
      assertThat(node.call("BLPOP", large, "1"))
          .startsWith(OUT_OF_MEMORY)
          .contains("vigil_memory_budget");
      assertThat(node.call("GET", "kept")).isEqualTo("1");
    }
  }

  /** One command may ask for more than there is memory: it gets an error. */
  @Test
  void aReplyBeyondTheHeapIsRefused() throws Exception {
    try (DataNode node = small()) {
      node.call("SET", "kept", "1");
      node.call("SETRANGE", "a", "999999", "x");
      String[] many = new String[301];
      Arrays.fill(many, "a");
      many[0] = "MGET";
      assertRefused(node, many);
      node.call("SADD", "set", "m".repeat(1_000_000));
      assertRefused(node, "SRANDMEMBER", "set", "-400");
      node.call("SETRANGE", "big", "130000000", "x");
      assertRefused(node, "DUMP", "big");
      node.call("DEL", "big");
      String script =
          "local r = {} for i = 1, 400 do r[i] = redis.call('GET', 'a') .. i end return r";
      assertThat(node.call("EVAL", script, "0")).contains("not enough memory");
      assertThat(node.call("CONFIG", "SET", "client-output-buffer-limit", "normal 10mb 0 0"))
          .isEqualTo("OK");
      assertCutOff(node, Arrays.copyOf(many, 30));
      assertThat(node.output()).contains("for overcoming of output buffer limits.");
    }
  }

  /** A script's call whose reply is larger than the heap. */
  private static final String READS_TOO_MUCH =
      "\nlocal keys = {} for i = 1, 300 do keys[i] = 'a' end"
          + " return redis.call('MGET', unpack(keys))";

  private static void assertFindsNoRoom(DataNode node, String script) throws IOException {
    assertThat(node.call("EVAL", script, "0")).contains("not enough memory for the reply");
    assertThat(node.call("GET", "kept")).isEqualTo("1");
  }

  private DataNode smallWithFile() throws IOException {
    DataNode node = DataNode.oursWith(SMALL, folder, "--save", "", "--appendonly", "yes");
    node.call("SETRANGE", "a", "999999", "x");
    return node;
  }

  @Test
  void aScriptThatReadsTooMuchFailsWhateverScriptsWrote() throws Exception {
    try (DataNode node = smallWithFile()) {
      assertThat(node.call("EVAL", "return redis.call('SET', 'kept', '1')", "0")).isEqualTo("OK");
      assertFindsNoRoom(node, READS_TOO_MUCH);
      assertFindsNoRoom(node, "redis.call('SET', 'own', '2')" + READS_TOO_MUCH);
      assertThat(node.call("EVAL", "return redis.call('GET', 'own')", "0")).isEqualTo("2");
    }
  }

  /** The texts of a reply are copied on their way to the client. */
  @Test
  @Tag("slow")
  void aScriptWhoseReplyFindsNoRoomIsOverAllTheSame() throws Exception {
    try (DataNode node = smallWithFile()) {
      node.call("SET", "kept", "1");
      node.call("SETRANGE", "big", "130000000", "x");
      node.call("SETRANGE", "more", "20000000", "x");
      assertCutOff(node, "EVAL", "return {ok = string.rep('x', 40000000)}", "0");
      assertThat(node.output()).contains("OutOfMemoryError");
      assertThat(node.call("SCRIPT", "KILL")).startsWith("-NOTBUSY");
      long before = Long.parseLong(node.info("aof_current_size"));
      node.call("SET", "later", "1");
      assertThat(Long.parseLong(node.info("aof_current_size"))).isGreaterThan(before);
    }
  }

  @Test
  @Tag("slow")
  void aScriptThatReadsTooMuchAfterALongTimeFailsToo() throws Exception {
    try (DataNode node = smallWithFile()) {
      String script =
          "redis.call('SET', 'kept', '1') local n = 0 for i = 1, 20000000 do n = n + i end";
      assertFindsNoRoom(node, script + READS_TOO_MUCH);
      assertThat(node.call("SCRIPT", "KILL")).startsWith("-NOTBUSY");
    }
  }
}
