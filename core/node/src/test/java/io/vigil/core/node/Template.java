package io.vigil.core.node;

import io.vigil.core.base.SplitArguments;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Text with random choices and repetitions; {@code transcripts/README.md} has the syntax. */
public final class Template {
  private static final Pattern RANGE = Pattern.compile("\\{(-?\\d+)\\.\\.(-?\\d+)}");
  private static final Pattern TIMES = Pattern.compile("\\*(\\d+)(?:\\.\\.(\\d+))?");
  private static final Pattern NAME = Pattern.compile("<([a-z]+)>");

  private final String source;
  private final Map<String, Template> names;
  private final Part root;
  private int at;

  private interface Part {
    void append(StringBuilder out, Random random, int repetition);
  }

  public Template(String source, Map<String, Template> names) {
    this.source = source;
    this.names = names;
    root = choice();
    if (at < source.length()) {
      throw new IllegalArgumentException("Unmatched brace in " + source);
    }
  }

  /** The commands of a template that uses no names. */
  public static List<String[]> commands(String source) {
    return split(new Template(source, Map.of()).draw(new Random(1)));
  }

  public static List<String[]> split(String line) {
    List<String[]> commands = new ArrayList<>();
    for (String command : line.split(";", -1)) {
      if (!command.isBlank()) {
        List<String> words = command.contains("\"") ? SplitArguments.of(command) : words(command);
        commands.add(words.toArray(String[]::new));
      }
    }
    return commands;
  }

  public static List<String> words(String text) {
    List<String> words = new ArrayList<>(Arrays.asList(text.split(" ")));
    words.removeIf(String::isEmpty);
    return words;
  }

  public String draw(Random random) {
    StringBuilder out = new StringBuilder();
    root.append(out, random, 0);
    return out.toString();
  }

  private Part choice() {
    List<Part> choices = new ArrayList<>(List.of(sequence()));
    while (source.startsWith("|", at)) {
      at++;
      choices.add(sequence());
    }
    return (out, random, n) -> choices.get(random.nextInt(choices.size())).append(out, random, n);
  }

  private Part sequence() {
    List<Part> parts = new ArrayList<>();
    while (at < source.length() && "|}".indexOf(source.charAt(at)) < 0) {
      parts.add(part());
    }
    return (out, random, n) -> parts.forEach(part -> part.append(out, random, n));
  }

  private Part part() {
    Matcher found = take(RANGE);
    if (found != null) {
      int least = Integer.parseInt(found.group(1));
      int most = Integer.parseInt(found.group(2));
      return (out, random, n) -> out.append(least + random.nextInt(most - least + 1));
    }
    found = take(NAME);
    if (found != null) {
      return names.get(found.group(1)).root;
    }
    int start = at++;
    if (source.charAt(start) == '{') {
      Part choice = choice();
      at++;
      return repeated(choice);
    }
    if (source.charAt(start) == '%') {
      return (out, random, n) -> out.append(n);
    }
    while (at < source.length() && "{|}<%".indexOf(source.charAt(at)) < 0) {
      at++;
    }
    String text = source.substring(start, at);
    return (out, random, n) -> out.append(text);
  }

  private Part repeated(Part part) {
    Matcher times = take(TIMES);
    if (times == null) {
      return part;
    }
    int least = Integer.parseInt(times.group(1));
    int most = times.group(2) == null ? least : Integer.parseInt(times.group(2));
    return (out, random, outer) -> {
      int count = least + random.nextInt(most - least + 1);
      for (int n = 1; n <= count; n++) {
        part.append(out, random, n);
      }
    };
  }

  private Matcher take(Pattern pattern) {
    Matcher matcher = pattern.matcher(source).region(at, source.length());
    if (!matcher.lookingAt()) {
      return null;
    }
    at = matcher.end();
    return matcher;
  }
}
