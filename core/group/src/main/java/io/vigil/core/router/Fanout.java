package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.resp.ByteQueue;

/** A request whose parts go to several lanes, and whose replies become one. */
abstract class Fanout {
  final RoutedClient client;
  final Request request;

  /** The first that a part has got, unless a later part is in doubt; or null. */
  String error;

  /** A part has been answered without an error. */
  boolean succeeded;

  /** What the replies of its parts take. */
  long keptBytes;

  private int pending;

  /** Some part has to be sent, or sent again. */
  private boolean incomplete = true;

  Fanout(RoutedClient client, Request request) {
    this.client = client;
    this.request = request;
  }

  /** Sends the parts that have not been answered; false, and none, if a slot has no owner. */
  abstract boolean sendParts(Arguments words);

  /** Writes the reply, once all parts have been answered. */
  abstract void merge(ByteQueue out);

  /** A part that is sent again if its lane closes before it runs. */
  abstract class Piece extends Exchange.Part {
    Piece() {
      super(Fanout.this.request);
      pending++;
    }

    /** Takes a reply, which may be an error. */
    abstract void take(byte[] reply);

    /** False if the request does not fail with this error. */
    boolean failsWith(byte[] error) {
      return true;
    }

    @Override
    void answered(byte[] reply) {
      if (request == null) {
        return;
      }
      if (!Replies.isError(reply)) {
        succeeded = true;
      } else if ((error == null || Replies.isInDoubt(reply)) && failsWith(reply)) {
        error = Replies.errorText(reply);
      }
      take(reply);
      if (repliesLeft == 0) {
        dismiss();
      }
    }

    /** The request no longer waits for it. */
    void dismiss() {
      if (--pending == 0 && !incomplete) {
        client.replies.finish(Fanout.this);
      }
    }

    @Override
    void returned() {
      pending--;
      incomplete = true;
    }
  }

  /** False if it must wait. */
  final boolean send(Arguments words) {
    if (!sendParts(words)) {
      return false;
    }
    incomplete = false;
    if (pending == 0) {
      client.replies.finish(this);
    }
    return true;
  }

  /** Call from {@link Piece#take}: {@link #sendParts} runs again once all lanes have answered. */
  final void sendMoreLater() {
    incomplete = true;
    client.dispatch.returned(request, false);
  }

  final void fail(String text) {
    error = error == null ? text : error;
    client.replies.finish(this);
  }

  /** Keeps a part's reply, and accounts for it. */
  final byte[] keep(byte[] reply) {
    keptBytes += reply.length;
    client.replies.keptBytes += reply.length;
    return reply;
  }

  /** True if it has written the error. */
  final boolean writeError(ByteQueue out, boolean writes) {
    if (error != null) {
      String rest = writes && succeeded ? " (the command was applied on other shards)" : "";
      write(out, Replies.error(error + rest));
    }
    return error != null;
  }

  static void write(ByteQueue out, String text) {
    out.append(Ascii.bytes(text), 0, text.length());
  }

  /** Adds the words from {@code from} up to {@code to}. */
  static Arguments add(Arguments target, Arguments words, int from, int to) {
    for (int i = from; i < to; i++) {
      target.add(words.array(i), words.offset(i), words.length(i));
    }
    return target;
  }
}
