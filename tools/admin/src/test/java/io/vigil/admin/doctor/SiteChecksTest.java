package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Member;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SiteChecksTest {
  private static final String HEALTHY =
      """
      run_id:1
      role:master
      vigil_group_site:east
      vigil_group_active_site:east
      vigil_group_standby_site:west
      vigil_group_standby_lag_seconds:0.040
      vigil_group_standbys:1
      vigil_group_standbys_online:1
      vigil_group_site_member0:addr=e:1,site=east,voter=1
      vigil_group_site_member1:addr=w:1,site=west,voter=0
      """;

  private final Report report = new Report(false);

  private static Member node(String info, String list) {
    Member node = new Member(Address.of("e", 1));
    node.info = InfoFields.parse(info);
    node.config = new InfoFields(Map.of("vigil-group", list));
    return node;
  }

  private List<String> findings(Member... nodes) {
    new SiteChecks("g", List.of(nodes), report).run();
    SiteChecks.acrossShards(report);
    return report.messages((check, critical) -> true);
  }

  @Test
  void everyListMustNameBothSites() {
    assertThat(findings(node(HEALTHY, "e:1 w:1"))).isEmpty();
    assertThat(findings(node(HEALTHY, "e:1 gone:1")))
        .singleElement()
        .asString()
        .contains("no node of the other site");
  }

  @Test
  void theLagIsReportedInSeconds() {
    assertThat(findings(node(HEALTHY.replace("0.040", "12.5"), "")))
        .singleElement()
        .asString()
        .contains("west, is 12.50 s behind");
  }

  @Test
  void shardsShouldBeActiveInOneSite() {
    assertThat(findings(node(HEALTHY, ""))).isEmpty();
    assertThat(findings(node(HEALTHY.replace("active_site:east", "active_site:west"), "")))
        .singleElement()
        .asString()
        .contains("different sites");
  }

  @Test
  void aStandbyInSyncMayStillBeUnableToTakeOver() {
    String obstacle = "vigil_group_switch_obstacle:w:1 cannot write to its disk";
    assertThat(findings(node(HEALTHY + obstacle, "")))
        .singleElement()
        .asString()
        .contains("would be refused", "its disk");
  }

  @Test
  void aSilentActiveSiteIsDownAlthoughItsLinkIsUp() {
    String standby = HEALTHY.replace("role:master", "master_link_status:up");
    assertThat(findings(node(standby + "vigil_group_primary:e:1", ""))).isEmpty();
    assertThat(findings(node(standby + "vigil_group_primary:", "")))
        .singleElement()
        .asString()
        .contains("does not take over by itself");
  }

  @Test
  void aMistypedSiteIsReported() {
    assertThat(findings(node("", ""))).isEmpty();
    String site = "vigil_group_site:";
    assertThat(findings(node(site + "east", ""), node(site + "west", ""), node(site + "West", "")))
        .singleElement()
        .asString()
        .contains("no standby site", "has West");
  }
}
