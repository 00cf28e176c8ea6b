package io.vigil.core.sentinel.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import org.junit.jupiter.api.Test;

final class InfoReportTest {
  @Test
  void infoGivesRoleReplicasAndPlaceInTheStream() {
    InfoReport primary =
        InfoReport.parse(
            "# Server\r\nrun_id:0123456789012345678901234567890123456789\r\nrole:master\r\n"
                + "slave0:ip=10.0.0.2,port=6380,state=online,offset=1,lag=0\r\n"
                + "slave1:ip=,port=0,state=online\r\n");
    assertThat(primary.isPrimary).isTrue();
    assertThat(primary.runId).isEqualTo("0123456789012345678901234567890123456789");
    assertThat(primary.replicas).containsExactly(new Address("10.0.0.2", 6380));

    InfoReport replica =
        InfoReport.parse(
            "role:slave\r\n"
                + "master_host:10.0.0.1\r\n"
                + "master_port:6379\r\n"
                + "master_link_status:down\r\n"
                + "master_link_down_since_seconds:3\r\n"
                + "slave_priority:0\r\n"
                + "slave_repl_offset:99\r\n");
    assertThat(replica.isPrimary).isFalse();
    assertThat(replica.linkUp).isFalse();
    assertThat(replica.linkDownMs).isEqualTo(3000);
    assertThat(replica.priority).isZero();
    assertThat(replica.offset).isEqualTo(99);
  }
}
