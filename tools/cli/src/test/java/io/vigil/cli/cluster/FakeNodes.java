package io.vigil.cli.cluster;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.ReplyStream;
import io.vigil.core.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Nodes with one list of all that they are told, each command behind the host of its node. They
 * answer OK where they have no other answer.
 */
final class FakeNodes implements Access.Connector {
  /** Closes the connection. */
  static final String HANG_UP = "";

  final ByteArrayOutputStream shown = new ByteArrayOutputStream();
  final Report report = new Report(shown, false);
  final Access access = new Access(this, null, null);
  final PrintStream err = new PrintStream(shown, true, StandardCharsets.UTF_8);
  final Links links = new Links(access, report, err);

  private final List<String> commands = Collections.synchronizedList(new ArrayList<>());
  private final Map<String, Deque<String>> answers = new ConcurrentHashMap<>();

  /** Has further answers for commands that begin like that, the last of them for ever. */
  FakeNodes answer(String start, String... wireReplies) {
    answers.put(start, new ConcurrentLinkedDeque<>(List.of(wireReplies)));
    return this;
  }

  static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  /** Masters a, b, c..., connected. */
  Cluster cluster(int count) throws IOException {
    Cluster cluster = new Cluster();
    for (int i = 0; i < count; i++) {
      String name = String.valueOf((char) ('a' + i));
      Node node = new Node(new NodeAddress(name, 7000, 0));
      node.id = name;
      links.connect(node);
      cluster.nodes.add(node);
    }
    return cluster;
  }

  /** The commands so far that begin like one of these. */
  List<String> commands(String... starts) {
    return List.copyOf(commands).stream()
        .filter(command -> List.of(starts).stream().anyMatch(command::startsWith))
        .toList();
  }

  String shown() {
    return shown.toString(StandardCharsets.UTF_8);
  }

  @Override
  public RedisConnection open(Address.Tcp address) throws IOException {
    InetAddress here = InetAddress.getByName("127.0.0.1");
    try (ServerSocket listener = new ServerSocket(0, 1, here)) {
      RedisConnection connection =
          RedisConnection.open(new Address.Tcp("127.0.0.1", listener.getLocalPort()));
      Socket client = listener.accept();
      Thread.ofVirtual().start(() -> serve(address.host(), client));
      return connection;
    }
  }

  private void serve(String host, Socket client) {
    try (Socket socket = client) {
      ReplyStream requests = new ReplyStream(socket.getInputStream());
      while (true) {
        List<String> words = requests.read().elements().stream().map(Reply::utf8).toList();
        String command = host + " " + String.join(" ", words);
        commands.add(command);
        String reply = reply(command);
        if (reply.equals(HANG_UP)) {
          return;
        }
        socket.getOutputStream().write(reply.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      return; // the client has gone
    }
  }

  private String reply(String command) {
    for (Map.Entry<String, Deque<String>> entry : answers.entrySet()) {
      if (command.startsWith(entry.getKey())) {
        Deque<String> replies = entry.getValue();
        return replies.size() > 1 ? replies.poll() : replies.peek();
      }
    }
    return "+OK\r\n";
  }
}
