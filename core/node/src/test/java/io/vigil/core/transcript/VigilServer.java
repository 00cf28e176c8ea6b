package io.vigil.core.transcript;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.KeyspaceStats;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.ComparedPair;
import io.vigil.core.node.TestClient;
import io.vigil.core.persist.aof.CommandsTarget;
import io.vigil.core.persist.store.FileTarget;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.RdbConverter;
import io.vigil.core.persist.store.RdbTarget;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.replication.verify.Fingerprints;
import io.vigil.core.replication.verify.KeyPrint;
import io.vigil.core.resp.Reply;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;

/** A node in this process, with a replica that receives its effects late. */
final class VigilServer implements Server {
  private static final String OPTIONS =
      "enable-debug-command yes\nsave \"\"\ndatabases 3\nrepl-timeout 100000\n";

  /** The costlier checks run once in so many episodes. */
  private static final int ROTATION = 7;

  private final CommandTester primary;
  private final CommandTester replica;
  private final ComparedPair pair;
  private final List<TestClient> clients;
  private final List<String> unsent = new ArrayList<>();
  private int episodes;

  VigilServer(int version) {
    primary = new CommandTester(OPTIONS + "vigil-redis-version " + version);
    // The effect of a replicated command must not depend on the reported version.
    replica = new CommandTester(OPTIONS + "vigil-redis-version " + (version == 7 ? 8 : 7));
    pair = new ComparedPair(primary, replica);
    replica.configure("replica-read-only", "yes");
    clients = Stream.generate(primary::connect).limit(CLIENTS).toList();
    advanceMs(START_MS - primary.world().wallMs());
  }

  @Override
  public String call(int client, String... command) {
    if (command[0].equals("CONFIG")) {
      replica.run(command);
    }
    return clients.get(client).raw(command);
  }

  @Override
  public String poll(int client) {
    return clients.get(client).takeText();
  }

  @Override
  public long[] counters() {
    KeyspaceStats stats = primary.node().keyspace().stats();
    long changes = primary.node().persistence().state().changes;
    return new long[] {changes, stats.hits, stats.misses, stats.expiredKeys, stats.expiredFields};
  }

  @Override
  public String takeEffects() {
    pair.accepted.pump();
    String effects = pair.accepted.takeText();
    unsent.add(effects);
    return effects;
  }

  /** Unlike FLUSHALL, DEL frees each value's blocks one by one, so that a leak shows. */
  @Override
  public void clear() {
    for (String database : List.of("2", "1", "0")) {
      primary.run("SELECT", database);
      for (Reply key : primary.run("SCAN", "0", "COUNT", "1000").elements().get(1).elements()) {
        primary.run("DEL", key.asText());
      }
    }
  }

  @Override
  public void advanceMs(long ms) {
    primary.world().advanceMs(ms);
    replica.world().passMs(ms);
  }

  /** Checks that the effects reproduce the data, which survive a reload and leak no memory. */
  void verify() throws IOException {
    takeEffects();
    replicate();
    Set<KeyPrint> expected = fingerprints(primary);
    List<String> streams = streams(primary);
    assertThat(fingerprints(replica)).as("the replica's data").isEqualTo(expected);
    assertThat(streams(replica)).as("the replica's streams").isEqualTo(streams);
    replica.node().keyspace().verify();
    if (episodes % ROTATION == 4 || !streams.isEmpty()) {
      assertThat(replica.text("DEBUG", "RELOAD")).isEqualTo("+OK\r\n");
      assertThat(fingerprints(replica)).as("the data after a reload").isEqualTo(expected);
      assertThat(streams(replica)).as("the streams after a reload").isEqualTo(streams);
    }
    if (episodes % ROTATION == 1 || !streams.isEmpty()) {
      pair.link.sendRaw(
          TestClient.encode("FLUSHALL") + rewrittenAof() + TestClient.encode("SELECT", "0"));
      primary.run("DEBUG", "REPLICATE", "PING"); // The primary's stream selects 0 too.
      assertThat(fingerprints(replica)).as("the data after an AOF rewrite").isEqualTo(expected);
      assertThat(streams(replica)).as("the streams after an AOF rewrite").isEqualTo(streams);
    }
    assertThat(replica.text("INFO", "errorstats")).doesNotContain("errorstat_");
    replica.node().keyspace().verify();
    Keyspace keyspace = primary.node().keyspace();
    keyspace.verify();
    clear();
    keyspace.verify();
    if (episodes % ROTATION == 3) {
      primary.run("FLUSHALL");
      keyspace.verify();
      assertThat(keyspace.usedBytes()).as("memory in use without keys").isZero();
    }
  }

