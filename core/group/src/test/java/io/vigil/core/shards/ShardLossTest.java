package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.router.Shard;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardLossTest {
  // A shard is its slots. "?" puts its ledger in doubt, and is followed by the slots with keys.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # shards, the one that gets a grant, its slots
          0-99 100-16383,        ,
          0-99 200-16383,        0, 0-199
          0-99 50-16383?,        1, 100-16383
          0-99 ?,                1, 100-16383
          0-99? 200-16383?,      0, 0-99
          0-99?0-299 200-16383?, 0, 0-199
          100-199? 0-9?,         1, 0-9
          """)
  void everySlotGetsOneOwnerAgain(String shards, Integer index, String slots) {
    List<ShardReport> all = Stream.of(shards.split(" ")).map(ShardLossTest::report).toList();
    assertThat(Reconciler.nextGrant(all))
        .isEqualTo(
            Optional.ofNullable(index).map(at -> new Reconciler.Grant(all.get(at), slots(slots))));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # a new group's nodes, at the first group's, relaxed, loss
          x y z, false, true,  NONE
          a b c, false, true,  GONE
          a b c, false, false, UNPROVEN
          a b c, true,  true,  UNPROVEN
          a y z, false, true,  UNPROVEN
          """)
  void onlyARelaxedShardIsReplacedWithoutTheOperator(
      String nodes, boolean first, boolean relaxed, Admission.Loss expected) {
    Shard shard = new Shard("id", addresses("a b c"), false);
    assertThat(Admission.Loss.of(shard, addresses(nodes), first, relaxed)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # works, silent ms, loss
          true,  9000, NONE
          false, 4999, UNPROVEN
          false, 5000, GONE
          """)
  void theOperatorGivesUpOnlyASilentShard(boolean works, long silentMs, Admission.Loss expected) {
    assertThat(Admission.Loss.of(works, silentMs)).isEqualTo(expected);
  }

  private static List<Address> addresses(String hosts) {
    return Stream.of(hosts.split(" ")).map(host -> new Address(host, 1)).toList();
  }

  private static BitSet slots(String range) {
    return SlotLedger.parse(range.replace('-', ',')).owned();
  }

  private static ShardReport report(String text) {
    String[] parts = text.split("\\?", -1);
    boolean settled = parts.length == 1;
    SlotLedger ledger = new SlotLedger("", slots(parts[0]), List.of());
    BitSet stored = slots(settled ? "" : parts[1]);
    return new ShardReport(
        text, List.of(), 1, ledger, settled, true, "", "", "", "", null, null, stored, -1, null,
        false, 0, null);
  }
}
