package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.replication.verify.KeyPrint;
import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.stream.Stream;

/** A primary and a writable replica, compared as {@code vigil-cli --verify} does. */
public final class ComparedPair {
  static final String ALL_BUCKETS = "\377".repeat(KeyPrint.BUCKETS / 8);

  final CommandTester primary;
  final CommandTester replica;
  final TestClient toPrimary;
  final TestClient toReplica;

  /** The replica's end of the replication link. */
  public final TestClient link;

  /** The primary's end. */
  public final TestClient accepted;

  public ComparedPair(CommandTester primary, CommandTester replica) {
    this.primary = primary;
    this.replica = replica;
    primary.configure("repl-diskless-sync-delay", "0");
    replica.configure("replica-read-only", "no");
    replica.run("REPLICAOF", "10.0.0.1", "6379");
    link = replica.world().outgoing().getLast();
    accepted = primary.connect();
    link.accept();
    for (int i = 0; i < 50; i++) {
      relay();
      primary.world().advanceMs(20);
      replica.world().advanceMs(20);
    }
    toPrimary = primary.connect();
    toReplica = replica.connect();
  }

  void relay() {
    accepted.sendRaw(link.takeText());
    link.sendRaw(accepted.takeText());
  }

  /** Opens the primary's snapshot, which has read nothing when this returns. */
  void start() {
    for (TestClient client : List.of(toPrimary, toReplica)) {
      assertThat(client.raw("REPLCONF", "VERIFY", "PREPARE", "id", ALL_BUCKETS))
          .isEqualTo(":1\r\n");
    }
    toPrimary.arrives(TestClient.encode("REPLCONF", "VERIFY", "START"));
  }

  /** The sorted names of the keys that differ. */
  List<String> finish() {
    toPrimary.pump();
    Reply offset = toPrimary.next();
    relay();
    toReplica.pump();
    List<Reply> expected = result(toPrimary);
    List<Reply> actual = result(toReplica);
    assertThat(List.of(expected.subList(0, 2), actual.subList(0, 2)))
        .containsOnly(List.of(new Reply.Bulk("DONE".getBytes()), offset));
    List<KeyPrint> ofPrimary = KeyPrint.decode(expected.get(4).bytes());
    List<KeyPrint> ofReplica = KeyPrint.decode(actual.get(4).bytes());
    List<String> names =
        Stream.concat(ofPrimary.stream(), ofReplica.stream())
            .filter(key -> ofPrimary.contains(key) != ofReplica.contains(key))
            .map(KeyPrint::name)
            .distinct()
            .sorted()
            .toList();
    assertThat(expected.get(3).equals(actual.get(3))).as("equal sums").isEqualTo(names.isEmpty());
    return names;
  }

  List<String> differences() {
    start();
    return finish();
  }

  static List<Reply> result(TestClient client) {
    return client.call("REPLCONF", "VERIFY", "RESULT").elements();
  }
}
