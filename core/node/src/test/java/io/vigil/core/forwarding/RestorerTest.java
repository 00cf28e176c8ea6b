package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.node.TestClient;
import io.vigil.core.node.TestSocket;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.FrameLog;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Wait;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A resumed connection gets its state back, but none that its user could not have set. */
class RestorerTest extends PrimaryFixture {
  private static final String INVALIDATE_ALL = ">2 $10 invalidate _";

  private String objectionTo(ConnectionState state) {
    return relay.open(
            client -> {
              client.state = state;
              client.messagesFrom = forwarding.offset();
            })
        .closeReason;
  }

  private static ConnectionState state(String user, int database, int nameBytes) {
    return new ConnectionState(
        user, database, 0, ByteString.of("n".repeat(nameBytes)), null, null, null, 0, List.of());
  }

  private static String settings(PlayedRelay.Client client) {
    String info =
        Stream.of(client.call("CLIENT INFO").split(" "))
            .filter(field -> field.matches("(id|name|flags|capa|db|user|redir|resp|lib-.*)=.*"))
            .collect(Collectors.joining(" "));
    return info
        + client.session().canBeRedirected()
        + client.session().isImportSource()
        + client.call("CLIENT TRACKINGINFO");
  }

  @Test
  void eachSettingSurvivesByItself() {
    own.call("ACL SETUSER app on >pw +@all ~*");
    node.configure("import-mode", "yes");
    var client = relay.open();
    for (String command :
        List.of(
            "SELECT 1",
            "CLIENT SETNAME me",
            "CLIENT SETINFO LIB-NAME lib",
            "CLIENT SETINFO LIB-VER 1",
            "CLIENT NO-EVICT ON",
            "CLIENT NO-TOUCH ON",
            "CLIENT CAPA redirect",
            "CLIENT IMPORT-SOURCE ON",
            "AUTH app pw",
            "HELLO 3",
            "CLIENT TRACKING ON OPTOUT NOLOOP",
            "CLIENT TRACKING OFF",
            "CLIENT TRACKING ON BCAST PREFIX a",
            "CLIENT TRACKING ON BCAST PREFIX b",
            "RESET")) {
      assertThat(client.call(command)).doesNotStartWith("-");
      String before = settings(client);
      resume(client);
      assertThat(settings(client)).as(command).isEqualTo(before);
    }
    client.call("CLIENT TRACKING ON BCAST PREFIX a");
    client.call("CLIENT TRACKING OFF", "CLIENT TRACKING ON BCAST PREFIX b");
    assertThat(client.state.prefixes()).containsExactly(ByteString.of("b"));
  }

  @Test
  void aStateThatThisNodeCannotHaveClosesItsClient() {
    assertThat(objectionTo(state("default", 1, 100 * KIB))).isNull();
    assertThat(objectionTo(state("default", 2, 1))).endsWith("cannot be moved");
    assertThat(objectionTo(relay.open().send("HIMPORT PREPARE f a").state))
        .endsWith("cannot be moved");
    assertThat(objectionTo(relay.open().send("MONITOR").state)).contains("would miss");
  }

  @Test
  void restoringNeedsTheRightsOfTheCommands() {
    own.call("ACL SETUSER app on nopass +subscribe +unsubscribe &a &b");
    for (int flag :
        List.of(
            ConnectionState.TRACKING, ConnectionState.NO_EVICT, ConnectionState.IMPORT_SOURCE)) {
      assertThat(objectionTo(FrameLog.state("app", flag))).contains("may not");
    }
    assertThat(objectionTo(FrameLog.state("app", 0, "a", "b"))).isNull();
    assertThat(objectionTo(FrameLog.state("app", 0, "c", "a"))).contains("may not");
    own.call("CONFIG SET requirepass pw");
    assertThat(objectionTo(FrameLog.state(null, ConnectionState.NO_EVICT))).contains("may not");
    assertThat(objectionTo(FrameLog.state(null, 0, "a"))).contains("may not");
    assertThat(objectionTo(state(null, 0, Restorer.SMALL_STATE_BYTES))).isNull();
    assertThat(objectionTo(state(null, 0, Restorer.SMALL_STATE_BYTES + 1)))
        .contains("not logged in");
    assertThat(relay.open().sendBytes(TestClient.encode(Relay.SPOOL, "x")).read()).startsWith("-");
  }

  @Test
  void aProxysClaimOfAUserNeedsAPasswordOnce() {
    own.call("ACL SETUSER app on >pw +@all", "ACL SETUSER disabled off nopass");
    assertThat(objectionTo(FrameLog.state("gone", 0))).endsWith("deleted");
    assertThat(objectionTo(FrameLog.state("disabled", 0))).endsWith("not logged in");
    var client = relay.open(each -> each.state = FrameLog.state("app", 0));
    assertThat(client.closeReason).endsWith("not logged in");
    client.password = "wrong";
    assertThat(client.open().closeReason).endsWith("no longer valid");
    client.password = "pw";
    client.open().call("PING");
    long offset = forwarding.offset();
    resume(client);
    assertThat(client.call("ACL WHOAMI")).isEqualTo("$3 app");
    relay.open().call("PING");
    assertThat(forwarding.offset()).isEqualTo(offset);
  }

