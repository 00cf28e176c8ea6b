package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Invariant;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.Routing.Kind;

/** A routed client's unanswered requests, in the order in which it has sent them. */
final class RequestQueue {
  /** The commands of the queue, and of the transactions that it belongs to. */
  final ByteQueue input = ByteQueue.forPipelines();

  /** The oldest request whose reply has not been passed on, or null. */
  Request head;

  Request tail;

  /** Each command of a batch counts, since it may be split. */
  int requests;

  /** The first request that has not been sent, or null. */
  Request unsent;

  private final Session session;

  RequestQueue(Session session) {
    this.session = session;
  }

  Request add(Command command, Kind kind, Arguments words) {
    long start = input.end();
    input.appendCommand(words, session.parser());
    Request request = new Request(command, kind, start, (int) (input.end() - start));
    if (head == null) {
      head = request;
    } else {
      tail.next = request;
    }
    tail = request;
    requests++;
    unsent = unsent == null ? request : unsent;
    return request;
  }

  void extendTail(Arguments words) {
    input.appendCommand(words, session.parser());
    tail.length = (int) (input.end() - tail.start);
    tail.commands++;
    requests++;
  }

  /** Views that are valid until the next request is added or passed on. */
  Arguments words(Request request) {
    return parse(input.array(), input.indexOf(request.start), request.length);
  }

  static Arguments parse(byte[] command, int offset, int length) {
    Arguments words = new Arguments();
    RequestParser.of(command, offset, length).next(words);
    return words;
  }

  RequestParser parserOf(Request request) {
    return RequestParser.of(input.array(), input.indexOf(request.start), request.length);
  }

  void sendCopy(Lane lane, Exchange exchange, Request request) {
    if (request.streamed == null) {
      sendCopy(lane, exchange, request.start, request.length);
    } else {
      request.streamed.sendTo(lane);
    }
  }

  void sendCopy(Lane lane, Exchange exchange, long start, int length) {
    Invariant.check(input.start() <= start, "a command is sent that is no longer kept");
    lane.send(exchange, input.array(), input.indexOf(start), length);
  }

  void removeHead() {
    Request request = head;
    head = request.next;
    request.next = null;
    requests -= request.commands;
    unsent = unsent == request ? head : unsent;
    tail = head == null ? null : tail;
  }
}
