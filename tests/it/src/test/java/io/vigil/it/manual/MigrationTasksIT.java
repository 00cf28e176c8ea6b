package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.manual.Terminal.Steps;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/start/migrate.md from a Redis server into a group. */
@Tag("slow")
@Tag("peer")
class MigrationTasksIT extends OperatorTasks {

  private static final String OLD = "redis-cli -e -h old1 ";

  @Test
  void everyWayInBringsAllKeys() throws IOException {
    install("db1 db2 db3");
    startOldServer();
    terminal
        .steps("docs/start/migrate.md#from-one-live-server")
        .configure("db1 db2 db3")
        .run("start db1 db2 db3")
        .rest();
    terminal.run(
        OLD
            + "replicaof no one; "
            + OLD
            + "acl setuser default '>OLD_PASSWORD'; vigil status -h db1 --wait");
    countAndReset();
    terminal.steps("docs/start/migrate.md#import").typing("cutover").rest();
    countAndReset();
    abortAndRepeatWithFewestRights();

    Steps stopped = terminal.steps("docs/start/migrate.md#without-psync").next();
    countAndReset();
    terminal.run(OLD + "del cart:17; " + OLD + "--rdb shard1.rdb; " + OLD + "flushall");
    terminal.run(OLD + "set cart:17 x; " + OLD + "--rdb shard2.rdb; gzip shard2.rdb");
    stopped.rest();
    countAndReset();
  }

  private void abortAndRepeatWithFewestRights() throws IOException {
    String rights = Page.read("docs/reference/rights.md#import").blocks().getFirst().lines();
    terminal.run("echo 'acl setuser importer on >OLD_PASSWORD " + rights + "' | " + OLD);
    String command =
        "vigil import --from redis://importer@old1:6379 --to redis://db1:6379 --cutover-when now";
    terminal.run(command + " &");
    terminal.await("redis-cli -h db1 info | grep vigil_import_closed:1");
    terminal.run("kill -KILL $!; wait $! || true");
    terminal.follow("docs/start/migrate.md#if-something-fails");
    terminal.run("touch now; " + command);
    countAndReset();
  }

  private void countAndReset() throws IOException {
    assertThat(terminal.run("redis-cli -h db2 dbsize")).isEqualTo("1000");
    terminal.run("redis-cli -e -h db1 flushall; " + OLD + "config set min-replicas-to-write 0");
  }
}
