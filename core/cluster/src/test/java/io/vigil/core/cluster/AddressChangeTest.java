package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.TestNet.Member;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.node.MemoryDisk;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster heals after addresses change, and ignores strangers at its old addresses. */
final class AddressChangeTest {
  private final TestNet net = new TestNet();

  private Member member(int index) {
    return net.members.get(index);
  }

  /** Restarts all running members at 10.0.0.N, announcing the hostnames pod0, pod1 and so on. */
  private List<Member> restartAt(String lastBytes) {
    List<Member> before = net.members.stream().filter(member -> !member.stopped).toList();
    before.forEach(Member::stop);
    List<Member> after = new ArrayList<>();
    for (String last : lastBytes.split(" ", -1)) {
      int index = after.size();
      after.add(
          net.start(
              "10.0.0." + last,
              before.get(index).disk,
              "cluster-announce-hostname",
              "pod" + index));
    }
    net.passMs(10_000);
    return after;
  }

  private static void assertHealed(List<Member> members) {
    for (Member member : members) {
      assertThat(member.cluster.isWhole()).as(member.host).isTrue();
      assertThat(member.cluster.map.count()).isEqualTo(members.size());
      for (Member other : members) {
        assertThat(member.view(other).address().host()).isEqualTo(other.host);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"2 1 3 4", "2 3 4 1", "11 12 13 4", "11 12 13 1", "4 12 13 14"})
  void healsWhileOneKnownAddressReachesAMember(String addresses) {
    net.form(3, 1);
    assertHealed(restartAt(addresses));
  }

  @Test
  void healsOnceASingleHostnameResolves() {
    net.form(3, 1);
    restartAt("1 2 3 4");
    List<Member> moved = restartAt("11 12 13 14");
    assertThat(moved).noneMatch(member -> member.cluster.isOk());
    net.dns.put("pod2", "10.0.0.13");
    net.passMs(10_000);
    assertHealed(moved);
  }

  @Test
  void aHostnameThatLeadsToAStrangerJoinsNothing() {
    net.form(3, 0);
    List<Member> named = restartAt("1 2 3");
    Member stranger = net.start("10.0.0.50", new MemoryDisk());
    net.dns.put("pod2", stranger.host);
    named.get(2).stop();
    net.passMs(5000);
    assertThat(stranger.cluster.bus.received(BusMessage.Type.PING)).isPositive();
    assertThat(stranger.cluster.map.count()).isOne();
    assertThat(named.get(0).view(stranger)).isNull();
    assertThat(named.get(0).view(named.get(2)).address().host()).isEqualTo("10.0.0.3");
  }

  @Test
  void aPrimaryReplacedByAStrangerIsFailedOverWithoutAdoptingItsEpochs() {
    net.form(3, 1);
    long epoch = member(1).cluster.map.currentEpoch();
    member(0).stop();
    Member stranger = net.start(member(0).host, new MemoryDisk());
    stranger.cluster.map.observeEpoch(500);
    stranger.self().configEpoch(500);
    net.passMs(2 * TestNet.TIMEOUT_MS);
    assertThat(member(1).cluster.map.owner(0)).isSameAs(member(1).view(member(3)));
    assertThat(member(1).cluster.map.greatestEpoch()).isEqualTo(epoch + 1);
    assertThat(stranger.cluster.map.count()).isOne();
  }

  @Test
  void aLostAddressIsTriedAgainAfterARestart() {
    net.form(2, 0);
    member(1).stop();
    Member stranger = net.start(member(1).host, new MemoryDisk());
    net.passMs(3000);
    stranger.stop();
    member(0).stop();
    Member moved = net.start("10.0.0.11", member(0).disk);
    Member back = net.start(member(1).host, member(1).disk);
    net.passMs(10_000);
    assertHealed(List.of(moved, back));
  }
}
