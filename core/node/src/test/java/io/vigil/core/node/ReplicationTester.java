package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.PlayedPrimary;
import io.vigil.core.role.ReplicationInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One node whose primary, replicas and Sentinels the test plays. Commands are written as in
 * redis-cli, and replies come back with a space for each line end.
 */
public final class ReplicationTester {
  public static final String GROUP = "1".repeat(40);
  public static final String OTHER_GROUP = "2".repeat(40);
  public static final String ID = "a".repeat(40);
  public static final String OTHER_ID = "b".repeat(40);

  public final ManualEnv world;
  public final StrictDisk disk;
  public final Node node;

  /** What the node sent between PING and PSYNC in its last handshake as a replica. */
  public String introduction;

  /** The reply that it gets to INFO in a handshake. */
  public String infoReply = "-NOPERM\r\n";

  private final int run;
  private int nextPort = 50_000;

  public ReplicationTester(String... config) {
    this(new StrictDisk(), 0, config);
  }

  private ReplicationTester(StrictDisk disk, int run, String... config) {
    this.disk = disk;
    this.run = run;
    world = new ManualEnv(run);
    ConfigRegistry registry = new ConfigRegistry(new Settings(world));
    String usual =
        "save \"\"\ndatabases 2\nrepl-diskless-sync-delay 0\nhz 1\nrepl-ping-replica-period 3600\n";
    try {
      new ConfigLoader(registry, disk, world, world, false)
          .load(null, null, usual + String.join("\n", config));
    } catch (ConfigError wrong) {
      throw new AssertionError(wrong);
    }
    node = new Node(world.env(disk), registry);
    node.start(() -> {});
    world.runTurns();
  }

  /** Another process with the same files, as after a kill. */
  public ReplicationTester restart(String... config) {
    return new ReplicationTester(disk, run + 1, config);
  }

  public static Position position(long epoch, String id, long offset, char... flags) {
    return new Position(GROUP, epoch, id, offset, 0, new String(flags));
  }

  public static String resp(String... commands) {
    return Stream.of(commands)
        .map(each -> TestClient.encode(each.split(" ")))
        .collect(Collectors.joining());
  }

  public static String say(TestClient client, String... commands) {
    client.sendRaw(resp(commands));
    return read(client);
  }

  public static String read(TestClient client) {
    client.pump();
    return client.takeText().replace("\r\n", " ").strip();
  }

  /** Runs commands on a connection of their own. */
  public String call(String... commands) {
    TestClient client = client();
    String replies = say(client, commands);
    client.hangUp();
    return replies;
  }

  public void configure(String arguments) {
    assertThat(call("CONFIG SET " + arguments)).isEqualTo("+OK");
  }

  /** A client that has sent these commands, and has read no reply yet. */
  public TestClient client(String... commands) {
    TestClient client = clientAt("127.0.0.1:" + nextPort++);
    if (commands.length > 0) {
      client.sendRaw(resp(commands));
    }
    return client;
  }

  public TestClient clientAt(String address) {
    TestClient client = new TestClient(world, address);
    client.connect(node.sessions().accept(client));
    return client;
  }

  /** Starts a script, which has the node to itself until its client sends {@code continue}. */
  public TestClient script() {
    TestClient client = client("SCRIPT DEBUG SYNC", "EVAL return(1) 0");
    assertThat(read(client)).contains("Stopped at 1");
    return client;
  }

  /** A field of INFO replication, or null. */
  public String info(String field) {
    List<String> values = new ArrayList<>();
    new ReplicationInfo(node.replication())
        .write((name, value) -> values.addAll(name.equals(field) ? List.of(value) : List.of()));
    return values.isEmpty() ? null : values.getFirst();
  }

  public long offset() {
    return node.stream().offset();
  }

  public String id() {
    return node.stream().id();
  }

  public void pass(long ms) {
    world.advanceMs(ms);
  }

  /** How many log lines contain the text. */
  public long logged(String text) {
    return world.logged().stream().filter(line -> line.contains(text)).count();
  }

