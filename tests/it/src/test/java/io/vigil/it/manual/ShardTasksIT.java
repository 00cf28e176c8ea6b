package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.manual.Terminal.Steps;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/operate/shards.md, and the tasks of other pages that also apply to shards. */
@Tag("slow")
@Tag("peer")
class ShardTasksIT extends OperatorTasks {

  @Test
  void aShardIsAddedLostAndRemoved() throws IOException {
    addShard();
    terminal.follow("docs/operate/shards.md#watch-or-pause-the-moves");
    terminal.run("redis-cli -e -h db1 flushall");
    startOldServer();
    terminal
        .steps("docs/start/migrate.md#import")
        .with("OLD_PASSWORD", "PASSWORD")
        .typing("cutover")
        .rest();
    startBackup();
    flushAndUndo("FLUSHALL on 2 shards");
    terminal.run("systemctl stop vigil-backup");
    terminal.steps("docs/operate/shards.md#a-lost-first-group").configure("db1 db2 db3");
    rotatePassword("db1 db2 db3 db4 db5 db6");
    terminal.follow("docs/operate/shards.md#commands");
    loseMajorityOfFirstGroup();

    terminal.run("redis-cli -e -h db1 shards pause; redis-cli -e -h db1 shards remove db4:6379");
    terminal.follow("docs/operate/shards.md#cancel-a-removal");
    terminal.run("redis-cli -e -h db1 shards resume; destroy db4 db5 db6");
    terminal.follow("docs/operate/shards.md#give-up-a-lost-shard");
    assertThat(Integer.parseInt(terminal.run("redis-cli -h db1 dbsize"))).isBetween(1, 999);

    fill("db1");
    terminal.run("start db4 db5 db6");
    awaitStatus("nodes=db4.*slots=8192");
    terminal.follow("docs/operate/shards.md#remove-a-shard");
    assertThat(terminal.run("redis-cli -h db1 dbsize")).isEqualTo("1000");
  }

  private void addShard() throws IOException {
    install("db1 db2 db3 db4 db5 db6");
    Steps add = terminal.steps("docs/operate/shards.md#add-a-shard").configure("db1 db2 db3");
    startGroup();
    fill("db1");
    add.next()
        .run("redis-cli -e -h db1 rename key:1 other; redis-cli -e -h db1 rename other key:1");
    add.configure("db4 db5 db6").next();
    awaitStatus("state:waiting");
    terminal.follow("docs/operate/shards.md#if-the-new-shard-waits");
    awaitStatus("nodes=db4.*slots=8192");
    add.rest();
  }

  private void loseMajorityOfFirstGroup() throws IOException {
    String key = "{b}greeting"; // Its slot stays on the first group.
    terminal.run("redis-cli -e -h db3 set " + key + " hello; lead db1; destroy db1 db2");
    terminal
        .steps("docs/operate/recovery.md#recover-when-most-nodes-are-gone")
        .with("greeting", key)
        .with("2 identical", "4 identical")
        .rest();
    terminal.run("redis-cli -e -h db3 del " + key);
  }

  private void awaitStatus(String pattern) throws IOException {
    terminal.await("redis-cli -h db1 shards status | grep '" + pattern + "'");
  }
}
