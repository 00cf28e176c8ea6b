package io.vigil.core.command.data.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import org.junit.jupiter.api.Test;

class LolwutCommandTest {
  private static String middle(String drawing) {
    return drawing.lines().skip(8).findFirst().orElseThrow();
  }

  @Test
  void endsWithTheVersion() {
    CommandTester tester = new CommandTester();
    for (String[] words : new String[][] {{"LOLWUT"}, {"LOLWUT", "VERSION", "5", "1"}}) {
      assertThat(tester.text(words)).startsWith("$").endsWith("Redis ver. 7.2.4\n\r\n");
    }
    assertThat(tester.text("LOLWUT", "VERSION", "x"))
        .isEqualTo("-ERR value is not an integer or out of range\r\n");
  }

  @Test
  void theMoonWaxesFromTheRight() {
    // 21 January 2000, 4:40 UTC: full, with an eclipse.
    long fullMs = 948_429_600_000L;
    long weekMs = 7 * 24 * 60 * 60 * 1000L;
    assertThat(LolwutCommand.moon(fullMs)).contains("100 % lit");
    assertThat(middle(LolwutCommand.moon(fullMs))).matches("@{33}");
    assertThat(middle(LolwutCommand.moon(fullMs - weekMs))).matches("\\.{14,18}@{14,19}");
    assertThat(middle(LolwutCommand.moon(fullMs + weekMs))).matches("@{14,19}\\.{14,19}");
  }
}
