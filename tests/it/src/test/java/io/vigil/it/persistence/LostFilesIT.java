package io.vigil.it.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.SentinelProcess;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another program deletes or changes the files of running nodes. */
@Tag("extended")
class LostFilesIT {
  @TempDir Path folder;
  private final int port = Ports.block(1);
  private ServerProcess server;

  private void start(String... options) throws IOException {
    stop();
    List<String> arguments = new ArrayList<>(List.of("--port", "" + port, "--bind", "127.0.0.1"));
    arguments.addAll(List.of("--dir", Files.createDirectories(folder.resolve("data")).toString()));
    arguments.addAll(List.of(options));
    server = ServerProcess.start(folder, arguments.toArray(String[]::new)).awaitReady();
  }

  private void startWithAof() throws IOException {
    start("--appendonly", "yes", "--appendfsync", "always", "--enable-protected-configs", "yes");
  }

  @AfterEach
  void stop() throws IOException {
    if (server != null) {
      server.close();
    }
  }

  private String shell(String line) throws IOException {
    return Tool.run(folder, "sh", "-ec", "cd \"$0\"; aof=data/appendonlydir; " + line, folder)
        .expect(0);
  }

  private String ask(String command) throws IOException {
    return Resp.text(port, command.split(" "));
  }

  /** The node refuses writes if it has found the loss first. */
  private void write(String key) {
    Await.until("a write", Await.PATIENCE, () -> ask("SET " + key + " v").equals("OK"));
  }

  @Test
  void noChangeOfTheFilesTimesRollsTheDataBack() throws IOException {
    start();
    ask("SAVE");
    int keys = 0;
    for (String act :
        List.of(
            "touch data/dump.rdb",
            "cp data/dump.rdb backup; cp backup data/dump.rdb",
            "cp -p data/dump.rdb backup; mv backup data/dump.rdb",
            "touch -d 2001-01-01 $aof/*",
            "mv data before; cp -r before data")) {
      write("key" + keys++);
      stop();
      shell(act);
      start();
      assertThat(ask("DBSIZE")).as(act).isEqualTo("" + keys);
      assertThat(server.output()).contains("and not dump.rdb");
    }
  }

  @Test
  void aWriteThatIsAcknowledgedAfterALossSurvivesAKill() throws IOException {
    startWithAof();
    int keys = 0;
    for (String accident :
        List.of(
            "mv $aof moved",
            "rm $aof/*.manifest",
            "rm $aof/*.base.rdb",
            "rm $aof/*.incr.aof",
            "truncate -s -5 $aof/*.incr.aof",
            "truncate -s 9 $aof/*.base.rdb",
            "cp $aof/*.incr.aof copy; mv copy $aof/*.incr.aof",
            "rm -r data")) {
      write("key" + keys++);
      shell(accident + "; sleep 0.02");
      write("key" + keys++);
      assertThat(Resp.info(port, "vigil_lost_files")).as(accident).isNotEqualTo("0");
      startWithAof();
      assertThat(ask("DBSIZE")).as(accident).isEqualTo("" + keys);
    }
  }

  @Test
  void aWriteDoesNotHideTheTruncationOfAFileThatThisProcessCreated() throws IOException {
    startWithAof();
    for (int losses = 1; losses <= 2; losses++) {
      write("before" + losses);
      shell("truncate -s 0 $aof/*.incr.aof");
      write("after" + losses);
      assertThat(Resp.info(port, "vigil_lost_files")).isEqualTo("" + losses);
    }
    startWithAof();
    assertThat(ask("DBSIZE")).isEqualTo("4");
  }

  @Test
  void aShutdownReplacesDeletedFilesAndSetsABackupAside() throws IOException {
    startWithAof();
    write("old");
    shell("cp -r $aof backup");
    write("new");
    shell("rm -r $aof; kill " + server.pid());
    assertThat(server.awaitExit()).isZero();
    startWithAof();
    assertThat(ask("DBSIZE")).isEqualTo("2");
    shell("rm -r $aof; mv backup $aof; kill " + server.pid());
    assertThat(server.awaitExit()).isZero();
    startWithAof();
    assertThat(ask("DBSIZE")).isEqualTo("2");
    assertThat(shell("cat data/vigil-replaced-*/*.incr.aof")).contains("old");
  }

