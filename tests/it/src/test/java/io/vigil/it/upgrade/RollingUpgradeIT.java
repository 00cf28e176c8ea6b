package io.vigil.it.upgrade;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.PreviousRelease;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.ShardProcesses;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades groups and shards with a password, and their proxies, from the latest release. Every
 * node and proxy carries a writer and a subscriber throughout.
 */
@Tag("extended")
class RollingUpgradeIT {
  private static final String[] PATIENT = {
    "--vigil-group-client-timeout", Integer.toString(Await.PATIENCE_MS)
  };

  @TempDir Path folder;
  private final List<GroupProcesses> groups = new ArrayList<>();
  private final List<ServerProcess> proxies = new ArrayList<>();
  private final List<UpgradeLoad> loads = new ArrayList<>();
  private int oldProxy;
  private String script;

  @AfterEach
  void stop() throws IOException {
    loads.forEach(UpgradeLoad::close);
    for (ServerProcess proxy : proxies) {
      proxy.close();
    }
    for (GroupProcesses group : groups) {
      group.close();
    }
  }

  @Test
  void aGroupIsUpgradedNodeByNode() throws IOException {
    GroupProcesses group = startGroup();
    int primary = group.awaitWhole();
    for (int port : group.ports) {
      loads.add(new UpgradeLoad(port, ""));
    }
    awaitProgress("the start");
    int first = group.otherThan(primary);
    upgrade(first);
    assertThat(GroupProcesses.ask(first, "SLOWLOG", "RESET").utf8()).isEqualTo("OK");
    handOver(first);
    upgrade(group.otherThan(first));
    upgrade(primary);
    for (UpgradeLoad load : loads) {
      load.verify();
    }
  }

  @Test
  @Tag("slow")
  void aGroupFailsOverBetweenReleases() throws IOException {
    upgradeGroup();
  }

  @Test
  @Tag("slow")
  void aMemoryGroupFailsOverBetweenReleases() throws IOException {
    upgradeGroup("--vigil-group-durability", "memory");
  }

  @Test
  @Tag("slow")
  void aGroupGetsAWitnessAndRollsBack() throws IOException {
    GroupProcesses group = startGroup();
    startProxiesAndLoad("");
    for (int port : group.ports) {
      upgrade(port);
    }

    int witness = group.ports.getLast();
    stop(witness);
    Files.move(folder.resolve(Integer.toString(witness)), folder.resolve("moved"));
    group.withWitness(witness).start(witness);
    awaitProgress("the witness");
    assertThat(ask(witness, "INFO", "replication").utf8()).contains("vigil_group_is_witness:1");
    crashPrimary(group, Programs.server());
    crashPrimary(group, Programs.server());

    group.withWitness(0);
    restart(witness, Programs.server());
    for (int port : group.ports) {
      restart(port, previous());
    }
    handOver(witness);
    upgradeProxyAndVerify();
  }

  @Test
  @Tag("slow")
  void twoShardsFailOverBetweenReleases() throws IOException {
    String previous = previous();
    try (ShardProcesses shards = new ShardProcesses(folder, PATIENT)) {
      shards.start(2, previous);
      groups.addAll(List.of(shards.shard(0), shards.shard(1)));
      startProxiesAndLoad("{a}", "{b}");
      shards.await(
          "keys on both shards",
          status ->
              status.numbered("shard").stream().filter(each -> each.number("keys") > 0).count()
                  == 2);

      // The two primaries go through every pair of versions.
      for (GroupProcesses group : groups) {
        upgrade(group.ports.getFirst());
        handOver(group.ports.getFirst());
      }
      for (GroupProcesses group : groups) {
        handOver(group.ports.get(1));
      }
      for (GroupProcesses group : groups) {
        crashPrimary(group, previous);
        upgrade(group.ports.get(1));
        upgrade(group.ports.get(2));
      }
      upgradeProxyAndVerify();
      shards.awaitBalanced(2);
    }
  }

  private static String previous() throws IOException {
    return PreviousRelease.of(PreviousRelease.LATEST).server();
  }

  private GroupProcesses startGroup(String... options) throws IOException {
    GroupProcesses group = new GroupProcesses(folder).with(PATIENT).with(options);
    groups.add(group);
    for (int port : group.ports) {
      group.start(port, previous());
    }
    return group;
  }

