package io.vigil.core.observe;

import io.vigil.core.base.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The text of INFO under way: one {@code name:value} per line. */
public final class InfoText {
  private static final int KEPT_BYTES = 16 * 1024;

  private byte[] text = new byte[KEPT_BYTES];
  private int length;

  public void field(String name, String value) {
    String shown = String.valueOf(value);
    begin(name, shown.length());
    boolean isOneLine = shown.indexOf('\r') < 0 && shown.indexOf('\n') < 0;
    // A name from a file may have line breaks.
    append(isOneLine ? shown : shown.replace('\r', ' ').replace('\n', ' '));
    endLine();
  }

  public void field(String name, long value) {
    begin(name, Numbers.MAX_LONG_CHARS);
    length = Numbers.writeLong(value, text, length);
    endLine();
  }

  /** Begins a new text in the same array, unless that has had to grow. */
  void clear() {
    text = text.length > KEPT_BYTES ? new byte[KEPT_BYTES] : text;
    length = 0;
  }

  void title(String title) {
    reserve(title.length() + 6);
    // An empty line stands between sections.
    if (length > 0) {
      endLine();
    }
    append("# ");
    append(title);
    endLine();
  }

  private void begin(String name, int valueBytes) {
    reserve(name.length() + valueBytes + 3);
    append(name);
    text[length++] = ':';
  }

  private void reserve(int bytes) {
    if (text.length - length < bytes) {
      text = Arrays.copyOf(text, 2 * (length + bytes));
    }
  }

  @SuppressWarnings("deprecation") // Texts have one byte per character.
  private void append(String part) {
    part.getBytes(0, part.length(), text, length);
    length += part.length();
  }

  private void endLine() {
    text[length++] = '\r';
    text[length++] = '\n';
  }

  /** The array whose first {@link #length} bytes are the text. */
  public byte[] array() {
    return text;
  }

  public int length() {
    return length;
  }

  @Override
  public String toString() {
    return new String(text, 0, length, StandardCharsets.ISO_8859_1);
  }
}
