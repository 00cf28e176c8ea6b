package io.vigil.core.group.health;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpareVerdictTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          pab,   '',                           YES,            ''
          p,     '',                           TOO_FEW_SPARES, ''
          pa,    '',                           TOO_FEW_SPARES, ''
          pab,   b.state=SILENT,               TOO_FEW_SPARES, b:unreachable
          pab,   ab.state=RECOVERING,          NO_MAJORITY,    a:catching-up b:catching-up
          pab,   p.state=SILENT,               NO_PRIMARY,     p:unreachable
          pab,   p.state=LEADING,              NO_PRIMARY,     ''
          pab,   b.priority=0,                 YES,            ''
          pab,   ab.priority=0,                NO_CANDIDATE,   ''
          pab,   b.lag=2000,                   YES,            ''
          pab,   b.lag=2001,                   TOO_FEW_SPARES, b:lagging
          pab,   b.lag=-1,                     TOO_FEW_SPARES, b:catching-up
          pab,   ab.lag=5000 p.commit=5000,    TOO_FEW_SPARES, p:not-committing
          pab,   p.flags=f,                    TOO_FEW_SPARES, p:disk-failing
          pab,   b.fsync=300 b.lag=9000,       TOO_FEW_SPARES, b:slow-disk
          pab,   b.fsyncPeak=3000,             YES,            ''
          pab,   pab.fsync=300,                YES,            ''
          pab,   pab.fsync=500,                TOO_FEW_SPARES, p:slow-disk a:slow-disk b:slow-disk
          pab,   b.delay=50,                   TOO_FEW_SPARES, b:stalling
          pab,   pab.delay=50,                 YES,            ''
          pab,   a.>b=UNTESTED,                TOO_FEW_SPARES, a:untested
          pab,   pa.>b=1500,                   TOO_FEW_SPARES, b:slow-link
          pab,   pa.>b=1500 b.stall=400,       YES,            ''
          pab,   a.>b=NO_ECHO,                 TOO_FEW_SPARES, a:loses-packets b:loses-packets
          pab,   pa.>b=NO_CONNECTION,          TOO_FEW_SPARES, b:takes-no-connections
          pab,   pa.>b=REFUSED b.lag=9000,     TOO_FEW_SPARES, b:login-refused
          pab,   b.vitals=/x//////// b.lag=-1, TOO_FEW_SPARES, b:catching-up
          pabcd, d.flags=f,                    YES,            d:disk-failing
          pabcd, c.state=SILENT d.lag=9000,    TOO_FEW_SPARES, c:unreachable d:lagging
          pabcd, a.>b=NO_CONNECTION,           YES,            a:cannot-connect b:takes-no-connections
          """)
  void judges(String nodes, String exceptions, SpareVerdict.Outcome outcome, String defects) {
    SpareVerdict verdict = Snapshots.judge(nodes, exceptions);

    assertThat(verdict.outcome()).isEqualTo(outcome);
    assertThat(
            verdict.defects().stream()
                .map(each -> each.voter().name() + ":" + each.kind().code())
                .collect(joining(" ")))
        .isEqualTo(defects);
  }

  @Test
  void writesThatNeedEveryReplicaLeaveNoSpare() {
    assertThat(SpareVerdict.of(Snapshots.judge("pab", "").voters(), 3).obstacle())
        .isEqualTo("Losing a node would leave fewer than the 3 that a write needs");
  }
}
