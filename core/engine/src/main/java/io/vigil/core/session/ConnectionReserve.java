package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Timers;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.resp.RequestIndex;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Admits the connections that keep a deployment working when applications have used up {@code
 * maxclients} or the memory for clients. Such a connection is refused only once it has shown what
 * it is. Each kind has a share of its own, so that none can keep another out.
 *
 * <p>A node that a Sentinel monitors admits Sentinels, which send their login in the first packet,
 * with their client name or SCRIPT KILL. In a self-managed group, {@link Rules} see each command.
 */
public final class ConnectionReserve {
  /** A client that sends nothing gets its error after this long. */
  static final long WAIT_MS = 1_000;

  /** A proxy's link that has been silent for this long yields to a new one. */
  private static final long PROXY_IDLE_MS = 5_000;

  private static final int MAX_REQUEST_BYTES = 64 * 1024;
  private static final int MAX_GREETING_BYTES = 2048;
  private static final Pattern GREETING =
      Pattern.compile("\r\n(" + ClientState.SENTINEL_NAME.pattern() + "|KILL)\r\n");
  private static final String ARGUMENT = "\\$\\d+\r\n[^\r\n]*\r\n";
  private static final Pattern LOGIN =
      Pattern.compile("\\*[23]\r\n\\$4\r\nAUTH\r\n(" + ARGUMENT + "){1,2}");

  /** What a connection has shown itself to be. A full share drops its longest idle connection. */
  public enum Share {
    /** It has sent nothing. Sentinels count against this share too. */
    WAITING(16),
    SENTINEL(0),
    /** It has only logged in. */
    LOGIN(16),
    /** It claims to be a node of the group. */
    PROVING(16),
    NODE(32),
    PROXY(32),
    /** Its user may run CONFIG GET, CONFIG SET, CLIENT LIST or CLIENT KILL. */
    OPERATOR(8);

    final int connections;

    Share(int connections) {
      this.connections = connections;
    }

    /** The most connections above the limit. */
    public static int total() {
      return Arrays.stream(values()).mapToInt(share -> share.connections).sum();
    }
  }

  /** What may run above the limit in a self-managed group. */
  @FunctionalInterface
  public interface Rules {
    /** The share in which the session may run this command; null if it may not. */
    Share shareFor(Session session, Arguments command, Share current);
  }

  private final Sessions sessions;
  private final Timers timers;
  private final List<Slot> slots = new ArrayList<>();
  private final Map<Session, Slot> bySession = new LinkedHashMap<>();
  private boolean monitored;

  /** Null outside a self-managed group. */
  private Rules rules;

  ConnectionReserve(Sessions sessions, Timers timers) {
    this.sessions = sessions;
    this.timers = timers;
  }

  void sentinelSeen() {
    monitored = true;
  }

  void rules(Rules value) {
    rules = value;
  }

  boolean hasRules() {
    return rules != null;
  }

  /** The sessions that {@link Rules} restrict, which do not count against {@code maxclients}. */
  int restrictedSessions() {
    return bySession.size();
  }

  boolean holds(Session session) {
    return !bySession.isEmpty() && bySession.containsKey(session);
  }

  /** Takes a connection above the limit; null if it is to be refused at once. */
  ConnectionEvents hold(Connection connection, String refusal) {
    if (rules == null && (!monitored || in(Share.SENTINEL).size() == Share.WAITING.connections)) {
      return null;
    }
    return new Slot(connection, refusal);
  }

  /** Takes a client above the limit that another node or a proxy forwards. */
  void hold(Session relayed, String refusal) {
    new Slot(relayed.connection(), refusal).restrict(relayed);
  }

  void left(Session session) {
    if (holds(session)) {
      bySession.get(session).release();
    }
  }

  private List<Slot> in(Share share) {
    return slots.stream().filter(slot -> slot.share == share).toList();
  }

