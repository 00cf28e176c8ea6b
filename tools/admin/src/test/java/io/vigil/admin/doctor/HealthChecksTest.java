package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Member;
import io.vigil.core.group.health.Defect;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HealthChecksTest {
  /** The primary runs a release without a verdict, so the replica's counts. */
  private static Report examine(String obstacle, String state) {
    Member primary = new Member(Address.of("a", 1));
    primary.info = InfoFields.parse("run_id:1");
    Member replica = new Member(Address.of("b", 1));
    replica.info =
        InfoFields.parse(
            String.join(
                "\n",
                "run_id:2",
                "vigil_group_failover_obstacle:" + obstacle,
                "vigil_group_health0:addr=a:1,state=ok",
                "vigil_group_health1:addr=c:1,state=" + state + ",cause=is slow: 2 s"));
    Report report = new Report(false);
    new HealthChecks(new Group("orders", primary, List.of(replica), List.of()), report).run();
    return report;
  }

  @Test
  void aHealthyGroupHasNoFindings() {
    assertThat(examine("", "ok").text()).isEqualTo("\nNo problems found.\n");
  }

  /** Only a standby can be too small, which the verdict on a switch of sites reports. */
  @ParameterizedTest
  @EnumSource(names = "TOO_SMALL", mode = EnumSource.Mode.EXCLUDE)
  void everySicknessIsAWarningWhileThereAreEnoughSpares(Defect.Kind kind) {
    assertThat(examine("", kind.code()).exitCode()).isEqualTo(kind.isSickness() ? 1 : 0);
  }

  @Test
  void aSickNodeThatIsNeededIsCritical() {
    Report report = examine("Too few", "slow-disk");
    assertThat(report.exitCode()).isEqualTo(2);
    assertThat(report.text())
        .contains("slow-disk: c:1", "It is slow: 2 s.")
        .doesNotContain("Too few");
  }

  @Test
  void anObstacleWithAnUnknownCauseIsStillCritical() {
    Report report = examine("Too few", "from-a-later-release");
    assertThat(report.exitCode()).isEqualTo(2);
    assertThat(report.text()).contains("Too few.");
  }
}
