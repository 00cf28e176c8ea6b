package io.vigil.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mixes {@link Overload}s against a primary and a replica with heaps of 128 MiB. One pass runs each
 * load once, four at a time. The data must then load again, and a flush must return the heap.
 * Environment variables: {@code VIGIL_OVERLOAD_SEED}; {@code VIGIL_OVERLOAD_MINUTES} repeats passes
 * for so long, at about half a core.
 */
@Tag("slow")
class OverloadIT {
  private static final List<String> HEAP = List.of("VIGIL_HEAP=128");
  private static final int LOADS_AT_ONCE = 4;

  /** For the backlog, logs and loaded classes; less than one page of data. */
  private static final long HEAP_TOLERANCE_BYTES = 7 << 19;

  @TempDir Path folder;
  private final long seed = variable("VIGIL_OVERLOAD_SEED", 1);
  private final Duration duration = Duration.ofMinutes(variable("VIGIL_OVERLOAD_MINUTES", 0));
  private final Random random = new Random(seed);
  private final long startNanos = System.nanoTime();
  private int httpPort;

  private static long variable(String name, long otherwise) {
    return Long.parseLong(System.getenv().getOrDefault(name, Long.toString(otherwise)));
  }

  @Test
  void nothingExitsOrHangsAndReplicaAndAofStayEqual() throws Exception {
    httpPort = Ports.block(1);
    try (DataNode primary =
            DataNode.oursWith(
                HEAP,
                folder,
                "--save",
                "",
                "--busy-reply-threshold",
                "0",
                "--appendonly",
                "yes",
                "--maxmemory-policy",
                "allkeys-lru",
                "--io-threads",
                "" + (1 + (seed & 1)),
                "--vigil-http-port",
                "" + httpPort);
        DataNode replica = DataNode.oursWith(HEAP, folder, "--save", "");
        DataNode target = DataNode.oursWith(HEAP, folder, "--save", "")) {
      replica.follow(primary);
      try {
        long primaryHeap = primary.liveHeapBytes();
        long replicaHeap = replica.liveHeapBytes();
        do {
          pass(
              EnumSet.allOf(Overload.Kind.class),
              new Overload.Entry(primary.port(), primary::output),
              primary,
              replica,
              target);
        } while (elapsed().compareTo(duration) < 0);
        assertThat(Long.parseLong(primary.info("evicted_keys"))).isPositive();
        assertThat(Long.parseLong(primary.info("vigil_memory_waits"))).isPositive();
        String digest = primary.digest();
        assertThat(replica.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
        assertThat(replica.call("SAVE")).isEqualTo("OK");
        assertFlushReturnsHeap(replica, replicaHeap);
        assertRestartsWith(replica, digest);
        assertRestartsWith(primary, digest);
        new RandomDataset(random).write(primary, 100);
        assertFlushReturnsHeap(primary, primaryHeap);
        assertThat(primary.output() + replica.output() + target.output())
            .doesNotContain("OutOfMemoryError", "Exception");
      } catch (Exception | AssertionError failure) {
        throw new AssertionError(
            "seed " + seed + "\nprimary:\n" + tail(primary) + "\nreplica:\n" + tail(replica),
            failure);
      }
    }
  }

  @Test
  void theLoadsPassThroughAReplica() throws Exception {
    passThroughGroup(false);
  }

  @Test
  void theLoadsPassThroughAProxy() throws Exception {
    passThroughGroup(true);
  }

  private void passThroughGroup(boolean proxied) throws Exception {
    int port = Ports.block(5);
    httpPort = port + 4;
    String group = "127.0.0.1:%d 127.0.0.1:%d 127.0.0.1:%d".formatted(port, port + 1, port + 2);
    List<String> command = new ArrayList<>(List.of(ServerProcess.script("launch").toString()));
    command.addAll(List.of(("proxy --port " + (port + 3) + " --group " + group).split(" ")));
    try (DataNode primary = member(port, group + " --vigil-http-port " + httpPort);
        DataNode replica = member(port + 1, group + " --replica-priority 0");
        DataNode stalled = member(port + 2, group + " --replica-priority 0");
        DataNode target = DataNode.oursWith(HEAP, folder, "--save", "");
        ServerProcess proxy = ServerProcess.run(folder, List.of("VIGIL_HEAP="), command)) {
      Await.until(
          "a whole group",
          Await.PATIENCE,
          () -> primary.call("INFO").contains("vigil_voters_online:3"));
      proxy.awaitOutput("Forwarding to the primary");
      Overload.Entry entry =
          proxied
              ? new Overload.Entry(port + 3, proxy::output)
              : new Overload.Entry(replica.port(), replica::output);
      try {
        // A full sync of every replica at once would take the majority away.
        // The module types load the engine of each node, and add nothing for forwarding.
        pass(
            EnumSet.complementOf(
                EnumSet.of(
                    Overload.Kind.FULL_SYNC,
                    Overload.Kind.TIME_SERIES,
                    Overload.Kind.JSON,
                    Overload.Kind.SKETCHES)),
            entry,
            primary,
            stalled,
            target);
        replica.awaitEqualTo(primary);
        assertThat(replica.info("vigil_stream_failures")).isEqualTo("0");
        assertThat(primary.output() + replica.output() + proxy.output())
            .doesNotContain("OutOfMemoryError", "Exception");
      } catch (Exception | AssertionError failure) {
        throw new AssertionError(
            "seed %d%nprimary:%n%s%nreplica:%n%s%nproxy:%n%s"
                .formatted(seed, tail(primary), tail(replica), proxy.output()),
            failure);
      }
    }
  }

  private DataNode member(int port, String group) throws IOException {
    String options =
        "--busy-reply-threshold 0 --maxmemory-policy allkeys-lru --vigil-group-timeout 10000"
            + " --save 86400 1 --auto-aof-rewrite-percentage 0 --vigil-group ";
    // Three nodes would each spend more on compiling and snapshots than on the loads.
    List<String> environment =
        List.of(HEAP.getFirst(), "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1");
    return DataNode.oursAt(port, environment, folder, (options + group).split(" "));
  }

  /** Whatever a node accepts until it is full loads again, from each kind of file. */
  @Tag("slow")
  @Test
  void aFullNodeRestartsFromRdbAndAof() throws Exception {
    try (DataNode node =
        DataNode.oursWith(
            HEAP,
            folder,
            "--save",
            "",
            "--appendonly",
            "yes",
            "--auto-aof-rewrite-percentage",
            "0")) {
      long heap = node.liveHeapBytes();
      do {
        new RandomDataset(random).fill(node);
        String digest = node.digest();
        assertRestartsWith(node, digest);
        for (String preamble : List.of("no", "yes")) {
          node.call("CONFIG", "SET", "aof-use-rdb-preamble", preamble);
          node.call("BGREWRITEAOF");
          Await.until(
              "the rewrite ends",
              Duration.ofSeconds(120),
              () -> node.info("aof_rewrite_in_progress").equals("0"));
          assertThat(node.info("aof_last_bgrewrite_status")).isEqualTo("ok");
          assertRestartsWith(node, digest);
        }
        assertThat(node.call("DEBUG", "RELOAD")).isEqualTo("OK");
        assertThat(node.digest()).isEqualTo(digest);
        assertFlushReturnsHeap(node, heap);
      } while (elapsed().compareTo(duration) < 0);
    } catch (Exception | AssertionError failure) {
      throw new AssertionError("seed " + seed, failure);
    }
  }

  private static void assertRestartsWith(DataNode node, String digest) throws IOException {
    node.process().destroy();
    assertThat(node.startAgain().digest()).isEqualTo(digest);
  }

  private static void assertFlushReturnsHeap(DataNode node, long startBytes) throws IOException {
    assertThat(node.call("FLUSHALL")).isEqualTo("OK");
    Await.until(
        "the live heap is back at " + startBytes + " bytes",
        Duration.ofSeconds(30),
        () -> node.liveHeapBytes() < startBytes + HEAP_TOLERANCE_BYTES);
  }

  private static String tail(DataNode node) {
    List<String> lines = node.output().lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
  }

  private void pass(
      Set<Overload.Kind> wanted,
      Overload.Entry entry,
      DataNode primary,
      DataNode replica,
      DataNode target)
      throws Exception {
    List<Overload.Kind> kinds = new ArrayList<>(wanted);
    Collections.shuffle(kinds, random);
    for (int from = 0; from < kinds.size(); from += LOADS_AT_ONCE) {
      List<Overload.Kind> mix = kinds.subList(from, Math.min(kinds.size(), from + LOADS_AT_ONCE));
      List<Callable<Void>> loads = new ArrayList<>();
      for (Overload.Kind kind : mix) {
        loads.add(
            new Overload(kind, new Random(random.nextLong()), entry, primary, replica, target));
      }
      FutureTask<Void> round = new FutureTask<>(() -> Overload.together(loads));
      Thread.ofPlatform().daemon().start(round);
      probeUntilDone(primary, round);
      System.out.printf(
          "%d s %s: used %s, evicted %s keys and %s clients, %s full syncs%n",
          elapsed().toSeconds(),
          mix,
          primary.info("used_memory_human"),
          primary.info("evicted_keys"),
          primary.info("evicted_clients"),
          primary.info("sync_full"));
    }
    replica.awaitEqualTo(primary);
    Await.until(
        "the buffers are returned to the budget",
        Duration.ofSeconds(60),
        () -> bufferBytes(primary, entry.port() != primary.port()) < 2 << 20);
    if (duration.isPositive()) {
      Duration cpu =
          cpu(primary.process().toHandle())
              .plus(cpu(replica.process().toHandle()))
              .plus(cpu(ProcessHandle.current()));
      assertThat(primary.process().waitFor(cpu.multipliedBy(2).minus(elapsed()))).isFalse();
      if (random.nextInt(3) == 0 && elapsed().compareTo(duration) < 0) {
        primary.call("FLUSHALL");
      }
    }
  }

  /** A group's backlog is larger than the bound, and stays. */
  private static long bufferBytes(DataNode node, boolean inGroup) throws IOException {
    return Long.parseLong(node.info("vigil_memory_buffers"))
        - (inGroup ? Long.parseLong(node.info("mem_total_replication_buffers")) : 0);
  }

  private void probeUntilDone(DataNode primary, Future<Void> round) throws Exception {
    try (Client probe = new Client(primary.port())) {
      while (!round.isDone()) {
        assertThat(primary.call("PING")).isEqualTo("PONG");
        assertThat(probe.call("INFO")).contains("vigil_memory_budget:");
        assertThat(probe.call("PUBLISH", "__sentinel__:hello", "probe")).isEqualTo("0");
        assertThat(health()).isEqualTo(200);
        assertThat(primary.process().waitFor(200, TimeUnit.MILLISECONDS)).isFalse();
      }
    }
    round.get();
  }

  private int health() throws IOException {
    HttpURLConnection http =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + httpPort + "/health")
                .toURL()
                .openConnection(Proxy.NO_PROXY);
    http.setReadTimeout(20_000);
    try {
      return http.getResponseCode();
    } finally {
      http.disconnect();
    }
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private static Duration cpu(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }
}
