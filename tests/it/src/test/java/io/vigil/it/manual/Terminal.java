package io.vigil.it.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A reader who pastes the manual's commands into one Bash, and compares what they print with the
 * page. The shell has private namespaces, and the functions of {@code machines.sh}.
 *
 * <p>A wrong output fails the test only in {@link #close}, so that one run finds them all. So does
 * a block that the test has left out of a section.
 */
final class Terminal implements AutoCloseable {
  private static final String COLOUR = "\\e\\[[\\d;]*m";

  /** How long a query is repeated. VIGIL_PAGE_PATIENCE, in seconds, shortens it while you write. */
  private static final Duration PATIENCE =
      Duration.ofSeconds(
          Long.parseLong(System.getenv().getOrDefault("VIGIL_PAGE_PATIENCE", "120")));

  private final Path folder;
  private final Process shell;
  private final List<Steps> sections = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  private record Result(boolean succeeded, String output) {}

  Terminal(Path folder) throws IOException {
    this.folder = folder;
    ProcessBuilder builder =
        new ProcessBuilder(
                "unshare --map-root-user --net --mount --pid --fork --kill-child --mount-proc bash"
                    .split(" "))
            .directory(folder.toFile())
            .redirectError(folder.resolve("shell.log").toFile());
    builder.environment().put("clone", Programs.root().toString());
    builder.environment().put("machines", folder.toString());
    builder.environment().putIfAbsent("VIGIL_HEAP", "240");
    shell = builder.start();
    run(". \"$clone/tests/it/src/test/resources/machines.sh\"");
  }

  /** Runs lines, all of which must succeed, and returns what they printed. */
  String run(String lines) throws IOException {
    Result result = execute(lines, "");
    assertThat(result.succeeded()).as("in %s:%n%s%n%s", folder, lines, result.output()).isTrue();
    return result.output().strip();
  }

  /** Repeats a command until it succeeds. */
  void await(String condition) throws IOException {
    run("until " + condition + "; do sleep 0.3; done > /dev/null 2>&1");
  }

  /** Runs all blocks of a section, which is named as for {@link Page#read}. */
  void follow(String link) throws IOException {
    steps(link).rest();
  }

  Steps steps(String link) throws IOException {
    sections.add(new Steps(Page.read(link)));
    return sections.getLast();
  }

  private Result execute(String lines, String typed) throws IOException {
    Path screen = folder.resolve("screen");
    Files.deleteIfExists(screen); // A background job may still write to the last one.
    Files.writeString(folder.resolve("pasted"), lines + "\n");
    Files.writeString(folder.resolve("typed"), typed);
    System.out.println(LocalTime.now(ZoneOffset.UTC).withNano(0) + " $ " + lines.strip());
    shell
        .outputWriter(UTF_8)
        .append("failed=no; trap failed=yes ERR; ")
        .append(
            ". \"$machines/pasted\" < \"$machines/typed\" > \"$machines/screen\" 2>&1; echo"
                + " $failed\n")
        .flush();
    Await.until(
        lines + ", which prints to " + screen,
        Await.PATIENCE,
        () -> shell.inputReader(UTF_8).ready() || !shell.isAlive());
    boolean succeeded = "no".equals(shell.inputReader(UTF_8).readLine());
    String output = new String(Files.readAllBytes(screen), UTF_8).replaceAll(COLOUR, "");
    System.out.print(output);
    return new Result(succeeded, output);
  }

  /** The end of the shell ends every process that it has started. */
  @Override
  public void close() {
    List<ProcessHandle> bash = shell.children().toList();
    bash.forEach(ProcessHandle::destroyForcibly);
    shell.onExit().join();
    sections.stream()
        .filter(section -> !section.blocks.isEmpty())
        .forEach(section -> failures.add(section.link + " has blocks that were not run"));
    assertThat(failures).withFailMessage(() -> String.join("\n", failures)).isEmpty();
  }

  /** The blocks of one section, in order. A test does between them what the prose asks for. */
  final class Steps {
    private final String link;
    private final Deque<Page.Block> blocks;
    private final Map<String, String> realValues = new LinkedHashMap<>();

    /** The errors after which this section tells the reader to repeat a command. */
    private final List<String> passingErrors;

    private String typed = "";

    private Steps(Page section) {
      link = section.path();
      passingErrors = Stream.of("TRYAGAIN", "LOADING").filter(section.text()::contains).toList();
      blocks = new ArrayDeque<>(section.blocks());
      assertThat(blocks).as(link).isNotEmpty();
    }

    /** Replaces text in the remaining blocks, where the page tells the reader to. */
    Steps with(String shown, String real) {
      realValues.put(shown, real);
      return this;
    }

    /** Answers any question. The page shows the answer at the end of a line. */
    Steps typing(String answer) {
      typed = answer + "\n";
      return this;
    }

    /** Takes the next block without running it. */
    String text() {
      return withRealValues(blocks.remove().lines());
    }

    /** Appends the next block to the configuration files of those machines. */
    Steps configure(String machines) throws IOException {
      return run("configure " + machines + " <<'END'\n" + text() + "END");
    }

    Steps run(String lines) throws IOException {
      Terminal.this.run(lines);
      return this;
    }

    Steps await(String condition) throws IOException {
      Terminal.this.await(condition);
      return this;
    }

    void rest() throws IOException {
      next(blocks.size());
    }

    Steps next(int count) throws IOException {
      for (int i = 0; i < count; i++) {
        next();
      }
      return this;
    }

    Steps next() throws IOException {
      Page.Block block = blocks.remove();
      assertThat(block.language()).as("%s:%n%s", link, block.lines()).isIn("sh", "console");
      if (block.language().equals("console")) {
        for (Example example : Example.parse(block.lines())) {
          replay(example);
        }
      } else {
        String output = Terminal.this.run(withRealValues(block.lines()));
        if (!block.replies().isEmpty()) {
          assertThat(output).as(link).containsSubsequence(block.replies());
        }
      }
      return this;
    }

    private void replay(Example shown) throws IOException {
      String unechoed =
          typed.isEmpty()
              ? shown.output()
              : shown.output().replaceAll("(?m)(?<=^|continue: )" + Pattern.quote(typed), "");
      Example example = new Example(withRealValues(shown.command()), withRealValues(unechoed));
      long endNanos = System.nanoTime() + PATIENCE.toNanos();
      while (true) {
        Result result = execute(example.command(), typed);
        Optional<Map<String, String>> values = example.match(result.output());
        if (values.isPresent() && (result.succeeded() || !example.output().isEmpty())) {
          values.get().forEach(realValues::putIfAbsent);
          return;
        }
        boolean toldToRepeat =
            passingErrors.stream().anyMatch(code -> result.output().startsWith("(error) " + code));
        if (!(example.isQuery() || toldToRepeat) || System.nanoTime() - endNanos > 0) {
          failures.add(
              "%s shows%n$ %s%n%sbut the output was%n%s"
                  .formatted(link, example.command(), example.output(), result.output()));
          System.out.println(failures.getLast());
          return;
        }
        Await.sleep(1000);
      }
    }

    private String withRealValues(String shown) {
      return Example.replace(shown, realValues);
    }
  }
}
