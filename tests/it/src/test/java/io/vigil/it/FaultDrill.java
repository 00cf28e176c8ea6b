package io.vigil.it;

import static io.vigil.it.GroupProcesses.ask;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Takes applications through kills, freezes and planned failovers of their primary. */
public final class FaultDrill {
  /** A frozen primary stays so for this long after its successor has accepted a write. */
  private static final long OVERLAP_MS = 1_000;

  /** The drill then goes on without an application, and counts a late job as lost. */
  public static final Duration STUCK = Duration.ofSeconds(15);

  public enum Fault {
    KILL,
    FREEZE,
    PLANNED
  }

  /** Three data nodes, and whatever fails them over. */
  public interface Deployment {
    /** Returns the primary's port once any one node may fail. */
    int awaitWhole() throws IOException;

    /** The port of the primary as discovery names it now, or 0. */
    int namedPrimary() throws IOException;

    ServerProcess process(int port);

    void restart(int port) throws IOException;

    void handOver(int primary) throws IOException;
  }

  /** {@code excessMs} is the most by which a wait has exceeded the failover time of its round. */
  public record Row(
      String entry,
      String library,
      long errors,
      long lost,
      long duplicated,
      Map<Fault, Long> waitsMs,
      long excessMs,
      String details) {}

  private final Deployment deployment;
  private final List<Applications> entries;
  private final Map<Fault, LongSummaryStatistics> failoversMs = new EnumMap<>(Fault.class);
  private final Map<Tally, Map<Fault, Long>> waitsMs = new LinkedHashMap<>();
  private final Map<Tally, Long> excessMs = new LinkedHashMap<>();

  public FaultDrill(Deployment deployment, List<Applications> entries) {
    this.deployment = deployment;
    this.entries = entries;
    for (Applications entry : entries) {
      entry.tallies.values().forEach(tally -> waitsMs.put(tally, new EnumMap<>(Fault.class)));
    }
  }

  /** Prints the results as a Markdown table. */
  public List<Row> run(int rounds) throws IOException {
    return run(rounds, Fault.values());
  }

  public List<Row> run(int rounds, Fault... faults) throws IOException {
    entries.forEach(Applications::awaitWork);
    waitsMs.keySet().forEach(Tally::forgetErrors);
    for (int round = 0; round < rounds; round++) {
      for (Fault fault : faults) {
        inject(fault);
      }
    }
    List<Row> rows = rows();
    print(rows);
    return rows;
  }

  private void inject(Fault fault) throws IOException {
    int old = deployment.awaitWhole();
    waitsMs.keySet().forEach(Tally::takeLongestWaitMs);
    long began = System.nanoTime();
    switch (fault) {
      case KILL -> deployment.process(old).process().destroyForcibly();
      case FREEZE -> deployment.process(old).signal("STOP");
      case PLANNED -> deployment.handOver(old);
    }
    Await.until("a successor of " + old, Await.PATIENCE, () -> successorWrites(old));
    long failoverMs = (System.nanoTime() - began) / 1_000_000;
    failoversMs.computeIfAbsent(fault, unused -> new LongSummaryStatistics()).accept(failoverMs);
    if (fault == Fault.FREEZE) {
      Await.sleep(OVERLAP_MS);
      deployment.process(old).signal("CONT");
    } else if (fault == Fault.KILL) {
      Await.sleep(OVERLAP_MS / 2); // Its start would take the processors from the clients.
      deployment.restart(old);
    }
    deployment.awaitWhole();
    long whole = System.nanoTime();
    List<Tally> live =
        waitsMs.keySet().stream().filter(each -> each.worksSince(began - STUCK.toNanos())).toList();
    awaitUnlessStuck(whole, () -> live.stream().allMatch(each -> each.worksSince(whole)));
    System.out.println(fault + ": the failover took " + failoverMs + " ms");
    waitsMs.forEach(
        (tally, waits) -> {
          long waitMs = tally.takeLongestWaitMs();
          waits.merge(fault, waitMs, Math::max);
          excessMs.merge(tally, waitMs - failoverMs, Math::max);
        });
  }

  public static void awaitUnlessStuck(long sinceNanos, BooleanSupplier condition) {
    while (!condition.getAsBoolean() && System.nanoTime() - sinceNanos < STUCK.toNanos()) {
      Await.pause();
    }
  }

  private boolean successorWrites(int old) throws IOException {
    int named = deployment.namedPrimary();
    return named != 0 && named != old && ask(named, "INCR", "probe") instanceof Reply.Int;
  }

  /** A worker that is far from the primary falls behind, so this waits while backlogs shrink. */
  private static void awaitDeliveries(Map<Tally, Long> lasts) {
    LongSupplier missing =
        () -> lasts.keySet().stream().mapToLong(each -> each.lostUpTo(lasts.get(each))).sum();
    long before;
    do {
      before = missing.getAsLong();
      awaitUnlessStuck(
          System.nanoTime(),
          () -> lasts.keySet().stream().noneMatch(each -> each.hasPendingUpTo(lasts.get(each))));
    } while (missing.getAsLong() < before);
  }

  private List<Row> rows() {
    Map<Tally, Long> lasts = new LinkedHashMap<>();
    waitsMs.keySet().forEach(tally -> lasts.put(tally, tally.last()));
    awaitDeliveries(lasts);
    List<Row> rows = new ArrayList<>();
    for (Applications entry : entries) {
      entry.tallies.forEach(
          (library, tally) -> {
            long last = lasts.get(tally);
            rows.add(
                new Row(
                    entry.label,
                    library,
                    tally.errors(),
                    tally.lostUpTo(last),
                    tally.duplicated(),
                    waitsMs.get(tally),
                    excessMs.get(tally),
                    tally.toString()));
          });
    }
    return rows;
  }

  private void print(List<Row> rows) {
    failoversMs.forEach(
        (fault, times) ->
            System.out.printf(
                Locale.ROOT,
                "%s: %d failovers of %d to %d ms%n",
                fault,
                times.getCount(),
                times.getMin(),
                times.getMax()));
    System.out.println(
        "| Through | Client | Errors | Lost | Duplicated | Longest wait, ms: kill | freeze |"
            + " planned | Beyond the failover, ms |\n|---|---|--:|--:|--:|--:|--:|--:|--:|");
    for (Row row : rows) {
      System.out.printf(
          Locale.ROOT,
          "| %s | %s | %d | %d | %d | %d | %d | %d | %d |%n",
          row.entry,
          row.library,
          row.errors,
          row.lost,
          row.duplicated,
          row.waitsMs.getOrDefault(Fault.KILL, 0L),
          row.waitsMs.getOrDefault(Fault.FREEZE, 0L),
          row.waitsMs.get(Fault.PLANNED),
          row.excessMs);
    }
    rows.stream()
        .filter(row -> row.errors > 0)
        .forEach(row -> System.out.println(row.entry + " " + row.library + " " + row.details));
  }
}
