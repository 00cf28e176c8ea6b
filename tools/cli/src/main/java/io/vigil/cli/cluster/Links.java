package io.vigil.cli.cluster;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.base.Ascii;
import io.vigil.core.resp.Reply;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** The connections to the nodes. */
final class Links implements Closeable {
  private final Access access;
  private final Report report;
  private final PrintStream err;
  private final Map<Node, RedisConnection> connections =
      Collections.synchronizedMap(new IdentityHashMap<>());

  Links(Access access, Report report, PrintStream err) {
    this.access = access;
    this.report = report;
    this.err = err;
  }

  /** Connects to a node and authenticates; says why if that fails. */
  boolean connect(Node node) throws IOException {
    Address.Tcp address = new Address.Tcp(node.given.host(), node.given.port());
    try {
      connections.put(node, access.connector().open(address));
    } catch (IOException e) {
      err.println("Could not connect to Redis at " + node + ": " + e.getMessage());
      return false;
    }
    if (access.password() == null) {
      return true;
    }
    try {
      order(node, RedisConnection.authentication(access.user(), access.password()));
      return true;
    } catch (Refusal refusal) {
      synchronized (report) { // Several nodes are connected at once.
        refusal.show(report);
      }
      return false;
    }
  }

  /** The words with which MIGRATE is told how to authenticate. */
  List<byte[]> authentication() {
    if (access.password() == null) {
      return List.of();
    }
    return access.user() == null
        ? List.of(Ascii.bytes("AUTH"), access.password())
        : List.of(
            Ascii.bytes("AUTH2"),
            access.user().getBytes(StandardCharsets.UTF_8),
            access.password());
  }

  /** Calls a command whose error is an answer like others. */
  Reply ask(Node node, List<byte[]> words) throws Refusal {
    try {
      return connections.get(node).call(words);
    } catch (IOException e) {
      throw new Refusal(node, e);
    }
  }

  Reply ask(Node node, String... words) throws Refusal {
    return ask(node, RedisConnection.words(words));
  }

  /** Calls a command that has to work. */
  Reply order(Node node, List<byte[]> words) throws IOException {
    Reply reply = ask(node, words);
    if (reply instanceof Reply.Failure failure) {
      throw new Refusal(node, failure.utf8());
    }
    return reply;
  }

  Reply order(Node node, String... words) throws IOException {
    return order(node, RedisConnection.words(words));
  }

  /** Calls a command that answers a number. */
  long number(Node node, String... words) throws IOException {
    return order(node, words) instanceof Reply.Int number ? number.value() : 0;
  }

  /** The connection itself, for what is no command and reply. */
  RedisConnection connection(Node node) {
    return connections.get(node);
  }

  @Override
  public void close() throws IOException {
    for (RedisConnection connection : connections.values()) {
      connection.close();
    }
  }
}
