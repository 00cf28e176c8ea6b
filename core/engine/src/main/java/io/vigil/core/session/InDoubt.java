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
 * Sends an error for each command that may have been applied, before its client is closed. Many
 * libraries resend what a closed connection has left unanswered, but none retries this error.
 */
public final class InDoubt {
  public static final String CODE = "INDOUBT";

  /** The most unread output that outlives its session, outside the memory budget. */
  private static final int MAX_UNREAD_BYTES = 1 << 20;

  /** The most unparsed input that gets errors at a close. They can be many times as large. */
  private static final int MAX_REFUSED_BYTES = 16 << 10;

  private static final long LINGER_MS = 1_000;
  private static final int LINGER_CHECKS = 10;
  private static final int OK_BYTES = "+OK\r\n".length();

  private final Sessions sessions;
  private final Log log;

  InDoubt(Sessions sessions, Log log) {
    this.sessions = sessions;
    this.log = log;
  }

  public static String error(String reason) {
    return CODE + " The client's command may have been applied: " + reason;
  }

  /** The error for a command that has not run, in a pipeline behind one that is in doubt. */
  public static String notApplied(String reason) {
    return "MASTERDOWN The client's command was not applied: " + reason;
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
    boolean answered =
        !output.isOverflown()
            && output.sendableBytes()
                <= Arithmetic.clamp(sessions.budget().slackBytes(), 0, MAX_UNREAD_BYTES)
            && (forwarded ? attachment.refuseUnanswered(reason) : replaceHeld(session, reason))
            && !output.isOverflown();
    boolean complete = session.client() != null || !session.input().hasMore();
    if (answered) {
      complete = complete || (waits && refusePending(session, reason));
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
  private static boolean holdsWrite(Session session) {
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

  /**
   * Refuses the commands that have been read behind an unfinished one; false if any are left. A
   * transaction is refused only as a whole.
   */
  private static boolean refusePending(Session session, String reason) {
    if (session.parser().isSkipping()
        || session.parser().pendingBytes() > MAX_REFUSED_BYTES
        || session.input().postponed() != null) {
      return false;
    }
    RequestParser pending = session.parser().lookAhead();
    Arguments command = new Arguments();
    boolean queueing = false;
    int unanswered = 0;
    while (pending.next(command) == RequestParser.Outcome.COMMAND) {
      queueing |= command.is(0, "MULTI");
      queueing &= !command.is(0, "EXEC") && !command.is(0, "DISCARD");
      for (unanswered++; !queueing && unanswered > 0; unanswered--) {
        session.pushWriter().error(notApplied(reason));
      }
    }
    return !queueing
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
    if (replaceHeld(session, reason)) {
      if (session.client() == null && !session.inTransaction()) {
        refusePending(session, reason);
      }
      session.connection().signalEnd();
    }
  }

  /** Replaces each held reply with the error; false if they cannot be counted. */
  public static boolean replaceHeld(Session session, String reason) {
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
      session.pushWriter().error(error(reason));
    }
    return true;
  }

  /**
   * Counts the commands whose replies are held. An unfinished transaction is left out, so that a
   * library resends it with its MULTI. Its last {@code +OK} is the reply to that MULTI.
   */
  private static int heldReplies(Session session, OutputBuffer output) {
    ReplyScanner scanner = new ReplyScanner();
    byte[] chunk = new byte[OutputBuffer.BLOCK_BYTES];
    int count = 0;
    int beforeMulti = 0;
    byte type = 0;
    long start = 0;
    for (long from = output.sendableBytes(); from < output.pendingBytes(); from += chunk.length) {
      int length = (int) Math.min(chunk.length, output.pendingBytes() - from);
      output.peek(from, chunk, 0, length);
      for (int at = 0; at < length; ) {
        if (scanner.isBetweenValues()) {
          type = chunk[at];
          start = from + at;
          count += type == '>' ? 0 : 1;
        }
        at = scanner.scan(chunk, at, length);
        if (scanner.isBetweenValues() && type == '+' && from + at - start == OK_BYTES) {
          beforeMulti = count - 1;
        }
      }
    }
    if (!scanner.isBetweenValues()) {
      return count;
    }
    if (isUnfinished(session)) {
      return count + 1;
    }
    boolean queueing =
        session.inTransaction()
            || (session.attachment() != null && session.attachment().isQueueing());
    return queueing && type != '*' ? beforeMulti : count;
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

  /** The same if its errors do not arrive, so that the rest of its pipeline may be held up too. */
  public void reportIfCutOff(Session session, String reason) {
    Runnable check =
        () -> {
          if (session.connection().hasUnacknowledgedOutput()) {
            reportUnanswered(session, reason);
          }
        };
    sessions.timers().schedule(LINGER_MS / 2, check);
  }

  /** The fields of CLIENT LIST that identify a client. */
  public static String describe(Session session) {
    return "id="
        + session.id()
        + " addr="
        + session.connection().remoteAddress()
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
