package io.vigil.core.group.health;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.group.health.PrimaryVerdict.Trouble;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryVerdictTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          '',                                 NONE,         ''
          p.flags=f,                          FAILING_DISK, ab
          pa.flags=f,                         FAILING_DISK, b
          pab.flags=f,                        NONE,         ''
          p.fsync=2000,                       SLOW_DISK,    ab
          p.fsync=2000 a.flags=q,             SLOW_DISK,    b
          p.fsync=2000 ab.fsyncPeak=300,      NONE,         ''
          p.fsync=2000 b.state=SILENT,        NONE,         ''
          p.fsync=2000 a.>b=NO_CONNECTION,    NONE,         ''
          p.fsync=100,                        NONE,         ''
          p.delay=100,                        SLOW_CPU,     ab
          p.delayPeak=5000,                   NONE,         ''
          pab.delay=400,                      NONE,         ''
          ab.>p=NO_CONNECTION,                CUT_OFF,      ab
          ab.>p=NO_CONNECTION a.flags=s,      BLOCKED,      ab
          ab.>p=NO_ECHO,                      BLOCKED,      ab
          a.>p=NO_ECHO a.flags=s,             NONE,         ''
          ab.>p=600,                          NONE,         ''
          ab.>p=600 a.flags=s,                NARROW_LINKS, ab
          ab.>p=600 a.flags=s p.stall=300,    NONE,         ''
          """)
  void whileItCommits(String exceptions, Trouble trouble, String successors) {
    assertVerdict("pab", exceptions, trouble, successors);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          pab,   '',                               BLOCKED,      ab
          pab,   ab.flags=q a.priority=0,          BLOCKED,      b
          pab,   ab.rate=50000,                    NARROW_LINKS, ab
          pab,   ab.rate=50000 ab.flags=q,         NONE,         ''
          pab,   ab.rate=50000 a.>b=300 b.>a=300,  NONE,         ''
          pab,   ab.rate=50000000,                 NONE,         ''
          pab,   a.flags=o,                        NONE,         ''
          pab,   a.flags=f,                        NONE,         ''
          pab,   a.busy=yes,                       NONE,         ''
          pab,   a.state=RECOVERING,               NONE,         ''
          pab,   a.>b=PASSED b.>a=PASSED,          NONE,         ''
          pabcd, cd.state=SILENT,                  NONE,         ''
          pabcd, cd.state=SILENT a.lag=0,          BLOCKED,      a
          """)
  void whileItsCommitsAreOverdue(
      String nodes, String exceptions, Trouble trouble, String successors) {
    assertVerdict(nodes, "p.flags=s p.commit=900 abcd.lag=900 " + exceptions, trouble, successors);
  }

  @ParameterizedTest
  @CsvSource({"900, 50, true", "300, 100, true", "900, 950, false", "150, 200, false"})
  void onlyDelaysThatWorkCannotExplainAreStarvation(long lateMs, long workedMs, boolean starved) {
    assertThat(SpeedMonitor.isStarved(1_000, lateMs, workedMs)).isEqualTo(starved);
  }

  private static void assertVerdict(
      String nodes, String exceptions, Trouble trouble, String successors) {
    SpareVerdict group = Snapshots.judge(nodes, exceptions);
    PrimaryVerdict verdict = PrimaryVerdict.of(group.primary(), group);

    assertThat(verdict.trouble()).isEqualTo(trouble);
    assertThat(verdict.successors().stream().map(Voter::name).collect(joining()))
        .isEqualTo(successors);
  }
}
