package io.vigil.core.resp;

/** Finds where each RESP value ends in a stream that arrives in pieces. It copies nothing. */
public final class ReplyScanner {
  /** The values that the present one still needs, itself included. */
  private long values;

  private long bulkBytes;
  private byte type;
  private long number;
  private boolean negative;

  public boolean isBetweenValues() {
    return values == 0;
  }

  /** Returns where the present value ends, or {@code end} if it goes on. */
  public int scan(byte[] bytes, int from, int end) {
    int at = from;
    values = Math.max(values, 1);
    while (at < end && values > 0) {
      if (bulkBytes > 0) {
        int skipped = (int) Math.min(bulkBytes, end - at);
        at += skipped;
        bulkBytes -= skipped;
        values -= bulkBytes == 0 ? 1 : 0;
      } else if (type == 0) {
        type = bytes[at++];
        number = 0;
        negative = false;
      } else {
        at = scanLine(bytes, at, end);
      }
    }
    return at;
  }

  private int scanLine(byte[] bytes, int from, int end) {
    for (int at = from; at < end; at++) {
      byte next = bytes[at];
      if (next >= '0') {
        number = 10 * number + next - '0';
      } else if (next == '\n') {
        endLine();
        return at + 1;
      } else if (next == '-') {
        negative = true;
      }
    }
    return end;
  }

  private void endLine() {
    switch (negative ? 0 : type) {
      case '$', '=', '!' -> bulkBytes = number + 2;
      case '*', '~', '>' -> values += number - 1;
      case '%' -> values += 2 * number - 1;
      case '|' -> values += 2 * number; // Attributes precede the value.
      default -> values--;
    }
    type = 0;
  }
}
