package io.vigil.it.manual;

import io.vigil.it.TestGroup;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores a file outside a group. {@link BackupTasksIT} does it in one. */
@Tag("slow")
@Tag("peer")
class RestoreFileIT extends OperatorTasks {

  @Test
  void oneServer() throws IOException {
    installServers("db1", "");
    terminal.run("start db1");
    terminal.await("redis-cli -e -h db1 ping");
    copyThenOverwrite();
    terminal.run("ssh db1 systemctl restart vigil-server");
    awaitRestored("db1");
  }

  @Test
  void oneServerUndoesAFlush() throws IOException {
    installServers("db1", "");
    terminal.run("start db1");
    terminal.await("redis-cli -e -h db1 ping");
    fill("db1");
    flushAndDrop(terminal.steps("docs/operate/restore.md#on-a-single-server"));

    terminal.run(
        """
        redis-cli -e -h db1 del cart:17; ssh db1 systemctl stop vigil-server
        sed -zi 's/\\*2\\r\\n$3\\r\\ndel\\r\\n$7\\r\\ncart:17\\r\\n//' db1/var/lib/vigil/appendonlydir/*.incr.aof
        echo y | ssh db1 vigil-check-aof --accept-edit $manifest; start db1
        """);
    terminal.await("redis-cli -h db1 get cart:17 | grep books");
  }

  @Test
  void sentinelsFailOverDuringTheRestart() throws IOException {
    installServers("db1 db2", "");
    startUnderSentinels("db2");
    restoreAcrossAFailover();
    terminal.await(
        "redis-cli -p 26379 sentinel get-master-addr-by-name orders | grep -x 198.18.1.1");
  }

  @Test
  void aClusterFailsOverDuringTheRestart() throws IOException {
    installServers(
        "db1 db2 db3 db4", "cluster-enabled yes\ncluster-node-timeout " + TestGroup.DOWN_AFTER_MS);
    terminal.run(
        """
        for db in db1 db2 db3 db4; do ssh $db systemctl start vigil-server; done
        vigil-cli --cluster create db1:6379 db3:6379 db4:6379 --cluster-yes
        vigil-cli --cluster add-node db2:6379 db1:6379 --cluster-slave \\
          --cluster-master-id $(redis-cli -h db1 cluster myid)
        """);
    terminal.await("redis-cli -h db1 cluster info | grep cluster_state:ok");
    terminal.await(
        "grep -c $(redis-cli -h db1 cluster myshardid) db1/var/lib/vigil/nodes.conf | grep -x 2");
    restoreAcrossAFailover();
    awaitRestored("db3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void strongMode(boolean losesDirectory) throws IOException {
    installServers("db1 db2 db3", "");
    terminal.steps("docs/concepts/guarantees.md#strong-mode").configure("db1 db2 db3");
    startUnderSentinels("db2 db3");
    terminal.await("redis-cli -h db1 info replication | grep vigil_voters:3");
    fill("db1");
    flushAndRestoreFile(losesDirectory);
  }

  private void installServers(String machines, String lines) throws IOException {
    terminal.run(
        """
        machine %1$s
        configure %1$s <<END
        bind * -::*
        requirepass PASSWORD
        masterauth PASSWORD
        repl-diskless-sync-delay 0
        %2$s
        END
        """
            .formatted(machines, lines));
  }

  private void startUnderSentinels(String replicas) throws IOException {
    int count = replicas.split(" ", -1).length;
    terminal.run(
        "configure %1$s <<< 'replicaof 198.18.1.1 6379'; start db1 %1$s".formatted(replicas));
    terminal.await("redis-cli -h db1 info replication | grep connected_slaves:" + count);
    terminal.run(
        """
        for port in 26379 26380 26381; do
        cat > $port.conf <<END
        port $port
        logfile $port.log
        requirepass PASSWORD
        sentinel monitor orders 198.18.1.1 6379 2
        sentinel auth-pass orders PASSWORD
        sentinel down-after-milliseconds orders %s
        END
        vigil-sentinel $port.conf --daemonize yes
        done
        """
            .formatted(TestGroup.DOWN_AFTER_MS));
    for (int port = 26379; port <= 26381; port++) {
      terminal.await("redis-cli -p %s info | grep slaves=%s,sentinels=3".formatted(port, count));
    }
  }

  /** Takes the two blocks that the page offers for these modes. The key is in db1's slots. */
  private void copyThenOverwrite() throws IOException {
    List<Page.Block> blocks =
        Page.read("docs/operate/restore.md#restore-a-file-at-startup").blocks();
    terminal.run("redis-cli -e -h db1 set b copied");
    terminal.run(blocks.getFirst().lines());
    terminal.run("cp copy.rdb db1/var/lib/vigil; redis-cli -e -h db1 set b wrong");
    terminal.run("configure db1 <<END\n" + blocks.get(2).lines() + "END");
  }

  private void restoreAcrossAFailover() throws IOException {
    copyThenOverwrite();
    awaitOnReplica("wrong");
    terminal.run("ssh db1 systemctl stop vigil-server");
    terminal.await("redis-cli -e -h db2 set b promoted");
    terminal.run("start db1");
    awaitOnReplica("copied");
    awaitRestored("db1");
  }

  private void awaitOnReplica(String value) throws IOException {
    terminal.await("printf 'readonly\\nget b\\n' | redis-cli -h db2 | grep -x " + value);
  }

  private void awaitRestored(String node) throws IOException {
    terminal.await("redis-cli -c -h " + node + " get b | grep -x copied");
  }
}
