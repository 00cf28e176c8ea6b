package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node forwards its clients while it loads its own files or a full sync. */
class LoadingNodeTest {
  private static final int READ_PORT = 6380;
  private static final String SLOW =
      "\nkey-load-delay 400000\nloading-process-events-interval-bytes 1024\n";

  private final Scenario scenario = new Scenario(1);

  private SimClient logIn(SimMachine node, int port, String user, String password) {
    SimClient client = new SimClient(scenario, node.address(), port);
    assertThat(client.call("AUTH", user, password)).isEqualTo("OK");
    return client;
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void withTheUsersOfTheGroup(boolean sharded, boolean fullSync) {
    GroupFixture fixture = sharded ? new GroupFixture.Routed() {} : new GroupFixture() {};
    OneLineGroup group =
        fixture.startGroup(
            scenario, "requirepass old", "rdbcompression no", "vigil-group-read-port " + READ_PORT);
    SimMachine primary = group.primary();
    SimMachine node = group.others(primary).getFirst();
    SimClient admin = logIn(primary, primary.port(), "default", "old");
    for (int i = 0; i < 30; i++) {
      admin.call("SET", "key" + i, "x".repeat(2_000));
    }
    admin.call("ACL", "SETUSER", "app", "on", ">pw", "~n", "+@all");
    scenario.run(1_000);
    if (fullSync) {
      node.kill().wipe().config(node.config() + SLOW).start();
      scenario.run(2_000);
    } else {
      admin.call("CONFIG", "SET", "requirepass", "new");
      scenario.run(1_000);
      node.kill().config(node.config() + SLOW).start();
    }

    SimClient writer = logIn(node, node.port(), "app", "pw");
    SimClient reader = logIn(node, READ_PORT, "app", "pw");
    assertThat(List.of(writer.call("INCR", "n"), reader.call("GET", "n"))).containsOnly("1");
    assertThat(List.of(writer.call("PING"), reader.call("PING"))).containsOnly("PONG");
    assertThat(writer.call("GET", "key0")).startsWith("NOPERM");
    assertThat(node.call("GET", "n")).startsWith("NOAUTH");
    assertThat(node.call("AUTH", fullSync ? "new" : "old")).startsWith("WRONGPASS");

    assertThat(admin.call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("OK");
    group.awaitSuccessor(primary, 5_000);
    assertThat(writer.call("INCR", "n")).isEqualTo("2");
    assertThat(writer.call("WATCH", "n")).isEqualTo("OK");
    scenario.run(2_000);
    assertThat(logIn(node, node.port(), "default", fullSync ? "old" : "new").call("INFO"))
        .contains("\nloading:1");

    scenario.run(15_000);
    group.awaitWhole();
    writer.call("MULTI");
    writer.call("INCR", "n");
    assertThat(writer.call("EXEC")).isEqualTo("[3]");
    scenario.run(100);
    assertThat(reader.call("GET", "n")).isEqualTo("3");
  }
}
