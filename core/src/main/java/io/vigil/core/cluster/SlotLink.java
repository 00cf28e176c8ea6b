package io.vigil.core.cluster;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Network;
import io.vigil.core.env.Network.ConnectTarget;
import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyReader;
import io.vigil.core.resp.ReplyWriter;
import java.util.List;
import java.util.Locale;

/**
 * The connection over which slots go to another node: a client's at first, then one on which both
 * sides say commands and nobody answers.
 */
final class SlotLink implements ConnectionEvents {
  private static final String[] SYNC = {"CLUSTER", "SYNCSLOTS"};

  private final Events events;
  private final Connection connection;
  private final ReplyReader reader = new ReplyReader();
  private boolean closed;

  /** What the other side does. Nothing is told once {@link #close} was called. */
  interface Events {
    void opened();

    /** It has answered; {@code error} is null for anything but an error. */
    void answered(String error);

    /** It has said CLUSTER SYNCSLOTS and this word. */
    void said(String word);

    /** All that was written has been sent. */
    void drained();

    void closed(String reason);
  }

  SlotLink(Network network, ConnectTarget target, Events events) {
    this.events = events;
    this.connection = network.connect(target, this);
  }

  /** Where commands are appended; {@link #flush} sends them. */
  OutputBuffer output() {
    return connection.output();
  }

  long unsentBytes() {
    return connection.written().pendingBytes();
  }

  void flush() {
    connection.flush();
  }

  /** Sends a command. */
  void send(String... words) {
    write(connection.output(), words);
    connection.flush();
  }

  /** Says CLUSTER SYNCSLOTS and these words. */
  void say(List<String> about) {
    send(SlotMigrations.sentence(about));
  }

  void say(String word) {
    say(List.of(word));
  }

  private static void write(OutputBuffer output, String... words) {
    ReplyWriter writer = new ReplyWriter(output);
    writer.array(words.length);
    for (String word : words) {
      writer.bulk(word);
    }
  }

  void close(String reason) {
    if (!closed) {
      closed = true;
      connection.close(reason);
    }
  }

  // ---- what the connection tells

  @Override
  public void opened() {
    if (!closed) {
      events.opened();
    }
  }

  @Override
  public void drained() {
    if (!closed) {
      events.drained();
    }
  }

  @Override
  public void received(byte[] buffer, int offset, int length) {
    if (closed) {
      return;
    }
    try {
      reader.read(
          buffer,
          offset,
          length,
          reply -> {
            take(reply);
            return !closed;
          });
    } catch (ReplyReader.MalformedReply malformed) {
      fail("Protocol error: " + malformed.getMessage());
    }
  }

  private void take(Reply reply) {
    switch (reply) {
      case Reply.Array array -> takeCommand(array.elements());
      case Reply.Failure failure -> events.answered(failure.text());
      default -> events.answered(null);
    }
  }

  private void takeCommand(List<Reply> words) {
    boolean known = words.size() == 3;
    for (int i = 0; known && i < 3; i++) {
      known =
          words.get(i) instanceof Reply.Bulk word
              && (i == 2 || SYNC[i].equalsIgnoreCase(word.text()));
    }
    if (known) {
      events.said(((Reply.Bulk) words.get(2)).text().toUpperCase(Locale.ROOT));
    } else {
      fail("Unexpected message on the slot migration link");
    }
  }

  private void fail(String reason) {
    close(reason);
    events.closed(reason);
  }

  @Override
  public void closed(String reason) {
    if (!closed) {
      closed = true;
      events.closed(reason);
    }
  }
}
