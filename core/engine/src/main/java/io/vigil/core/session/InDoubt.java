package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.env.Log;
import io.vigil.core.resp.ReplyScanner;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.spec.CommandFlag;

/**
 * Gives a client a {@link Refusal} before it is closed with a command that may have been applied.
 * Many libraries resend what a closed connection has left unanswered, but none retries this error.
 */
public final class InDoubt {
  public static final String CODE = "INDOUBT";

  /** The most unread output that outlives its session, outside the memory budget. */
  private static final int MAX_UNREAD_BYTES = 1 << 20;

  /** The most unparsed input that gets errors at a close. They can be many times as large. */
  private static final int MAX_REFUSED_BYTES = 16 << 10;

  private static final long LINGER_MS = 1_000;
  private static final int LINGER_CHECKS = 10;

  private final Sessions sessions;
  private final Log log;

  InDoubt(Sessions sessions, Log log) {
    this.sessions = sessions;
    this.log = log;
  }

  public static String error(String reason) {
    return CODE + " The client's command may have been applied: " + reason;
  }

  /** For a client that the server closes now: true if it has replies to receive first. */
  boolean answer(Session session, String reason) {
    Attachment attachment = session.attachment();
    boolean forwarded = attachment != null && attachment.isInDoubt();
    if (!forwarded && !holdsWrite(session)) {
      return false;
    }
    OutputBuffer output = session.connection().output();
    boolean waits = !forwarded && output.isHeld() && isUnfinished(session);
    Refusal refusal = new Refusal(session, reason);
    boolean answered =
        !output.isOverflown()
            && output.sendableBytes()
                <= Arithmetic.clamp(sessions.budget().slackBytes(), 0, MAX_UNREAD_BYTES)
            && (forwarded ? attachment.listUnanswered(refusal) : listHeld(session, refusal))
            && !output.isOverflown();
    boolean complete = session.client() != null || !session.input().hasMore();
    if (answered) {
      complete = complete || (waits && listPending(session, refusal));
      output.seal(); // A command that is still running must not add its reply.
      linger(session);
    }
    // redis-py resends all of a pipeline that is answered only in part.
    if (!answered || !complete) {
      reportUnanswered(session, reason);
    }
    return answered;
  }

  /** Relays and other nodes learn an outcome through their own protocols. */
  static boolean holdsWrite(Session session) {
    OutputBuffer output = session.connection().written();
    // A close also drops released replies that have not left yet. A router still reads a lane's.
    long safeEnd = session.client() == null ? output.consumedBytes() : releasedEnd(output);
    return (Math.min(session.output().writesEnd, output.writtenBytes()) > safeEnd
            || (output.isHeld() && isAtWork(session)))
        && session.isSubjectToBackpressure()
        && !session.isRelayed()
        && !session.isNodeLink()
        && !session.isGroupPeer()
        && !session.input().hasDialog();
  }

  private static long releasedEnd(OutputBuffer output) {
    return output.consumedBytes() + output.sendableBytes();
  }

  /** True in a script, or in another command that replies after it has had an effect. */
  private static boolean isAtWork(Session session) {
    return session.blockedReason() == BlockedReason.RUNNING
        || (session.blockedReason() == BlockedReason.WORK
            && !session.lastCommand().spec().has(CommandFlag.READONLY));
  }

  /** True if a command has begun, and replies later. */
  private static boolean isUnfinished(Session session) {
    return (session.isBlocked() && session.blockedReason() != BlockedReason.POSTPONED)
        || (session.attachment() != null && session.attachment().isWaiting());
  }

  /** Lists the commands that have been read behind an unfinished one; false if any are left. */
  private static boolean listPending(Session session, Refusal refusal) {
    if (session.parser().isSkipping()
        || session.parser().pendingBytes() > MAX_REFUSED_BYTES
        || session.input().postponed() != null) {
      return false;
    }
    RequestParser pending = session.parser().lookAhead();
    Arguments command = new Arguments();
    while (pending.next(command) == RequestParser.Outcome.COMMAND) {
      refusal.add(Refusal.Kind.of(command), false);
    }
    return !refusal.isInTransaction()
        && pending.pendingBytes() == 0
        && !session.connection().written().isOverflown();
  }

