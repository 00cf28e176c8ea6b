package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.base.Address;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Network;
import io.vigil.core.link.NodeProof;
import io.vigil.core.link.ProofKeys;
import io.vigil.core.resp.Reply;
import io.vigil.core.shared.SharedState;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the nodes of a self-managed group authenticate each other. */
class NodeAuthTest {
  private static final String FILE = "dump.rdb.shared";
  private static final String OLD = "old-word";
  private static final String NEW = "new-word";

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = OneLineGroup.start(scenario, 3, "requirepass " + OLD);
  private final SimMachine primary = group.primary();
  private final SimMachine second = group.others(primary).getFirst();
  private final SimMachine third = group.others(primary).getLast();
  private final StringBuilder overheard = new StringBuilder();

  private static String as(String password, SimMachine node, String... command) {
    try (SimClient client = node.connect()) {
      assertThat(client.call("AUTH", password)).isEqualTo("OK");
      return client.call(command);
    }
  }

  private void changePassword() {
    assertThat(as(OLD, primary, "CONFIG", "SET", "requirepass", NEW)).isEqualTo("OK");
    scenario.run(1_500);
  }

  private String nameOf(SimMachine node) {
    return OneLineGroup.host(group.nodes().indexOf(node)) + ":" + node.port();
  }

  private static String fileOf(SimMachine node) {
    return new String(node.disk().contentOf(FILE), ISO_8859_1);
  }

  /** True if whoever has this copy of a node's file can log in to {@code target}. */
  private boolean logsIn(String file, SimMachine target) {
    NodeProof.Secrets own = SharedState.ownLoginIn(file);
    String targetKey = SharedState.ownLoginIn(fileOf(target)).own().getFirst().publicKey();
    NodeProof proof =
        new NodeProof(
            new NodeProof.Secrets(own.user(), null, own.own(), Set.of(targetKey)),
            new ProofKeys(),
            "nonce",
            Address.parse(nameOf(target)),
            "elsewhere");
    try (SimClient client = target.connect()) {
      for (String message = proof.hello(); message != null; ) {
        Reply reply = client.send("AUTH", "vigil node", message).read();
        message = proof.next((reply instanceof Reply.Failure ? "-" : "+") + reply.asText());
      }
      return proof.isAdmitted();
    }
  }

  private static ConnectionEvents reader(Consumer<String> handler) {
    return new ConnectionEvents() {
      @Override
      public void received(byte[] buffer, int offset, int length) {
        handler.accept(new String(buffer, offset, length, ISO_8859_1));
      }

      @Override
      public void closed(String reason) {}
    };
  }

  private static void write(Connection connection, String text) {
    connection.output().write(text.getBytes(ISO_8859_1));
    connection.flush();
  }

  private Network networkAt(SimMachine stopped) {
    return scenario.newProcess(stopped.id(), stopped.disk()).env().network();
  }

  private static Network.ListenAddress portOf(SimMachine node) {
    return new Network.ListenAddress(node.address(), node.port(), 16, null, 0);
  }

  /** Another program takes a stopped node's address, and answers each request with these lines. */
  private void strangerAt(SimMachine stopped, String toHello, String toOthers) throws IOException {
    networkAt(stopped)
        .listen(
            portOf(stopped),
            connection -> {
              StringBuilder request = new StringBuilder();
              return reader(
                  text -> {
                    overheard.append(text);
                    if (request.append(text).toString().matches("(?s)\\*3(.*\r\n){7}")) {
                      write(
                          connection, (request.indexOf("hello") > 0 ? toHello : toOthers) + "\r\n");
                      request.setLength(0);
                    }
                  });
            });
  }

  private void assertNoSecretOverheard() {
    assertThat(overheard.indexOf("hello")).isPositive();
    for (String password : List.of(OLD, NEW)) {
      assertThat(overheard)
          .doesNotContain(
              password,
              PortableUsers.hash(password),
              HexFormat.of().formatHex(password.getBytes(ISO_8859_1)));
    }
    assertThat(overheard).doesNotContain(SharedState.nodeKeyIn(fileOf(second)));
    assertThat(overheard).doesNotContain("REPLCONF", "PSYNC", "vigil relay");
  }

  @ParameterizedTest
  @ValueSource(strings = {"+UNKNOWN", "+OK", "-ERR unknown command", "+CHALLENGE 1 - KEY"})
  @Tag("extended")
  void aStrangerAtThePrimarysAddressGetsNoSecretAndNoRequest(String toHello) throws IOException {
    SimClient forwarded = second.connect();
    forwarded.call("AUTH", OLD);
    primary.kill();
    strangerAt(primary, toHello.replace("KEY", "0".repeat(64)), "+PROVED -");

    assertThat(forwarded.call("SET", "k", "1")).isEqualTo("OK");
    third.kill().wipe().start();
    scenario.run(3_000);

    assertNoSecretOverheard();
  }

