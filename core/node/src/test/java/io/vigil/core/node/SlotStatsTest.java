package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * CLUSTER SLOT-STATS; errors and bytes of the network were taken from Redis 8.8 and Valkey 9.1. The
 * keys b and c are of the slots 3300 and 7365, a belongs to another node.
 */
class SlotStatsTest {
  private final CommandTester tester = ClusterModeTest.tester("0-9999");

  private String run(String line) {
    return tester.text(line.split(" "));
  }

  private void count() {
    assertThat(run("CONFIG SET cluster-slot-stats-enabled yes")).isEqualTo("+OK\r\n");
  }

  private long figure(int slot, String name) {
    String answer = run("CLUSTER SLOT-STATS SLOTSRANGE " + slot + " " + slot);
    Matcher found = Pattern.compile("\r\n" + name + "\r\n:(\\d+)").matcher(answer);
    assertThat(found.find()).as("%s in %s", name, answer).isTrue();
    return Long.parseLong(found.group(1));
  }

  private void expectNetwork(int slot, long in, long out) {
    assertThat(figure(slot, "network-bytes-in")).isEqualTo(in);
    assertThat(figure(slot, "network-bytes-out")).isEqualTo(out);
  }

  private static long requestBytes(String... words) {
    return TestClient.encode(words).length();
  }

  /** The numbers of the slots in an answer, in their order. */
  private String slots(String line) {
    return Pattern.compile("\\*2\r\n:(\\d+)")
        .matcher(run(line))
        .results()
        .map(slot -> slot.group(1))
        .toList()
        .toString();
  }

  @Test
  void keysAloneAreCountedUnlessMoreIsAskedFor() {
    run("SET b 1");
    run("SET {b}2 1");
    assertThat(run("CLUSTER SLOT-STATS SLOTSRANGE 3300 3301"))
        .isEqualTo(
            "*2\r\n*2\r\n:3300\r\n*2\r\n$9\r\nkey-count\r\n:2\r\n"
                + "*2\r\n:3301\r\n*2\r\n$9\r\nkey-count\r\n:0\r\n");
    assertThat(run("CLUSTER SLOT-STATS ORDERBY cpu-usec"))
        .isEqualTo("-ERR Unrecognized sort metric for ORDERBY.\r\n");
  }

  @Test
  void slotsOfOtherNodesAreLeftOut() {
    assertThat(slots("CLUSTER SLOT-STATS SLOTSRANGE 9998 10001")).isEqualTo("[9998, 9999]");
    assertThat(run("CLUSTER SLOT-STATS SLOTSRANGE 10000 16383")).isEqualTo("*0\r\n");
  }

  @Test
  void slotsComeInTheOrderOfAMetric() {
    run("SET b 1");
    run("SET {b}2 1");
    run("SET c 1");
    String order = "CLUSTER SLOT-STATS ORDERBY key-count ";
    assertThat(slots(order + "LIMIT 4")).isEqualTo("[3300, 7365, 0, 1]");
    assertThat(slots(order + "limit 2 asc")).isEqualTo("[0, 1]");
    assertThat(slots(order + "DESC LIMIT 1")).isEqualTo("[3300]");
    count();
    run("SET c " + "x".repeat(1000));
    assertThat(slots("CLUSTER SLOT-STATS ORDERBY memory-bytes LIMIT 2")).isEqualTo("[7365, 3300]");
    assertThat(slots("CLUSTER SLOT-STATS ORDERBY network-bytes-in LIMIT 2")).isEqualTo("[7365, 0]");
  }

  @Test
  void commandsCountForTheSlotOfTheirKeys() {
    count();
    long in = 0;
    long out = 0;
    for (String line : new String[] {"SET b bar", "GET b", "LPUSH b a", "MSET {b}1 1 {b}2 2"}) {
      in += requestBytes(line.split(" "));
      out += run(line).length();
      run("PING");
      expectNetwork(3300, in, out);
    }
    assertThat(run("CONFIG RESETSTAT")).isEqualTo("+OK\r\n");
    expectNetwork(3300, 0, 0);
  }

