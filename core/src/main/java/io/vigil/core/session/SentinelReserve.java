package io.vigil.core.session;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Timers;
import io.vigil.core.env.Timers.Timer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets Sentinels in when applications have used up {@code maxclients}. A primary that refused them
 * would be replaced, although it works.
 *
 * <p>On a node that a Sentinel monitors, a connection above the limit is refused only after its
 * first packet. A Sentinel sends its login in that packet, with its client name or SCRIPT KILL.
 */
final class SentinelReserve {
  /** Connections above the limit, waiting or admitted. Half of the spare file descriptors. */
  static final int CONNECTIONS = 16;

  /** A client that sends nothing gets its error after this long. */
  static final long WAIT_MS = 1_000;

  private static final int MAX_GREETING_BYTES = 2048;
  private static final Pattern GREETING =
      Pattern.compile("\r\n(" + ClientState.SENTINEL_NAME.pattern() + "|KILL)\r\n");
  private static final String ARGUMENT = "\\$\\d+\r\n[^\r\n]*\r\n";
  private static final Pattern LOGIN =
      Pattern.compile("\\*[23]\r\n\\$4\r\nAUTH\r\n(" + ARGUMENT + "){1,2}");

  private final Sessions sessions;
  private final Timers timers;
  private final ArrayDeque<Applicant> waiting = new ArrayDeque<>();
  private int admitted;
  private boolean monitored;

  SentinelReserve(Sessions sessions, Timers timers) {
    this.sessions = sessions;
    this.timers = timers;
  }

  void sentinelSeen() {
    monitored = true;
  }

  /** Takes a connection above the limit; null if it is to be refused at once. */
  ConnectionEvents hold(Connection connection, String refusal) {
    if (!monitored || admitted == CONNECTIONS) {
      return null;
    }
    if (admitted + waiting.size() == CONNECTIONS) {
      waiting.element().refuse(); // Silent clients must not keep a Sentinel out.
    }
    Applicant applicant = new Applicant(connection, refusal);
    waiting.add(applicant);
    return applicant;
  }

  /** One such connection. Once admitted, it passes its events on to its session. */
  private final class Applicant implements ConnectionEvents {
    private final Connection connection;
    private final String refusal;
    private final Timer timeout = timers.schedule(WAIT_MS, this::refuse);
    private Session session;

    Applicant(Connection connection, String refusal) {
      this.connection = connection;
      this.refusal = refusal;
    }

    /** False if it was not waiting any more. */
    private boolean stopWaiting() {
      timeout.cancel();
      return waiting.remove(this);
    }

    void refuse() {
      if (stopWaiting()) {
        sessions.refuse(connection, refusal);
        connection.closeAfterFlush("too many clients");
      }
    }

    @Override
    public void received(byte[] buffer, int offset, int length) {
      if (session != null) {
        session.received(buffer, offset, length);
      } else if (!isGreeting(buffer, offset, length)) {
        refuse();
      } else if (stopWaiting()) {
        admit(buffer, offset, length);
      }
    }

    private void admit(byte[] buffer, int offset, int length) {
      admitted++;
      session = sessions.admit(connection);
      if (connection.isEncrypted()) {
        session.secured();
      }
      // Only the login runs before the user is known.
      Matcher login = LOGIN.matcher(text(buffer, offset, length));
      int loginBytes = login.lookingAt() ? login.end() : 0;
      session.received(buffer, offset, loginBytes);
      if (session.needsAuthentication() || !session.identity().mayActAsSentinel()) {
        sessions.refuse(connection, refusal);
        session.closeAfterReply("too many clients");
      } else {
        session.received(buffer, offset + loginBytes, length - loginBytes);
      }
    }

    @Override
    public void drained() {
      if (session != null) {
        session.drained();
      }
    }

    @Override
    public void closed(String reason) {
      stopWaiting();
      if (session != null) {
        admitted--;
        session.closed(reason);
      }
    }
  }

  private static boolean isGreeting(byte[] buffer, int offset, int length) {
    return length <= MAX_GREETING_BYTES && GREETING.matcher(text(buffer, offset, length)).find();
  }

  private static String text(byte[] buffer, int offset, int length) {
    return new String(buffer, offset, length, StandardCharsets.ISO_8859_1);
  }
}
