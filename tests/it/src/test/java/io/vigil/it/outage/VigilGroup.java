package io.vigil.it.outage;

import io.vigil.it.GroupProcesses;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A group with the default timeouts. */
final class VigilGroup implements Store {
  private final GroupProcesses group;

  VigilGroup(Path folder) throws IOException {
    group =
        new GroupProcesses(folder)
            .withoutPassword()
            .withHeapMib(240)
            .with("--bind-source-addr", SPARED, "--protected-mode", "no")
            .with("--vigil-group-timeout", "1000");
    group.neverElectLast();
  }

  ServerProcess startProxy(int port) throws IOException {
    return group.startProxy(port).awaitOutput("Forwarding to the primary");
  }

  @Override
  public List<Integer> ports() {
    return group.ports;
  }

  @Override
  public List<Integer> sentinelPorts() {
    return group.ports;
  }

  @Override
  public int writablePort() {
    return group.ports.getLast();
  }

  @Override
  public int awaitWhole() throws IOException {
    return group.awaitWhole();
  }

  @Override
  public void awaitSuccessor(int old) throws IOException {
    group.awaitSuccessor(old);
  }

  @Override
  public void handOver(int primary) throws IOException {
    group.handOver(primary);
  }

  @Override
  public void signal(int port, String signal) throws IOException {
    group.process(port).signal(signal);
  }

  @Override
  public void stop(int port, String signal) throws IOException {
    signal(port, signal);
    group.process(port).awaitExit();
  }

  @Override
  public void stopWithCare(int port) throws IOException {
    stop(port, "TERM");
  }

  @Override
  public void start(int port) throws IOException {
    group.start(port);
  }

  @Override
  public void close() throws IOException {
    group.close();
  }
}
