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
    long timeoutMs = declared.millis(words);
    if (timeoutMs == 0) {
      return words; // It waits forever, or is refused.
    }
    long leftMs = Math.max(1, timeoutMs - (nowMs - request.sentMs));
    Arguments shortened = Fanout.add(new Arguments(), words, 0, at);
    Fanout.add(shortened, Arguments.of(inMs ? "" + leftMs : Numbers.fixed(leftMs / 1e3, 3)), 0, 1);
    return Fanout.add(shortened, words, at + 1, words.count());
  }
}
