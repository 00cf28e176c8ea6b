package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestSocket;
import io.vigil.core.node.WiredGroup;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.Route;
import io.vigil.core.session.ConnectionReserve;
import io.vigil.core.spec.Command;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manual's table of what stays on a node. No case changes the group, so all share one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoutesTest {
  private final WiredGroup group = new WiredGroup(1);
  private final CommandTester node = group.primary();
  private final Forwarding forwarding = WiredGroup.forwarding(node);

  RoutesTest() {
    group
        .connect(node)
        .call(
            "ACL SETUSER app on >pw +@all -@admin",
            "ACL SETUSER redis_exporter on nopass +@all",
            "SCRIPT LOAD return(1)");
    group.advanceMs(250);
  }

  /** Names such as {@code vigil relay} are written with a hyphen. */
  private static Arguments words(String command) {
    return Arguments.of(
        Stream.of(command.split(" "))
            .map(word -> word.replace("vigil-", "vigil "))
            .toArray(String[]::new));
  }

  private Command find(String command) {
    return forwarding.services.table().find(words(command), 0);
  }

  private Route route(TestSocket client, String command) {
    return forwarding.routes.of(client.session(), words(command));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # command, by default, after READONLY, on the read port
          GET k, READ, LOCAL_READ, LOCAL_READ
          SET k v, WRITE, WRITE, WRITE
          NOPE, PROBE, PROBE, PROBE
          PING, PROBE, PROBE, LOCAL_READ
          SELECT 1, EITHER, EITHER, LOCAL_READ
          MONITOR, READ, LOCAL_READ, LOCAL_READ
          CLIENT UNBLOCK 1, READ, LOCAL_READ, READ
          SCRIPT EXISTS a, READ, LOCAL_READ, READ
          SCAN 0, READ, LOCAL_READ, READ
          XREAD STREAMS s 0, READ, LOCAL_READ, LOCAL_READ
          XREAD BLOCK 0 STREAMS s 0, READ, LOCAL_READ, READ
          OBJECT FREQ k, READ, DIAGNOSTIC, LOCAL_READ
          SLOWLOG GET, DIAGNOSTIC, LOCAL, LOCAL
          CONFIG GET timeout, EITHER, LOCAL, LOCAL
          CONFIG GET timeout port, LOCAL, LOCAL, LOCAL
          CONFIG GET *, LOCAL, LOCAL, LOCAL
          CONFIG SET, LOCAL, LOCAL, LOCAL
          CONFIG SET timeout 1, WRITE, WRITE, WRITE
          CONFIG SET timeout 1 port 1, LOCAL, LOCAL, LOCAL
          SUBSCRIBE a, READ, READ, READ
          SUBSCRIBE a +sdown, LOCAL_READ, LOCAL_READ, LOCAL_READ
          SSUBSCRIBE +sdown, READ, READ, READ
          UNSUBSCRIBE +sdown, READ, READ, READ
          PUBLISH +sdown m, WRITE, WRITE, WRITE
          vigil-slots 1 GET k, READ, READ, READ
          vigil-slots 1 NOPE, READ, READ, READ
          vigil-slots 1 DEL k, WRITE, WRITE, WRITE
          vigil-script a, READ, READ, READ
          """)
  void theRouteDependsOnHowTheClientReads(
      String command, Route plain, Route readOnly, Route readPort) {
    assertThat(
            Stream.of(
                    group.connect(node),
                    group.connect(node).send("READONLY"),
                    group.connectToReadPort(node))
                .map(client -> route(client, command)))
        .containsExactly(plain, readOnly, readPort);
  }

  @ParameterizedTest
  @CsvSource({
    "MONITOR, GET k, true",
    "SUBSCRIBE +sdown, GET k, true",
    "PING, CLIENT KILL ID 1 TYPE replica, true",
    "PING, CLIENT KILL TYPE primary, true",
    "PING, CLIENT KILL TYPE normal, false",
    "PING, CLIENT KILL TYPE nope, false",
    "PING, CLIENT KILL USER replica TYPE, false",
    "PING, ROLE, true",
    "CLIENT SETINFO LIB-NAME GlidePy, ROLE, false",
    "CLIENT SETNAME redis_exporter, SLOWLOG GET, true",
    "CLIENT SETNAME other, SLOWLOG GET, false",
    "AUTH redis_exporter x, SLOWLOG GET, true"
  })
  void whatConcernsTheNodeStaysThere(String earlier, String command, boolean stays) {
    assertThat(
            new HomeShard(forwarding, null)
                .staysOnNode(group.connect(node).send(earlier).session(), words(command)))
        .isEqualTo(stays);
  }

  @Test
  void readersAndMonitoringAgentsGetTheViewThatTheyExpect() {
    String glide = "CLIENT SETINFO LIB-NAME GlidePy";
    TestSocket reader =
        group.connect(node).send(glide, "READONLY", "CLIENT SETNAME redis_exporter");
    TestSocket port = group.connectToReadPort(node).send(glide);
    assertThat(route(reader, "ROLE")).isEqualTo(Route.LOCAL);
    assertThat(route(port, "ROLE")).isEqualTo(Route.READ);
    assertThat(route(reader, "OBJECT FREQ k")).isEqualTo(Route.LOCAL_READ);
    assertThat(route(port, "EVALSHA_RO " + Greeting.idOf("return(1)") + " 0"))
        .isEqualTo(Route.LOCAL_READ);
    assertThat(route(port, "EVALSHA_RO")).isEqualTo(Route.LOCAL_READ);
    assertThat(route(port, "EVALSHA_RO unknown 0")).isNotEqualTo(Route.LOCAL_READ);
    route(reader, "RESET");
    assertThat(route(reader, "GET k")).isEqualTo(Route.READ);
    TestSocket agent = group.connect(node);
    agent.session().collectsMetrics(true);
    assertThat(route(agent, "SLOWLOG GET")).isEqualTo(Route.LOCAL);
    assertThat(route(agent, "HOTKEYS GET")).isEqualTo(Route.DIAGNOSTIC);
    agent.session().clusterClient(true);
    assertThat(route(agent, "HOTKEYS GET")).isEqualTo(Route.LOCAL);
  }

  @ParameterizedTest
  @CsvSource({
    "AUTH app pw, false",
    "AUTH app wrong, true",
    "AUTH nobody pw, true",
    "AUTH pw, true",
    "AUTH, false",
    "HELLO 3, false",
    "HELLO 3 AUTH app, false",
    "HELLO 3 AUTH app pw SETNAME x, false",
    "HELLO 3 AUTH app wrong, true",
    "MSET k AUTH app wrong, false"
  })
  void aLoginFailsHereUnlessAKnownUserHasThatPassword(String command, boolean fails) {
    assertThat(Routes.failsToLogIn(find(command), words(command), node.node().access()))
        .isEqualTo(fails);
  }

  @ParameterizedTest
  @CsvSource({
    "SHUTDOWN, true, true",
    "BGSAVE, true, false",
    "CONFIG SET port 1, true, false",
    "CONFIG SET timeout 1, false, false",
    "CONFIG GET port, false, false",
    "INFO, false, false"
  })
  void thePrimaryRefusesToAdministerItselfInPlaceOfTheClientsNode(
      String command, boolean fromNode, boolean fromProxy) {
    assertThat(
            Stream.of(true, false)
                .map(
                    isNode ->
                        forwarding.routes.objection(find(command), words(command), isNode) != null))
        .containsExactly(fromNode, fromProxy);
  }

  @ParameterizedTest
  @CsvSource({
    "AUTH vigil-node x, true",
    "AUTH vigil-relay x, true",
    "AUTH vigil-node, false",
    "AUTH app x, false",
    "SET vigil-node x, false"
  })
  void onlyTheLoginOfANodeOrProxyOpensALink(String command, boolean opens) {
    assertThat(Routes.opensLink(words(command))).isEqualTo(opens);
  }

  @ParameterizedTest
  @CsvSource(
      nullValues = "refused",
      textBlock =
          """
          # command, share so far, share of an operator, share of an application
          AUTH vigil-node x, WAITING, PROVING, PROVING
          AUTH vigil-relay x, WAITING, PROXY, PROXY
          AUTH vigil-relay, WAITING, LOGIN, LOGIN
          AUTH app pw, OPERATOR, OPERATOR, OPERATOR
          SET vigil-relay x, WAITING, refused, refused
          NOPE, LOGIN, refused, refused
          NOPE, OPERATOR, OPERATOR, OPERATOR
          PING, LOGIN, refused, refused
          PING, OPERATOR, OPERATOR, OPERATOR
          PSYNC ? -1, LOGIN, NODE, refused
          INFO, LOGIN, OPERATOR, refused
          CLIENT LIST, LOGIN, OPERATOR, refused
          CLIENT ID, LOGIN, OPERATOR, refused
          SENTINEL MASTERS, LOGIN, OPERATOR, refused
          GET k, OPERATOR, refused, refused
          FLUSHALL, OPERATOR, refused, refused
          MONITOR, OPERATOR, refused, refused
          """)
  void aboveMaxclientsNobodyUsesTheData(
      String command,
      ConnectionReserve.Share current,
      ConnectionReserve.Share operator,
      ConnectionReserve.Share application) {
    assertThat(
            Stream.of(group.connect(node), group.connect(node).send("AUTH app pw"))
                .map(
                    client ->
                        new ReserveRules(forwarding.services.table())
                            .shareFor(client.session(), words(command), current)))
        .containsExactly(operator, application);
  }

  @Test
  void subscriptionsOfEveryKindCountWhenSentinelEventsKeepAClientOnItsNode() {
    TestSocket client = group.connect(node).send("PSUBSCRIBE +switch-master");
    assertThat(Routes.hearsSentinelEvents(client.session())).isTrue();
    assertThat(Routes.hearsOtherMessages(client.session())).isFalse();
    assertThat(Routes.hearsOtherMessages(client.send("SSUBSCRIBE s").session())).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"BGSAVE, WRITE", "GET k, READ", "NOPE, WRITE", "MIGRATE, UNREPEATABLE"})
  void aProxyTakesWhatMayChangeTheNodeForAWrite(String command, Route route) {
    assertThat(Route.toPrimary(find(command))).isEqualTo(route);
  }
}
