package io.vigil.core.type.json;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/** Prints values as JSON text. */
final class JsonPrinter {
  /** The INDENT, NEWLINE and SPACE options of JSON.GET. */
  record Style(byte[] indent, byte[] newline, byte[] space) {
    static final Style COMPACT = new Style(new byte[0], new byte[0], new byte[0]);
  }

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;

  private final Buffer out;
  private final Style style;
  private int level;

  JsonPrinter(Buffer out, Style style) {
    this.out = out;
    this.style = style;
  }

  void value(Value value) {
    switch (value.kind()) {
      case NULL -> out.ascii("null");
      case BOOLEAN -> out.ascii(value.isTrue() ? "true" : "false");
      case INTEGER -> {
        if (value.isUnsigned()) {
          out.ascii(Long.toUnsignedString(value.integer()));
        } else {
          out.decimal(value.integer());
        }
      }
      case NUMBER -> {
        if (value.array[value.at] >= Packed.DECIMAL) {
          Decimals.print(Packed.digits(value.array, value.at), value.array[value.at + 1], out);
        } else {
          Decimals.print(value.real(), out);
        }
      }
      case STRING -> string(value);
      case OBJECT -> object(value);
      case ARRAY -> array(value);
    }
  }

  private void object(Value object) {
    Value first = object.first();
    open('{');
    for (Value member = first; member != null; member = member.next()) {
      member(member == first, member.name());
      value(member);
    }
    close('}', first == null);
  }

  private void array(Value array) {
    Precision precision = array.precision();
    Value first = array.first();
    open('[');
    for (Value element = first; element != null; element = element.next()) {
      element(element == first);
      if (precision == Precision.F64) {
        value(element);
      } else {
        Decimals.print(precision.shorten(element.real()), out);
      }
    }
    close(']', first == null);
  }

  /** Prints the values as one array. */
  void list(List<Value> values) {
    open('[');
    for (int i = 0; i < values.size(); i++) {
      element(i == 0);
      value(values.get(i));
    }
    close(']', values.isEmpty());
  }

  void open(char bracket) {
    out.put(bracket);
    level++;
  }

  private void element(boolean first) {
    if (!first) {
      out.put(',');
    }
    newLine();
  }

  /** Prints what precedes a member's value. */
  void member(boolean first, Value name) {
    element(first);
    string(name);
    out.put(':');
    if (style != Style.COMPACT) {
      out.put(style.space);
    }
  }

  void close(char bracket, boolean empty) {
    level--;
    if (!empty) {
      newLine();
    }
    out.put(bracket);
  }

  private void newLine() {
    if (style != Style.COMPACT) {
      out.put(style.newline);
      for (int i = 0; i < level && style.indent.length > 0; i++) {
        out.put(style.indent);
      }
    }
  }

  private void string(Value string) {
    out.put('"');
    for (int i = 0; i < string.runs(); i++) {
      escaped(string.runArray(i), string.runStart(i), string.runEnd(i));
    }
    out.put('"');
  }

  private void escaped(byte[] text, int from, int to) {
    int plain = from;
    int at = from;
    while (at <= to - Long.BYTES && !needsEscape((long) LONGS.get(text, at))) {
      at += Long.BYTES;
    }
    for (; at < to; at++) {
      int c = text[at];
      if (c == '"' || c == '\\' || c >= 0 && c < ' ') {
        out.put(text, plain, at - plain);
        plain = at + 1;
        escape(c);
      }
    }
    out.put(text, plain, to - plain);
  }

  /** True if any of eight bytes is a quote, a backslash or a control character. */
  private static boolean needsEscape(long bytes) {
    long quotes = bytes ^ ONES * '"';
    long backslashes = bytes ^ ONES * '\\';
    long borrows = (bytes - ONES * ' ') | (quotes - ONES) | (backslashes - ONES);
    return (borrows & ~bytes & ONES << 7) != 0;
  }

  private void escape(int c) {
    out.put('\\');
    int known = "\"\\\b\f\n\r\t".indexOf(c);
    if (known >= 0) {
      out.put("\"\\bfnrt".charAt(known));
    } else {
      out.ascii("u00");
      out.put(Character.forDigit(c >> 4, 16));
      out.put(Character.forDigit(c & 15, 16));
    }
  }
}
