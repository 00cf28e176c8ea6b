package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the manual with a witness: the set-up, the ways in from Redis, and the conversions. */
@Tag("slow")
@Tag("peer")
class WitnessTasksIT extends OperatorTasks {
  private static final String LINE = "vigil-group-witness db3:6379";

  @BeforeEach
  void configure() throws IOException {
    terminal.run(
        """
        machine db1 db2 db3; truncate -s 0 db?/etc/vigil/vigil.conf
        configure db1 db2 db3 <<END
        vigil-group db1:6379 db2:6379 db3:6379
        requirepass PASSWORD
        END
        """);
    terminal.steps("docs/start/production.md#with-a-witness").configure("db1 db2 db3");
  }

  @Test
  void aRedisServerHandsOverToTheGroup() throws IOException {
    startOldServer();
    terminal.run("echo 'replicaof old1 6379' | configure db1 db2 db3; start db1 db2 db3");
    terminal.await("redis-cli -h db1 info replication | grep master_link_status:up");
    terminal.await("redis-cli -h db2 info replication | grep master_link_status:up");
    // For its first second, a node listens for an existing group and refuses the hand-over.
    terminal.await("redis-cli -h db1 info replication | grep 'waiting_for:.*FAILOVER TO'");
    terminal.run(
        """
        address=$(getent hosts db1 | cut -d' ' -f1)
        redis-cli -e -h old1 failover to $address 6379
        """);
    terminal.await("redis-cli -h db1 info replication | grep vigil_voters_online:3");
    terminal.run("redis-cli -h old1 shutdown nosave");
    assertSurvivesTheLossOfThePrimary();
  }

  @Test
  void theImportFillsTheGroup() throws IOException {
    startOldServer();
    terminal.run(
        """
        start db1 db2 db3; vigil status -h db1 --wait; touch now
        export VIGIL_FROM_AUTH=PASSWORD VIGIL_TO_AUTH=PASSWORD
        vigil import --from redis://old1:6379 --to redis://db3:6379 --cutover-when now
        """);
    assertSurvivesTheLossOfThePrimary();
  }

  @Test
  void theWitnessBecomesADataNodeAndBack() throws IOException {
    terminal.run("start db1 db2 db3; vigil status -h db1 --wait");
    fill("db3");
    terminal.run(
        """
        sed -i /vigil-group-witness/d db?/etc/vigil/vigil.conf
        ssh db3 systemctl restart vigil-server; vigil status -h db1 --wait
        """);
    terminal.await("redis-cli -h db3 info keyspace | grep keys=1000,");
    terminal.run("echo " + LINE + " | configure db1 db2 db3; ssh db3 systemctl stop vigil-server");
    terminal.run("mv db3/var/lib/vigil moved; mkdir db3/var/lib/vigil; start db3");
    assertSurvivesTheLossOfThePrimary();
  }

  private void assertSurvivesTheLossOfThePrimary() throws IOException {
    terminal.run(
        """
        vigil status -h db1 --wait
        lost=$(redis-cli -h db3 sentinel get-master-addr-by-name mymaster | head -1)
        ip -n $lost link set eth0 down
        """);
    terminal.await("redis-cli -h db3 dbsize | grep -x 1000");
    assertThat(terminal.run("redis-cli -h db3 append cart:17 !")).isEqualTo("8");
  }
}