  /** The names of the matching files. */
  public List<String> files(String regex) {
    return disk.files().keySet().stream().filter(name -> name.matches(regex)).toList();
  }

  /** Asserts that a client hears nothing for exactly that long, and returns what it hears then. */
  public String replyAfter(long ms, TestClient client) {
    pass(ms - 1);
    assertThat(read(client)).isEmpty();
    assertThat(client.isClosed()).isFalse();
    pass(1);
    return read(client) + (client.isClosed() ? "closed" : "");
  }

  /** A Sentinel's command connection. Its subscription makes the node count as watched. */
  public TestClient sentinel() {
    client("REPLCONF GROUP " + GROUP, "SUBSCRIBE __sentinel__:hello");
    TestClient sentinel = client();
    assertThat(say(sentinel, "REPLCONF GROUP " + GROUP)).isEqualTo("+OK");
    return sentinel;
  }

  /** A replica that has introduced itself, with further options of REPLCONF. */
  public TestClient greet(int port, String... options) {
    TestClient replica = client();
    String greeting =
        "REPLCONF listening-port " + port + " capa eof capa psync2 " + String.join(" ", options);
    assertThat(say(replica, greeting)).isEqualTo("+OK");
    return replica;
  }

  /** A replica that has acknowledged its full sync. */
  public TestClient replica(int port, String... options) {
    TestClient replica = greet(port, options);
    assertThat(say(replica, "PSYNC ? -1")).contains("+FULLRESYNC");
    acknowledge(replica);
    return replica;
  }

  /** A Vigil replica that asks to continue from its position. */
  public TestClient psync(int port, Position own) {
    TestClient replica = greet(port, "capa vigil-position=" + own.encode());
    return replica.send("PSYNC", own.replicationId(), Long.toString(own.offset() + 1));
  }

  public void acknowledge(TestClient replica) {
    say(replica, "REPLCONF ACK " + offset());
  }

  /** The primary's end of the node's latest connection. */
  public TestClient link() {
    return world.outgoing().getLast();
  }

  public int dials() {
    return world.outgoing().size();
  }

  /** Accepts the latest connection, and returns the PSYNC that the node then sends. */
  public String handshake() {
    TestClient link = link();
    link.accept();
    assertThat(link.takeText()).isEqualTo(resp("PING"));
    link.sendRaw("+PONG\r\n");
    introduction = arguments(link);
    link.sendRaw(
        "+OK\r\n".repeat(introduction.split("REPLCONF", -1).length - 2)
            + (introduction.contains(" INFO ") ? infoReply : "")
            + "+OK\r\n");
    return arguments(link);
  }

  /** The arguments of the commands that the node has sent on a connection. */
  public static String arguments(TestClient link) {
    return read(link).replaceAll("[*$]\\d+ ", "");
  }

  /** The position in the {@link #introduction}. */
  public Position claim() {
    return Position.parse(introduction.replaceFirst(".*vigil-position=(\\S+).*", "$1"));
  }

  /** The primary sends a line of the handshake. */
  public void answer(String line) {
    link().sendRaw(line + "\r\n");
  }

  public void offer(Position start, String previousId) {
    answer("+POSITION " + start.encode() + " " + previousId);
  }

  public void fullSync(String id, long offset, String rdb) {
    link().sendRaw("+FULLRESYNC " + id + " " + offset + "\r\n$" + rdb.length() + "\r\n" + rdb);
  }

  /** A replica in epoch 1 of {@link #GROUP}, at offset 100 of {@link #ID}, where k is "old". */
  public static ReplicationTester syncedReplica(String... config) {
    var tester = new ReplicationTester("replicaof 10.0.0.1 7000", String.join("\n", config));
    tester.handshake();
    tester.offer(position(1, ID, 0, Position.ESTABLISHED, Position.SYNCED), "0".repeat(40));
    tester.fullSync(ID, 100, PlayedPrimary.snapshot("k", "old"));
    assertThat(arguments(tester.link())).startsWith("REPLCONF ACK 100");
    return tester;
  }
}
