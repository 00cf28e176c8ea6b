package io.vigil.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.cli.verify.Peer.Prints;
import io.vigil.core.replication.verify.KeyPrint;
import java.nio.LongBuffer;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerdictTest {
  private final Verdict verdict = new Verdict(new Address.Tcp("replica", 1));
  private final BitSet all = (BitSet) verdict.open.clone();

  private static KeyPrint key(int id, long value) {
    return new KeyPrint(id, 0, "k" + id, "string", -1, value);
  }

  private static Prints prints(boolean listed, KeyPrint... keys) {
    long[] sums = new long[KeyPrint.BUCKETS];
    for (KeyPrint key : keys) {
      sums[KeyPrint.bucketOf(key.id())] += key.hashCode();
    }
    return new Prints(keys.length, LongBuffer.wrap(sums), listed ? List.of(keys) : null);
  }

  @Test
  void namesOnlyTheKeysOfABucketThatDiffer() {
    KeyPrint neighbour = key(1 + KeyPrint.BUCKETS, 1);
    verdict.compare(
        7,
        all,
        prints(true, key(1, 1), key(2, 1), neighbour),
        prints(true, key(1, 2), key(3, 1), neighbour));
    assertThat(verdict.lines())
        .containsExactly(
            "replica:1: DIFFERS at offset 7 (3 keys)",
            "  db0 \"k1\": value differs",
            "  db0 \"k2\": missing on the replica",
            "  db0 \"k3\": missing on the primary");
  }

  @Test
  void equalSumsNeedNoListing() {
    verdict.compare(7, all, prints(false, key(1, 1)), prints(false, key(1, 1)));
    assertThat(verdict.lines()).containsExactly("replica:1: identical at offset 7 (1 keys)");
  }

  @Test
  void aDifferenceThatIsOverwrittenBeforeItIsNamedStillCounts() {
    verdict.compare(7, all, prints(false, key(1, 1)), prints(false, key(1, 2)));
    assertThat(verdict.lines().getLast()).contains("at least 1 more");
    verdict.compare(
        9, (BitSet) verdict.open.clone(), prints(true, key(1, 3)), prints(true, key(1, 3)));
    assertThat(verdict.differs()).isTrue();
    assertThat(verdict.lines().getLast()).contains("overwritten");
  }
}
