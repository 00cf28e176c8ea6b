package io.vigil.core.group.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwitchVerdictTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          abc | ''                                  | YES          | abc | ''
          a   | a.lag=2000 a.clock=-1000            | YES          | a   | ''
          abc | a.state=SILENT                      | YES          | bc  | ''
          abc | a.>b=NO_ECHO a.>c=NO_ECHO           | YES          | bc  | ''
          abc | ab.priority=0                       | YES          | c   | ''
          a   | p.state=LEADING                     | NO_PRIMARY   | ''  | hears no primary
          a   | a.lag=2500                          | NOT_IN_SYNC  | ''  | a is 2.5 s behind
          abc | a.state=SILENT b.state=RECOVERING   | NOT_IN_SYNC  | ''  | a does not reply; b has not
          abc | ab.priority=0 c.state=SILENT        | NO_CANDIDATE | ''  | replica-priority 0
          abc | b.clock=-1500                       | WRONG_CLOCK  | ''  | b is 1.5 s off
          abc | c.small=1                           | TOO_SMALL    | ''  | c has too small a heap
          a   | a.flags=f                           | CANNOT_ELECT | ''  | a cannot write to its disk
          a   | a.fsync=900                         | CANNOT_ELECT | ''  | a has a slow disk
          a   | p.>a=NO_CONNECTION                  | CANNOT_ELECT | ''  | no new connection from p
          abc | a.lag=9000 b.flags=f                | CANNOT_ELECT | ''  | behind the primary; b cannot
          abc | bc.>a=UNTESTED b.>c=UNTESTED        | CANNOT_ELECT | ''  | no tested link
          abc | ab.priority=0 ab.>c=REFUSED         | CANNOT_ELECT | ''  | c fails the login
          """)
  void decides(
      String site,
      String exceptions,
      SwitchVerdict.Outcome outcome,
      String successors,
      String reason) {
    SwitchVerdict verdict = Snapshots.judgeSwitch(site, exceptions);
    assertThat(verdict.outcome()).isEqualTo(outcome);
    assertThat(verdict.successors().stream().map(Voter::name).collect(Collectors.joining()))
        .isEqualTo(successors);
    assertThat(verdict.obstacle()).contains(reason);
  }
}
