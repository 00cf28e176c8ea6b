package io.vigil.cli.up;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.SplitArguments;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Host;
import io.vigil.core.env.Log;
import io.vigil.transport.SystemDisk;
import io.vigil.transport.SystemHost;
import io.vigil.transport.SystemText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A member's configuration, read by the member's own loader. Invalid lines and warnings are left
 * for the member to report, so that a mistake in one file does not stop the group.
 */
record MemberConfiguration(Settings settings, ConfigLoader loader) {
  private static final Log SILENT = (level, message) -> {};

  static MemberConfiguration read(Member member) throws IOException {
    Host host = new SystemHost(System::exit);
    host.changeDirectory(encoded(member.directory()));
    Settings settings = new Settings(host);
    ConfigLoader loader =
        new ConfigLoader(
            new ConfigRegistry(settings), new SystemDisk(host), host, SILENT, !member.isNode());
    try {
      loader.loadValidLines(encoded(member.configuration()));
    } catch (IOException e) {
      throw new IOException("cannot read " + member.configuration() + ": " + e.getMessage(), e);
    }
    return new MemberConfiguration(settings, loader);
  }

  private static String encoded(Path path) {
    return SystemText.encoded(path.toAbsolutePath().toString());
  }

  /** 0 for a primary. */
  int primaryPort() {
    return settings.replicaOf.host() == null ? 0 : settings.replicaOf.port();
  }

  int httpPortOr(int fallback) {
    return loader.hasSet(settings.vigilHttpPort) ? settings.vigilHttpPort.getInt() : fallback;
  }

  /** The remaining arguments of the last {@code sentinel} line that starts with these. */
  List<String> sentinelArguments(String... start) {
    return loader.sentinelLines().reversed().stream()
        .map(ConfigLoader.SentinelLine::words)
        .filter(words -> startsWith(words, start))
        .findFirst()
        .map(words -> words.subList(start.length, words.size()))
        .orElse(List.of());
  }

  /** One of {@link #sentinelArguments} as a number. */
  OptionalLong sentinelNumber(int index, String... start) {
    List<String> arguments = sentinelArguments(start);
    return index < arguments.size()
        ? OptionalLong.of(Numbers.leadingLong(arguments.get(index)))
        : OptionalLong.empty();
  }

  /** The file's own lines, one character per byte, without those that name a primary. */
  List<String> linesWithoutRole() {
    return List.of(loader.fileText().split("\n")).stream()
        .filter(line -> !namesPrimary(SplitArguments.of(line)))
        .toList();
  }

  /** The file's own lines that set one of these directives, one character per byte. */
  List<String> linesOf(String... directives) {
    return loader
        .fileText()
        .lines()
        .filter(
            line -> {
              List<String> words = SplitArguments.of(line);
              return words != null && Stream.of(directives).anyMatch(d -> startsWith(words, d));
            })
        .toList();
  }

  boolean hasIncludes() {
    return loader
        .fileText()
        .lines()
        .map(SplitArguments::of)
        .anyMatch(words -> words != null && startsWith(words, "include"));
  }

  private static boolean namesPrimary(List<String> words) {
    return words != null && (startsWith(words, "replicaof") || startsWith(words, "slaveof"));
  }

  private static boolean startsWith(List<String> words, String... start) {
    for (int i = 0; i < start.length; i++) {
      if (i == words.size() || !words.get(i).equalsIgnoreCase(start[i])) {
        return false;
      }
    }
    return true;
  }
}
