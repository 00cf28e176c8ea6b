package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;

/** Shortens the timeout of a blocking command that follows its slot to another shard. */
final class RemainingWait {
  private static final int BLMOVEM_TIMEOUT = 5;

  private RemainingWait() {}

  static Arguments of(Request request, Arguments sent, long nowMs) {
    Arguments words =
        request.resolved == null
            ? sent
            : RoutedClient.parse(request.resolved, 0, request.resolved.length);
    boolean inMs = request.command.fullName().startsWith("xread");
    int at = inMs ? blockOption(words) : timeoutOf(request, words);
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

  private static int timeoutOf(Request request, Arguments words) {
    return switch (request.command.fullName()) {
      case "blmpop", "bzmpop" -> 1;
      case "blmovem" -> BLMOVEM_TIMEOUT;
      default -> words.count() - 1;
    };
  }

  /** Where the value of BLOCK is, or -1. */
  private static int blockOption(Arguments words) {
    int at = 1;
    while (at + 1 < words.count() && !words.is(at, "STREAMS")) {
      if (words.is(at, "BLOCK")) {
        return at + 1;
      }
      at += words.is(at, "GROUP") ? 3 : words.is(at, "NOACK") ? 1 : 2;
    }
    return -1;
  }
}
