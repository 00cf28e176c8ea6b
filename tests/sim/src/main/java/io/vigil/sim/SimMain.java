package io.vigil.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;

/**
 * Runs seeds and prints what they did.
 *
 * <pre>
 *   SimMain --seeds 1..200     a line of totals; a line with its replay command for each seed that fails
 *   SimMain --seed 17 --loud   one seed, with every log line of every node
 *   SimMain --hashes 1..50     seed and trace hash, to compare two JVMs
 *   SimMain --minutes 30       new seeds for so long, of every world in turn unless one is named
 * </pre>
 *
 * Each seed is a primary with replicas and Sentinels; with {@code --cluster} before the rest, a
 * cluster ({@link ClusterWorld}, or {@link ClusterIncidentWorld} with {@code --cluster-incidents}).
 * In a Sentinel group, odd seeds overlap faults ({@link World}) and even seeds run one incident at
 * a time ({@link IncidentWorld}).
 *
 * <p>{@code --in-sync} overlaps faults under Sentinel and in a cluster with default settings, which
 * must lose nothing ({@link InSyncWorld}).
 *
 * <p>{@code --strong} checks groups and clusters in strong mode for linearizability ({@link
 * StrongWorld}). Its control, {@code --async}, must make seeds fail.
 *
 * <p>{@code --liveness} checks that writes resume in time on slow machines and after partitions
 * ({@link LivenessWorld}).
 *
 * <p>{@code --group} runs both of these on self-managed groups ({@link GroupSeeds}).
 *
 * <p>{@code --relaxed} runs groups at the durability levels everysec and memory ({@link
 * RelaxedSeeds}).
 *
 * <p>{@code --sick} has nodes that answer heartbeats but cannot work ({@link SickWorld}).
 *
 * <p>{@code --restarts} restarts groups as a supervisor does ({@link RestartWorld}).
 *
 * <p>{@code --operator} edits, rolls back, replaces and scales groups ({@link OperatorWorld}).
 *
 * <p>{@code --copies} loses a majority while a copy survives ({@link BestCopyWorld}).
 *
 * <p>{@code --sites} switches between two sites, as planned and by force ({@link SiteWorld}).
 *
 * <p>{@code --shards} grows and shrinks a sharded deployment ({@link ShardWorld}).
 *
 * <p>{@code --search} checks search indexes through faults ({@link SearchWorld}).
 *
 * <p>{@code --events} compares an event stream with the changes ({@link EventWorld}).
 *
 * <p>{@code --cache} adds caching proxies to groups, shards and sites ({@link CacheSeeds}).
 *
 * <p>{@code --witness} gives the groups of several worlds a witness ({@link WitnessSeeds}).
 */
public final class SimMain {
  private static final String CLUSTER = "--cluster";

  /** Runs {@link ClusterIncidentWorld} instead of {@link ClusterWorld}. */
  private static final String CLUSTER_INCIDENTS = "--cluster-incidents";

  private static final List<String> WORLDS =
      List.of(
          "--group",
          "--shards",
          "--sites",
          "--relaxed",
          "--restarts",
          "--operator",
          "--sick",
          "--copies",
          "--search",
          "--events",
          "--cache",
          "--witness",
          "--strong",
          "--liveness",
          "--sentinel",
          "--in-sync",
          CLUSTER,
          CLUSTER_INCIDENTS);

  private SimMain() {}

  public static void main(String[] arguments) {
    List<String> words = List.of(arguments);
    if (String.join(" ", words).matches("--minutes \\d{1,6}( .*)?")
        && WORLDS.containsAll(words.subList(2, words.size()))) {
      List<String> worlds = words.size() == 2 ? WORLDS : words.subList(2, words.size());
      System.exit(newSeedsHold(worlds, Duration.ofMinutes(Long.parseLong(words.get(1)))) ? 0 : 1);
    }
    long[] range = range(words);
    if (range == null) {
      System.err.println(
          "usage: sim [WORLD] [--async] --seeds FIRST..LAST | --hashes FIRST..LAST |"
              + " --seed N [--loud]");
      System.err.println("       sim --minutes N [WORLD...]");
      System.err.println("worlds: " + String.join(" ", WORLDS));
      System.exit(2);
      return;
    }
    Summary<?> summary = runWorld(words, range);
    if (!words.contains("--hashes")) {
      System.out.println(summary);
    }
    System.exit(summary.failures().isEmpty() ? 0 : 1);
  }

