package io.vigil.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Applies a patch to the repository's sources, in memory.
 *
 * <p>A line {@code --- PATH} names a file. Each following line {@code -OLD} is a fragment that must
 * occur once in that file, and the lines {@code +NEW} after it replace it. Other lines are
 * comments. There are no line numbers or context, and white space is ignored, so that a patch
 * survives edits nearby.
 */
final class SourcePatch {
  /** Tests run in their module's folder, and programs in the root. */
  static final Path REPOSITORY = Path.of(Files.exists(Path.of("core")) ? "" : "../..");

  private static final Pattern ENTRY = Pattern.compile("(?m)^--- (.+)|^-(.+)((?:\\n\\+.*)*)");
  private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

  private SourcePatch() {}

  /** Returns the new text of each file that the patch changes. */
  static Map<Path, String> apply(Path patch) {
    Map<Path, String> sources = new LinkedHashMap<>();
    Path file = null;
    for (MatchResult entry : ENTRY.matcher(read(patch)).results().toList()) {
      if (entry.group(1) != null) {
        file = REPOSITORY.resolve(entry.group(1));
      } else {
        String source = sources.containsKey(file) ? sources.get(file) : read(file);
        sources.put(file, replace(source, entry.group(2), entry.group(3).replace("\n+", " ")));
      }
    }
    return sources;
  }

  static String replace(String source, String fragment, String replacement) {
    String pattern =
        TOKEN
            .matcher(fragment)
            .results()
            .map(token -> Pattern.quote(token.group()))
            .collect(Collectors.joining("\\s*"));
    List<MatchResult> places = Pattern.compile(pattern).matcher(source).results().toList();
    if (places.size() != 1) {
      throw new IllegalArgumentException(
          "Update the patch: its source has %d occurrences of %s"
              .formatted(places.size(), fragment));
    }
    MatchResult place = places.getFirst();
    return source.substring(0, place.start()) + replacement + source.substring(place.end());
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
