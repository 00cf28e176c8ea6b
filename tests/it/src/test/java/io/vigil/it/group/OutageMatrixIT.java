package io.vigil.it.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Script;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Six libraries with their default settings go through each fault at once: on a node, through a
 * proxy, with the starter, and on Redis as the control. Each client, named {@code LIBRARY/PATH},
 * prints {@code CLIENT KIND VALUE} for every write, job, message, entry and error.
 */
@Tag("slow")
@Tag("peer")
@Tag("alone")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OutageMatrixIT {
  private static final List<String> LIBRARIES =
      List.of("lettuce", "jedis", "redisson", "redis-py", "ioredis", "node-redis");
  private static final List<String> DELIVERIES = List.of("job", "message", "entry");

  enum Fault {
    KILL,
    FREEZE,
    LOSS_3S,
    LOSS_8S,
    LOSS_70S,
    RESTART
  }

  /** The applications and the proxy beside them. */
  private final List<ServerProcess> applications = new ArrayList<>();

  private final List<OutageFeed> feeds = new ArrayList<>();
  private Path folder;
  private GroupProcesses group;
  private ServerProcess redis;
  private int redisPort;

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary) throws IOException {
    assumeTrue(
        NetworkInterface.getByName("outer") != null
            && System.getProperty("user.name").equals("root"),
        "dropping packets needs root and the network namespace of dev/isolate");
    folder = temporary;
    group =
        new GroupProcesses(folder)
            .withoutPassword()
            .withHeapMib(240)
            .with("--bind-source-addr", OutageFeed.SPARED, "--protected-mode", "no")
            .with("--vigil-group-timeout", "1000");
    int node = group.neverElectLast();
    group.start();
    redisPort = Ports.block(2);
    startRedis();
    applications.add(group.startProxy(redisPort + 1));
    applications.getFirst().awaitOutput("Forwarding to the primary");
    startApplications("redis=" + redisPort, "node=" + node, "proxy=" + (redisPort + 1));
    feeds.add(new OutageFeed(redisPort, clients("redis")));
    feeds.add(new OutageFeed(node, clients("node", "proxy", "starter")));
  }

  private static List<String> clients(String... paths) {
    return Stream.of(paths)
        .flatMap(
            path ->
                LIBRARIES.stream()
                    .limit(path.equals("starter") ? 3 : LIBRARIES.size())
                    .map(library -> library + "/" + path))
        .toList();
  }

  private void startRedis() throws IOException {
    String command =
        "redis-server --appendonly yes --bind 127.0.0.1 --protected-mode no --port " + redisPort;
    redis = ServerProcess.run(folder, List.of(), List.of(command.split(" "))).awaitReady();
  }

  private void startApplications(String... paths) throws IOException {
    Path root = Programs.root();
    String sources = root.resolve("tests/it/src/test/clients") + "/";
    List<String> java =
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            Files.readString(root.resolve("tests/boot4/target/test.classpath")).strip(),
            sources + "Outage.java",
            group.ports.stream()
                .map(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(",", "starter=", "")));
    List<String> python =
        List.of(root + "/.build/packages/redis-py/bin/python", sources + "outage.py");
    for (List<String> program : List.of(python, List.of("node", sources + "outage.js"), java)) {
      List<String> command = Stream.concat(program.stream(), Stream.of(paths)).toList();
      applications.add(ServerProcess.run(folder, List.of(), command));
    }
    applications.getLast().awaitOutput("started\n");
  }

  @AfterAll
  void stop() throws IOException {
    feeds.forEach(OutageFeed::close);
    try (var _ = group;
        var _ = redis) {
      for (ServerProcess application : applications) {
        application.close();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void noClientFaresWorseThanOnRedis(Fault fault) throws IOException {
    Map<String, Long> before = settleAndCount();
    inject(fault);
    Map<String, Long> harm = settleAndCount();
    harm.replaceAll((what, count) -> count - before.get(what));
    harm.values().removeIf(count -> count <= 0);
    harm.forEach((what, count) -> System.out.println(fault + " " + what + " " + count));
    assertThat(harm.keySet().stream().filter(what -> !isAllowed(fault, what, harm.keySet())))
        .as("%s, with logs in %s", fault, folder)
        .isEmpty();
  }

  /** "Configure your library" in the manual describes these cases. */
  private static boolean isAllowed(Fault fault, String what, Set<String> seen) {
    String[] words = what.split("[/ ]");
    String library = words[0];
    String path = words[1];
    boolean onRedis = seen.contains(library + "/redis " + words[2]);
    boolean ownNodeDied = fault == Fault.RESTART && path.equals("node");
    // Their timeouts of 2 and 3 s race with every fault, also on Redis.
    boolean impatient = library.matches("jedis|redisson") && !path.equals("starter");
    // Redisson fails a poll that is 3 s late. Lettuce connects for each, within 10 s.
    boolean pollRaces =
        library.equals("redisson") || (what.startsWith("lettuce/node") && fault == Fault.LOSS_8S);
    // Lettuce gives up a pop after 60 s. It connects for each, so the control may have sent none.
    boolean popTimesOut =
        library.equals("lettuce")
            && fault == Fault.LOSS_70S
            && seen.contains(library + "/" + path + " job-error");
    return path.equals("redis")
        || switch (words[2]) {
          case "write-error" -> true;
          case "write-repeated" -> ownNodeDied || (impatient && library.equals("redisson"));
          case "job-missed" -> onRedis || ownNodeDied || popTimesOut;
          case "message-missed" -> onRedis || fault == Fault.RESTART;
          case "job-error", "message-error" -> onRedis || ownNodeDied || impatient;
          case "entry-error" -> onRedis || ownNodeDied || impatient || pollRaces;
          default -> false;
        };
  }

  private void inject(Fault fault) throws IOException {
    switch (fault) {
      case KILL -> killAndRestart(List.of(group.awaitWhole()));
      case RESTART -> killAndRestart(group.ports);
      case LOSS_3S -> loseReplies(3);
      case LOSS_8S -> loseReplies(8);
      case LOSS_70S -> loseReplies(70);
      case FREEZE -> {
        signalApplications("STOP");
        Await.sleep(12_000);
        signalApplications("CONT");
      }
    }
  }

  private void signalApplications(String signal) throws IOException {
    for (ServerProcess application : applications) {
      application.signal(signal);
    }
  }

  /** Redis is down until the group is whole again. */
  private void killAndRestart(List<Integer> ports) throws IOException {
    redis.signal("KILL");
    for (int port : ports) {
      group.process(port).signal("KILL");
    }
    for (int port : ports) {
      group.restart(port);
    }
    group.awaitWhole();
    startRedis();
  }

  /** Requests still arrive, so that every client has a write in doubt. */
  private void loseReplies(int seconds) throws IOException {
    String script =
        """
        nft 'table ip outage { chain in { type filter hook input priority 0;
          ip daddr 127.0.0.1 tcp sport { %d, %d-%d } drop; }; }' &&
        sleep %d && nft delete table ip outage
        """
            .formatted(redisPort, group.ports.getFirst(), group.ports.getLast(), seconds);
    assertThat(Script.run(folder, Map.of(), script)).isEqualTo(new Script.Result(0, ""));
  }

  /** Waits until every client works, and counts each {@code CLIENT HARM} since the start. */
  private Map<String, Long> settleAndCount() throws IOException {
    Map<String, Long> harm = new TreeMap<>();
    for (OutageFeed feed : feeds) {
      awaitProgress(feed);
      long fed = feed.fed();
      awaitProgress(feed);
      Reports reports = reports();
      List<String> numbers = LongStream.rangeClosed(1, fed).mapToObj(Long::toString).toList();
      for (String client : feed.clients) {
        String writes = client + " write";
        count(harm, reports, writes, reports.of(writes), feed.storedWrites(client));
        for (String kind : DELIVERIES) {
          count(harm, reports, client + " " + kind, numbers, reports.of(client + " " + kind));
        }
      }
    }
    return harm;
  }

  private static void count(
      Map<String, Long> harm,
      Reports reports,
      String what,
      List<String> sent,
      List<String> arrived) {
    Set<String> distinct = Set.copyOf(arrived);
    harm.put(what + "-missed", sent.stream().filter(each -> !distinct.contains(each)).count());
    harm.put(what + "-repeated", (long) arrived.size() - distinct.size());
    harm.put(what + "-error", (long) reports.of(what + "-error").size());
  }

  private void awaitProgress(OutageFeed feed) throws IOException {
    long fed = feed.fed();
    Reports before = reports();
    Map<String, Long> stuck = new TreeMap<>();
    for (String client : feed.clients) {
      stuck.put(client + " write", before.latest(client + " write"));
      DELIVERIES.forEach(kind -> stuck.put(client + " " + kind, fed));
    }
    Await.until(
        () -> "progress of " + stuck.keySet() + ", with logs in " + folder,
        Await.PATIENCE,
        () -> {
          Reports now = reports();
          stuck.entrySet().removeIf(each -> now.latest(each.getKey()) > each.getValue());
          return stuck.isEmpty();
        });
  }

  /** The printed values by {@code CLIENT KIND}. */
  private record Reports(Map<String, List<String>> values) {
    List<String> of(String what) {
      return values.getOrDefault(what, List.of());
    }

    long latest(String what) {
      return of(what).isEmpty() ? 0 : Long.parseLong(of(what).getLast());
    }
  }

  private Reports reports() throws IOException {
    Map<String, List<String>> values = new HashMap<>();
    for (ServerProcess application : applications) {
      String output = application.output();
      for (String line : output.substring(0, output.lastIndexOf('\n') + 1).split("\n")) {
        String[] words = line.split(" ", 3);
        if (words.length == 3) {
          values.computeIfAbsent(words[0] + " " + words[1], _ -> new ArrayList<>()).add(words[2]);
        }
      }
    }
    return new Reports(values);
  }
}
