package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each option of docs/operate/sentinel.md#options and the lines of
 * docs/concepts/guarantees.md#strong-mode with the users of
 * docs/operate/security.md#replicas-and-sentinels, under Sentinel and in a cluster.
 */
@Tag("extended")
class DocumentedOptionsTest {
  private static final String KEY = ClusterDeployment.TAG;

  private final Scenario scenario = new Scenario(1);

  private static List<String> find(String page, String regex) throws IOException {
    String text = Files.readString(Path.of("../..", page));
    List<String> found =
        Pattern.compile(regex).matcher(text).results().map(each -> each.group(1)).toList();
    assertThat(found).as("%s in %s", regex, page).isNotEmpty();
    return found;
  }

  static String block(String page, String start) throws IOException {
    return find(page, "```text\n( *" + start + "[^`]+)```").getFirst().stripIndent();
  }

  static Stream<String> options() throws IOException {
    String strong = block("docs/concepts/guarantees.md", "vigil-consistency");
    Stream<String> numbers =
        Stream.of(
            "vigil-min-replicas-to-answer 0",
            "vigil-min-replicas-to-answer 1",
            "vigil-min-sentinels-to-write 0",
            "vigil-min-sentinels-to-write 2");
    return Stream.concat(
            numbers, find("docs/operate/sentinel.md", "`(vigil-\\S+ [^`]+)`\\.\\*\\*").stream())
        .map(line -> strong.contains(line) ? strong : line);
  }

  static Stream<String> optionsWithoutLeases() throws IOException {
    return options().filter(line -> !line.contains("sentinels"));
  }

  @ParameterizedTest
  @MethodSource("options")
  void underSentinel(String option) throws IOException {
    SentinelGroup group =
        SentinelGroup.start(
            scenario,
            3,
            block("docs/operate/security.md", "user replica") + option,
            block("docs/operate/security.md", "sentinel auth-user")
                + block("docs/operate/security.md", "user peer"));
    failOver(group::primary, group.servers());
    assertThat(group.sentinels())
        .allSatisfy(
            each -> {
              SimClient operator = each.connect();
              assertThat(operator.call("AUTH", "SENTINEL_PASSWORD")).isEqualTo("OK");
              assertThat(operator.call("CLIENT", "LIST")).contains("user=peer");
              assertThat(operator.call("ACL", "LOG")).isEqualTo("[]");
            });
  }

  @ParameterizedTest
  @MethodSource("optionsWithoutLeases")
  void inACluster(String option) throws IOException {
    ClusterDeployment cluster =
        new ClusterDeployment(
            scenario, 2, block("docs/operate/security.md", "user replica"), option);
    failOver(cluster::primary, cluster.nodes());
  }

  @Test
  void slotsMoveWithTheReplicasUser() throws IOException {
    String added =
        find("docs/operate/security.md", "`([^`]+)` for atomic slot migration").getFirst();
    ClusterDeployment cluster =
        new ClusterDeployment(
            scenario,
            1,
            block("docs/operate/security.md", "user replica").replace("+psync", "+psync " + added));
    SimMachine source = cluster.primary();
    SimMachine target = cluster.voters().getFirst();
    source.require("SET", KEY, "v");
    String slot = source.call("CLUSTER", "KEYSLOT", KEY);
    source.require(
        "CLUSTER",
        "MIGRATESLOTS",
        "SLOTSRANGE",
        slot,
        slot,
        "NODE",
        target.call("CLUSTER", "MYID"));
    scenario.run(3_000);
    assertThat(target.call("ACL", "LOG")).isEqualTo("[]");
    assertThat(target.call("GET", KEY)).isEqualTo("v");
  }

  private void failOver(Supplier<SimMachine> primary, List<SimMachine> nodes) {
    SimMachine first = primary.get();
    scenario.run(3_000);
    first.require("SET", KEY, "a");
    scenario.run(100);
    assertThat(first.call("ACL", "LOG")).isEqualTo("[]");

    first.kill();
    scenario.await("a failover", 30_000, () -> primary.get() != null && primary.get() != first);
    scenario.run(3_000);
    assertThat(primary.get().call("APPEND", KEY, "b")).isEqualTo("2");
    assertThat(nodes)
        .filteredOn(node -> node != first)
        .allSatisfy(node -> assertThat(node.call("ACL", "LOG")).isEqualTo("[]"));
  }
}