  /** In every third episode, most effects arrive during a snapshot, which must not show them. */
  private void replicate() {
    int early = Math.min(10, unsent.size());
    pair.link.sendRaw(String.join("", unsent.subList(0, early)));
    String late = String.join("", unsent.subList(early, unsent.size()));
    unsent.clear();
    if (++episodes % 3 == 2 && !late.contains("FLUSH")) {
      Set<KeyPrint> expected = fingerprints(replica);
      List<KeyPrint> saved =
          Fingerprints.before(
              () -> pair.link.sendRaw(late),
              replica.node().persistence(),
              replica.world().wallMs());
      assertThat(Set.copyOf(saved)).as("a snapshot during writes").isEqualTo(expected);
    } else {
      pair.link.sendRaw(late);
    }
  }

  private String rewrittenAof() throws IOException {
    FileTarget file = new FileTarget(primary.disk(), "temp.aof", "base.aof");
    Persistence persistence = primary.node().persistence();
    persistence.writeNow(
        new CommandsTarget(persistence.types(), file, new byte[0]), Persistence.Purpose.VERIFY);
    return new String(primary.disk().bytes("base.aof"), ISO_8859_1);
  }

  /** The RDB file, as {@code vigil-check-rdb --target} converts it, or as it is for null. */
  byte[] savedFor(String target) throws IOException, RdbException {
    assertThat(primary.text("SAVE")).isEqualTo("+OK\r\n");
    byte[] file = primary.disk().bytes("dump.rdb");
    if (target == null) {
      return file;
    }
    RdbTarget release = RdbTarget.parse(target);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out::write, true, true, release.version());
    writer.begin(Map.of());
    RdbConverter converter =
        new RdbConverter(BuiltinTypes.ALL, null, writer, release, Assertions::fail);
    new RdbReader(BuiltinTypes.ALL, converter, 16, true).feed(file, 0, file.length);
    writer.finish();
    return out.toByteArray();
  }

  long nowMs() {
    return primary.world().wallMs();
  }

  void load(byte[] file) {
    primary.disk().put("dump.rdb", file);
    assertThat(primary.text("DEBUG", "RELOAD", "NOSAVE")).isEqualTo("+OK\r\n");
    primary.node().keyspace().verify();
  }

  /** All that XINFO shows, which fingerprints leave out in part, except for the layout. */
  private static List<String> streams(CommandTester tester) {
    tester.run("SELECT", "0");
    String version = tester.run("CONFIG", "GET", "vigil-redis-version").elements().get(1).asText();
    tester.configure("vigil-redis-version", "8");
    List<String> streams =
        tester
            .run("SCAN", "0", "COUNT", "1000", "TYPE", "stream")
            .elements()
            .get(1)
            .elements()
            .stream()
            .map(Reply::asText)
            .sorted()
            .map(key -> key + tester.text("XINFO", "STREAM", key, "FULL", "COUNT", "0"))
            .map(text -> text.replaceAll("radix-tree-\\w+\\s+\\S+|\\$\\d+", ""))
            .toList();
    tester.configure("vigil-redis-version", version);
    return streams;
  }

  private static Set<KeyPrint> fingerprints(CommandTester tester) {
    return Set.copyOf(Fingerprints.of(tester.node().persistence(), tester.world().wallMs()));
  }
}
