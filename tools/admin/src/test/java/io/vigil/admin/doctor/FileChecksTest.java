package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Member;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import org.junit.jupiter.api.Test;

class FileChecksTest {
  private static final String IGNORED =
      """
      vigil_file_differences:2
      vigil_file_values_ignored:2
      vigil_file_difference0:setting=timeout,cause=ignored
      vigil_file_difference1:user=billing,cause=ignored
      """;

  private static Report examine(boolean forConsole, String info) {
    Member node = new Member(Address.of("a", 1));
    node.info = InfoFields.parse("run_id:1\n" + info);
    Report report = new Report(forConsole);
    new FileChecks(new Group("orders", node, List.of(), List.of()), report).run();
    return report;
  }

  @Test
  void anIgnoredChangeIsAWarning() {
    assertThat(examine(false, IGNORED).text())
        .contains("WARNING file-ignored: a:1", "not in effect for timeout, user billing.");
  }

  @Test
  void theConsoleNamesNoUser() {
    assertThat(examine(true, IGNORED).json()).contains("timeout, a user").doesNotContain("billing");
  }

  @Test
  void aValueThatACommandOverridesKeepsTheExitCode() {
    Report report =
        examine(
            false, "vigil_file_differences:3\nvigil_file_difference0:setting=hz,cause=overridden");
    assertThat(report.text()).contains("the files of a:1 for hz, 2 values that only the log names");
    assertThat(report.exitCode()).isZero();
  }

  @Test
  void anEarlierReleaseHasNoDifferences() {
    assertThat(examine(false, "").text().strip()).isEqualTo("No problems found.");
  }
}
