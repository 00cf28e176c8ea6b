package io.vigil.core.router;

/** A command that a lane has been given, and whose reply it awaits. */
abstract class Exchange {
  /** The client's command that waits for it; null if none does. */
  abstract Request request();

  /** A command whose reply the router reads itself. */
  static class Part extends Exchange {
    /** An unsubscribe without names is confirmed once for each that its lane has by then. */
    static final int UNTIL_NONE_LEFT = -1;

    /** Null if nothing waits for it. */
    Request request;

    /** The replies that it still gets, unless one is an error; or {@link #UNTIL_NONE_LEFT}. */
    int repliesLeft = 1;

    Part(Request request) {
      this.request = request;
    }

    @Override
    Request request() {
      return request;
    }

    /** Takes account of a reply; true if it is the last. */
    final boolean endsWith(byte[] reply, Lane lane) {
      boolean noneLeft = lane.listens && lane.subscriptionsAfter(reply) == 0;
      if (Replies.isError(reply) || (repliesLeft == UNTIL_NONE_LEFT && noneLeft)) {
        repliesLeft = 0;
      } else if (repliesLeft > 0) {
        repliesLeft--;
      }
      return repliesLeft == 0;
    }

    /** Takes each of its replies. */
    void answered(byte[] reply) {}

    /** Its lane has closed before it ran. */
    void returned() {}
  }
}
