package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Member;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataChecksTest {
  private static Report examine(String fields) {
    Member node = new Member(Address.of("a", 1));
    node.info = InfoFields.parse("run_id:1\n" + fields);
    Report report = new Report(false);
    DataChecks.run(new Group("orders", node, List.of(), List.of()), report);
    return report;
  }

  @Test
  void anUnfinishedRestoreIsCritical() {
    assertThat(examine("vigil_import:id=restore-1,phase=copying,fence=0").exitCode()).isEqualTo(2);
    assertThat(examine("vigil_import:id=1,phase=copying,fence=0").exitCode()).isZero();
  }

  @Test
  void anImportThatKeepsClientsAwayIsNamed() {
    assertThat(examine("role:master\nvigil_import_closed:1").text()).contains("has not cut over");
  }
}
