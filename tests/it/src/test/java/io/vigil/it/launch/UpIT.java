package io.vigil.it.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.Diagnosis;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.RunningUp;
import io.vigil.it.ServerProcess;
import io.vigil.it.TestGroup;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** `vigil up`: a group from the outside, as its user sees it. */
@Tag("slow")
@Tag("alone") // `vigil up` uses short timeouts, which a busy neighbour can trip
class UpIT {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final int MEMBERS = 6;

  @TempDir Path directory;

  private RunningUp up(String output, String... more) throws Exception {
    String[] options = new String[more.length + 2];
    options[0] = "--dir";
    options[1] = directory.resolve("the group").toString();
    System.arraycopy(more, 0, options, 2, more.length);
    return RunningUp.start(directory, output, options);
  }

  private static RunningUp.Row rowOf(List<RunningUp.Row> rows, int port) {
    return rows.stream().filter(row -> row.port() == port).findFirst().orElseThrow();
  }

  @Test
  void saysWhoIsWhoAndReplicates() throws Exception {
    int port = Ports.block(3);
    try (RunningUp up = up("up.log", "--sentinels=3", "--port=" + port)) {
      List<RunningUp.Row> rows = up.awaitTable(MEMBERS);
      assertThat(rows)
          .extracting(RunningUp.Row::role)
          .containsExactly("primary", "replica", "replica", "sentinel", "sentinel", "sentinel");
      assertThat(rows)
          .extracting(RunningUp.Row::port)
          .containsExactly(port, port + 1, port + 2, port + 20_000, port + 20_001, port + 20_002);
      keepPrimary(port);
      assertThat(rows).allSatisfy(row -> assertThat(row.folder()).isDirectory());
      assertThat(Resp.info(port, "aof_enabled")).isEqualTo("1");
      for (RunningUp.Row row : rows.subList(0, 3)) {
        assertThat(Resp.info(row.port(), "process_id")).isEqualTo(Long.toString(row.pid()));
      }
      up.awaitStep(
          "node +"
              + (port + 1)
              + " +full resynchronisation from "
              + port
              + ": \\d+ bytes, \\d+\\.\\d+ s");
      up.awaitStep("node +" + (port + 2) + " +full resynchronisation from " + port);

      assertThat(Resp.text(port, "SET", "name", "yingges")).isEqualTo("OK");
      for (int replica : new int[] {port + 1, port + 2}) {
        Await.until(
            "the value on " + replica,
            SOON,
            () -> "yingges".equals(Resp.text(replica, "GET", "name")));
        assertThat(Resp.text(replica, "SET", "name", "other"))
            .isEqualTo("READONLY You can't write against a read only replica.");
      }
      String info = Resp.text(port, "INFO", "replication");
      assertThat(info)
          .contains("role:master\r\nconnected_slaves:2\r\nslave0:ip=127.0.0.1,port=")
          .containsPattern("slave1:ip=127.0.0.1,port=\\d+,state=online,offset=\\d+,lag=[01]\r\n")
          .contains("repl_backlog_active:1\r\n");
      List<Reply> address =
          Resp.ask(port + 20_000, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster").elements();
      assertThat(address)
          .extracting(Reply::utf8)
          .containsExactly("127.0.0.1", Integer.toString(port));
    }
  }

  @Test
  void aStrongClusterFormsAndResumes() throws Exception {
    String[] options = ("--cluster 3 --consistency strong --port " + Ports.block(9)).split(" ");
    for (String start : List.of("first.log", "second.log")) {
      try (RunningUp up = up(start, options)) {
        assertWritesSucceed(up.awaitTable(9));
      }
    }
  }

  /** The table appears only once they do. */
  private static void assertWritesSucceed(List<RunningUp.Row> table) throws Exception {
    List<String> replies = new ArrayList<>();
    for (RunningUp.Row row : table) {
      if (row.role().equals("primary")) {
        replies.add(Resp.text(row.port(), "SET", "key", "value"));
      }
    }
    assertThat(replies).containsOnlyOnce("OK").allMatch(reply -> reply.matches("OK|MOVED .*"));
  }

  @Test
  void aSelfManagedGroupReportsAFailoverAndResumes() throws Exception {
    try (RunningUp up = up("up.log", "--port", Integer.toString(Ports.block(3)))) {
      RunningUp.Row primary = primaryOf(up.awaitTable(3));
      assertThat(Resp.text(primary.port(), "SET", "name", "vigil")).isEqualTo("OK");
      ProcessHandle.of(primary.pid()).orElseThrow().destroyForcibly();
      up.awaitLine("(?s)" + primary.port() + " +died.*is the primary now");
      up.awaitLine("(?s)restarted.*node " + primary.port() + " is reachable again");
      Await.until("a link", SOON, () -> Resp.info(primary.port(), "role").equals("slave"));
      int successor = Integer.parseInt(Resp.info(primary.port(), "master_port"));
      assertThat(Resp.text(successor, "CONFIG", "SET", "requirepass", "changed")).isEqualTo("OK");
      up.signal("INT");
      up.awaitEnd();
      assertThat(up.output()).endsWith("stopping\nstopped\n");
    }
    try (RunningUp up = up("again.log")) {
      int port = primaryOf(up.awaitTable(3)).port();
      assertThat(Resp.askWith("changed", port, "GET", "name").utf8()).isEqualTo("vigil");
      assertThat(up.output()).contains("a group of 3 nodes");
    }
  }

  @Test
  void silentNodesDoNotOccupyTheCarrierThreads() throws Exception {
    String vigil = Programs.root().resolve("vigil").toString();
    ProcessBuilder builder =
        new ProcessBuilder(vigil, "up", "--group", "--port", "" + Ports.block(3))
            .directory(directory.toFile());
    builder.command().addAll(List.of("--dir", "group"));
    builder.environment().put("JDK_JAVA_OPTIONS", "-Djdk.virtualThreadScheduler.maxPoolSize=2");
    try (RunningUp up = RunningUp.start(builder, directory.resolve("up.log"))) {
      up.awaitTable(3);
      up.signal("TERM");
      up.awaitEnd();
      assertThat(up.output()).endsWith("stopped\n");
    }
  }

  @Test
  @Tag("slow")
  void twoSitesResumeWhereTheyWereActive() throws Exception {
    int port = Ports.block(4);
    try (RunningUp up = up("up.log", "--group", "--standby", "1", "--port", "" + port)) {
      up.awaitTable(4);
      assertThat(up.output()).contains("Site east (active)", "Site west (standby): " + (port + 3));
      Diagnosis.ok(port, "SET name vigil");
      Diagnosis.ok(port, "CONSISTENCY SWITCH west");
    }
    try (RunningUp up = up("again.log")) {
      assertThat(primaryOf(up.awaitTable(4)).port()).isEqualTo(port + 3);
      assertThat(up.output()).contains("Site west (active)");
      assertThat(Resp.text(port, "GET", "name")).isEqualTo("vigil");
    }
  }

  @Test
  @Tag("slow")
  void aWitnessHasASmallHeapAndResumes() throws Exception {
    int port = Ports.block(3);
    try (RunningUp up = up("up.log", "--group", "--witness", "--port", "" + port)) {
      assertThat(up.awaitTable(3).getLast().role()).isEqualTo("witness");
      assertThat(up.output()).contains("a group of 2 data nodes and a witness");
      Diagnosis.ok(port + 2, "SET name vigil");
    }
    try (RunningUp up = up("again.log")) {
      var witness = up.awaitTable(3).getLast();
      assertThat(witness.role()).isEqualTo("witness");
      assertThat(ProcessHandle.of(witness.pid()).orElseThrow().info().arguments().orElseThrow())
          .contains("-Xmx160m");
      assertThat(Resp.text(port + 2, "GET", "name")).isEqualTo("vigil");
    }
  }

  @Test
  void shardsServeAsOneAndResume() throws Exception {
    int port = Ports.block(6);
    try (RunningUp up = up("up.log", "--group", "--shards", "2", "--port", "" + port)) {
      assertThat(up.awaitTable(6)).filteredOn(row -> row.role().equals("primary")).hasSize(2);
      Await.until(
          "balanced shards",
          Await.PATIENCE,
          () -> Resp.text(port, "SHARDS", "STATUS").matches("(?s)state:balanced.*shards:2.*"));
      assertThat(Resp.text(port + 5, "SET", "a", "1")).isEqualTo("OK");
      assertThat(Resp.text(port + 5, "SET", "b", "2")).isEqualTo("OK");
    }
    try (RunningUp up = up("again.log")) {
      up.awaitTable(6);
      assertThat(up.output()).contains("2 shards of 3 nodes");
      assertThat(Resp.text(port, "GET", "a") + Resp.text(port, "GET", "b")).isEqualTo("12");
    }
  }

  @Test
  void aGroupGrowsAndShrinksAlsoWhenItIsInterrupted() throws Exception {
    int port = Ports.block(9);
    try (RunningUp up = up("plain.log", "--group", "--port", "" + port)) {
      up.awaitTable(3);
      assertThat(Resp.text(port, "MSET", "a", "1", "b", "2", "c", "3")).isEqualTo("OK");
    }
    try (RunningUp up = up("grow.log", "--group", "--shards", "3")) {
      up.awaitLine("3 shards are balanced");
      assertThat(Resp.text(port + 8, "GET", "a")).isEqualTo("1");
    }
    try (RunningUp up = up("interrupted.log", "--group", "--shards", "1")) {
      up.awaitLine("draining nodes " + (port + 6));
    }
    try (RunningUp up = up("back.log", "--group", "--shards", "2")) {
      up.awaitLine("2 shards are balanced");
    }
    try (RunningUp up = up("drain.log", "--group", "--shards", "1")) {
      up.awaitLine("one shard has all slots");
      assertThat(Resp.ask(port, "MGET", "a", "b", "c").elements())
          .extracting(Reply::utf8)
          .containsExactly("1", "2", "3");
    }
    assertThat(directory.resolve("the group").toFile().list((any, name) -> name.startsWith("node")))
        .containsExactlyInAnyOrder("node-" + port, "node-" + (port + 1), "node-" + (port + 2));
  }

  private static RunningUp.Row primaryOf(List<RunningUp.Row> rows) {
    return rows.stream().filter(row -> row.role().equals("primary")).findFirst().orElseThrow();
  }

  @Test
  void aStrongGroupFormsAndResumes() throws Exception {
    int port = Ports.block(3);
    try (RunningUp up = up("up.log", "--port", Integer.toString(port), "--consistency", "strong")) {
      assertWritesSucceed(up.awaitTable(MEMBERS));
      Await.until("three voters", SOON, () -> Resp.info(port, "vigil_voters_online").equals("3"));
      assertThat(Resp.text(port, "SET", "name", "vigil")).isEqualTo("OK");
    }
    try (RunningUp up = up("again.log")) {
      assertWritesSucceed(up.awaitTable(MEMBERS));
      up.awaitLine("strong consistency");
      Await.until("the value", SOON, () -> "vigil".equals(Resp.text(port, "GET", "name")));
      assertThat(Resp.info(port, "vigil_voter_durable")).isEqualTo("1");
    }
  }

  @Test
  void aClusterReplacesAPrimaryAndGoesOnAsItWas() throws Exception {
    int port = Ports.block(6);
    String[] options = {"--port", Integer.toString(port), "--cluster", "3"};
    try (RunningUp up = up("up.log", options)) {
      List<RunningUp.Row> rows = up.awaitTable(6);
      assertThat(rows).filteredOn(row -> row.role().equals("primary")).hasSize(3);
      assertWritesSucceed(rows);
      awaitState(port, "ok");
      up.awaitStep("node +" + (port + 3) + " +full resynchronisation from " + port);
      assertThat(Resp.text(port, "SET", "{b}name", "vigil")).isEqualTo("OK"); // slot 3300
      Await.until(
          "the replica has it", SOON, () -> Resp.info(port + 3, "db0").startsWith("keys=1,"));
      ProcessHandle.of(rowOf(rows, port).pid()).orElseThrow().destroyForcibly();
      up.awaitLine("node " + port + " is marked as failed by a majority of primaries");
      up.awaitLine("node +" + (port + 3) + " +is a primary now");
      up.awaitLine("node +" + port + " +restarted");
      Await.until("it follows", SOON, () -> Resp.info(port, "master_link_status").equals("up"));
    }
    try (RunningUp up = up("again.log", "--port", Integer.toString(port))) {
      List<RunningUp.Row> rows = up.awaitTable(6);
      assertThat(rowOf(rows, port + 3).role()).isEqualTo("primary");
      assertThat(rowOf(rows, port).role()).isEqualTo("replica");
      assertWritesSucceed(rows);
      awaitState(port + 3, "ok");
      assertThat(Resp.text(port + 3, "GET", "{b}name")).isEqualTo("vigil");
    }
  }

  private static void awaitState(int port, String state) {
    Await.until(
        "the cluster is " + state,
        SOON,
        () -> Resp.text(port, "CLUSTER", "INFO").contains("cluster_state:" + state));
  }

  @Test
  void killedPrimaryIsReplacedAndComesBackAsReplica() throws Exception {
    int port = Ports.block(3);
    try (RunningUp up = up("up.log", "--sentinels=3", "--port=" + port)) {
      List<RunningUp.Row> rows = up.awaitTable(MEMBERS);
      awaitReplicas(port);
      setEverywhere(port, "before", "1");
      ProcessHandle.of(rowOf(rows, port).pid()).orElseThrow().destroyForcibly();
      up.awaitLine("node +" + port + " +died \\(killed by SIGKILL\\), restarting in \\d+ s");
      up.awaitLine("\\+sdown +primary " + port);
      up.awaitLine("\\+odown +primary " + port + " is down, quorum [23]/2");
      up.awaitLine("\\+vote-for-leader +votes for sentinel \\d{5} in epoch \\d+");
      up.awaitLine("\\+switch-master +\\d+ is the primary now, " + port + " was");
      int primary = primaryPort(port);
      assertThat(primary).isNotEqualTo(port);
      assertThat(Resp.text(primary, "SET", "after", "2")).isEqualTo("OK");
      assertThat(Resp.text(primary, "GET", "before")).isEqualTo("1");

      up.awaitLine("node +" + port + " +restarted \\(pid \\d+\\) as replica of " + primary);
      Await.until(
          port + " is a replica in step",
          SOON,
          () ->
              "slave".equals(Resp.info(port, "role"))
                  && "up".equals(Resp.info(port, "master_link_status"))
                  && "2".equals(Resp.text(port, "GET", "after")));
      up.awaitStep("node +" + port + " +(full|partial) resynchronisation from " + primary);
      assertThat(up.output().split("\\+switch-master")).as("said once").hasSize(2);
    }
  }

  /** A terminal sends its Ctrl-C to every process that was started from it. */
  @Test
  void membersLeaveAnInterruptToTheirStarter() throws Exception {
    assumeThat(Programs.areForeign()).as("a stock server ends by it").isFalse();
    int port = Ports.block(1);
    try (RunningUp up = up("up.log", "--port=" + port, "--replicas=0", "--sentinels=0")) {
      RunningUp.Row primary = rowOf(up.awaitTable(1), port);
      ServerProcess.signal(primary.pid(), "INT");
      ServerProcess.signal(primary.pid(), "INT");
      assertThat(Resp.text(port, "SET", "name", "yingges")).isEqualTo("OK");
      up.signal("INT");
      up.awaitEnd();
      assertThat(up.output()).doesNotContain("died").endsWith("stopped\n");
    }
  }

  /** Nobody has had the time to learn of anybody. */
  @Test
  void aPrimaryThatDiesAtOnceIsReplaced() throws Exception {
    int port = Ports.block(3);
    try (RunningUp up = up("up.log", "--sentinels=3", "--port=" + port)) {
      ProcessHandle.of(rowOf(up.awaitTable(MEMBERS), port).pid()).orElseThrow().destroyForcibly();
      up.awaitLine("\\+switch-master +\\d+ is the primary now, " + port + " was");
      int primary = primaryPort(port);
      assertThat(Resp.text(primary, "SET", "name", "yingges")).isEqualTo("OK");
      up.awaitLine("node +" + port + " +restarted \\(pid \\d+\\) as replica of " + primary);
      Await.until(
          port + " has the value", SOON, () -> "yingges".equals(Resp.text(port, "GET", "name")));
    }
  }

  @Test
  void secondUpGoesOnWhereTheFirstStopped() throws Exception {
    int port = Ports.block(3);
    int primary;
    try (RunningUp up = up("first.log", "--sentinels=3", "--port=" + port)) {
      List<RunningUp.Row> rows = up.awaitTable(MEMBERS);
      awaitReplicas(port);
      setEverywhere(port, "name", "yingges");
      ProcessHandle.of(rowOf(rows, port).pid()).orElseThrow().destroyForcibly();
      up.awaitLine("\\+switch-master");
      primary = primaryPort(port);
      Resp.text(primary, "SET", "after", "failover");
      // Stopped before the old primary is started again: its own configuration still calls it one.
      up.signal("TERM");
      up.awaitEnd();
      assertThat(rows).allSatisfy(row -> assertThat(ProcessHandle.of(row.pid())).isEmpty());
    }
    try (RunningUp up = up("second.log")) {
      List<RunningUp.Row> rows = up.awaitTable(MEMBERS);
      assertThat(rowOf(rows, primary).role()).isEqualTo("primary");
      assertThat(rowOf(rows, port).role()).isEqualTo("replica");
      Await.until(
          "the old primary has the newest data",
          SOON,
          () -> "failover".equals(Resp.text(port, "GET", "after")));
      assertThat(Resp.text(primary, "GET", "name")).isEqualTo("yingges");
      assertThat(Resp.info(port, "role")).isEqualTo("slave");
    }
  }

  @Test
  void everySignalStopsEverything() throws Exception {
    for (String signal : List.of("INT", "TERM", "HUP")) {
      int port = Ports.block(2);
      try (RunningUp up =
          RunningUp.start(
              directory,
              signal + ".log",
              "--dir=" + directory.resolve(signal),
              "--port=" + port,
              "--replicas=1",
              "--sentinels=1")) {
        List<RunningUp.Row> rows = up.awaitTable(3);
        up.signal(signal);
        up.awaitEnd();
        assertThat(up.output()).contains("\nstopping\n").endsWith("stopped\n");
        assertThat(rows)
            .as("processes after SIG" + signal)
            .allSatisfy(row -> assertThat(ProcessHandle.of(row.pid())).isEmpty());
      }
    }
  }

  /** The primary waits for its replica and saves only then, later than any patience of ours. */
  @Test
  void nobodyButTheUserKillsANodeThatHasNotSaved() throws Exception {
    int port = Ports.block(2);
    String[] options = {"--port=" + port, "--replicas=1", "--sentinels=0"};
    try (RunningUp up = up("first.log", options)) {
      List<RunningUp.Row> rows = up.awaitTable(2);
      Await.until(
          "the replica is one to wait for",
          SOON,
          () -> Resp.text(port, "INFO", "replication").contains("state=online"));
      ServerProcess.stop(rowOf(rows, port + 1).pid());
      assertThat(Resp.text(port, "SET", "name", "yingges")).isEqualTo("OK");
      up.signal("TERM");
      up.awaitLine("node +" + (port + 1) + " +is still saving");
      up.signal("TERM");
      up.awaitEnd();
      assertThat(up.output()).contains("is killed\n").endsWith("stopped\n");
      assertThat(rowOf(rows, port).folder().resolve("server.log"))
          .content()
          .contains("Waiting for replicas before shutting down.", "now ready to exit, bye bye");
    }
    try (RunningUp up = up("second.log")) {
      up.awaitTable(2);
      assertThat(Resp.text(port, "GET", "name")).isEqualTo("yingges");
    }
  }

  @Test
  void aMemberThatCannotBeStartedAgainLeavesTheOthersAlone() throws Exception {
    int port = Ports.block(2);
    try (RunningUp up = up("up.log", "--port=" + port, "--replicas=1", "--sentinels=0")) {
      RunningUp.Row replica = rowOf(up.awaitTable(2), port + 1);
      Path elsewhere = directory.resolve("elsewhere");
      Files.move(replica.folder(), elsewhere);
      ServerProcess.signal(replica.pid(), "KILL");
      up.awaitLine("node +" + (port + 1) + " +did not start \\(.*\\), restarting in 10 s");
      assertThat(Resp.text(port, "SET", "name", "yingges")).isEqualTo("OK");
      Files.move(elsewhere, replica.folder());
      up.awaitLine("node +" + (port + 1) + " +restarted");
    }
  }

  @Test
  void processesEndWhenUpIsKilled() throws Exception {
    assumeThat(Programs.areForeign()).as("a stock server outlives its starter").isFalse();
    int port = Ports.block(3);
    try (RunningUp up = up("killed.log", "--port=" + port, "--replicas=1", "--sentinels=1")) {
      List<RunningUp.Row> rows = up.awaitTable(3);
      assertThat(Resp.text(port, "SET", "name", "yingges")).isEqualTo("OK");
      up.signal("KILL");
      Await.until(
          "no process is left",
          SOON,
          () -> rows.stream().noneMatch(row -> ProcessHandle.of(row.pid()).isPresent()));
    }
    try (RunningUp up = up("again.log")) {
      up.awaitTable(3);
      assertThat(Resp.text(port, "GET", "name")).isEqualTo("yingges");
    }
  }

  @Test
  void namesATakenPortBeforeAnythingStarts() throws Exception {
    int port = Ports.block(3);
    try (ServerSocket other = new ServerSocket(port + 20_001, 1, InetAddress.getLoopbackAddress());
        RunningUp up = up("taken.log", "--sentinels=3", "--port=" + port)) {
      assertThat(other.isBound()).isTrue();
      assertThat(up.awaitEnd()).isEqualTo(1);
      assertThat(up.output())
          .contains(
              "Port " + (port + 20_001) + " is taken by another process. Nothing was started.");
      assertThat(directory.resolve("the group").resolve("node-" + port)).doesNotExist();
    }
  }

  @Test
  void aFolderTakesOneUpAtATime() throws Exception {
    int port = Ports.block(1);
    String[] options = {"--port", Integer.toString(port), "--replicas", "0", "--sentinels", "0"};
    try (RunningUp first = up("first.log", options)) {
      first.awaitTable(1);
      try (RunningUp second = up("second.log")) {
        assertThat(second.awaitEnd()).isEqualTo(1);
        assertThat(second.output()).containsPattern("Another `vigil up` \\(pid \\d+\\) is using ");
      }
    }
  }

  @Test
  void passwordGuardsEveryMemberAndFailoverWorksWithIt() throws Exception {
    int port = Ports.block(3);
    String password = "s3cret \"quoted\" \\ x";
    try (RunningUp up = up("up.log", "--sentinels=3", "--port=" + port, "--password", password)) {
      List<RunningUp.Row> rows = up.awaitTable(MEMBERS);
      up.awaitStep("node +" + (port + 1) + " +full resynchronisation");
      up.awaitStep("node +" + (port + 2) + " +full resynchronisation");
      for (RunningUp.Row row : rows) {
        assertThat(Resp.text(row.port(), "PING")).startsWith("NOAUTH");
        assertThat(Resp.askWith(password, row.port(), "PING").utf8()).isEqualTo("PONG");
      }
      assertThat(Files.getPosixFilePermissions(rows.getFirst().folder().resolve("vigil.conf")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      Await.until(
          "the Sentinels know the replicas and each other",
          SOON,
          () -> {
            List<Reply> fields =
                Resp.askWith(password, port + 20_000, "SENTINEL", "MASTER", "mymaster").elements();
            return TestGroup.value(fields, "num-slaves").equals("2")
                && TestGroup.value(fields, "num-other-sentinels").equals("2");
          });
      ProcessHandle.of(rowOf(rows, port).pid()).orElseThrow().destroyForcibly();
      up.awaitLine("\\+switch-master");
      up.awaitLine("node +" + port + " +restarted");
    }
  }

  @Test
  void badOptionsAreNamed() throws Exception {
    assertRefused("Unknown option '--foo' of vigil up. Options are --cluster,", "--foo");
    assertRefused("The option --port needs a value.", "--port");
    assertRefused("--port requires a number from 1 to 65535, not 'abc'.", "--port", "abc");
    assertRefused("--replicas requires a number from 0 to 99, not '-1'.", "--replicas=-1");
  }

  @Test
  void aFolderThatCannotBeMadeIsNamed() throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    try (RunningUp up = RunningUp.start(directory, "folder.log", "--dir=" + file)) {
      assertThat(up.awaitEnd()).isEqualTo(1);
      assertThat(up.output())
          .isEqualTo(
              "vigil up: " + file + ": File exists. Choose a writable directory with --dir.\n");
    }
  }

  private void assertRefused(String message, String... options) throws Exception {
    try (RunningUp up = RunningUp.start(directory, "refused.log", options)) {
      assertThat(up.awaitEnd()).isEqualTo(2);
      assertThat(up.output()).contains(message);
    }
  }

  /** Has no Sentinel take a primary for dead that is only slow, as on a busy machine. */
  private static void keepPrimary(int firstPort) throws Exception {
    for (int sentinel = firstPort + 20_000; sentinel < firstPort + 20_003; sentinel++) {
      String[] patience = {"SENTINEL", "SET", "mymaster", "down-after-milliseconds", "60000"};
      assertThat(Resp.text(sentinel, patience)).isEqualTo("OK");
    }
  }

  /**
   * Writes, and waits until both replicas have it: what only a dead primary had is lost by right.
   */
  private static void setEverywhere(int primary, String key, String value) throws Exception {
    try (RedisConnection connection =
        RedisConnection.open(new Address.Tcp("127.0.0.1", primary), 10_000)) {
      assertThat(connection.call("SET", key, value).utf8()).isEqualTo("OK");
      assertThat(connection.call("WAIT", "2", "5000").utf8()).isEqualTo("2");
    }
  }

  private static void awaitReplicas(int primary) {
    Await.until(
        "both replicas are in step and known to every Sentinel",
        SOON,
        () -> {
          for (int sentinel = primary + 20_000; sentinel < primary + 20_003; sentinel++) {
            List<Reply> fields = Resp.ask(sentinel, "SENTINEL", "MASTER", "mymaster").elements();
            if (!TestGroup.value(fields, "num-slaves").equals("2")
                || !TestGroup.value(fields, "num-other-sentinels").equals("2")) {
              return false;
            }
          }
          return Resp.text(primary, "INFO", "replication").split("state=online", -1).length == 3;
        });
  }

  private static int primaryPort(int firstPort) throws Exception {
    Reply reply = Resp.ask(firstPort + 20_000, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
    return Integer.parseInt(reply.elements().get(1).utf8());
  }
}
