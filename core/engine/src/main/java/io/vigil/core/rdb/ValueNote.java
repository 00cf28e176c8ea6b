package io.vigil.core.rdb;

import io.vigil.core.base.Arguments;
import io.vigil.core.resp.ReplyWriter;
import java.util.Base64;

/**
 * A piece of a value's state that Redis 7's commands and RDB format cannot express, in forms that
 * other servers ignore. It concerns a key of the selected database, whose type defines the content.
 *
 * <pre>
 *   RDB              the auxiliary field vigil-note, with "KEY CONTENT" in Base64, after the value
 *   stream and AOF   PING "vigil-note:KEY CONTENT"
 *   from a client    RESTORE-NOTE key content
 * </pre>
 */
public final class ValueNote {
  public static final String FIELD = "vigil-note";
  public static final String PREFIX = FIELD + ":";

  /**
   * Of key and content together. A longer note is left out, since encoding copies it many times.
   */
  public static final int MOST_BYTES = 256 * 1024;

  private final byte[] key;
  private final byte[] content;

  public ValueNote(byte[] key, byte[] content) {
    this.key = key;
    this.content = content;
  }

  /** Reads the value of the auxiliary field; null if it is malformed. */
  public static ValueNote parse(String text) {
    String[] parts = text.split(" ", -1);
    try {
      return parts.length == 2
          ? new ValueNote(
              Base64.getDecoder().decode(parts[0]), Base64.getDecoder().decode(parts[1]))
          : null;
    } catch (IllegalArgumentException notBase64) {
      return null;
    }
  }

  /** The note that a command carries, or null. */
  public static ValueNote of(Arguments words) {
    boolean carried =
        words.count() == 2
            && words.length(1) > PREFIX.length()
            && words.byteAt(1, 6) == 'n' // Spares each relayed write's record the comparison.
            && words.is(0, "PING")
            && words.text(1, PREFIX.length()).equals(PREFIX);
    return carried ? parse(words.text(1).substring(PREFIX.length())) : null;
  }

  public boolean isTooLong() {
    return (long) key.length + content.length > MOST_BYTES;
  }

  public byte[] key() {
    return key;
  }

  public byte[] content() {
    return content;
  }

  /** The value of the auxiliary field. */
  public String text() {
    return Base64.getEncoder().encodeToString(key)
        + " "
        + Base64.getEncoder().encodeToString(content);
  }

  public Arguments command() {
    return Arguments.of("PING", PREFIX + text());
  }

  public void writeCommand(ReplyWriter out) {
    out.array(2);
    out.bulk("PING");
    out.bulk(PREFIX + text());
  }
}
