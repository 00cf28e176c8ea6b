package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.link.Dialer;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.WiredGroup;
import io.vigil.core.router.Directory;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HomeShardTest extends PrimaryFixture implements LocalSlots {
  private final HomeShard home = new HomeShard(forwarding, this);
  private String objection;
  private boolean first = true;

  private static KnownShard shard(String id, int port) {
    List<Address> nodes = List.of(new Address("127.0.0.1", port));
    Directory directory = new Directory(new Dialer(new ManualEnv().env(null), null, false), nodes);
    directory.offer(new ShardMap(1, 0, false, List.of(new Shard(id, nodes, false))));
    return directory.first();
  }

  @Test
  void aNodeKnowsItsShardByIdOrAddressAndRulesOutNoneWithoutAnId() {
    List<KnownShard> shards =
        List.of(shard(home.shardId(true), 1), shard("", 7000), shard("other", 1), shard("", 1));
    assertThat(shards).map(home::is).containsExactly(true, true, false, false);
    assertThat(shards).map(home::isCertainlyNot).containsExactly(false, false, true, false);
    assertThat(home.primaryMap()).isNull();
  }

  @Test
  void aNodeThatHasNoGroupYetGoesByItsListedPeers() {
    HomeShard empty =
        new HomeShard(
            WiredGroup.forwarding(
                new CommandTester(
                    "port 7000\nvigil-group 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002")),
            this);
    assertThat(Stream.of(shard("a", 7001), shard("a", 1), shard("", 1)).map(empty::is))
        .containsExactly(true, false, false);
    assertThat(empty.isCertainlyNot(shard("", 1))).isFalse();
    assertThat(empty.shardId(false)).isEmpty();
    assertThat(empty.primaryMap()).isNull();
    assertThat(empty.runsAtOnce(0)).isFalse();
  }

  @Test
  void onlyOwnedSlotsThatAreNotHeldBypassTheRouter() {
    assertThat(IntStream.of(-1, 0, 1, 2).mapToObj(home::runsAtOnce))
        .containsExactly(true, true, false, false);
    first = false;
    assertThat(IntStream.of(-1, 0).mapToObj(home::runsAtOnce)).containsExactly(false, true);
    objection = "TRYAGAIN";
    assertThat(home.runsAtOnce(0)).isFalse();
  }

  @Test
  void clusterClientsAndThoseOfADrainingNodeAreNotRouted() {
    assertThat(home.routes(own.session())).isTrue();
    own.session().clusterClient(true);
    assertThat(home.routes(own.session())).isFalse();
    forwarding.drain(List::of, 0, () -> {});
    assertThat(home.routes(group.connect(node).session())).isFalse();
  }

  @Test
  void aRememberedPasswordIsAcceptedWhileItsUserHasIt() {
    own.call("CONFIG SET requirepass pw", "AUTH pw");
    assertThat(home.accepts(own.session(), "pw")).isTrue();
    assertThat(home.accepts(own.session(), "old")).isFalse();
    assertThat(home.accepts(group.connect(node).session(), "old")).isTrue();
    own.session().authenticated(forwarding.identity("deleted"));
    assertThat(home.accepts(own.session(), "pw")).isFalse();
  }

  @Override
  public int database() {
    return 0;
  }

  @Override
  public BitSet owned() {
    return SlotRanges.parse("0-1");
  }

  @Override
  public BitSet held() {
    return SlotRanges.parse("1-1");
  }

  @Override
  public boolean isFirst() {
    return first;
  }

  @Override
  public String objection() {
    return objection;
  }

  @Override
  public boolean isSpread() {
    return true;
  }

  @Override
  public void sawCrossSlot(String command) {}

  @Override
  public void listen(LocalSlots.Listener listener) {}
}
