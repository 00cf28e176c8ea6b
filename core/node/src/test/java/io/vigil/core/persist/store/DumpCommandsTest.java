package io.vigil.core.persist.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import org.junit.jupiter.api.Test;

/** Damaged values that RESTORE is given. */
class DumpCommandsTest {
  private static final String REFUSED = "-ERR Bad data format\r\n";
  private static final String UNSIGNED = "\n\0" + "\0".repeat(8);

  private final CommandTester tester = new CommandTester("enable-debug-command yes");

  private String restore(String value) {
    return tester.text("RESTORE", "k", "0", value + UNSIGNED);
  }

  @Test
  void asRedis8ItTakesAZeroChecksumAndGivesReplicasAValidOne() {
    CommandTester node = new CommandTester("vigil-redis-version 8\nrepl-diskless-sync-delay 0");
    TestClient replica = node.follower();
    String damaged = "\0\u0001x\n\0" + "\0".repeat(7) + "\1";
    assertThat(node.text("RESTORE", "k", "0", damaged)).contains("checksum are wrong");
    assertThat(node.text("RESTORE", "k", "0", "\0\u0001x" + UNSIGNED)).isEqualTo("+OK\r\n");
    replica.pump();
    assertThat(replica.takeText()).contains("RESTORE", node.text("DUMP", "k"));
  }

  @Test
  void damageIsLoggedAndChecksumsCanBeSkipped() {
    assertThat(restore("\0\u0001x")).contains("payload version or checksum are wrong");
    assertThat(tester.text("DEBUG", "SET-SKIP-CHECKSUM-VALIDATION", "1")).isEqualTo("+OK\r\n");
    assertThat(restore("\0\u0001x")).isEqualTo("+OK\r\n");
    tester.run("DEL", "k");
    // A list with a node of no bytes, and a hash in an empty zipmap.
    assertThat(restore("\u0012\u0001\u0001\0")).isEqualTo(REFUSED);
    assertThat(tester.world().logged().getLast()).contains("Quicklist integrity check failed");
    assertThat(restore("\u0009\u0002\0\u00ff")).isEqualTo(REFUSED);
    assertThat(tester.world().logged().getLast()).contains("Zipmap integrity check failed");
    assertThat(tester.text("DEBUG", "SET-SKIP-CHECKSUM-VALIDATION", "0")).isEqualTo("+OK\r\n");
    assertThat(restore("\0\u0001x")).contains("payload version or checksum are wrong");
  }
}
