package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Member;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A group is written as its nodes' zones, the primary's first; '-' is no zone. */
class ZoneChecksTest {
  private static final String SHARD = "cluster_enabled:1";
  private static final String STRONG = "vigil_consistency:strong\nvigil_is_voter:1\nvigil_voters:3";

  private static Member node(String zone, String info) {
    Member node = new Member(Address.of(zone, 1));
    node.info =
        InfoFields.parse("run_id:1\navailability_zone:" + zone.replace("-", "") + "\n" + info);
    return node;
  }

  private static Group group(String zones, String info) {
    List<Member> nodes = Stream.of(zones.split("")).map(zone -> node(zone, info)).toList();
    return new Group(zones, nodes.getFirst(), nodes.subList(1, nodes.size()), List.of());
  }

  private static String examine(String info, String... groups) {
    Report report = new Report(false);
    new ZoneChecks(Stream.of(groups).map(each -> group(each, info)).toList(), report).run();
    return report.text();
  }

  @Test
  void goodPlacementsHaveNoFindings() {
    assertThat(
            List.of(
                examine(SHARD, "ab", "bc", "ca"),
                examine(STRONG, "abc"),
                examine(STRONG, "---"),
                examine("", "aab")))
        .containsOnly("\nNo problems found.\n");
  }

  @Test
  void aReplicaBesideItsPrimary() {
    assertThat(examine(SHARD, "aa", "bc", "cb")).contains("same-zone: aa\n", "no failover");
    assertThat(examine(SHARD, "aab", "bca", "cbc")).contains("same-zone: aab", "same-zone: cbc");
  }

  @Test
  void aZoneWithoutWhichThereIsNoMajority() {
    assertThat(examine(SHARD, "ab", "ac", "bc")).contains("Zone a has 2 of 3 primaries");
    assertThat(examine(STRONG, "abb")).contains("Zone b has 2 of 3 voters");
  }

  @Test
  void aMissingZoneIsNoted() {
    assertThat(examine("", "a-")).contains("Zones were not compared", "No problems found");
  }
}
