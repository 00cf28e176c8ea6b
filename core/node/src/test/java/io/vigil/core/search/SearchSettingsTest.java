package io.vigil.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@code search-*} directives, FT.CONFIG, and who may use what. */
class SearchSettingsTest {
  private CommandTester tester;

  /** The reply without its lengths. In an argument, {@code ^} stands for a space. */
  private String run(String line) {
    return tester
        .text(Stream.of(line.split(" ")).map(each -> each.replace('^', ' ')).toArray(String[]::new))
        .replaceAll("[$*]\\d+\r\n", "")
        .replace("\r\n", " ")
        .strip();
  }

  private void start(String options) {
    tester = new CommandTester(options);
    run("FT.CREATE i SCHEMA t TEXT g TAG n NUMERIC");
    run("FT.CREATE j ON JSON SCHEMA $.t AS t TEXT");
    run("HSET a t cats g xy n 1");
    run("HSET b t dogs n 2");
    run("JSON.SET c $ {\"t\":[\"red\",\"fox\"]}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          default-dialect 2 -> SEARCH i @n==2 NOCONTENT -> :1 b
          default-scorer docscore -> SEARCH i cats NOCONTENT WITHSCORES -> :1 a 1
          max-search-results 1 -> SEARCH i * NOCONTENT -> :2 a
          max-search-results 1 -> SEARCH i * LIMIT 0 2 -> -LIMIT exceeds maximum of 1
          max-search-results 1 -> SEARCH i * LIMIT 2 1 -> -OFFSET exceeds maximum of 1
          max-aggregate-results 1 -> AGGREGATE i * LOAD 1 n -> :2 n 1
          max-aggregate-results 1 -> AGGREGATE i * LIMIT 0 2 -> -LIMIT exceeds maximum of 1
          min-prefix 2 -> SEARCH i c*|do*|@g:{x*} NOCONTENT -> :1 b
          min-stem-len 5 -> SEARCH i cat NOCONTENT -> :0
          multi-text-slop 10 -> SEARCH j red^fox SLOP 9 NOCONTENT -> :1 c
          index-cursor-limit 0 -> AGGREGATE i * WITHCURSOR COUNT 1 -> -INDEX_CURSOR_LIMIT of 0
          """)
  void aDirectiveChangesAnAnswer(String directive, String command, String expected) {
    start("");
    String usual = run("FT." + command);
    start("search-" + directive);
    assertThat(run("FT." + command)).startsWith(expected).isNotEqualTo(usual);
  }

  @Test
  void elementsAreAHundredWordsApart() {
    start("");
    assertThat(run("FT.SEARCH j red^fox SLOP 98 NOCONTENT")).isEqualTo(":0");
    assertThat(run("FT.SEARCH j red^fox SLOP 99 NOCONTENT")).isEqualTo(":1 c");
  }

  @Test
  void aQueryMayOverrideTheDefaultTimeout() {
    start("search-timeout 1");
    for (int i = 0; i < 3000; i++) {
      run("HSET k" + i + " t w" + i);
    }
    tester.world().eachLookTakes(1_000_000);
    for (String option : List.of("", " TIMEOUT 0")) {
      tester.client().arrives(TestClient.encode(("FT.SEARCH i w* LIMIT 0 0" + option).split(" ")));
      tester.world().advanceMs(5000);
      assertThat(tester.client().takeText()).contains(option.isEmpty() ? "Timeout" : ":3000");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING", "BGREWRITEAOF"})
  void anIndexKeepsTheSettingsOfItsCreation(String save) {
    start("appendonly yes\nsearch-min-stem-len 5");
    run("CONFIG SET search-min-stem-len 4");
    run("HSET d t cats");
    run(save);
    tester.world().advanceMs(1500);
    tester = new CommandTester("appendonly yes", tester.disk().copy());
    assertThat(run("FT.SEARCH i cat|dogs NOCONTENT")).isEqualTo(":1 b");
  }

  @Test
  void ftConfigAndConfigShowTheSameSettings() {
    start("search-workers 4\nsearch-no-gc yes\nsearch-on-timeout return\nsearch-ext-load \"\"");
    assertThat(run("FT.CONFIG GET *")).contains("+WORKERS 4", "+NOGC true", "+MINPREFIX 1");
    assertThat(run("FT.CONFIG SET default_dialect 2")).isEqualTo("+OK");
    assertThat(run("CONFIG GET search-default-dialect")).endsWith(" 2");
    run("CONFIG SET search-max-search-results 5");
    assertThat(run("FT.CONFIG GET MAXSEARCHRESULTS")).endsWith(" 5");
    run("FT.CONFIG SET MAXSEARCHRESULTS -1");
    assertThat(run("FT.CONFIG HELP MAXSEARCHRESULTS")).endsWith("+Value unlimited");
    assertThat(run("FT.CONFIG GET nothing")).isEmpty();
    for (String bad : List.of("DEFAULT_DIALECT 5", "TIMEOUT x", "nothing 1", "EXTLOAD x.so")) {
      assertThat(run("FT.CONFIG SET " + bad)).startsWith("-");
    }
    tester.run("HELLO", "3");
    assertThat(run("FT.CONFIG GET DEFAULT_DIALECT")).isEqualTo("%1 +DEFAULT_DIALECT 2");
  }

  @ParameterizedTest
  @CsvSource({
    "dangerous, FT.DROPINDEX i DD, true",
    "dangerous, FT.TAGVALS i g, true",
    "dangerous, FT.CONFIG SET TIMEOUT 1, true",
    "dangerous, FT._LIST, false",
    "dangerous, FT.CONFIG GET TIMEOUT, false",
    "dangerous, FT.CREATE k SCHEMA t TAG, false",
    "admin, FT._LIST, true",
    "admin, FT.CONFIG GET TIMEOUT, true",
    "admin, FT.DROPINDEX i, false"
  })
  void aCategoryCoversItsCommands(String category, String command, boolean isDenied) {
    start("user app on nopass ~* +@all -@" + category);
    run("AUTH app x");
    assertThat(run(command)).matches(isDenied ? "-NOPERM.*" : "[^-].*");
  }
}
