package io.vigil.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.Peer;
import io.vigil.it.ServerProcess;
import io.vigil.sim.UserRollouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** After random rollouts, a simulated group allows what a real Redis with the same files does. */
@Tag("slow")
@Tag("peer")
class UserRolloutsIT {
  @TempDir Path folder;

  static LongStream seeds() {
    return LongStream.rangeClosed(5, 12);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void usersEndUpAsOnRedis(long seed) {
    assertThat(new UserRollouts(seed, this::allowedByRedis).run()).isNull();
  }

  private Set<String> allowedByRedis(UserRollouts.Version version) {
    try {
      int port = ServerProcess.freePort();
      // Unlike Redis, Vigil keeps requirepass if the ACL file has no line for the default user.
      boolean keepsPassword =
          !version.requirepass().isEmpty() && !version.users().containsKey("default");
      String line = "user default on >" + version.requirepass() + " ~* &* +@all\n";
      Files.writeString(folder.resolve("users.acl"), version.acl() + (keepsPassword ? line : ""));
      Files.writeString(
          folder.resolve("redis.conf"),
          "bind 127.0.0.1\nsave \"\"\nport " + port + "\n" + version.config());
      try (ServerProcess redis =
          ServerProcess.run(folder, List.of(), List.of(Peer.REDIS_8.server(), "redis.conf"))) {
        redis.awaitOutput("Ready to accept");
        try (RedisConnection client =
            RedisConnection.open(new Address.Tcp("127.0.0.1", port), Await.PATIENCE_MS)) {
          return UserRollouts.allowedBy(words -> errorOrOk(client, words));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String errorOrOk(RedisConnection client, String[] words) {
    try {
      return client.call(words) instanceof Reply.Failure error ? error.text() : "OK";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
