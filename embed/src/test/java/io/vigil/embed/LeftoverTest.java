package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** What is there of a node after its end: nothing. */
class LeftoverTest {
  private static final int STARTS = 50;
  private static final long MIB = 1L << 20;

  @Test
  void manyStartsLeaveNoThreadFileOrMemory() throws Exception {
    use(5);
    long heapBefore = usedHeapBytes();
    long filesBefore = openFiles();
    use(STARTS);
    assertThat(threads()).isEmpty();
    assertThat(openFiles()).isLessThanOrEqualTo(filesBefore);
    assertThat(usedHeapBytes() - heapBefore).isLessThan(4 * MIB);
  }

  private static void use(int times) {
    for (int i = 0; i < times; i++) {
      String loops = Integer.toString(1 + i % 3);
      VigilServer server =
          VigilServer.builder().set("appendonly", "yes").set("io-threads", loops).start();
      try (Jedis client = new Jedis(server.host(), server.port(), 60_000)) {
        client.set("name", "vigil");
        client.eval("return redis.call('get', 'name')");
        client.bgsave();
        if (i % 2 == 0) {
          server.kill();
        }
      } finally {
        server.close();
      }
    }
  }

  @Test
  void aFailedStartLeavesNothing() throws Exception {
    long filesBefore = openFiles();
    assertThatThrownBy(() -> VigilServer.builder().set("port-of-call", "1").start())
        .isInstanceOf(VigilException.class);
    assertThatThrownBy(() -> VigilServer.builder().set("aclfile", "/no/such/file").start())
        .isInstanceOf(VigilException.class);
    assertThat(threads()).isEmpty();
    assertThat(openFiles()).isLessThanOrEqualTo(filesBefore);
  }

  @Test
  void aGroupLeavesNothing() throws Exception {
    VigilGroup.builder().sentinels(1).replicas(1).start().close();
    long filesBefore = openFiles();
    VigilGroup.builder().sentinels(1).replicas(1).start().close();
    assertThat(threads()).isEmpty();
    assertThat(openFiles()).isLessThanOrEqualTo(filesBefore);
  }

  @Test
  void proxiesLeaveNothing() throws Exception {
    VigilProxy.start("127.0.0.1:1").close();
    long heapBefore = usedHeapBytes();
    long filesBefore = openFiles();
    List<VigilProxy> closed = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      try (VigilProxy proxy = VigilProxy.start("127.0.0.1:1")) {
        new Socket(proxy.host(), proxy.port()).close();
        closed.add(proxy);
      }
    }
    assertThat(usedHeapBytes() - heapBefore).isLessThan(4 * MIB);
    closed.forEach(VigilProxy::close);
    try (VigilGroup group = VigilGroup.selfManaged()) {
      group.proxy();
    }
    assertThat(threads()).isEmpty();
    assertThat(openFiles()).isLessThanOrEqualTo(filesBefore);
  }

  private static List<Thread> threads() throws InterruptedException {
    List<Thread> ours =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().startsWith("vigil"))
            .toList();
    for (Thread thread : ours) {
      thread.join(30_000); // It may be on its last instructions.
    }
    return ours.stream().filter(Thread::isAlive).toList();
  }

  private static long openFiles() throws Exception {
    try (var files = Files.list(Path.of("/dev/fd"))) {
      return files.count();
    }
  }

  private static long usedHeapBytes() {
    Runtime runtime = Runtime.getRuntime();
    System.gc(); // What has a cleaner goes only with a later collection.
    // The serial collector leaves megabytes of garbage in place, except in every fourth collection.
    long used = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      used = Math.min(used, runtime.totalMemory() - runtime.freeMemory());
    }
    return used;
  }
}
