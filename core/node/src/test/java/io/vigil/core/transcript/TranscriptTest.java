package io.vigil.core.transcript;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Makes generated calls and compares their outcomes with checksums recorded from Redis 7.0 and 8.8.
 * {@code src/test/resources/transcripts/README.md} explains the grammars and how to record.
 */
class TranscriptTest {
  private static final String RECORD = System.getenv("VIGIL_RECORD");
  private static final String DIGITS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

  static List<Family> families() throws IOException {
    List<Family> families = new ArrayList<>();
    try (Stream<Path> files = Files.list(Family.DIRECTORY)) {
      for (String file : files.map(path -> path.getFileName().toString()).sorted().toList()) {
        if (file.endsWith(".txt")) {
          families.addAll(Family.of(file.replace(".txt", "")));
        }
      }
    }
    families.removeIf(family -> RECORD != null && !family.toString().matches("(" + RECORD + ").*"));
    return families;
  }

  @ParameterizedTest
  @MethodSource("families")
  void behavesAsRedis(Family family) throws IOException, InterruptedException {
    if (RECORD == null) {
      replay(family, family.secondary ? 4 : 1);
    } else {
      try (RedisServer redis = new RedisServer()) {
        redis.start(family.version);
        record(family, new Observer(redis, family));
      }
    }
  }

  static List<Family> secondaryFamilies() throws IOException {
    return families().stream().filter(family -> RECORD == null && family.secondary).toList();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("secondaryFamilies")
  @Tag("extended")
  void everyEpisodeAtTheSecondVersion(Family family) throws IOException {
    replay(family, 1);
  }

  /** Replays the first of {@code parts} parts of the episodes. */
  private static void replay(Family family, int parts) throws IOException {
    String hint =
        "To see Redis's side and record again: VIGIL_RECORD="
            + family
            + " dev/quick test TranscriptTest";
    List<List<String>> episodes = family.generate();
    List<String> recorded = Files.readAllLines(family.recording());
    assertThat(recorded.getLast())
        .as("The grammar has changed. " + hint)
        .isEqualTo("" + episodes.hashCode());
    VigilServer vigil = new VigilServer(family.version);
    Observer observer = new Observer(vigil, family);
    for (int episode = 0; episode * parts < episodes.size(); episode++) {
      List<String> calls = episodes.get(episode);
      CRC32 checksum = new CRC32();
      observer.beginEpisode(2 + episode % 2);
      for (int i = 0; i < calls.size(); i++) {
        Map<String, String> seen = observer.observe(calls.get(i));
        if (digit(checksum, seen) != recorded.get(episode).charAt(i)) {
          throw new AssertionError(
              family
                  + " differs from Redis at the last of these calls, or rarely just before it:\n"
                  + listed(calls.subList(0, i + 1))
                  + "\nVigil: "
                  + brief(seen.toString())
                  + "\n"
                  + hint);
        }
      }
      observer.endEpisode();
      verify(vigil, calls);
    }
  }

  /** Writes what Redis does, whatever Vigil does, and reports differences until the data differ. */
  private static void record(Family family, Observer redis) throws IOException {
    List<List<String>> episodes = family.generate();
    VigilServer server = new VigilServer(family.version);
    Observer vigil = new Observer(server, family);
    StringBuilder recording = new StringBuilder();
    StringBuilder report = new StringBuilder();
    for (int episode = 0; episode < episodes.size(); episode++) {
      List<String> calls = episodes.get(episode);
      CRC32 checksum = new CRC32();
      redis.beginEpisode(2 + episode % 2);
      vigil.beginEpisode(2 + episode % 2);
      boolean differed = false;
      for (int i = 0; i < calls.size(); i++) {
        Map<String, String> expected;
        try {
          expected = redis.observe(calls.get(i));
        } catch (UncheckedIOException e) {
          throw new AssertionError("Redis failed at " + brief(calls.get(i)) + "\n" + report, e);
        }
        Map<String, String> seen = vigil.observe(calls.get(i));
        recording.append(digit(checksum, expected));
        if (!differed && !seen.equals(expected)) {
          differed = !Objects.equals(seen.get("data"), expected.get("data"));
          report.append(listed(calls.subList(0, i + 1))).append(differences(expected, seen));
        }
      }
      recording.append('\n');
      redis.endEpisode();
      vigil.endEpisode();
      try {
        verify(server, calls);
      } catch (AssertionError e) {
        report.append(e.getMessage()).append("\n\n");
      }
    }
    Files.writeString(family.recording(), recording.append(episodes.hashCode()).append('\n'));
    Path file = Files.writeString(Path.of("target", family + ".differences"), report);
    assertThat(report)
        .withFailMessage("Differs from Redis; see %s", file.toAbsolutePath())
        .isEmpty();
  }

  /** The checksum covers the episode so far, so what six bits miss shows in the next calls. */
  private static char digit(CRC32 checksum, Map<String, String> seen) {
    checksum.update(String.join("|", seen.values()).getBytes(ISO_8859_1));
    return DIGITS.charAt((int) (checksum.getValue() % DIGITS.length()));
  }

  private static void verify(VigilServer vigil, List<String> calls) throws IOException {
    try {
      vigil.verify();
    } catch (AssertionError e) {
      throw new AssertionError(listed(calls) + "\n  afterwards: " + brief(e.getMessage()), e);
    }
  }

  private static String differences(Map<String, String> redis, Map<String, String> vigil) {
    StringBuilder out = new StringBuilder();
    redis.forEach(
        (aspect, expected) -> {
          String seen = vigil.getOrDefault(aspect, "");
          if (!seen.equals(expected)) {
            int from =
                Math.max(0, Arrays.mismatch(seen.toCharArray(), expected.toCharArray()) - 60);
            out.append("\n  " + aspect + " of Redis: " + brief(expected.substring(from)));
            out.append("\n  " + aspect + " of Vigil: " + brief(seen.substring(from)));
          }
        });
    return out + "\n\n";
  }

  private static String listed(List<String> calls) {
    return calls.stream().map(TranscriptTest::brief).collect(Collectors.joining("\n"));
  }

  private static String brief(String text) {
    String line = text.replaceAll("\\s+", " ").replaceAll("[^ -~]", "?");
    return line.length() > 1000 ? line.substring(0, 1000) + "..." : line;
  }
}
