package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.TestNet.Member;
import io.vigil.core.cluster.topology.ClientEndpoint;
import io.vigil.core.cluster.topology.ClientRoute;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodesText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientEndpointTest {
  @ParameterizedTest
  @CsvSource({"no, no, 7000", "no, yes, 7443", "yes, no, 7443", "yes, yes, 7000"})
  void aReplicaDialsThePortThatSuitsTlsReplication(String bus, String replication, int port) {
    TestNet net = new TestNet();
    // The port with the transport of the bus is always 7000.
    String[] ports =
        bus.equals("yes") ? new String[] {"7443", "7000"} : new String[] {"7000", "7443"};
    net.form(
        1,
        1,
        "port",
        ports[0],
        "tls-port",
        ports[1],
        "tls-cluster",
        bus,
        "tls-replication",
        replication);
    assertThat(net.members.get(1).followed).isEqualTo(net.members.get(0).host + ":" + port);
  }

  @Test
  void clientAddressesSpreadAndAreSaved() throws Exception {
    TestNet net = new TestNet();
    Member announcer =
        net.start(
            "cluster-announce-client-ipv4",
            "192.0.2.1",
            "cluster-announce-client-ipv6",
            "2001:db8::1",
            "cluster-announce-client-port",
            "80",
            "cluster-announce-client-tls-port",
            "44300",
            "availability-zone",
            "east");
    Member other = net.start();
    other.meet(announcer);
    net.passMs(3000);
    NodesText text = other.cluster.context.nodesText();
    assertThat(text.forClient(new ClientRoute(false, false, false)))
        .contains(" 192.0.2.1:80@", " 10.0.0.2:7000@");
    assertThat(text.forClient(new ClientRoute(false, true, true))).contains(" 2001:db8::1:44300@");

    ClusterMap loaded = new ClusterMap();
    new NodesText(loaded, 0, 0, false).read(text.forFile());
    ClusterNode node = loaded.find(announcer.self().id());
    assertThat(node.address().host()).isEqualTo(announcer.host);
    assertThat(node.clientEndpoint())
        .isEqualTo(new ClientEndpoint("192.0.2.1", "2001:db8::1", 80, 44300, "east"));
  }
}
