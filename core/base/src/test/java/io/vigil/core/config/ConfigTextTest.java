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

  @Test
  void variantsLoadAndRewriteLikeTheCleanFile() throws Exception {
    String clean = "#mine\nmaxmemory 100mb\nrequirepass \"voilà\"\n";
    load(clean, UTF_8);
    String expected = rewritten();
    for (String text :
        List.of(
            "\ufeff" + clean.replace("\n", "\r\n"),
            clean.replace("\nmax", "\n\ufeffmax"),
            clean.replace("\n", "\r\n"))) {
      ConfigTextTest variant = new ConfigTextTest();
      variant.load(text, UTF_8);
      assertThat(variant.rewritten()).as(text).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "x-UTF-16LE-BOM", "UTF-32"})
  void aWideEncodingIsRefusedWhereverItComesFrom(String name) {
    String wide = encode("# mine\r\nrequirepass secret\r\n", Charset.forName(name));
    world.files.put("/wide.conf", wide);
    for (String text : List.of(wide, "hz 5\n" + wide, "include /wide.conf\n")) {
      assertThatThrownBy(() -> load(text, ISO_8859_1))
          .hasMessageContainingAll(".conf", "UTF-16", "save it as UTF-8");
    }
    assertThatThrownBy(
            () -> new ConfigLoader(registry, world, world, world, false).load(null, wide, ""))
        .hasMessageContainingAll("stdin", "save it as UTF-8");
  }

  @Test
  void carriageReturnsAloneAreRefused() {
    assertThatThrownBy(() -> load("# mine\rhz 5\r", UTF_8))
        .hasMessageContainingAll("carriage return", "save it as UTF-8");
  }

  @Test
  void aValueKeepsBytesThatAreNotUtf8() throws Exception {
    load("# café\nrequirepass voilà\n\0\0", ISO_8859_1);
    assertThat(settings.requirePass.get()).isEqualTo("voilà");
    ConfigTextTest restarted = new ConfigTextTest();
    restarted.load(rewritten(), ISO_8859_1);
    assertThat(restarted.settings.requirePass.get()).isEqualTo("voilà");
  }

  private String rewritten() throws Exception {
    return new ConfigRewriter(registry, world, world, "/c.conf", false).content();
  }

  @Test
  void validLinesKeepTheirMeaning() throws ConfigError {
    load("requirepass a\u00a0b\nmasterauth \"a b\rc d\"\nport\r7\n# a\rb c\n", UTF_8);
    assertThat(settings.requirePass.get()).isEqualTo(encode("a\u00a0b", UTF_8));
    assertThat(settings.masterAuth.get()).isEqualTo("a b\rc d");
    assertThat(settings.port.get()).isEqualTo(7);
  }

  @ParameterizedTest
  @CsvSource({
    "port 1 # mine, trailing comment",
    "slave-read-only=yes, not '='",
    "port = 1, not '='",
    "save “”, Typographic",
    "hz\u00a05, non-breaking",
    "save 900\u00a01, non-breaking",
    "bind 127.0.0.1\u00a0::1, non-breaking",
    "bind 127.0.0.1 # local, trailing comment",
    "'bind 127.0.0.1, 10.0.0.1', with spaces only",
    "bind 127.0.0.1:6379, Set the port",
    "bind 10.0.0.0/8, not networks"
  })
  void errorsNameTheCause(String line, String cause) {
    assertThatThrownBy(() -> load(line, UTF_8)).hasMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "requirepass “secret”, Typographic",
    "'requirepass secret\u00a0', non-breaking",
    "user a on >“secret”, Typographic",
    "user a on >secret\u00a0~*, non-breaking",
    "rename-command flushall #secret, trailing comment",
    "'# a\rrequirepass secret', carriage return",
    "maxmemory mb, number is missing",
    "'maxmemory \"\"', number is missing",
    "client-output-buffer-limit pubsub mb 8mb 60, number is missing",
    "maxmemory 17179869184gb, too large"
  })
  void aValueThatWouldBeMisreadStopsTheStart(String line, String cause) {
    assertThatThrownBy(() -> load("masterauth #fine\n" + line + "\nport 1\nhz 5\n", UTF_8))
        .hasMessageContainingAll("line 2", cause)
        .hasMessageNotContaining("secret");
  }

  @Test
  void quotedValuesAndWhatServersWriteAreTakenAsTheyAre() throws ConfigError {
    load("requirepass \"“a”\"\nuser “b” on ~c\u00a0d\nsave \"\"\n", UTF_8);
    assertThat(settings.requirePass.get()).isEqualTo(encode("“a”", UTF_8));
    String quotes = encode("sentinel auth-pass m “a”\n", UTF_8);
    assertThat(warningsOfSentinel("sentinel auth-pass m #a\n" + quotes + ConfigFile.MARK))
        .isEmpty();
    assertThatThrownBy(() -> warningsOfSentinel(quotes)).hasMessageContaining("Typographic");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "requirepass my secret",
        "requirepass \"secret",
        "requirepass=secret",
        "requirepass\u00a0secret",
        "user\u00a0a\u00a0on\u00a0>secret",
        "sentinel auth-pass\u00a0m\u00a0secret",
        "requirepasssecret",
        "REQUIREPAS secret",
        "secret",
        "port 1 masterauth secret",
        "primaryauth secret # mine",
        "tls-key-file-pass a secret",
        "vigil-http-password a secret",
        "user a on >\"secret",
        "sentinel auth-pass m secret",
        "sentinel auht-pas m secret",
        "rename-command config secret now",
        "replicaof redis://:secret@db1",
        "loadmodule /a.so key secret",
        "module.key secret"
      })
  void anErrorRepeatsNoPassword(String line) {
    assertThatThrownBy(() -> load(line, UTF_8))
        .isInstanceOfSatisfying(
            ConfigError.class,
            e ->
                assertThat(e.getMessage() + e.problem())
                    .contains("line 1")
                    .doesNotContain("secret"));
  }

  @Test
  void anotherFileCannotCancelThePassword() throws ConfigError {
    world.files.put("/more.conf", "requirepass \"\"\n");
    assertThatThrownBy(() -> load("requirepass a\ninclude /more.conf\n", UTF_8))
        .hasMessageContaining("would cancel the password");
    load("include /more.conf\nrequirepass a\n", UTF_8);
    assertThat(settings.requirePass.get()).isEqualTo("a");
  }

  @Test
  void aSentinelDoesNotStartWithOnlyTheDataNodesPassword() {
    assertThatThrownBy(() -> warningsOfSentinel("sentinel monitor m ::1 1 2\nmasterauth secret"))
        .hasMessageContaining("sentinel auth-pass")
        .hasMessageNotContaining("secret");
  }

  @Test
  void anUnusedOrOptionalAddressIsNotChecked() throws ConfigError {
    load("bind ::1 fe80::1%eth0 * -10.0.0.0/8", UTF_8);
    load("port 0\nbind 127.0.0.1 # local", UTF_8);
    assertThat(settings.bindAddresses.get()).hasSize(3);
  }

  private List<String> warningsOfSentinel(String text) throws ConfigError {
    world.files.put("/s.conf", text);
    new ConfigLoader(registry, world, world, world, true).load("/s.conf", null, "");
    return world.events.stream().filter(event -> event.startsWith("log ")).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sentinel down-after-milliseconds m 5s          | not '5s'. Write 5000.
          SENTINEL Failover-Timeout m "1.5min"           | Write 90000.
          sentinel failover-timeout m 180,000            | without a unit or separator
          sentinel down-after-milliseconds m 5 seconds   | Write 5000.
          sentinel parallel-syncs m two                  | in parallel-syncs is not
          sentinel monitor m 10.0.0.1 6,379 2            | in monitor is not
          sentinel announce-port 26379/tcp               | is not an integer
          """)
  void aSentinelsErrorExplainsTheNumber(String line, String cause) {
    assertThat(ConfigLoader.fatal(new ConfigLoader.Place(null, 1, line), "Invalid number."))
        .hasMessageContainingAll(line, cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          min-slaves-to-write 1                          | no effect on a Sentinel
          vigil-consistency strong                       | no effect on a Sentinel
          maxmemory 1gb                                  | no effect on a Sentinel
          masterauth secret                              | sentinel auth-pass
          slaveof 10.0.0.1 6379                          | sentinel monitor
          """)
  void aSentinelWarnsOfLinesThatMislead(String line, String cause) throws ConfigError {
    assertThat(warningsOfSentinel("port 1\n" + line))
        .singleElement()
        .asString()
        .contains("line 2 of /s.conf", cause)
        .doesNotContain("secret");
  }

  @Test
  void aSentinelAcceptsItsOwnLinesSilently() throws ConfigError {
    String text =
        """
        sentinel monitor m 10.0.0.1 6379 2
        sentinel down-after-milliseconds m 5000
        sentinel auth-pass m 5s
        requirepass 5s
        tls-replication no
        maxmemory-clients 10mb
        latency-tracking-info-percentiles 50 99 99.9
        vigil-redis-version 8
        """;
    assertThat(warningsOfSentinel(text)).isEmpty();
  }
}