  @Test
  void aStrangerCannotPassAProofOnToAMember() throws IOException {
    third.kill();
    Network network = networkAt(third);
    Network.ConnectTarget target =
        new Network.ConnectTarget(primary.address(), primary.port(), null, 1_000, false);
    network.listen(
        portOf(third),
        caller -> {
          Connection member =
              network.connect(
                  target,
                  reader(
                      text -> {
                        overheard.append(text);
                        write(caller, text);
                      }));
          return reader(text -> write(member, text));
        });
    scenario.run(2_000);

    assertThat(overheard).contains("CHALLENGE", "another node").doesNotContain("PROVED");
  }

  @Test
  void removalEndsANodesKey() {
    scenario.run(500);
    String file = fileOf(third.kill());
    assertThat(logsIn(file, primary)).isTrue();
    assertThat(primary.call("AUTH", "vigil node", SharedState.nodeKeyIn(file)))
        .isEqualTo("UNKNOWN");

    scenario.run(3_000);
    assertThat(as(OLD, primary, "CONSISTENCY", "REMOVE", nameOf(third))).isEqualTo("OK");
    scenario.run(500);

    assertThat(List.of(primary, second)).noneMatch(node -> logsIn(file, node));
  }

  @Test
  void aRemovedNodeThatReturnsAfterAPasswordChangeIsNotBelieved() {
    third.kill();
    scenario.run(3_000);
    assertThat(as(OLD, primary, "CONSISTENCY", "REMOVE", nameOf(third))).isEqualTo("OK");
    changePassword();

    third.start();
    scenario.run(5_000);

    assertThat(third.node().replication().replica.isConnected()).isFalse();
    assertThat(third.log()).anyMatch(line -> line.contains("share neither a key nor a password"));
    // Its own file still has the old password, which the removed node knows.
    assertThat(second.node().replication().links.prover.secrets().password()).isNull();
  }

  @Test
  void aPasswordChangeEndsCopiesOfTheKeysAndKeepsTheLinks() {
    scenario.run(500);
    List<String> copies = group.nodes().stream().map(NodeAuthTest::fileOf).toList();
    assertThat(copies).allMatch(file -> logsIn(file, second));

    changePassword();

    for (SimMachine node : group.nodes()) {
      assertThat(copies).noneMatch(file -> logsIn(file, node));
      assertThat(node.log()).noneMatch(line -> line.contains(" is down"));
    }
    group.awaitSuccessor(primary.kill(), 2_000);
  }

  @Test
  void aNodeThatHasLostOnlyItsDataRejoinsWithItsKey() {
    changePassword();
    byte[] file = third.kill().disk().contentOf(FILE);
    third.wipe().disk().install(FILE, file);
    third.start();

    scenario.await("its link", 20_000, () -> third.node().replication().replica.isConnected());
  }

  @Test
  void theKeyOfANodeThatIsDownCanBeRevoked() {
    scenario.run(500);
    String file = fileOf(third.kill());
    changePassword();
    assertThat(logsIn(file, primary)).isTrue();

    assertThat(as(NEW, primary, "ACL", "DELUSER", "vigil node")).isEqualTo("1");
    scenario.run(500);

    assertThat(List.of(primary, second)).noneMatch(node -> logsIn(file, node));
    third.config(third.config().replace(OLD, NEW)).start();
    group.awaitWhole();
  }

  @Test
  void nothingBringsBackThePlainLogin() throws IOException {
    scenario.run(500);
    third.kill();
    strangerAt(third, "+UNKNOWN", "+OK");
    SimClient old = second.connect();
    old.call("AUTH", "vigil node", "key");
    old.call("AUTH", OLD);
    scenario.run(2_000);
    assertNoSecretOverheard();
  }

  @Test
  @Tag("extended")
  void aNodeThatIsRefusedAdvisesNoLossOfData() {
    scenario.run(500);
    group.nodes().forEach(SimMachine::kill);
    for (SimMachine node : List.of(second, third)) {
      node.wipe().config(node.config().replace(OLD, NEW)).start();
    }
    primary.start();
    scenario.run(20_000);

    assertThat(primary.log()).anyMatch(line -> line.contains("share neither a key nor a password"));
    assertThat(primary.log()).noneMatch(line -> line.contains("ACCEPT-LOSS"));

    second.kill();
    third.kill();
    scenario.run(20_000);
    assertThat(primary.log()).anyMatch(line -> line.contains("ACCEPT-LOSS"));
  }

  @Test
  void malformedMessagesLogNobodyIn() {
    String hello = "hello n " + nameOf(primary) + " - " + "0".repeat(64) + " default";
    SimClient client = primary.connect();
    assertThat(client.call("AUTH", "vigil node", "proof - -")).startsWith("ERR");
    assertThat(client.call("AUTH", "vigil node", "hello " + "x".repeat(9_000))).startsWith("ERR");
    for (String proof : List.of("- -", "- abc", "- 00", "0".repeat(64) + " 00")) {
      assertThat(client.call("AUTH", "vigil node", hello)).startsWith("CHALLENGE");
      assertThat(client.call("AUTH", "vigil node", "proof " + proof)).startsWith("WRONGPASS");
    }
    assertThat(client.call("GET", "k")).startsWith("NOAUTH");
    assertThat(as(OLD, primary, "ACL", "LOG")).contains("auth");
  }
}
