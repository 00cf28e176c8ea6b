package io.vigil.it;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a group with a password, and its proxies, from the previous release. Every node and a
 * proxy of each release carry a writer and a subscriber throughout.
 */
@Tag("slow")
class RollingUpgradeIT {
  private static final String[] PATIENT = {
    "--vigil-group-client-timeout", Integer.toString(Await.PATIENCE_MS)
  };

  @TempDir Path folder;
  private GroupProcesses group;
  private final List<ServerProcess> proxies = new ArrayList<>();
  private final Map<Integer, UpgradeLoad> loads = new LinkedHashMap<>();

  @AfterEach
  void stop() throws IOException {
    loads.values().forEach(UpgradeLoad::close);
    for (ServerProcess proxy : proxies) {
      proxy.close();
    }
    if (group != null) {
      group.close();
    }
  }

  @Test
  void aGroupAndItsProxies() throws IOException {
    String previous = PreviousRelease.RELEASE_0_3_0.server();
    group = new GroupProcesses(folder).with(PATIENT);
    for (int port : group.ports) {
      group.start(port, previous);
    }
    int last = group.awaitWhole();
    int first = group.otherThan(last);
    int second = group.otherThan(first);
    int oldProxy = Ports.block(2);
    int newProxy = oldProxy + 1;
    proxies.add(group.startProxy(Path.of(previous).resolveSibling("launch"), oldProxy, PATIENT));
    proxies.add(group.startProxy(newProxy, PATIENT));
    for (ServerProcess proxy : proxies) {
      proxy.awaitReady();
    }
    assertThat(ask(last, "ACL", "SETUSER", "app", "on", ">example", "+ping").utf8())
        .isEqualTo("OK");
    String script = ask(last, "SCRIPT", "LOAD", "return 'loaded'").utf8();
    for (int port : List.of(first, second, last, oldProxy, newProxy)) {
      loads.put(port, new UpgradeLoad(port));
    }
    awaitProgress("the start");

    handOver(second);
    handOver(last);
    upgrade(first);
    handOver(first);
    handOver(last);
    upgrade(second);
    crashPrimary(previous);
    handOver(first);
    crashPrimary(Programs.server());
    handOver(last);
    upgrade(last);
    handOver(last);
    crashPrimary(Programs.server());

    loads.get(oldProxy).expectShutdown();
    shutDown(proxies.getFirst());
    proxies.add(group.startProxy(oldProxy, PATIENT).awaitReady());
    awaitProgress("the upgrade of the proxy");

    for (UpgradeLoad load : loads.values()) {
      load.verify();
    }
    for (int port : loads.keySet()) {
      assertThat(ask(port, "EVALSHA", script, "0").utf8()).isEqualTo("loaded");
      assertThat(Resp.text(port, "AUTH", "app", "example")).isEqualTo("OK");
    }
    Path cli = ServerProcess.script("vigil-cli");
    Tool.run(folder, cli, "-p", last, "-a", PASSWORD, "--verify").expect(0);
  }

  private void upgrade(int port) throws IOException {
    loads.get(port).expectShutdown();
    shutDown(group.process(port));
    group.start(port);
    awaitProgress("the upgrade of " + port);
  }

  private static void shutDown(ServerProcess process) throws IOException {
    process.signal("TERM");
    assertThat(process.awaitExit()).as(process.output()).isZero();
  }

  private void handOver(int successor) throws IOException {
    Await.until(
        "a hand-over to " + successor,
        Await.PATIENCE,
        () -> {
          int primary = group.awaitWhole();
          if (primary != successor) {
            ask(primary, "FAILOVER", "TO", "127.0.0.1", Integer.toString(successor));
          }
          return primary == successor;
        });
    awaitProgress("the hand-over to " + successor);
  }

  private void crashPrimary(String program) throws IOException {
    int primary = group.awaitWhole();
    loads.get(primary).expectCrash();
    group.process(primary).close();
    group.awaitSuccessor(primary);
    group.start(primary, program);
    awaitProgress("the crash of " + primary);
  }

  private void awaitProgress(String step) throws IOException {
    group.awaitWhole();
    loads.values().forEach(load -> load.awaitProgress(step));
  }
}
