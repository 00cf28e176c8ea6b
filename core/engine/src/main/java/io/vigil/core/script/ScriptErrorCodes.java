package io.vigil.core.script;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The error codes that scripts spell out in their source. Unlike one that is built at run time,
 * such a code holds no key or value, so the metrics may show it.
 */
public final class ScriptErrorCodes {
  private static final int MAX_CODES = 1024;
  private static final Pattern LITERAL =
      Pattern.compile("err(?:or_reply|or|['\"]])?[\\s(=]{0,80}+['\"]-?([\\w:.-]{1,64}+)[ '\"]");

  private final Set<String> codes = new TreeSet<>();

  void scan(byte[] source) {
    Matcher found = LITERAL.matcher(new String(source, StandardCharsets.ISO_8859_1));
    while (codes.size() < MAX_CODES && found.find()) {
      codes.add(found.group(1).replace(':', '_')); // As INFO spells it.
    }
  }

  /** Separated by spaces. */
  public String text() {
    return String.join(" ", codes);
  }
}
