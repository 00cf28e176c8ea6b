package io.vigil.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StaticCredentialsProvider;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.vigil.it.Await;
import io.vigil.it.DataNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisAccessControlException;

/** Users, as client libraries, replicas and files have them. */
@Tag("extended")
class AccessControlClientIT {
  private static final String[] REPLICA = {"on", ">copy", "+psync", "+replconf", "+ping"};

  @TempDir Path directory;
  private DataNode node;
  private DataNode other;

  @BeforeEach
  void start() throws Exception {
    Path users = Files.createFile(directory.resolve("users.acl"));
    node = DataNode.ours(directory, "--save", "", "--aclfile", users.toString());
    node.call("ACL", "SETUSER", "app", "on", ">secret", "~app:*", "+@all", "-@dangerous");
  }

  @AfterEach
  void stop() {
    node.close();
    if (other != null) {
      other.close();
    }
  }

  private RedisClient jedis(String password) {
    return RedisClient.builder()
        .hostAndPort(new HostAndPort("127.0.0.1", node.port()))
        .clientConfig(
            DefaultJedisClientConfig.builder()
                .timeoutMillis(Await.PATIENCE_MS)
                .user("app")
                .password(password)
                .build())
        .build();
  }

  @Test
  void jedisIsItsUser() {
    try (RedisClient client = jedis("secret")) {
      assertThat(client.set("app:1", "x")).isEqualTo("OK");
      assertThatThrownBy(() -> client.set("other", "x"))
          .isInstanceOf(JedisAccessControlException.class)
          .hasMessageContaining("No permissions to access a key");
      assertThatThrownBy(client::flushAll)
          .isInstanceOf(JedisAccessControlException.class)
          .hasMessageContaining("'flushall' command");
    }
    try (RedisClient client = jedis("wrong")) {
      assertThatThrownBy(() -> client.get("app:1")).hasStackTraceContaining("WRONGPASS");
    }
  }

  private io.lettuce.core.RedisClient lettuce(String password) {
    return io.lettuce.core.RedisClient.create(
        RedisURI.builder()
            .withHost("127.0.0.1")
            .withPort(node.port())
            // With other credentials, Lettuce logs in from a second thread and can miss the reply.
            .withAuthentication(new StaticCredentialsProvider("app", password.toCharArray()))
            .build());
  }

  @Test
  void lettuceIsItsUser() throws Exception {
    try (io.lettuce.core.RedisClient client = lettuce("secret");
        StatefulRedisConnection<String, String> connection = client.connect()) {
      RedisCommands<String, String> commands = connection.sync();
      assertThat(commands.aclWhoami()).isEqualTo("app");
      assertThat(commands.set("app:1", "x")).isEqualTo("OK");
      assertThatThrownBy(() -> commands.get("other"))
          .isInstanceOf(RedisCommandExecutionException.class)
          .hasMessageContaining("NOPERM");
      assertThatThrownBy(() -> commands.auth("app", "wrong")).hasMessageContaining("WRONGPASS");
    }
    try (io.lettuce.core.RedisClient client = lettuce("wrong")) {
      assertThatThrownBy(client::connect).isInstanceOf(RedisConnectionException.class);
    }
    // Lettuce sometimes loses the cause of a failed handshake, with Redis too, so ask the server.
    assertThat(node.call("ACL", "LOG", "1")).contains("auth", "HELLO", "app");
    assertThat(node.call("HELLO", "3", "AUTH", "app", "wrong")).contains("WRONGPASS");
  }

  @Test
  void theFileOutlivesTheServer() throws Exception {
    String before = node.call("ACL", "LIST");
    assertThat(node.call("ACL", "SAVE")).isEqualTo("OK");
    assertThat(Files.readString(directory.resolve("users.acl")))
        .contains("user app on sanitize-payload #")
        .doesNotContain("secret");
    node.kill();
    node = node.startAgain();
    assertThat(node.call("ACL", "LIST")).isEqualTo(before);
  }

  @Test
  @Tag("peer")
  void aStockReplicaFollowsAsAUser() throws Exception {
    grantReplica(node);
    other = DataNode.stock(directory, "--save", "", "--masteruser", "r", "--masterauth", "copy");
    follow(other, node);
  }

  @Test
  @Tag("peer")
  void weFollowAStockPrimaryAsAUser() throws Exception {
    other = DataNode.stock(directory, "--save", "");
    grantReplica(other);
    node.call("CONFIG", "SET", "masteruser", "r", "masterauth", "copy");
    follow(node, other);
  }

  private static void grantReplica(DataNode primary) throws Exception {
    String[] words = new String[REPLICA.length + 3];
    System.arraycopy(new String[] {"ACL", "SETUSER", "r"}, 0, words, 0, 3);
    System.arraycopy(REPLICA, 0, words, 3, REPLICA.length);
    assertThat(primary.call(words)).isEqualTo("OK");
  }

  private static void follow(DataNode replica, DataNode primary) throws Exception {
    replica.follow(primary);
    primary.call("SET", "name", "value");
    replica.awaitEqualTo(primary);
    assertThat(primary.call("CLIENT", "LIST", "TYPE", "replica")).contains("user=r ");
  }
}
