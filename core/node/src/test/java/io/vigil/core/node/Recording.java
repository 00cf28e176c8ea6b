package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * Replays cases recorded from Redis 8.8 with its modules; {@code recordings/README.md} among the
 * test resources describes the format. Paths are relative to that directory, and may be stored with
 * a further {@code .gz}.
 *
 * <pre>{@code
 * Recording.of("json/commands.jsonl").except("a case that Vigil answers differently").replay();
 * Recording.of("json/files/dump.jsonl").afterLoading("json/files/dump.rdb").replay();
 * }</pre>
 *
 * <p>{@code -Dvigil.only=TEXT} limits the run to the cases whose name contains TEXT.
 */
public final class Recording {
  private static final String OPTIONS = "save \"\"\nrepl-diskless-sync-delay 0\n";
  private static final int REPORTED = 25;

  private final String path;
  private final List<Map<?, ?>> cases = new ArrayList<>();
  private CommandTester node;

  private Recording(String path) {
    this.path = path;
    for (String line : new String(resource(path), ISO_8859_1).split("\n", 0)) {
      cases.add((Map<?, ?>) RecordedJson.parse(line));
    }
  }

  public static Recording of(String path) {
    return new Recording(path);
  }

  /** The bytes of a file among the recordings. */
  public static byte[] resource(String path) {
    try (InputStream plain = Recording.class.getResourceAsStream("/recordings/" + path);
        InputStream packed = Recording.class.getResourceAsStream("/recordings/" + path + ".gz")) {
      assertThat(plain != null || packed != null).as("recordings/%s exists", path).isTrue();
      return plain != null ? plain.readAllBytes() : new GZIPInputStream(packed).readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Leaves out the cases with these names, which must exist. */
  public Recording except(String... names) {
    for (String name : names) {
      assertThat(cases.removeIf(one -> one.get("name").equals(name))).as(name).isTrue();
    }
    return this;
  }

  /** Leaves out some steps, numbered from 1, of the cases with this name. */
  public Recording exceptSteps(String name, Integer... numbers) {
    assertThat(cases).as(name).anyMatch(one -> one.get("name").equals(name));
    cases.replaceAll(
        one -> {
          if (!one.get("name").equals(name)) {
            return one;
          }
          List<Object> steps = new ArrayList<>((List<?>) one.get("steps"));
          Stream.of(numbers)
              .sorted(Comparator.reverseOrder())
              .forEach(number -> steps.remove(number - 1));
          Map<Object, Object> shorter = new LinkedHashMap<>(one);
          shorter.put("steps", steps);
          return shorter;
        });
    return this;
  }

  /** Keeps the cases whose name matches. */
  public Recording only(Predicate<String> name) {
    cases.removeIf(one -> !name.test((String) one.get("name")));
    assertThat(cases).as("selected cases").isNotEmpty();
    return this;
  }

  /** Runs the cases on a node that starts from an {@code .rdb} or {@code .aof} file. */
  public Recording afterLoading(String file) {
    boolean aof = file.endsWith(".aof");
    MemoryDisk disk = new MemoryDisk();
    disk.put(aof ? "appendonly.aof" : "dump.rdb", resource(file));
    return on(new CommandTester(OPTIONS + (aof ? "appendonly yes" : ""), disk));
  }

  /** Runs the cases on this node. */
  public Recording on(CommandTester tester) {
    node = tester;
    return this;
  }

  /** Fails with the first difference of each case. */
  public void replay() {
    List<String> failures = new ArrayList<>();
    CommandTester tester = node == null ? new CommandTester(OPTIONS) : node;
    for (Map<?, ?> one : cases) {
      String name = (String) one.get("name");
      if (name.contains(System.getProperty("vigil.only", ""))) {
        String difference = new RecordedCase(tester, one).run();
        if (difference != null) {
          String quirk = one.containsKey("quirk") ? ", quirk" : "";
          failures.add(name + " (RESP" + one.get("protocol") + quirk + "): " + difference);
        }
      }
    }
    if (!failures.isEmpty()) {
      throw new AssertionError(
          "%s: %d of %d cases failed\n%s"
              .formatted(
                  path,
                  failures.size(),
                  cases.size(),
                  String.join("\n", failures.subList(0, Math.min(REPORTED, failures.size())))));
    }
    tester.node().keyspace().verify();
  }
}
