package io.vigil.admin.tool;

import io.vigil.transport.SystemText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The options of {@code vigil up}, {@code join}, {@code backup}, {@code proxy} and {@code status}:
 * {@code --name value} or {@code --name=value}. A mistake is a {@link CliExit} with code 2. A
 * library would add more to the start of each than the JVM takes.
 */
public class Options {
  public static final int MISTAKE = 2;

  /** One character per byte, by option in the order given. */
  private final Map<String, List<String>> values = new LinkedHashMap<>();

  /**
   * The strings are regular expressions for the names of options.
   *
   * @param repeatable those of {@code valued} whose values add up
   * @param severalValues whether an option's values reach to the next that begins with {@code --}
   * @param unknown gives the error for any other word
   */
  public record Syntax(
      String flags,
      String valued,
      String repeatable,
      boolean severalValues,
      UnaryOperator<String> unknown) {}

  public Options(Syntax syntax, List<byte[]> arguments) {
    Deque<String> words = new ArrayDeque<>();
    arguments.forEach(word -> words.add(new String(word, StandardCharsets.ISO_8859_1)));
    while (!words.isEmpty()) {
      String word = words.remove();
      String[] parts = word.matches("(?s)--[\\w-]+=.*") ? word.split("=", 2) : new String[] {word};
      String name = parts[0];
      List<String> given = new ArrayList<>(List.of(parts).subList(1, parts.length));
      if (name.isEmpty() || !name.matches(syntax.flags + "|" + syntax.valued)) {
        throw new CliExit(MISTAKE, syntax.unknown.apply(SystemText.decoded(name)));
      } else if (name.matches(syntax.flags)) {
        require(given.isEmpty(), name + " takes no value");
      } else if (syntax.severalValues) {
        while (!words.isEmpty() && !words.element().startsWith("--")) {
          given.add(words.remove());
        }
      } else if (given.isEmpty()) {
        require(!words.isEmpty(), "The option " + name + " needs a value");
        given.add(words.remove());
      }
      List<String> earlier = values.putIfAbsent(name, given);
      if (earlier != null && name.matches(syntax.repeatable)) {
        earlier.addAll(given);
      } else {
        require(earlier == null || earlier.equals(given), name + " is given twice");
      }
    }
  }

  public static void require(boolean condition, String mistake) {
    if (!condition) {
      throw new CliExit(MISTAKE, mistake);
    }
  }

  public Set<String> names() {
    return values.keySet();
  }

  public boolean has(String name) {
    return values.containsKey(name);
  }

  /** Every value of an option, with one character per byte. */
  public List<String> raw(String name) {
    return values.getOrDefault(name, List.of());
  }

  public List<String> all(String name) {
    return raw(name).stream().map(SystemText::decoded).toList();
  }

  /** Null if not given. */
  public String text(String name) {
    return has(name) ? all(name).getFirst() : null;
  }

  public byte[] bytes(String name) {
    return raw(name).getFirst().getBytes(StandardCharsets.ISO_8859_1);
  }

  public int number(String name, int min, int max, int otherwise) {
    if (!has(name)) {
      return otherwise;
    }
    String text = text(name);
    long number = text.matches("\\+?\\d{1,18}") ? Long.parseLong(text) : -1;
    require(
        number >= min && number <= max,
        name + " requires a number from " + min + " to " + max + ", not '" + text + "'.");
    return (int) number;
  }
}
