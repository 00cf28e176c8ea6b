package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Sequences;
import io.vigil.core.relay.Relay;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * A client's MULTI. Its first key chooses the shard, and it is queued again, without replies,
 * whenever that turns out to be another one.
 */
final class Transaction {
  static final String CROSS_SLOT =
      "CROSSSLOT Keys in request don't hash to the same slot. Give them one hash tag, as in"
          + " {user1}:name, or use a database that is not spread over the shards";

  /** Stands for a command that the router has refused, and fails the transaction. */
  private static final String[] REFUSAL = {Relay.REFUSED, "ERR refused by the router", ""};

  private final RoutedClient client;

  /** The commands that a shard has queued. Adjacent ones share an entry. */
  private final List<Span> queued = new ArrayList<>(1);

  private final List<Request> scripts = new ArrayList<>(0);
  private Request multi;
  private Request last;

  /** Only its lane still has its first commands. */
  private boolean dropped;

  /** Null if no key is watched. */
  private final Watch watch;

  int slot;

  /** The database of the next queued command. */
  long database;

  boolean changesState;

  /** Where it is queued; null before it has been sent. */
  private Lane lane;

  private boolean opening;
  private boolean failed;

  /** The error of all further commands once it cannot be queued; otherwise null. */
  private String error;

  /** Commands in the client's input. */
  private record Span(long start, long end, int commands) {}

  /** The keys that a client watches, which share a slot. */
  static final class Watch {
    final int slot;
    private Lane lane;

    /** A shard has watched some of them. */
    private boolean confirmed;

    private boolean broken;

    Watch(int slot) {
      this.slot = slot;
    }

    /** Its next command goes to {@code next}. */
    void moveTo(Lane next) {
      if (lane != next) {
        broken |= confirmed;
        if (lane != null && lane.closeReason == null) {
          lane.send(new Exchange.Part(null), Arguments.of("UNWATCH"));
        }
        lane = next;
      }
    }

    void confirm() {
      confirmed = true;
    }

    boolean isConfirmed() {
      return confirmed;
    }

    boolean isOn(Lane other) {
      return lane == other;
    }
  }

  Transaction(RoutedClient client, Watch watch) {
    this.client = client;
    this.watch = watch;
    this.slot = watch == null ? Request.NONE : watch.slot;
    this.database = client.session.database();
  }

  void add(Request request) {
    multi = multi == null ? request : multi;
    last = request;
    if (request.kind == Kind.EVAL) {
      scripts.add(request);
    }
  }

  int keptRequests() {
    return queued.size() + scripts.size();
  }

  /** Where the input starts that it needs, once all up to {@code answeredEnd} has been answered. */
  long keepFrom(long answeredEnd) {
    dropped |=
        !client.flow.mayKeepTransaction(answeredEnd - multi.start)
            && !opening
            && lane != null
            && slot != Request.NONE
            && lane.backend == client.router.ownerOf(slot);
    if (dropped) {
      scripts.clear();
    }
    return dropped ? answeredEnd : multi.start;
  }

  /** Sends one of its requests, or answers it; false if that must wait. */
  boolean send(Request request) {
    Dispatch dispatch = client.dispatch;
    boolean isBegun = lane != null && lane.closeReason == null;
    if (opening) {
      return false;
    }
    if (error != null) {
      if (request.isReliedOn()) {
        client.closeAfterReplies(ReplyOrder.UNSERVED);
      }
      client.replies.answer(request, request == multi ? Replies.OK : replyAfterError(request));
      return true;
    }
    if (slot == Request.NONE && !isBegun && (request == multi || request.kind == Kind.DISCARD)) {
      client.replies.answer(
          request, Replies.OK); // A shard that refuses MULTI fails all that follows.
      return true;
    }
    Backend backend =
        slot != Request.NONE
            ? client.router.ownerOf(slot)
            : isBegun ? lane.backend : client.router.anyUp();
    if (backend == null || dispatch.hasStalled(request)) {
      return giveUp(request);
    }
    Lane target = client.lanes.to(backend);
    if (dropped && target != lane) {
      return abort(request, "TRYAGAIN The transaction was too large to send to another shard");
    }
    if (request.kind == Kind.EXEC && changesState && target.inFlight != dispatch.inFlight) {
      return false; // Its reply closes the other lanes.
    }
    if (!dispatch.mayUse(target, request) || (target != lane && !begin(target, request))) {
      return false;
    }
    queue(request);
    return true;
  }

