package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Phrase;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A first group without files meets the shards of its predecessor. */
class LostFirstGroupTest {
  private static final String ACCEPT_LOSS = "SHARDS ACCEPT-LOSS a:6379";

  private final ShardNet net = new ShardNet();
  private final PlayedShard orphan = net.play("b", "8192-16383");

  /** Calls with that version of the map, and with a setting unless it is null. */
  private String call(ShardNode first, long version, String keepalive) {
    orphan.map = version + ";0;1;" + "0".repeat(40) + "/0/a:6379;" + orphan.id + "/0/b:6379";
    SortedMap<String, String> values = new TreeMap<>();
    if (keepalive != null) {
      values.putAll(first.copied());
      values.put("config:tcp-keepalive", keepalive);
    }
    orphan.state = PlayedShard.stateOf(values);
    return orphan.join(first);
  }

  @Test
  void theOperatorLetsItTakeOverWithTheLatestSharedState() {
    ShardNode first = net.start("a").elected();
    assertThat(first.objectionToRelay(true, orphan.id)).contains("not a shard");
    assertThat(call(first, 5, null)).isEqualTo(Joining.SEND_STATE);
    assertThat(call(first, 5, "55")).endsWith(ACCEPT_LOSS + " takes its place");
    assertThat(call(first, 6, null)).isEqualTo(Joining.SEND_STATE);
    assertThat(call(first, 5, "55")).isEqualTo(Joining.SEND_STATE);
    assertThat(first.call(ACCEPT_LOSS)).startsWith("-TRYAGAIN No shard has sent");
    call(first, 6, "66");
    assertThat(call(first, 6, null)).endsWith("takes its place");
    net.run(1_200);
    assertThat(first.served()).isEmpty();
    assertThat(first.call("SELECT 1", "GET k")).contains("-MASTERDOWN", ACCEPT_LOSS);
    assertThat(first.waitingFor()).startsWith("the operator");
    assertThat(first.timesLogged("does not serve")).isEqualTo(1);
    assertThat(first.objectionToRelay(true, orphan.id) + first.objectionToRelay(false, null))
        .isEmpty();
    assertThat(first.objectionToRelay(true, "stranger")).contains("not a shard");
    assertThat(first.call("SHARDS ACCEPT-LOSS b:6379")).startsWith("-ERR No shard");

    assertThat(first.call(ACCEPT_LOSS)).isEqualTo("+OK");
    net.run(300);
    assertThat(first.served()).isEqualTo("0-8191");
    assertThat(first.status("state")).isEqualTo("balanced");
    assertThat(first.call("CONFIG GET tcp-keepalive", "SET b 1")).endsWith("66 +OK");
    assertThat(call(first, 6, null)).isEqualTo("OK");
  }

  @Test
  void shardsThatFallSilentStillBlockItAlsoAfterARestart() {
    ShardNode before = net.start("a").elected();
    call(before, 5, "55");
    net.run(3_200);
    assertThat(before.waitingFor()).endsWith("starts without them, as none replies");
    ShardNode first = net.start("a", net.kill(before)).elected();
    assertThat(first.call(ACCEPT_LOSS)).contains("have had no time to reply");
    net.run(3_100);
    assertThat(first.served()).isEmpty();
    assertThat(first.call(ACCEPT_LOSS, "SET a 1")).isEqualTo("+OK +OK");
  }

  @Test
  void atARelaxedLevelItTakesOverOnceALaterMapHasHadTimeToArrive() {
    ShardNode first = net.start("a", "vigil-group-durability memory").elected();
    assertThat(call(first, 5, "55")).isEqualTo(Joining.SEND_STATE);
    net.run(1_100);
    assertThat(call(first, 5, null)).isEqualTo("OK");
    net.run(300);
    assertThat(first.served()).isEqualTo("0-8191");
  }

  @ParameterizedTest
  @CsvSource({"always, 1100", "memory, 0"})
  void aGroupThatHasServedOrIsRelaxedGoesOnOnceThoseShardsAreStopped(String level, long aloneMs) {
    ShardNode first = net.start("a", "vigil-group-durability " + level).elected();
    net.run(aloneMs);
    call(first, 5, null);
    net.run(2_900);
    assertThat(first.served()).isEmpty();
    net.run(300);
    assertThat(first.call("SET a 1")).isEqualTo("+OK");
  }

  @Test
  void aWorkingDeploymentIgnoresTheShardOfAnother() {
    ShardNode first = net.start("a").leading(net.play("c", "8192-16383"));
    assertThat(call(first, 9, "55")).isEqualTo("ERR " + Phrase.FOREIGN_SHARD.text);
    assertThat(first.call("SET b 1")).isEqualTo("+OK");
  }

  @Test
  void itWaitsForEveryListedShardUnderAnyOfItsNames() {
    PlayedShard alias = net.play("alias", "");
    alias.id = orphan.id;
    alias.epoch = 0;
    PlayedShard third = net.play("c", "");
    third.stop();
    orphan.own("");
    ShardNode first = net.start("a", "vigil-shards a:6379 alias:6379 c:6379").elected();
    net.run(1_200);
    assertThat(first.waitingFor()).startsWith("alias:6379 c:6379, which vigil-shards lists");
    assertThat(orphan.join(first)).startsWith("TRYAGAIN");
    assertThat(first.waitingFor()).startsWith("c:6379, which");
    assertThat(third.join(first)).isEqualTo("OK");
    net.run(400);
    assertThat(alias.watchers()).as("the map has the addresses now").isZero();
  }

  @Test
  void theOperatorCanStartItWithoutAListedShard() {
    ShardNode first = net.start("a", "vigil-shards a:6379 gone:6379").elected();
    net.run(3_100);
    assertThat(first.call(ACCEPT_LOSS, "SET a 1")).isEqualTo("+OK +OK");
  }

  @Test
  void aGroupThatHasDataWaitsForNobody() {
    ShardNode before = net.start("a").alone();
    before.call("SET a 1");
    before.entries.note(Shards.MAP, null);
    net.run(0);
    ShardNode first = net.start("a", net.kill(before), "vigil-shards a:6379 gone:6379").elected();
    assertThat(first.call("INCR a")).isEqualTo(":2");
  }
}
