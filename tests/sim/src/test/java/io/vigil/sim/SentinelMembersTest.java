package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Host 1 is the primary, 2 its replica, and 11 to 13 are the first Sentinels. */
@Tag("extended")
class SentinelMembersTest {
  private static final String SERVER = "save \"\"\nrepl-diskless-sync-delay 0\n";
  private static final String DEFAULTS =
      """
      sentinel monitor g 10.0.0.1 6379 2
      sentinel down-after-milliseconds g 2000
      sentinel failover-timeout g 5000
      """;
  private static final String SENTINEL = DEFAULTS + "sentinel forget-after-milliseconds g 10000\n";
  private static final Pattern LIST = Pattern.compile(" (origin=\\S+ version=\\d+) voters=(\\S+)");

  private ScriptedGroup group;

  @BeforeEach
  void form() {
    form(1);
  }

  private void form(long seed) {
    group = new ScriptedGroup(seed);
    group.start(1, SERVER);
    group.start(2, SERVER + "replicaof 10.0.0.1 6379\n");
    startSentinels(11, 12, 13);
    group.run(10_000);
  }

  private void startSentinels(int... hosts) {
    for (int host : hosts) {
      group.start(host, SENTINEL);
    }
  }

  private void assertKnown(int sentinels, int... hosts) {
    for (int host : hosts) {
      assertThat(group.list(host, "SENTINEL SENTINELS g").size() + 1)
          .as(group::log)
          .isEqualTo(sentinels);
    }
  }

  private String role(int host) {
    return group.list(host, "ROLE").getFirst().asText();
  }

  private void assertFailsOver() {
    group.kill(1);
    group.run(20_000);
    assertThat(role(2)).as(group::log).isEqualTo("master");
  }

  @Test
  void everySentinelCanBeReplacedInTurn() {
    for (int old = 11; old <= 16; old++) {
      group.kill(old);
      startSentinels(old + 3);
      group.run(6_000);
      assertKnown(4, old + 1, old + 2);
      group.run(8_000);
      assertKnown(3, old + 1, old + 2, old + 3);
    }
    group.kill(19);
    assertFailsOver();
  }

  @Test
  void aRolloutMayBeFasterThanForgetting() {
    for (int old = 11; old <= 13; old++) {
      group.kill(old);
      startSentinels(old + 3);
      group.run(3_000);
    }
    group.run(15_000);
    assertKnown(3, 14, 15, 16);
    group.kill(16);
    assertFailsOver();
  }

  @Test
  void theReplacementMayStartFirst() {
    startSentinels(14);
    group.run(5_000);
    group.kill(13);
    group.run(15_000);
    assertKnown(3, 11, 12, 14);
  }

  @Test
  void aSentinelThatNobodyReplacedStays() {
    group.kill(13);
    group.run(40_000);
    assertKnown(3, 11, 12);
  }

  @Test
  void oneNewcomerReplacesOneSentinel() {
    startSentinels(14, 15);
    group.run(20_000);
    group.kill(12, 13);
    startSentinels(16);
    group.run(40_000);
    assertKnown(5, 11, 14, 15);
  }

  @Test
  void zeroNeverForgets() {
    assertThat(group.text(11, "SENTINEL SET g forget-after-milliseconds 0")).isEqualTo("OK");
    group.restart(11);
    group.kill(13, 2);
    startSentinels(14);
    group.run(40_000);
    assertKnown(4, 11);
    assertThat(group.list(11, "SENTINEL REPLICAS g")).hasSize(1);
  }

  @Test
  void aMinorityWithNewcomersNeitherShrinksNorElects() {
    group.partition(List.of(11, 14, 15, 1, 2), List.of(12, 13), 100_000);
    startSentinels(14, 15);
    group.run(30_000);
    group.restart(11, 14, 15);
    group.run(20_000);
    assertKnown(5, 11);
    assertThat(group.text(14, "SENTINEL CKQUORUM g")).startsWith("NOQUORUM 3").contains("RESET");
    assertThat(group.log()).contains("[11] Failover of 'g' would fail");
    group.kill(1);
    group.run(30_000);
    assertThat(group.log()).doesNotContain("[11] +elected", "[14] +elected", "[15] +elected");
    group.run(70_000);
    assertThat(role(2)).as(group::log).isEqualTo("master");
  }

  @Test
  void resetRecoversFromALostMajority() {
    group.kill(12, 13);
    startSentinels(14, 15);
    group.run(15_000);
    group.text(11, "SENTINEL RESET g");
    group.run(20_000);
    assertKnown(3, 11, 14, 15);
    group.kill(11);
    assertFailsOver();
  }

