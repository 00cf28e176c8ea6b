package io.vigil.core.config;

import io.vigil.core.base.ByteString;
import java.util.List;
import java.util.stream.Stream;

/** {@code vigil-group-near-cache <prefix> ...}: literal beginnings of key names. */
public final class KeyPrefixes extends ListDirective<ByteString> {
  private static final int MAX_PREFIXES = 64;
  private static final int MAX_LENGTH = 256;

  KeyPrefixes(String name) {
    super(name, List.of());
  }

  public boolean isSet() {
    return !values.isEmpty();
  }

  @Override
  public String text() {
    return String.join(" ", values.stream().map(ByteString::toString).toList());
  }

  @Override
  String assign(List<String> words) {
    List<String> given = words.stream().filter(word -> !word.isEmpty()).distinct().toList();
    if (given.size() > MAX_PREFIXES) {
      return name() + " takes at most " + MAX_PREFIXES + " prefixes.";
    }
    for (String word : given) {
      String problem = problem(word);
      if (problem != null) {
        return problem;
      }
    }
    values = given.stream().map(ByteString::of).toList();
    return null;
  }

  private static String problem(String word) {
    if (word.length() > MAX_LENGTH) {
      return "A key prefix has at most " + MAX_LENGTH + " bytes.";
    }
    if (word.chars().anyMatch(each -> each <= ' ' || each == '"' || each == '\'')) {
      return "A key prefix has no quotes, spaces or control characters. Use a shorter one.";
    }
    if (Stream.of("yes", "no", "on", "off", "true", "false").anyMatch(word::equalsIgnoreCase)) {
      return "'" + word + "' is no key prefix. List prefixes such as products::, or \"\" for none.";
    }
    if (word.contains("*") || word.contains("?")) {
      return "'" + word + "' is a pattern. Write only the start of the keys, as in products::.";
    }
    if (word.contains(",") || word.contains(";")) {
      return "'" + word + "' is no key prefix. Separate the prefixes with spaces only.";
    }
    return word.startsWith("#") ? "A comment needs a line of its own." : null;
  }
}
