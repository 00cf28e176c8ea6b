package io.vigil.core.sentinel.command;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.sentinel.failover.Voter;
import io.vigil.core.session.Session;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Replies to vote requests that wait for an fsync. All groups share one connection between two
 * Sentinels, so blocking it would cost one fsync per vote. Instead its output is held and its
 * commands go on, and their votes join the same save.
 */
final class VoteReplies {
  /** A reply that has a gap in place of its vote. */
  private static final class Pending {
    OutputBuffer.Gap gap;

    /** Where the reply starts, not counting the votes of its queue. */
    long position;

    byte[] vote;
  }

  /** One connection's pending replies, which are completed in order. */
  private static final class Queue {
    final ArrayDeque<Pending> replies = new ArrayDeque<>();
    long filledBytes;
  }

  private final Map<Session, Queue> queues = new HashMap<>();

  /** Starts the reply to the running command of {@code session}; the outcome completes it. */
  Voter.Outcome begin(Session session, boolean down) {
    OutputBuffer output = session.connection().output();
    ReplyWriter reply = session.reply();
    if (reply.output() != output) {
      return (leader, epoch) -> {}; // CLIENT REPLY OFF
    }
    Queue queue = queues.computeIfAbsent(session, any -> new Queue());
    Pending pending = new Pending();
    pending.position = output.writtenBytes() - queue.filledBytes;
    if (queue.replies.isEmpty()) {
      output.holdFrom(output.writtenBytes());
    }
    queue.replies.add(pending);
    reply.array(3);
    reply.integer(down ? 1 : 0);
    pending.gap = output.gap();
    return (leader, epoch) -> {
      String name = leader == null ? "*" : leader;
      String vote = "$" + name.length() + "\r\n" + name + "\r\n:" + epoch + "\r\n";
      pending.vote = vote.getBytes(StandardCharsets.ISO_8859_1);
      release(session, queue);
    };
  }

  private void release(Session session, Queue queue) {
    if (session.isClosing()) {
      queues.remove(session);
      return;
    }
    OutputBuffer output = session.connection().output();
    while (!queue.replies.isEmpty() && queue.replies.peek().vote != null) {
      Pending complete = queue.replies.remove();
      output.fill(complete.gap, complete.vote);
      queue.filledBytes += complete.vote.length;
    }
    if (queue.replies.isEmpty()) {
      queues.remove(session);
      output.releaseHold();
    } else {
      output.holdFrom(queue.replies.peek().position + queue.filledBytes);
    }
    session.flush();
  }
}
