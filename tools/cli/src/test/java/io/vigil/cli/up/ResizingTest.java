package io.vigil.cli.up;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder of three shards at the ports 7000, 7003 and 7006, with scripted nodes. */
class ResizingTest implements Resizing.Processes {
  private static final String EMPTY =
      "loading:0\r\nvigil_shard_slots:0\r\nvigil_shard_is_empty:1\r\n";

  @TempDir Path directory;

  /** The state of each shard in the map, by its first port. */
  private final Map<Integer, String> map =
      new TreeMap<>(Map.of(7000, "serving", 7003, "serving", 7006, "serving"));

  private final Map<Integer, String> infos = new HashMap<>();
  private final List<String> actions = new ArrayList<>();
  private final List<String> output = new ArrayList<>();
  private Runnable onStop = () -> {};
  private String refusal;
  private GroupFolder folder;
  private Resizing resizing;

  @BeforeEach
  void create() throws IOException {
    up("--shards 3");
    for (Member node : folder.layout().nodes()) {
      Files.writeString(data(node.port()), "keys");
    }
  }

  @AfterEach
  void close() throws IOException {
    folder.close();
  }

  private void up(String options) throws IOException {
    if (folder != null) {
      folder.close();
    }
    String all = "--group --port 7000 --server-command s --sentinel-command t " + options;
    List<String> words = new ArrayList<>(List.of(all.trim().split(" ")));
    words.addAll(List.of("--dir", directory.toString()));
    folder = GroupFolder.open(UpOptions.parse(words.toArray(String[]::new)));
    folder.prepare();
    resizing = new Resizing(folder, this::call, this, output::add);
  }

  private Path data(int port) {
    return directory.resolve("node-" + port).resolve("dump.rdb");
  }

  private Reply call(Member node, String... words) {
    StringBuilder text = new StringBuilder();
    if (words[0].equals("INFO")) {
      text.append((node.port() - 7000) % 3 == 0 ? "role:master\r\n" : "role:slave\r\n");
      text.append(infos.getOrDefault(node.port(), EMPTY));
    } else if (words[1].equals("STATUS")) {
      text.append(map.containsValue("leaving") ? "state:moving" : "state:balanced");
      text.append("\r\nshards:").append(map.size()).append("\r\n");
      int index = 0;
      for (int port : map.keySet()) {
        text.append(
            "shard%d:nodes=127.0.0.1:%d,state=%s\r\n".formatted(index++, port, map.get(port)));
      }
    } else if (refusal != null) {
      return new Reply.Failure(refusal);
    } else {
      int port = Integer.parseInt(words[2].replace("127.0.0.1:", ""));
      actions.add(words[1] + " " + port);
      map.put(port, words[1].equals("REMOVE") ? "leaving" : "serving");
      return new Reply.Simple("OK");
    }
    return new Reply.Bulk(text.toString().getBytes(UTF_8));
  }

  @Override
  public void start(List<Member> group) {
    actions.add("start " + group.getFirst().port());
  }

  @Override
  public void stop(List<Member> group) {
    actions.add("stop " + group.getFirst().port());
    onStop.run();
  }

  private void steps() throws IOException, InterruptedException {
    for (int i = 0; i < 4 && folder.isResizing(); i++) {
      resizing.step();
    }
  }

  @Test
  void anInterruptedDrainGoesOnWithoutTheOption() throws Exception {
    up("--shards 1");
    steps();
    map.remove(7003);
    up("");
    steps();
    assertThat(actions).containsExactly("REMOVE 7003", "REMOVE 7006");
    assertThat(data(7006)).exists();

    map.remove(7006);
    steps();

    assertThat(actions).endsWith("stop 7006", "stop 7003");
    assertThat(directory).isDirectoryNotContaining("glob:**/node-700[3-8]");
    assertThat(data(7002)).exists();
    up("");
    assertThat(folder.isResizing()).isFalse();
    assertThat(folder.layout().nodes()).hasSize(3);
  }

  @Test
  void theOldNumberCancelsADrainAndReplacesAShardThatHasLeft() throws Exception {
    up("--shards 1");
    steps();
    map.remove(7003);
    infos.put(7003, EMPTY + "vigil_shard_waiting_for:nothing: this shard has been removed\r\n");
    onStop = infos::clear;
    actions.clear();

    up("--shards 3");
    steps();

    assertThat(actions).containsExactly("stop 7003", "start 7003", "KEEP 7006");
    assertThat(data(7004)).doesNotExist();
    assertThat(data(7004).resolveSibling("vigil.conf")).exists();
    assertThat(folder.isResizing()).isTrue();
    map.put(7003, "serving");
    steps();
    assertThat(output).endsWith("3 shards are balanced");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "loading:0\r\nvigil_shard_slots:0\r\nvigil_shard_is_empty:0",
        "loading:1\r\nvigil_shard_slots:0\r\nvigil_shard_is_empty:1",
        "loading:0\r\nvigil_shard_slots:1\r\nvigil_shard_is_empty:1",
        ""
      })
  void aGroupOutsideTheMapStaysUnlessEveryNodeIsKnownToBeEmpty(String info) throws Exception {
    map.remove(7006);
    infos.put(7008, info);

    up("--shards 2");
    steps();

    assertThat(actions).isEmpty();
    assertThat(data(7006)).exists();
    assertThat(output).singleElement().asString().contains("nodes 7006 to 7008 are no shard");
  }

  @Test
  void aFirstGroupWithoutAMapProvesNothing() throws Exception {
    map.clear();
    up("--shards 1");
    steps();
    assertThat(actions).isEmpty();
  }

  @Test
  void aGroupThatJoinsWhileItIsStoppedIsDrainedFirst() throws Exception {
    map.remove(7006);
    onStop = () -> map.put(7006, "joining");

    up("--shards 2");
    steps();

    assertThat(actions).containsExactly("stop 7006", "start 7006", "REMOVE 7006");
    assertThat(data(7006)).exists();
  }

  @Test
  void aRefusedDrainIsReportedOnceAndTriedAgain() throws Exception {
    refusal = "ERR no room";
    up("--shards 2");
    steps();
    assertThat(output).singleElement().asString().endsWith("ERR no room");

    refusal = null;
    steps();
    assertThat(actions).containsExactly("REMOVE 7006");
  }

  @Test
  void aDrainThatAnOperatorCancelsStaysCancelled() throws Exception {
    up("--shards 2");
    steps();
    map.put(7006, "serving");
    steps();
    up("");

    assertThat(folder.isResizing()).isFalse();
    assertThat(folder.layout().nodes()).hasSize(9);
    assertThat(actions).containsExactly("REMOVE 7006");
  }
}
