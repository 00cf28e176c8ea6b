package io.vigil.core.forwarding;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Opening;
import io.vigil.core.relay.Wait;
import io.vigil.core.resp.Fields.Malformed;

/**
 * Where a connection continues: at the relay's last checkpoint, or at a later one in the {@link
 * ReplyTable}. The fields are those of an {@link Opening}.
 *
 * @param login see {@link ReplyTable.Entry#login}
 * @param replies those that the relay has missed, valid until the table changes; null for none
 */
record Resumption(
    ConnectionState state,
    boolean presumed,
    String password,
    String login,
    long keepFrom,
    long done,
    long received,
    MissedReplies replies,
    Wait blocked,
    long messagesFrom) {

  /** Null if the relay has missed replies that the table does not have; {@code entry} may be. */
  static Resumption of(Opening opening, ReplyTable.Entry entry) throws Malformed {
    String login = entry == null ? null : entry.login;
    if (entry == null || entry.done <= opening.done()) {
      return new Resumption(
          opening.state(),
          opening.presumed(),
          opening.password(),
          login,
          opening.keepFrom(),
          opening.done(),
          opening.received(),
          null,
          opening.blocked(),
          opening.messagesFrom());
    }
    if (entry.output.start() > opening.received() || entry.output.end() < opening.received()) {
      return null;
    }
    boolean same = entry.state == null;
    return new Resumption(
        same ? opening.state() : ConnectionState.decode(entry.state, null),
        same && opening.presumed(),
        same ? opening.password() : null,
        login,
        entry.keepFrom,
        entry.done,
        opening.received(),
        new MissedReplies(entry.output, opening.received(), entry.order),
        Wait.NONE,
        opening.messagesFrom() > 0 ? opening.messagesFrom() : entry.messagesFrom);
  }

  /** Writes the missed replies that precede the message with that number. */
  void writeReplies(long message, OutputBuffer output) {
    if (replies != null) {
      replies.writeBefore(message, output);
    }
  }

  /** True if the rest of the missed replies has to wait for missed messages. */
  boolean hasMoreReplies() {
    return replies != null && replies.precede(MissedReplies.LAST);
  }
}
