package io.vigil.mutants;

import io.vigil.mutants.Trial.Verdict;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * The program behind dev/mutants, which documents the options and passes them as properties.
 *
 * <p>PIT's own runner starts a JVM for each class, and runs every test that reaches a mutant. Most
 * simulator tests reach most of a group's code, so that would cost minutes for each survivor.
 */
public final class MutantsMain {
  private static final Path DIRECTORY = Path.of("target/mutants");

  /** Only this module's tests read files by relative paths. */
  private static final Path TEST_DIRECTORY = Path.of("core/node");

  private final long endMs = System.currentTimeMillis() + 60_000 * Long.getLong("minutes");
  private final Pit pit = new Pit();

  private MutantsMain() {}

  public static void main(String[] unused) throws IOException {
    try {
      System.exit(new MutantsMain().run() ? 0 : 1);
    } catch (PatternSyntaxException e) {
      System.err.println("Invalid regular expression: " + e.getDescription());
      System.exit(2);
    }
  }

  private boolean run() throws IOException {
    String diff = System.getProperty("diff");
    Map<String, BitSet> changed =
        diff.isEmpty() ? Map.of() : ChangedLines.of(Files.readAllLines(Path.of(diff)));
    String sources =
        diff.isEmpty() ? System.getProperty("classes") : String.join("|", changed.keySet());
    List<Mutant> mutants = new ArrayList<>();
    for (String name : classesIn("classes", "(" + sources + ")(\\$.*)?")) {
      mutants.addAll(pit.mutantsOf(name));
    }
    if (!diff.isEmpty()) {
      mutants.removeIf(mutant -> !changed.get(mutant.source()).get(mutant.line()));
    }
    if (mutants.isEmpty()) {
      System.out.println(
          diff.isEmpty()
              ? "No class of core matches, or none that has mutants."
              : "The changed lines have no mutants.");
      return !diff.isEmpty();
    }
    String usual = System.getProperty("usual");
    boolean isUsual =
        mutants.stream().map(Mutant::source).distinct().allMatch(s -> s.matches(usual));
    List<TestTrace> tests = trace(isUsual ? usual : sources);
    if (tests.isEmpty()) {
      System.out.println(
          isLate()
              ? "The time ended before the first mutant."
              : "No test matches, or none passed.");
      return false;
    }
    // In random order, a run that reaches its time limit still has a random sample.
    Collections.shuffle(mutants, new Random(Long.getLong("seed")));
    System.out.printf(
        "%d mutants, %d tests, seed %d%n", mutants.size(), tests.size(), Long.getLong("seed"));
    report(byTurns(mutants).limit(Long.getLong("sample")).toList(), tests);
    return true;
  }

  /** Alternates the kinds. Forced conditions are common and easy to catch, and would dominate. */
  static Stream<Mutant> byTurns(List<Mutant> mutants) {
    Map<Mutant.Kind, Integer> counts = new EnumMap<>(Mutant.Kind.class);
    Map<Mutant, Integer> turns = new HashMap<>();
    mutants.forEach(each -> turns.put(each, counts.merge(each.kind(), 1, Integer::sum)));
    return mutants.stream().sorted(Comparator.comparing(turns::get));
  }

  private void report(List<Mutant> sample, List<TestTrace> tests) throws IOException {
    Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
    long limitMs = Math.round(1000 * Double.parseDouble(System.getProperty("seconds")));
    int tried = 0;
    try (Worker worker = new Worker(DIRECTORY, TEST_DIRECTORY)) {
      Trial trial = new Trial(pit, worker, tests);
      do {
        Mutant mutant = sample.get(tried++);
        Trial.Result result =
            trial.run(mutant, Math.min(limitMs, endMs - System.currentTimeMillis()));
        counts.merge(result.verdict(), 1, Integer::sum);
        System.out.println(result.verdict() + "\t" + mutant + "\t" + result.evidence());
      } while (tried < sample.size() && !isLate());
    }
    System.out.printf(
        Locale.ROOT,
        "Of %d mutants%s, the tests cover %.0f %%%s: %s%n",
        tried,
        tried < sample.size() ? " within the time limit" : "",
        100 - 100.0 * counts.getOrDefault(Verdict.UNCOVERED, 0) / tried,
        limitMs == 0
            ? ""
            : " and catch " + 100 * counts.getOrDefault(Verdict.CAUGHT, 0) / tried + " %",
        counts);
  }

  /** Runs each test class that has no trace yet. Returns nothing if the time ends first. */
  private List<TestTrace> trace(String probed) throws IOException {
    String excluded = System.getProperty("excluded");
    Path directory =
        DIRECTORY.resolve("traces/" + Integer.toHexString((probed + excluded).hashCode()));
    Files.createDirectories(directory);
    List<TestTrace> tests = new ArrayList<>();
    try (Worker worker = new Worker(DIRECTORY, TEST_DIRECTORY)) {
      String chosen = "(?=[^$]*Test$).*/(" + System.getProperty("tests") + ")";
      for (String name : classesIn("test-classes", chosen)) {
        Path file =
            directory.resolve(
                name + "-" + Integer.toHexString(Arrays.hashCode(pit.original(name))));
        if (isLate()) {
          return List.of();
        }
        if (!Files.exists(file)
            && worker.trace(name, probed, excluded, file) != Worker.Reply.PASSED) {
          System.err.println("left out: the failing tests of " + name + "; see " + worker.log());
        }
        if (Files.exists(file)) {
          tests.addAll(TestTrace.readAll(name, file));
        }
      }
    }
    return tests;
  }

  private boolean isLate() {
    return System.currentTimeMillis() >= endMs;
  }

  /** The matching classes in the class path's directories of that name, sorted. */
  private static List<String> classesIn(String directoryName, String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> names = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      Path root = Path.of(entry);
      if (root.endsWith(directoryName)) {
        try (Stream<Path> files = Files.walk(root)) {
          files
              .map(file -> root.relativize(file).toString())
              .filter(name -> name.endsWith(".class"))
              .map(name -> name.substring(0, name.lastIndexOf('.')))
              .filter(pattern.asMatchPredicate())
              .forEach(name -> names.add(name.replace('/', '.')));
        }
      }
    }
    Collections.sort(names);
    return names;
  }
}
