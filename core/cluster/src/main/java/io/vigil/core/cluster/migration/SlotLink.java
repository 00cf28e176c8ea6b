package io.vigil.core.cluster.migration;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Clock;
import io.vigil.core.link.Link;
import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.Locale;

/**
 * The connection over which slots go to another node: a client's at first, then one on which both
 * sides say commands and nobody answers.
 */
final class SlotLink extends Link {
  private static final String[] SYNC = {"CLUSTER", "SYNCSLOTS"};

  private final Events events;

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

  SlotLink(Clock clock, Events events) {
    super(clock);
    this.events = events;
  }

  /** Where commands are appended; {@link #flush} sends them. */
  OutputBuffer output() {
    return connection().output();
  }

  void flush() {
    connection().flush();
  }

  /** Says CLUSTER SYNCSLOTS and these words. */
  void say(List<String> about) {
    sendCommand(SlotMoves.sentence(about));
  }

  void say(String word) {
    say(List.of(word));
  }

  @Override
  protected void onOpened() {
    events.opened();
  }

  @Override
  protected void onDrained() {
    events.drained();
  }

  @Override
  protected void onReceived(byte[] buffer, int offset, int length) {
    readReplies(buffer, offset, length, this::take);
  }

  @Override
  protected void onClosed(String reason) {
    events.closed(reason);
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
      abort("Unexpected message on the slot migration link");
    }
  }
}
