package io.vigil.it.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.Ports;
import io.vigil.it.SentinelProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an application can do to its primary, as ADR 28 states it. */
@Tag("slow")
class ApplicationFailoverIT {
  private static final String ENDLESS = "while true do end";
  private static final String HELLO = "__sentinel__:hello";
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
      // The kill needs a new connection, although the application has used them up.
      app.call("CONFIG", "SET", "maxclients", "1");
      assertThat(app.call("EVAL", ENDLESS, "0")).contains("Script killed");

      // From here on the Sentinel gets BUSY replies instead of none.
      app.call("CONFIG", "SET", "busy-reply-threshold", "100");
      String spin = "redis.register_function('spin', function() " + ENDLESS + " end)";
      app.call("FUNCTION", "LOAD", "#!lua name=lib\n" + spin);
      app.send("FCALL", "spin", "0");
      assertThat(app.call("FCALL", "spin", "0")).contains("Script killed");
      assertThat(Client.text(app.receive())).contains("Script killed");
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

  private static String[] withPasswords(DataNode primary, String password) {
    return new String[] {
      "sentinel monitor group 127.0.0.1 " + primary.port() + " 2",
      "sentinel auth-user group sentinel",
      "sentinel auth-pass group node-secret",
      "user default on nopass +ping +sentinel|master",
      "user peer on >first >second &* +@all",
      "sentinel sentinel-user peer",
      "sentinel sentinel-pass " + password
    };
  }

  @Test
  @Tag("peer")
  void aHelloPublishedOnRedisIntroducesOnlyRealSentinels() throws IOException {
    try (DataNode primary = DataNode.stock(directory);
        ServerSocket impostor = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Client listener = new Client(primary.port())) {
      primary.call("ACL", "SETUSER", "sentinel", "on", ">node-secret", "&*", "+@all");
      try (SentinelProcess one = SentinelProcess.ours(directory, withPasswords(primary, "first"));
          SentinelProcess two = SentinelProcess.ours(directory, withPasswords(primary, "second"))) {
        List.of(one, two).forEach(each -> each.awaitOutput("+sentinel sentinel"));
        String known = one.output().replaceAll("(?s).*\\+sentinel sentinel (\\w+).*", "$1");
        listener.call("SUBSCRIBE", HELLO);
        for (String id : List.of("a".repeat(40), known)) {
          String hello =
              "127.0.0.1,%d,%s,0,group,127.0.0.1,%d,0"
                  .formatted(impostor.getLocalPort(), id, primary.port());
          primary.call("PUBLISH", HELLO, hello);
          String signed = "vigil-signed " + nextNonce(listener, id) + " 00 00 ";
          primary.call("PUBLISH", HELLO, signed + hello.replace(',', '\n'));
        }
        primary.call("PUBLISH", HELLO, "x".repeat(30_000_000));

        try (SentinelProcess stock =
            SentinelProcess.stock(directory, withPasswords(primary, "first"))) {
          for (SentinelProcess each : List.of(one, two)) {
            each.awaitOutput("127.0.0.1 " + stock.port() + " @");
            assertThat(each.ofPrimary("group", "num-other-sentinels")).isEqualTo("2");
            assertThat(each.output()).doesNotContain("+sdown master");
          }
        }
        impostor.setSoTimeout(1);
        assertThatThrownBy(impostor::accept).isInstanceOf(SocketTimeoutException.class);
      }
    }
  }

  private static String nextNonce(Client listener, String id) throws IOException {
    String prefix = "vigil-challenge " + id + " ";
    String message = "";
    while (!message.contains(prefix)) {
      message = Client.text(listener.receive());
    }
    return message.substring(message.indexOf(prefix) + prefix.length()).substring(0, 40);
  }

  @Test
  @Tag("peer")
  void aHelloPublishedOnRedisMovesNoPrimary() throws IOException {
    try (DataNode primary = DataNode.stock(directory);
        DataNode replica = DataNode.ours(directory);
        SentinelProcess sentinel = watch(primary, replica)) {
      String speaker = "127.0.0.1," + Ports.block(1) + "," + "a".repeat(40);
      String hello = speaker + ",9,group,127.0.0.1," + replica.port() + ",9";

      primary.call("PUBLISH", HELLO, hello);
      sentinel.awaitOutput("+sentinel sentinel");
      replica.awaitEqualTo(primary);

      assertThat(sentinel.primaryPort("group")).isEqualTo(primary.port());
      assertThat(sentinel.ofPrimary("group", "config-epoch")).isEqualTo("0");
    }
  }
}
