package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.NAME;
import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Programs;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.api.RedissonClient;
import redis.clients.jedis.Jedis;

/**
 * Sentinel clients that read from a group's replicas. Each keeps reading the key {@code round}, and
 * adds what it finds to a set with its library's name.
 */
@Tag("extended")
class ReadPortClientIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private GroupProcesses group;
  private int round;

  @BeforeEach
  void startGroup() throws IOException {
    group = new GroupProcesses(folder).withReadPorts(true);
    group.start();
    ask(group.awaitWhole(), "SET", "round", "0");
    for (int port : group.ports) {
      Await.until(
          "a recent copy on " + port,
          Await.PATIENCE,
          () ->
              ask(port, "INFO").utf8().contains("vigil_group_copy_is_recent:1")
                  && ask(port, "INFO").utf8().contains("db0:keys=1"));
    }
  }

  @AfterEach
  void stopGroup() throws IOException {
    group.close();
  }

  @Test
  void javaClientsReadFromReplicasThroughFailovers() throws IOException {
    try (GroupApplication jedis = jedis();
        GroupApplication lettuce = lettuce();
        GroupApplication redisson = redisson()) {
      run(List.of(jedis, lettuce, redisson));
    }
  }

  @Test
  @Tag("slow")
  @Tag("peer")
  void nodeAndPythonClientsReadFromReplicasThroughFailovers() throws IOException {
    try (GroupApplication ioredis = script("node", "group_reader.js", "ioredis");
        GroupApplication nodeRedis = script("node", "group_reader.js", "node-redis");
        GroupApplication redisPy = script("/usr/bin/python3", "group_reader.py", "redis-py")) {
      run(List.of(ioredis, nodeRedis, redisPy));
    }
  }

  @Test
  @Tag("slow")
  void theDoctorStartsFromAReadPortAndFindsTheNodeWithoutOne() throws IOException {
    int lacking = group.otherThan(group.awaitWhole());
    group.process(lacking).close();
    group.withReadPorts(false).start(lacking);
    group.awaitWhole();
    int seed = GroupProcesses.readPort(group.otherThan(lacking));
    Path cli = Programs.root().resolve("bin/vigil-cli");
    assertThat(Tool.run(folder, cli.toString(), "-p", seed, "-a", PASSWORD, "--doctor").output())
        .containsOnlyOnce("It has no vigil-group-read-port")
        .doesNotContain(":" + seed);
  }

  private void run(List<GroupApplication> readers) throws IOException {
    int first = group.awaitWhole();
    awaitReads(readers, first);
    long initial = gets(first); // Redisson starts with scripts that call GET.
    awaitReads(readers, first);
    assertThat(gets(first)).as("reads on the primary").isEqualTo(initial);

    group.process(first).close();
    int second = group.awaitSuccessor(first);
    awaitReads(readers, second);

    group.start(first);
    group.handOver(group.awaitWhole());
    awaitReads(readers, group.awaitSuccessor(second));
    for (GroupApplication reader : readers) {
      assertThat(ask(group.awaitWhole(), "SMEMBERS", reader.library()).elements())
          .extracting(Reply::utf8)
          .isSubsetOf("0", "1", "2", "3", "4");
      System.out.println(reader.library() + " had these errors: " + reader.errors().get());
    }
  }

  /** As under Sentinel, a library may stay with a replica that has been promoted. */
  private void awaitReads(List<GroupApplication> readers, int primary) throws IOException {
    String value = Integer.toString(++round);
    assertThat(ask(primary, "SET", "round", value).utf8()).isEqualTo("OK");
    for (GroupApplication reader : readers) {
      Await.until(
          () -> reader.library() + " reads round " + value + reader.errors().get(),
          Await.PATIENCE,
          () -> Client.text(ask(primary, "SISMEMBER", reader.library(), value)).equals("1"));
    }
    long before = getsOnReplicas();
    Await.until("reads on a replica", Await.PATIENCE, () -> getsOnReplicas() > before);
  }

  private long getsOnReplicas() throws IOException {
    long sum = 0;
    for (int port : group.ports) {
      sum +=
          ProcessHandle.of(group.process(port).pid()).isPresent()
                  && GroupProcesses.primaryOf(port) != port
              ? gets(port)
              : 0;
    }
    return sum;
  }

  private static long gets(int port) throws IOException {
    Matcher calls =
        Pattern.compile("cmdstat_get:calls=(\\d+)")
            .matcher(ask(port, "INFO", "commandstats").utf8());
    return calls.find() ? Long.parseLong(calls.group(1)) : 0;
  }

  /** Jedis leaves the choice of a replica to the application. */
  private GroupApplication jedis() throws IOException {
    Jedis sentinel = new Jedis("127.0.0.1", group.otherThan(group.awaitWhole()));
    Runnable read =
        () -> {
          Map<String, String> found =
              sentinel.sentinelReplicas(NAME).stream()
                  .filter(each -> each.get("flags").equals("slave"))
                  .findFirst()
                  .orElseThrow();
          try (Jedis replica = new Jedis(found.get("ip"), Integer.parseInt(found.get("port")))) {
            replica.auth(PASSWORD);
            replica.sadd("jedis", String.valueOf(replica.get("round")));
          }
        };
    return GroupApplication.inThread("jedis", read, sentinel::close);
  }

  private GroupApplication lettuce() {
    RedisClient client = RedisClient.create();
    var connection =
        MasterReplica.connect(
            client, StringCodec.UTF8, GroupApplication.lettuceUri(group.ports, PASSWORD));
    connection.setReadFrom(ReadFrom.REPLICA);
    var commands = connection.sync();
    return GroupApplication.inThread(
        "lettuce",
        () -> commands.sadd("lettuce", String.valueOf(commands.get("round"))),
        client::shutdown);
  }

  /** Redisson reads from replicas by default. */
  private GroupApplication redisson() {
    RedissonClient client = GroupApplication.redissonClient(group.ports);
    var codec = org.redisson.client.codec.StringCodec.INSTANCE;
    return GroupApplication.inThread(
        "redisson",
        () -> client.getSet("redisson", codec).add("" + client.getBucket("round", codec).get()),
        client::shutdown);
  }

  private GroupApplication script(String interpreter, String file, String library)
      throws IOException {
    return GroupApplication.script(folder, interpreter, file, library, group.ports);
  }
}
