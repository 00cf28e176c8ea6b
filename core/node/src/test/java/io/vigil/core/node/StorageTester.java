package io.vigil.core.node;

import static io.vigil.core.node.TestClient.encode;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Latin1;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Database;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.backup.Backup;
import io.vigil.core.persist.load.DataLoader;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.session.Session;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The storage of a node on a {@link StrictDisk}. Replication and periodic tasks never start: a test
 * says what the node knows of its peers, and calls {@link #tickAfter} itself.
 */
public final class StorageTester implements DataLoader.Owner {
  public static final String AOF = "appendonly yes\n";
  public static final String GROUP = "vigil-group 127.0.0.1:6379 127.0.0.1:6380 127.0.0.1:6381\n";
  public static final String MANIFEST = "appendonlydir/appendonly.aof.manifest";
  public static final String BASE = "appendonlydir/appendonly.aof.1.base.rdb";
  public static final String INCREMENT = "appendonlydir/appendonly.aof.1.incr.aof";
  public static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function() return 1 end)";
  public static final Position POSITION =
      new Position("b".repeat(40), 3, "a".repeat(40), 70, 0, "x");

  public final ManualEnv world = new ManualEnv();
  public final StrictDisk disk;
  public final Node node;
  public final AppendOnlyFile aof;
  public final Persistence persistence;
  public final DataLoader loader;
  public final DataSet data;
  public final Backup backup;
  public final Session session;
  private final TestClient client = new TestClient(world, "127.0.0.1:50000");

  // What the loader is told.
  public boolean replica;
  public boolean voter;
  public boolean acceptsData = true;

  // What it has reported.
  public final List<String> expiredKeys = new ArrayList<>();
  public boolean ready;
  public Position position;
  public Position seed;
  public Origin origin;
  public Runnable repaired;

  public StorageTester(String options, Map<String, String> files) {
    this(options, new StrictDisk(files), 1 << 30);
  }

  public StorageTester(String options, StrictDisk disk, long dataLimitBytes) {
    this.disk = disk;
    world.dataLimitBytes = dataLimitBytes;
    ConfigRegistry config = new ConfigRegistry(new Settings(world));
    try {
      new ConfigLoader(config, disk, world, world, false)
          .load(null, null, "save \"\"\nenable-debug-command yes\n" + options);
    } catch (ConfigError wrong) {
      throw new AssertionError(wrong);
    }
    node = new Node(world.env(disk), config);
    aof = node.aof;
    persistence = node.persistence;
    loader = node.loader;
    data = new DataSet(node.keyspace, BuiltinTypes.ALL, node.functions, world);
    backup = node.backup;
    node.access().ensureLoaded();
    session = (Session) node.sessions().accept(client);
    client.connect(session);
    world.beforeOutput(aof::beforeOutput);
  }

  public static StorageTester started(String options) {
    return started(options, Map.of());
  }

  public static StorageTester started(String options, Map<String, String> files) {
    StorageTester tester = new StorageTester(options, files).load();
    assertThat(tester.ready).as(tester::log).isTrue();
    return tester;
  }

  /** Loads the files. The node must end up either ready or stopped. */
  public StorageTester load() {
    loader.loadAtStart(replica, this, () -> ready = true);
    world.runTurns();
    assertThat(world.exitStatus()).as(this::log).isEqualTo(ready || !acceptsData ? -1 : 1);
    if (ready) {
      assertThat(node.loading().isActive()).isFalse();
      assertThat(disk.openFiles()).hasSizeLessThanOrEqualTo(aof.isEnabled() ? 1 : 0);
    }
    return this;
  }

  /** The load must stop the node, say why, and change no file. */
  public void assertRefused(String... reasons) {
    Map<String, String> before = disk.files();
    assertThat(load().ready).as(this::log).isFalse();
    assertThat(log()).contains(reasons);
    assertThat(disk.files()).containsAllEntriesOf(before);
  }

  /** Runs a command, and the jobs that it starts. */
  public String run(String... words) {
    return client.raw(words).strip();
  }

  /** Runs a command, but no job or timer. */
  public String runAlone(String... words) {
    client.arrives(encode(words));
    return client.takeText().strip();
  }

  /** Runs at most so many jobs and timers. */
  public void turns(int count) {
    world.mostTurns(count);
    world.runTurns();
    world.mostTurns(Integer.MAX_VALUE);
  }

  public void tickAfter(long ms) {
    world.passMs(ms);
    aof.tick();
    persistence.tick();
    backup.tick();
    world.runTurns();
  }

  /** A string of database 0, even if it has expired; null if there is none. */
  public String get(String key) {
    Database database = node.keyspace().database(0);
    long record = database.peekStored(Latin1.bytes(key), 0, key.length());
    return record == 0 ? null : new String(database.strings().bytes(record), ISO_8859_1);
  }

  public long info(String field) {
    return InfoFields.parse(run("INFO", "server", "persistence")).number(field);
  }

  public String log() {
    return String.join("\n", world.logged());
  }

  /** The files that were durably set aside, by their own names. */
  public Map<String, String> setAside() {
    Map<String, String> files = new TreeMap<>();
    disk.afterPowerCut()
        .forEach(
            (path, content) -> {
              if (path.startsWith("vigil-replaced-")) {
                files.put(path.substring(path.indexOf('/') + 1), content);
              }
            });
    return files;
  }

  @Override
  public void expired(int database, byte[] key) {
    expiredKeys.add(new String(key, ISO_8859_1));
  }

  @Override
  public Position restoring(RestoreId id) {
    return acceptsData ? POSITION.at(0).withRestore(id) : null;
  }

  @Override
  public boolean hasPeers(boolean managed) {
    return replica || voter || managed;
  }

  @Override
  public boolean isVoter() {
    return voter;
  }

  @Override
  public boolean remembersGroup() {
    return voter;
  }

  @Override
  public boolean keepsVote(Position data) {
    return data.offset() >= POSITION.offset();
  }

  @Override
  public void seeded(Position seeded, String formerView) {
    seed = seeded;
  }

  @Override
  public void repair(Runnable done) {
    repaired = done;
  }

  @Override
  public boolean loaded(Position stored, Origin source) {
    position = stored;
    origin = source;
    return acceptsData;
  }
}
