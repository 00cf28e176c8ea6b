package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.spec.Routing;

/** Shortens the timeout of a blocking command that follows its slot to another shard. */
final class RemainingWait {
  private RemainingWait() {}

  static Arguments of(Request request, Arguments sent, long nowMs) {
    Arguments words =
        request.resolved == null
            ? sent
            : RequestQueue.parse(request.resolved, 0, request.resolved.length);
    Routing.Timeout declared = request.command.routing().timeout();
    boolean inMs = declared.inMs();
    int at = declared.index().applyAsInt(words);
    double timeout =
        at < 0 ? 0 : Numbers.parseDouble(words.array(at), words.offset(at), words.length(at));
    if (!(timeout > 0 && timeout < Integer.MAX_VALUE)) {
      return words; // It waits forever, or is refused.
    }
    long leftMs = Math.max(1, (long) (inMs ? timeout : 1000 * timeout) - (nowMs - request.sentMs));
    Arguments shortened = Fanout.add(new Arguments(), words, 0, at);
    Fanout.add(shortened, Arguments.of(inMs ? "" + leftMs : Numbers.fixed(leftMs / 1e3, 3)), 0, 1);
    return Fanout.add(shortened, words, at + 1, words.count());
  }
}
