package io.vigil.it.backup;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.backup.archive.Units;
import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.PreviousRelease;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores under memory limits and failovers, after a total loss, and from older archives. */
@Tag("slow")
class BackupRestoreIT {
  private final Random random = new Random(1);
  @TempDir Path folder;
  private BackupTool tool;

  @BeforeEach
  void createTool() {
    tool = new BackupTool(folder);
  }

  private String noise(int length) {
    byte[] bytes = new byte[length / 2];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private void fillList(DataNode node, int mib) throws IOException {
    for (int i = 0; i < 4 * mib; i++) {
      List<String> push = new ArrayList<>(List.of("RPUSH", "queue"));
      while (push.size() < 2 + 256) {
        push.add(noise(1024));
      }
      assertThat(node.call(push.toArray(String[]::new))).matches("\\d+");
    }
  }

  private BackupTool.Result restoreLatest(int port, String... options) {
    Stream<Object> usual = Stream.of("--at", "latest", "-p", port, "--yes");
    return tool.call("restore", Stream.concat(usual, Stream.of(options)).toArray());
  }

  private void archiveOnce(int port) {
    tool.call("run", "--once", "-p", port).expect(0);
  }

  /** Archives a list, a document and small keys, and returns their digest. */
  private String archiveLargeValues() throws IOException {
    try (DataNode source = DataNode.ours(folder)) {
      fillList(source, 24);
      source.call("DEBUG", "POPULATE", "20000");
      source.call("JSON.SET", "json", "$", "[]");
      for (int i = 0; i < 40; i++) {
        source.call("JSON.ARRAPPEND", "json", "$", '"' + noise(100_000) + '"');
      }
      archiveOnce(source.port());
      return source.digest();
    }
  }

  @Test
  void aListThatFillsMostOfTheHeapIsRestored() throws IOException {
    try (DataNode node = DataNode.oursWith(List.of("VIGIL_HEAP=128"), folder, "--save", "");
        DataNode small = DataNode.oursWith(List.of("VIGIL_HEAP=64"), folder)) {
      fillList(node, (int) (Long.parseLong(node.info("vigil_maxmemory_effective")) * 8 / 10 >> 20));
      String digest = node.digest();
      archiveOnce(node.port());
      restoreLatest(node.port()).expect(0);
      assertThat(node.digest()).isEqualTo(digest);

      small.call("SET", "own", "1");
      assertThat(restoreLatest(small.port()).expect(1)).contains("needs", "Nothing was changed");
      assertThat(small.call("DBSIZE")).isEqualTo("1");
    }
  }

  @Test
  @Tag("peer")
  void redisIsAskedWhatTheDataTakeThere() throws IOException {
    try (DataNode source = DataNode.ours(folder);
        DataNode redis = DataNode.stock(folder)) {
      source.call("DEBUG", "POPULATE", "100000");
      source.call("EVAL", "for i = 1, 100000 do redis.call('ZADD', 'z', i, 'm' .. i) end", "0");
      archiveOnce(source.port());
      restoreLatest(redis.port(), "--allow", "open-target").expect(0);
      long used = Long.parseLong(redis.info("used_memory"));
      redis.call("FLUSHALL");
      redis.call("SET", "own", "1");

      redis.call("CONFIG", "SET", "maxmemory", "" + used * 9 / 10);
      assertThat(restoreLatest(redis.port(), "--allow", "open-target").expect(1))
          .contains("needs", "Nothing was changed");
      assertThat(redis.call("DBSIZE")).isEqualTo("1");
      redis.call("CONFIG", "SET", "maxmemory", "" + used * 12 / 10);
      restoreLatest(redis.port(), "--allow", "open-target").expect(0);
      assertThat(redis.call("ZCARD", "z")).isEqualTo("100000");
    }
  }

  private CompletableFuture<BackupTool.Result> startRestore(int port) {
    return CompletableFuture.supplyAsync(() -> restoreLatest(port), Thread::startVirtualThread);
  }

  @Test
  void aGroupIsRestoredThroughAHandOverACrashAndAFreeze() throws IOException {
    String digest = archiveLargeValues();
    tool.environment.put("REDISCLI_AUTH", PASSWORD);
    try (GroupProcesses group = new GroupProcesses(folder).with("--enable-debug-command", "yes")) {
      group.start();
      for (String fault : List.of("hand-over", "KILL", "STOP")) {
        int primary = group.awaitWhole();
        ask(primary, "FLUSHALL");
        CompletableFuture<BackupTool.Result> restore = startRestore(primary);
        Await.until(
            "a part of the list",
            Await.PATIENCE,
            () -> restore.isDone() || ask(primary, "INFO", "keyspace").utf8().contains("db0"));
        if (fault.equals("hand-over")) {
          group.handOver(primary);
        } else {
          group.process(primary).signal(fault);
        }
        restore.join().expect(0);
        group.awaitSuccessor(primary);
        if (fault.equals("KILL")) {
          group.restart(primary);
        } else if (fault.equals("STOP")) {
          group.process(primary).signal("CONT");
        }
        group.awaitWhole();
        for (int port : group.ports) {
          Await.until(
              "the data on " + port + " after " + fault,
              Await.PATIENCE,
              () -> ask(port, "DEBUG", "DIGEST").utf8().equals(digest));
        }
      }
    }
  }

  @Test
  void aRestoreStartsOverWhenAFailoverMayHaveLostWrites() throws IOException {
    String digest = archiveLargeValues();
    try (DataNode old = DataNode.ours(folder);
        DataNode next = DataNode.ours(folder)) {
      next.follow(old);
      CompletableFuture<BackupTool.Result> restore = startRestore(old.port());
      Await.until("a key", Await.PATIENCE, () -> old.call("INFO", "keyspace").contains("db0"));
      old.call("CLIENT", "PAUSE", "600000", "WRITE");
      next.call("REPLICAOF", "NO", "ONE");
      old.kill();
      assertThat(restore.join().expect(0)).contains("Starting over");
      assertThat(next.digest()).isEqualTo(digest);
    }
  }

  @Test
  void anotherDeploymentIsRefusedUnlessItIsTheNewSource() throws IOException {
    try (DataNode orders = DataNode.ours(folder);
        DataNode other = DataNode.ours(folder)) {
      orders.call("SET", "owner", "orders");
      other.call("SET", "owner", "other");
      archiveOnce(orders.port());
      orders.call("DEBUG", "CHANGE-REPL-ID");
      archiveOnce(orders.port());
      assertThat(tool.call("run", "--once", "-p", other.port()).expect(1))
          .contains(":" + orders.port(), "--new-source");
      assertThat(tool.call("list").expect(0)).doesNotContain("new history");
      assertThat(restoreLatest(orders.port()).expect(0))
          .contains("from 127.0.0.1:" + orders.port());

      tool.call("run", "--once", "--new-source", "-p", other.port()).expect(0);
      assertThat(tool.call("list").expect(0)).contains("new history: the source changed");
      assertThat(restoreLatest(orders.port()).expect(1)).contains("not the target's", "last good");
      assertThat(orders.call("GET", "owner")).isEqualTo("orders");
      restoreLatest(other.port()).expect(0);
    }
  }

  @Test
  void aLostGroupStartsFromTheArchiveWithItsUsersScriptsAndSettings() throws IOException {
    tool.environment.put("REDISCLI_AUTH", PASSWORD);
    String script;
    try (BackupTool running = tool;
        GroupProcesses lost = new GroupProcesses(folder.resolve("lost"))) {
      lost.start();
      int port = lost.awaitWhole();
      ask(port, "ACL", "SETUSER", "app", "on", ">pw", "~*", "+@all");
      running.start(port);
      ask(port, "SET", "key", "1");
      script = ask(port, "SCRIPT", "LOAD", "return 5").utf8();
      ask(port, "CONFIG", "SET", "maxmemory-policy", "volatile-ttl");
      running.awaitNow();

      for (int each : lost.ports) {
        lost.process(each).signal("KILL");
        lost.process(each).awaitExit();
        Files.move(folder.resolve("lost/" + each), folder.resolve("gone-" + each));
      }
      lost.start();
      running.awaitNow();
      assertThat(restoreLatest(port).expect(1)).contains("are empty", "last good time");
      ask(port, "SET", "newer", "1");
      running.awaitNow();
      assertThat(restoreLatest(port).expect(0))
          .contains("Warning: a new history", "last good time", "the group orders");
    }
    String event = tool.call("list").expect(0).replaceAll("(?s).* (\\S+)  new history.*", "$1");
    String with = "users,scripts,settings";

    try (GroupProcesses group = new GroupProcesses(folder.resolve("new"))) {
      Path first = folder.resolve("new/" + group.ports.getLast());
      tool.call("restore", "--before", event, "--dir", first, "--with", with).expect(0);
      group.start();
      assertThat(tool.call("restore", "--before", event, "--dir", first).expect(1))
          .contains("no server has used");
      int primary = group.awaitWhole();
      group.process(primary).signal("KILL");
      assertRestored(group.awaitSuccessor(primary), script);
    }

    try (GroupProcesses group = new GroupProcesses(folder.resolve("running"))) {
      group.start();
      int port = group.awaitWhole();
      tool.call("restore", "--before", event, "-p", port, "--with", with, "--yes").expect(0);
      assertRestored(group.otherThan(port), script);
    }

    for (String appendOnly : List.of("yes", "no")) {
      Path single = folder.resolve("single-" + appendOnly);
      tool.call("restore", "--before", event, "--dir", single).expect(0);
      try (DataNode node =
          DataNode.ours(folder, "--dir", single.toString(), "--appendonly", appendOnly)) {
        assertThat(node.call("GET", "key")).isEqualTo("1");
        node.kill();
        assertThat(node.startAgain().call("GET", "key")).isEqualTo("1");
        try (DataNode replica =
            DataNode.ours(folder, "--replicaof", "127.0.0.1", "" + node.port())) {
          Await.until(
              "the replica has the restored key",
              Await.PATIENCE,
              () -> "1".equals(replica.call("GET", "key")));
        }
      }
    }
  }

  private static void assertRestored(int port, String script) throws IOException {
    try (Client client = new Client(port)) {
      assertThat(client.call("AUTH", "app", "pw")).isEqualTo("OK");
      assertThat(client.call("GET", "key")).isEqualTo("1");
      assertThat(client.call("EVALSHA", script, "0")).isEqualTo("5");
      assertThat(client.call("CONFIG", "GET", "maxmemory-policy")).contains("volatile-ttl");
    }
  }

  @Test
  void anArchiveOfTheLatestReleaseIsRestoredAndContinued() throws IOException {
    String launcher =
        Path.of(PreviousRelease.of(PreviousRelease.LATEST).server()).resolveSibling("launch") + "";
    try (DataNode node = DataNode.ours(folder);
        DataNode other = DataNode.ours(folder);
        BackupTool running = tool) {
      node.call("SET", "before", "1");
      List<String> old = new ArrayList<>(List.of(launcher, "backup", "run", "--once", "--to"));
      old.addAll(List.of(tool.archive + "", "-p", node.port() + "", "--spool", folder + ""));
      try (ServerProcess process = ServerProcess.run(folder, List.of(), old)) {
        assertThat(process.awaitExit()).as(process.output()).isZero();
      }
      String oldEnd = Units.time(tool.ranges().getLast().to());
      assertThat(tool.call("run", "--once", "-p", other.port()).expect(1)).contains("--new-source");

      node.call("SET", "between", "1");
      running.start(node.port());
      node.call("SET", "after", "1");
      running.awaitNow();
      assertThat(running.log()).contains("Resumed the stream");
      assertThat(tool.call("list").expect(0)).doesNotContain("new history");
      tool.call("verify").expect(0);
      restoreLatest(other.port()).expect(0);
      assertThat(other.digest()).isEqualTo(node.digest());
      tool.call("restore", "--at", oldEnd, "-p", other.port(), "--yes").expect(0);
      assertThat(Resp.ask(other.port(), "KEYS", "*").elements())
          .map(Reply::utf8)
          .containsExactly("before");
    }
  }
}
