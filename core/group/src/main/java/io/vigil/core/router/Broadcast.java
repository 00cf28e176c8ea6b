package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.List;

/** WAIT, or a command that ends a wait or a script. Several shards get it unchanged. */
final class Broadcast extends Fanout {
  private final List<Backend> unanswered;
  private final List<byte[]> replies = new ArrayList<>();

  Broadcast(RoutedClient client, Request request, List<Backend> targets) {
    super(client, request);
    unanswered = new ArrayList<>(targets);
  }

  @Override
  boolean sendParts(Arguments words) {
    for (Backend backend : unanswered) {
      Piece piece =
          new Piece() {
            @Override
            void take(byte[] reply) {
              unanswered.remove(backend);
              replies.add(reply);
            }
          };
      client.lanes.to(backend.hasLeft ? client.router.first() : backend).send(piece, words);
    }
    return true;
  }

  @Override
  void merge(ByteQueue out) {
    if (request.kind == Kind.INTERRUPT ? succeeded : error == null) {
      replies.removeIf(Replies::isError);
      write(out, request.kind == Kind.WAIT ? least() : anySuccess());
      return;
    }
    for (byte[] reply : replies) {
      if (Replies.hasAt(reply, 0, "-UNKILLABLE")) {
        error = Replies.errorText(reply); // The other shards only say that they are not busy.
      }
    }
    writeError(out, false);
  }

  private String anySuccess() {
    if (replies.get(0)[0] != ':') {
      return Replies.OK;
    }
    return replies.stream().anyMatch(each -> Replies.number(each, 0) > 0) ? ":1\r\n" : ":0\r\n";
  }

  private String least() {
    long first = Long.MAX_VALUE;
    long second = Long.MAX_VALUE;
    boolean pair = replies.get(0)[0] == '*';
    for (byte[] reply : replies) {
      int at = pair ? Replies.nextLine(reply, 0) : 0;
      first = Math.min(first, Replies.number(reply, at));
      second = pair ? Math.min(second, Replies.number(reply, Replies.nextLine(reply, at))) : 0;
    }
    return pair ? "*2\r\n:" + first + "\r\n:" + second + "\r\n" : ":" + first + "\r\n";
  }
}