  private void upgradeGroup(String... options) throws IOException {
    String previous = previous();
    GroupProcesses group = startGroup(options);
    int last = group.awaitWhole();
    int first = group.otherThan(last);
    int second = group.otherThan(first);
    startProxiesAndLoad("");

    handOver(second);
    handOver(last);
    upgrade(first);
    handOver(first);
    handOver(last);
    upgrade(second);
    crashPrimary(group, previous);
    handOver(first);
    crashPrimary(group, Programs.server());
    handOver(last);
    upgrade(last);
    handOver(last);
    crashPrimary(group, Programs.server());
    upgradeProxyAndVerify();
  }

  private void startProxiesAndLoad(String... hashTags) throws IOException {
    GroupProcesses group = groups.getFirst();
    oldProxy = Ports.block(2);
    int newProxy = oldProxy + 1;
    proxies.add(group.startProxy(Path.of(previous()).resolveSibling("launch"), oldProxy, PATIENT));
    proxies.add(group.startProxy(newProxy, PATIENT));
    for (ServerProcess proxy : proxies) {
      proxy.awaitReady();
    }
    int primary = group.awaitWhole();
    assertThat(ask(primary, "ACL", "SETUSER", "app", "on", ">example", "+ping").utf8())
        .isEqualTo("OK");
    script = ask(primary, "SCRIPT", "LOAD", "return 'loaded'").utf8();
    List<Integer> ports = new ArrayList<>(List.of(oldProxy, newProxy));
    groups.forEach(each -> ports.addAll(each.ports));
    for (int port : ports) {
      for (String hashTag : hashTags) {
        loads.add(new UpgradeLoad(port, hashTag));
      }
    }
    awaitProgress("the start");
  }

  private void upgradeProxyAndVerify() throws IOException {
    loadsOn(oldProxy).forEach(UpgradeLoad::expectShutdown);
    shutDown(proxies.getFirst());
    proxies.add(groups.getFirst().startProxy(oldProxy, PATIENT).awaitReady());
    awaitProgress("the upgrade of the proxy");

    for (UpgradeLoad load : loads) {
      load.verify();
      assertThat(ask(load.port, "EVALSHA", script, "0").utf8()).isEqualTo("loaded");
      assertThat(Resp.text(load.port, "AUTH", "app", "example")).isEqualTo("OK");
    }
    Path cli = ServerProcess.script("vigil-cli");
    for (GroupProcesses group : groups) {
      Tool.run(folder, cli, "-p", group.awaitWhole(), "-a", PASSWORD, "--verify").expect(0);
    }
  }

  private List<UpgradeLoad> loadsOn(int port) {
    return loads.stream().filter(load -> load.port == port).toList();
  }

  private GroupProcesses groupOf(int port) {
    return groups.stream().filter(group -> group.ports.contains(port)).findFirst().orElseThrow();
  }

  private void upgrade(int port) throws IOException {
    stop(port);
    groupOf(port).start(port);
    awaitProgress("the upgrade of " + port);
  }

  private void restart(int port, String program) throws IOException {
    stop(port);
    groupOf(port).start(port, program);
    awaitProgress("the restart of " + port);
  }

  private void stop(int port) throws IOException {
    loadsOn(port).forEach(UpgradeLoad::expectShutdown);
    shutDown(groupOf(port).process(port));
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
          int primary = groupOf(successor).awaitWhole();
          if (primary != successor) {
            ask(primary, "FAILOVER", "TO", "127.0.0.1", Integer.toString(successor));
          }
          return primary == successor;
        });
    awaitProgress("the hand-over to " + successor);
  }

  private void crashPrimary(GroupProcesses group, String program) throws IOException {
    int primary = group.awaitWhole();
    loadsOn(primary).forEach(UpgradeLoad::expectCrash);
    group.process(primary).close();
    group.awaitSuccessor(primary);
    group.start(primary, program);
    awaitProgress("the crash of " + primary);
  }

  private void awaitProgress(String step) throws IOException {
    for (GroupProcesses group : groups) {
      group.awaitWhole();
    }
    loads.forEach(load -> load.awaitProgress(step));
  }
}