  private static boolean newSeedsHold(List<String> worlds, Duration duration) {
    long startNanos = System.nanoTime();
    Random random = new Random();
    int runs = 0;
    int failed = 0;
    do {
      String world = worlds.get(runs++ % worlds.size());
      long seed = random.nextInt(Integer.MAX_VALUE);
      System.out.println(world + " --seed " + seed); // First, in case it never ends.
      Summary<?> summary = runWorld(List.of(world), new long[] {seed, seed});
      if (!summary.failures().isEmpty()) {
        failed++;
        System.out.println(summary);
      }
    } while (System.nanoTime() - startNanos < duration.toNanos());
    System.out.println(runs + " new seeds, " + failed + " failed");
    return failed == 0;
  }

  private static Summary<?> runWorld(List<String> words, long[] range) {
    boolean loud = words.contains("--loud");
    boolean hashes = words.contains("--hashes");
    Summary<?> summary;
    if (words.contains("--group")) {
      summary = selfManaged(range[0], range[1], words);
    } else if (words.contains("--relaxed")) {
      summary = relaxed(range[0], range[1], words);
    } else if (words.contains("--restarts")) {
      summary = restarts(range[0], range[1], words);
    } else if (words.contains("--operator")) {
      summary = operator(range[0], range[1], words);
    } else if (words.contains("--sick")) {
      summary = sick(range[0], range[1], words);
    } else if (words.contains("--copies")) {
      summary = copies(range[0], range[1], words);
    } else if (words.contains("--sites")) {
      summary = sites(range[0], range[1], words);
    } else if (words.contains("--shards")) {
      summary = shards(range[0], range[1], words);
    } else if (words.contains("--search")) {
      summary = search(range[0], range[1], words);
    } else if (words.contains("--events")) {
      summary = events(range[0], range[1], words);
    } else if (words.contains("--cache")) {
      summary = cache(range[0], range[1], words);
    } else if (words.contains("--witness")) {
      summary = witness(range[0], range[1], words);
    } else if (words.contains("--strong")) {
      summary = strong(range[0], range[1], words);
    } else if (words.contains("--liveness")) {
      summary = liveness(range[0], range[1], words);
    } else if (words.contains("--in-sync")) {
      summary = inSync(range[0], range[1], words);
    } else if (words.contains(CLUSTER_INCIDENTS)) {
      summary = clusterIncidents(range[0], range[1], loud, hashes);
    } else if (words.contains(CLUSTER)) {
      summary = clusters(range[0], range[1], loud, hashes);
    } else {
      summary = groups(range[0], range[1], loud, hashes);
    }
    return summary;
  }

  private static long[] range(List<String> words) {
    for (int i = 0; i + 1 < words.size(); i++) {
      String[] ends = words.get(i + 1).split("\\.\\.");
      switch (words.get(i)) {
        case "--seed" -> {
          return new long[] {Long.parseLong(ends[0]), Long.parseLong(ends[0])};
        }
        case "--seeds", "--hashes" -> {
          return new long[] {Long.parseLong(ends[0]), Long.parseLong(ends[1])};
        }
        default -> {}
      }
    }
    return null;
  }

