package io.vigil.cli;

import io.vigil.admin.client.ReplyStream;
import io.vigil.core.resp.Reply;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A server on loopback that answers each command with the next of the replies it was given, and
 * closes when they run out.
 */
final class FakeServer implements Closeable {
  private final ServerSocket listener;
  private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
  private final AtomicInteger connections = new AtomicInteger();
  private final List<String> commands = Collections.synchronizedList(new ArrayList<>());

  FakeServer(String... wireReplies) throws IOException {
    listener = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"));
    replies.addAll(List.of(wireReplies));
    Thread.ofVirtual().start(this::accept);
  }

  /** Has further replies for further commands. */
  void answer(String... wireReplies) {
    replies.addAll(List.of(wireReplies));
  }

  int port() {
    return listener.getLocalPort();
  }

  /** The commands received so far, words joined by blanks. */
  List<String> commands() {
    return List.copyOf(commands);
  }

  /** How many connections there have been. */
  int connections() {
    return connections.get();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket socket = listener.accept();
        connections.incrementAndGet();
        Thread.ofVirtual().start(() -> serve(socket));
      } catch (IOException e) {
        return; // the test is over
      }
    }
  }

  private void serve(Socket client) {
    try (Socket socket = client) {
      ReplyStream requests = new ReplyStream(socket.getInputStream());
      while (true) {
        commands.add(joined(requests.read()));
        String reply = replies.poll();
        if (reply == null) {
          break;
        }
        socket.getOutputStream().write(reply.getBytes(StandardCharsets.ISO_8859_1));
      }
    } catch (IOException e) {
      return; // the client has gone
    }
  }

  private static String joined(Reply request) {
    return String.join(" ", request.elements().stream().map(Reply::utf8).toList());
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
