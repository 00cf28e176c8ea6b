package io.vigil.core.router;

/** A command that a lane has been given, and whose reply it awaits. */
abstract class Exchange {
  /** The client's command that waits for it; null if none does. */
  abstract Request request();

  /** A command whose reply the router reads itself. */
  static class Part extends Exchange {
    /** Null if nothing waits for it. */
    Request request;

    /** The replies that it still gets, unless one is an error. */
    int repliesLeft = 1;

    Part(Request request) {
      this.request = request;
    }

    @Override
    Request request() {
      return request;
    }

    /** Takes each of its replies. */
    void answered(byte[] reply) {}

    /** Its lane has closed before it ran. */
    void returned() {}
  }
}
