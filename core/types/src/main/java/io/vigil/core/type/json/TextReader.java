package io.vigil.core.type.json;

import static io.vigil.core.type.json.Assembler.check;

import io.vigil.core.rdb.RdbException;

/**
 * Decodes stored JSON text that arrives in pieces. It follows the structure itself, and leaves
 * numbers, literals and escape sequences to {@link JsonParser}.
 */
final class TextReader {
  /** Far more than the longest decimal expansion of a double. */
  private static final int LONGEST_TOKEN = 4096;

  private static final int UNICODE_ESCAPE_BYTES = 6;

  private final Assembler document;

  /** The number, literal or escape sequence that is arriving. */
  private final Buffer token = new Buffer(Budget.unlimited(), 32);

  /** True after a comma or colon, until the next name or value begins. */
  private boolean separated;

  TextReader(Assembler document) {
    this.document = document;
  }

  void feed(byte[] input, int from, int to) throws RdbException {
    int at = from;
    while (at < to) {
      if (document.open == null || document.open.tag != Packed.STRING) {
        structure(input[at++]);
      } else if (token.size > 0 || input[at] == '\\') {
        escape(input[at++]);
      } else if (input[at] == '"') {
        document.end();
        at++;
      } else {
        at = characters(input, at, at + Math.min(to - at, Assembler.SPILL_BYTES));
      }
    }
  }

  /** The text has ended, and with it a number or literal that is the whole document. */
  void finish() throws RdbException {
    if (document.open == null) {
      endToken();
    }
  }

  private void structure(byte next) throws RdbException {
    switch (next) {
      case ' ', '\n', '\t', '\r' -> endToken();
      case ',', ':' -> separator(next);
      case '}' -> close(Packed.OBJECT);
      case ']' -> close(Packed.ARRAY);
      case '{' -> open(Packed.OBJECT);
      case '[' -> open(Packed.ARRAY);
      case '"' -> open(Packed.STRING);
      default -> {
        if (token.size == 0) {
          beginValue(false);
        }
        check(token.size < LONGEST_TOKEN, "number too long");
        token.put(next);
      }
    }
  }

  private void beginValue(boolean isString) throws RdbException {
    Assembler.Open open = document.open;
    check(!document.isComplete(), "trailing characters");
    check(open == null || separated == open.count > 0, "missing separator");
    check(open == null || isString || !open.awaitsName(), "member name is not a string");
    separated = false;
  }

  private void open(int tag) throws RdbException {
    endToken();
    beginValue(tag == Packed.STRING);
    document.begin(tag, Assembler.UNKNOWN_SIZE, null);
  }

  private void separator(byte mark) throws RdbException {
    endToken();
    Assembler.Open open = document.open;
    check(
        open != null && open.count > 0 && !separated && isAfterName(open) == (mark == ':'),
        "unexpected separator");
    separated = true;
  }

  private void close(int tag) throws RdbException {
    endToken();
    Assembler.Open open = document.open;
    check(
        open != null && open.tag == tag && !separated && !isAfterName(open), "unexpected bracket");
    document.end();
  }

  private static boolean isAfterName(Assembler.Open open) {
    return open.tag == Packed.OBJECT && !open.awaitsName();
  }

  private void endToken() throws RdbException {
    if (token.size > 0) {
      new JsonParser(token.array, 0, token.size, null, document.out).parse();
      token.size = 0;
      document.added(1);
    }
  }

  /** Copies a string's bytes up to its end or an escape, and returns where it stopped. */
  private int characters(byte[] input, int from, int to) throws RdbException {
    int at = from;
    for (; at < to && input[at] != '"' && input[at] != '\\'; at++) {
      check((input[at] & 0xff) >= ' ', "control character in a string");
    }
    document.out.put(input, from, at - from);
    document.added(at - from);
    return at;
  }

  private void escape(byte next) throws RdbException {
    token.put(next);
    if (token.size == escapeBytes()) {
      int before = document.out.size;
      new JsonParser(token.array, 1, token.size - 1, null, document.out).escape();
      token.size = 0;
      document.added(document.out.size - before);
    }
  }

  /** The length of the escape sequence, as far as it is known. A surrogate pair counts as one. */
  private int escapeBytes() {
    if (token.size < 2 || token.array[1] != 'u') {
      return 2;
    }
    boolean isPair =
        token.size >= UNICODE_ESCAPE_BYTES
            && (token.array[2] | 0x20) == 'd'
            && Character.digit(token.array[3], 16) >= 8
            && Character.digit(token.array[3], 16) < 12;
    return isPair ? 2 * UNICODE_ESCAPE_BYTES : UNICODE_ESCAPE_BYTES;
  }
}
