package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.Database;
import io.vigil.core.node.TestClient;
import io.vigil.core.type.hash.HashValues;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deadlines of fields of hashes between a primary and its replicas. */
class FieldDeadlineReplicationTest extends PlayedPrimary {
  private static String deadline(long deadlineMs) {
    return TestClient.encode(
        "EVAL",
        "redis.pcall(unpack(ARGV))",
        "1",
        "h",
        "HPEXPIREAT",
        "h",
        Long.toString(deadlineMs),
        "FIELDS",
        "1",
        "f");
  }

  private long storedFields() {
    Database database = tester.node().keyspace().database(0);
    return HashValues.of(database).count(database.peekStored(new byte[] {'h'}, 0, 1));
  }

  @Test
  void aReplicaHidesWhatIsDueAndDeletesNothing() {
    follow();
    handshake();
    synchronise("new", "1");
    lastLink().sendRaw(TestClient.encode("SELECT", "0"));
    lastLink().sendRaw(TestClient.encode("HSET", "h", "f", "1", "g", "2"));
    lastLink().sendRaw(deadline(tester.world().wallMs() + 100));
    lastLink().pump();
    assertThat(tester.text("HPTTL", "h", "FIELDS", "2", "f", "g"))
        .isEqualTo("*2\r\n:100\r\n:-1\r\n");
    tester.world().advanceMs(1000);
    assertThat(tester.text("HGET", "h", "f")).isEqualTo("$-1\r\n");
    assertThat(tester.text("HLEN", "h")).isEqualTo(":1\r\n");
    assertThat(tester.text("HGETALL", "h")).isEqualTo("*2\r\n$1\r\ng\r\n$1\r\n2\r\n");
    assertThat(storedFields()).isEqualTo(2);
    // The primary decides: for it the field was there.
    lastLink().sendRaw(TestClient.encode("HINCRBY", "h", "f", "1"));
    lastLink().sendRaw(deadline(tester.world().wallMs() + 100));
    lastLink().pump();
    assertThat(tester.text("HGET", "h", "f")).isEqualTo(bulk("2"));
    // A deadline in the past deletes nothing here either.
    lastLink().sendRaw(deadline(1));
    lastLink().pump();
    assertThat(storedFields()).isEqualTo(2);
    lastLink().sendRaw(TestClient.encode("HDEL", "h", "f"));
    lastLink().pump();
    assertThat(storedFields()).isEqualTo(1);
    assertThat(tester.text("HLEN", "h")).isEqualTo(":1\r\n");
  }

  private String payloadFor(String... capabilities) {
    TestClient replica = tester.connect();
    for (String capability : capabilities) {
      replica.send("REPLCONF", "capa", capability);
    }
    replica.send("PSYNC", "?", "-1");
    replica.pump();
    tester.world().advanceMs(1);
    replica.pump();
    String text = replica.takeText();
    replica.hangUp();
    return text;
  }

  /** Whoever does not say that it reads the newer file gets an older one, and all else with it. */
  @ParameterizedTest
  @CsvSource({"yes", "no"})
  void eachReplicaGetsAFileThatItReads(String diskless) {
    tester.configure("repl-diskless-sync", diskless, "repl-diskless-sync-delay", "0");
    tester.run("HSET", "plain", "f", "1");
    assertThat(payloadFor("eof", "psync2")).contains("REDIS0010").contains("plain");
    tester.run("HSETEX", "h", "EX", "100", "FIELDS", "1", "field", "value");
    assertThat(payloadFor("eof", "psync2"))
        .contains("$EOF:")
        .contains("REDIS0010")
        .contains("plain")
        .contains("field");
    assertThat(payloadFor("eof", "psync2", "rdb12")).contains("REDIS0012").contains("field");
    String redis8 = payloadFor("eof", "psync2", "rdb-channel-repl");
    assertThat(redis8).contains("REDIS0012").contains("field");
  }

  @Test
  void replicasThatWaitTogetherEachGetTheirFormat() {
    tester.configure("repl-diskless-sync-delay", "1");
    tester.run("HSETEX", "h", "EX", "100", "FIELDS", "1", "field", "value");
    String[][] kinds = {
      {"version", "8.1.0", "REDIS0011"},
      {"version", "9.1.0", "VALKEY080"},
      {"capa", "rdb-channel-repl", "REDIS0012"}
    };
    TestClient[] replicas = new TestClient[kinds.length];
    for (int i = 0; i < kinds.length; i++) {
      replicas[i] = tester.connect();
      replicas[i].send("REPLCONF", "capa", "eof", kinds[i][0], kinds[i][1]);
      replicas[i].send("PSYNC", "?", "-1");
    }
    tester.world().advanceMs(3000);
    for (int i = 0; i < kinds.length; i++) {
      replicas[i].pump();
      assertThat(replicas[i].takeText()).contains(kinds[i][2], "field");
    }
  }
}
