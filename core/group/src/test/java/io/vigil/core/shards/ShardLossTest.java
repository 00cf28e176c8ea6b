package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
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

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # direction, the map lists, its move runs, slots once it has ended
          in,  own,   false, 0-19
          out, own,   false, 0-9
          in,  own,   true,
          in,  other, false,
          in,  ,      false,
          """)
  void aTransferWithALostShardCountsAsDone(
      String direction, String listed, boolean running, String owned) {
    SlotLedger ledger = SlotLedger.parse("0,9/m:" + direction + ":other:a:10,19");
    ShardMap map = listed == null ? null : ShardMap.parse("1;0;1;" + listed + "/0/a:1");
    assertThat(OwnShard.endIfLost(ledger, ledger.transfers().getFirst(), map, running))
        .isEqualTo(
            Optional.ofNullable(owned).map(range -> new SlotLedger("", slots(range), List.of())));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # direction of a transfer, other fact, final
          out, none,      true
          in,  none,      false
          in,  unsettled, true
          out, moving,    false
          out, early,     false
          out, awaiting,  false
          out, behind,    false
          """)
  void onlyLedgersThatCannotChangeAreCompared(String direction, String fact, boolean expected) {
    SlotLedger ledger = SlotLedger.parse("0,9/m:" + direction + ":other:a:10,19");
    boolean settled = !fact.equals("unsettled");
    String move = fact.equals("moving") ? "1" : "";
    var report =
        new ShardReport(
            "", List.of(), 1, ledger, settled, true, "", "", move, "", null, null, null, -1, null,
            0, null);
    var answer = new ShardLink.Answer(report, 5, fact.equals("awaiting"), !fact.equals("behind"));
    assertThat(answer.isFinalAfter(fact.equals("early") ? 5 : 4)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"in, '', 0-19", "out, 10-19, 0-9"})
  void aLedgerInDoubtKeepsItsImportButNotItsExport(
      String direction, String stored, String granted) {
    ShardReport doubted = report("0-9/m:" + direction + ":other:a:10-19?" + stored);
    assertThat(Reconciler.nextGrant(List.of(doubted, report("100-16383?"))))
        .contains(new Reconciler.Grant(doubted, slots(granted)));
  }

  @Test
  void slotsOnTheirWayAreNotGivenOut() {
    assertThat(Reconciler.nextGrant(List.of(report("0-9/m:out:other:a:10-19")))).isEmpty();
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
    SlotLedger ledger = SlotLedger.parse(parts[0].replace('-', ','));
    BitSet stored = slots(settled ? "" : parts[1]);
    return new ShardReport(
        text, List.of(), 1, ledger, settled, true, "", "", "", "", null, null, stored, -1, null, 0,
        null);
  }
}
