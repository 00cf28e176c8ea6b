package io.vigil.core.resp;

import io.vigil.core.base.Arguments;

/**
 * The positions of the complete, ordinary requests at the start of a buffer. Scanning needs no
 * client state, so an I/O thread does it before it takes the core's lock. It stops at anything
 * else, which {@link RequestParser} then handles with its limits and errors.
 */
public final class RequestIndex {
  private static final int MAX_REQUESTS = UpcomingKeys.MOST + 1;
  private static final int MAX_ARGUMENTS = 512;
  private static final int MAX_DIGITS = 6;

  private final int[] offsets = new int[MAX_ARGUMENTS];
  private final int[] lengths = new int[MAX_ARGUMENTS];

  // Request i spans the bytes and the arguments from entry i to entry i + 1.
  private final int[] starts = new int[MAX_REQUESTS + 1];
  private final int[] firstArguments = new int[MAX_REQUESTS + 1];

  private byte[] buffer;
  private int count;
  private int next;
  private int position;

  /** Indexes {@code bytes[from, to)}, which must not change until {@link #clear}. */
  public void scan(byte[] bytes, int from, int to) {
    buffer = bytes;
    position = from;
    starts[0] = from;
    next = 0;
    count = 0;
    while (count < MAX_REQUESTS && scanRequest(bytes, to)) {
      starts[++count] = position;
    }
  }

  public void clear() {
    buffer = null;
    count = 0;
    next = 0;
  }

  private boolean scanRequest(byte[] bytes, int to) {
    int first = firstArguments[count];
    int end = first + header(bytes, to, '*');
    if (end <= first || end > MAX_ARGUMENTS) {
      return false;
    }
    for (int i = first; i < end; i++) {
      int length = header(bytes, to, '$');
      if (length < 0 || to - position < length + 2) {
        return false;
      }
      offsets[i] = position;
      lengths[i] = length;
      position += length + 2;
    }
    firstArguments[count + 1] = end;
    return true;
  }

  /** Consumes a line of {@code type} and a canonical number, which it returns; otherwise -1. */
  private int header(byte[] bytes, int to, char type) {
    int start = position;
    if (to - start < 4 || bytes[start] != type) {
      return -1;
    }
    int value = bytes[start + 1] - '0';
    if (value < 0 || value > 9) {
      return -1;
    }
    int at = start + 2;
    while (bytes[at] != '\r') {
      int digit = bytes[at] - '0';
      if (digit < 0 || digit > 9 || value == 0 || at - start > MAX_DIGITS || to - at < 3) {
        return -1;
      }
      value = value * 10 + digit;
      at++;
    }
    position = at + 2;
    return value;
  }

  /** The length of the request at {@code from}, scanned now if need be; 0 if it is not ordinary. */
  int lengthAt(byte[] bytes, int from, int to) {
    if (next == count || buffer != bytes || starts[next] != from) {
      scan(bytes, from, to);
    }
    return next == count ? 0 : starts[next + 1] - from;
  }

  /** Consumes the request that {@link #lengthAt} found. */
  void take(Arguments into) {
    into.view(buffer, offsets, lengths, firstArguments[next], firstArguments[next + 1]);
    next++;
  }

  /** True after the first of several requests has been taken: the moment to prefetch. */
  public boolean startsPipeline() {
    return next == 1 && count > 2;
  }

  /** Lists the keys of the remaining requests, up to the first that has none. */
  public void upcoming(UpcomingKeys keys) {
    keys.start(buffer);
    int end = Math.min(count, next + UpcomingKeys.MOST);
    for (int i = next; i < end && firstArguments[i] + 1 < firstArguments[i + 1]; i++) {
      keys.add(offsets[firstArguments[i] + 1], lengths[firstArguments[i] + 1]);
    }
  }
}
