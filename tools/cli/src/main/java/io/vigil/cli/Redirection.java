package io.vigil.cli;

import io.vigil.core.base.Numbers;
import io.vigil.core.resp.Reply;

/**
 * Where a node of a cluster says that a command belongs: {@code MOVED slot host:port}, or {@code
 * ASK slot host:port} while a slot is on its way.
 */
record Redirection(boolean ask, String slot, String host, int port) {
  /** What {@code reply} says; null when it is no redirection. No host means {@code asked}. */
  static Redirection of(Reply reply, String asked) {
    if (!(reply instanceof Reply.Failure failure)) {
      return null;
    }
    String[] words = failure.utf8().split(" ");
    boolean ask = words[0].equals("ASK");
    int colon = words.length == 3 ? words[2].lastIndexOf(':') : -1;
    if (colon < 0 || !ask && !words[0].equals("MOVED")) {
      return null;
    }
    String host = words[2].substring(0, colon);
    int port = (int) Numbers.leadingLong(words[2].substring(colon + 1));
    return new Redirection(ask, words[1], host.isEmpty() ? asked : host, port);
  }
}