  /**
   * What a range of seeds did.
   *
   * @param option what the replay command needs besides the seed
   */
  record Summary<T extends Totals<T>>(
      String option, long seeds, T totals, List<Outcome<T>> failures) {
    @Override
    public String toString() {
      StringBuilder text = new StringBuilder();
      for (Outcome<T> failure : failures) {
        text.append("seed ").append(failure.seed()).append(" failed: ").append(failure.violation());
        text.append("\n  replay: dev/quick run io.vigil.sim.SimMain ")
            .append(option)
            .append("--seed ")
            .append(failure.seed())
            .append(" --loud\n");
      }
      text.append(seeds).append(" seeds, ").append(failures.size()).append(" failed. ");
      return text.append(totals).toString();
    }
  }

  /** Runs seeds of a primary with replicas and Sentinels. */
  static Summary<GroupTotals> groups(long first, long last, boolean loud, boolean printHashes) {
    GroupTotals totals = new GroupTotals();
    var failures = run(first, last, seed -> group(seed, loud), totals, printHashes);
    return new Summary<>("", last - first + 1, totals, failures);
  }

  private static Outcome<GroupTotals> group(long seed, boolean loud) {
    return seed % 2 == 1 ? new World(seed, loud).run() : IncidentWorld.draw(seed, loud).run();
  }

  /** Runs seeds of a cluster that has one incident at a time. */
  static Summary<ClusterIncidentWorld.Counts> clusterIncidents(
      long first, long last, boolean loud, boolean printHashes) {
    ClusterIncidentWorld.Counts totals = new ClusterIncidentWorld.Counts();
    var failures =
        run(first, last, seed -> new ClusterIncidentWorld(seed, loud).run(), totals, printHashes);
    return new Summary<>(CLUSTER_INCIDENTS + " ", last - first + 1, totals, failures);
  }

  /** Runs seeds of overlapping faults under the default commit rule. */
  static Summary<ClusterIncidentWorld.Counts> inSync(long first, long last, List<String> options) {
    return seeds(
        "--in-sync ", first, last, options, new ClusterIncidentWorld.Counts(), InSyncWorld::run);
  }

  /** Runs seeds of groups and clusters in strong mode. */
  static Summary<StrongTotals> strong(long first, long last, List<String> options) {
    boolean async = options.contains("--async");
    LongFunction<Outcome<StrongTotals>> world =
        seed -> {
          StrongPlan plan =
              async ? StrongPlan.draw(seed).in(StrongPlan.Mode.ASYNC) : StrongPlan.draw(seed);
          return new StrongWorld(seed, plan, options.contains("--loud")).run();
        };
    StrongTotals totals = new StrongTotals(false);
    var failures = run(first, last, world, totals, options.contains("--hashes"));
    String replay = "--strong " + (async ? "--async " : "");
    return new Summary<>(replay, last - first + 1, totals, failures);
  }

  /** Runs seeds of outages on slow machines. */
  static Summary<LivenessWorld.Counts> liveness(long first, long last, List<String> options) {
    return seeds(
        "--liveness ",
        first,
        last,
        options,
        new LivenessWorld.Counts(false),
        (seed, loud) -> new LivenessWorld(seed, LivenessPlan.draw(seed), loud).run());
  }

  /** Runs seeds of self-managed groups. */
  static Summary<GroupSeeds> selfManaged(long first, long last, List<String> options) {
    return seeds("--group ", first, last, options, new GroupSeeds(), GroupSeeds::run);
  }

  /** Runs seeds of groups at the relaxed durability levels. */
  static Summary<RelaxedSeeds> relaxed(long first, long last, List<String> options) {
    return seeds("--relaxed ", first, last, options, new RelaxedSeeds(), RelaxedSeeds::run);
  }

  /** Runs seeds of supervised restarts, small disks and garbage tails. */
  static Summary<RestartWorld.Counts> restarts(long first, long last, List<String> options) {
    return seeds("--restarts ", first, last, options, new RestartWorld.Counts(), RestartWorld::run);
  }

