package io.vigil.cli.backup.restore;

import static io.vigil.transport.client.RedisConnection.words;

import io.vigil.cli.backup.topology.Connector;
import io.vigil.cli.backup.topology.Monitor;
import io.vigil.cli.backup.topology.Primary;
import io.vigil.core.resp.Reply;
import io.vigil.transport.client.Address;
import io.vigil.transport.client.Pause;
import io.vigil.transport.client.RedisConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sends commands that may be repeated to the primaries of their slots, also while slots move. */
final class Router implements AutoCloseable {
  private static final long PATIENCE_MS = 30_000;
  private static final long RETRY_MS = 100;

  /** {@code subject} describes it in an error. */
  record Command(int slot, List<byte[]> words, String subject) {}

  private final Connector connector;
  private final Monitor monitor;
  private final Map<Address, RedisConnection> connections = new HashMap<>();
  private List<Primary> primaries;

  Router(Connector connector, String groupName) {
    this.connector = connector;
    monitor = new Monitor(connector, groupName, System::currentTimeMillis);
  }

  /** Looks for the primaries anew. */
  List<Primary> discover() throws IOException {
    connections.values().forEach(Connector::closeQuietly);
    connections.clear();
    primaries = monitor.awaitPrimaries(PATIENCE_MS);
    return primaries;
  }

  Reply call(Address address, List<byte[]> command) throws IOException {
    return connection(address).call(command);
  }

  private RedisConnection connection(Address address) throws IOException {
    if (!connections.containsKey(address)) {
      connections.put(address, connector.open(address));
    }
    return connections.get(address);
  }

  /** Returns once every command has succeeded. */
  void run(int database, List<Command> commands) throws IOException {
    long deadlineMs = System.currentTimeMillis() + PATIENCE_MS;
    while (true) {
      try {
        attempt(database, commands);
        return;
      } catch (IOException e) {
        boolean passing = !(e instanceof Connector.Refusal refusal) || refusal.isPassing();
        if (!passing || System.currentTimeMillis() > deadlineMs) {
          throw e;
        }
      }
      Pause.forMs(RETRY_MS);
      discover();
    }
  }

  private void attempt(int database, List<Command> commands) throws IOException {
    Map<Address, List<Command>> shares = new LinkedHashMap<>();
    for (Command command : commands) {
      shares.computeIfAbsent(owner(command.slot), any -> new ArrayList<>()).add(command);
    }
    List<byte[]> select = words("SELECT", Integer.toString(database));
    for (Map.Entry<Address, List<Command>> share : shares.entrySet()) {
      // Not pipelined: if it failed, the keys would go to another database.
      Connector.checked(call(share.getKey(), select));
      connection(share.getKey()).sendAll(share.getValue().stream().map(Command::words).toList());
    }
    Map<Command, Reply.Failure> failed = new LinkedHashMap<>();
    for (Map.Entry<Address, List<Command>> share : shares.entrySet()) {
      for (Command command : share.getValue()) {
        if (connection(share.getKey()).read() instanceof Reply.Failure failure) {
          failed.put(command, failure);
        }
      }
    }
    for (Map.Entry<Command, Reply.Failure> each : failed.entrySet()) {
      if (redirected(each.getKey(), each.getValue(), select) instanceof Reply.Failure failure) {
        throw new Connector.Refusal(failure.text() + " (" + each.getKey().subject + ")");
      }
    }
  }

  private Reply redirected(Command command, Reply.Failure failure, List<byte[]> select)
      throws IOException {
    String text = failure.text();
    Address target = Connector.address(text.substring(text.lastIndexOf(' ') + 1));
    if (!failure.code().equals("ASK") || target == null) {
      return failure;
    }
    Connector.checked(call(target, select));
    Connector.checked(call(target, words("ASKING")));
    return call(target, command.words);
  }

  private Address owner(int slot) throws IOException {
    for (Primary primary : primaries) {
      if (primary.slots().get(slot)) {
        return primary.address();
      }
    }
    throw new IOException("no node serves slot " + slot);
  }

  @Override
  public void close() {
    connections.values().forEach(Connector::closeQuietly);
    monitor.close();
  }
}
