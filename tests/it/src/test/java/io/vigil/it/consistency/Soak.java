package io.vigil.it.consistency;

import io.vigil.core.base.Rng;
import io.vigil.sim.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;

/** Repeats a round of faults and changes under light load; see {@link Options#USAGE}. */
final class Soak {
  /** The backlog, the AOF and the archive need a quarter of this to reach their sizes. */
  private static final int MIN_JUDGED_MINUTES = 15;

  private static final String INTERRUPTED = "The run was interrupted";
  private static final int MAX_REST_MS = 12_000;
  private static final int TAGS_PER_WINDOW = 4;

  private enum Fault {
    KILL,
    FREEZE,
    WIPE,
    RESTART
  }

  private final Options options;
  private final Path directory;
  private final SoakDeployment deployment;
  private final SoakData data;
  private final Random random;
  private final Progress progress;

  /**
   * Each round has its own keys and history, which are checked again after the next, and dropped.
   */
  private final Deque<History> windows = new ArrayDeque<>();

  private List<Usage> usages;
  private SoakClients clients;
  private int rounds;

  private volatile boolean interrupted;

  Soak(Options options, Path programs, Path directory) {
    this.options = options;
    this.directory = directory;
    progress = new Progress(directory);
    deployment = new SoakDeployment(options, programs, directory);
    data = new SoakData(deployment, directory);
    random = new Random(options.seed());
  }

  /** Returns what went wrong, or null. */
  String run() throws IOException {

    progress.report("Seed " + options.seed() + ", files in " + directory);
    Runtime.getRuntime().addShutdownHook(new Thread(this::interrupt));
    try (deployment) {
      deployment.start();
      deployment.startBackup();
      usages = deployment.survivors().stream().map(Usage::new).toList();
      runRounds();
      List<String> growing = isLongEnough() ? growingResources() : List.of();
      progress.report("the backup restores all " + data.checkRestore("*") + " compared keys");
      deployment.shutDown(deployment.backup);
      data.verifyBackup();
      data.checkLogs();
      return growing.isEmpty() ? null : "These do not level off: " + growing;
    } catch (IOException | IllegalStateException e) {
      Files.write(
          directory.resolve("history.txt"),
          windows.stream().flatMap(window -> window.lines().stream()).toList());
      return interrupted ? INTERRUPTED : Objects.requireNonNullElse(e.getMessage(), e.toString());
    }
  }

  private void interrupt() {
    if (!deployment.isClosed()) {
      interrupted = true;
      deployment.close();
      progress.report(INTERRUPTED + "; its files stay in " + directory);
    }
  }

  /** What a run that has passed shows. */
  String summary() {
    return "The history is linearizable, the replicas are equal, and the backup has no gap. "
        + (isLongEnough()
            ? "Resources level off within the printed tolerances, over %d rounds.".formatted(rounds)
            : "The run was too short to judge resources, which takes %d minutes."
                .formatted(MIN_JUDGED_MINUTES));
  }

  private boolean isLongEnough() {
    return options.soakMinutes() >= MIN_JUDGED_MINUTES;
  }

  private void runRounds() throws IOException {
    Map<String, String> lasting = data.fill();
    try (SoakClients started = new SoakClients(deployment, newWindow(), progress::report)) {
      clients = started;
      recover();
      do {
        runRound();
        rounds++;
        SoakData.requireEqual("the shards", lasting, data.read("lasting:*"));
        checkRound();
      } while (progress.elapsedMs() < options.soakMinutes() * 60_000L
          || (isLongEnough() && rounds < Resource.MIN_ROUNDS));
    }
    data.checkHistory(windows.getLast());
  }

  private History newWindow() {
    List<String> tags =
        IntStream.range(0, TAGS_PER_WINDOW).mapToObj(i -> rounds + "." + i).toList();
    windows.add(new History(new Rng(random.nextLong()), tags, progress::elapsedMs));
    return windows.getLast();
  }

  /** Takes {@link Resource#SAMPLES_PER_ROUND} samples, always with two whole shards. */
  private void runRound() throws IOException {
    strikeVoter(Fault.KILL);
    strikeVoter(Fault.FREEZE);
    checkRestore();
    sample();
    strikeVoter(Fault.WIPE);
    strikeVoter(Fault.RESTART);
    if (options.sites()) {
      List<Member> shard = deployment.shards.get(1);
      strike(Fault.values()[rounds % Fault.values().length], shard, shard.getLast(), "standby");
      switchSites();
    }
    checkRestore();
    sample();
    progress.report("a shard joins");
    clients.resharding = true;
    deployment.addShard();
    recover();
    data.checkReplicas();
    progress.report("the password changes");
    deployment.changePassword();
    recover();
    progress.report("the shard leaves");
    deployment.removeShard();
    recover();
    clients.resharding = false;
    checkRestore();
    sample();
  }

