package io.vigil.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.RedisConnection;
import io.vigil.backup.Context;
import io.vigil.backup.ImportMain;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** {@code vigil import} inside the test's JVM, where a fault can strike at an exact step. */
public final class ImportTool {
  public static final int KILLED = 137;

  public final Map<String, String> environment = new HashMap<>();
  private final Map<String, Fault> faults = new ConcurrentHashMap<>();
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final int targetPort;

  public interface Fault {
    void strike() throws IOException;
  }

  /** The tool does nothing more than close its files and sockets. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  public ImportTool(Path spool, int targetPort) {
    this.targetPort = targetPort;
    environment.put("TMPDIR", spool.toString());
  }

  public static String uri(int port) {
    return "redis://127.0.0.1:" + port;
  }

  /** Runs once, when the tool prints a line that starts so. The tool waits for it. */
  public ImportTool at(String step, Fault fault) {
    faults.put(step, fault);
    return this;
  }

  public ImportTool killedAt(String step) {
    return at(
        step,
        () -> {
          throw new Killed();
        });
  }

  /** Cuts over as soon as possible, and returns the output. */
  public String expect(int status, Object... fromAndOptions) {
    List<String> arguments = new ArrayList<>(List.of("--to", uri(targetPort), "--from"));
    Stream.of(fromAndOptions)
        .forEach(
            each ->
                arguments.add(each instanceof DataNode node ? uri(node.port()) : each.toString()));
    lines.clear();
    PrintStream out =
        new PrintStream(OutputStream.nullOutputStream()) {
          @Override
          public void println(String line) {
            printed(line);
          }
        };
    var in = new ByteArrayInputStream("cutover\n".getBytes(UTF_8));
    int code;
    try {
      code =
          ImportMain.run(
              RedisConnection.words(arguments.toArray(String[]::new)),
              new Context(environment, in, out, out, false));
    } catch (Killed e) {
      code = KILLED;
    }
    String output = String.join("\n", lines);
    assertThat(code).as(output).isEqualTo(status);
    assertThat(faults.keySet()).as(output).isEmpty();
    return output;
  }

  private void printed(String line) {
    System.out.println(line);
    lines.add(line);
    for (String step : faults.keySet()) {
      if (line.startsWith(step)) {
        try {
          faults.remove(step).strike();
        } catch (IOException e) {
          throw new AssertionError(e);
        }
      }
    }
  }
}
