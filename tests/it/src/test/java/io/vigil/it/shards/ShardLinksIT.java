package io.vigil.it.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import io.vigil.it.Await;
import io.vigil.it.Certificates;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who can connect to two shards, of one node each. The keys a and b are on different ones. */
@Tag("slow")
class ShardLinksIT {
  @TempDir Path folder;

  @Test
  @Tag("peer")
  void everyPortAndLinkUsesTls() throws IOException {
    Certificates.selfSigned(folder, "node", "127.0.0.1");
    String[] files = {
      "--tls-cert-file", file("node.crt"),
      "--tls-key-file", file("node.key"),
      "--tls-ca-cert-file", file("node.crt")
    };
    int proxyPort = Ports.block(1);
    try (GroupProcesses first = new GroupProcesses(folder, 1);
        GroupProcesses second = new GroupProcesses(folder, 1)) {
      for (GroupProcesses group : List.of(first, second)) {
        group.with("--port", "0", "--tls-port", "" + portOf(group)).with(files);
        join(group, first);
      }
      awaitTwoShards(() -> cli(portOf(first), "SHARDS STATUS"));

      assertThat(cli(portOf(second), "MSET a 1 b 2")).isEqualTo("OK");
      assertThat(cli(portOf(first), "MGET a b")).isEqualTo("1\n2");
      int clusterPort = GroupProcesses.clusterPort(portOf(first));
      assertThat(cli(clusterPort, "GET a"))
          .endsWith("127.0.0.1:" + GroupProcesses.clusterPort(portOf(second)));
      assertThat(cli(clusterPort, "-c GET a")).isEqualTo("1");
      assertThat(Tool.run(folder, "redis-cli", "-p", clusterPort, "PING").exitCode()).isNotZero();
      try (ServerProcess proxy = second.startProxy(proxyPort, files)) {
        proxy.awaitReady();
        assertThat(GroupProcesses.ask(proxyPort, "EXISTS", "a", "b").utf8()).isEqualTo("2");
      }
    }
  }

  private interface Status {
    String get() throws IOException;
  }

  private static void awaitTwoShards(Status status) {
    Await.until(
        "two shards",
        Await.PATIENCE,
        () -> {
          InfoFields fields = InfoFields.parse(status.get());
          return fields.is("state", "balanced") && fields.is("shards", "2");
        });
  }

  private static void join(GroupProcesses group, GroupProcesses first) throws IOException {
    group.with("--vigil-shards-split-mset", "yes");
    group.with("--vigil-shards", "127.0.0.1:" + portOf(first)).start(portOf(group));
  }

  private static int portOf(GroupProcesses group) {
    return group.ports.getFirst();
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  private String cli(int port, String words) throws IOException {
    String options = "redis-cli --tls --cacert node.crt --cert node.crt --key node.key";
    List<Object> command = new ArrayList<>(List.of(options.split(" ")));
    command.addAll(List.of("--no-auth-warning", "-a", GroupProcesses.PASSWORD, "-p", port));
    command.addAll(List.of(words.split(" ")));
    return Tool.run(folder, command.toArray()).output().strip();
  }
}
