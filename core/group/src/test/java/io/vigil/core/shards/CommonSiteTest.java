package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.shards.CommonSite.Leave;
import io.vigil.core.shards.CommonSite.RollBack;
import io.vigil.core.shards.CommonSite.ShardState;
import io.vigil.core.shards.CommonSite.Store;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommonSiteTest {
  @ParameterizedTest
  @CsvSource({
    "east, 0, east east, TOGETHER",
    "east, 0, east none, TOGETHER",
    "'', 0, none none, TOGETHER",
    "east, 0, west silent, UNKNOWN",
    "east, 0, east west silent, UNKNOWN",
    "east, 0, east-switching west, SWITCHING",
    "east, 0, west-switching west, SWITCHING",
    "east, 0, east west-forced, NOT_PLANNED",
    "east, 0, east-forced west, NOT_PLANNED",
    "east, 1, east west, NOT_PLANNED",
    "'', 0, east west, NOT_PLANNED",
    "east, 0, east west west-stuck, CANNOT_GO_BACK"
  })
  void leavesTheShardsAlone(String site, long generations, String shards, Leave reason) {
    assertThat(new CommonSite(site, generations, 0).decide(shards(shards))).isEqualTo(reason);
  }

  @ParameterizedTest
  @CsvSource({"east east, east, 0", "west west, west, 0", "west-forced west-forced, west, 2"})
  void storesTheSiteOfAllShards(String shards, String site, long generations) {
    assertThat(new CommonSite("east", 0, 3).decide(shards(shards)))
        .isEqualTo(new Store(new CommonSite(site, generations, 0)));
  }

  @ParameterizedTest
  @CsvSource({
    "east, 0, 0, east west, west, 10",
    "east, 0, 0, west west east-stuck none, west west, 10",
    "west, 2, 0, east-forced west-forced, east-forced, 10",
    "east, 0, 1, east west, west, 20",
    "east, 0, 99, east west, west, 2560"
  })
  void rollsBackAPlannedSwitch(
      String site, long generations, long rollbacks, String shards, String moved, long seconds) {
    assertThat(new CommonSite(site, generations, rollbacks).decide(shards(shards)))
        .isEqualTo(new RollBack(shards(moved), seconds * 1000));
  }

  @Test
  void readsWhatItHasStored() {
    assertThat(CommonSite.parse(new CommonSite("east", 7, 1).afterRollback().encode()))
        .isEqualTo(new CommonSite("east", 7, 2));
    assertThat(CommonSite.parse(null).name()).isEmpty();
  }

  private static List<ShardState> shards(String words) {
    return Stream.of(words.split(" ", -1)).map(CommonSiteTest::shard).toList();
  }

  private static ShardState shard(String word) {
    String site = word.equals("none") ? "" : word.split("-", -1)[0];
    String other = site.equals("east") ? "west" : "east";
    SiteReport sites =
        new SiteReport(site, word.endsWith("switching"), 1, word.endsWith("stuck") ? "" : other);
    return new ShardState(
        word, word.endsWith("forced") ? 1 : 0, word.equals("silent") ? null : sites);
  }
}
