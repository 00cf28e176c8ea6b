package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Watch;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuaranteeTest {
  private static final String VIGIL = "vigil_version:1";
  private static final String WAITS = VIGIL + " vigil_min_replicas_to_answer:auto";
  private static final String IN_SYNC = WAITS + " vigil_in_sync_replicas:1";

  private static Member node(String info, String config) {
    Member node = new Member(Address.of("a", 1));
    node.info = InfoFields.parse("run_id:1\n" + info.replace(' ', '\n'));
    node.config = InfoFields.parse(config);
    return node;
  }

  private static Group watched(String primaryInfo, String primaryConfig, String replicaInfo) {
    Watch watch = new Watch(node(VIGIL, ""), InfoFields.parse(""), List.of(), List.of(), "OK");
    Member replica = node("master_host:a " + replicaInfo, "");
    return new Group("orders", node(primaryInfo, primaryConfig), List.of(replica), List.of(watch));
  }

  @Test
  void aPrimaryThatWaitsForItsReplicasLosesNothing() {
    Group group = watched(IN_SYNC, "", VIGIL);
    assertThat(Guarantee.whyAsynchronous(group)).isNull();
    assertThat(Guarantee.of(group)).startsWith("Synchronous replication");
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', " + VIGIL + ", the primary runs Redis or Valkey",
    VIGIL + ", vigil-min-replicas-to-answer:0, " + VIGIL + ", vigil-min-replicas-to-answer is 0",
    WAITS + ", vigil-min-sentinels-to-write:0, " + VIGIL + ", vigil-min-sentinels-to-write is 0",
    WAITS + ", '', " + VIGIL + ", a Sentinel runs Redis or Valkey",
    WAITS + " cluster_enabled:1, '', " + VIGIL + ", a primary of the cluster runs Redis or Valkey",
    IN_SYNC + ", '', '', only replicas that run Redis or Valkey can take over"
  })
  void theCauseOfAsynchronousReplicationIsNamed(
      String primaryInfo, String primaryConfig, String replicaInfo, String cause) {
    assertThat(Guarantee.whyAsynchronous(watched(primaryInfo, primaryConfig, replicaInfo)))
        .startsWith(cause);
  }
}