  @Test
  void aRevocationEndsOnlyTheLoginsOfThatUserWhichHaveNoSession() {
    own.call("ACL SETUSER a on >pw +@all", "ACL SETUSER b on >pw +@all");
    var present = relay.open().send("AUTH a pw");
    var absent = relay.open().send("AUTH a pw");
    var other = relay.open().send("AUTH b pw");
    relay.open().send("INCR n");
    resume(present);
    forwarding.sessions.revokeLogins(user -> user.equals("a"));
    assertThat(Stream.of(present, absent, other).map(each -> entry(each).login))
        .containsExactly("a", null, "b");
    long offset = forwarding.offset();
    relay.ping();
    assertThat(forwarding.offset()).as("the replicas learn of it").isGreaterThan(offset);
  }

  @Test
  void aWatchFailsItsTransactionAfterAnyNumberOfFailovers() {
    var client = relay.open().send("WATCH k");
    resume(client);
    client.call("PING");
    resume(client);
    assertThat(client.call("MULTI", "EXEC")).isEqualTo("+OK *-1");
  }

  @Test
  void aTransactionThatCannotBeOpenedAgainDoesNotRunAlone() {
    var client = relay.open().send("MULTI", "INCR n");
    own.call("ACL SETUSER default -multi");
    resume(client);
    assertThat(client.closeReason).contains("cannot be opened again");
    assertThat(own.call("GET n")).isEqualTo("$-1");
  }

  @Test
  void onlyTheFirstBlockedCommandHasAlreadyWaited() {
    var client = relay.open(each -> each.blocked = new Wait(750, null));
    own.call("CLIENT PAUSE 9000 WRITE");
    client.send("BLPOP l 1", "BLPOP l 1");
    own.call("CLIENT UNPAUSE");
    advanceMs(249);
    assertThat(client.read()).isEmpty();
    advanceMs(1);
    assertThat(client.read()).isEqualTo("*-1");
    advanceMs(999);
    assertThat(client.read()).isEmpty();
  }

  private PlayedRelay.Client resolvedAs(String request) {
    return relay.open(
        each -> each.blocked = new Wait(1, request == null ? null : ByteString.of(request)));
  }

  @Test
  void anXreadContinuesFromItsResolvedIdsOrNotAtAll() {
    own.call("XADD s 5-5 f v");
    String xread = "XREAD BLOCK 0 STREAMS s $";
    String resolved = TestSocket.encode("XREAD BLOCK 0 STREAMS s 5-4");
    assertThat(resolvedAs(resolved).call(xread)).contains("5-5");
    assertThat(resolvedAs(resolved).call("PING")).isEqualTo("+PONG");
    for (String other : Arrays.asList(null, "*2", TestSocket.encode("DEL s"))) {
      assertThat(resolvedAs(other).send(xread).closeReason).contains("missed entries");
    }
    assertThat(resolvedAs("x".repeat(9 * KIB)).session().attachment().heapBytes())
        .isGreaterThan(9 * KIB);
  }

  @Test
  void aCacheIsFlushedAndGoesOnWithItsChoice() {
    var client = relay.open();
    client.call("HELLO 3", "CLIENT TRACKING ON OPTIN", "CLIENT CACHING YES");
    assertThat(resume(client)).isEqualTo(INVALIDATE_ALL);
    client.call("GET a", "GET b");
    own.call("MSET a 1 b 1");
    assertThat(client.read()).isEqualTo(">2 $10 invalidate *1 $1 a");
  }

  @Test
  void redirectedInvalidationsWaitASecondForTheirReceiver() {
    var receiver = relay.open();
    receiver.call("HELLO 3");
    var client =
        relay
            .open()
            .send("CLIENT TRACKING ON")
            .send("CLIENT TRACKING ON REDIRECT " + receiver.clientId);
    var stopped = relay.open().send("CLIENT TRACKING ON REDIRECT " + receiver.clientId);
    var direct = relay.open().send("CLIENT TRACKING ON REDIRECT " + receiver.clientId);
    resume(receiver);
    client.open();
    assertThat(receiver.read()).isEqualTo(INVALIDATE_ALL);
    client.call("GET a");
    own.call("SET a 1");
    assertThat(receiver.read()).endsWith("$1 a");
    resume(client);
    stopped.open().send("CLIENT TRACKING OFF");
    direct.open().send("CLIENT TRACKING ON");
    for (int ms = 0; ms < 1_000; ms += 20) {
      assertThat(client.closeReason).isNull();
      advanceMs(20);
    }
    assertThat(client.closeReason).endsWith("is gone");
    assertThat(stopped.closeReason).isNull();
    assertThat(direct.closeReason).isNull();
    own.call("CLIENT TRACKING ON REDIRECT " + receiver.open().clientId);
    assertThat(resume(receiver)).isEqualTo(INVALIDATE_ALL);
  }
}
