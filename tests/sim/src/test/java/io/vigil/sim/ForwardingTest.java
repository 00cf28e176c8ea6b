package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a replica of a group does for its clients while the primary stays. */
class ForwardingTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario, "databases 2");
  private final SimMachine primary = group.primary();
  private final SimMachine replica = group.others(primary).getFirst();

  private RawClient connect(SimMachine node) {
    return new RawClient(scenario, node);
  }

  @Test
  void aReplicaAnswersAsThePrimaryDoes() {
    String large = "x".repeat(700_000);
    List<String> scripts =
        List.of(
            "SET a 1\r\n"
                + "INCR a\r\n"
                + "ROLE x\r\n"
                + "GET a\r\n"
                + "SELECT 1\r\n"
                + "GET a\r\n"
                + "NOPE\r\n"
                + "SET 'b c' \"d\"\r\n",
            "MULTI\r\n"
                + "INCR a\r\n"
                + "COMMAND COUNT\r\n"
                + "SELECT 1\r\n"
                + "EXEC\r\n"
                + "GET a\r\n"
                + "MULTI\r\n"
                + "NOPE\r\n"
                + "EXEC\r\n",
            "WATCH a\r\nSET a 1\r\nMULTI\r\nINCR a\r\nEXEC\r\nEVAL 'return 7' 0\r\nWAIT 2 0\r\n",
            "CLIENT REPLY SKIP\r\nCOMMAND COUNT\r\nINCR a\r\nCLIENT REPLY OFF\r\nINCR a\r\n"
                + "COMMAND COUNT\r\nCLIENT REPLY ON\r\nGET a\r\n",
            "SUBSCRIBE a b\r\nPING\r\nGET a\r\nINFO\r\nUNSUBSCRIBE\r\nRESET\r\nBLPOP l 0.01\r\n",
            "SET a 1\r\nQUIT\r\nSET a 2\r\n",
            "INCR a\r\n*1\r\n!oops\r\n",
            RawClient.encode("SET", "a", large) + "GET a\r\nSTRLEN a\r\nGET a\r\n");
    for (String script : scripts) {
      RawClient direct = connect(primary);
      String expected = direct.write(script).readBytes(500);
      primary.require("FLUSHALL");
      RawClient relayed = connect(replica);
      assertThat(relayed.write(script).readBytes(500)).isNotEmpty().isEqualTo(expected);
      assertThat(relayed.isClosed()).isEqualTo(direct.isClosed());
      primary.require("FLUSHALL");
    }
  }

  @Test
  void commandsAboutTheNodeStayLocalAndInOrder() {
    RawClient client = connect(replica);
    assertThat(client.call("INCR a", "ROLE", "INCR a")).matches(":1 \\*5 \\$5 slave .* :2");
    assertThat(client.call("HELLO 3")).contains("master");
    assertThat(client.call("INFO replication")).startsWith("=").contains("role:slave");
    assertThat(client.call("CONFIG SET maxmemory 1gb maxclients 99")).isEqualTo("+OK");
    assertThat(primary.info("maxclients")).isNotEqualTo("99");
    assertThat(client.call("CONFIG SET maxmemory-policy allkeys-lru")).isEqualTo("+OK");
    assertThat(primary.info("maxmemory_policy")).isEqualTo("allkeys-lru");
    assertThat(client.call("MULTI", "CONFIG SET maxclients 98", "EXEC"))
        .contains("concerns a single node", "EXECABORT");
    assertThat(client.call("MULTI", "SAVE", "EXEC")).contains("not allowed inside a transaction");
  }

  @Test
  void aLibraryThatRefusesReplicasSeesThePrimary() {
    assertThat(connect(replica).call("CLIENT SETINFO LIB-NAME GlidePy", "INFO replication"))
        .contains("role:master");
  }

  @Test
  void anAsteriskShowsThePrimaryToClientsWithoutAName() {
    replica.require("CONFIG", "SET", "vigil-group-primary-for", "*");
    assertThat(connect(replica).call("INFO replication")).contains("role:master");
  }

  @Test
  void readOnlyReadsTheLocalCopyAndStillWrites() {
    RawClient client = connect(replica);
    assertThat(client.call("READONLY", "SET a 1")).isEqualTo("+OK +OK");
    scenario.partition(List.of(replica), group.others(replica), 60_000);
    primary.require("SET", "a", "2");
    assertThat(client.call("GET a")).isEqualTo("$1 1");
    assertThat(client.call("READWRITE", "GET a")).isEqualTo("+OK");
  }

  @Test
  void theClientKeepsItsUserIdAndAddress() {
    primary.require("ACL", "SETUSER", "app", "on", ">secret", "~app:*", "+@all", "-@admin");
    RawClient client = connect(replica);
    assertThat(client.call("AUTH app secret", "SET app:a 1", "SET b 1", "CONFIG GET port"))
        .matches("\\+OK \\+OK -NOPERM .* -NOPERM .*");
    String id = client.call("CLIENT ID").substring(1);
    assertThat(replica.call("CLIENT", "LIST", "ID", id))
        .contains("addr=" + client.connection.localAddress(), "user=app");
    client.send("BLPOP app:l 0").read(100);
    assertThat(replica.call("CLIENT", "UNBLOCK", id)).isEqualTo("1");
    assertThat(client.read(100)).isEqualTo("*-1");
    assertThat(primary.call("CLIENT", "KILL", "ID", id)).isEqualTo("1");
    client.read(100);
    assertThat(client.isClosed()).isTrue();
  }

  @Test
  void aKillThatAlsoMatchesTheLinkEndsItsClientsOnce() {
    for (SimMachine node : List.of(primary, replica)) {
      RawClient victim = connect(replica);
      assertThat(victim.call("GET a")).isEqualTo("$-1");
      assertThat(connect(node).send("CLIENT KILL USER default").read(1_000)).startsWith(":");
      assertThat(victim.isClosed()).isTrue();
      group.awaitWhole();
    }
  }

  @Test
  void localCommandsKeepAForwardedClientFromBeingIdle() {
    group.nodes().forEach(node -> node.require("CONFIG", "SET", "timeout", "1"));
    RawClient client = connect(replica);
    assertThat(client.call("SET a 1", "READONLY")).isEqualTo("+OK +OK");
    for (int i = 0; i < 8; i++) {
      assertThat(client.send("GET a").read(500)).isEqualTo("$1 1");
    }
    scenario.await("the timeout", 4_000, client::isClosed);
  }

  @Test
  void aClientCannotInventErrors() {
    for (SimMachine node : List.of(primary, replica)) {
      assertThat(connect(node).write(RawClient.encode("vigil refused", "MINE x", "")).read(100))
          .startsWith("-ERR unknown command");
    }
  }

  @Test
  void aReplyWithASecretStaysOutOfTheStream() {
    primary.require("CONFIG", "SET", "masterauth", "hunter2");
    RawClient stream = connect(primary);
    stream.send("SYNC").read(7_000);
    RawClient client = connect(replica);
    assertThat(client.call("MULTI", "CONFIG GET masterauth")).isEqualTo("+OK +QUEUED");
    assertThat(client.call("INCR counter", "EXEC")).contains("hunter2");
    assertThat(stream.read(100)).contains("counter").doesNotContain("hunter2");
    assertThat(client.call("INCRBY counter 4710")).isEqualTo(":4711");
    assertThat(stream.read(100)).contains(":4711");
  }

  @Test
  void theCommandsOfAClientThatLeavesAtOnceStillRun() {
    RawClient client = connect(replica);
    client.send(Collections.nCopies(200, "INCR a").toArray(String[]::new));
    client.connection.closeAfterFlush("done");
    scenario.run(3_000);
    assertThat(primary.call("GET", "a")).isEqualTo("200");
    for (SimMachine node : group.nodes()) {
      assertThat(node.info("vigil_reply_table_bytes")).isEqualTo("0");
      assertThat(node.info("vigil_relay_buffer_bytes")).isEqualTo("0");
    }
  }

  @Test
  void aClientMaySendAWholePipelineBeforeItReads() {
    primary.require("SET", "a", "x".repeat(100));
    RawClient client = connect(replica);
    client.connection.pauseReading();
    client.write("GET a\r\n".repeat(60_000) + "SET done 1\r\n");
    scenario.await("the last command", 20_000, () -> primary.call("EXISTS", "done").equals("1"));
    client.connection.resumeReading();
    assertThat(client.readBytes(2_000)).hasSize(60_000 * 108 + 5);
  }
}