  /** Runs seeds of ordinary operations. */
  static Summary<OperatorWorld.Counts> operator(long first, long last, List<String> options) {
    return seeds(
        "--operator ", first, last, options, new OperatorWorld.Counts(), OperatorWorld::run);
  }

  /** Runs seeds of groups with sick nodes. */
  static Summary<SickWorld.Counts> sick(long first, long last, List<String> options) {
    return seeds("--sick ", first, last, options, new SickWorld.Counts(), SickWorld::run);
  }

  /** Runs seeds in which a copy outlasts the majority. */
  static Summary<BestCopyWorld.Counts> copies(long first, long last, List<String> options) {
    return seeds("--copies ", first, last, options, new BestCopyWorld.Counts(), BestCopyWorld::run);
  }

  /** Runs seeds of groups with a standby site. */
  static Summary<SiteWorld.Counts> sites(long first, long last, List<String> options) {
    return seeds("--sites ", first, last, options, new SiteWorld.Counts(), SiteWorld::run);
  }

  /** Runs seeds of shards that join and leave. */
  static Summary<ShardWorld.Counts> shards(long first, long last, List<String> options) {
    return seeds(
        "--shards ",
        first,
        last,
        options,
        new ShardWorld.Counts(),
        (seed, loud) -> new ShardWorld(seed, loud).run());
  }

  /** Runs seeds of a group with a search index. */
  static Summary<SearchWorld.Counts> search(long first, long last, List<String> options) {
    return seeds(
        "--search ",
        first,
        last,
        options,
        new SearchWorld.Counts(),
        (seed, loud) -> new SearchWorld(seed, loud).run());
  }

  /** Runs seeds of a group with an event stream. */
  static Summary<EventWorld.Counts> events(long first, long last, List<String> options) {
    return seeds(
        "--events ",
        first,
        last,
        options,
        new EventWorld.Counts(),
        (seed, loud) -> new EventWorld(seed, loud).run());
  }

  /** Runs seeds with caching proxies. */
  static Summary<CacheSeeds> cache(long first, long last, List<String> options) {
    return seeds("--cache ", first, last, options, new CacheSeeds(), CacheSeeds::run);
  }

  /** Runs seeds of groups with a witness. */
  static Summary<WitnessSeeds> witness(long first, long last, List<String> options) {
    return seeds("--witness ", first, last, options, new WitnessSeeds(), WitnessSeeds::run);
  }

  private interface Seeded<T extends Totals<T>> {
    Outcome<T> run(long seed, boolean loud);
  }

  private static <T extends Totals<T>> Summary<T> seeds(
      String mode, long first, long last, List<String> options, T totals, Seeded<T> world) {
    boolean loud = options.contains("--loud");
    var failures =
        run(first, last, seed -> world.run(seed, loud), totals, options.contains("--hashes"));
    return new Summary<>(mode, last - first + 1, totals, failures);
  }

  /** Runs seeds of a cluster. */
  static Summary<ClusterTotals> clusters(long first, long last, boolean loud, boolean printHashes) {
    ClusterTotals totals = new ClusterTotals();
    var failures =
        run(first, last, seed -> new ClusterWorld(seed, loud).run(), totals, printHashes);
    return new Summary<>(CLUSTER + " ", last - first + 1, totals, failures);
  }

  private static <T extends Totals<T>> List<Outcome<T>> run(
      long first, long last, LongFunction<Outcome<T>> world, T totals, boolean printHashes) {
    List<Outcome<T>> failures = new ArrayList<>();
    for (long seed = first; seed <= last; seed++) {
      Outcome<T> outcome = world.apply(seed);
      totals.add(outcome.totals());
      if (printHashes) {
        System.out.printf("%d %016x %d%n", seed, outcome.traceHash(), outcome.events());
      }
      if (outcome.violation() != null) {
        // A long run reports the details only at its end.
        System.err.println(
            "seed " + seed + " fails: " + outcome.violation().lines().findFirst().orElse(""));
        failures.add(outcome);
      }
    }
    return failures;
  }
}
