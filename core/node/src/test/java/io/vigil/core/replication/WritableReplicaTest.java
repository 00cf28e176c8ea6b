package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Keys that clients of a writable replica make: no primary ever deletes them. */
class WritableReplicaTest extends PlayedPrimary {
  @Test
  void itExpiresItsOwnKeysAndNoOthers() {
    follow();
    handshake();
    synchronise("old", "1");
    tester.configure("replica-read-only", "no");
    tester.run("SET", "later", "1", "PX", "100");
    tester.run("SET", "past", "1", "PXAT", "5");
    tester.run("SET", "stays", "1");
    tester.run("EXPIRE", "old", "-1");
    assertThat(tester.text("DBSIZE")).isEqualTo(":4\r\n");
    tester.world().advanceMs(1000);
    assertThat(tester.text("DBSIZE")).isEqualTo(":1\r\n");
    assertThat(tester.text("GET", "stays")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void keysThatAreNotYetDueDoNotKeepOthersFromTheirTurn() {
    follow();
    handshake();
    synchronise();
    tester.configure("replica-read-only", "no");
    for (int i = 0; i < 500; i++) {
      tester.run("SET", "later:" + i, "1", "EX", "1000");
    }
    tester.run("SET", "soon", "1", "PX", "100");
    assertThat(tester.text("INFO", "stats")).contains("slave_expires_tracked_keys:501\r\n");
    tester.world().advanceMs(2000);
    assertThat(tester.text("DBSIZE")).isEqualTo(":500\r\n");
  }

  @Test
  void deadlinesBefore1970HavePassed() {
    follow();
    handshake();
    synchronise("old", "1");
    tester.configure("replica-read-only", "no");
    for (String[] deadline :
        new String[][] {
          {"PEXPIREAT", "k", "-5"}, {"EXPIREAT", "k", "-1"}, {"EXPIRE", "k", "-99999999999"}
        }) {
      tester.run("SET", "k", "v");
      assertThat(tester.text(deadline)).isEqualTo(":1\r\n");
      assertThat(tester.text("GET", "k")).isEqualTo("$-1\r\n");
    }
  }
}
