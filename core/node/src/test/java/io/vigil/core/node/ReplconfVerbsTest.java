package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.spec.ReplconfVerbs.Right;
import io.vigil.core.spec.ReplconfVerbs.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ReplconfVerbsTest {
  private static final Map<Right, String> RIGHTS =
      Map.of(
          Right.NONE, "nothing",
          Right.REPLICA, "psync",
          Right.SENTINEL, "replicaof",
          Right.ADMIN, "acl setuser, acl deluser, config set");

  private final CommandTester tester = new CommandTester();
  private final List<Verb> verbs = tester.node().services().table().verbs.all();

  @Test
  void theCodeMapListsEveryVerbWithItsRight() throws IOException {
    Map<String, String> listed = new HashMap<>();
    Files.readAllLines(Path.of("../../docs/internals/code-map.md")).stream()
        .dropWhile(line -> !line.startsWith("| REPLCONF verb"))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .map(line -> line.replace("`", "").split("\\s*\\|\\s*"))
        .forEach(
            cells -> List.of(cells[1].split(", ")).forEach(verb -> listed.put(verb, cells[2])));
    assertThat(listed)
        .isEqualTo(
            verbs.stream().collect(Collectors.toMap(Verb::name, v -> RIGHTS.get(v.right()))));
  }

  @Test
  void aVerbNeedsItsRightAndCannotHideBehindAnOption() {
    tester.run("ACL", "SETUSER", "weak", "on", "nopass", "+replconf");
    TestClient weak = tester.connect();
    weak.call("AUTH", "weak", "any");
    for (Verb verb : verbs) {
      if (verb.right() != Right.NONE) {
        assertThat(weak.raw("REPLCONF", verb.name(), "1")).startsWith("-NOPERM");
        assertThat(weak.raw("REPLCONF", "capa", "eof", verb.name(), "1"))
            .isEqualTo("-ERR Unrecognized REPLCONF option: " + verb.name() + "\r\n");
      }
    }
    assertThat(weak.raw("REPLCONF", "capa", "eof", "listening-port", "1")).isEqualTo("+OK\r\n");
  }

  @Test
  void aVerbThatIsUnlistedOrOfAnotherModeIsRefused() {
    for (String verb : List.of("bogus", "HISTORY", "SHARED", "SHARED-CHECK")) {
      assertThat(tester.text("REPLCONF", verb, "1"))
          .isEqualTo("-ERR Unrecognized REPLCONF option: " + verb + "\r\n");
    }
  }
}
