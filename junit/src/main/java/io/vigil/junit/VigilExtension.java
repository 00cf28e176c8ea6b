package io.vigil.junit;

import io.vigil.embed.VigilCluster;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that starts a server, group or cluster for a test class.
 *
 * <pre>{@code
 * @RegisterExtension static final VigilExtension<VigilServer> vigil = VigilExtension.server();
 *
 * @Test void test() {
 *   var jedis = new Jedis(vigil.get().host(), vigil.get().port());
 * }
 * }</pre>
 *
 * <p>In a static field, one instance is shared by all tests of the class, including nested and
 * parallel ones; it is healed and cleared before each test. In an instance field, each test gets
 * its own.
 *
 * @param <T> the type of server, group or cluster
 */
public final class VigilExtension<T extends AutoCloseable>
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Duration LONGEST_HEALING = Duration.ofSeconds(60);

  private final Supplier<T> start;
  private final Consumer<T> renewal;
  private T running;

  /** Classes that are being tested, one inside of the other; 0 in a field of an instance. */
  private int depth;

  private VigilExtension(Supplier<T> start, Consumer<T> renewal) {
    this.start = start;
    this.renewal = renewal;
  }

  /** Provides a server with the defaults of {@link VigilServer#start()}. */
  public static VigilExtension<VigilServer> server() {
    return server(VigilServer.builder());
  }

  /** Provides a server configured by {@code builder}. */
  public static VigilExtension<VigilServer> server(VigilServer.Builder builder) {
    return new VigilExtension<>(builder::start, VigilExtension::renew);
  }

  /** Provides a group with the defaults of {@link VigilGroup#start()}. */
  public static VigilExtension<VigilGroup> group() {
    return group(VigilGroup.builder());
  }

  /** Provides a group configured by {@code builder}. */
  public static VigilExtension<VigilGroup> group(VigilGroup.Builder builder) {
    return new VigilExtension<>(builder::start, VigilExtension::renew);
  }

  /**
   * Provides three servers that fail over without Sentinels; see {@link
   * VigilGroup.Builder#selfManaged}.
   */
  public static VigilExtension<VigilGroup> selfManagedGroup() {
    return group(VigilGroup.builder().selfManaged());
  }

  /** Provides a cluster with the defaults of {@link VigilCluster#start()}. */
  public static VigilExtension<VigilCluster> cluster() {
    return cluster(VigilCluster.builder());
  }

  /** Provides a cluster configured by {@code builder}. */
  public static VigilExtension<VigilCluster> cluster(VigilCluster.Builder builder) {
    return new VigilExtension<>(builder::start, VigilExtension::renew);
  }

  private static void renew(VigilServer server) {
    server.resume();
    if (!server.isRunning()) {
      server.restart();
    }
    server.clear();
  }

  private static void renew(VigilGroup group) {
    group.heal(LONGEST_HEALING);
    group.clear();
  }

  private static void renew(VigilCluster cluster) {
    cluster.heal(LONGEST_HEALING);
    cluster.clear();
  }

  /** Returns the running instance. Available only while the class's tests run. */
  public synchronized T get() {
    return Objects.requireNonNull(running, "get() is available only while tests are running");
  }

  @Override
  public synchronized void beforeAll(ExtensionContext context) {
    if (depth == 0) {
      running = start.get();
    }
    depth++;
  }

  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    if (depth == 0) {
      running = start.get();
    } else {
      renewal.accept(running);
    }
  }

  @Override
  public synchronized void afterEach(ExtensionContext context) throws Exception {
    if (depth == 0) {
      close();
    }
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) throws Exception {
    depth--;
    if (depth == 0) {
      close();
    }
  }

  private void close() throws Exception {
    T closing = running;
    running = null;
    closing.close();
  }
}
