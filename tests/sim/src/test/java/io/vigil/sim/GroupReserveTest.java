package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Host;
import io.vigil.core.session.ClientSettings;
import io.vigil.core.session.ConnectionReserve;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A self-managed group whose applications have used up {@code maxclients}. */
class GroupReserveTest implements GroupFixture {
  private static final String FULL = "ERR max number of clients reached";
  private static final String PASSWORD = "word";

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group =
      startGroup(
          scenario,
          "requirepass " + PASSWORD,
          "maxclients 20",
          "user app on >app ~* +@all -@dangerous +info");
  private final SimMachine primary = group.primary();
  private final SimMachine second = group.others(primary).getFirst();
  private final SimMachine third = group.others(primary).getLast();

  private static SimClient logIn(SimMachine node) {
    SimClient client = node.connect();
    assertThat(client.call("AUTH", PASSWORD)).isEqualTo("OK");
    return client;
  }

  /** Leaks connections, which take every slot that becomes free. */
  private void leakInto(SimMachine node) {
    if (node.isAlive()) {
      new RawClient(scenario, node);
      scenario.after(5, () -> leakInto(node));
    }
  }

  private void fill(SimMachine... nodes) {
    List.of(nodes).forEach(this::leakInto);
    scenario.run(300);
  }

  @Test
  void aNodeRejoinsAndTheGroupFailsOver() {
    fill(primary, second);
    third.kill();
    scenario.run(1_000);
    third.start();
    group.awaitWhole();

    group.awaitSuccessor(primary.kill(), 2_000);
  }

  @Test
  void aProxyKeepsServingThroughTheReserve() {
    fill(primary);
    SimMachine proxy =
        scenario.proxy("10.0.1.1", List.of(new Address(primary.address(), primary.port())));
    scenario.run(500);

    assertThat(logIn(proxy).call("CONFIG", "SET", "maxclients", "1000")).isEqualTo("OK");
    assertThat(logIn(proxy).call("SET", "k", "1")).isEqualTo("OK");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOperatorGetsInButNobodyUsesTheData(boolean onPrimary) {
    SimMachine node = onPrimary ? primary : second;
    fill(primary);

    SimClient operator = logIn(node);
    assertThat(operator.call("INFO", "clients")).contains("maxclients:20");
    assertThat(operator.call("CLIENT", "LIST")).contains("addr=");
    assertThat(operator.call("SET", "k", "1")).isEqualTo(FULL);
    scenario.run(100);
    assertThat(operator.isClosed()).isTrue();

    SimClient app = primary.connect();
    app.call("AUTH", "app", "app");
    assertThat(app.call("INFO")).isEqualTo(FULL);
    assertThat(primary.call("CONFIG", "SET", "maxclients", "1000")).isEqualTo(FULL);

    operator = logIn(primary);
    assertThat(operator.call("CONFIG", "SET", "maxclients", "1000")).isEqualTo("OK");
    assertThat(operator.call("GET", "k")).isEqualTo(logIn(primary).call("GET", "absent"));
  }

  @Test
  void theReserveIsBoundedAndNoKindKeepsTheNodesOut() {
    third.kill();
    fill(primary);
    List<SimClient> clients = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      clients.add(primary.connect().send("AUTH", PASSWORD));
      clients.add(primary.connect().send("AUTH", PASSWORD).send("INFO", "server"));
      clients.add(primary.connect().send("AUTH", "vigil node", "key"));
      clients.add(primary.connect().send("AUTH", "vigil relay", "watch"));
      scenario.run(5);
    }

    assertThat(clients.stream().filter(client -> !client.isClosed()).count())
        .isBetween(1L, (long) ConnectionReserve.Share.total());
    third.start();
    group.awaitWhole();
  }

  @Test
  void clientsCannotTakeTheReservesFileDescriptors() {
    Settings settings = primary.node().observed().settings;

    assertThat(ClientSettings.reservedFiles(settings, 1024))
        .isGreaterThan(Host.FILES_BESIDE_CLIENTS + ConnectionReserve.Share.total());
    assertThat(ClientSettings.reservedFiles(settings, 128)).isLessThan(100);
  }

  @Test
  void aLongRequestIsNotBufferedAboveTheLimit() {
    fill(primary);
    SimClient client = logIn(primary).send("CONFIG", "GET", "x".repeat(1 << 20));

    assertThat(SimClient.text(client.read(1_000))).isEqualTo(SimClient.CLOSED);
  }
}
