package io.vigil.it.consistency;

import static io.vigil.admin.client.RedisConnection.words;
import static io.vigil.it.consistency.SoakClients.call;

import io.vigil.admin.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Saturates one group and its proxy through rounds of faults; see {@link Options#USAGE}. */
final class SaturatingSoak {
  /** Fills the lists of recent epochs and timelines. */
  private static final int WARM_UP_FAILOVERS = 21;

  /** The console's history keeps so many failovers, more than a warm-up has time for. */
  private static final long KEPT_OBSERVATIONS = 180;

  /** Until its first segments expire, the archive is meant to grow. */
  private static final long ARCHIVE_WARM_UP_MS = 180_000;

  private static final int MIN_JUDGED_MINUTES = 10;
  private static final int LOAD_MS = 5_000;
  private static final int SLOW_LINK_BYTES_PER_SECOND = 1_000_000;
  private static final int LEAKED_BYTES_PER_REQUEST = 16;

  /** Eviction begins near 200 MiB. Buffers may displace a few pages, but not the cache. */
  private static final long FULL_CACHE_BYTES = 160 << 20;

  private final Options options;
  private final Path directory;
  private final SoakDeployment deployment;
  private final SoakData data;
  private final Progress progress;
  private final Map<Member, Growth> growth = new LinkedHashMap<>();
  private final Set<String> findings = new LinkedHashSet<>();
  private List<Member> nodes;
  private SaturatingClients clients;
  private volatile int rounds;
  private long failovers;
  private int knownGaps;
  private long leakedBytes;

  SaturatingSoak(Options options, Path programs, Path directory) {
    this.options = options;
    this.directory = directory;
    deployment = new SoakDeployment(options, programs, directory);
    data = new SoakData(deployment, directory);
    progress = new Progress(directory);
  }

  /** Returns what went wrong, or null. */
  String run() throws IOException {
    progress.report("Files in " + directory);
    Runtime.getRuntime().addShutdownHook(new Thread(deployment::close));
    try (deployment) {
      deployment.start();
      nodes = deployment.shards.getFirst();
      for (int i = 0; isJudged() && i < WARM_UP_FAILOVERS; i++) {
        deployment.makePrimary(nodes, nodes.get(i % 2));
      }
      deployment.startBackup();
      data.fill();
      data.awaitBackup();
      runRounds();
      growth.forEach(
          (member, each) ->
              each.leaks()
                  .forEach(leak -> found(member.directory.getFileName() + " leaks " + leak)));
      data.checkLogs();
      progress.report("the backup restores all " + data.checkRestore("*") + " compared keys");
    } catch (IOException | IllegalStateException e) {
      found(e.toString());
    }
    return findings.isEmpty() ? null : String.join("\n", findings);
  }

  String summary() {
    return "No client saw an error in %d requests and %d failovers, and the backup has no gap. %s"
        .formatted(
            clients.requests.get(),
            failovers,
            isJudged()
                ? "Nothing grows with them."
                : "Judging growth takes " + MIN_JUDGED_MINUTES + " minutes.");
  }

  private boolean isJudged() {
    return options.leak() || options.soakMinutes() >= MIN_JUDGED_MINUTES;
  }

  private synchronized void found(String finding) {
    if (findings.add("round " + rounds + ": " + finding)) {
      progress.report("FOUND " + finding);
    }
  }

  private void runRounds() throws IOException {
    List<Member> entries = List.of(deployment.proxy, nodes.getFirst());
    try (SaturatingClients started = new SaturatingClients(deployment, entries, this::found)) {
      clients = started;
      boolean more;
      do {
        rounds++;
        if (options.leak()) { // The control needs only requests and failovers.
          handOver(nodes.get(1));
          handOver(nodes.getFirst());
        } else {
          clients.atRest(this::fillCache);
          runFaults();
        }
        more =
            progress.elapsedMs() < options.soakMinutes() * 60_000L
                || (isJudged() && rounds < Growth.MIN_SAMPLES);
        boolean isLast = !more;
        clients.atRest(() -> judge(isLast));
      } while (more);
    }
  }

  /** With short commands, so that a slow machine also spends its time on a full cache. */
  private Void fillCache() throws IOException {
    Member primary = Poll.patiently("a primary", () -> deployment.primaryAmong(nodes));
    long evicted = deployment.number(primary, "evicted_keys");
    try (RedisConnection connection = deployment.connect(deployment.proxy)) {
      call(connection, "SELECT", SaturatingClients.CACHE_DATABASE);
      for (int key = 0; deployment.number(primary, "evicted_keys") == evicted; ) {
        List<List<byte[]>> commands = new ArrayList<>();
        while (commands.size() < 500) {
          commands.add(
              words("SETRANGE", "cache:" + ++key, Integer.toString(key * 997 % 32_000), "x"));
          commands.add(words("EXPIRE", "cache:" + key, "3600"));
        }
        clients.pipeline(connection, commands);
      }
    }
    return null;
  }

  /** The first node is never ended. It serves its clients as a replica and as the primary. */
  private void runFaults() throws IOException {
    Member victim = nodes.get(1 + rounds / 2 % (nodes.size() - 1));
    load();
    handOver(victim);
    progress.report("slow links");
    deployment.limitLinks(SLOW_LINK_BYTES_PER_SECOND);
    load();
    deployment.limitLinks(0);
    boolean kills = rounds % 2 == 1;
    progress.report((kills ? "kill" : "restart") + " of the primary");
    if (kills) {
      deployment.kill(victim);
    } else {
      deployment.shutDown(victim);
    }
    failedOver();
    deployment.startNode(nodes, victim);
    load();
    clients.atRest(this::awaitWhole); // A slow machine takes minutes to catch up under load.

    handOver(nodes.getFirst());
  }

  private Void awaitWhole() throws IOException {
    deployment.awaitWhole(nodes);
    return null;
  }

  private void handOver(Member node) throws IOException {
    if (Poll.patiently("a primary", () -> deployment.primaryAmong(nodes)) != node) {
      progress.report("hand-over to " + node.directory.getFileName());
      deployment.makePrimary(nodes, node);
      failedOver();
    }
  }

  private void failedOver() throws IOException {
    failovers++;
    load();
    if (options.leak()) {
      deployment.order("ACL", "SETUSER", "leaked" + failovers);
    }
  }

  private void load() throws IOException {
    Clients.pause(LOAD_MS);
    clients.awaitProgress();
    long bytes = deployment.number(nodes.getFirst(), "used_memory_dataset");
    if (bytes < FULL_CACHE_BYTES && !options.leak()) {
      found("the cache has shrunk to " + (bytes >> 20) + " MiB");
    }
  }

  private Void judge(boolean isLast) throws IOException {
    long requests = clients.requests.get();
    progress.report("round %d: %d requests, %d failovers".formatted(rounds, requests, failovers));
    if (isLast) {
      data.checkReplicas();
    }
    try (RedisConnection connection = deployment.connect(deployment.proxy)) {
      call(connection, "SELECT", SaturatingClients.CACHE_DATABASE);
      call(connection, "FLUSHDB");
      for (;
          options.leak() && leakedBytes < LEAKED_BYTES_PER_REQUEST * requests;
          leakedBytes += 50_000) {
        call(connection, "SCRIPT", "LOAD", "return " + leakedBytes + " ".repeat(50_000));
      }
    }
    for (Member node : nodes) {
      Poll.patiently(
          "a snapshot to release the flushed keys",
          () ->
              deployment.number(node, "used_memory_dataset") < FULL_CACHE_BYTES / 10 ? node : null);
    }
    data.awaitBackup();
    List<String> gaps = data.gaps();
    gaps.stream().skip(knownGaps).forEach(this::found);
    knownGaps = gaps.size();
    for (Member member : List.of(deployment.proxy, deployment.backup, nodes.getFirst())) {
      sample(member, requests);
    }
    return null;
  }

  private void sample(Member member, long requests) throws IOException {
    Usage usage = new Usage(member);
    Path histogram =
        Files.createDirectories(directory.resolve("histograms"))
            .resolve(usage.name + "-round" + rounds);
    progress.report(usage.sample(deployment, histogram));
    if (member == deployment.backup && progress.elapsedMs() < ARCHIVE_WARM_UP_MS) {
      return;
    }
    Map<String, Long> counts = Growth.objectsIn(Files.readString(histogram));
    counts.merge("io.vigil.core.group.status.Observation", KEPT_OBSERVATIONS, Math::max);
    for (Resource resource : List.of(Resource.DESCRIPTORS, Resource.THREADS)) {
      counts.put(resource.label, usage.samples.get(resource).getLast());
    }
    long heapBytes = usage.samples.get(Resource.HEAP).getLast() * 1024;
    // How much of the backlog is on disk varies by more than a small leak.
    heapBytes -=
        nodes.contains(member) ? deployment.number(member, "mem_total_replication_buffers") : 0;
    Growth own = growth.computeIfAbsent(member, _ -> new Growth());
    own.add(new Growth.Sample(requests, failovers, heapBytes, counts));
    progress.report("           " + own.heapRates() + "; rising so far: " + own.leaks());
  }
}
