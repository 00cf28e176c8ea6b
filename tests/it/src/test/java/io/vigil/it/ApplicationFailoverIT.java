package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an application can do to its primary, as docs/security.md states it. */
@Tag("slow")
class ApplicationFailoverIT {
  private static final String ENDLESS = "while true do end";
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir Path directory;

  private SentinelProcess watch(DataNode primary, DataNode replica) throws IOException {
    primary.call("CONFIG", "SET", "repl-diskless-sync-delay", "0");
    replica.follow(primary);
    replica.awaitLink();
    SentinelProcess sentinel =
        SentinelProcess.ours(
            directory,
            "sentinel monitor group 127.0.0.1 " + primary.port() + " 1",
            "sentinel down-after-milliseconds group 5000");
    Await.until(
        "the replica's INFO",
        SOON,
        () -> sentinel.call("SENTINEL", "REPLICAS", "group").contains("ok"));
    return sentinel;
  }

  @Test
  void onlyAScriptThatHasWrittenCausesAFailover() throws IOException {
    try (DataNode primary = DataNode.ours(directory);
        DataNode replica = DataNode.ours(directory);
        SentinelProcess sentinel = watch(primary, replica);
        Client app = new Client(primary.port())) {
      app.timeoutMs(60_000);
      assertThat(app.call("EVAL", ENDLESS, "0")).contains("Script killed");

      // From here on the Sentinel gets BUSY replies instead of none.
      app.call("CONFIG", "SET", "busy-reply-threshold", "100");
      String spin = "redis.register_function('spin', function() " + ENDLESS + " end)";
      app.call("FUNCTION", "LOAD", "#!lua name=lib\n" + spin);
      assertThat(app.call("FCALL", "spin", "0")).contains("Script killed");
      Await.until(
          "a PONG",
          SOON,
          () -> Long.parseLong(sentinel.ofPrimary("group", "last-ok-ping-reply")) < 1000);
      assertThat(sentinel.output()).contains("Killed a script").doesNotContain("+sdown");

      app.send("EVAL", "redis.call('set', 'half', 1) " + ENDLESS, "0");
      sentinel.awaitOutput("+switch-master");
      assertThat(replica.call("EXISTS", "half")).isEqualTo("0");
      primary.kill();
    }
  }

  @Test
  @Tag("peer")
  void aHelloPublishedOnRedisMovesNoPrimary() throws IOException {
    try (DataNode primary = DataNode.stock(directory);
        DataNode replica = DataNode.ours(directory);
        SentinelProcess sentinel = watch(primary, replica)) {
      String speaker = "127.0.0.1," + Ports.block(1) + "," + "a".repeat(40);
      String hello = speaker + ",9,group,127.0.0.1," + replica.port() + ",9";

      primary.call("PUBLISH", "__sentinel__:hello", hello);
      sentinel.awaitOutput("+sentinel sentinel");
      replica.awaitEqualTo(primary);

      assertThat(sentinel.primaryPort("group")).isEqualTo(primary.port());
      assertThat(sentinel.ofPrimary("group", "config-epoch")).isEqualTo("0");
    }
  }
}
