package io.vigil.it.upgrade;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.shared.SharedState;
import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.PreviousRelease;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The logins between a group's processes, during and after an upgrade from 0.3.0. */
@Tag("slow")
class GroupLoginIT {
  private static final String FIRST_PASSWORD = "first-password";

  @TempDir Path folder;
  private GroupProcesses group;

  @AfterEach
  void stop() throws IOException {
    group.close();
  }

  private void startPreviousRelease() throws IOException {
    for (int port : group.ports) {
      group.start(port, PreviousRelease.of("0.3.0").server());
    }
  }

  private void upgrade(int port) throws IOException {
    group.process(port).close();
    group.start(port);
    group.awaitWhole();
  }

  @Test
  void nodesThatHaveOnlyTheirOldKeysUpgradeAndThenSendNoSecret() throws IOException {
    group = new GroupProcesses(folder).with("--requirepass", FIRST_PASSWORD);
    startPreviousRelease();
    int first = group.ports.getFirst();
    Await.until(
        "three voters",
        Await.PATIENCE,
        () -> {
          String quorum =
              Resp.askWith(FIRST_PASSWORD, first, "SENTINEL", "CKQUORUM", GroupProcesses.NAME)
                  .utf8();
          String info =
              Resp.askWith(FIRST_PASSWORD, GroupProcesses.primaryOf(first), "INFO").utf8();
          return quorum.matches("OK 3 .* reached") && info.contains("vigil_voters_online:3");
        });
    Resp.askWith(FIRST_PASSWORD, first, "CONFIG", "SET", "requirepass", PASSWORD);
    group.awaitWhole();
    String key =
        SharedState.nodeKeyIn(Files.readString(folder.resolve(first + "/dump.rdb.shared")));
    assertThat(Resp.text(first, "AUTH", "vigil node", key)).isEqualTo("OK");

    for (int port : group.ports) {
      upgrade(port);
    }
    for (int port : group.ports) {
      Await.until(
          "the end of the old key on " + port,
          Await.PATIENCE,
          () -> Resp.text(port, "AUTH", "vigil node", key).equals("UNKNOWN"));
    }
    for (int port : group.ports) {
      upgrade(port);
    }

    group.process(first).close();
    assertThat(overhear(first)).contains("hello").doesNotContain(FIRST_PASSWORD, PASSWORD);
  }

  /** Answers the next connections to a port as 0.3.0 would, and returns what they send. */
  private static String overhear(int port) throws IOException {
    StringBuilder heard = new StringBuilder();
    try (ServerSocket listener = new ServerSocket(port, 16, InetAddress.getLoopbackAddress())) {
      listener.setSoTimeout(Await.PATIENCE_MS);
      for (int i = 0; i < 6; i++) {
        try (Socket caller = listener.accept()) {
          caller.setSoTimeout(Await.PATIENCE_MS);
          byte[] buffer = new byte[4096];
          int length = Math.max(0, caller.getInputStream().read(buffer));
          caller.getOutputStream().write("+UNKNOWN\r\n".getBytes(StandardCharsets.ISO_8859_1));
          heard.append(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
          length = Math.max(0, caller.getInputStream().read(buffer));
          heard.append(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
        }
      }
    }
    return heard.toString();
  }

  @Test
  void anEmptyNodeJoinsAGroupOfThePreviousRelease() throws IOException {
    group = new GroupProcesses(folder);
    startPreviousRelease();
    int replaced = group.otherThan(group.awaitWhole());
    group.process(replaced).close();
    try (Stream<Path> files = Files.walk(folder.resolve(Integer.toString(replaced)))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }

    group.start(replaced);
    group.awaitWhole();

    assertThat(ask(replaced, "SET", "key", "value").utf8()).isEqualTo("OK");
  }

  @Test
  void theDoctorNamesTheNodeWhoseFileHasAddedAUser() throws IOException {
    group = new GroupProcesses(folder);
    group.start();
    int primary = group.awaitWhole();
    int edited = group.otherThan(primary);
    group.with("--user", "app", "on");
    upgrade(edited);
    Await.until(
        "the edit", Await.PATIENCE, () -> ask(primary, "INFO").utf8().contains("vigil_file_edit0"));

    Path cli = ServerProcess.script("vigil-cli");
    assertThat(Tool.run(folder, cli, "-p", primary, "-a", PASSWORD, "--doctor").output())
        .contains("file-edit", "node 127.0.0.1:" + edited + " changed 1 user");
  }
}
