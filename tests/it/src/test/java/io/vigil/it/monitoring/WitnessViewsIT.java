package io.vigil.it.monitoring;

import static io.vigil.it.GroupProcesses.NAME;
import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Replies;
import io.vigil.it.Diagnosis;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Programs;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code vigil status}, the doctor and the lookups say of a group with a witness. */
@Tag("extended")
class WitnessViewsIT {
  private static final String LOGIN = "-a " + PASSWORD;

  @TempDir Path folder;

  @Test
  void eachStateIsToldThroughTheWitness() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder)) {
      int witness = group.ports.getLast();
      group.with("--vigil-group-witness", "127.0.0.1:" + witness).start();
      int primary = group.awaitWhole();
      int replica = group.ports.get(primary == group.ports.getFirst() ? 1 : 0);
      assertThat(ask(witness, "SET", "key", "old").utf8()).isEqualTo("OK");
      assertThat(StatusIT.await(0, primary, LOGIN)).containsPattern(witness + " +witness +yes");
      assertThat(Diagnosis.expectWith(PASSWORD, witness)).contains("witness  ");
      assertThat(Replies.fields(ask(witness, "SENTINEL", "MASTER", NAME)).all())
          .containsEntry("num-slaves", "1")
          .containsEntry("num-other-sentinels", "2");
      assertThat(cli(witness, "--verify")).contains("1 identical, 0 different, 0 not compared");
      assertThat(cli(witness, "--rdb", folder.resolve("copy.rdb"))).contains("with success");

      group.process(replica).close();
      assertThat(ask(primary, "SET", "key", "new").utf8()).isEqualTo("OK");
      Diagnosis.expectWith(
          PASSWORD,
          witness,
          "CRITICAL single-copy",
          "CRITICAL no-promotable-replica",
          "CRITICAL no-voter-majority",
          "WARNING unreachable");
      assertThat(StatusIT.await(1, witness, LOGIN))
          .contains("only one copy, on 127.0.0.1:" + primary);

      group.process(primary).signal("KILL");
      group.start(replica);
      Diagnosis.expectWith(
          PASSWORD,
          witness,
          "CRITICAL only-copy-missing",
          "CRITICAL no-primary",
          "WARNING group-waiting",
          "WARNING unreachable");
      assertThat(StatusIT.await(2, replica, LOGIN)).contains(primary + " has the latest writes");

      group.restart(primary);
      assertThat(StatusIT.await(0, witness, LOGIN + " --json")).contains("\"singleCopy\":false");
    }
  }

  private String cli(int port, Object... mode) throws IOException {
    List<Object> command = new ArrayList<>(List.of(Programs.cli(), "-p", port, "-a", PASSWORD));
    command.addAll(List.of(mode));
    return Tool.run(folder, command.toArray()).expect(0);
  }
}
