package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts a group in each way that docs/start/try-it.md shows. */
@Tag("slow")
@Tag("peer")
class GroupSetUpIT extends OperatorTasks {
  /**
   * Gives each machine a container network as Docker does, with the same private address. That of
   * db3 cannot reach its own published port.
   */
  private static final String NAT =
      """
      for n in 1 2 3; do
        ip netns add c$n
        ip -n db$n link add docker0 type veth peer name eth0 netns c$n
        ip -n db$n address add 172.17.0.1/24 dev docker0
        ip -n c$n address add 172.17.0.2/24 dev eth0
        ip -n db$n link set docker0 up
        ip -n c$n link set eth0 up
        ip -n c$n link set lo up
        ip -n c$n route add default via 172.17.0.1
        publish="tcp dport 7000 dnat to 172.17.0.2:6379"
        if [ $n = 3 ]; then publish="iif eth0 tcp dport 7000 dnat to 172.17.0.2:7000"; fi
        nsenter --net=/run/netns/db$n sh -ec "echo 1 > /proc/sys/net/ipv4/ip_forward; nft 'table ip nat {
          chain in { type nat hook prerouting priority -100; ip daddr 198.18.1.$n $publish; }
          chain out { type nat hook postrouting priority 100; masquerade; }
        }'"
      done
      sed 's/.* db3/127.0.0.1 db3/' /etc/hosts > hosts3
      start="vigil-server vigil.conf --daemonize yes --logfile vigil.log --vigil-http-port 9121"
      for n in 1 2 3; do mkdir db$n/vigil; cp vigil.conf db$n/vigil; done
      for n in 1 2; do (cd db$n/vigil; nsenter --net=/run/netns/c$n $start); done
      (cd db3/vigil; nsenter --net=/run/netns/c3 unshare --mount sh -ec \\
        "mount --bind $machines/hosts3 /etc/hosts; $start --port 7000")
      """;

  @Test
  void threeLinesMakeAGroup() throws IOException {
    terminal.run("machine db1 db2 db3; truncate -s 0 db?/etc/vigil/vigil.conf");
    terminal
        .steps("docs/start/try-it.md#start-a-group-by-hand")
        .configure("db1 db2 db3")
        .run("start db1 db2 db3");
    terminal.run(
        """
        vigil status -h db1 --wait
        redis-cli -e -h db2 set greeting hello
        lost=$(redis-cli -h db1 sentinel get-master-addr-by-name orders | head -1)
        other=$(seq -f db%g 3 | grep -vm1 $lost)
        ip -n $lost link set eth0 down
        """);
    terminal.await("redis-cli -h $other get greeting | grep hello");
    assertThat(terminal.run("redis-cli -h $other append greeting !")).isEqualTo("6");
  }

  /** The console's doctor must also examine every node, although the list has host names. */
  @Test
  void behindNat() throws IOException {
    Files.writeString(
        folder.resolve("vigil.conf"),
        terminal.steps("docs/operate/nodes.md#nat-and-mapped-ports").text());
    terminal.run("machine db1 db2 db3\n" + NAT);
    terminal.run(
        """
        primary() { redis-cli -h db1 -p 7000 sentinel get-master-addr-by-name mymaster | head -1; }
        vigil status -h db1 -p 7000 --wait
        first=$(primary)
        redis-cli -e -h db2 -p 7000 incr n
        redis-cli -e -h db1 -p 7000 sentinel failover mymaster
        """);
    terminal.await("primary | grep db | grep -v $first");
    terminal.await("vigil-cli -h db1 -p 7000 --doctor > report");
    assertThat(terminal.run("grep -cE '^(primary|replica) +db.:7000' report")).isEqualTo("3");
    assertThat(terminal.run("redis-cli -h db3 -p 7000 incr n")).isEqualTo("2");
    for (int n = 1; n <= 3; n++) {
      terminal.await(
          "nsenter --net=/run/netns/c"
              + n
              + " curl -s localhost:9121/console/status | grep -F"
              + " '\"findings\":[],\"unchecked\":[]'");
    }
  }

  @Test
  void overIpv6() throws IOException {
    terminal.run(
        """
        machine db1 db2 db3
        sed -i /^bind/d db?/etc/vigil/vigil.conf
        ip address add fd00::ff/64 dev switch nodad
        for n in 1 2 3; do ip -n db$n address add fd00::$n/64 dev eth0 nodad; done
        """);
    terminal
        .steps("docs/operate/nodes.md#ipv6")
        .configure("db1 db2 db3")
        .run("start db1 db2 db3; vigil status -h fd00::1 --wait")
        .rest();
  }
}
