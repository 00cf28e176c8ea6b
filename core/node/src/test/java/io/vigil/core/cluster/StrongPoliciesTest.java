package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Address;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.commands.CommandPolicy;
import io.vigil.core.cluster.failover.ElectionPolicy;
import io.vigil.core.cluster.failover.ElectionPolicy.Eligibility;
import io.vigil.core.cluster.strong.ShardManager;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.cluster.strong.StrongMode;
import io.vigil.core.cluster.strong.StrongShard;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.role.ConsensusLog;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What strong mode changes for a primary with the slots up to 9999, whose peers the test edits. */
class StrongPoliciesTest {
  private static final String NODES =
      """
      %s 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-9999
      %s 10.0.0.2:6379@16379 master - 0 0 2 connected 10000-16383
      %s 10.0.0.3:6379@16379 master - 0 0 0 connected
      vars currentEpoch 2 lastVoteEpoch 0
      """
          .formatted("a".repeat(40), "b".repeat(40), "c".repeat(40));

  private CommandTester node;
  private Cluster cluster;
  private Consensus consensus;
  private StrongMode mode;
  private StrongShard shard;
  private ShardManager manager;
  private ClusterNode self;
  private ClusterNode other;
  private ClusterNode spare;

  private void start(boolean strong) {
    MemoryDisk disk = new MemoryDisk();
    disk.put("nodes.conf", Ascii.bytes(NODES));
    String options = "cluster-enabled yes\nappendonly yes\nappendfsync always\nvigil-consistency ";
    node = new CommandTester(options + (strong ? "strong" : "async"), disk);
    cluster = node.node().cluster();
    consensus = node.node().replication().consensus();
    self = cluster.map.myself();
    other = cluster.map.find("b".repeat(40));
    spare = cluster.map.find("c".repeat(40));
    pass(3);
    assertThat(consensus.isServing()).isEqualTo(strong);
    // The cluster keeps its own policies private; these decide from the same state.
    mode = new StrongMode(cluster.context);
    shard = (StrongShard) mode.ownership();
    manager =
        mode.newManager(cluster.membership, cluster.failover, cluster.roles, cluster.migrations);
    manager.bind(consensus, new ConsensusLog(node.node().replication(), () -> ""));
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      Heard.from(cluster, other.id());
      node.world().advanceMs(1_000);
    }
  }

  private String call(String command) {
    node.client().send(command.split(" ")).pump();
    return node.client().takeText().strip();
  }

  private static BitSet slots(String ranges) {
    return SlotRanges.parse(ranges);
  }

  private SlotLedger.Transfer transfer(boolean incoming, String ranges) {
    return new SlotLedger.Transfer(ranges, incoming, "group", other.id(), slots(ranges));
  }

  private void record(String owned, SlotLedger.Transfer... transfers) {
    shard.record(new SlotLedger(self.shardId(), slots(owned), List.of(transfers)));
    pass(1);
  }

  private void claimOwnSlot() {
    Heard.claim(cluster, other.id(), slots("9999-16383"));
    cluster.map.observeEpoch(other.configEpoch());
  }

  private boolean admits(ClusterNode primary, int marks) {
    return mode.elections()
        .admits(primary, new BusMessage.Header("", 0, 0, 0, null, "", null, 0, false, marks));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void consensusReplacesTheSafeguardsOfRedisCluster(boolean strong) {
    start(strong);
    ElectionPolicy elections = mode.elections();
    spare.set(NodeFlag.SUSPECTED, true);
    assertThat(
            List.of(
                elections.usesFencing(),
                elections.acceptsFence(),
                elections.allowsReplicaMigration(),
                elections.yieldsTo(spare),
                shard.adoptsKeys(),
                shard.mayFollow(other),
                mode.migration().trustsSlotMap(),
                admits(self, 0),
                admits(other, 0)))
        .containsOnly(!strong);
    assertThat(
            List.of(
                shard.withholds(10_000),
                shard.rejectsClaim(other, 0),
                mode.migration().needsKeysOf(0),
                mode.migration().exportHandoff(null) != null,
                elections.marks() == BusMessage.STRONG))
        .containsOnly(strong);
    assertThat(elections.eligibility(false))
        .isEqualTo(strong ? Eligibility.ELIGIBLE : Eligibility.DEPENDS_ON_DATA);
    assertThat(
            List.of(
                elections.yieldsTo(other),
                admits(self, BusMessage.STRONG),
                mode.migration().mayDeleteKeys(),
                manager.needsGroup(),
                manager.namesThisNode(),
                manager.mayDissolve()))
        .containsOnly(true);
    assertThat(
            List.of(
                shard.withholds(0),
                shard.rejectsClaim(other, 10_000),
                mode.migration().needsKeysOf(10_000),
                elections.wantsReplacement()))
        .containsOnly(false);

    CommandPolicy commands = mode.commands(cluster.migrations);
    commands.checkLeaveShard();
    commands.checkExport(slots("0-9"));
    commands.checkImport(strong ? "group" : null);
    assertThatThrownBy(() -> commands.checkImport(strong ? null : "group"))
        .hasMessageContaining("the same vigil-consistency");
    assertThat(manager.objectionToForming(true)).isEmpty();
    assertThat(call("CLUSTER SETSLOT 0 MIGRATING " + other.id()))
        .contains(strong ? "MIGRATESLOTS" : "+OK");
    assertThat(manager.objectionToForming(true).isEmpty()).isEqualTo(strong);
  }

  @Test
  void aStrongShardIsKnownByAnyOfItsWorkingNodes() {
    start(false);
    cluster.map.follow(spare, other);
    other.progress(0, BusMessage.READS_POSITION);
    assertThat(admits(other, 0)).isTrue();
    spare.progress(0, BusMessage.STRONG);
    assertThat(admits(other, 0)).isFalse();
    spare.set(NodeFlag.FAILED, true);
    assertThat(admits(other, 0)).isTrue();
    cluster.map.follow(self, other);
    mode.commands(cluster.migrations).checkTakeover();
    assertThat(manager.namesThisNode()).isFalse();
    other.progress(0, BusMessage.STRONG);
    assertThat(admits(other, 0)).isFalse();
    assertThatThrownBy(mode.commands(cluster.migrations)::checkTakeover)
        .hasMessageContaining("could lose");
  }

  @Test
  void onlyAStrongPrimaryOfThisShardWithALaterEpochSucceedsThisOne() {
    start(true);
    int marks = BusMessage.STRONG | BusMessage.READS_POSITION;
    other.progress(0, marks);
    assertThat(shard.isSuccessor(other)).isFalse();
    other.shardId(self.shardId());
    other.configEpoch(self.configEpoch());
    assertThat(shard.isSuccessor(other)).isFalse();
    other.configEpoch(self.configEpoch() + 1);
    assertThat(shard.isSuccessor(other) && shard.mayFollow(other)).isTrue();
    assertThat(shard.rejectsClaim(other, 0)).isFalse();
    other.progress(0, BusMessage.READS_POSITION);
    assertThat(shard.isSuccessor(other)).isFalse();
    other.progress(0, 0);
    assertThat(shard.mayFollow(other)).as("a Redis server").isFalse();
    other.dataReceivedMs(ClusterNode.NEVER);
    assertThat(shard.mayFollow(other)).as("not heard yet").isTrue();
    other.progress(0, marks);
    cluster.map.follow(other, self);
    assertThat(shard.isSuccessor(other)).isFalse();
  }

  @Test
  void aPeerHasLeftOnceItIsForgottenOrRepliesFromAnotherShard() {
    start(true);
    assertThat(manager.peers()).isEmpty();
    assertThat(manager.hasLeft("forgotten")).isTrue();
    spare.shardId("d".repeat(40));
    assertThat(manager.hasLeft(spare.id())).isFalse();
    spare.linkState(ClusterNode.LinkState.VERIFIED);
    assertThat(manager.hasLeft(spare.id())).isTrue();
    spare.shardId("");
    assertThat(manager.hasLeft(spare.id())).isFalse();
    spare.shardId(self.shardId());
    assertThat(manager.hasLeft(spare.id())).isFalse();
    cluster.map.follow(other, self);
    assertThat(manager.peers()).extracting(Address::host).containsExactly("10.0.0.2", "10.0.0.3");
    assertThat(mode.elections().wantsReplacement()).isFalse();
  }

  @Test
  void slotCommandsChangeTheLedgerExceptDuringATransfer() {
    start(true);
    assertThat(call("CLUSTER DELSLOTS 0 1") + call("CLUSTER ADDSLOTS 0")).isEqualTo("+OK+OK");
    assertThat(shard.ledger().owned()).isEqualTo(slots("0-0,2-9999"));
    record("10-9999", transfer(false, "0-9"), transfer(true, "10000-10009"));
    CommandPolicy commands = mode.commands(cluster.migrations);
    for (String moving : List.of("9-9", "10000-10000")) {
      commands.assign(slots(moving), false);
      assertThatThrownBy(() -> commands.assign(slots(moving), true))
          .hasMessageContaining("yet to finish");
    }
    assertThatThrownBy(commands::checkLeaveShard).hasMessageStartingWith("TRYAGAIN");
    assertThatThrownBy(() -> commands.checkExport(slots("9-10")))
        .hasMessageStartingWith("TRYAGAIN");
    assertThatThrownBy(commands::checkTakeover).hasMessageContaining("ACCEPT-LOSS");
    assertThat(manager.mayDissolve()).isFalse();
    assertThat(mode.migration().needsKeysOf(10_000)).isTrue();
  }

  @Test
  void theSlotMapFollowsTheLedgerAndKeepsALostSlotForTheNodeTimeout() {
    start(true);
    assertThat(call("SET b 1") + call("SET c 1")).isEqualTo("+OK+OK");
    record("5000-10009", transfer(false, "0-9"));
    long epoch = self.configEpoch();
    assertThat(epoch).isGreaterThan(other.configEpoch());
    assertThat(node.node().keyspace().database(0).size()).as("b is in slot 3300").isEqualTo(1);
    pass(13);
    assertThat(self.slots()).isEqualTo(slots("0-10009"));
    pass(2);
    assertThat(node.disk().bytes("nodes.conf")).asString().contains(" 0-9 5000-10009");
    assertThat(self.configEpoch()).isEqualTo(epoch);
  }

  @Test
  void aForeignClaimIsOutbidAtMostFourTimesInANodeTimeout() {
    start(true);
    claimOwnSlot();
    pass(1);
    assertThat(self.configEpoch()).isGreaterThan(other.configEpoch());
    claimOwnSlot();
    pass(2);
    assertThat(self.configEpoch()).isLessThan(other.configEpoch());
    pass(2);
    assertThat(self.configEpoch()).isGreaterThan(other.configEpoch());
    assertThat(self.slots()).isEqualTo(slots("0-9999"));
  }

  @Test
  void theLedgerNamesTheShardAndADamagedOneYieldsToTheSlotMap() {
    start(true);
    String id = "e".repeat(40);
    for (String ledger : List.of(id + "@0,9999", "@0,9999", "@0,16384", "@-1,5", "@5,4")) {
      consensus.changeSlots(ledger);
      pass(1);
      assertThat(shard.ledger().owned()).isEqualTo(slots("0-9999"));
      assertThat(self.shardId()).isEqualTo(id);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSoftResetTakesOnlyAStrongPrimaryOutOfItsShard(boolean strong) {
    start(strong);
    String id = self.shardId();
    call("CLUSTER RESET SOFT");
    assertThat(self.shardId().equals(id)).isEqualTo(!strong);
    assertThat(consensus.isServing() || manager.needsGroup()).isFalse();
    cluster.roles.assign(slots("0-9"), true);
    node.world().advanceMs(3_000);
    assertThat(shard.ledger().owned()).isEqualTo(slots(strong ? "0-9" : ""));
  }

  @Test
  void anOutcomeIsAskedOfTheRecordedNodeAndOfTheWorkingPrimariesInTurn() {
    start(true);
    assertThat(asked()).containsExactly("10.0.0.2", "nobody");
    spare.linkState(ClusterNode.LinkState.VERIFIED);
    assertThat(asked()).containsExactly("10.0.0.2", "10.0.0.3");
    other.linkState(ClusterNode.LinkState.VERIFIED);
    other.set(NodeFlag.FAILED, true);
    assertThat(asked()).containsOnly("10.0.0.3");
    other.set(NodeFlag.FAILED, false);
    cluster.map.follow(other, spare);
    assertThat(asked()).containsOnly("10.0.0.3");
    cluster.map.remove(other);
    spare.loseAddress();
    assertThat(asked()).containsOnly("nobody");
  }

  /** The hosts of four attempts, without repetitions. */
  private List<String> asked() {
    return IntStream.range(0, 4)
        .mapToObj(attempt -> shard.whomToAsk(transfer(true, "0-0"), attempt))
        .map(address -> address == null ? "nobody" : address.host())
        .distinct()
        .toList();
  }
}
