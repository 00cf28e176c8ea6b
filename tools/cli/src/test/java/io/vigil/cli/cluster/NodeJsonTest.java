package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.discovery.NodeLine;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class NodeJsonTest {

  /** The expected text is that of redis-cli 7.0.15. */
  @Test
  void aNodeIsWrittenAsInNodesJson() throws IOException {
    Node node = new Node(NodeAddress.parse("10.0.0.1:7000"));
    node.describe(
        NodeLine.parse(
                "aaaa 10.0.0.1:7000@17000 myself,master - 0 0 3 connected 0-5 7 [9->-bbbb]\n")
            .getFirst());
    assertThat(NodeJson.of(node, 1))
        .isEqualTo(
            "  {\n"
                + "    \"name\": \"aaaa\",\n"
                + "    \"host\": \"10.0.0.1\",\n"
                + "    \"port\": 7000,\n"
                + "    \"replicate\": null,\n"
                + "    \"slots\": [[0,5],[7]],\n"
                + "    \"slots_count\": 7,\n"
                + "    \"flags\": \"master\",\n"
                + "    \"current_epoch\": 3,\n"
                + "    \"cluster_errors\": 1,\n"
                + "    \"migrating\": {\"9\": \"bbbb\"}\n"
                + "  }");
  }
}
