package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.session.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A channel's input from its last checkpoint on, and what is known of it. It outlives failovers.
 *
 * <pre>
 *   input   | open transaction | may have run | has not run |
 *        keepFrom            done         everSent         end
 * </pre>
 */
final class Unanswered {
  static final long NOT_BLOCKED = Long.MIN_VALUE;

  final ByteQueue input = ByteQueue.forPipelines();
  final Attempts attempts;
  long keepFrom;
  long done;
  long everSent;

  /** Where the last request ends that is not kept; {@link Long#MAX_VALUE} while it arrives. */
  long streamedEnd;

  // Where the last command of these routes ends.
  private long writesEnd;
  private long unrepeatableEnd;
  private long diagnosticsEnd;

  // Since when the first command has blocked, and its Wait.resolved.
  long blockedMs = NOT_BLOCKED;
  ByteString resolved;

  /** Null unless a primary has reported a slow command. */
  private Suspicion suspicion;

  /** The commands may have stopped a primary, so the client must not resend even a read. */
  private boolean harmful;

  /** Null unless commands have been dropped, or are being refused. */
  private Outline outline;

  Unanswered(Attempts attempts) {
    this.attempts = attempts;
  }

  void append(Arguments command, RequestParser parser, Route route) {
    input.appendCommand(command, parser);
    if (route == Route.WRITE || route == Route.UNREPEATABLE) {
      writesEnd = input.end();
      unrepeatableEnd = route == Route.UNREPEATABLE ? writesEnd : unrepeatableEnd;
    } else if (route == Route.DIAGNOSTIC) {
      diagnosticsEnd = input.end();
    }
  }

  void append(byte[] commands, int offset, int length, int writesLength) {
    writesEnd = writesLength > 0 ? input.end() + writesLength : writesEnd;
    input.append(commands, offset, length);
  }

  // ---- what primaries report

  /** The primary of {@code epoch} is sent the input up to {@code end}. */
  void sent(long end, long epoch) {
    Invariant.check(keepFrom <= done && done <= input.end(), "unread input has been answered");
    if (end > done) {
      attempts.add(epoch);
    }
    everSent = Math.max(everSent, end);
  }

  void runs(long commandEnd, long epoch, boolean hasStoppedPrimary) {
    suspicion = suspicion == null ? new Suspicion() : suspicion;
    suspicion.report(commandEnd, epoch, hasStoppedPrimary);
  }

  void blocks(ByteString resolvedCommand, long sinceMs) {
    suspicion = null;
    attempts.clear();
    blockedMs = isBlocked() ? blockedMs : sinceMs;
    resolved = resolvedCommand == null ? resolved : resolvedCommand;
  }

  /** Nothing after {@code effectsEnd} has had an effect that a record would show. */
  void settled(long effectsEnd) {
    if (unrepeatableEnd <= done && !hasStoppedPrimary()) {
      everSent = Math.min(everSent, Math.max(done, effectsEnd));
    }
  }

  void answered(long position, long epoch) {
    done = position;
    if (outline != null && outline.dropTo(done)) {
      outline = null;
    }
    attempts.clear();
    if (everSent > done) {
      attempts.add(epoch);
    }
    blockedMs = NOT_BLOCKED;
    resolved = null;
  }

  void forget() {
    answered(input.end(), 0);
    keepFrom = done;
    input.restartAt(done);
    harmful = false;
  }

  // ---- their fate

  boolean isBlocked() {
    return blockedMs != NOT_BLOCKED;
  }

  boolean isStreaming() {
    return streamedEnd == Long.MAX_VALUE;
  }

  /** True if only the present primary has some of the commands. */
  boolean hasGap() {
    return input.start() > keepFrom;
  }

  boolean isKept() {
    return !hasGap() && !isStreaming();
  }

  boolean hasWrite() {
    return writesEnd > done;
  }

  boolean wasSent() {
    return everSent > done;
  }

  /** True if there are commands, and all are {@link Route#DIAGNOSTIC}. */
  boolean areDiagnostics() {
    return diagnosticsEnd > done && diagnosticsEnd == input.end();
  }

  boolean hasStoppedPrimary() {
    return suspicion != null && suspicion.forbids(done, 0);
  }

  /** True if the client must not resend the commands. */
  boolean isInDoubt() {
    return doubtEnd() > done;
  }

  private long doubtEnd() {
    return harmful || hasStoppedPrimary() ? everSent : Math.min(everSent, writesEnd);
  }

  /** For an idle client too, this is {@link Fate#NOT_RUN}. */
  Fate fate() {
    if (!isInDoubt() || !isKept()) {
      return isInDoubt() ? Fate.WRITE : Fate.NOT_RUN;
    }
    Fate fate = Fate.ofWrites(input, everSent);
    return fate == Fate.POP && isBlocked() && map(Arguments::count).size() == 1
        ? Fate.BLOCKED_POP
        : fate;
  }

  /** Why the primary of {@code epoch} must not be sent the commands; null if it may. */
  String objectionTo(long epoch, boolean repliesAreKnown) {
    harmful = attempts.objectionTo(epoch) != null;
    if (suspicion != null && suspicion.forbids(done, epoch)) {
      return Suspicion.OBJECTION;
    }
    if (hasGap()) {
      return "its primary was lost in the middle of a large pipeline";
    }
    if (wasSent() && (unrepeatableEnd > done || (!repliesAreKnown && hasWrite()))) {
      return "the outcome of its command is unknown";
    }
    return attempts.objectionTo(epoch);
  }

  /** One result for each command; none unless they are kept. */
  <T> List<T> map(Function<Arguments, T> function) {
    List<T> results = new ArrayList<>();
    if (isKept()) {
      Outline.parse(input, done, (command, end) -> results.add(function.apply(command)));
    }
    return results;
  }

  Outline outline() {
    outline = outline == null ? new Outline() : outline;
    if (!isStreaming()) {
      outline.extend(input, done);
    }
    return outline;
  }

  /** False if the commands cannot be given errors. */
  boolean list(Refusal to) {
    return outline().list(to, done, doubtEnd());
  }

  long heapBytes() {
    long resolvedBytes = resolved == null ? 0 : resolved.length();
    return input.heapBytes() + resolvedBytes + (outline == null ? 0 : outline.heapBytes());
  }
}
