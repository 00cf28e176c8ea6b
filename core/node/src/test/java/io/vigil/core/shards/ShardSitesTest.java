package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Generations;
import io.vigil.core.node.TestClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A whole shard with one node in each of two sites, beside a scripted one. */
class ShardSitesTest {
  private static final long FORCED = Generations.FIRST << Generations.LOW_BITS;

  private final ShardNet net = new ShardNet();
  private ShardNode east;
  private ShardNode west;
  private PlayedShard other;
  private PlayedShard otherWest;

  private void start(boolean isFirst) {
    other = isFirst ? net.play("b", "8192-16383") : net.play("a", "0-8191");
    other.site = "east";
    other.sites = new SiteReport("east", false, 0, "west");
    otherWest = other.replica("w");
    otherWest.site = "west";
    String options = "vigil-group-timeout 4000\nvigil-group-site ";
    List<ShardNode> pair = net.startPair(isFirst ? "a" : "b", options + "east", options + "west");
    east = isFirst ? pair.getFirst().leading(other) : pair.getFirst().following(other);
    west = pair.getLast();
    net.run(200);
  }

  private String switchTo(ShardNode node, String arguments) {
    TestClient client = node.tester.connect();
    StringBuilder reply = new StringBuilder(node.call(client, "CONSISTENCY SWITCH " + arguments));
    net.await(() -> !reply.append(client.takeText()).isEmpty());
    return reply.toString().strip();
  }

  private String activeSite() {
    return west.consensus().view().sites().active();
  }

  private static List<String> switches(PlayedShard node) {
    return node.received("SWITCH").stream().map(order -> order.split(" ", 3)[2]).toList();
  }

  @Test
  void aPlannedSwitchAsksMovesAndConfirmsEveryPrimary() {
    start(false);
    PlayedShard later = net.play("c", "");
    later.site = "west";
    String map = east.map().with(List.of(other.listed(), east.listed(), later.listed())).encode();
    other.replies.put("SITE", PlayedShard.bulk(other.id + " east " + map + ";unlocated/0/x:1/?"));
    assertThat(switchTo(east, "west")).isEqualTo("+OK");
    assertThat(activeSite()).isEqualTo("west");
    assertThat(other.received("CAN-SWITCH")).containsExactly("CAN-SWITCH west");
    assertThat(switches(other)).containsExactly("west -", "west -");
    assertThat(switches(later)).as("a shard that only the other one knows").hasSize(2);
    assertThat(otherWest.received("")).isEmpty();
    assertThat(other.linkOf("SWITCH").isClosed()).isTrue();
  }

  @Test
  void nothingMovesUnlessEveryShardAgrees() {
    start(false);
    assertThat(switchTo(east, "north")).startsWith("-ERR No such site");
    assertThat(switchTo(east, "north FORCE")).startsWith("-ERR No such site");
    assertThat(switchTo(west, "west FORCE")).startsWith("-ERR This node still hears a primary");
    assertThat(other.received("SITE")).isEmpty();
    other.replies.put("CAN-SWITCH", PlayedShard.bulk("FAILED ERR it lags"));
    assertThat(switchTo(east, "west")).contains("No shard has switched", "ERR it lags");
    other.replies.put("SITE", PlayedShard.bulk("stranger east -"));
    assertThat(switchTo(east, "west")).endsWith("Its primary does not reply");
    other.replies.remove("SITE");
    other.replies.put("CAN-SWITCH", "?\r\n");
    assertThat(switchTo(east, "west")).endsWith("The link to it has closed");

    assertThat(switches(other)).isEmpty();
    assertThat(activeSite()).isEqualTo("east");
  }

  @Test
  void afterAFailureOnlyTheShardsThatHaveMovedGoBack() {
    start(false);
    other.replies.put("SWITCH", "-ERR stuck\r\n");
    assertThat(switchTo(east, "west")).contains("Nor has every shard gone back");
    assertThat(switches(other)).containsExactly("west -", "east -");
    assertThat(activeSite()).isEqualTo("east");
    assertThat(switchTo(east, "east")).startsWith("-ERR Not every shard");
    assertThat(activeSite()).isEqualTo("east");
    other.forget();
    other.replies.put("CAN-SWITCH", PlayedShard.bulk("NEEDLESS OK already active"));
    assertThat(switchTo(east, "west")).contains("so repeat the command");
    assertThat(switches(other)).as("only the confirmation").containsExactly("west -");
  }

  @Test
  void forceGoesToOneNodeOfThatSiteInEveryShardAndCanBeRepeated() {
    start(false);
    PlayedShard secondWest = other.replica("w2");
    secondWest.site = "west";
    other.replica("gone").stop();
    other.replica("loading").replies.put("SITE", "-LOADING\r\n");
    east.entries.note(Shards.MAP, east.map().with(List.of(other.listed(), east.listed())).encode());
    net.run(200);
    net.kill(east);
    net.await(west.tester.node().group().sites()::canForce);
    assertThat(switchTo(west, "west FORCE")).startsWith("+OK [this shard] OK west is active");
    assertThat(switches(other)).isEmpty();
    assertThat(List.of(switches(otherWest), switches(secondWest)))
        .containsExactlyInAnyOrder(List.of("west FORCE"), List.of());
    secondWest.stop();
    otherWest.stop();
    assertThat(switchTo(west, "west FORCE")).endsWith("No node of that site replies");
  }

