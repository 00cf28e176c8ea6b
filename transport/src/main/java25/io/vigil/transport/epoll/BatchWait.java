package io.vigil.transport.epoll;

/**
 * Decides how many requests a busy loop waits for before it wakes, like a network card's adaptive
 * interrupt coalescing. Sleeping and waking for every request costs more than executing it.
 *
 * <p>A batch is at most a quarter of the sockets that are sending, so clients that wait for their
 * replies cannot stall it. Where requests are too rare to fill one, the loop hardly ever waits.
 */
final class BatchWait {
  /** The most that batching adds to a request's latency. */
  static final int MAX_MICROS = 100;

  private static final int MIN_BATCH = 4;
  private static final int MAX_BATCH = 16;
  private static final int SENDERS_PER_REQUEST = 4;
  private static final int WINDOW_REQUESTS = 256;
  private static final int MAX_BACKOFF_WAITS = 256;

  private int window = 1;
  private int windowRequests;
  private int windowSenders;
  private int batch;
  private int arrived;
  private boolean batching;
  private int backoffWaits;
  private int waitsToSkip;

  /**
   * Counts a request.
   *
   * @param lastWindow what the last call for the same socket returned, or 0
   */
  int received(int lastWindow) {
    int current = window;
    arrived++;
    windowSenders += lastWindow == current ? 0 : 1;
    if (++windowRequests == WINDOW_REQUESTS) {
      batch = Math.min(MAX_BATCH, windowSenders / SENDERS_PER_REQUEST);
      window++;
      windowRequests = 0;
      windowSenders = 0;
    }
    return current;
  }

  /** Call before each wait. Returns the completions to wait for; 1 means no batching. */
  int next() {
    if (batching) {
      backoffWaits = arrived >= MIN_BATCH ? 0 : Math.min(2 * backoffWaits + 1, MAX_BACKOFF_WAITS);
      waitsToSkip = backoffWaits;
    }
    arrived = 0;
    batching = batch >= MIN_BATCH && waitsToSkip == 0;
    waitsToSkip = Math.max(0, waitsToSkip - 1);
    return batching ? batch : 1;
  }
}
