package io.vigil.it.manual;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The deployment that the task pages assume, and the tasks that they offer for several modes. */
abstract class OperatorTasks {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  Terminal terminal;

  @BeforeEach
  void openTerminal() throws IOException {
    terminal = new Terminal(folder);
    terminal.run("export REDISCLI_AUTH=PASSWORD");
  }

  @AfterEach
  void closeTerminal() {
    terminal.close();
  }

  /** Creates machines with the configuration of the group {@code orders}. */
  void install(String machines) throws IOException {
    terminal.run(
        """
        machine %1$s
        configure %1$s <<END
        bind * -::*
        requirepass PASSWORD
        vigil-group db1:6379 db2:6379 db3:6379
        vigil-group-name orders
        END
        """
            .formatted(machines));
  }

  void startGroup() throws IOException {
    terminal.run("start db1 db2 db3");
    terminal.await("redis-cli -e -h db1 del probe");
    terminal.run("lead db1");
  }

  /** Writes the 1,000 keys of the examples. */
  void fill(String node) throws IOException {
    terminal.run("redis-cli -e -h " + node + " set cart:17 '3 books'");
    terminal.run("seq -f 'set key:%g x' 999 | redis-cli -h " + node + " --pipe");
  }

  /** The Redis server from which the examples migrate. */
  void startOldServer() throws IOException {
    terminal.run(
        """
        machine old1
        printf '%s\\n' 'requirepass PASSWORD' 'masterauth PASSWORD' 'repl-diskless-sync-delay 0' > old1/redis.conf
        ssh old1 redis-server ./redis.conf --daemonize yes
        """);
    terminal.await("redis-cli -e -h old1 ping");
    fill("old1");
  }

  void startBackup() throws IOException {
    Terminal.Steps steps = terminal.steps("docs/operate/backup.md#start-a-backup");
    steps.run("cat > /etc/default/vigil-backup <<'END'\n" + steps.text() + "END").next();
    steps.await("curl -sf 127.0.0.1:9122/ready").rest();
  }

  void flushAndUndo(String event) throws IOException {
    terminal.run("redis-cli -e -h db2 flushall");
    terminal.run("redis-cli -e -h db2 set a 1; redis-cli -e -h db2 set b 2");
    terminal
        .steps("docs/operate/restore.md#undo-a-mistake")
        .with("FLUSHALL", event)
        .typing("yes")
        .rest();
  }

  /** Follows a section on undoing a flush from the AOF of db1, with the id that the flush has. */
  void flushAndDrop(Terminal.Steps steps) throws IOException {
    terminal.run("redis-cli -e -h db1 flushall");
    terminal.run("redis-cli -e -h db1 set a 1; redis-cli -e -h db1 set b 2");
    String listed =
        terminal.run("vigil-check-aof --list-flushes db1/var/lib/vigil/appendonlydir/*.manifest");
    steps.with("appendonly.aof.1.incr.aof:32790", listed.split(" ", 2)[0]).rest();
  }

  void flushAndRestoreFile() throws IOException {
    flushAndRestoreFile(false);
  }

  void flushAndRestoreFile(boolean losesDirectory) throws IOException {
    Terminal.Steps steps =
        terminal.steps("docs/operate/restore.md#restore-a-file-at-startup").next();
    steps.run("redis-cli -e -h db1 flushall").next();
    if (losesDirectory) {
      steps.run("rm -r db1/var/lib/vigil/*");
    }
    steps.run("cp copy.rdb db1/var/lib/vigil").configure("db1").rest();
  }

  /** Restarts the first group, whose files are the ones that count. */
  void rotatePassword(String machines) throws IOException {
    Terminal.Steps steps = terminal.steps("docs/operate/security.md#rotate-the-groups-password");
    steps.next().configure(machines);
    terminal.follow("docs/operate/group.md#restart-or-upgrade");
    steps.run("[ $(redis-cli -h db1 ping) = PONG ]").rest();
  }
}
