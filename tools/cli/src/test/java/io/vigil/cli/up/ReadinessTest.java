package io.vigil.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessTest {
  private static InfoFields fields(String base, String changes) {
    Map<String, String> fields = new HashMap<>();
    for (String field : (changes == null ? base : base + " " + changes).split(" ", -1)) {
      String[] parts = field.split(":", 2);
      fields.put(parts[0], parts[1]);
    }
    return new InfoFields(fields);
  }

  @ParameterizedTest
  @CsvSource({
    ",, true,",
    "loading:1,, false, node 1 is loading its data",
    "role:slave,, false, node 1 is not a primary yet",
    ", cluster_state:fail, false, node 2 reports that the cluster is down",
    "vigil_consensus_state:forming,, false, node 1 is in the consensus state forming",
    "vigil_min_sentinels_to_write:2,, false, node 1 has no write lease from enough Sentinels",
    ", master_link_status:down, true, node 2 is not in sync with its group",
    "vigil_consistency:strong vigil_voters_online:1,, true, node 1 is not in sync with its group",
    "vigil_consistency:strong vigil_voters_online:2,, true,"
  })
  void namesWhatIsMissing(String primary, String replica, boolean serves, String problem) {
    Map<Member, InfoFields> reports =
        Map.of(
            new Member(Member.Kind.NODE, 1, Path.of("1")), fields("role:master", primary),
            new Member(Member.Kind.NODE, 2, Path.of("2")),
                fields("master_link_status:up", replica));
    assertThat(Readiness.of(reports, Set.of(1), 2)).isEqualTo(new Readiness(serves, problem));
  }

  @ParameterizedTest
  @CsvSource({
    "vigil_shards_count:1, '', false",
    "vigil_shards_count:1, this shard has been removed, true",
    "vigil_shards_count:2, '', true",
    "vigil_shards_count:3 vigil_shards_state:moving, '', true"
  })
  void clientsWaitForAJoinButNotForAShardThatLeaves(String first, String second, boolean ready) {
    List<InfoFields> primaries =
        List.of(
            fields("vigil_shards_state:balanced", first),
            new InfoFields(Map.of("vigil_shard_waiting_for", second)));
    assertThat(Readiness.ofShards(primaries).serves()).isEqualTo(ready);
  }
}
