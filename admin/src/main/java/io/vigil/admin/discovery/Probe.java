package io.vigil.admin.discovery;

import static io.vigil.admin.client.RedisConnection.words;
import static io.vigil.admin.discovery.Connector.checked;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.Replies;
import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Polls one node in the background, so that a frozen one delays no other. */
final class Probe {
  private static final List<byte[]> INFO = words("INFO", "server", "replication");
  private static final List<byte[]> NODES = words("CLUSTER", "NODES");

  private final Address address;
  private final Connector connector;
  private final String groupName;
  private final LongSupplier clock;
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
  private RedisConnection connection;
  private String mode;
  private volatile Sample sample;
  private volatile IOException failure;

  /** {@code groupName} chooses among a Sentinel's groups; null if it must have only one. */
  Probe(Address address, Connector connector, String groupName, LongSupplier clock) {
    this.address = address;
    this.connector = connector;
    this.groupName = groupName;
    this.clock = clock;
  }

  /** Starts a poll, unless the last one still runs; nobody should wait for that one. */
  CompletableFuture<Void> poll() {
    if (!running.isDone()) {
      return CompletableFuture.completedFuture(null);
    }
    running.join();
    running = CompletableFuture.runAsync(this::ask, Thread::startVirtualThread);
    return running;
  }

  /** Null if the last poll failed. */
  Sample sample() {
    return sample;
  }

  IOException failure() {
    return failure;
  }

  private void ask() {
    try {
      if (connection == null) {
        connection = connector.access().get().open(address, false);
        InfoFields server = InfoFields.parse(checked(connection.call(INFO)).utf8());
        mode = server.text(server.has("redis_mode") ? "redis_mode" : "server_mode");
      }
      long ms = clock.getAsLong();
      // In one write, so that the slots belong to the offset.
      connection.sendAll(mode.equals("cluster") ? List.of(INFO, NODES) : List.of(INFO));
      InfoFields info = InfoFields.parse(checked(connection.read()).utf8());
      String nodes = mode.equals("cluster") ? checked(connection.read()).utf8() : "";
      sample = new Sample(address, ms, info, nodes, mode.equals("sentinel") ? watch() : null);
      failure = null;
    } catch (IOException e) {
      sample = null;
      failure = e;
      disconnect();
    }
  }

  private Sample.Watch watch() throws IOException {
    List<InfoFields> groups = instances("SENTINEL", "MASTERS");
    List<InfoFields> chosen =
        groups.stream().filter(each -> groupName == null || each.is("name", groupName)).toList();
    if (chosen.size() != 1) {
      List<String> names = groups.stream().map(each -> each.text("name")).toList();
      throw new Connector.Refusal("this Sentinel watches " + names + "; choose one with --name");
    }
    InfoFields group = chosen.getFirst();
    return new Sample.Watch(
        Address.of(group),
        group.number("config-epoch"),
        addresses(instances("SENTINEL", "REPLICAS", group.text("name"))),
        addresses(instances("SENTINEL", "SENTINELS", group.text("name"))));
  }

  private static List<Address> addresses(List<InfoFields> instances) {
    return instances.stream().<Address>map(Address::of).toList();
  }

  private List<InfoFields> instances(String... command) throws IOException {
    return checked(connection.call(command)).elements().stream().map(Replies::fields).toList();
  }

  private void disconnect() {
    Connector.closeQuietly(connection);
    connection = null;
  }

  void close() {
    running = running.thenRun(this::disconnect);
  }
}
