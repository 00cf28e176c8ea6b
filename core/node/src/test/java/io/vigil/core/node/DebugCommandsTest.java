package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The effects of the hooks on which outside test suites rely. Transcripts cover their replies. */
class DebugCommandsTest {
  private static final String OK = "+OK\r\n";

  private final CommandTester tester = Shadow.original();

  @ParameterizedTest
  @CsvSource({"SET-ACTIVE-EXPIRE, 0, 1", "PAUSE-CRON, 1, 0"})
  void backgroundExpiryCanBeStoppedAndResumed(String hook, String stop, String resume) {
    assertThat(tester.text("DEBUG", hook, stop)).isEqualTo(OK);
    tester.runAll("SET k v PX 1");
    tester.world().advanceMs(2000);
    assertThat(tester.runAll("DEBUG OBJECT k")).contains("refcount:1 encoding:embstr");
    tester.run("DEBUG", hook, resume);
    tester.world().advanceMs(2000);
    assertThat(tester.text("DEBUG", "OBJECT", "k")).isEqualTo("-ERR no such key\r\n");
  }

  @Test
  void replicateReachesOnlyReplicas() {
    TestClient replica = tester.follower();
    assertThat(tester.runAll("DEBUG REPLICATE SET k v")).isEqualTo(OK);
    replica.pump();
    assertThat(replica.takeText()).endsWith(TestClient.encode("SET", "k", "v"));
    assertThat(tester.text("DBSIZE")).isEqualTo(":0\r\n");
  }

  @Test
  void theReplicationIdChanges() {
    String id =
        tester
            .text("INFO")
            .lines()
            .filter(line -> line.startsWith("master_replid:"))
            .findFirst()
            .orElseThrow();
    assertThat(tester.runAll("DEBUG CHANGE-REPL-ID")).isEqualTo(OK);
    assertThat(tester.text("INFO")).doesNotContain(id);
  }

  @Test
  void aMessageIsLogged() {
    tester.runAll("DEBUG LOG hello");
    assertThat(tester.world().logged()).contains("DEBUG LOG: hello");
  }

  @Test
  void onlyResp3HasAttributes() {
    String reply = "$39\r\nSome real reply following the attribute\r\n";
    assertThat(tester.runAll("DEBUG PROTOCOL attrib")).isEqualTo(reply);
    assertThat(tester.runAll("HELLO 3; DEBUG PROTOCOL attrib"))
        .isEqualTo("|1\r\n$14\r\nkey-popularity\r\n*2\r\n$7\r\nkey:123\r\n:90\r\n" + reply);
  }

  @ParameterizedTest
  @CsvSource({
    "no, KILL ALL ID, only available for cluster mode",
    "yes, STOP ALL ID, unknown subcommand",
    "yes, KILL UP ID, Unknown direction",
    "yes, KILL TO nobody, Unknown node",
    "yes, KILL TO ID, +OK",
    "yes, KILL FROM ID, +OK",
    "yes, KILL ALL ID, +OK"
  })
  void clusterLinkChecksItsArguments(String clustered, String arguments, String reply) {
    CommandTester node = Shadow.original("cluster-enabled " + clustered);
    String id = clustered.equals("yes") ? node.run("CLUSTER", "MYID").asText() : "none";
    assertThat(node.text(("DEBUG CLUSTERLINK " + arguments.replace("ID", id)).split(" ")))
        .contains(reply);
  }

  @ParameterizedTest
  @CsvSource({
    "DEBUG HELP, DIGEST",
    "PFSELFTEST, +OK",
    "RPUSH k a b; DEBUG OBJECT k, ql_nodes:1 ql_avg_node:2.00 ql_listpack_max:-2 ql_compressed:0"
        + " ql_uncompressed_size:13",
    "CONFIG SET list-compress-depth 1; RPUSH k {{x}*9000 }*3; DEBUG OBJECT k, ql_nodes:3"
        + " ql_avg_node:1.00 ql_listpack_max:-2 ql_compressed:1 ql_uncompressed_size:27000"
  })
  void diagnosticsReport(String commands, String expected) {
    assertThat(Shadow.original().runAll(commands)).contains(expected);
  }
}
