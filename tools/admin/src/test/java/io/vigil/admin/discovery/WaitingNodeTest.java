package io.vigil.admin.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.core.observe.InfoFields;
import java.util.HashMap;
import org.junit.jupiter.api.Test;

class WaitingNodeTest {
  @Test
  void aDeposedPrimaryCountsAsNotCompared() {
    Member node = new Member(Address.of("a", 1));
    node.info =
        InfoFields.parse(
            "run_id:1\nrole:master\nvigil_group_name:g\nvigil_group_waiting_for:voters");
    Deployment deployment = new Deployment(null, new HashMap<>(), new HashMap<>());
    deployment.add(node, node);
    assertThat(deployment.replicas()).isEmpty();
    assertThat(deployment.unknown()).containsEntry(node.address, "it has no primary: voters");
  }
}
