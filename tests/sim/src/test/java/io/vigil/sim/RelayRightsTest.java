package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Framing;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.Opening;
import io.vigil.core.relay.Wait;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.SubscriptionLog;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Anybody can open a relay's link, and gains no right by it. */
class RelayRightsTest {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group;
  private final SimMachine primary;
  private final Framing framing = new Framing();

  RelayRightsTest() {
    scenario.dataLimitBytes = 32 << 20;
    group = OneLineGroup.start(scenario, 3, "databases 1");
    primary = group.primary();
  }

  @BeforeEach
  void addUsers() {
    primary.require("ACL", "SETUSER", "admin", "on", ">secret", "~*", "&*", "+@all");
    primary.require("ACL", "SETUSER", "guest", "on", "nopass", "+subscribe", "&public");
    primary.require("ACL", "SETUSER", "copy", "on", ">word", "+psync", "+replconf", "+ping");
  }

  private RawClient greet(String secret, boolean asNode) {
    String greeting = new Greeting(secret, 0, asNode, Frame.REVISION, null).encode();
    return new RawClient(scenario, primary)
        .write(RawClient.encode("AUTH", Greeting.USER, greeting));
  }

  private static ConnectionState state(String user, int flags, String channel) {
    SubscriptionLog log =
        channel == null ? null : new SubscriptionLog(null, 0, true, ByteString.of(channel));
    return new ConnectionState(user, 0, flags, null, null, null, log, 0, List.of());
  }

  /** Opens channel 1 on a new link, sends it inline commands, and returns all that comes back. */
  private String open(String secret, ConnectionState state, long done, long output, String input) {
    RawClient link = greet(secret, false);
    link.read(50);
    open(link, 1, state, done, output, input);
    return link.read(50);
  }

  /** Gives the primary the lease under which it runs the link's commands. */
  private void ping(RawClient link) {
    framing.begin().number(0).number(60_000);
    framing.send(link.connection, Frame.PING, 0);
  }

  private long offset() {
    return primary.node().stream().offset();
  }

  /** The channel's number is also the id that it asks for. */
  private void open(
      RawClient link, long number, ConnectionState state, long done, long output, String input) {
    ping(link);
    new Opening(
            number,
            "1.2.3.4:5",
            "1.2.3.4:6",
            state,
            false,
            null,
            done,
            done,
            output,
            Wait.NONE,
            offset())
        .encode(framing.begin().number(number));
    framing.send(link.connection, Frame.OPEN, 0);
    ByteQueue fields = framing.begin().number(number).number(done).number(output);
    fields.number(1 << 20).number(done);
    fields.append(input.getBytes(StandardCharsets.ISO_8859_1), 0, input.length());
    framing.send(link.connection, Frame.INPUT, 0);
  }

  @Test
  void aRelayCannotClaimAUserOrRightsThatItsClientLacks() {
    assertThat(open("a", state("admin", 0, null), 0, 0, "PING\r\n")).contains("has not logged in");
    assertThat(open("b", state("guest", 0, "private"), 0, 0, "")).contains("may not");
    assertThat(open("c", state("guest", ConnectionState.MONITOR, null), 0, 0, ""))
        .contains("MONITOR would miss");
    assertThat(open("d", state("guest", 0, "public"), 0, 0, "GET a\r\n")).contains("NOPERM");
    assertThat(open("e", state(null, 0, null), 0, 0, "AUTH copy word\r\nPSYNC ? -1\r\n"))
        .contains("concerns a single node");
    assertThat(greet("f", true).read(50)).startsWith("-TRYAGAIN");
    assertThat(greet(group.others(primary).getFirst().info("run_id"), true).read(50))
        .startsWith("-TRYAGAIN");
  }

  @Test
  void aLoginAndItsRepliesBelongToOneRelayUntilTheClientIsKilled() {
    String login = "AUTH admin secret\r\n";
    String write = "INCRBY a 4711\r\n";
    assertThat(open("a", state(null, 0, null), 0, 0, login + write)).contains(":4711");
    assertThat(open("b", state(null, 0, null), 0, 0, "PING\r\n")).doesNotContain("4711");
    assertThat(open(Greeting.idOf("a"), state("admin", 0, null), 0, 0, "")).doesNotContain("4711");

    ConnectionState admin = state("admin", 0, null);
    assertThat(open("a", admin, login.length(), 5, write + "ACL WHOAMI\r\n"))
        .contains(":4711", "admin");
    assertThat(primary.call("CLIENT", "KILL", "USER", "admin")).isEqualTo("1");
    assertThat(open("a", admin, login.length(), 5, write)).contains("has not logged in");
    assertThat(primary.call("GET", "a")).isEqualTo("4711");
  }

  @Test
  void aLoginIsRevokedWhileItsRelayIsAway() {
    String login = "AUTH admin secret\r\n";
    for (String revocation : List.of("CLIENT KILL USER admin", "ACL DELUSER admin")) {
      String secret = revocation.substring(0, 3);
      assertThat(open(secret, state(null, 0, null), 0, 0, login)).contains("+OK");
      greet(secret, false).read(50);
      assertThat(primary.call(revocation.split(" "))).matches("[01]");
      addUsers();
      assertThat(open(secret, state("admin", 0, null), login.length(), 5, "ACL WHOAMI\r\n"))
          .contains("has not logged in");
    }
  }

