package io.vigil.junit;

import io.vigil.embed.VigilCluster;
import io.vigil.embed.VigilException;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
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
 * <p>In a static field, one instance is shared by all tests of the class and of its subclasses,
 * including nested and parallel ones. It is healed and cleared before each test, unless another
 * test is running. In an instance field, each test gets its own.
 *
 * <p>A shared instance is reset between two classes. If that fails, as after a switch of sites, new
 * nodes start on other ports. A server with a fixed port or a directory restarts instead.
 *
 * @param <T> the type of server, group or cluster
 */
public final class VigilExtension<T extends AutoCloseable>
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Duration LONGEST_HEALING = Duration.ofSeconds(60);

  /**
   * The operations of one type of deployment.
   *
   * @param start gets the instance whose address should be reused, or null
   * @param exclusive whether it holds a port or directory that another class may need
   */
  private record Kind<T>(
      UnaryOperator<T> start,
      BooleanSupplier exclusive,
      Consumer<T> heal,
      Consumer<T> clear,
      Consumer<T> reset) {}

  private final Kind<T> kind;
  private final Class<?> owner = SuiteScope.initializingClass();

  // Sets, because JUnit calls "after" even if another extension's failure has prevented "before".
  private final Set<ExtensionContext> classes = new HashSet<>();
  private final Set<ExtensionContext> tests = new HashSet<>();

  private boolean clears = true;
  private T running;

  /** A closed exclusive server of an earlier class, whose address a later one may have cached. */
  private T inherited;

  private VigilExtension(Kind<T> kind) {
    this.kind = kind;
  }

  /** Provides a server with the defaults of {@link VigilServer#start()}. */
  public static VigilExtension<VigilServer> server() {
    return server(VigilServer.builder());
  }

  /** Provides a server configured by {@code builder}. */
  public static VigilExtension<VigilServer> server(VigilServer.Builder builder) {
    return new VigilExtension<>(
        new Kind<>(
            earlier -> (earlier == null ? builder : builder.port(earlier.port())).start(),
            builder::isExclusive,
            VigilExtension::heal,
            VigilServer::clear,
            VigilServer::reset));
  }

  /** Provides a group with the defaults of {@link VigilGroup#start()}. */
  public static VigilExtension<VigilGroup> group() {
    return group(VigilGroup.builder());
  }

  /** Provides a group configured by {@code builder}. */
  public static VigilExtension<VigilGroup> group(VigilGroup.Builder builder) {
    return new VigilExtension<>(
        new Kind<>(
            unused -> builder.start(),
            () -> false,
            group -> group.heal(LONGEST_HEALING),
            VigilGroup::clear,
            VigilGroup::reset));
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
    return new VigilExtension<>(
        new Kind<>(
            unused -> builder.start(),
            () -> false,
            cluster -> cluster.heal(LONGEST_HEALING),
            VigilCluster::clear,
            VigilCluster::reset));
  }

  private static void heal(VigilServer server) {
    if (server.isRunning()) {
      server.resume();
    } else {
      server.restart();
    }
  }

  /**
   * Keeps the data, settings and clock from one test to the next, including the consumer groups and
   * indexes that an application creates at its start. Faults are still healed.
   *
   * @return this extension
   */
  public synchronized VigilExtension<T> withoutClearing() {
    clears = false;
    return this;
  }

  /**
   * Returns the instance, and starts it if necessary, so it also works before {@code beforeAll}.
   */
  public synchronized T get() {
    if (running == null) {
      running = kind.start.apply(inherited);
    }
    return running;
  }

  @Override
  public synchronized void beforeAll(ExtensionContext context) {
    get();
    classes.add(context);
  }

  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    T instance = get();
    if (classes.isEmpty()) {
      if (!clears) {
        throw new IllegalStateException(
            "withoutClearing() needs a static field: in an instance field, each test gets its own"
                + " server");
      }
    } else if (tests.isEmpty()) {
      kind.heal.accept(instance);
      if (clears) {
        kind.clear.accept(instance);
      }
    }
    tests.add(context);
  }

  @Override
  public synchronized void afterEach(ExtensionContext context) throws Exception {
    tests.remove(context);
    if (classes.isEmpty() && tests.isEmpty()) {
      close();
    }
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) throws Exception {
    classes.remove(context);
    if (!classes.isEmpty() || running == null) {
      return;
    }
    if (context == null || !SuiteScope.isShared(owner, context)) {
      close();
    } else if (clears && kind.exclusive.getAsBoolean()) {
      inherited = running;
      close();
    } else {
      SuiteScope.closeAtEnd(context, this, this::close);
      prepareForNextClass();
    }
  }

  private void prepareForNextClass() throws Exception {
    try {
      kind.heal.accept(running);
      if (clears) {
        kind.reset.accept(running);
      }
    } catch (VigilException e) {
      System.getLogger("io.vigil")
          .log(
              System.Logger.Level.WARNING,
              "Cannot reuse " + running + ", so the next test class gets a new address",
              e);
      close();
    }
  }

  private synchronized void close() throws Exception {
    T closing = running;
    running = null;
    if (closing != null) {
      closing.close();
    }
  }
}