  @Test
  void aShardSwitchesForAnotherInItsMapAndReturnsForTheFirstGroup() {
    start(false);
    assertThat(west.receive("SITE").asText()).isEqualTo(east.id() + " west " + east.map().encode());
    assertThat(east.receive("CAN-SWITCH west").asText()).isEqualTo("SUCCEEDED OK");
    assertThat(east.receive("SWITCH stranger west -").asText())
        .contains("does not know the sender");
    assertThat(east.receive("SWITCH " + other.id + " east -").asText())
        .isEqualTo("OK already active");
    assertThat(east.receive("SWITCH " + other.id + " east FORCE").asText())
        .endsWith("left as it is");
    TestClient link = east.nodeLink().send("REPLCONF", "SHARD", "SWITCH " + other.id + " west -");
    net.run(500);
    assertThat(east.call(link)).isEqualTo("+OK");
    assertThat(other.order(west, "POLL", "-").sites())
        .isEqualTo(new SiteReport("west", false, 1, "east"));

    west.receive("RETURN stranger 1 1 east");
    west.receive("RETURN " + other.id + " 1 0 east");
    net.run(300);
    assertThat(activeSite()).isEqualTo("west");
    west.receive("RETURN " + other.id + " 1 1 east");
    net.await(() -> activeSite().equals("east"));
  }

  @Test
  void onlyANewShardFollowsTheActiveSiteOfItsFirstImport() {
    start(false);
    String fromWest = other.establish("0-9", "sites=east/west,active=west");
    String fromEast = other.establish("0-9", "sites=east/west,active=east");
    assertThat(east.receive(fromWest).asText()).isEqualTo("OK");
    assertThat(east.owning("").receive(fromEast).asText()).isEqualTo("OK");
    assertThat(east.receive(fromWest).asText()).endsWith("first switches to the site west");
    west.elected();
    net.run(200);
    assertThat(west.receive(fromEast).asText()).isEqualTo("OK");
  }

  @ParameterizedTest
  @CsvSource({"SNAPSHOT-EOF, The shard's standby site is offline", "PAUSED, ''"})
  void losingTheStandbyEndsAMoveExceptInItsLastStep(String unanswered, String failure) {
    start(false);
    other.replies.put(unanswered, PlayedShard.SILENCE);
    assertThat(other.order(east, "MOVE", other.id + " 9000-9001").fit()).isTrue();
    net.run(50);
    assertThat(other.received("ESTABLISH").getFirst()).endsWith("sites=east/west,active=east");
    net.kill(west);
    net.run(300);
    ShardReport report = other.order(east, "POLL", "-");
    assertThat(report.failure()).isEqualTo(failure);
    assertThat(report.fit()).isFalse();
    assertThat(report.sites().canSwitchTo()).isEmpty();
    assertThat(east.receive("OUTCOME " + east.id() + " name").asText())
        .isEqualTo("unknown-in-one-site");
  }

  @Test
  void aPrimaryStopsWhenItIsToldOfItsOwnGroupsForcedPromotion() {
    start(false);
    net.kill(west);
    assertThat(east.receive("FORCED " + other.id + " " + FORCED).asText()).isEqualTo("OK");
    assertThat(east.consensus().isServing()).isTrue();
    east.receive("FORCED " + east.id() + " " + FORCED);
    assertThat(east.consensus().isServing()).isFalse();
  }

  @Test
  void aShardThatHasSwitchedAloneIsSentBackAfterTenSecondsOfReplies() {
    start(true);
    other.sites = new SiteReport("west", false, 1, "east");
    net.run(600);
    other.replies.put("POLL", "-ERR busy\r\n");
    net.run(700);
    other.replies.clear();
    net.run(9_900);
    assertThat(other.received("RETURN")).isEmpty();
    net.run(500);
    assertThat(other.received("RETURN")).containsExactly("RETURN " + east.id() + " 1 1 east");
    assertThat(CommonSite.parse(east.entries.note("common-site")).rollbacks()).isEqualTo(1);
  }

  @Test
  void aGroupThatIsAloneSwitchesAsAPlainGroupDoes() {
    east = net.startPair("a", "vigil-group-site east", "vigil-group-site west").getFirst();
    assertThat(switchTo(east, "east")).isEqualTo("+OK");
    assertThat(switchTo(east.alone(), "east FORCE")).doesNotContain("this shard");
  }

  @Test
  @Tag("extended")
  void aRemovedShardSwitchesOnlyItself() {
    start(false);
    other.replies.put("JOIN", PlayedShard.bulk(Joining.REMOVED));
    net.run(400);
    east.call("CONSISTENCY SWITCH west");
    west.elected();
    assertThat(other.received("SITE")).isEmpty();
  }
}
