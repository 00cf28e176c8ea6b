package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.TestNet.Member;
import io.vigil.core.cluster.topology.ClientEndpoint;
import io.vigil.core.cluster.topology.ClientRoute;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodesText;
import org.junit.jupiter.api.Test;

class ClientEndpointTest {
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
