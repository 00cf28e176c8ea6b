package io.vigil.it.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.TestGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Configuration files that are writable in a directory that is not. */
@Tag("extended")
class InPlaceSaveIT {
  @TempDir Path folder;
  @TempDir Path logs;
  private final int port = Ports.block(2);
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void killAll() throws IOException {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    chmod(folder, "rwx------");
  }

  private static void chmod(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  private Process launch(String... arguments) throws IOException {
    chmod(folder, "r-x------");
    List<String> command = new ArrayList<>();
    if (Files.isWritable(folder)) { // root ignores permissions unless it drops this capability
      command.addAll(
          List.of("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"));
    }
    command.addAll(List.of(arguments));
    processes.add(
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(logs.resolve("log" + processes.size()).toFile())
            .start());
    return processes.getLast();
  }

  private void restart(String program) throws IOException {
    killAll();
    launch(program, "conf");
    await("PING", "PONG");
  }

  private Path configure(String lines) throws IOException {
    return Files.writeString(folder.resolve("conf"), "bind 127.0.0.1\nport " + port + "\n" + lines);
  }

  private String call(String command) throws IOException {
    try (Client client = new Client(port)) {
      return client.call(command.split(" "));
    }
  }

  private void await(String command, String text) {
    Await.until(command + " says " + text, TestGroup.PATIENCE, () -> call(command).contains(text));
  }

  @Test
  void aServerSavesItsConfigurationUsersAndClusterState() throws Exception {
    configure("save \"\"\naclfile users.acl\ncluster-enabled yes\n");
    Files.createFile(folder.resolve("users.acl"));
    Files.createFile(folder.resolve("nodes.conf"));
    restart(Programs.server());
    for (String command :
        List.of(
            "CONFIG SET timeout 77",
            "CONFIG REWRITE",
            "ACL SETUSER app",
            "ACL SAVE",
            "CLUSTER ADDSLOTS 5")) {
      assertThat(call(command)).as(command).isEqualTo("OK");
    }
    Process rival = launch(Programs.server(), "conf", "--port", "" + (port + 1));
    assertThat(rival.waitFor(Await.PATIENCE)).isTrue();
    assertThat(logs.resolve("log1")).content().contains("locked by another process");

    killAll();
    for (String name : List.of("conf", "users.acl", "nodes.conf")) {
      Path file = folder.resolve(name);
      Files.writeString(file, Files.readString(file) + "\n#vigil-save-in-progress\n\0\0torn");
    }
    restart(Programs.server());
    assertThat(call("CONFIG GET timeout")).isEqualTo("[timeout, 77]");
    assertThat(call("ACL USERS")).contains("app");
    assertThat(call("CLUSTER SLOTS")).startsWith("[[5, 5, ");
  }

  @Test
  @Tag("peer")
  void aSentinelSavesOrSaysThatItCannot() throws IOException {
    Path file = configure("sentinel monitor g 127.0.0.1 " + (port + 1) + " 1\n");
    restart(Programs.sentinel());
    assertThat(call("SENTINEL FLUSHCONFIG")).isEqualTo("OK");
    String id = call("SENTINEL MYID");
    chmod(file, "r--------");
    await("SENTINEL CKQUORUM g", "cannot vote: Permission denied");
    chmod(file, "rw-------");
    await("SENTINEL CKQUORUM g", "1 usable");

    assertThat(file).content().contains("#vigil-state");
    restart("redis-sentinel");
    assertThat(call("SENTINEL MYID")).isEqualTo(id);
  }
}
