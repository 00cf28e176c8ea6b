package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates the tables of {@code docs/reference/configuration.md} and checks that the page is
 * current.
 */
class ConfigurationPageTest {
  private static final Path PAGE = Path.of("../../docs/reference/configuration.md");
  private static final Path SOURCE =
      Path.of("../base/src/main/java/io/vigil/core/config/Settings.java");
  private static final String REGENERATE = "VIGIL_WRITE_PAGES=yes dev/quick test PageTest";
  private static final String MARKER =
      "<!-- The rest is generated from Settings.java: " + REGENERATE + " -->\n";

  private static final String TABLES =
      """

      ## Vigil directives

      CONFIG SET changes a directive on one node, unless the column "Notes" says otherwise:

      - *Group-wide*: the value is replicated to all nodes, in a group or with `vigil-shared-state yes`.
      - *Restart*: CONFIG SET cannot change it.
      - *Protected*: CONFIG SET requires `enable-protected-configs`.

      The column also gives the allowed values, where they are not obvious.

      | Directive | Default | Notes | Meaning |
      |---|---|---|---|
      %s
      ## Redis and Valkey directives

      These mean what they do in `redis.conf` or `valkey.conf`, with [some exceptions](#values-that-behave-differently). The notes are [as above](#vigil-directives).
      `appendonly` [defaults to `no`](../operate/persistence.md#the-default) if you set `save`.
      Setting `replica-serve-stale-data yes` [also affects a new replica](../operate/sentinel.md#full-sync).

      | Directive | Default | Notes |
      |---|---|---|
      %s
      ### Unsupported directives

      These accept only their default, which turns the feature off: %s.

      ### Directives without effect

      Vigil accepts these only so that existing files load. They tune internals or features that it does not have.
      For example, it always identifies as Redis, frees memory incrementally and validates payloads, and a replica keeps running after disk errors and resyncs after stream errors.
      At the start, a warning names those that you have set, apart from `search-*`.

      %s.
      """;

  /** A range that only says that the value is a count or a port. */
  private static final Pattern OBVIOUS_VALUES =
      Pattern.compile("yes, no|text|list|(-2147483648|0|1) (or more|to (65535|\\d{10}))");

  @Test
  void thePageIsCurrent() throws IOException {
    String page = Files.readString(PAGE);
    assertThat(page).contains(MARKER);
    String expected = page.substring(0, page.indexOf(MARKER)) + MARKER + tables();
    if ("yes".equals(System.getenv("VIGIL_WRITE_PAGES"))) {
      Files.writeString(PAGE, expected);
    }
    assertThat(Files.readString(PAGE))
        .withFailMessage("docs/reference/configuration.md is out of date. Run: %s", REGENERATE)
        .isEqualTo(expected);
  }

  private static Settings settings() {
    Settings settings = new Settings(new ManualEnv().env(new MemoryDisk()).host());
    // A server derives these defaults when it starts (KeyspaceSettings, DefaultAof).
    settings.setMaxListpackEntries.defaultTo(settings.redisVersion().setMaxListpackEntries());
    settings.appendOnly.imply("yes", false);
    return settings;
  }

  private static String tables() throws IOException {
    String source = Files.readString(SOURCE);
    Set<String> refused = unsupported();
    StringBuilder vigil = new StringBuilder();
    StringBuilder redis = new StringBuilder();
    StringJoiner unsupported = new StringJoiner(", ");
    StringJoiner withoutEffect = new StringJoiner(", ");
    for (Directive directive :
        settings().all().stream().sorted(Comparator.comparing(Directive::name)).toList()) {
      if (directive.name().startsWith("vigil-")) {
        vigil.append(row(directive)).append(' ').append(meaning(directive, source)).append(" |\n");
      } else if (refused.contains(directive.name())) {
        unsupported.add(names(directive));
      } else if (hasNoEffect(directive)) {
        withoutEffect.add(names(directive));
      } else {
        redis.append(row(directive)).append('\n');
      }
    }
    return TABLES.formatted(vigil, redis, unsupported, withoutEffect);
  }

  /** The names of the directives that a node refuses once they are turned on. */
  private static Set<String> unsupported() {
    Set<String> names = new HashSet<>();
    for (Directive directive : settings().all()) {
      if (directive instanceof FlagDirective
          || directive instanceof NumberDirective
          || directive instanceof TextDirective) {
        directive.assign(List.of(directive instanceof FlagDirective ? "yes" : "1"));
        String refusal = directive.unavailable();
        if (refusal != null && refusal.endsWith("does not have")) {
          names.add(directive.name());
        }
      }
    }
    return names;
  }

  private static boolean hasNoEffect(Directive directive) {
    return directive.name().startsWith("search-")
        ? !directive.isGroupWide()
        : WithoutEffect.warning(Map.of(directive, new ConfigLoader.Place("", 0, ""))).isPresent();
  }

  private static String names(Directive directive) {
    return "`"
        + directive.name()
        + (directive.alias() == null ? "" : "`, `" + directive.alias())
        + "`";
  }

  private static String row(Directive directive) {
    StringJoiner notes = new StringJoiner("; ");
    if (directive.isGroupWide()) {
      notes.add("Group-wide");
    }
    if (directive.has(Directive.Rule.IMMUTABLE)) {
      notes.add("Restart");
    } else if (directive.has(Directive.Rule.PROTECTED)) {
      notes.add("Protected");
    }
    String values = directive.allowedValues();
    if (!OBVIOUS_VALUES.matcher(values).matches()) {
      notes.add(values.replace(" to " + Integer.MAX_VALUE, " or more"));
    }
    return String.format("| %s | `%s` | %s |", names(directive), defaultValue(directive), notes);
  }

  /** What CONFIG GET shows, except that sizes have a unit and {@code dir} is relative. */
  private static String defaultValue(Directive directive) {
    if (directive instanceof NumberDirective number
        && number.text().equals(Long.toString(number.get()))) {
      return number.readable(number.get());
    }
    if (directive instanceof WorkingDirectory) {
      return ".";
    }
    return directive.text().isEmpty() ? "\"\"" : directive.text();
  }

  /** The Javadoc of the field that declares the directive, as one line of Markdown. */
  private static String meaning(Directive directive, String source) {
    Matcher field =
        Pattern.compile("\\*/\\s*public final [^;\"]*\"" + directive.name() + "\"").matcher(source);
    assertThat(field.find())
        .withFailMessage(
            "Describe %s in a Javadoc comment on its field in Settings.java, then run: %s",
            directive.name(), REGENERATE)
        .isTrue();
    return source
        .substring(source.lastIndexOf("/**", field.start()) + "/**".length(), field.start())
        .replaceAll("\\s*\n\\s*\\*?\\s*", " ")
        .replaceAll("\\{@code ([^}]*)}", "`$1`")
        .strip();
  }
}
