package io.vigil.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.PreviousRelease;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.Script;
import io.vigil.it.ServerProcess;
import io.vigil.it.manual.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A group's life under automation, which goes on as soon as a node tells systemd that it is ready.
 * The README's failover example must work at the end.
 */
@Tag("slow")
class RolloutsIT {
  /** Java has no Unix datagram sockets. */
  private static final String SYSTEMD =
      """
      import socket, sys
      notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
      notify.bind(sys.argv[1])
      print("listening", flush=True)
      while True:
          print(notify.recv(4096).decode(), flush=True)
      """;

  private static final Configuration FORMER = new Configuration("noeviction", "former-secret");
  private static final Configuration CHANGED = new Configuration("allkeys-lru", "changed-secret");

  private record Configuration(String policy, String password) {
    String text() {
      return "maxmemory-policy %s\nuser app on >%s ~* +@read\n".formatted(policy, password);
    }
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final Map<Integer, UpgradeLoad> loads = new LinkedHashMap<>();
  private GroupProcesses group;

  @AfterEach
  void stop() throws IOException {
    loads.values().forEach(UpgradeLoad::close);
    group.close();
  }

  @Test
  void aGroupIsCreatedUpgradedReconfiguredAndRolledBack() throws IOException {
    group =
        new GroupProcesses(folder)
            .with(
                "--supervised", "systemd", "--vigil-group-client-timeout", "" + Await.PATIENCE_MS);
    String previous = PreviousRelease.of(PreviousRelease.LATEST).server();
    for (int port : group.ports) {
      start(port, previous, FORMER);
    }
    group.awaitWhole();
    group.ports.forEach(port -> loads.put(port, new UpgradeLoad(port, "")));
    loads.values().forEach(load -> load.awaitProgress("the start"));

    rollOut("the upgrade", FORMER, CHANGED);
    rollOut("the change", CHANGED, FORMER);
    rollOut("the rollback", FORMER, CHANGED);

    int primary = group.awaitWhole();
    loads.get(primary).expectCrash();
    countThroughAKilledPrimary();
    assertThat(group.process(primary).awaitExit()).isNotZero();
    start(primary, Programs.server(), FORMER);
    assertRuns("the failover", FORMER, CHANGED);
    for (UpgradeLoad load : loads.values()) {
      load.awaitProgress("the failover");
      load.verify();
    }
  }

  /** Returns when {@code systemctl start} would. */
  private void start(int port, String program, Configuration configuration) throws IOException {
    Path file = Files.writeString(folder.resolve(port + ".conf"), configuration.text());
    Path socket = folder.resolve("notify");
    Path unit = folder.resolve("unit");
    Files.deleteIfExists(socket);
    Files.writeString(
        unit,
        "#!/bin/sh\nNOTIFY_SOCKET='%s' exec '%s' '%s' \"$@\"\n".formatted(socket, program, file));
    assertThat(unit.toFile().setExecutable(true)).isTrue();
    try (ServerProcess systemd =
        ServerProcess.run(
            folder, List.of(), List.of("python3", "-c", SYSTEMD, socket.toString()))) {
      systemd.awaitOutput("listening");
      group.start(port, unit.toString());
      systemd.awaitOutput("READY=1");
    }
  }

  private void rollOut(String step, Configuration wanted, Configuration other) throws IOException {
    for (int port : group.ports) {
      loads.get(port).expectShutdown();
      group.process(port).signal("TERM");
      assertThat(group.process(port).awaitExit()).as(step).isZero();
      start(port, Programs.server(), wanted);
      loads.values().forEach(load -> load.awaitProgress(step + " of " + port));
    }
    assertRuns(step, wanted, other);
  }

  private void assertRuns(String step, Configuration wanted, Configuration other)
      throws IOException {
    group.awaitWhole();
    for (int port : group.ports) {
      Await.until(
          wanted + " on " + port + " after " + step + " in " + folder,
          Await.PATIENCE,
          () ->
              Resp.field(GroupProcesses.ask(port, "INFO").utf8(), "maxmemory_policy")
                      .equals(wanted.policy)
                  && Resp.text(port, "AUTH", "app", wanted.password).equals("OK")
                  && Resp.text(port, "AUTH", "app", other.password).contains("WRONGPASS"));
    }
  }

  private void countThroughAKilledPrimary() throws IOException {
    List<String> example =
        Page.read("README.md")
            .block("Count through a killed primary", "console")
            .replace("6379", "" + group.ports.get(0))
            .replace("6380", "" + group.ports.get(1))
            .replace("mymaster", GroupProcesses.NAME)
            .lines()
            .toList();
    List<String> commands =
        example.stream()
            .filter(line -> line.startsWith("$ "))
            .map(line -> line.substring(2))
            .toList();
    Files.createSymbolicLink(folder.resolve("bin"), Programs.root().resolve("bin"));
    Script.Result result =
        Script.run(
            folder, Map.of("REDISCLI_AUTH", GroupProcesses.PASSWORD), String.join("\n", commands));
    assertThat(result.output().lines())
        .containsExactlyElementsOf(
            example.stream().filter(line -> !line.startsWith("$ ")).toList());
  }
}