  @Test
  void anIdleNodeKeepsForeignFilesAndTheDoctorWarns() throws IOException {
    startWithAof();
    shell("mkdir other; touch $aof/*; ln $aof/* other");
    assertThat(ask("CONFIG SET dir ../other")).isEqualTo("OK");
    write("key");
    assertThat(ask("CONFIG SET dir ../data")).isEqualTo("OK");
    assertThat(Resp.info(port, "vigil_lost_files")).isEqualTo("0");

    shell("echo precious > $aof/appendonly.aof.2.base.rdb; sed -i s/1/2/g $aof/*.manifest");
    server.awaitOutput("manifest was replaced");
    write("key");
    assertThat(shell("cat data/vigil-replaced-*/*.2.base.rdb")).contains("precious");
    assertThat(Tool.run(folder, Programs.cli(), "-p", port, "--doctor").output())
        .contains("files-lost");
    startWithAof();
    assertThat(ask("DBSIZE")).isEqualTo("1");
  }

  @Test
  void aClusterNodeWithSnapshotsGetsItsDirectoryBack() throws IOException {
    start("--cluster-enabled", "yes", "--appendonly", "no");
    String id = ask("CLUSTER MYID");
    assertThat(ask("SAVE")).isEqualTo("OK");
    shell("rm -r data");
    server.awaitOutput("Background saving terminated with success");
    assertThat(shell("ls data").lines()).contains("dump.rdb", "nodes.conf.lock");
    start("--cluster-enabled", "yes");
    assertThat(ask("CLUSTER MYID")).isEqualTo(id);
  }

  @Test
  @Tag("slow")
  void aSnapshotThatIsCopiedIntoPlaceStays() throws IOException {
    start("--appendonly", "no");
    assertThat(ask("SAVE")).isEqualTo("OK");
    shell("rm data/dump.rdb; sleep 3; echo backup > data/dump.rdb; sleep 12");
    assertThat(folder.resolve("data/dump.rdb")).hasContent("backup");
  }

  @Test
  void aSentinelWritesItsFileAgain() throws IOException {
    try (SentinelProcess sentinel = SentinelProcess.ours(folder)) {
      sentinel.awaitOutput("configuration saved");
      Files.delete(sentinel.configuration());
      sentinel.awaitOutput("was deleted or moved");
      assertThat(sentinel.configuration()).content().contains(sentinel.call("SENTINEL", "MYID"));
    }
  }

  @Test
  void aGroupOutlivesTheLossOfAllItsDirectories() throws IOException {
    loseDirectories("always", "dump.rdb.voter.ack");
  }

  @Test
  @Tag("slow")
  void soDoesAGroupAtEverysec() throws IOException {
    loseDirectories("everysec", "dump.rdb.voter.ack");
  }

  @Test
  @Tag("slow")
  void aGroupInMemoryKeepsItsUsers() throws IOException {
    loseDirectories("memory", "dump.rdb.state");
  }

  private void loseDirectories(String level, String file) throws IOException {
    try (GroupProcesses group =
        new GroupProcesses(folder).with("--vigil-group-durability", level)) {
      group.start();
      int node = group.ports.getFirst();
      assertThat(GroupProcesses.ask(node, "ACL", "SETUSER", "app").utf8()).isEqualTo("OK");
      assertThat(GroupProcesses.ask(node, "SET", "before", "1").utf8()).isEqualTo("OK");
      shell("mkdir moved; mv [0-9]* moved");
      Await.until(
          "a write",
          Await.PATIENCE,
          () -> GroupProcesses.ask(node, "SET", "after", "2").utf8().equals("OK"));
      for (int each : group.ports) {
        for (String name : List.of("dump.rdb.voter", "dump.rdb.shared", file)) {
          Await.until(name, Await.PATIENCE, () -> Files.exists(folder.resolve(each + "/" + name)));
        }
      }
      group.awaitWhole();
      for (int each : group.ports) {
        group.process(each).close();
      }
      group.start();
      assertThat(Client.text(GroupProcesses.ask(node, "ACL", "USERS"))).contains("app");
      assertThat(Client.text(GroupProcesses.ask(node, "DBSIZE")))
          .isEqualTo(level.equals("memory") ? "0" : "2");
    }
  }
}
