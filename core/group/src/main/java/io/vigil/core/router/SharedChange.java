package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Phrase;

/** A change of users, scripts, functions or settings, whose reply waits for the other shards. */
final class SharedChange extends Fanout {
  private byte[] result;

  SharedChange(RoutedClient client, Request request) {
    super(client, request);
  }

  @Override
  boolean sendParts(Arguments words) {
    Lane lane = client.lanes.to(client.router.first());
    client.router.forgetScripts();
    if (result == null) {
      client.dispatch.noteSent(lane, request);
      lane.send(
          new Piece() {
            @Override
            void take(byte[] reply) {
              result = reply;
            }
          },
          words);
    }
    // A client needs the reply of SCRIPT LOAD or FUNCTION LOAD even if a shard lags.
    boolean mayFail =
        request.is("config|set")
            || request.is("ft.config|set")
            || request.command.fullName().startsWith("acl");
    // The primary knows best whether there are other shards. In a rolling restart it may lack
    // SHARDS.
    lane.send(
        new Piece() {
          @Override
          boolean failsWith(byte[] error) {
            return mayFail && !Replies.hasAt(error, 0, "-" + Phrase.UNKNOWN_COMMAND.error(""));
          }

          @Override
          void take(byte[] reply) {}
        },
        Arguments.of("SHARDS", "AWAIT"));
    return true;
  }

  @Override
  void merge(ByteQueue out) {
    if (!writeError(out, false)) {
      out.append(result, 0, result.length);
    }
  }
}
