package io.vigil.cli.verify;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Deployment;
import io.vigil.cli.verify.Peer.Prints;
import io.vigil.core.replication.verify.KeyPrint;
import java.io.Closeable;
import java.io.IOException;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Compares the replicas of one primary, in rounds. The first round sums all keys by bucket. If they
 * were too many to list, later rounds list the buckets that differed, as many as fit.
 */
final class Comparison implements Closeable {
  /** Every round reads the whole keyspace, so naming stops after this many. */
  private static final int NAMING_ROUNDS = 10;

  /** So many keys with names of about 80 bytes fit into a listing. */
  private static final int LISTED_KEYS = 8000;

  private final Deployment deployment;
  private final Address primary;
  private final List<Verdict> verdicts;
  private final Consumer<String> notes;
  private final Map<Address, Peer> peers = new HashMap<>();
  private int bucketsPerRound = KeyPrint.BUCKETS;

  Comparison(Deployment deployment, Address primary, Consumer<String> notes) {
    this.deployment = deployment;
    this.primary = primary;
    this.verdicts = deployment.replicas().get(primary).stream().map(Verdict::new).toList();
    this.notes = notes;
  }

  List<Verdict> run() {
    try {
      while (unfinished().stream().anyMatch(each -> !each.isCompared())) {
        BitSet all = new BitSet();
        all.set(0, KeyPrint.BUCKETS);
        round(all, unfinished().stream().filter(each -> !each.isCompared()).toList());
      }
      for (int i = 0; i < NAMING_ROUNDS && !unfinished().isEmpty(); i++) {
        round(nextBuckets(), unfinished());
      }
    } catch (IOException e) {
      unfinished().forEach(each -> each.problem = "primary: " + e.getMessage());
    }
    return verdicts;
  }

  private List<Verdict> unfinished() {
    return verdicts.stream().filter(each -> each.problem == null && !each.open.isEmpty()).toList();
  }

  /** A replica that differs little comes first, so that one that differs much cannot hide it. */
  private BitSet nextBuckets() {
    BitSet buckets = new BitSet();
    unfinished().stream()
        .sorted(Comparator.comparingInt(each -> each.open.cardinality()))
        .flatMapToInt(each -> each.open.stream())
        .distinct()
        .limit(bucketsPerRound)
        .forEach(buckets::set);
    return buckets;
  }

  /** Throws if the primary fails; a replica's failure goes into its verdict. */
  private void round(BitSet buckets, List<Verdict> replicas) throws IOException {
    String id = UUID.randomUUID().toString().replace("-", "");
    peer(primary).prepare(id, buckets);
    forEach(replicas, each -> peer(each.replica).prepare(id, buckets));
    if (replicas.stream().allMatch(each -> each.problem != null)) {
      return;
    }
    long offset = peer(primary).start();
    Prints expected = peer(primary).await(offset);
    if (expected == null) {
      return;
    }
    forEach(
        replicas,
        each -> {
          Prints own = peer(each.replica).await(offset);
          if (own != null) {
            each.compare(offset, buckets, expected, own);
            if (expected.listing() == null || own.listing() == null) {
              shrink(buckets.cardinality(), Math.max(expected.keys(), own.keys()));
            }
          }
        });
  }

  /** The {@code keys} of so many buckets did not fit into a listing. */
  private void shrink(int buckets, long keys) {
    long fitting = Math.min(buckets / 4, (long) buckets * LISTED_KEYS / Math.max(1, keys));
    bucketsPerRound = Math.clamp(fitting, 1, bucketsPerRound);
  }

  private interface Step {
    void run(Verdict replica) throws IOException;
  }

  private static void forEach(List<Verdict> replicas, Step step) {
    for (Verdict replica : replicas) {
      try {
        if (replica.problem == null) {
          step.run(replica);
        }
      } catch (IOException e) {
        replica.problem = String.valueOf(e.getMessage());
      }
    }
  }

  private Peer peer(Address address) throws IOException {
    if (!peers.containsKey(address)) {
      peers.put(address, new Peer(address, deployment.connect(address), notes));
    }
    return peers.get(address);
  }

  @Override
  public void close() throws IOException {
    for (Peer peer : peers.values()) {
      peer.close();
    }
  }
}
