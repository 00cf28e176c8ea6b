package io.vigil.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import redis.clients.jedis.Jedis;

/** Runs small suites in a launcher of their own. */
class SuiteLayoutTest {
  private static final List<VigilServer> used = new CopyOnWriteArrayList<>();

  private static void run(int tests, Class<?>... classes) {
    used.clear();
    String parallel = "junit.jupiter.execution.parallel.";
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(Stream.of(classes).map(DiscoverySelectors::selectClass).toList())
                .configurationParameter(parallel + "enabled", "true")
                .configurationParameter(parallel + "config.strategy", "fixed")
                .configurationParameter(parallel + "config.fixed.parallelism", "4")
                .build(),
            listener);
    assertThat(listener.getSummary().getFailures()).map(each -> each.getException()).isEmpty();
    assertThat(listener.getSummary().getTestsSucceededCount()).isEqualTo(tests);
    assertThat(used).isNotEmpty().noneMatch(VigilServer::isRunning);
  }

  private static Jedis client(VigilExtension<VigilServer> vigil) {
    used.add(vigil.get());
    return new Jedis(vigil.get().host(), vigil.get().port(), 60_000);
  }

  static class Base {
    @RegisterExtension static final VigilExtension<VigilServer> vigil = VigilExtension.server();

    @Test
    void leavesDataStatisticsFilesAndAPassword() {
      try (Jedis client = client(vigil)) {
        assertThat(client.info("commandstats")).doesNotContain("incr");
        assertThat(client.slowlogGet()).noneMatch(entry -> entry.getArgs().contains("INCR"));
      }
      vigil.get().restart();
      try (Jedis client = client(vigil)) {
        client.configSet("slowlog-log-slower-than", "0");
        assertThat(client.incr("n")).isOne();
        client.save();
        client.configSet("requirepass", "secret");
        client.configRewrite();
      }
    }
  }

  static class First extends Base {}

  static class Second extends Base {}

  @Test
  void subclassesShareOneServerButNotItsState() {
    run(3, Base.class, First.class, Second.class);
    assertThat(Set.copyOf(used)).hasSize(1);
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class Early {
    @RegisterExtension
    static final VigilExtension<VigilServer> vigil = VigilExtension.server().withoutClearing();

    private final Jedis client = client(vigil);
    private final long atStart = client.incr("n");

    @RepeatedTest(2)
    void keepsWhatWasMadeAtTheStart(RepetitionInfo run) {
      assertThat(client.incr("n")).isEqualTo(atStart + run.getCurrentRepetition());
    }
  }

  static class Later {
    @Test
    void findsNoServerRunning() {
      assertThat(used).isNotEmpty().noneMatch(VigilServer::isRunning);
    }
  }

  @Test
  void aServerOfOneClassStartsEarlyAndEndsWithThatClass() {
    run(3, Early.class, Later.class);
  }

  @TempDir static Path directory;

  static class Exclusive {
    @RegisterExtension
    static final VigilExtension<VigilServer> vigil =
        VigilExtension.server(VigilServer.builder().directory(directory));

    @Test
    void counts() {
      try (Jedis client = client(vigil)) {
        assertThat(client.incr("n")).isOne();
      }
    }
  }

  static class AlsoExclusive extends Exclusive {}

  @Test
  void aDirectoryIsFreeBetweenClassesAndThePortLasts() {
    run(3, Exclusive.class, Later.class, AlsoExclusive.class);
    assertThat(used.getLast().port()).isEqualTo(used.getFirst().port());
  }

  /** The second test's callbacks run only after the first test has written. */
  @Execution(ExecutionMode.CONCURRENT)
  static class Parallel {
    static final CompletableFuture<Void> written = new CompletableFuture<>();
    static final CompletableFuture<Void> started = new CompletableFuture<>();

    @Order(1)
    @RegisterExtension
    static final BeforeEachCallback gate =
        context -> {
          if (context.getRequiredTestMethod().getName().equals("starts")) {
            written.get(1, TimeUnit.MINUTES);
          }
        };

    @RegisterExtension static final VigilExtension<VigilServer> vigil = VigilExtension.server();

    @Test
    void keepsItsKey() throws Exception {
      try (Jedis client = client(vigil)) {
        client.set("name", "vigil");
        written.complete(null);
        started.get(1, TimeUnit.MINUTES);
        assertThat(client.get("name")).isEqualTo("vigil");
      }
    }

    @Test
    void starts() {
      assertThat(started.complete(null)).isTrue();
    }
  }

  @Test
  void parallelTestsDoNotFlushEachOther() {
    run(2, Parallel.class);
  }
}
