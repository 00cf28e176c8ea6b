package io.vigil.core.observe;

import io.vigil.core.base.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The text of INFO under way: one {@code name:value} per line. */
public final class InfoText {
  private byte[] text = new byte[8192];
  private int length;

  public void field(String name, String value) {
    String shown = String.valueOf(value);
    begin(name, shown.length());
    append(shown.replace('\r', ' ').replace('\n', ' ')); // A name from a file may have them.
    endLine();
  }

  public void field(String name, long value) {
    begin(name, Numbers.MAX_LONG_CHARS);
    length = Numbers.writeLong(value, text, length);
    endLine();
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

  @Override
  public String toString() {
    return new String(text, 0, length, StandardCharsets.ISO_8859_1);
  }
}
