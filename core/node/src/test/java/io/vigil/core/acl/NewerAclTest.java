package io.vigil.core.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What ACLs gained after Redis 7.0. */
class NewerAclTest {
  private static final String NO_DATABASE = "-NOPERM No permissions to access database\r\n";

  private CommandTester tester = new CommandTester();

  private TestClient user(String rules) {
    assertThat(tester.text(("ACL SETUSER u on nopass " + rules).split(" "))).isEqualTo("+OK\r\n");
    TestClient client = tester.connect();
    client.raw("AUTH", "u", "any");
    return client;
  }

  private void startWithFile(String text) throws IOException {
    MemoryDisk disk = new MemoryDisk();
    disk.replace("users.acl", "users.tmp", text.getBytes(StandardCharsets.UTF_8));
    tester = new CommandTester("aclfile users.acl\n", disk);
  }

  @ParameterizedTest
  @ValueSource(strings = {"7", "8"})
  void denialsOfAbsentCommandsAreKept(String version) throws IOException {
    startWithFile("user u on nopass +@all -cluster|migration -FT.DEBUG\n");
    tester.configure("vigil-redis-version", version);
    assertThat(tester.text("ACL", "SAVE")).isEqualTo("+OK\r\n");
    assertThat(tester.disk().readText("users.acl")).contains("+@all -cluster|migration -ft.debug");
  }

  @ParameterizedTest
  @ValueSource(strings = {"+ft.debug", "+@graph", "-flushal"})
  void grantsOfAbsentCommandsAndTyposAreRefused(String rule) {
    assertThat(tester.text("ACL", "SETUSER", "u", rule)).contains("Unknown command or category");
  }

  @Test
  void typographicQuotesInAFileAreRefusedWithoutThePassword() {
    assertThatThrownBy(
            () -> startWithFile("user \u201ca\u201d on\nuser b on >\u201csecret\u201d\n"))
        .hasMessageContaining("users.acl:2: Typographic quotes")
        .hasMessageNotContainingAny("users.acl:1", "secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET a",
        "SET a b",
        "DBSIZE",
        "SCAN 0",
        "WATCH a",
        "EVAL return 0",
        "MOVE a 1",
        "FLUSHDB",
        "MEMORY USAGE a",
        "OBJECT ENCODING a"
      })
  void theInitialDatabaseCanBeForbidden(String command) {
    TestClient client = user("+@all ~* db=1,2");
    assertThat(client.raw(command.split(" "))).isEqualTo(NO_DATABASE);
    assertThat(client.raw("SELECT", "2")).isEqualTo("+OK\r\n");
    assertThat(client.raw(command.split(" "))).doesNotStartWith("-");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 3",
        "MOVE a 3",
        "COPY a b DB 1 DB 3",
        "SWAPDB 0 3",
        "SWAPDB 3 0",
        "FLUSHALL"
      })
  void noCommandReachesAnotherDatabase(String command) {
    TestClient client = user("+@all ~* db=0,1");
    assertThat(client.raw(command.split(" "))).isEqualTo(NO_DATABASE);
    assertThat(client.raw(("EVAL return(redis.call(unpack(ARGV))) 0 " + command).split(" ")))
        .contains("can't access the database");
    assertThat(tester.text("INFO", "stats")).contains("acl_access_denied_db:2");
  }

  @Test
  void selectorsFollowSelectInTransactionsAndScripts() {
    TestClient client = user("+@all ~* db=0 (+select +get ~* db=1)");
    assertThat(client.raw("EVAL", "redis.call('select', 1) redis.call('set', 'a', 'b')", "0"))
        .startsWith("-ERR The user");
    client.raw("MULTI");
    client.raw("SELECT", "1");
    assertThat(client.raw("GET", "a")).isEqualTo("+QUEUED\r\n");
    assertThat(client.raw("SET", "a", "b")).startsWith("-NOPERM");
  }

  @ParameterizedTest
  @ValueSource(strings = {"resetkeys", "-blpop", "db=1"})
  void aBlockedClientThatLostItsRightsGetsNothing(String rule) {
    TestClient client = user("+@all ~*").send("BLPOP", "jobs", "0");
    tester.run("ACL", "SETUSER", "u", rule);
    tester.run("RPUSH", "jobs", "job");
    assertThat(client.takeText()).startsWith("-NOPERM");
    assertThat(tester.text("LLEN", "jobs")).isEqualTo(":1\r\n");
    assertThat(client.raw("PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void version8RepeatsRulesAndNamesTheUser() {
    TestClient client = user("+@read +GET -get +config|get -config +@read +select|0");
    tester.run("ACL", "LIST");
    tester.configure("vigil-redis-version", "8");
    assertThat(tester.text("ACL", "LIST"))
        .contains(
            "user u on nopass sanitize-payload resetchannels -@all -get -config +@read"
                + " +select|0\r\n");
    assertThat(client.raw("SET", "a", "b"))
        .isEqualTo("-NOPERM User u has no permissions to run the 'set' command\r\n");
    assertThat(client.raw("GET", "a")).isEqualTo("-NOPERM No permissions to access a key\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"7", "8"})
  void whatIsSavedLoadsAgain(String version) throws IOException {
    startWithFile("# Valkey's\nuser default on nopass ~* &* alldbs +@all\n");
    tester.configure("vigil-redis-version", version);
    TestClient client = user("+ping db=2,1 (resetdbs)");
    assertThat(tester.text("ACL", "SETUSER", "u", "(~a) \"~it's\" +get)")).isEqualTo("+OK\r\n");
    assertThat(tester.text("ACL", "SETUSER", "u", "+select|a b")).contains("Syntax error");
    String before = tester.text("ACL", "GETUSER", "u");
    tester.run("ACL", "SAVE");
    assertThat(tester.text("ACL", "LOAD")).isEqualTo("+OK\r\n");
    assertThat(tester.text("ACL", "GETUSER", "u"))
        .isEqualTo(before)
        .contains("db=1,2", "~a) ~it's");
    assertThat(client.isClosed()).isEqualTo(version.equals("7"));
  }
}
