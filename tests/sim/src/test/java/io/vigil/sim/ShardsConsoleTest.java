package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.JsonObject;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One node has a console. Of two shards, the first has key b and the second key a. */
@Tag("extended")
final class ShardsConsoleTest {
  private static final long EXCHANGED_MS = 8_000;
  private static final String ALL = "";

  private final Scenario scenario = new Scenario(1);
  private ShardedGroups groups;
  private SimMachine console;

  private void start(int shards, String... config) {
    groups = ShardedGroups.start(scenario, shards, config);
    console = groups.shard(0).getLast();
    console.require("CONFIG", "SET", "vigil-http-port", "9121");
    console.telemetry().requestSamples();
    scenario.run(EXCHANGED_MS);
  }

  /** Opens the console, and waits for the other shards' histories. */
  private String view(String shard) {
    console.telemetry().writeStatus(new JsonObject(), shard);
    scenario.run(EXCHANGED_MS);
    JsonObject out = new JsonObject();
    console.telemetry().writeStatus(out, shard);
    return out.toString();
  }

  private static List<Long> charted(String view, String name) {
    return Pattern.compile("\"" + name + "\":(\\d+)")
        .matcher(view.replaceFirst(".*\"points\":(\\[.*?]).*", "$1"))
        .results()
        .map(each -> Long.valueOf(each.group(1)))
        .toList();
  }

  private static long total(String view, String name) {
    return charted(view, name).stream().mapToLong(each -> each).sum();
  }

  private String nodeOf(int shard) {
    return ShardedGroups.addresses(shard).getLast().joined();
  }

  @Test
  @Tag("slow")
  void theChartsAddUpAllShardsFromBeforeTheConsoleWasOpened() {
    start(2);
    new RawClient(scenario, console).call("SET a 1", "SET {a}2 1", "SET b 1", "GET a", "GET b");
    new RawClient(scenario, groups.primary(1)).call("GET {a}missing");

    String all = view(ALL);
    assertThat(all).contains("\"command\":\"set\",\"calls\":3,");
    assertThat(charted(all, "keyCount")).endsWith(3L);
    assertThat(charted(all, "clients")).startsWith(0L).endsWith(2L);
    assertThat(List.of(total(all, "hits"), total(all, "misses"))).containsExactly(2L, 1L);

    String second = view(nodeOf(1));
    assertThat(second).contains("\"command\":\"set\",\"calls\":2,", "\"shard\":\"10.1.2.1:6379\"");
    assertThat(charted(second, "keyCount")).endsWith(2L);
    assertThat(List.of(total(second, "hits"), total(second, "misses"))).containsExactly(1L, 1L);
    assertThat(view("no such node")).doesNotContain("\"shard\":");
  }

  @Test
  @Tag("slow")
  void aCommandForAnotherShardIsTimed() {
    start(2);
    new RawClient(scenario, console).call("SET a 1");
    assertThat(charted(view(nodeOf(1)), "p99")).isNotEmpty();
  }

  @Test
  void anotherShardsDeadNodeAndFailoverAreShown() {
    start(2);
    SimMachine dead = groups.primary(1);
    dead.kill();
    groups.awaitPrimary(1);

    String from = "\"from\":\"" + dead.address() + ":6379\"";
    assertThat(view(ALL)).containsOnlyOnce("\"state\":\"down\"").containsOnlyOnce(from);
    assertThat(view(nodeOf(0))).doesNotContain(from);

    groups.shard(1).stream().filter(SimMachine::isAlive).forEach(SimMachine::kill);
    String view = view(ALL);
    assertThat(charted(view, "primaries")).contains(2L).endsWith(1L);
    assertThat(view).contains(from);
  }

  @Test
  @Tag("slow")
  void aShardWithoutAPrimaryLeavesAGapInTheKeysInsteadOfADrop() {
    start(2);
    new RawClient(scenario, console).call("SET a 1", "SET b 1");
    view(ALL);
    groups.primary(1).kill();
    groups.shard(1).stream().filter(SimMachine::isAlive).findFirst().orElseThrow().kill();

    String view = view(ALL);
    assertThat(charted(view, "primaries")).endsWith(1L);
    assertThat(charted(view, "keyCount")).endsWith(2L);
  }

  @Test
  void aMoveStaysOutOfTheSlowLog() {
    start(1, "slowlog-log-slower-than 0", "slowlog-max-len 100000");
    new RawClient(scenario, console).call("HSET a field 1", "SET {a}2 1");
    groups.add();
    groups.awaitBalanced(2);

    assertThat(groups.storedKeys(1)).isEqualTo(2);
    assertThat(view(nodeOf(1))).contains("\"busiest\":[]", "\"slowLog\":[]");
    assertThat(view(ALL))
        .contains("\"hset\"")
        .doesNotContain("restore", "cluster", "unlink", "\"del\"");
    assertThat(new RawClient(scenario, groups.primary(1)).call("READONLY", "SLOWLOG GET -1"))
        .doesNotContain("{a}2", "field", " SHARD ");
  }

  @Test
  void withoutAnHttpPortNoHistoryIsRequested() {
    groups =
        ShardedGroups.start(scenario, 2, "slowlog-log-slower-than 0", "slowlog-max-len 100000");
    scenario.run(EXCHANGED_MS);

    for (SimMachine node : groups.nodes()) {
      assertThat(new RawClient(scenario, node).call("READONLY", "SLOWLOG GET -1"))
          .contains("AUTH")
          .doesNotContain("HISTORY");
    }
  }
}
