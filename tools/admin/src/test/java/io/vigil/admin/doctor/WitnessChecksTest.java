package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Member;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WitnessChecksTest {
  private static Member node(String host, String... fields) {
    Member node = new Member(Address.of(host, 1));
    node.info = InfoFields.parse("run_id:1\n" + String.join("\n", fields));
    return node;
  }

  private static Member voter(String host, String zone, String... fields) {
    return node(
        host,
        "vigil_consistency:strong\nvigil_is_voter:1\navailability_zone:" + zone,
        String.join("\n", fields));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          c:1 | c:1 | C:1 | ''
          ''  | ''  | ''  | ''
          c:1 | c:1 | ''  | Its witness is c:1, but vigil-group-witness is not set on b:1.
          c:1 | b:1 | c:1 | Its witness is c:1, but vigil-group-witness is b:1 on a:1.
          ''  | c:1 | c:1 | It has no witness, but vigil-group-witness is c:1 on a:1, and c:1 on b:1.
          """)
  void linesAreComparedWithTheActualWitness(String witness, String a, String b, String finding) {
    Map<String, String> lines = new TreeMap<>(Map.of("a:1", a, "b:1", b));
    assertThat(WitnessChecks.lineDifference(Address.parse(witness), lines).orElse(""))
        .isEqualTo(finding);
  }

  /** The first column is the primary's own flag, and empty if it cannot be examined. */
  @ParameterizedTest
  @CsvSource({
    "0, 0, a:1,",
    "0, 1, a:1,",
    "1, 0, a:1, SINGLE_COPY",
    " , 1, a:1, SINGLE_COPY",
    " , 1, '', ONLY_COPY_MISSING",
    " , 0, '',"
  })
  void thePrimaryKnowsBestHowManyCopiesThereAre(
      Integer own, int heard, String named, Check expected) {
    Member primary =
        own == null ? null : node("a", "vigil_group_single_copy:" + own, "vigil_group_primary:a:1");
    Member other = node("b", "vigil_group_single_copy:" + heard, "vigil_group_primary:" + named);
    Report report = new Report(false);
    new WitnessChecks(
            "g", primary == null ? List.of(other) : List.of(other, primary), primary, report)
        .run();
    assertThat(report.messages((check, critical) -> true))
        .hasSize(expected == null ? 0 : 1)
        .isEqualTo(report.messages((check, critical) -> critical && check == expected));
  }

  @ParameterizedTest
  @CsvSource({"3, only one copy, have one copy", "5, only in the site of a:1, only in one site"})
  void theFindingAndTheGuaranteeSayWhereWritesCanBeConfined(
      int voters, String finding, String guarantee) {
    Member primary =
        voter(
            "a",
            "",
            "vigil_voters:" + voters,
            "vigil_group_single_copy:1",
            "vigil_group_primary:a:1");
    Report report = new Report(false);
    new WitnessChecks("g", List.of(primary), primary, report).run();
    assertThat(report.messages((check, critical) -> critical))
        .singleElement()
        .asString()
        .contains(finding);

    Group group = new Group("g", primary, List.of(), List.of(), List.of(voter("w", "")));
    assertThat(Guarantee.of(group)).contains(guarantee).doesNotContain("majority of the voters");
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "0, 2"})
  void aWitnessIsASpareVoterOnlyWithItsVote(int votes, int exitCode) {
    Member witness = node("c", "vigil_is_voter:" + votes, "vigil_voter_durable:1");
    Member primary = voter("a", "", "vigil_voters:3", "vigil_voter_durable:1");
    List<Member> replicas = List.of(voter("b", "", "vigil_voter_durable:1"));
    Report report = new Report(false);
    new DurabilityChecks(new Group("g", primary, replicas, List.of(), List.of(witness)), report)
        .run();
    assertThat(report.exitCode()).isEqualTo(exitCode);
  }

  @ParameterizedTest
  @CsvSource({"third, 0", "east, 1"})
  void aWitnessNeedsAZoneOfItsOwnButNoCopyThere(String zone, int findings) {
    List<Member> replicas = List.of(voter("b", "east"), voter("c", "west"), voter("d", "west"));
    Member primary = voter("a", "east", "vigil_voters:5");
    Report report = new Report(false);
    Group group = new Group("g", primary, replicas, List.of(), List.of(voter("e", zone)));
    new ZoneChecks(List.of(group), report).run();
    assertThat(report.messages((check, critical) -> true))
        .hasSize(findings)
        .allMatch(text -> text.contains("Zone east has 3 of 5 voters"));
  }
}
