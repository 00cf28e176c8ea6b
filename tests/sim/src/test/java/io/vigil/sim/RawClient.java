package io.vigil.sim;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Network.ConnectTarget;
import java.nio.charset.StandardCharsets;

/** A client that sends and receives plain bytes, one per character. */
final class RawClient implements ConnectionEvents {
  private final Scenario scenario;
  private final StringBuilder input = new StringBuilder();
  final Connection connection;
  private boolean open;
  private boolean closed;
  private long readIntervalMs;

  RawClient(Scenario scenario, SimMachine node) {
    this(scenario, node, node.port());
  }

  RawClient(Scenario scenario, SimMachine node, int port) {
    this.scenario = scenario;
    ConnectTarget target = new ConnectTarget(node.address(), port, null, 500, false);
    connection = scenario.clients.network().connect(target, this);
    scenario.await("a connection", 1_000, () -> open);
  }

  /** Sends these commands, whose arguments are separated by spaces, in one write. */
  RawClient send(String... commands) {
    StringBuilder bytes = new StringBuilder();
    for (String command : commands) {
      bytes.append(encode(command.split(" ")));
    }
    return write(bytes.toString());
  }

  static String encode(String... arguments) {
    StringBuilder bytes = new StringBuilder("*" + arguments.length + "\r\n");
    for (String argument : arguments) {
      bytes.append("$").append(argument.length()).append("\r\n").append(argument).append("\r\n");
    }
    return bytes.toString();
  }

  RawClient write(String bytes) {
    connection.output().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    connection.flush();
    return this;
  }

  /** What arrives within this time, or has arrived before, with a space for each line end. */
  String read(long durationMs) {
    return readBytes(durationMs).replace("\r\n", " ").strip();
  }

  String readBytes(long durationMs) {
    scenario.run(durationMs);
    String text = input.toString();
    input.setLength(0);
    return text;
  }

  String call(String... commands) {
    return send(commands).read(100);
  }

  /** Reads nothing until {@link #readAll}, with socket buffers that fill. */
  RawClient stopReading() {
    ((SimNetwork.SimConnection) connection).boundSocketBuffers();
    connection.pauseReading();
    return this;
  }

  /** Makes {@link #readAll} take one packet per interval. */
  RawClient readSlowly(long intervalMs) {
    readIntervalMs = intervalMs;
    return stopReading();
  }

  /** Returns once so many bytes have arrived, or the connection has closed. */
  String readAll(int bytes) {
    connection.resumeReading();
    scenario.await(bytes + " bytes", 120_000, () -> input.length() >= bytes || closed);
    return readBytes(0);
  }

  void shutdownOutput() {
    ((SimNetwork.SimConnection) connection).shutdownOutput();
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void opened() {
    open = true;
  }

  @Override
  public void received(byte[] buffer, int offset, int length) {
    input.append(new String(buffer, offset, length, StandardCharsets.ISO_8859_1));
    if (readIntervalMs > 0) {
      connection.pauseReading();
      scenario.after(readIntervalMs, connection::resumeReading);
    }
  }

  @Override
  public void closed(String reason) {
    closed = true;
  }
}
