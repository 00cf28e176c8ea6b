package io.vigil.it.differential;

import io.vigil.it.differential.Comparison.Call;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Several clients of one server, some of whom wait for what others do, and one who hears events.
 */
final class Crowd implements Closeable {
  /** In a group its reply waits, as those of writes do, until all before it has committed. */
  private static final List<String> BARRIER = List.of("PUBLISH", "barrier", "");

  private final RawClient control;
  private final RawClient listener;
  private final List<RawClient> clients = new ArrayList<>();
  private final List<Boolean> waiting = new ArrayList<>();

  /** Empties the server and connects. */
  Crowd(int port, int size, int protocol) throws IOException {
    control = new RawClient(port);
    control.call(List.of("FLUSHALL"));
    control.call(List.of("CONFIG", "SET", "notify-keyspace-events", "KEA"));
    listener = new RawClient(port);
    listener.call(List.of("PSUBSCRIBE", "__keyevent*"));
    for (int i = 0; i < size; i++) {
      RawClient client = new RawClient(port);
      client.call(List.of("HELLO", Integer.toString(protocol)));
      clients.add(client);
      waiting.add(false);
    }
  }

  /**
   * Makes a call, unless its client still waits for the reply to another.
   *
   * @return what everybody has received by then, a line for each
   */
  String call(Call call) {
    if (waiting.get(call.client())) {
      return "";
    }
    clients.get(call.client()).send(call.words());
    waiting.set(call.client(), true);
    // Replies of one turn of the server's loop are written before it reads on: behind the second
    // answer nothing of this call is still to come.
    control.call(BARRIER);
    control.call(BARRIER);
    StringBuilder received = new StringBuilder();
    for (int i = 0; i < clients.size(); i++) {
      String reply = clients.get(i).received();
      if (!reply.isEmpty()) {
        waiting.set(i, false);
      }
      received.append(i).append(": ").append(reply).append('\n');
    }
    return received.append("events: ").append(listener.received()).toString();
  }

  /** A digest of all data. */
  String digest() {
    return control.call(List.of("DEBUG", "DIGEST")).bytes();
  }

  @Override
  public void close() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    listener.close();
    control.close();
  }
}