  @Test
  void removedSentinelsCannotElectWithTheirOldList() {
    for (int old = 12; old <= 13; old++) {
      group.kill(old);
      startSentinels(old + 2);
      group.run(15_000);
    }
    // They keep the replica, since they hold no election without a candidate.
    group.partition(List.of(12, 13, 2), List.of(11, 14, 15, 1), 30_000);
    group.restart(12, 13);
    group.run(29_000);
    assertThat(group.log()).contains("[12] +try-failover").doesNotContain("+elected-leader");
    group.run(30_000);
    assertKnown(5, 11, 12, 13, 14, 15);
  }

  @Test
  void sentinelsRestartedInPlaceWithFreshFilesStillFailOver() {
    for (int round = 0; round < 2; round++) {
      group.kill(12, 13);
      startSentinels(12, 13);
      group.run(10_000);
      assertKnown(3, 11, 12, 13);
    }
    group.kill(11);
    assertFailsOver();
  }

  @Test
  void sentinelsMaySwapAddresses() {
    group.kill(12, 13);
    String twelve = group.file(12);
    group.start(12, group.file(13));
    group.run(20_000);
    assertKnown(3, 11, 12);
    assertThat(group.text(11, "SENTINEL CKQUORUM g")).startsWith("OK 2 usable");
    group.start(13, twelve);
    group.run(10_000);
    assertThat(group.text(12, "SENTINEL CKQUORUM g")).startsWith("OK 3 usable");
    group.kill(11);
    assertFailsOver();
  }

  @Test
  void aSentinelAtAnothersAddressDoesNotCountItselfTwice() {
    group.kill(11, 12, 13, 1);
    group.start(12, group.file(11));
    group.run(30_000);
    assertThat(group.log()).doesNotContain("+odown", "+elected-leader");
  }

  @Test
  void anotherGroupsSentinelAtAKnownAddressIsLeftAlone() {
    group.start(3, SERVER);
    group.start(13, SENTINEL.replace("10.0.0.1", "10.0.0.3"));
    group.run(5_000);
    assertThat(group.text(11, "SENTINEL CKQUORUM g")).startsWith("OK 2");
    assertFailsOver();
    assertKnown(1, 13);
    assertThat(group.file(13)).contains("monitor g 10.0.0.3", "current-epoch 0");
  }

  @Test
  void aFreshSentinelThatMonitorsTheDeadPrimaryIsBroughtIn() {
    assertFailsOver();
    startSentinels(13);
    group.run(15_000);
    assertKnown(3, 11, 13);
    assertThat(group.file(13)).contains("monitor g 10.0.0.2");
  }

  @Test
  void aGroupWithASentinelThatDoesNotTakePartForgetsNothing() {
    group.start(
        14,
        DEFAULTS
            + "user default on nopass ~* &* +@all -sentinel|sync-members\n"
            + "sentinel rename-command g SENTINEL UNKNOWN\n");
    group.run(5_000);
    group.kill(14, 13, 2);
    group.restart(11, 12);
    startSentinels(15, 16);
    group.run(40_000);
    assertKnown(6, 11, 12);
    assertThat(group.list(11, "SENTINEL REPLICAS g")).hasSize(1);
  }

  @Test
  void aForgottenReplicasAddressIsLeftAlone() {
    group.kill(2);
    group.run(25_000);
    assertThat(group.list(11, "SENTINEL REPLICAS g")).isEmpty();
    // An idle primary has no reason to remove it from its in-sync set.
    assertThat(group.file(11).replaceAll("in-sync=\\S+", "")).doesNotContain("10.0.0.2");
    group.start(2, SERVER);
    group.run(20_000);
    assertThat(role(2)).isEqualTo("master");
  }

  @Test
  void replicasAreKeptWhileThePrimaryIsDown() {
    group.kill(1, 2);
    group.run(40_000);
    assertThat(group.list(11, "SENTINEL REPLICAS g")).hasSize(1);
  }

  @Test
  void aForgottenFormerPrimaryIsDemoted() {
    assertFailsOver();
    for (int host = 11; host <= 13; host++) {
      assertThat(group.list(host, "SENTINEL REPLICAS g")).isEmpty();
    }
    group.restart(11, 12, 13, 1);
    group.run(15_000);
    assertThat(role(1)).as(group::log).isEqualTo("slave");
  }

