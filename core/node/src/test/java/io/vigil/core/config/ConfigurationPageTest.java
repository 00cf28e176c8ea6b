package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the tables of {@code docs/reference/configuration.md} and checks that the page is current. */
class ConfigurationPageTest {
  private static final Path PAGE = Path.of("../../docs/reference/configuration.md");
  private static final Path SOURCE =
      Path.of("../base/src/main/java/io/vigil/core/config/Settings.java");
  private static final String REGENERATE = "VIGIL_WRITE_PAGES=yes dev/quick test PageTest";
  private static final String MARKER =
      "<!-- The rest is generated from Settings.java: " + REGENERATE + " -->\n";

  private static final String VIGIL_HEADING =
      """

      ## Vigil directives

      The column "CONFIG SET" says whether you can change a directive without a restart.
      A directive with the scope `group` is replicated to all nodes, in a group or with
      `vigil-shared-state yes`. One with the scope `node` must be set on each node.

      | Directive | Default | Range | CONFIG SET | [Scope](../adr/0029-shared-state.md) | Meaning |
      |---|---|---|---|---|---|
      """;
  private static final String REDIS_HEADING =
      """

      ## Redis and Valkey directives

      These mean what they do in `redis.conf` or `valkey.conf`, apart from the exceptions above.
      `appendonly` is `yes` if you set [neither it nor `save`](../operate/persistence.md#the-default).
      Changing a protected directive at runtime requires `enable-protected-configs`.

      | Directive | Default | Range | CONFIG SET | [Scope](../adr/0029-shared-state.md) |
      |---|---|---|---|---|
      """;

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

  private static String tables() throws IOException {
    String source = Files.readString(SOURCE);
    Settings settings = new Settings(new ManualEnv().env(new MemoryDisk()).host());
    StringBuilder vigil = new StringBuilder(VIGIL_HEADING);
    StringBuilder redis = new StringBuilder(REDIS_HEADING);
    for (Directive directive :
        settings.all().stream().sorted(Comparator.comparing(Directive::name)).toList()) {
      if (directive.name().startsWith("vigil-")) {
        vigil.append(row(directive)).append(' ').append(meaning(directive, source)).append(" |\n");
      } else {
        redis.append(row(directive)).append('\n');
      }
    }
    return vigil.append(redis).toString();
  }

  private static String row(Directive directive) {
    String names = directive.name() + (directive.alias() == null ? "" : "`, `" + directive.alias());
    String settable =
        directive.has(Directive.Rule.IMMUTABLE)
            ? "no"
            : directive.has(Directive.Rule.PROTECTED) ? "protected" : "yes";
    return String.format(
        "| `%s` | `%s` | %s | %s | %s |",
        names,
        defaultValue(directive),
        directive.allowedValues(),
        settable,
        directive.isGroupWide() ? "group" : "node");
  }

  private static String defaultValue(Directive directive) {
    if (directive instanceof NumberDirective number) {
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
