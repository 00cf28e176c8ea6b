package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** INFO fields that Redis 7.0 lacks. */
class NewerInfoFieldsTest {
  private final CommandTester tester = new CommandTester();

  private InfoFields info() {
    return InfoFields.parse(tester.text("INFO", "all"));
  }

  private static double micros(InfoFields info, String command) {
    return info.parts("cmdstat_" + command).number("usec");
  }

  @Test
  void theTimeOfATransactionCountsOnce() {
    tester.world().eachLookTakes(1000);
    tester.run("MULTI");
    tester.run("PING");
    tester.run("EXEC");
    InfoFields info = info();
    assertThat(micros(info, "ping")).isPositive();
    assertThat(Double.parseDouble(info.text("eventloop_duration_cmd_sum")))
        .isEqualTo(micros(info, "multi") + micros(info, "exec"));
  }

  @Test
  void slowCommandsAreCountedUntilResetstat() {
    tester.configure("slowlog-log-slower-than", "10");
    tester.world().eachLookTakes(20_000);
    tester.run("PING");
    tester.world().eachLookTakes(30_000);
    tester.run("ECHO", "a");
    tester.world().eachLookTakes(0);
    tester.run("SLOWLOG", "RESET");
    assertThat(info().text("slowlog_commands_count")).isEqualTo("2");
    assertThat(Double.parseDouble(info().text("slowlog_commands_time_ms_max")))
        .isEqualTo(micros(info(), "echo") / 1000);
    assertThat(Double.parseDouble(info().text("slowlog_commands_time_ms_sum")))
        .isEqualTo((micros(info(), "ping") + micros(info(), "echo")) / 1000);
    tester.run("CONFIG", "RESETSTAT");
    assertThat(info().text("slowlog_commands_count")).isEqualTo("0");
  }

  @Test
  void failedSavesAreCountedUntilOneSucceeds() {
    tester.disk().failWrites(new IOException("No space left on device"));
    tester.run("BGSAVE");
    tester.world().runTurns();
    assertThat(info().text("rdb_saves_consecutive_failures")).isEqualTo("1");
    tester.disk().failWrites(null);
    tester.run("SAVE");
    assertThat(info().text("rdb_saves_consecutive_failures")).isEqualTo("0");
  }
}