  /** Sends the errors at once, up to that of a command which is ending the process. */
  public static void answerFatal(Session session, long replyStart, String reason) {
    OutputBuffer output = session.connection().output();
    if (output.writtenBytes() == replyStart && !isAtWork(session)) {
      session.reply().error(error(reason));
    }
    if (!output.isHeld()) {
      output.holdFrom(replyStart);
    }
    Refusal refusal = new Refusal(session, reason);
    if (listHeld(session, refusal)) {
      if (session.client() == null && !session.inTransaction()) {
        listPending(session, refusal);
      }
      session.connection().signalEnd();
    }
  }

  /** Drops the held replies, and lists their commands; false if they cannot be counted. */
  public static boolean listHeld(Session session, Refusal refusal) {
    OutputBuffer output = session.connection().output();
    if (!output.isHeld()) {
      return true;
    }
    if (releasedEnd(output) == session.output().unalignedHold) {
      return false;
    }
    int count = heldReplies(session, output);
    output.releaseUpTo(releasedEnd(output));
    for (int i = 0; i < count; i++) {
      refusal.add(Refusal.Kind.OTHER, true);
    }
    return true;
  }

  /**
   * Counts the commands whose replies are held. An unfinished transaction is left out, so that a
   * library resends it with its MULTI.
   */
  private static int heldReplies(Session session, OutputBuffer output) {
    boolean queueing =
        session.inTransaction()
            || (session.attachment() != null && session.attachment().isQueueing());
    long end = queueing ? session.output().multiStart - output.consumedBytes() : Long.MAX_VALUE;
    end = Math.min(end, output.pendingBytes());
    ReplyScanner scanner = new ReplyScanner();
    byte[] chunk = new byte[OutputBuffer.BLOCK_BYTES];
    int count = 0;
    for (long from = output.sendableBytes(); from < end; from += chunk.length) {
      int length = (int) Math.min(chunk.length, end - from);
      output.peek(from, chunk, 0, length);
      for (int at = 0; at < length; at = scanner.scan(chunk, at, length)) {
        count += scanner.isBetweenValues() && chunk[at] != '>' ? 1 : 0;
      }
    }
    return count + (scanner.isBetweenValues() && isUnfinished(session) ? 1 : 0);
  }

  /** Logs and counts a client that is closed in doubt without all of its errors. */
  public void reportUnanswered(Session session, String reason) {
    if (session.client() != null) {
      session.connection().output().discard(); // The router answers for a lane that lost output.
      return;
    }
    log.warning(
        "Closing the client "
            + describe(session)
            + " with replies missing after a write that may have been applied, so its library may"
            + " repeat it ("
            + ++sessions.counters().unansweredCloses
            + " such clients so far): "
            + reason
            + ".");
  }

  /** The fields of CLIENT LIST that identify a client. */
  public static String describe(Session session) {
    return "id="
        + session.id()
        + " addr="
        + Sessions.shownAddress(session.connection())
        + " name="
        + (session.name() == null ? "" : session.name());
  }

  /** Lets a closing client read its last replies, which a reset for late input would destroy. */
  public void linger(Session session) {
    if (session.client() == null) {
      session.connection().linger();
      closeWhenDelivered(session, LINGER_CHECKS);
    }
  }

  private void closeWhenDelivered(Session session, int checksLeft) {
    Connection connection = session.connection();
    Runnable check =
        () -> {
          // A session's own limits apply to a slow reader.
          boolean sending = !session.isClosing() && !connection.written().isEmpty();
          if (sending || (checksLeft > 0 && connection.isDelivering())) {
            closeWhenDelivered(session, sending ? checksLeft : checksLeft - 1);
          } else {
            connection.close("its last replies have been sent");
          }
        };
    sessions.timers().schedule(LINGER_MS, check);
  }
}
