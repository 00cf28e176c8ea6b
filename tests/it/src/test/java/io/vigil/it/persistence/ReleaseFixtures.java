package io.vigil.it.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes this build write the fixtures of a release from recipes, and opens those of any release.
 */
final class ReleaseFixtures {
  static final Path ROOT = Programs.root().resolve("tests/it/src/test/fixtures");
  private static final Path RECIPES = ROOT.resolve("recipes");
  private static final String STEPS = "open.txt";
  private static final String INCLUDE = "include ";
  static final String DIRECTORY = "@DIR@";

  private ReleaseFixtures() {}

  /** For {@code dev/cut-release}. Takes the directory to fill, and one for temporary files. */
  public static void main(String[] arguments) throws IOException {
    for (Path recipe : recipes()) {
      System.out.println("Storing the fixture of " + recipe.getFileName());
      store(recipe, Path.of(arguments[0]), Path.of(arguments[1]));
    }
  }

  static List<Path> recipes() throws IOException {
    try (Stream<Path> files = Files.list(RECIPES)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** The fixtures of all releases, or of the directory that VIGIL_FIXTURES names. */
  static List<Path> stored() throws IOException {
    Path chosen = ROOT.resolve(System.getenv().getOrDefault("VIGIL_FIXTURES", ""));
    return files(chosen).stream()
        .filter(file -> file.endsWith(STEPS))
        .map(Path::getParent)
        .toList();
  }

  /** Also opens a copy, so that no release stores a fixture that it cannot open itself. */
  static void store(Path recipe, Path release, Path scratch) throws IOException {
    String name = recipe.getFileName().toString().replace(".txt", "");
    List<String> steps = steps(recipe);
    int divider = steps.indexOf("---");
    assertThat(divider).as("the line --- of %s", recipe).isBetween(1, steps.size() - 2);
    Path folder = Files.createTempDirectory(scratch, name).toRealPath();
    FixtureScript.run(folder, steps.subList(0, divider));

    Path fixture = release.resolve(name);
    copy(folder, fixture, folder.toString(), DIRECTORY);
    for (Path file : files(fixture)) {
      assertThat(Files.readString(file, ISO_8859_1))
          .as("%s", file)
          .doesNotContain(folder.toString(), Programs.root() + "/");
    }
    Files.write(fixture.resolve(STEPS), steps.subList(divider + 1, steps.size()));
    open(fixture, scratch);
  }

  static void open(Path fixture, Path scratch) throws IOException {
    Path folder = Files.createTempDirectory(scratch, fixture.getFileName() + "-copy").toRealPath();
    copy(fixture, folder, DIRECTORY, folder.toString());
    FixtureScript.run(folder, Files.readAllLines(fixture.resolve(STEPS)));
  }

  private static List<String> steps(Path recipe) throws IOException {
    List<String> steps = new ArrayList<>();
    for (String line : Files.readAllLines(recipe)) {
      if (line.startsWith(INCLUDE)) {
        steps.addAll(steps(RECIPES.resolve("parts/" + line.substring(INCLUDE.length()) + ".txt")));
      } else {
        steps.add(line);
      }
    }
    return steps;
  }

  /** Leaves out the logs, and replaces the directory's path in text files. */
  private static void copy(Path from, Path to, String oldPath, String newPath) throws IOException {
    for (Path file : files(from)) {
      String name = file.getFileName().toString();
      if (name.matches(".*\\.(txt|log|pid)")) {
        continue;
      }
      String bytes = Files.readString(file, ISO_8859_1);
      Files.writeString(
          FixtureScript.withParents(to.resolve(from.relativize(file))),
          name.matches(".*\\.(conf|properties|restored)") ? bytes.replace(oldPath, newPath) : bytes,
          ISO_8859_1);
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
