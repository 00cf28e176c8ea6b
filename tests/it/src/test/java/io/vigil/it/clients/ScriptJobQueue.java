package io.vigil.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Programs;
import io.vigil.it.TestGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A producer process and a worker process of a script in {@code tests/it/src/test/clients}. */
final class ScriptJobQueue implements JobQueue {
  private final Path folder;
  private final String script;
  private final Process worker;
  private final Process producer;
  private boolean producing = true;

  ScriptJobQueue(Path parent, TestGroup group, String interpreter, String script)
      throws IOException {
    this.folder = Files.createDirectory(parent.resolve(script));
    this.script = script;
    worker = start(group, interpreter, "worker");
    producer = start(group, interpreter, "producer");
  }

  private Process start(TestGroup group, String interpreter, String role) throws IOException {
    Path file = Programs.root().resolve("tests/it/src/test/clients").resolve(script);
    ProcessBuilder builder = new ProcessBuilder(interpreter, file.toString(), role, TestGroup.NAME);
    group.sentinelPorts().forEach(port -> builder.command().add(port.toString()));
    return builder
        .redirectOutput(folder.resolve(role + ".out").toFile())
        .redirectError(folder.resolve(role + ".err").toFile())
        .start();
  }

  private Set<String> jobs(String role, String event) throws IOException {
    return Pattern.compile(event + " (\\d+)\n")
        .matcher(Files.readString(folder.resolve(role + ".out")))
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toSet());
  }

  private String errors(String role) throws IOException {
    return script + " " + role + ":\n" + Files.readString(folder.resolve(role + ".err"));
  }

  @Override
  public Set<String> acknowledged() throws IOException {
    return jobs("producer", "acknowledged");
  }

  @Override
  public Set<String> done() throws IOException {
    return jobs("worker", "done");
  }

  @Override
  public void assertAlive() throws IOException {
    assertThat(worker.isAlive()).as("%s", errors("worker")).isTrue();
    assertThat(producer.isAlive()).as("%s", errors("producer")).isEqualTo(producing);
  }

  @Override
  public void stopProducing() throws IOException {
    producing = false;
    producer.getOutputStream().close();
    Await.until(script + " stops producing", TestGroup.PATIENCE, () -> !producer.isAlive());
    assertThat(producer.exitValue()).as("%s", errors("producer")).isZero();
  }

  @Override
  public void close() {
    for (Process process : List.of(producer, worker)) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Override
  public String toString() {
    return script;
  }
}