  /** Unless it has ended, it is queued again with its next request. Nothing may be in flight. */
  void leaveLane() {
    boolean hasEnded = last.done && (last.kind == Kind.EXEC || last.kind == Kind.DISCARD);
    if (!hasEnded && lane != null && lane.closeReason == null) {
      client.lanes.closeIf(each -> each == lane);
      client.lanes.complete();
    }
  }

  private boolean giveUp(Request request) {
    return client.dispatch.isOverdue(request) && abort(request, Dispatch.unserved(slot));
  }

  private boolean abort(Request request, String reason) {
    if (client.dispatch.inFlight > 0) {
      return false;
    }
    error = reason;
    client.lanes.closeIf(each -> each == lane);
    return send(request);
  }

  private String replyAfterError(Request request) {
    return switch (request.kind) {
      case DISCARD -> Replies.OK;
      case EXEC -> Replies.error("EXECABORT Transaction discarded because of: " + error);
      default -> Replies.error(error);
    };
  }

  /** False if the request must wait until the transaction is open in {@code target}. */
  private boolean begin(Lane target, Request request) {
    if (lane != null && client.dispatch.inFlight > 0) {
      return false;
    }
    client.lanes.closeIf(each -> each == lane);
    lane = target;
    client.lanes.complete();
    if (watch != null) {
      watch.moveTo(target);
    }
    if (request == multi) {
      return true;
    }
    // If this MULTI were refused, commands behind it would run one by one.
    opening = true;
    client.dispatch.choose(target, multi);
    client.queue.sendCopy(
        target,
        new Exchange.Part(request) {
          @Override
          void answered(byte[] reply) {
            opened(reply);
          }

          @Override
          void returned() {
            opening = false;
          }
        },
        multi);
    return false;
  }

  private void opened(byte[] reply) {
    opening = false;
    if (Replies.isError(reply)) {
      error = Replies.errorText(reply);
    } else if (failed) {
      lane.send(new Exchange.Part(null), Arguments.of(REFUSAL));
    } else {
      Exchange ignored = new Exchange.Part(null);
      for (Span span : queued) {
        client.queue.sendCopy(lane, ignored, span.start, (int) (span.end - span.start));
        for (int i = 1; i < span.commands; i++) {
          lane.await(ignored);
        }
      }
    }
  }

  private static boolean isQueued(Request request) {
    return request.kind != Kind.MULTI && request.kind != Kind.WATCH;
  }

  private void queue(Request request) {
    if (request.kind == Kind.EXEC) {
      scripts.forEach(each -> client.dispatch.shareScript(each, lane));
      lane.wantsState = changesState;
      if (watch != null && watch.broken && !failed) {
        request.replacement = client.session.protocol() == 3 ? "_\r\n" : "*-1\r\n";
        lane.send(new Exchange.Part(null), Arguments.of(REFUSAL));
      }
    } else if (request.replacement != null) {
      client.dispatch.noteSent(lane, request);
      Dispatch.countIfCrossSlot(request, () -> lane);
      lane.send(request, Arguments.of(REFUSAL));
      return;
    }
    dropped |= request.streamed != null;
    client.dispatch.send(lane, request);
  }

  /** {@code failure} is the error that one of its requests has got, or null. */
  void answered(Request request, byte[] failure) {
    if (request.kind == Kind.EXEC && changesState) {
      client.lanes.adopt(lane);
      client.lanes.closeIf(each -> each != lane && !each.listens);
      client.lanes.complete();
    } else if (failure != null && request == multi) {
      error = Replies.errorText(failure);
      if (Replies.isRelayError(failure)) {
        request.replacement = Replies.OK; // Its further commands must not run one by one.
      } else {
        client.intake.refused(this);
      }
    } else if (failure != null && request.kind == Kind.DISCARD && !Replies.isRelayError(failure)) {
      client.closeAfterReplies("its transaction is still open");
    } else if (failure != null) {
      failed |= isQueued(request);
    } else if (isQueued(request)) {
      boolean adjacent = !queued.isEmpty() && Sequences.last(queued).end == request.start;
      Span before =
          adjacent ? Sequences.removeLast(queued) : new Span(request.start, request.start, 0);
      queued.add(new Span(before.start, request.start + request.length, before.commands + 1));
    }
  }
}
