package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Member;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupOutageTest {
  private static final String IN_GROUP = "vigil_group_name:orders\nvigil_consistency:strong";

  private static Member node(String... fields) {
    Member node = new Member(Address.of("a", 1));
    node.info = InfoFields.parse("run_id:1\n" + String.join("\n", fields));
    node.config = InfoFields.parse("save:60 1\nappendfsync:always");
    return node;
  }

  private static Group groupOf(Member primary) {
    return new Group("orders", primary, List.of(), List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "role:master, no-quorum, waiting, primary",
    "role:master, serving, primary, primary",
    "master_host:b, no-quorum, replica, replica"
  })
  void anUnelectedNodeIsNotShownAsThePrimary(String role, String state, String shown, String json) {
    Report report = new Report(false);
    report.examined(
        node(
            IN_GROUP,
            role,
            "vigil_consensus_state:" + state,
            "vigil_group_waiting_for:the other nodes"));
    assertThat(report.text()).startsWith(shown);
    assertThat(report.json()).contains('"' + json + '"');
  }

  @Test
  void aFullDiskWeakensTheGuaranteeOnlyOutsideAGroup() {
    String full = "aof_enabled:1\naof_last_write_status:err";
    assertThat(Guarantee.of(groupOf(node(IN_GROUP, full)))).endsWith("loses nothing more.");
    assertThat(Guarantee.of(groupOf(node(full)))).endsWith("since the last successful save.");
  }

  @ParameterizedTest
  @CsvSource({"a:1, '', 1, 1", "a:1, no spare, 1, 2", "b:1, '', 2, 1"})
  void eachFullDiskIsReportedOnce(String sick, String obstacle, int disks, int exitCode) {
    Report report = new Report(false);
    Group group =
        groupOf(
            node(
                "aof_last_write_status:err",
                "vigil_group_failover_obstacle:" + obstacle,
                "vigil_group_health0:addr=" + sick + ",state=disk-failing,cause=cannot write"));
    new DurabilityChecks(group, report).run();
    new HealthChecks(group, report).run();
    assertThat(report.messages((check, critical) -> check == Check.PERSISTENCE_FAILING))
        .hasSize(disks)
        .contains(sick + ": It cannot write.");
    assertThat(report.exitCode()).isEqualTo(exitCode);
  }

  @ParameterizedTest
  @CsvSource({"serving, b, 1", "serving, a, 0", "no-quorum, b, 0"})
  void aSecondPrimaryIsReportedUnlessItSharesVoters(String state, String voter, int findings) {
    Report report = new Report(false);
    Member primary = node("vigil_consensus_state:serving", "vigil_voters:1", "vigil_voter0:id=a");
    Member other = node("vigil_consensus_state:" + state, "vigil_voter0:id=" + voter);
    new ReplicationChecks(null, new Group("orders", primary, List.of(other), List.of()), report)
        .run();
    assertThat(report.messages((check, critical) -> critical && check == Check.SEPARATE_GROUPS))
        .hasSize(findings);
  }

  @Test
  void aMissingSpareDoesNotReadAsAMissingPrimary() {
    Report report = new Report(false);
    new DurabilityChecks(groupOf(node(IN_GROUP, "vigil_voters:3")), report).run();
    assertThat(report.text()).contains("If the primary fails, 0 of 3 voters remain");
  }

  @ParameterizedTest
  @CsvSource({"serving, true", "no-quorum, false"})
  void onlyAGroupThatServesIsSaidToLackJustASpare(String state, boolean said) {
    Report report = new Report(false);
    Member primary =
        node(IN_GROUP, "role:master", "vigil_voters:3", "vigil_consensus_state:" + state);
    new DurabilityChecks(groupOf(primary), report).run();
    assertThat(report.text()).contains("CRITICAL no-voter-majority: orders\n");
    assertThat(List.of(report.text(), report.json()))
        .allMatch(each -> each.contains("A majority still serves") == said);
  }

  @Test
  void aRecentLossLeadsToTheRecoveryPageAndAdvisesNoRestart() {
    Report report = new Report(false);
    Member primary =
        node(IN_GROUP, "vigil_group_last_loss_timestamp_seconds:1", "server_time_usec:2000000");
    new DurabilityChecks(groupOf(primary), report).run();
    assertThat(report.text())
        .contains("writes-lost", "docs/operate/recovery.md")
        .doesNotContain("Restart");
  }
}
