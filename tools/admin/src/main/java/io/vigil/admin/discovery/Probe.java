package io.vigil.admin.discovery;

import static io.vigil.admin.client.RedisConnection.words;
import static io.vigil.admin.discovery.Connector.checked;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.Replies;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

/** Samples one node for the {@link Monitor}, over a connection that it keeps. */
final class Probe implements Survey.Question<Address, Sample> {
  private static final NodeClient<RedisConnection, IOException> CLIENT =
      (connection, words) -> checked(connection.call(words));
  private static final List<byte[]> INFO = words("INFO", "server", "replication");
  private static final List<byte[]> NODES = words("CLUSTER", "NODES");

  private final Connector connector;
  private final String groupName;
  private final LongSupplier clock;
  private RedisConnection connection;
  private String mode;
  private List<byte[]> infoCommand;

  /** {@code groupName} chooses among a Sentinel's groups; null if it must have only one. */
  Probe(Connector connector, String groupName, LongSupplier clock) {
    this.connector = connector;
    this.groupName = groupName;
    this.clock = clock;
  }

  @Override
  public Sample ask(Address address) throws IOException {
    try {
      if (connection == null) {
        connection = connector.access().get().open(address, false);
        InfoFields server = firstInfo();
        mode = server.text(server.has("redis_mode") ? "redis_mode" : "server_mode");
      }
      long ms = clock.getAsLong();
      // In one write, so that the slots belong to the offset.
      connection.sendAll(
          mode.equals("cluster") ? List.of(infoCommand, NODES) : List.of(infoCommand));
      InfoFields info = InfoFields.parse(checked(connection.read()).utf8());
      String nodes = mode.equals("cluster") ? checked(connection.read()).utf8() : "";
      return new Sample(address, ms, info, nodes, mode.equals("sentinel") ? watch() : null);
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** Before Redis 7.0, INFO takes one section. Some services ignore the second instead. */
  private InfoFields firstInfo() throws IOException {
    infoCommand = INFO;
    Reply reply = connection.call(infoCommand);
    if (!NodeView.of(reply).info().has("role")) {
      infoCommand = words("INFO");
      reply = connection.call(infoCommand);
    }
    if (reply instanceof Reply.Failure failure
        && !new Connector.Refusal(failure.text()).isPassing()) {
      requireLogin(failure);
    }
    return InfoFields.parse(checked(reply).utf8());
  }

  /** Throws if the login is why INFO has failed. Opening a connection ignores the reply to AUTH. */
  private void requireLogin(Reply.Failure ofInfo) throws IOException {
    Access.Login login = connector.access().get().login();
    if (login.password() == null) {
      if (ofInfo.code().equals("NOAUTH")) {
        throw new LoginFailure("it needs a password, and none was given");
      }
    } else if (connection.call(RedisConnection.authentication(login.user(), login.password()))
        instanceof Reply.Failure refusal) {
      String user = Objects.requireNonNullElse(login.user(), "default");
      throw new LoginFailure("wrong password for the user " + user + " (" + refusal.text() + ")");
    }
  }

  private Watch watch() throws IOException {
    List<InfoFields> groups =
        CLIENT.call(connection, "SENTINEL", "MASTERS").elements().stream()
            .map(Replies::fields)
            .toList();
    List<InfoFields> chosen =
        groups.stream().filter(each -> groupName == null || each.is("name", groupName)).toList();
    if (chosen.size() != 1) {
      List<String> names = groups.stream().map(each -> each.text("name")).toList();
      throw new Connector.Refusal("this Sentinel watches " + names + "; choose one with --name");
    }
    String name = chosen.getFirst().text("name");
    List<InfoFields> replicas = CLIENT.instances(connection, "REPLICAS", name);
    return new Watch(
        null, chosen.getFirst(), replicas, CLIENT.instances(connection, "SENTINELS", name), null);
  }

  @Override
  public void close() {
    Connector.closeQuietly(connection);
    connection = null;
  }
}
