package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Member;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClockChecksTest {
  private static String examine(long roundTripMs, long... offsetsMs) {
    List<Member> members = new ArrayList<>();
    for (long offsetMs : offsetsMs) {
      Member member = new Member(Address.of("node" + members.size(), 1));
      member.clock = new Member.ClockOffset(offsetMs - roundTripMs, offsetMs);
      members.add(member);
    }
    Report report = new Report(false);
    ClockChecks.run(members, report);
    return report.text();
  }

  @Test
  void neitherTheDoctorsOwnClockNorASlowReplyIsAFinding() {
    assertThat(List.of(examine(0, 600_000, 600_400, 599_700), examine(5_000, 0, 4_000), examine(0)))
        .containsOnly("\nNo problems found.\n");
  }

  @Test
  void theMinorityIsNamed() {
    assertThat(examine(0, 0, 600_000, 0))
        .containsOnlyOnce("clocks-differ")
        .contains("node1", "600.0 s ahead of");
    assertThat(examine(0, 9_000, 9_000, 0))
        .containsOnlyOnce("clocks-differ")
        .contains("node2", "9.0 s behind");
  }

  @Test
  void theDoctorsClockBreaksATie() {
    assertThat(examine(0, -5_000, 0)).contains("node0").doesNotContain("node1");
    assertThat(examine(0, 0, 5_000)).contains("node1").doesNotContain("node0");
  }
}
