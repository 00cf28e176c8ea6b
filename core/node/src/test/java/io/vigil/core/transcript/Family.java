package io.vigil.core.transcript;

import io.vigil.core.node.Template;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One section of a grammar file, at one version of Redis. It always generates the same calls. */
final class Family {
  static final Path DIRECTORY = Path.of("src/test/resources/transcripts");

  private static final int EPISODE_CALLS = 50;
  private static final int SEED =
      Integer.parseInt(System.getenv().getOrDefault("VIGIL_TRANSCRIPT_SEED", "0"));
  private static final Pattern OPTION = Pattern.compile("[A-Z=~][A-Z_-]*");
  private static final Pattern NUMBER = Pattern.compile("[-@]?[\\d.]+|@.*");
  private static final List<String> ODD_TEXTS = List.of("x", "\"\"");
  private static final List<String> ODD_KEYS = List.of("k:none", "k:wrong");
  private static final List<String> ODD_NUMBERS =
      List.of(
          "x",
          "-1",
          "0",
          "1",
          "2147483647",
          "2147483648",
          "9223372036854775807",
          "-9223372036854775807",
          "-9223372036854775808");

  final int version;

  /** Whether the section names another version first. */
  final boolean secondary;

  private final String name;
  private final List<String> lines;
  private final Map<String, Template> names = new HashMap<>();
  private final Map<String, List<Matcher>> rules = new HashMap<>();
  private final List<Template> setups = new ArrayList<>();
  private final List<Template> calls = new ArrayList<>();
  private final List<String> inspections = new ArrayList<>();
  private int draws;
  private boolean probes = true;

  private Family(String name, int version, boolean secondary, List<String> lines) {
    this.secondary = secondary;
    this.name = name;
    this.version = version;
    this.lines = lines;
  }

  /** The sections of a file, each with the lines of common.txt and those before the first one. */
  static List<Family> of(String file) throws IOException {
    String common = Files.readString(DIRECTORY.resolve("common.txt"));
    String[] sections = Files.readString(DIRECTORY.resolve(file + ".txt")).split("(?m)^== ", -1);
    List<Family> families = new ArrayList<>();
    for (int i = 1; i < sections.length; i++) {
      String[] headAndBody = sections[i].split("\n", 2);
      List<String> head = List.of(headAndBody[0].split(" "));
      List<String> lines = (common + sections[0] + headAndBody[1]).lines().toList();
      for (String version : head.subList(1, head.size())) {
        families.add(
            new Family(
                file + "-" + head.getFirst(),
                Integer.parseInt(version),
                !version.equals(head.get(1)),
                lines));
      }
    }
    return families;
  }

  private void parse(String line) {
    String[] parts = line.split(" ", 2);
    switch (parts[0]) {
      case "", "#" -> {}
      case "7:", "8:" -> parse(parts[0].equals(version + ":") ? parts[1] : "");
      case "let" -> {
        String[] definition = parts[1].split(" = ", 2);
        names.put(definition[0], new Template(definition[1], names));
      }
      case "draws" -> draws = Integer.parseInt(parts[1]);
      case "no-probes" -> probes = false;
      case "setup" -> setups.add(new Template(parts[1], names));
      case "inspect" -> inspections.add(parts[1]);
      case "skip", "unordered", "mask" -> addRule(parts[0], parts[1]);
      case "ignore" -> {
        String[] rule = parts[1].split(" ", 2);
        List.of(rule[0].split(",")).forEach(aspect -> addRule(aspect, rule[1]));
      }
      default -> calls.addAll(Collections.nCopies(draws, new Template(line, names)));
    }
  }

  private void addRule(String kind, String regex) {
    rules
        .computeIfAbsent(kind, unused -> new ArrayList<>())
        .add(Pattern.compile(regex).matcher(""));
  }

  boolean hasRule(String kind, String call) {
    for (Matcher rule : rules.getOrDefault(kind, List.of())) {
      if (rule.reset(call).lookingAt()) {
        return true;
      }
    }
    return false;
  }

  String masked(String replies) {
    String result = replies;
    for (Matcher mask : rules.getOrDefault("mask", List.of())) {
      result = mask.reset(result).replaceAll("");
    }
    return result;
  }

  /** Reads the grammar and returns lists of calls, each of which starts on empty databases. */
  List<List<String>> generate() {
    lines.forEach(this::parse);
    Random random = new Random(toString().hashCode() + SEED);
    List<String> drawn = new ArrayList<>();
    Set<String> probed = new HashSet<>();
    for (Template template : calls) {
      String call = template.draw(random);
      List<String> words = Template.words(call);
      drawn.add(String.join(" ", words));
      if (probes && !call.contains(";") && !call.startsWith("sleep")) {
        addProbes(words, probed, drawn);
      }
    }
    drawn.removeIf(call -> hasRule("skip", call));
    Collections.shuffle(drawn, random);
    List<List<String>> episodes = new ArrayList<>();
    for (int from = 0; from < drawn.size(); from += EPISODE_CALLS) {
      List<String> episode = new ArrayList<>();
      setups.forEach(setup -> episode.add(setup.draw(random)));
      episode.addAll(drawn.subList(from, Math.min(drawn.size(), from + EPISODE_CALLS)));
      episodes.add(episode);
    }
    return episodes;
  }

  /**
   * Damages a call at each position that is new for its command: the call ends there, or has an odd
   * argument there. A position is the distance from the last option.
   */
  private static void addProbes(List<String> words, Set<String> probed, List<String> out) {
    int option = 0;
    for (int i = 1; i < words.size() && i - option < 7; i++) {
      String word = words.get(i);
      option = OPTION.matcher(word).matches() ? i : option;
      List<String> odd =
          isKey(word) ? ODD_KEYS : NUMBER.matcher(word).matches() ? ODD_NUMBERS : ODD_TEXTS;
      String position = words.getFirst() + words.get(option) + (i - option) + odd.getLast();
      if (probed.add(position)) {
        for (String replacement : odd) {
          List<String> changed = new ArrayList<>(words);
          changed.set(i, replacement);
          out.add(String.join(" ", changed));
        }
        String whole = String.join(" ", words);
        String front = String.join(" ", words.subList(0, i + 1));
        String repeated = String.join(" ", words.subList(Math.max(1, option), i + 1));
        out.addAll(List.of(front, front + " x", whole + " " + repeated));
      }
    }
  }

  /** The commands that show a key's data, and last the one that shows its encoding. */
  List<String[]> inspections(String key) {
    return Template.split(
        (String.join(";", inspections) + ";OBJECT ENCODING KEY").replace("KEY", key));
  }

  static boolean isKey(String word) {
    return word.startsWith("k:");
  }

  Path recording() {
    return DIRECTORY.resolve("recorded").resolve(toString());
  }

  @Override
  public String toString() {
    return name + "." + version;
  }
}
