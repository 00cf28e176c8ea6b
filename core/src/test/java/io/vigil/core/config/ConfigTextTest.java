package io.vigil.core.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigTextTest {
  private final TestWorld world = new TestWorld();
  private final Settings settings = new Settings(world);
  private final ConfigRegistry registry = new ConfigRegistry(settings);

  private static String encode(String text, Charset charset) {
    return new String(text.getBytes(charset), ISO_8859_1);
  }

  private void load(String text, Charset charset) throws ConfigError {
    world.files.put("/c.conf", encode(text, charset));
    new ConfigLoader(registry, world, world, world, false).load("/c.conf", null, "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void variantsLoadAndRewriteLikeTheCleanFile(String charset) throws Exception {
    String clean = "#mine\nmaxmemory 100mb\nrequirepass \"voilà\"\n";
    load(clean, UTF_8);
    String expected = rewritten();
    for (String text :
        List.of(
            clean,
            "\ufeff" + clean,
            clean.replace('\n', '\r'),
            clean.replace("\n", "\r\n"),
            clean.replace(' ', '\u00a0'))) {
      ConfigTextTest variant = new ConfigTextTest();
      variant.load(text, Charset.forName(charset));
      assertThat(variant.rewritten()).as(text).isEqualTo(expected);
    }
  }

  private String rewritten() throws Exception {
    return new ConfigRewriter(registry, world, world, "/c.conf", false).content();
  }

  @Test
  void validLinesKeepTheirMeaning() throws ConfigError {
    load("requirepass a\u00a0b\nmasterauth \"a b\rc d\"\nport\r7\n# a\rport 8\n", UTF_8);
    assertThat(settings.requirePass.get()).isEqualTo(encode("a\u00a0b", UTF_8));
    assertThat(settings.masterAuth.get()).isEqualTo("a b\rc d");
    assertThat(settings.port.get()).isEqualTo(7);
  }

  @Test
  void nonBreakingSpacesSeparateLaterArguments() throws ConfigError {
    load("save 900\u00a01\nuser a on\u00a0nopass\nuser b >x\u00a0y\n", ISO_8859_1);
    assertThat(settings.savePoints.text()).isEqualTo("900 1");
    assertThat(settings.userLines.get(0).words()).containsExactly("a", "on", "nopass");
    assertThat(settings.userLines.get(1).words()).containsExactly("b", ">x\u00a0y");
  }

  @ParameterizedTest
  @CsvSource({
    "port 1 # mine, trailing comment",
    "slave-read-only=yes, not '='",
    "port = 1, not '='",
    "save “”, Typographic"
  })
  void errorsNameTheCause(String line, String cause) {
    assertThatThrownBy(() -> load(line, UTF_8)).hasMessageContaining(cause);
  }

  @Test
  void suspiciousValuesWarnWithoutBeingShown() throws ConfigError {
    load("masterauth #fine\nrequirepass “secret”\n", UTF_8);
    assertThat(world.events)
        .filteredOn(event -> event.startsWith("log "))
        .singleElement()
        .asString()
        .contains("line 2", "Typographic")
        .doesNotContain("secret");
  }
}
