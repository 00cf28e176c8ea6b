package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.acl.AuditLog;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.Command;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log's lines on administrative commands and failed logins. */
class AuditTest {
  private static final String ALICE = "user=alice addr=10.0.0.5:4000 db=0 cmd=";

  private final CommandTester tester =
      new CommandTester(
          """
          protected-mode no
          enable-debug-command yes
          user alice on >hunter2 ~* &* +@all
          user app on nopass ~* +@all -@dangerous
          """);
  private final TestClient alice = tester.connectFrom("10.0.0.5:4000");

  @BeforeEach
  void logIn() {
    alice.call("AUTH", "alice", "hunter2");
  }

  private List<String> lines() {
    return tester.world().logged().stream()
        .filter(line -> line.startsWith("Audit: "))
        .map(line -> line.substring("Audit: ".length()))
        .toList();
  }

  /** A new command that appears here must show no secret, and must not be polled. */
  @Test
  void theDeclarationsChooseTheCommands() {
    assertThat(tester.node().services().table().all())
        .filteredOn(each -> each.spec().handler() != null && each.spec().audit() != Audit.NEVER)
        .extracting(Command::fullName)
        .containsExactlyInAnyOrder(
            """
            acl|setuser acl|deluser acl|log acl|load acl|save client|kill client|pause
            client|unpause config|set config|rewrite config|resetstat ft.config|set
            flushall flushdb swapdb ft.dropindex trimslots import-run
            function|load function|delete function|flush function|restore function|kill
            script|flush script|kill module|load module|loadex module|unload
            save bgsave bgrewriteaof backup|start backup|seal backup|abort backup|cleanup
            shutdown debug monitor replicaof slaveof failover
            slowlog|reset commandlog|reset latency|reset hotkeys|start hotkeys|stop hotkeys|reset
            consistency|accept-loss consistency|fork consistency|remove consistency|switch
            cluster|meet cluster|forget cluster|replicate cluster|failover cluster|reset
            cluster|bumpepoch cluster|set-config-epoch cluster|saveconfig cluster|setslot
            cluster|addslots cluster|delslots cluster|addslotsrange cluster|delslotsrange
            cluster|flushslots cluster|flushslot cluster|migrateslots cluster|cancelslotmigrations
            """
                .split("\\s+"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          flushall async;                            FLUSHALL async
          CONFIG SET masterauth hunter2 timeout 9;   CONFIG SET masterauth (redacted) timeout 9
          CONFIG SET primaryauth hunter2;            CONFIG SET primaryauth (redacted)
          ACL SETUSER bob on >hunter2 <hunter2 +get; ACL SETUSER bob on >(redacted) <(redacted) +get
          ACL SETUSER >hunter2;                      ACL SETUSER >(redacted)
          ACL DELUSER alice;                         ACL DELUSER alice
          ACL LOG RESET;                             ACL LOG RESET
          DEBUG OBJECT key;                          DEBUG OBJECT ...
          SHUTDOWN ABORT;                            SHUTDOWN ABORT
          CONFIG SET requirepas hunter2;
          CONFIG SET requirepass two hunter2;
          ACL SETUSER bob hunter2;
          SHUTDOWN -a hunter2;
          SLAVEOF sentinel probe;
          ACL LOG;
          CONFIG GET *;
          CLIENT LIST;
          SLOWLOG GET;
          LATENCY LATEST;
          DEL key;
          """)
  void aLineShowsNoSecret(String command, String shown) {
    alice.send(command.split(" ")).pump();
    assertThat(lines()).isEqualTo(shown == null ? List.of() : List.of(ALICE + shown));
  }

  @Test
  void transactionsAndScriptsNameTheirClient() {
    for (String command : List.of("MULTI", "FLUSHALL", "DISCARD", "MULTI", "SWAPDB 0 1", "EXEC")) {
      alice.call(command.split(" "));
    }
    alice.call("EVAL", "redis.call('select', 2) redis.call('flushdb')", "0");
    assertThat(lines())
        .containsExactly(ALICE + "SWAPDB 0 1", "user=alice addr=10.0.0.5:4000 db=2 cmd=FLUSHDB");
  }

  @Test
  void aDebuggedScriptThatFlushesACopyGetsNoLine() {
    alice.call("SET", "key", "value");
    alice.call("SCRIPT", "DEBUG", "YES");
    alice.send("EVAL", "return redis.call('flushall')", "0").pump();
    alice.send("continue").pump();
    assertThat(alice.takeText()).endsWith("+OK\r\n");
    assertThat(tester.text("DBSIZE")).isEqualTo(":1\r\n");
    assertThat(lines()).isEmpty();
  }

  @Test
  void aRefusedCommandAndARenamedOnesNameStayOut() {
    tester.node().services().table().rename("flushall", "hunter2");
    TestClient app = tester.connect();
    app.call("AUTH", "app", "any");
    assertThat(app.raw("hunter2")).startsWith("-NOPERM");
    alice.call("hunter2");
    assertThat(lines()).containsExactly(ALICE + "FLUSHALL");
  }

  @Test
  void anArgumentCannotForgeALine() {
    alice.call("ACL", "DELUSER", "x\r\nAudit: \u001b", "y".repeat(5000));
    assertThat(lines())
        .containsExactly(ALICE + "ACL DELUSER \"x\\r\\nAudit: \\x1b\" " + "y".repeat(128) + "...");
  }

  @Test
  void aFailedLoginNamesOnlyAUserThatExists() {
    alice.call("AUTH", "alice", "wrong");
    alice.call("HELLO", "3", "AUTH", "hunter2", "alice");
    assertThat(lines())
        .containsExactly(
            "user=alice addr=10.0.0.5:4000 failed login",
            "user=*redacted* addr=10.0.0.5:4000 failed login");
  }

  @Test
  void aFloodIsSummarizedAndHidesNobodyElse() {
    for (int i = 0; i < 150; i++) {
      alice.call("CONFIG", "SET", "timeout", "0");
      tester.connectFrom("10.0.0.6:" + (5000 + i)).call("AUTH", "alice", "wrong");
    }
    alice.call("FLUSHALL");
    assertThat(lines()).hasSize(100 + 5 + 1).endsWith(ALICE + "FLUSHALL");

    tester.world().advanceMs(60_000);
    alice.call("CONFIG", "SET", "timeout", "0");
    assertThat(lines().subList(106, lines().size()))
        .containsExactlyInAnyOrder(
            "50 more in the last minute: user=alice addr=10.0.0.5 cmd=CONFIG SET",
            "145 more in the last minute: user=alice addr=10.0.0.6 failed login",
            ALICE + "CONFIG SET timeout 0");
  }

  @Test
  void aFloodFromManyMachinesIsBoundedAndDisplacesNoCommand() {
    alice.call("FLUSHALL");
    for (int i = 0; i < 200; i++) {
      tester.connectFrom("10.0.1." + i + ":5000").call("AUTH", "guess" + i, "wrong");
    }
    tester.world().advanceMs(60_000);
    assertThat(lines())
        .hasSize(1 + 20 + 5 + 1)
        .endsWith("175 more in the last minute: user=*redacted* addr=* failed login");
    assertThat(tester.node().access().audit().latest())
        .extracting(AuditLog.Line::text)
        .hasSize(1 + 10)
        .startsWith(ALICE + "FLUSHALL");
  }
}
