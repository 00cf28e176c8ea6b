package io.vigil.it.consistency;

import io.vigil.core.base.Rng;
import io.vigil.sim.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs failovers under client load and checks the history; see {@link Options#USAGE}. */
public final class ConsistencyCheck {
  private final Options options;
  private final Path programs;
  private final Path directory;
  private final long startNanos = System.nanoTime();
  private final History history;
  private long hits;

  ConsistencyCheck(Options options, Path programs, Path directory) {
    this.options = options;
    this.programs = programs;
    this.directory = directory;
    List<String> tags = options.shards() ? Resharding.TAGS : List.of(Deployment.TAG);
    history = new History(new Rng(options.seed()), tags, this::elapsedMs);
  }

  /** The working directory must be the root of the clone. */
  public static void main(String[] arguments) throws IOException {
    if (List.of(arguments).contains("--help")) {
      System.out.print(Options.USAGE);
      return;
    }
    Options options;
    try {
      options = Options.parse(arguments);
    } catch (IllegalArgumentException e) {
      System.err.println("vigil check-consistency: " + e.getMessage());
      System.exit(2);
      return;
    }
    Path directory = Files.createTempDirectory("vigil-consistency-");
    Path programs = Path.of("bin").toAbsolutePath();
    String failure;
    Supplier<String> summary;
    if (options.saturate()) {
      SaturatingSoak soak = new SaturatingSoak(options, programs, directory);
      failure = soak.run();
      summary = soak::summary;
    } else if (options.soakMinutes() > 0) {
      Soak soak = new Soak(options, programs, directory);
      failure = soak.run();
      summary = soak::summary;
    } else {
      failure = new ConsistencyCheck(options, programs, directory).run();
      summary = () -> "The history of " + options.failovers() + " failovers is linearizable.";
    }
    if (failure != null) {
      System.out.println("FAILED. " + failure + "\nThe history and the logs are in " + directory);
      System.exit(1);
    }
    deleteTree(directory);
    System.out.println("PASSED. " + summary.get());
  }

  static void deleteTree(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Returns what went wrong, or null. */
  String run() throws IOException {
    System.out.println("Seed " + options.seed() + ", files in " + directory);
    String outage = null;
    try (Deployment deployment = new Deployment(options, programs, directory)) {
      // A process under SIGSTOP would not notice that its parent has ended.
      Runtime.getRuntime().addShutdownHook(new Thread(deployment::killAll));
      deployment.start();
      runFailovers(deployment);
    } catch (IOException e) {
      outage = e.getMessage();
    }
    History.Counts counts = history.counts();
    System.out.printf(
        "%d requests completed, %d refused, %d with unknown outcome%n",
        counts.succeeded(), counts.refused(), counts.unknown());
    if (options.nearCache()) {
      System.out.println("The near caches answered at least " + hits + " reads");
    }
    String violation = history.violation();
    String failure = violation == null ? outage : violation;
    if (failure != null) {
      Files.write(directory.resolve("history.txt"), history.lines());
    }
    return failure;
  }

  private void runFailovers(Deployment deployment) throws IOException {
    Poll.value("the nodes to start", deployment::healthyPrimary);
    if (options.nearCache()) {
      deployment.startProxy();
      deployment.startProxy();
    }
    try (Clients clients = new Clients(deployment, history)) {
      if (options.shards()) {
        new Resharding(deployment, clients, this::report).run();
      } else {
        runFaults(deployment, clients);
      }
      clients.finish();
    }
    hits += deployment.takeHits();
    if (options.nearCache() && hits == 0) {
      throw new IOException("The near caches had no hits, so they were not tested");
    }
  }

  private void runFaults(Deployment deployment, Clients clients) throws IOException {
    if (!deployment.canPartition) {
      System.out.println("left out: partitions, which need loopback addresses beyond 127.0.0.1");
    }
    Faults faults = new Faults(deployment, clients, new Random(options.seed()));
    Member primary = awaitRecovery(deployment, clients);
    for (int round = 0, failovers = 0; failovers < options.failovers(); round++) {
      Faults.Kind kind = faults.choose(round);
      hits += deployment.takeHits();
      faults.run(kind, primary);
      Member next = awaitRecovery(deployment, clients);
      failovers += next == primary ? 0 : 1;
      report(
          "%d/%d  %-17s %s -> %s".formatted(failovers, options.failovers(), kind, primary, next));
      primary = next;
    }
  }

  private void report(String step) {
    System.out.printf("%7.1f s  %s%n", elapsedMs() / 1e3, step);
  }

  private static Member awaitRecovery(Deployment deployment, Clients clients) throws IOException {
    clients.awaitAll();
    return Poll.value("all nodes to rejoin", deployment::healthyPrimary);
  }

  private long elapsedMs() {
    return (System.nanoTime() - startNanos) / 1_000_000;
  }
}
