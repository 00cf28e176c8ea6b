package io.vigil.it.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the steps that write or open a fixture; see {@code fixtures/README.md}. Stored fixtures
 * contain such steps, so their meaning must not change.
 */
final class FixtureScript implements AutoCloseable {
  private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|\\S+");

  /** Fixed, because binary files name the nodes by address. */
  static final int FIRST_PORT = 7871;

  private final Path folder;
  private final Map<String, ServerProcess> processes = new TreeMap<>();
  private int port = FIRST_PORT;
  private Client client;
  private String result = "";

  private FixtureScript(Path folder) {
    this.folder = folder;
  }

  /** Kills the processes that are left after the last step. */
  static void run(Path folder, List<String> steps) throws IOException {
    assertThat(IntStream.range(FIRST_PORT, FIRST_PORT + 3))
        .as("free ports")
        .allMatch(Ports::isFree);
    try (FixtureScript script = new FixtureScript(folder)) {
      for (String step : steps) {
        try {
          script.check(step);
        } catch (IOException | AssertionError e) {
          throw new AssertionError(folder.getFileName() + ": " + step + script.outputs(), e);
        }
      }
    }
  }

  static String[] words(String line) {
    return WORD.matcher(line)
        .results()
        .map(each -> each.group(each.group(1) == null ? 0 : 1))
        .toArray(String[]::new);
  }

  private void check(String step) throws IOException {
    if (step.isBlank() || step.startsWith("#")) {
      return;
    }
    String[] exact = step.split(" => ", 2);
    String[] awaited = step.split(" ~ ", 2);
    if (exact.length == 2) {
      assertThat(perform(exact[0])).isEqualTo(exact[1]);
    } else if (awaited.length == 2) {
      Pattern wanted = Pattern.compile(awaited[1]);
      Await.until(
          () -> wanted + " in " + result,
          Await.PATIENCE,
          () -> {
            result = perform(awaited[0]);
            return wanted.matcher(result).find();
          });
    } else {
      assertThat(perform(step)).doesNotStartWith("-");
    }
  }

  private String perform(String step) throws IOException {
    List<String> words = Stream.of(words(step)).map(this::expand).toList();
    if (Character.isUpperCase(step.charAt(0))) {
      return call(words.toArray(String[]::new));
    }
    String name = words.get(1);
    Path path = folder.resolve(name);
    List<String> rest = words.subList(2, words.size());
    switch (words.getFirst()) {
      case "log" -> {
        return processes.get(name).output();
      }
      case "read" -> {
        return Files.readString(path, StandardCharsets.ISO_8859_1);
      }
      case "vigil" -> {
        Tool tool = Tool.run(folder, vigil(name, rest).toArray());
        return (tool.exitCode() == 0 ? "" : "-") + tool.output();
      }
      case "spawn" -> processes.put(name, ServerProcess.run(folder, List.of(), vigil(name, rest)));
      case "write" -> Files.write(withParents(path), rest);
      case "copy" ->
          Files.copy(
              path,
              withParents(folder.resolve(rest.getFirst())),
              StandardCopyOption.REPLACE_EXISTING);
      case "repeat" -> {
        for (int n = 1; n <= Integer.parseInt(name); n++) {
          check(step.split(" ", 3)[2].replace("@N@", Integer.toString(n)));
        }
      }
      case "delete" -> Files.delete(path);
      case "start" -> start(name, rest);
      case "on" -> connectTo(Integer.parseInt(name));
      case "freeze" -> ServerProcess.stop(processes.get(name).pid());
      case "kill" -> processes.get(name).close();
      case "stop" -> {
        processes.get(name).signal("TERM");
        processes.get(name).awaitExit();
      }
      default -> throw new AssertionError("unknown step");
    }
    return "";
  }

  private String expand(String word) {
    return word.replace("\\n", "\n")
        .replace(ReleaseFixtures.DIRECTORY, folder.toString())
        .replace("@FIXTURES@", ReleaseFixtures.ROOT.toString());
  }

  private static List<String> vigil(String command, List<String> arguments) {
    String program = Programs.root().resolve("vigil").toString();
    return Stream.concat(Stream.of(program, command), arguments.stream()).toList();
  }

  private void start(String name, List<String> options) throws IOException {
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(List.of("--bind", "127.0.0.1", "--port", name));
    Path home = Files.createDirectories(folder.resolve(name));
    processes.put(name, ServerProcess.start(home, arguments.toArray(String[]::new)));
    connectTo(Integer.parseInt(name));
  }

  private String call(String[] command) throws IOException {
    if (client == null) {
      client = new Client(port);
    }
    try {
      return client.call(command);
    } catch (IOException e) {
      connectTo(port);
      throw e;
    }
  }

  /** The next command opens the connection. */
  private void connectTo(int next) throws IOException {
    port = next;
    if (client != null) {
      client.close();
      client = null;
    }
  }

  static Path withParents(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    return file;
  }

  private String outputs() throws IOException {
    StringBuilder text = new StringBuilder();
    for (var each : processes.entrySet()) {
      text.append("\n").append(each.getKey()).append(":\n").append(each.getValue().output());
    }
    return text.toString();
  }

  @Override
  public void close() throws IOException {
    for (ServerProcess process : processes.values()) {
      process.close();
    }
    connectTo(port);
  }
}
