package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestSocket;
import io.vigil.core.node.WiredGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Interrupts conversations at every point and on every node. Each client must read what an
 * undisturbed client of the primary reads.
 */
class FailoverTransparencyTest extends FailoverFixture {
  /** Each client has a name of its own for KEY, to which it is also subscribed if it publishes. */
  private static final List<String> CONVERSATIONS =
      List.of(
          "GET KEY;INCR KEY;GET KEY;SELECT 1;INCR KEY",
          "MULTI;INCR KEY;SELECT 1;EXEC;INCR KEY",
          "INCR KEY;MULTI;GET;INCR KEY;EXEC",
          "CLIENT REPLY OFF;INCR KEY;GET KEY;INCR KEY;CLIENT REPLY ON",
          "CLIENT REPLY SKIP;INCR KEY;GET KEY;INCR KEY",
          "CLIENT REPLY SKIP;PING;ECHO a",
          "CLIENT REPLY OFF;MULTI;INCR KEY;EXEC;CLIENT REPLY ON",
          "INCR KEY;AUTH app pw;ACL WHOAMI;INCR KEY;RESET",
          "INCR KEY;SUBSCRIBE KEY;PING;UNSUBSCRIBE KEY",
          "PUBLISH KEY 1;INCR KEY;PUBLISH KEY 2;GET KEY");

  private static final List<String> FINAL_READS =
      List.of("ACL WHOAMI", "GET KEY", "SELECT 0", "GET KEY");

  private final List<Client> clients = new ArrayList<>();

  /** The phases are: answered, replicated but not answered, not replicated, and after the fault. */
  private record Client(
      TestSocket socket, String key, String conversation, List<List<String>> phases) {
    String transcript() {
      return socket.takeBytes().replace(key, "KEY").replace("\r\n", " ");
    }
  }

  private Client add(CommandTester node, String conversation, int answered, int replicated) {
    List<String> all = List.of(conversation.split(";"));
    Client client =
        new Client(
            group.connect(node),
            "k" + (1_000 + clients.size()),
            conversation,
            List.of(
                all.subList(0, answered),
                all.subList(answered, replicated),
                all.subList(replicated, all.size()),
                FINAL_READS));
    if (conversation.contains("PUBLISH")) {
      client.socket.session().protocol(3);
      client.socket.enqueue(TestSocket.encode("SUBSCRIBE " + client.key));
    }
    clients.add(client);
    return client;
  }

  private void send(int phase, boolean pipelined) {
    group.settle();
    for (int i = 0; i < 5; i++) {
      for (Client client : clients) {
        client.phases.get(phase).stream()
            .skip(i)
            .limit(1)
            .forEach(
                command ->
                    client.socket.enqueue(TestSocket.encode(command.replace("KEY", client.key))));
      }
      if (!pipelined) {
        group.settle();
      }
    }
    group.settle();
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void noClientCanTell(boolean pipelined, boolean deposed) {
    call(primary, "ACL SETUSER app on >pw +@all ~* &*");
    CONVERSATIONS.forEach(each -> add(primary, each, 0, 0));
    send(2, false);
    send(3, false);
    Map<String, String> expected =
        clients.stream().collect(Collectors.toMap(Client::conversation, Client::transcript));
    clients.forEach(client -> client.socket.hangUp());
    clients.clear();
    call(primary, "FLUSHALL");

    for (String conversation : CONVERSATIONS) {
      for (int replicated = conversation.split(";", -1).length; replicated >= 0; replicated--) {
        for (int answered = 0; answered <= replicated; answered++) {
          for (CommandTester node : nodes) {
            add(node, conversation, answered, replicated);
          }
        }
      }
    }
    send(0, pipelined);
    holdAcknowledgements();
    send(1, pipelined);
    isolatePrimary();
    send(2, pipelined);
    if (deposed) {
      failOver();
    } else {
      primary.node().replication().gate.abandon("it serves again in the same epoch");
      group.heal();
      group.advanceMs(250);
    }
    send(3, true);
    List<String> differences = new ArrayList<>();
    for (Client client : clients) {
      String read = client.transcript();
      if (!read.equals(expected.get(client.conversation))) {
        differences.add(
            client.phases
                + " on "
                + client.socket.localAddress()
                + " read "
                + read
                + client.socket.closeReason());
      }
    }
    assertThat(differences).isEmpty();
    clients.forEach(client -> client.socket.close("peer"));
    group.advanceMs(1_250);
    assertThat(nodes)
        .extracting(WiredGroup::forwarding)
        .allMatch(
            node ->
                node.table.entries() + node.relay.forwardedClients() + node.relayed.clientCount()
                    == 0);
  }
}
