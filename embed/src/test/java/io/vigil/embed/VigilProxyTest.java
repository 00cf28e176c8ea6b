package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vigil.core.service.ServedProxy;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

class VigilProxyTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static Jedis client(VigilProxy proxy) {
    return new Jedis(proxy.host(), proxy.port(), 60_000);
  }

  private static int freePort() {
    return Ports.startAtFree(1, List::getFirst);
  }

  private static VigilServer.Builder groupOfOne(int port) {
    return VigilServer.builder().port(port).set("vigil-group", "127.0.0.1:" + port);
  }

  /** Counts on two keys, which are in different shards, while {@code faults} run. */
  private static void countThrough(VigilGroup group, Runnable faults) {
    try (Jedis client = new Jedis(URI.create(group.uriWithPassword()), 60_000)) {
      CompletableFuture<Void> done = CompletableFuture.runAsync(faults);
      boolean last = false;
      for (long count = 1; !last; count++) {
        last = done.isDone();
        assertThat(client.incr("a")).isEqualTo(count);
        assertThat(client.incr("b")).isEqualTo(count);
      }
      done.join();
    }
  }

  private static VigilGroup.Builder patientGroup() {
    return VigilGroup.builder().selfManaged().set("vigil-group-client-timeout", "50000");
  }

  private static void killInTurn(VigilGroup group, List<VigilServer> servers) {
    for (VigilServer server : servers) {
      server.kill();
      group.heal(PATIENCE);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void itCanRefuseOtherProcesses() throws Exception {
    try (VigilServer node = groupOfOne(freePort()).start();
        VigilProxy proxy = VigilProxy.builder(node.address()).ownProcessOnly().start()) {
      proxy.awaitPrimaries(PATIENCE);
      String script = "exec 3<>/dev/tcp/127.0.0.1/$0; echo INCR n >&3; head -1 <&3";
      Process other = new ProcessBuilder("bash", "-c", script, "" + proxy.port()).start();
      assertThat(other.getInputStream().readAllBytes()).asString().startsWith("-DENIED");

      List<Jedis> own = Stream.generate(() -> client(proxy)).parallel().limit(50).toList();
      long count = 0;
      for (Jedis client : own) {
        assertThat(client.incr("n")).isEqualTo(++count);
        client.close();
      }
    }
  }

  @Test
  void aClientCountsExactlyWhileEachNodeIsKilled() {
    try (VigilGroup group = patientGroup().password("p@ss w/ö%rd+").start()) {
      countThrough(group, () -> killInTurn(group, group.servers()));
    }
  }

  @Test
  @Tag("extended")
  void itRoutesToShardsAndAnyServerClearsThem() {
    try (VigilGroup group = patientGroup().shards(2).start();
        Jedis client = client(group.proxy())) {
      assertThat(group.primaryOf("a")).isNotSameAs(group.primaryOf("b"));
      countThrough(group, () -> killInTurn(group, group.primaries()));
      assertThat(group.proxy().awaitPrimaries(PATIENCE)).hasSize(2);
      group.servers().getLast().clear();
      assertThat(client.dbSize()).isZero();
      client.incr("a");
      group.reset();
      assertThat(client.incr("a")).isOne();
    }
  }

  @Test
  @Tag("extended")
  void itFollowsASwitchOfSites() {
    try (VigilGroup group = patientGroup().standby(3).start()) {
      VigilServer former = group.primary();
      countThrough(
          group,
          () -> {
            try (Jedis west = new Jedis(URI.create(group.site("west").getFirst().uri()), 60_000)) {
              west.sendCommand(
                  () -> "CONSISTENCY".getBytes(StandardCharsets.US_ASCII), "SWITCH", "west");
            }
            group.awaitFailover(former, PATIENCE);
          });
      assertThat(group.activeSite()).isEqualTo("west");
      assertThatThrownBy(group::reset).hasMessageContaining("switch of sites");
    }
  }

  @Test
  void itStartsWhileTheGroupIsDownAndRecoversFromItsOwnFailure() throws Exception {
    int port = freePort();
    try (Logged logged = new Logged();
        VigilProxy proxy = VigilProxy.start("127.0.0.1:" + port)) {
      assertThatThrownBy(() -> proxy.awaitPrimaries(Duration.ZERO)).hasMessageContaining("no node");
      try (VigilServer server = groupOfOne(port).start()) {
        for (int failures = 1; failures <= 2; failures++) {
          Life life = proxy.supervisor.life();
          life.tell(
              _ -> {
                throw new AssertionError("planted");
              });
          life.awaitEnd();
          assertThat(proxy.awaitPrimaries(PATIENCE)).containsExactly(server.address());
          try (Jedis client = client(proxy)) {
            assertThat(client.incr("n")).isEqualTo(failures);
          }
        }
      }
      proxy.supervisor.stop(Life::drain); // Flushes the log.
      assertThat(logged.text())
          .contains("SEVERE Restarting the failed proxy", "INFO Forwarding to the primary");
    }
  }

  @Test
  void aBlockedLogDoesNotStallIt() {
    int port = freePort();
    Logger logger = Logger.getLogger(GuestLog.PROXY_LOGGER);
    CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    try (VigilProxy proxy =
        VigilProxy.builder("127.0.0.1:" + port).clientTimeout(PATIENCE).start()) {
      logger.setFilter(_ -> unblocked.join());
      try (var _ = groupOfOne(port).start();
          Jedis client = client(proxy)) {
        assertThat(client.incr("n")).isOne();
      } finally {
        logger.setFilter(null);
        unblocked.complete(true);
      }
    }
  }

  /** An application that moves its node's name, and passes a value larger than direct memory. */
  static final class WithoutLauncher {
    static void main() throws Exception {
      Security.setProperty("networkaddress.cache.ttl", "-1");
      Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
      Files.writeString(hosts, "::1 db1");
      InetAddress cached = InetAddress.getByName("db1");
      try (VigilServer server = groupOfOne(freePort()).start();
          VigilProxy proxy = VigilProxy.start("db1:" + server.port())) {
        Files.writeString(hosts, "127.0.0.1 db1");
        proxy.awaitPrimaries(PATIENCE);
        try (Jedis client = client(proxy)) {
          client.set("large", "x".repeat(12 << 20));
          assertThat(client.get("large").length()).isEqualTo(12 << 20);
        }
      }
      assertThat(InetAddress.getByName("db1")).isEqualTo(cached);
    }
  }

  @Test
  @Tag("extended")
  void itNeedsNoFlagsForNamesOrDirectMemory(@TempDir Path folder) throws Exception {
    run(
        "-Xmx1g",
        "-XX:MaxDirectMemorySize=8m",
        "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
        WithoutLauncher.class.getName());
  }

  /** Returns the output of a JVM, which must succeed. */
  private static String run(String... arguments) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-cp",
            System.getProperty("java.class.path"));
    builder.command().addAll(List.of(arguments));
    Process application = builder.redirectErrorStream(true).start();
    String output = new String(application.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(application.waitFor()).as(output).isZero();
    return output;
  }

  /** An application that fills its heap for a while. */
  static final class FullHeap {
    private static Object[] filler;

    static void main(String[] nodes) throws Exception {
      try (VigilProxy proxy = VigilProxy.start(nodes)) {
        proxy.awaitPrimaries(PATIENCE);
        Waiting.pause(0); // Linked while there is memory.
        for (int round = 0; round < 20; round++) {
          fill();
        }
        filler = null;
        proxy.awaitPrimaries(PATIENCE);
        try (Jedis client = client(proxy)) {
          System.out.println("count " + client.incr("n"));
        }
      }
    }

    private static void fill() {
      for (int size = 1 << 16; size > 0; ) {
        try {
          Object[] next = new Object[size];
          next[0] = filler;
          filler = next;
        } catch (OutOfMemoryError full) {
          size /= 256;
        }
      }
      Waiting.pause(100);
    }
  }

  @Test
  @Tag("extended")
  void itRecoversAfterTheApplicationHasFilledTheHeap() throws Exception {
    try (VigilServer server = groupOfOne(freePort()).start()) {
      assertThat(run("-Xmx24m", FullHeap.class.getName(), server.address()))
          .contains("Restarting the failed proxy", "OutOfMemoryError", "count 1");
    }
  }

  @Test
  void aValueLargerThanItsMemoryPassesWithinTheLimit() {
    int limit = 16 << 20;
    try (VigilServer server = groupOfOne(freePort()).start();
        VigilProxy proxy = VigilProxy.builder(server.address()).maxMemoryBytes(limit).start()) {
      proxy.awaitPrimaries(PATIENCE);
      try (Jedis client = client(proxy)) {
        client.set("large", "x".repeat(limit + 1));
        assertThat(client.get("large").length()).isEqualTo(limit + 1);
      }
      long budget =
          Waiting.answer(
              proxy
                  .supervisor
                  .life()
                  .ask(
                      served ->
                          ((ServedProxy) served).proxy().sessions().budget().capacityBytes()));
      assertThat(budget).isLessThanOrEqualTo(limit);
    }
  }

  @Test
  @Tag("extended")
  void tlsComesFromFilesOrFromAContextThatChecksNames(@TempDir Path folder) throws Exception {
    Path certificate = GuestTest.makeCertificate(folder);
    SSLContext context = GuestTest.trusting(certificate);
    int port = freePort();
    String node = "127.0.0.1:" + port;
    try (var _ =
            VigilServer.builder()
                .set("vigil-group", node)
                .set("tls-port", "" + port)
                .set("tls-cert-file", certificate.toString())
                .set("tls-key-file", folder.resolve("key").toString())
                .set("tls-ca-cert-file", certificate.toString())
                .set("tls-auth-clients", "no")
                .start();
        VigilProxy byFile =
            VigilProxy.builder(node)
                .set("tls-ca-cert-file", certificate.toString())
                .set("tls-expected-peer-name", "localhost")
                .start();
        VigilProxy unnamed =
            VigilProxy.builder(node).set("tls-ca-cert-file", certificate.toString()).start();
        VigilProxy byContext = VigilProxy.builder("localhost:" + port).tls(context).start();
        VigilProxy wrongName = VigilProxy.builder(node).tls(context).start()) {
      for (VigilProxy proxy : List.of(byFile, byContext)) {
        proxy.awaitPrimaries(PATIENCE);
        try (Jedis client = client(proxy)) {
          assertThat(client.set("name", "vigil")).isEqualTo("OK");
        }
      }
      assertThatThrownBy(() -> wrongName.awaitPrimaries(Duration.ofSeconds(1)))
          .isInstanceOf(VigilException.class);
      awaitProblem(unnamed, "the certificate is for localhost, not for 127.0.0.1");
    }
  }

  /** On a busy machine, the first attempts may time out before they find the cause. */
  private static void awaitProblem(VigilProxy proxy, String cause) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    Throwable problem;
    do {
      problem = catchThrowable(() -> proxy.awaitPrimaries(Duration.ofMillis(200)));
    } while (problem != null && !problem.getMessage().contains(cause) && System.nanoTime() < end);
    assertThat(problem).hasMessageContaining(cause);
  }

  @Test
  void mistakesAreNamed() {
    String node = "127.0.0.1:1";
    assertThatThrownBy(VigilProxy::start).hasMessageContaining("addresses");
    assertThatThrownBy(() -> VigilProxy.start("localhost:x")).hasMessageContaining("localhost:x");
    assertThatThrownBy(() -> VigilProxy.builder(node).set("requirepass", "x"))
        .hasMessageContaining("requirepass");
    assertThatThrownBy(() -> VigilProxy.builder(node).set("tls-cert-file", "x").start())
        .hasMessageContaining("tls-ca-cert-file");
    try (VigilProxy first = VigilProxy.start(node)) {
      assertThatThrownBy(() -> VigilProxy.builder(node).port(first.port()).start())
          .hasMessageContaining("Failed listening");
    }
  }
}
