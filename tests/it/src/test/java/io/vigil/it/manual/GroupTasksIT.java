package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the operator's tasks for a group, one after another. */
@Tag("slow")
@Tag("peer")
class GroupTasksIT extends OperatorTasks {

  @Test
  void plannedWork() throws IOException {
    install("db1 db2 db3");
    startGroup();
    fill("db1");
    terminal.follow("docs/operate/group.md#about-the-examples");
    rotatePassword("db1 db2 db3");
    terminal.run("redis-cli -e -h db1 acl setuser app on '>OLD_APP_SECRET' +@all; lead db1");
    terminal.follow("docs/operate/security.md#rotate-a-users-password");
    terminal.follow("docs/operate/group.md#change-a-setting");
    terminal.follow("docs/operate/group.md#change-the-durability");
    terminal.follow("docs/operate/group.md#add-memory");
    terminal.follow("docs/operate/security.md#after-a-leak");
    terminal.steps("docs/operate/group.md#change-the-primary").next(2).run("lead db3").rest();
    terminal.run("echo requirepass FRESH_SECRET | configure db1 db2 db3");
    terminal.follow("docs/operate/group.md#stop-and-start-the-whole-group");
    assertThat(terminal.run("redis-cli -h db2 dbsize")).isEqualTo("1000");
  }

  @Test
  void outages() throws IOException {
    install("db1 db2 db3");
    startGroup();
    terminal.run("redis-cli -e -h db1 set greeting hello");
    repairSickNode();
    loseMajority();
    stopScript();
    terminal.run("crash db3; cp -a db3/var/lib/vigil snapshot");
    terminal.follow("docs/operate/nodes.md#bring-back-a-node-that-is-down");
    terminal.run(
        "redis-cli -e -h db1 append greeting !; destroy db3; cp -a snapshot/. db3/var/lib/vigil");
    terminal.follow("docs/operate/nodes.md#a-disk-that-is-rolled-back");
    assertThat(terminal.run("redis-cli -h db3 get greeting")).isEqualTo("hello!");
  }

  private void repairSickNode() throws IOException {
    terminal.run("drop db3 'ip saddr { db1, db2 } meta length > 1200'");
    terminal.await("redis-cli -h db1 info | grep db3:6379,state=loses-packets");
    terminal
        .steps("docs/operate/troubleshooting.md#repair-a-sick-node")
        .next(2)
        .run("heal db3")
        .rest();
  }

  private void loseMajority() throws IOException {
    terminal.run("destroy db2 db1");
    terminal.follow("docs/operate/recovery.md#choose-among-several-survivors");
    terminal.follow("docs/operate/recovery.md#recover-when-most-nodes-are-gone");
    terminal.follow("docs/operate/recovery.md#after-a-loss");
  }

  private void stopScript() throws IOException {
    terminal.run(
        "lead db1; redis-cli -h db2 eval 'redis.call(\"del\", KEYS[1]) while true do end' 1"
            + " greeting &");
    terminal.await("redis-cli -h db1 ping | grep BUSY");
    terminal
        .steps("docs/operate/recovery.md#stop-a-script-that-does-not-end")
        .next(3)
        .run("ssh db1 systemctl restart vigil-server")
        .rest();
  }

  @Test
  void otherMachines() throws IOException {
    install("db1 db2 db3 db4 db5 stage1 stage2 stage3 new1 new2 new3");
    startGroup();
    fill("db1");
    terminal.steps("docs/operate/nodes.md#grow-to-five-nodes").configure("db4 db5").rest();
    terminal.follow("docs/operate/nodes.md#remove-nodes");
    terminal
        .steps("docs/operate/nodes.md#replace-a-node")
        .run("destroy db4")
        .configure("db4")
        .rest();

    terminal.run("cp -a db2/var/lib/vigil stage1/var/lib");
    terminal
        .steps("docs/operate/nodes.md#clone-a-group-for-staging")
        .configure("stage1 stage2 stage3")
        .rest();
    String id = groupId("db1");
    assertThat(groupId("stage2")).isNotEqualTo(id);
    assertThat(terminal.run("redis-cli -h stage2 dbsize")).isEqualTo("1000");

    terminal.run(
        """
        crash stage1 stage2 stage3
        for move in db4:new3 db2:new2 db1:new1; do
          ssh ${move%:*} systemctl stop vigil-server
          cp -a ${move%:*}/var/lib/vigil ${move#*:}/var/lib
        done
        """);
    terminal.steps("docs/operate/nodes.md#move-a-group").configure("new1 new2 new3").rest();
    assertThat(groupId("new2")).isEqualTo(id);
    assertThat(terminal.run("redis-cli -h new2 dbsize")).isEqualTo("1000");
  }

  private String groupId(String node) throws IOException {
    return terminal.run("redis-cli -h " + node + " info | grep vigil_group_id");
  }
}
