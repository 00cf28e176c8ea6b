package io.vigil.core.command.common;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Quote;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Origin;
import java.util.ArrayList;
import java.util.List;

/** The clients in MONITOR mode, and the line each command gives them. */
public final class Monitors {
  /** Up to four characters, in a builder that doubles, a string and its bytes. */
  private static final int HEAP_PER_QUOTED_BYTE = 16;

  private final List<Session> sessions = new ArrayList<>(1);

  public void add(Session session) {
    sessions.add(session);
  }

  public void remove(Session session) {
    if (session.isMonitor()) {
      sessions.remove(session);
    }
  }

  /** Null if there is none. */
  public Session first() {
    return sessions.isEmpty() ? null : sessions.iterator().next();
  }

  public boolean isEmpty() {
    return sessions.isEmpty();
  }

  /** Shows a command, run in {@code database}, to all monitors. */
  public void feed(Invocation invocation, int database, long wallMicros) {
    Arguments arguments = invocation.arguments();
    long lineBytes = arguments.totalBytes() * HEAP_PER_QUOTED_BYTE;
    if (arguments.totalBytes() > MemoryBudget.SMALL_BYTES
        && lineBytes > invocation.services().sessions().budget().availableBytes()) {
      List.copyOf(sessions).forEach(invocation.services().sessions()::evictClient);
      return;
    }
    StringBuilder line = new StringBuilder();
    line.append(wallMicros / 1_000_000).append('.');
    String micros = Long.toString(wallMicros % 1_000_000);
    line.append("0".repeat(6 - micros.length())).append(micros);
    line.append(" [")
        .append(database)
        .append(' ')
        .append(source(invocation.session(), invocation.origin()))
        .append("]");
    for (int i = 0; i < arguments.count(); i++) {
      line.append(' ');
      if (invocation.isRedacted(i)) {
        line.append("\"(redacted)\"");
      } else {
        Quote.append(line, arguments.array(i), arguments.offset(i), arguments.length(i));
      }
    }
    String text = line.toString();
    for (Session monitor : List.copyOf(sessions)) {
      // The reply to its own QUIT must be the last thing that a monitor reads.
      if (!monitor.isClosingAfterReply()) {
        ReplyWriter writer = monitor.pushWriter();
        writer.simple(text);
        monitor.pushed();
      }
    }
  }

  private static String source(Session session, Origin origin) {
    if (origin == Origin.SCRIPT) {
      return "lua";
    }
    String address = Sessions.shownAddress(session.connection());
    if (session.connection().isUnixSocket()
        && address.equals(session.connection().remoteAddress())) {
      String path = session.connection().localAddress();
      return "unix:" + path.substring(0, path.lastIndexOf(':'));
    }
    return address;
  }
}