  @Test
  void ckquorumAndTheLogNameSentinelsThatCannotSave() {
    for (int host = 12; host <= 13; host++) {
      assertThat(group.text(11, "SENTINEL CKQUORUM g")).startsWith("OK");
      group.disk(host).full(true);
      assertThat(group.text(host, "SENTINEL FLUSHCONFIG")).contains("Failed to save");
      group.run(10_000);
    }
    assertThat(group.text(11, "SENTINEL CKQUORUM g"))
        .contains("NOQUORUM 1", "10.0.0.12:26379 cannot save", "10.0.0.13:26379 cannot save");
    assertThat(group.text(12, "SENTINEL CKQUORUM g")).contains("NOQUORUM", "No space left");
    assertThat(group.log())
        .containsOnlyOnce("[11] Failover of 'g' would fail")
        .containsOnlyOnce("[12] WARNING: Sentinel was not able to save");
    group.disk(12).full(false);
    group.run(5_000);
    assertThat(group.text(11, "SENTINEL CKQUORUM g")).startsWith("OK 2");
    assertFailsOver();
  }

  @Test
  void invalidInputIsRejected() {
    for (String value : List.of("-1", "1h")) {
      assertThat(group.text(11, "SENTINEL SET g forget-after-milliseconds " + value))
          .startsWith("ERR Invalid argument");
      assertThatThrownBy(
              () -> group.start(14, DEFAULTS + "sentinel forget-after-milliseconds g " + value))
          .hasMessageContaining("milliseconds, or 0");
    }
    assertThat(group.text(11, "SENTINEL SYNC-MEMBERS g id=%")).startsWith("ERR Invalid");
    group.kill(11, 12);
    group.start(11, group.file(11).replace("version=", "version=x"));
    group.run(5_000);
    assertThat(group.log()).contains("Damaged #vigil-state line");
    assertFailsOver();
  }

  @Test
  void theGroupIdSurvivesARewriteButNotAnEditedMonitorLine() {
    String state =
        "#vigil-state group=other group-id=" + "ab".repeat(20) + " primary=10.0.0.99+6379";
    group.start(14, "sentinel monitor other 10.0.0.99 6379 2\n" + state + "\n");
    assertThat(group.text(14, "SENTINEL FLUSHCONFIG")).isEqualTo("OK");
    assertThat(group.file(14)).containsOnlyOnce(state).doesNotContain("forget-after");
    group.start(14, group.file(14).replace("10.0.0.99 6379", "10.0.0.98 6379"));
    assertThat(group.text(14, "SENTINEL FLUSHCONFIG")).isEqualTo("OK");
    assertThat(group.file(14)).doesNotContain("group-id");
  }

  @Test
  @Tag("slow")
  void eachVersionHasOneValueUnderRandomFaults() {
    for (long seed = 0; seed < 5; seed++) {
      churn(seed);
    }
  }

  /** Newcomers, power cuts and partitions; after healing all Sentinels are voters of one list. */
  private void churn(long seed) {
    form(seed);
    Rng rng = Rng.stream(seed, "churn");
    List<Integer> hosts = new ArrayList<>(List.of(11, 12, 13));
    Map<String, String> votersByVersion = new HashMap<>();
    for (int step = 0; step < 40; step++) {
      if (step % 10 == 5) {
        hosts.add(hosts.getLast() + 1);
        startSentinels(hosts.getLast());
      } else if (rng.nextInt(2) == 0) {
        group.restart(hosts.get(rng.nextInt(hosts.size())));
      } else {
        List<Integer> side = hosts.stream().filter(_ -> rng.nextInt(4) == 0).toList();
        List<Integer> rest = new ArrayList<>(hosts);
        rest.removeAll(side);
        group.partition(side, rest, rng.nextInt(10_000));
      }
      group.run(rng.nextInt(2) == 0 ? rng.nextInt(60) : rng.nextInt(3_000));
      for (int host : hosts) {
        Matcher list = LIST.matcher(group.file(host));
        if (list.find()) {
          assertThat(votersByVersion.computeIfAbsent(list.group(1), _ -> list.group(2)))
              .as("seed %d", seed)
              .isEqualTo(list.group(2));
        }
      }
    }
    group.run(45_000);
    List<String> lists =
        hosts.stream()
            .map(host -> LIST.matcher(group.file(host)).results().findFirst().orElseThrow().group())
            .distinct()
            .toList();
    assertThat(lists).as("seed %d", seed).hasSize(1);
    assertThat(lists.getFirst().split(",")).as("seed %d", seed).hasSameSizeAs(hosts);
  }
}