  /** The archive keeps only the last minutes, so it is checked soon after the faults. */
  private void checkRestore() throws IOException {
    clients.requests.writeLock().lock();
    try {
      progress.report(
          "the backup restores the history's " + data.checkRestore("*{*") + " compared keys");
    } finally {
      clients.requests.writeLock().unlock();
    }
    List<String> gaps = new ArrayList<>(data.gaps());
    data.listBackup().lines().filter(line -> line.startsWith("gap")).forEach(gaps::add);
    if (!gaps.isEmpty()) {
      throw new IllegalStateException("The backup has gaps:\n" + String.join("\n", gaps));
    }
  }

  private void strikeVoter(Fault fault) throws IOException {
    List<Member> shard = deployment.shards.get((rounds + fault.ordinal()) % 2);
    // The first node is a survivor, so it may only be frozen.
    Member victim = shard.get(random.nextInt(fault == Fault.FREEZE ? 0 : 1, options.nodes()));
    boolean primary = victim == shard.getFirst() || random.nextInt(4) != 0;
    if (primary) {
      deployment.makePrimary(shard, victim);
      clients.awaitProgress(true);
    }
    strike(fault, shard, victim, primary ? "primary" : "replica");
  }

  private void strike(Fault fault, List<Member> shard, Member victim, String role)
      throws IOException {
    progress.report(fault + " of the " + role + " " + victim.directory.getFileName());
    switch (fault) {
      case KILL -> deployment.kill(victim);
      case FREEZE -> victim.signal("STOP");
      case WIPE -> deployment.wipe(victim);
      case RESTART -> deployment.shutDown(victim);
    }
    Poll.patiently("a primary", () -> deployment.primaryAmong(Deployment.except(shard, victim)));
    clients.awaitProgress(false);
    if (fault == Fault.FREEZE) {
      victim.signal("CONT");
    } else {
      deployment.startNode(shard, victim);
    }
    recover();
  }

  private void switchSites() throws IOException {
    progress.report("switch to the west");
    deployment.order("CONSISTENCY", "SWITCH", "west");
    for (List<Member> shard : deployment.shards) {
      Poll.patiently(
          "a primary in the west", () -> deployment.primaryAmong(List.of(shard.getLast())));
    }
    rest();
    progress.report("switch to the east");
    deployment.order("CONSISTENCY", "SWITCH", "east");
    recover();
  }

  /** Makes the survivors primaries again: they do most of the work, and are sampled in one role. */
  private void recover() throws IOException {
    for (List<Member> shard : deployment.shards) {
      deployment.awaitWhole(shard);
      deployment.makePrimary(shard, shard.getFirst());
    }
    rest();
  }

  /** Starting nodes costs the most CPU, so a run that has time for enough rounds rests longer. */
  private void rest() throws IOException {
    Clients.pause(Math.min(MAX_REST_MS, 250 * options.soakMinutes()));
    clients.awaitProgress(true);
  }

  private void checkRound() throws IOException {
    List<History> finished = List.copyOf(windows);
    clients.history = newWindow();
    clients.awaitProgress(true);
    for (History window : finished) {
      data.checkHistory(window);
    }
    if (finished.size() > 1) {
      data.delete(windows.removeFirst());
    }
    data.checkReplicas();
    History.Counts counts = finished.getLast().counts();
    progress.report(
        "round %d is linearizable (%d requests completed, %d refused, %d unknown); replicas are equal"
            .formatted(rounds, counts.succeeded(), counts.refused(), counts.unknown()));
  }

  private void sample() throws IOException {
    Path histograms = Files.createDirectories(directory.resolve("histograms"));
    for (Usage usage : usages) {
      progress.report(
          usage.sample(deployment, histograms.resolve(usage.name + "-round" + (rounds + 1))));
    }
  }

  private List<String> growingResources() {
    List<String> growing = new ArrayList<>();
    for (Usage usage : usages) {
      usage.samples.forEach(
          (resource, samples) -> {
            Resource.Trend trend = resource.trend(samples);
            progress.report(
                "%-8s %-13s %s: minima %s, tolerance %d"
                    .formatted(
                        usage.name,
                        resource.label,
                        trend.grows() ? "GROWS" : "levels off",
                        trend.minima(),
                        resource.tolerance));
            if (trend.grows()) {
              growing.add(usage.name + " " + resource.label);
            }
          });
    }
    return growing;
  }
}
