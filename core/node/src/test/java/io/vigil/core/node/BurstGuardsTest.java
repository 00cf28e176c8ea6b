package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.role.Cause;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A command that has passed the guards lets no later one of its burst past a reason against it. */
class BurstGuardsTest {
  private CommandTester tester = new CommandTester();

  /** The first word of each reply to {@code commands}, which arrive in one read. */
  private List<String> burst(String... commands) {
    tester
        .client()
        .sendRaw(
            Arrays.stream(commands)
                .map(command -> TestClient.encode(command.split(" ")))
                .collect(Collectors.joining()));
    return tester.client().takeText().lines().map(line -> line.split(" ", 2)[0]).toList();
  }

  @Test
  void readDoesNotClearWrite() {
    tester.run("SET", "other", "1"); // An empty replica serves no read before its first sync.
    tester.run("REPLICAOF", "127.0.0.1", "1");

    assertThat(burst("GET a", "GET a", "INCR a", "INCR a"))
        .containsExactly("$-1", "$-1", "-READONLY", "-READONLY");
  }

  @Test
  void roleChangeInBurstStopsWrites() {
    assertThat(burst("INCR a", "INCR a", "REPLICAOF 127.0.0.1 1", "INCR a"))
        .containsExactly(":1", ":2", "+OK", "-READONLY");
  }

  @Test
  void roleChangeBetweenBurstsStopsWrites() {
    burst("INCR a", "INCR a");
    tester.node().replication.role.follow(Cause.OPERATOR_REPLICAOF, new Address("127.0.0.1", 1));

    assertThat(burst("INCR a")).containsExactly("-READONLY");
  }

  @Test
  void pauseInBurstHoldsWrites() {
    assertThat(burst("INCR a", "INCR a", "CLIENT PAUSE 1000 WRITE", "INCR a"))
        .containsExactly(":1", ":2", "+OK");
  }

  @Test
  void everyKeyIsCheckedAgainstTheUser() {
    tester.run("ACL", "SETUSER", "default", "resetkeys", "~a");

    assertThat(burst("INCR a", "INCR a", "INCR b")).containsExactly(":1", ":2", "-NOPERM");
  }

  @Test
  void maxmemoryStopsWritesInBurst() {
    tester.configure("maxmemory", "2mb");

    assertThat(burst("SETRANGE a 0 x", "SETRANGE b 3000000 x", "SETRANGE c 0 x"))
        .containsExactly(":1", ":3000001", "-OOM");
  }

  @Test
  void pipelineStopsAtTheDataLimitWhereSingleCommandsDo() {
    String[] writes = new String[4000];
    Arrays.setAll(writes, i -> "SETRANGE key:" + i + " 8000 x");
    tester = new CommandTester("", new MemoryDisk(), 16 << 20);
    List<String> alone = Arrays.stream(writes).map(write -> burst(write).getFirst()).toList();
    tester = new CommandTester("", new MemoryDisk(), 16 << 20);

    assertThat(burst(writes)).contains("-OOM").isEqualTo(alone);
  }

  @Test
  void sizesFollowCounters() {
    burst("SET a 8", "SET b 998", "SET text x", "INCR a", "INCR b", "INCR a", "INCR b", "INCR new");
    burst("DECR a", "DECRBY b 2000", "APPEND new 1", "SET text y", "INCR new", "INCR text");

    tester.node().keyspace().database(0).verify();
    assertThat(tester.text("INFO", "keysizes")).contains("db0_distrib_strings_sizes:1=2,2=1,4=1");
  }
}