  @Test
  void aHugePositionDoesNotDestroyTheRepliesOfOthers() {
    assertThat(new RawClient(scenario, group.others(primary).getFirst()).call("INCR a"))
        .isEqualTo(":1");
    open("a", state(null, 0, null), (1L << 56) - 1, 0, "AUTH copy word\r\n");
    assertThat(primary.info("vigil_reply_table_entries")).isEqualTo("1");
  }

  /** The primary asserts the order of its own positions, which a relay must be unable to break. */
  @Test
  void arbitraryPositionsAndInputStopNoNode() {
    List<String> commands =
        List.of(
            "MULTI\r\n",
            "EXEC\r\n",
            "DISCARD\r\n",
            "RESET\r\n",
            "\r\n",
            "INCR a\r\n",
            "GET a\r\n",
            "BLPOP l 0.01\r\n",
            "RPUSH l x\r\n",
            "CLIENT REPLY OFF\r\n",
            "CLIENT REPLY ON\r\n",
            "HELLO 3\r\n",
            "SUBSCRIBE c\r\n",
            "PUBLISH c m\r\n",
            "AUTH admin secret\r\n",
            "WAIT 5 5\r\n",
            "CONFIG GET requirepass\r\n",
            "CLIENT PAUSE 3 WRITE\r\n",
            "*1\r\n$4\r\nPI",
            "NG\r\n",
            RawClient.encode("INCR", "b"),
            RawClient.encode("EVAL", "for i=1,300000 do end return redis.call('incr','a')", "0"));
    Random random = new Random(1);
    String runId = primary.info("run_id");
    for (int round = 0; round < 100; round++) {
      RawClient link = greet("r" + round % 3, false);
      link.read(10);
      long keepFrom = random.nextInt(3) * 20L;
      long done = keepFrom + random.nextInt(2) * random.nextInt(40);
      ping(link);
      ConnectionState state = state(null, random.nextInt(2) * ConnectionState.IN_TRANSACTION, null);
      new Opening(
              1,
              "1.2.3.4:5",
              "1.2.3.4:6",
              state,
              false,
              null,
              keepFrom,
              done,
              random.nextInt(30),
              Wait.NONE,
              offset())
          .encode(framing.begin().number(1 + round / 6));
      framing.send(link.connection, Frame.OPEN, 0);
      for (long sent = keepFrom; sent < keepFrom + 400; ) {
        String input = commands.get(random.nextInt(commands.size()));
        ByteQueue fields = framing.begin().number(1 + round / 6).number(random.nextInt(500));
        fields.number(random.nextInt(500)).number(random.nextInt(1000)).number(sent);
        fields.append(input.getBytes(StandardCharsets.ISO_8859_1), 0, input.length());
        framing.send(link.connection, Frame.INPUT, 0);
        sent += input.length();
        link.read(random.nextInt(3));
      }
    }
    assertThat(primary.info("run_id")).isEqualTo(runId);
    assertThat(Long.parseLong(primary.call("GET", "a"))).isPositive();
  }

  @Test
  void aRelayCannotTakeTheClientIdsOfAnother() {
    Map<Long, String> secrets = new HashMap<>();
    int second = 0;
    String first = null;
    long id = 0;
    while (first == null) {
      id = Greeting.firstClientId(Greeting.idOf("s" + ++second));
      first = secrets.put(id, "s" + second);
    }
    greet(first, false).read(50);
    RawClient link = greet("s" + second, false);
    link.read(50);
    open(link, id, state(null, 0, null), 0, 0, "CLIENT ID\r\n");
    assertThat(link.read(50)).contains(":").doesNotContain(":" + id);
  }

  @Test
  void aStrangerCannotBringMoreStateThanItCouldHaveSet() {
    primary.require("ACL", "SETUSER", "default", "resetpass", ">secret");
    ByteString name = ByteString.of("x".repeat(200_000));
    ConnectionState named = new ConnectionState(null, 0, 0, name, null, null, null, 0, List.of());
    assertThat(open("a", named, 0, 0, "")).contains("has not logged in");
  }

  @Test
  @Tag("slow")
  void aRelayCannotFillTheTableWithConnectionsThatHaveEnded() {
    RawClient link = greet("a", false);
    link.read(50);
    ByteString name = ByteString.of("x".repeat(100_000));
    ConnectionState named = new ConnectionState(null, 0, 0, name, null, null, null, 0, List.of());
    for (int i = 1; i <= 120; i++) {
      open(link, i, named, 0, 0, "AUTH copy word\r\nQUIT\r\n");
      link.read(10);
    }
    assertThat(Long.parseLong(primary.info("vigil_reply_table_entries"))).isBetween(50L, 100L);
  }

  @Test
  void aStateThatWouldOutgrowTheMemoryIsNotDecoded() {
    List<ByteString> prefixes = Collections.nCopies(500_000, ByteString.of(""));
    ConnectionState state = new ConnectionState(null, 0, 0, null, null, null, null, 0, prefixes);
    assertThat(open("a", state, 0, 0, "")).contains("cannot be moved");
  }

  @Test
  void aMalformedFrameEndsOnlyItsLink() {
    for (String frame : List.of("\1\0\0\0\1\1", "\3\177\0\0\0", "GET a\r\n", "\20\0\0\0\0")) {
      RawClient link = greet("a", false);
      link.read(50);
      link.write(frame).read(50);
      assertThat(link.isClosed()).isTrue();
    }
    assertThat(group.others(primary).getFirst().call("INCR", "a")).isEqualTo("1");
  }
}
