package io.vigil.it.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Script;
import io.vigil.it.outage.Client.Route;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nine libraries, four job queues and a plain BRPOP loop, all with their default settings, go
 * through each fault at once, on each {@link Route}. Redis with Sentinel is the control. The output
 * lists every harm.
 *
 * <p>{@code VIGIL_FAULTS=KILL,FREEZE} chooses the faults, and may repeat one.
 */
@Tag("slow")
@Tag("peer")
@Tag("alone")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OutageMatrixIT {
  private final List<AutoCloseable> started = new ArrayList<>();

  /** Not a temporary folder, because the logs are needed after a failure. */
  private final Path folder = Programs.root().resolve("tests/it/target/outages");

  private Injector injector;
  private Census census;
  private Reports reports;

  @BeforeAll
  void start() throws IOException {
    assumeTrue(
        NetworkInterface.getByName("outer") != null
            && System.getProperty("user.name").equals("root"),
        "dropping packets needs root and the network namespace of dev/isolate");
    assertThat(Script.run(folder.getParent(), Map.of(), "rm -rf outages && mkdir outages"))
        .isEqualTo(new Script.Result(0, ""));
    VigilGroup vigil = closeLater(new VigilGroup(folder));
    Store redis = closeLater(new RedisWithSentinel(folder));
    List<Store> stores = List.of(vigil, redis);
    for (Store store : stores) {
      for (int port : store.ports()) {
        store.start(port);
      }
    }
    for (Store store : stores) {
      store.awaitWhole();
    }
    int proxy = Ports.block(1);
    Clients clients = closeLater(new Clients(folder, vigil.startProxy(proxy)));
    clients.start(
        Map.of(
            Route.REDIS, redis.sentinelPorts(),
            Route.NODE, List.of(vigil.ports().getLast()),
            Route.PROXY, List.of(proxy),
            Route.STARTER, vigil.ports(),
            Route.SENTINEL, vigil.sentinelPorts()));
    Map<Boolean, List<Client>> onRedis =
        Client.of(Client.LIBRARIES).stream().collect(Collectors.partitioningBy(Client::isControl));
    List<Feed> feeds =
        List.of(
            closeLater(new Feed(vigil, onRedis.get(false))),
            closeLater(new Feed(redis, onRedis.get(true))));
    injector = new Injector(folder, stores, clients);
    reports = clients.reports;
    census = new Census(clients, feeds);
    census.awaitStart();
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    started.addFirst(resource);
    return resource;
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable resource : started) {
      resource.close();
    }
  }

  static Stream<Fault> faults() {
    String chosen = System.getenv("VIGIL_FAULTS");
    return chosen == null
        ? Stream.of(Fault.values())
        : Stream.of(chosen.split(",")).map(Fault::valueOf);
  }

  @ParameterizedTest
  @MethodSource("faults")
  void noClientFaresWorseThanOnRedis(Fault fault) throws IOException {
    System.out.println(fault + " begins at " + LocalTime.now());
    injector.inject(fault);
    List<Harm> harms = census.take();
    harms.forEach(harm -> System.out.println(fault + " " + harm));
    Allowances allowances = new Allowances(fault, harms, reports);
    assertThat(harms.stream().filter(harm -> !allowances.allow(harm)))
        .as("%s, with logs in %s", fault, folder)
        .isEmpty();
  }
}
