package io.vigil.it.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plays a fault on all stores at once, and returns when they are whole again. */
record Injector(Path folder, List<Store> stores, Clients clients) {
  private static final int OUTAGE_MS = 12_000;
  private static final int STAGGER_MS = 3_000;

  private interface Steps {
    void playOn(Store store) throws IOException;
  }

  void inject(Fault fault) throws IOException {
    switch (fault) {
      case KILL -> onEach(Injector::killPrimary);
      case PLANNED_FAILOVER -> onEach(Injector::handOverThreeTimes);
      case ROLLING_RESTART -> onEach(Injector::restartInTurn);
      case LOST_MAJORITY -> onEach(store -> crash(store, store.ports().subList(0, 2), OUTAGE_MS));
      case STAGGERED_RESTART -> onEach(Injector::stopAndStartAll);
      case RESTART -> onEach(store -> crash(store, store.ports(), 0));
      case FROZEN_REPLICAS -> onEach(Injector::freezeReplicas);
      case FREEZE -> clients.freeze(OUTAGE_MS);
      case LOSS_3S -> loseReplies(3);
      case LOSS_8S -> loseReplies(8);
      case LOSS_70S -> loseReplies(70);
    }
    onEach(Store::awaitWhole);
  }

  private void onEach(Steps steps) {
    CompletableFuture.allOf(
            stores.stream().map(store -> begin(steps, store)).toArray(CompletableFuture[]::new))
        .join();
  }

  private static CompletableFuture<Void> begin(Steps steps, Store store) {
    Runnable play =
        () -> {
          try {
            steps.playOn(store);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    return CompletableFuture.runAsync(play, Thread::startVirtualThread);
  }

  private static void killPrimary(Store store) throws IOException {
    int primary = store.awaitWhole();
    store.stop(primary, "KILL");
    store.awaitSuccessor(primary);
    store.start(primary);
  }

  private static void handOverThreeTimes(Store store) throws IOException {
    for (int i = 0; i < 3; i++) {
      int primary = store.awaitWhole();
      store.handOver(primary);
      store.awaitSuccessor(primary);
      Await.sleep(STAGGER_MS); // The next one should also meet clients that are at work.
    }
  }

  private static void restartInTurn(Store store) throws IOException {
    for (int port : store.ports()) {
      store.awaitWhole();
      store.stopWithCare(port);
      store.start(port);
    }
  }

  private static void freezeReplicas(Store store) throws IOException {
    List<Integer> replicas = new ArrayList<>(store.ports());
    replicas.remove(Integer.valueOf(store.awaitWhole()));
    for (int port : replicas) {
      store.signal(port, "STOP");
    }
    Await.sleep(8_000);
    for (int port : replicas) {
      store.signal(port, "CONT");
    }
  }

  private static void crash(Store store, List<Integer> ports, int downMs) throws IOException {
    for (int port : ports) {
      store.stop(port, "KILL");
    }
    Await.sleep(downMs);
    for (int port : ports) {
      store.start(port);
    }
  }

  /** The primary goes first, so that there is a failover before the outage. */
  private static void stopAndStartAll(Store store) throws IOException {
    List<Integer> order = new ArrayList<>(store.ports());
    Collections.swap(order, 0, order.indexOf(store.awaitWhole()));
    for (int port : order) {
      store.stop(port, "TERM");
      Await.sleep(STAGGER_MS);
    }
    for (int port : order) {
      store.start(port);
      Await.sleep(STAGGER_MS);
    }
  }

  private void loseReplies(int seconds) throws IOException {
    String ports =
        stores.stream()
            .flatMap(store -> Stream.concat(store.ports().stream(), store.sentinelPorts().stream()))
            .distinct()
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    String script =
        """
        nft 'table ip outage { chain in { type filter hook input priority 0;
          ip daddr 127.0.0.1 tcp sport { %s } drop; }; }' &&
        sleep %d && nft delete table ip outage
        """
            .formatted(ports, seconds);
    assertThat(Script.run(folder, Map.of(), script)).isEqualTo(new Script.Result(0, ""));
  }
}
