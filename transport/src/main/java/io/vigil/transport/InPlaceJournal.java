package io.vigil.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Crash-safe rewriting of a text file without a second file. Each step is fsynced:
 *
 * <ol>
 *   <li>Append a marker line. Readers ignore it and everything after it.
 *   <li>Append the new text as a checksummed record. Once that is complete, readers use it.
 *   <li>Overwrite the start of the file with the new text.
 *   <li>Truncate, which leaves a plain file.
 * </ol>
 *
 * <p>Text has one character per byte.
 */
final class InPlaceJournal {
  private static final String MARKER = "\n#vigil-save-in-progress\n";
  private static final String RECORD_START = "\n#vigil-save ";
  private static final Pattern RECORD =
      Pattern.compile(RECORD_START + "([0-9a-f]{8}) ([A-Za-z0-9+/=]*)\n");

  /** The file. Both operations are durable when they return. */
  interface Target {
    void write(int position, String text) throws IOException;

    void truncate(int size) throws IOException;
  }

  /** The logical text of a file, and how many of its bytes are needed to tell that. */
  private record Parsed(String text, int neededBytes) {}

  private InPlaceJournal() {}

  /** The text that a file stands for: {@code raw} itself, unless a save was interrupted. */
  static String recover(String raw) {
    return parse(raw).text;
  }

  /** Changes a file that holds {@code raw} to {@code text}. */
  static void save(Target file, String raw, String text) throws IOException {
    int end = parse(raw).neededBytes;
    if (end < raw.length()) {
      file.truncate(end);
    }
    String payload = Base64.getEncoder().encodeToString(text.getBytes(ISO_8859_1));
    // The record must lie beyond the bytes that step 3 overwrites.
    String padding = "\n".repeat(Math.max(0, text.length() - end));
    try {
      file.write(end, MARKER);
      file.write(
          end + MARKER.length(), padding + RECORD_START + checksum(payload) + " " + payload + "\n");
    } catch (IOException e) {
      try {
        file.truncate(end);
      } catch (IOException cleanup) {
        e.addSuppressed(cleanup);
      }
      throw e;
    }
    file.write(0, text);
    file.truncate(text.length());
  }

  private static Parsed parse(String raw) {
    String recorded = "";
    int from = 0;
    Matcher record = RECORD.matcher(raw);
    while (record.find()) {
      if (checksum(record.group(2)).equals(record.group(1))) {
        recorded = new String(Base64.getDecoder().decode(record.group(2)), ISO_8859_1);
        from = record.end();
      }
    }
    int marker = raw.indexOf(MARKER, from);
    int end = marker >= 0 ? marker : tornMarker(raw, from);
    return new Parsed(recorded + raw.substring(from, end), end);
  }

  /** Where a partly written marker starts, or the length. Unwritten bytes read as zero. */
  private static int tornMarker(String raw, int from) {
    for (int start = Math.max(from, raw.length() - MARKER.length());
        start < raw.length();
        start++) {
      String tail = raw.substring(start);
      boolean matches = !tail.equals("\n");
      for (int i = 0; i < tail.length(); i++) {
        matches &= tail.charAt(i) == 0 || tail.charAt(i) == MARKER.charAt(i);
      }
      if (matches) {
        // The newline may be the end of the last line instead; a blank line does no harm.
        return tail.charAt(0) == '\n' ? start + 1 : start;
      }
    }
    return raw.length();
  }

  private static String checksum(String payload) {
    CRC32 crc = new CRC32();
    crc.update(payload.getBytes(ISO_8859_1));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