  /** False if the share is full and keeps what it has. */
  private boolean makeRoom(Share share) {
    List<Slot> others = in(share);
    int taken = others.size() + (share == Share.WAITING ? in(Share.SENTINEL).size() : 0);
    if (taken < share.connections) {
      return true;
    }
    Slot idlest = others.stream().min(Comparator.comparingLong(slot -> slot.activeMs)).get();
    if (share == Share.PROXY && sessions.nowMs() - idlest.activeMs < PROXY_IDLE_MS) {
      return false;
    }
    idlest.drop();
    return true;
  }

  /** Applies the rules before {@code runner}. It is in use only while a session is restricted. */
  CommandRunner guard(CommandRunner runner) {
    return new CommandRunner() {
      @Override
      public long beginBurst() {
        return runner.beginBurst();
      }

      @Override
      public void run(Session session, Arguments command) {
        Slot slot = bySession.get(session);
        if (slot == null || slot.admits(command)) {
          runner.run(session, command);
          return;
        }
        sessions.counters().connectionsRejected++;
        String error = slot.refusal.substring(1).strip();
        if (!runner.refuses(session, error, true)) {
          session.pushWriter().error(error);
          session.closeAfterReply("too many clients");
        }
      }

      @Override
      public RequestStream stream(Session session, Arguments outline) {
        return holds(session) ? null : runner.stream(session, outline);
      }

      @Override
      public boolean refuses(Session session, String error, boolean closes) {
        return runner.refuses(session, error, closes);
      }

      @Override
      public void prepare(Session session, RequestIndex requests) {
        runner.prepare(session, requests);
      }

      @Override
      public void endBurst(Session session) {
        runner.endBurst(session);
      }
    };
  }

  /** One such connection. Once it has a session, it passes its events on. */
  private final class Slot implements ConnectionEvents {
    private final Connection connection;
    private final String refusal;
    private final Timer timeout = timers.schedule(WAIT_MS, this::drop);
    private Share share = Share.WAITING;
    private long activeMs = sessions.nowMs();
    private Session session;

    Slot(Connection connection, String refusal) {
      this.connection = connection;
      this.refusal = refusal;
      makeRoom(share);
      slots.add(this);
    }

    void restrict(Session restricted) {
      session = restricted;
      bySession.put(restricted, this);
    }

    /** False if it had been released already. */
    boolean release() {
      timeout.cancel();
      bySession.remove(session);
      return slots.remove(this);
    }

    void drop() {
      if (!release()) {
        return;
      }
      if (session == null) {
        sessions.refuse(connection, refusal);
        connection.closeAfterFlush("too many clients");
      } else {
        sessions.counters().connectionsRejected++;
        session.close("too many clients");
      }
    }

    boolean admits(Arguments command) {
      activeMs = sessions.nowMs();
      if (sessions.shortage() == null) {
        return release();
      }
      Share next = rules.shareFor(session, command, share);
      if (next == null || (next != share && !makeRoom(next))) {
        return false;
      }
      timeout.cancel();
      share = next;
      return true;
    }

    @Override
    public void received(byte[] buffer, int offset, int length) {
      activeMs = sessions.nowMs();
      if (session != null) {
        session.received(buffer, offset, length);
      } else if (!slots.contains(this)) {
        return;
      } else if (rules != null) {
        restrict(open());
        sessions.noteMemory(session);
        session.received(buffer, offset, length);
      } else if (isGreeting(buffer, offset, length)) {
        admitSentinel(buffer, offset, length);
      } else {
        drop();
      }
      if (holds(session)
          && !session.isNodeLink()
          && session.parser().pendingBytes() > MAX_REQUEST_BYTES) {
        drop();
      }
    }

    private Session open() {
      Session opened = sessions.admit(connection);
      if (connection.isEncrypted()) {
        opened.secured();
      }
      return opened;
    }

    private void admitSentinel(byte[] buffer, int offset, int length) {
      timeout.cancel();
      share = Share.SENTINEL;
      session = open();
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
    public int readLimit() {
      return session == null ? MAX_REQUEST_BYTES : session.readLimit();
    }

    @Override
    public void drained() {
      if (session != null) {
        session.drained();
      }
    }

    @Override
    public void closed(String reason) {
      release();
      if (session != null) {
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
