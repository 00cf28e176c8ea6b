package io.vigil.core.node;

import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Env;
import io.vigil.core.resp.Reply;
import io.vigil.core.type.DataTypes;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.List;

/**
 * A node in this process with clients in memory, for tests of commands:
 *
 * <pre>{@code
 * CommandTester tester = new CommandTester();
 * assertThat(tester.text("SET", "a", "1")).isEqualTo("+OK\r\n");
 * tester.world().advanceMs(1000);
 * }</pre>
 */
public final class CommandTester {
  private final ManualEnv world;
  private final MemoryDisk disk;
  private final ConfigRegistry config;
  private final Node node;
  private int nextPort = 50000;
  private final TestClient client;

  public CommandTester() {
    this("");
  }

  /** A node that starts with {@code options}, lines of a configuration file. */
  public CommandTester(String options) {
    this(options, new MemoryDisk());
  }

  /** As the other, with files that are there already. */
  public CommandTester(String options, MemoryDisk disk) {
    this(options, disk, 1L << 30);
  }

  CommandTester(String options, MemoryDisk disk, long dataLimitBytes) {
    this(options, disk, dataLimitBytes, BuiltinTypes.ALL);
  }

  CommandTester(String options, MemoryDisk disk, long dataLimitBytes, DataTypes types) {
    this(new ManualEnv(), options, disk, dataLimitBytes, types);
  }

  public CommandTester(
      ManualEnv world, String options, MemoryDisk disk, long dataLimitBytes, DataTypes types) {
    this.world = world;
    world.dataLimitBytes = dataLimitBytes;
    this.disk = disk;
    Env env = world.env(disk);
    Settings settings = new Settings(env.host());
    if (!options.contains("vigil-group ")) {
      // The tests of single commands expect Redis 7.0's replies, unless they choose a version.
      settings.vigilRedisVersion.defaultTo("7");
    }
    config = new ConfigRegistry(settings);
    try {
      new ConfigLoader(config, disk, env.host(), env.log(), false).load(null, null, options);
    } catch (ConfigError wrong) {
      throw new AssertionError(wrong);
    }
    node = new Node(env, config, types);
    client = connect();
    node.start(() -> {});
    world.runTurns();
    if (node.replication().restart.wireName().equals("unchecked")
        && node.sessions().pause().isActive()) {
      // A primary with another server's file first waits for Sentinels.
      world.advanceMs(node.sessions().pause().remainingMs());
    }
  }

  /** Sets {@code notify-keyspace-events}. */
  public void notifyEvents(String classes) {
    configure("notify-keyspace-events", classes);
  }

  /** Sets directives, as CONFIG SET does. */
  public void configure(String... words) {
    String error = config.set(List.of(words), new ConfigRegistry.SetContext(false, true));
    if (error != null) {
      throw new AssertionError(error);
    }
  }

  /** The files of the node. */
  public MemoryDisk disk() {
    return disk;
  }

  public ManualEnv world() {
    return world;
  }

  public Node node() {
    return node;
  }

  /** The client that {@link #run} and {@link #text} use. */
  public TestClient client() {
    return client;
  }

  /** Runs a command on the first client and returns its reply. */
  public Reply run(String... words) {
    return client.call(words);
  }

  /** Runs a command on the first client and returns the bytes of its reply as text. */
  public String text(String... words) {
    return client.raw(words);
  }

  /** Runs the commands of a {@link Template}, which must not fail, and returns the last reply. */
  public String runAll(String template) {
    String reply = "";
    for (String[] command : Template.commands(template)) {
      reply = text(command);
      if (reply.startsWith("-")) {
        throw new AssertionError(command[0] + ": " + reply);
      }
    }
    return reply;
  }

  /** Another client, over loopback. */
  public TestClient connect() {
    return connectFrom("127.0.0.1:" + nextPort++);
  }

  /** A replica that the test plays: it has all that there is, and has read it. */
  public TestClient follower() {
    TestClient replica = connect();
    replica.send("REPLCONF", "capa", "eof", "capa", "psync2");
    replica.send("PSYNC", "?", "-1");
    replica.pump();
    replica.send("REPLCONF", "ACK", "0");
    replica.pump();
    replica.takeText();
    return replica;
  }

  /** Another client, from {@code address}. */
  public TestClient connectFrom(String address) {
    TestClient created = new TestClient(world, address);
    ConnectionEvents events = node.sessions().accept(created);
    if (events == null) {
      created.connect(new Ignored());
      created.closeAfterFlush("refused");
    } else {
      created.connect(events);
    }
    return created;
  }

  private static final class Ignored implements ConnectionEvents {
    @Override
    public void received(byte[] buffer, int offset, int length) {}

    @Override
    public void closed(String reason) {}
  }
}