  @Test
  void commandsOfATransactionCountEachAndAScriptAsAWhole() {
    count();
    run("MULTI");
    run("SET b bar");
    run("GET b");
    run("EXEC");
    long in = requestBytes("SET", "b", "bar") + requestBytes("GET", "b");
    expectNetwork(3300, in, "+OK\r\n$3\r\nbar\r\n".length());
    String[] script = {"EVAL", "return redis.call('set',KEYS[1],'x')", "1", "c"};
    assertThat(tester.text(script)).isEqualTo("+OK\r\n");
    expectNetwork(7365, requestBytes(script), 5);
  }

  @Test
  void memoryIsThatOfTheKeysAndTheirValues() {
    count();
    assertThat(figure(3300, "memory-bytes")).isZero();
    run("SET b 1");
    long small = figure(3300, "memory-bytes");
    assertThat(small).isBetween(10L, 50L);
    run("SET {b}large " + "x".repeat(50_000));
    assertThat(figure(3300, "memory-bytes")).isBetween(small + 50_000, small + 60_000);
    run("DEL {b}large");
    run("HSET {b}hash f v g " + "x".repeat(5000));
    assertThat(figure(3300, "memory-bytes")).isBetween(small + 5000, small + 6000);
    run("DEL b {b}hash");
    assertThat(figure(3300, "memory-bytes")).isZero();
  }

  @Test
  void othersAreServedWhileManyKeysAreMeasured() {
    count();
    for (int i = 0; i < 12_000; i++) {
      run("SET {b}" + i + " 1");
    }
    TestClient asking = tester.connect();
    asking.arrives(TestClient.encode("CLUSTER", "SLOT-STATS", "SLOTSRANGE", "3300", "3300"));
    assertThat(asking.takeText()).isEmpty();
    tester.client().arrives(TestClient.encode("GET", "{b}7"));
    assertThat(tester.client().takeText()).isEqualTo("$1\r\n1\r\n");
    tester.world().runTurns();
    assertThat(asking.takeText()).contains("key-count\r\n:12000\r\n");
    run("MULTI");
    run("CLUSTER SLOT-STATS SLOTSRANGE 3300 3300");
    assertThat(run("EXEC")).contains("key-count\r\n:12000\r\n");
  }

  @Test
  void aSlotThatGoesTakesItsFiguresWithIt() {
    count();
    run("SET b bar");
    run("DEL b");
    run("CLUSTER DELSLOTS 3300");
    run("CLUSTER ADDSLOTS 3300");
    expectNetwork(3300, 0, 0);
  }

  @Test
  void errorsAreThoseOfThePeers() {
    String unknown =
        "-ERR unknown subcommand or wrong number of arguments for 'SLOT-STATS'. Try CLUSTER HELP.";
    String limit = "-ERR Limit has to lie in between 1 and 16384 (maximum number of slots).";
    String repeated = "-ERR Multiple filters of the same type are disallowed.";
    String[][] cases = {
      {"FOO 1 2", unknown},
      {"SLOTSRANGE 1", unknown},
      {"SLOTSRANGE 1 2 3", unknown},
      {"SLOTSRANGE 3 2", "-ERR Start slot number 3 is greater than end slot number 2"},
      {"SLOTSRANGE 1 16384", "-ERR Invalid or out of range slot"},
      {"SLOTSRANGE x 2", "-ERR Invalid or out of range slot"},
      {"ORDERBY foo LIMIT x", "-ERR Unrecognized sort metric for ORDERBY."},
      {"ORDERBY key-count LIMIT", "-ERR syntax error"},
      {"ORDERBY key-count LIMIT x", limit},
      {"ORDERBY key-count LIMIT 0", limit},
      {"ORDERBY key-count LIMIT 16385", limit},
      {"ORDERBY key-count LIMIT 1 LIMIT 2", repeated},
      {"ORDERBY key-count ASC DESC", repeated},
      {"ORDERBY key-count DESC foo", "-ERR syntax error"},
    };
    for (String[] words : cases) {
      assertThat(run("CLUSTER SLOT-STATS " + words[0])).as(words[0]).isEqualTo(words[1] + "\r\n");
    }
    assertThat(new CommandTester().text("CLUSTER", "SLOT-STATS", "SLOTSRANGE", "1", "2"))
        .isEqualTo("-ERR This instance has cluster support disabled\r\n");
  }
}
