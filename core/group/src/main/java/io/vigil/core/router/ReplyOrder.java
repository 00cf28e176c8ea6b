package io.vigil.core.router;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.Refusal;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.function.Consumer;

/** Writes a routed client's replies and pushes in order, and keeps those that come early. */
final class ReplyOrder {
  static final String UNSERVED = "no shard has run a command that its next ones rely on";

  /** Larger than a channel's, since it is shared by all lanes. */
  static final int WINDOW_BYTES = 1 << 20;

  private final Session session;
  private final Sessions sessions;
  private final RequestQueue queue;
  private final Consumer<Request> passed;
  private final Consumer<String> closeLater;

  /** Of replies and pushes that wait for their turn. */
  long keptBytes;

  /** Part of the reply of the oldest request has been passed on. */
  private boolean streaming;

  boolean wrote;
  boolean hasAnsweredWrite;

  /** Takes all output while it has any; otherwise null. */
  Spool spool;

  ReplyOrder(
      Session session,
      Sessions sessions,
      RequestQueue queue,
      Consumer<Request> passed,
      Consumer<String> closeLater) {
    this.session = session;
    this.sessions = sessions;
    this.queue = queue;
    this.passed = passed;
    this.closeLater = closeLater;
  }

  /** {@code reply} is null if it has been written. */
  void answered(Request request, byte[] reply) {
    if (request.transaction != null) {
      request.transaction.answered(request, reply != null && Replies.isError(reply) ? reply : null);
    } else if (request.watch != null && (reply == null || !Replies.isError(reply))) {
      request.watch.confirm();
    }
    if (request.replacement != null) {
      answer(request, request.replacement);
    } else if (reply != null) {
      write(request, reply, 0, reply.length);
    }
    request.done = true;
    if (request == queue.head) {
      deliver();
    }
  }

  /** Answers without a shard. */
  void answer(Request request, String reply) {
    write(request, ByteString.of(reply).array(), 0, reply.length());
    request.done = true;
  }

  void finish(Fanout fanout) {
    ByteQueue reply = new ByteQueue();
    if (hasMemoryFor(fanout.keptBytes)) {
      fanout.merge(reply);
      write(fanout.request, reply.array(), reply.indexOf(0), reply.size());
    }
    keptBytes -= fanout.keptBytes;
    fanout.request.fanout = null;
    fanout.request.done = true;
  }

  void write(Request request, byte[] bytes, int offset, int length) {
    Invariant.check(!request.done, "a request is answered twice");
    if (!request.emitted && Replies.isRelayError(bytes, offset, length) && request.isReliedOn()) {
      closeLater.accept(UNSERVED);
    }
    request.emitted = true;
    if (request.muted) {
      return;
    }
    if (request == queue.head && request.output == null) {
      streaming = true;
      emit(bytes, offset, length);
    } else {
      request.output = keep(request.output, bytes, offset, length);
    }
  }

  /**
   * Whose reply the lane's pushes wait for, or null: an invalidation must not overtake the value
   * that it cancels.
   */
  Request precedingRequest(Lane lane) {
    if (queue.head != null && (lane.answered == null || lane.answered.start < queue.head.start)) {
      lane.answered = streaming || queue.head.pushes != null ? queue.head : null;
    }
    return queue.head == null ? null : lane.answered;
  }

  void push(Lane lane, byte[] value) {
    if (precedingRequest(lane) == null) {
      emit(value, 0, value.length);
    } else {
      lane.answered.pushes = keep(lane.answered.pushes, value, 0, value.length);
    }
  }

  private ByteQueue keep(ByteQueue kept, byte[] bytes, int offset, int length) {
    ByteQueue target = kept == null ? new ByteQueue() : kept;
    append(target, bytes, offset, length);
    keptBytes += length;
    return target;
  }

  void append(ByteQueue target, byte[] bytes, int offset, int length) {
    if (hasMemoryFor((long) target.size() + length)) {
      target.append(bytes, offset, length);
    }
  }

  /** False if the client has been closed, because so large a reply could not be copied. */
  private boolean hasMemoryFor(long bytes) {
    sessions.budget().growFor(4 * bytes);
    if (bytes > WINDOW_BYTES && 2 * bytes > sessions.budget().freeBytes() && !session.isClosing()) {
      sessions.evictClient(session);
    }
    return !session.isClosing();
  }

  private void emit(byte[] bytes, int offset, int length) {
    if (spool == null) {
      writeToSession(bytes, offset, length);
    } else {
      append(spool.unsent, bytes, offset, length);
    }
  }

  void writeToSession(byte[] bytes, int offset, int length) {
    wrote = true;
    session.pushWriter().output().write(bytes, offset, length);
  }

  private void emit(ByteQueue kept) {
    keptBytes -= kept.size();
    emit(kept.array(), kept.indexOf(0), kept.size());
  }

  /**
   * Writes the kept replies, and lists the missing ones; false if a reply is cut short. It leaves
   * out the {@code unfinished} transaction, which a library then resends with its MULTI.
   */
  boolean listRest(Transaction unfinished, Refusal refusal) {
    for (Request request = queue.head; request != null; request = request.next) {
      if (request.torn || spool != null) {
        return false;
      }
      if (unfinished != null && request.transaction == unfinished) {
        break;
      }
      if (request.output != null) {
        writeToSession(request.output.array(), request.output.indexOf(0), request.output.size());
      }
      boolean inDoubt = request.mayHaveWritten() || request.transaction != null;
      int missing = request.done || request.muted ? 0 : request.commands - request.replies;
      for (int i = 0; i < missing; i++) {
        refusal.add(Refusal.Kind.OTHER, inDoubt);
      }
    }
    return spool == null;
  }

  boolean deliver() {
    Request first = queue.head;
    while (queue.head != null && !session.isClosing()) {
      Request request = queue.head;
      if (request.output != null) {
        streaming = true;
        emit(request.output);
        request.output = null;
      }
      if (!request.done) {
        break;
      }
      streaming = false;
      if (request.mayHaveWritten()) {
        session.output().noteWrite();
        hasAnsweredWrite = true;
      }
      if (request.pushes != null) {
        emit(request.pushes);
        request.pushes = null;
      }
      queue.removeHead();
      passed.accept(request);
    }
    return queue.head != first;
  }
}
