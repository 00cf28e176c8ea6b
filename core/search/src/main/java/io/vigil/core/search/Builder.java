package io.vigil.core.search;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.env.Env;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.search.index.Build;
import io.vigil.core.search.index.SearchIndex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs the builds of a node's indexes in short steps between commands. */
final class Builder {
  private static final long STEP_NANOS = 1_000_000;

  /** Ends a step where the clock stands still, as in a simulation. */
  private static final long STEP_UNITS = 40_000;

  /** Clients' writes commit behind these steps, which the replicas must repeat. */
  private static final int MAX_UNCOMMITTED_STEPS = 8;

  private static final int INLINE_KEYS = 5_000;
  private static final long RETRY_NANOS = 50_000_000;

  private final Search search;
  private final Env env;
  private final Propagation propagation;
  private final Search.Conditions node;
  private final ArrayDeque<Long> uncommitted = new ArrayDeque<>();
  private boolean isScheduled;
  private int turn;

  Builder(Search search, Env env, Propagation propagation, Search.Conditions node) {
    this.search = search;
    this.env = env;
    this.propagation = propagation;
    this.node = node;
  }

  /** Follows FT.CREATE and FT.ALTER. A small database is indexed within the command. */
  void begin(DataInvocation call, Arguments words, SearchIndex index) {
    if (!call.origin().mustObey() || !index.hasHnsw()) {
      List<byte[]> keys =
          index.database().size() > INLINE_KEYS ? List.of() : work(index, Long.MAX_VALUE);
      if (index.build.isThrough()) {
        index.build.finish();
      }
      if (guides(index)) {
        byte[][] command = new byte[words.count()][];
        Arrays.setAll(command, words::copy);
        call.alsoPropagate(command);
        call.rewrite(IndexRecord.command(index.build.report(keys)));
      }
    }
    wake();
  }

  void wake() {
    if (!isScheduled && !pending().isEmpty()) {
      isScheduled = true;
      env.timers().afterOutput(this::step);
    }
  }

  private boolean guides(SearchIndex index) {
    return index.hasHnsw() && propagation.isPrimary();
  }

  private boolean owesReport(SearchIndex index) {
    return index.build.isUnreported && guides(index);
  }

  private List<SearchIndex> pending() {
    return search.all().stream()
        .filter(
            index -> (!index.build.isComplete() || owesReport(index)) && !index.build.isRestoring())
        .filter(index -> propagation.isPrimary() || !index.build.followsPrimary())
        .filter(
            index ->
                !index.build.lacksMemory()
                    || env.clock().monotonicNanos() >= index.build.retryAtNanos)
        .toList();
  }

  /** After an obstacle, the next periodic task tries again. */
  private void step() {
    isScheduled = false;
    List<SearchIndex> pending = pending();
    if (pending.isEmpty() || !node.mayBuild()) {
      return;
    }
    SearchIndex index = pending.get(Math.floorMod(turn++, pending.size()));
    Build build = index.build;
    if (owesReport(index)) {
      send(build.takeOver(), 0);
      wake();
      return;
    }
    uncommitted.removeIf(
        offset -> !propagation.isPrimary() || offset > node.offset() || node.isCommitted(offset));
    Search.Room room = build.isThrough() ? Search.Room.FREE : node.makeRoom();
    // No query may see a graph that the next primary could still build differently.
    if (room == Search.Room.PENDING
        || uncommitted.size() >= (build.isThrough() ? 1 : MAX_UNCOMMITTED_STEPS)) {
      turn--;
      isScheduled = true;
      env.timers().schedule(1, this::step);
      return;
    }
    if (index.hasHnsw() && !guides(index)) {
      build.stepsAlone();
    }
    long startNanos = env.clock().monotonicNanos();
    List<byte[]> keys = List.of();
    if (build.isThrough()) {
      build.finish();
    } else {
      build.lacksMemory(room == Search.Room.NONE);
      keys = work(index, startNanos + STEP_NANOS);
    }
    long tookNanos = env.clock().monotonicNanos() - startNanos;
    if (guides(index) && (!keys.isEmpty() || build.isComplete())) {
      send(build.report(keys), tookNanos);
    }

    if (build.lacksMemory()) {
      // A large key can take long to turn out too large again.
      build.retryAtNanos = startNanos + Math.max(RETRY_NANOS, 50 * tookNanos);
    }
    wake();
  }

  private void send(byte[] report, long tookNanos) {
    propagation.also(0, Arguments.of(IndexRecord.command(report)));
    propagation.flushOutsideUnit();
    uncommitted.add(node.offset());
    node.changed(tookNanos);
  }

  private List<byte[]> work(SearchIndex index, long endNanos) {
    Build build = index.build;
    List<byte[]> keys = new ArrayList<>();
    for (long units = 0; units < STEP_UNITS && !build.isThrough() && !build.lacksMemory(); ) {
      units += build.step(keys);
      if (env.clock().monotonicNanos() > endNanos) {
        break;
      }
    }
    return keys;
  }
}
