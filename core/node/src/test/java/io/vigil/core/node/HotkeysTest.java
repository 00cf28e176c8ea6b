package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** HOTKEYS; answers, errors and bytes of the network were taken from Redis 8.8. */
class HotkeysTest {
  private CommandTester tester = new CommandTester();

  private String run(String line) {
    return tester.text(line.split(" "));
  }

  private void start(String words) {
    assertThat(run("HOTKEYS START " + words)).isEqualTo("+OK\r\n");
  }

  /** The answer to GET in one line, each word or number as it is. */
  private String get() {
    return run("HOTKEYS GET").replaceAll("(\\$\\d+|\\*\\d+)\r\n", "").replaceAll("\r\n:?", " ");
  }

  private long figure(String name) {
    Matcher found = Pattern.compile(name + " (\\d+)").matcher(get());
    assertThat(found.find()).as(name).isTrue();
    return Long.parseLong(found.group(1));
  }

  @Test
  void tellsWhichKeysTakeTheTraffic() {
    start("METRICS 1 NET COUNT 3");
    run("SET foo bar");
    run("GET foo");
    run("MSET a 1 b 22 c 333");
    run("MGET a b c");
    run("PING");
    run("GET nokey");
    assertThat(get())
        .startsWith("tracking-active 1 sample-ratio 1 selected-slots 0 16383 all-commands-all-")
        .contains("net-bytes-all-commands-all-slots 223 ")
        .endsWith("total-net-bytes 223 by-net-bytes foo 67 a 42 b 42 ")
        .doesNotContain("cpu", "selected-slots-us");
  }

  @Test
  void anAnswerIsAMapInAnArray() {
    start("METRICS 2 CPU NET");
    assertThat(run("HOTKEYS GET")).startsWith("*1\r\n*24\r\n$15\r\ntracking-active\r\n:1\r\n");
    run("HELLO 3");
    assertThat(run("HOTKEYS GET"))
        .startsWith("*1\r\n%12\r\n$15\r\ntracking-active\r\n:1\r\n")
        .contains("selected-slots\r\n*1\r\n*2\r\n:0\r\n:16383\r\n")
        .endsWith("$14\r\nby-cpu-time-us\r\n*0\r\n$12\r\nby-net-bytes\r\n*0\r\n");
  }

  @Test
  void endsByItselfOrByStop() {
    assertThat(run("HOTKEYS GET")).isEqualTo("$-1\r\n");
    assertThat(run("HOTKEYS STOP")).isEqualTo("$-1\r\n");
    start("METRICS 1 CPU DURATION 2");
    run("SET a 1");
    tester.world().advanceMs(1900);
    assertThat(figure("tracking-active")).isEqualTo(1);
    assertThat(run("HOTKEYS RESET"))
        .isEqualTo("-ERR hotkey tracking session in progress, stop tracking first\r\n");
    tester.world().advanceMs(5000);
    assertThat(figure("tracking-active")).isZero();
    assertThat(figure("collection-duration-ms")).isBetween(2000L, 2100L);
    start("METRICS 1 NET");
    assertThat(run("HOTKEYS STOP")).isEqualTo("+OK\r\n");
    run("SET a 1");
    assertThat(figure("total-net-bytes")).isZero();
    assertThat(run("HOTKEYS RESET")).isEqualTo("+OK\r\n");
    assertThat(run("HOTKEYS GET")).isEqualTo("$-1\r\n");
  }

  @Test
  void aSampleIsAPartOfAllCommands() {
    start("METRICS 1 NET SAMPLE 4");
    for (int i = 0; i < 1000; i++) {
      run("SET a 1");
    }
    assertThat(figure("net-bytes-all-commands-all-slots")).isEqualTo(32_000);
    assertThat(figure("total-net-bytes")).isBetween(5_000L, 12_000L);
  }

  @Test
  void aNodeOfAClusterMayLookAtSomeSlots() {
    tester = ClusterModeTest.tester("0-9999");
    start("METRICS 1 NET");
    assertThat(get()).contains("selected-slots 0 9999 all-commands-all-slots-us");
    run("HOTKEYS STOP");
    start("METRICS 2 CPU NET SAMPLE 1 SLOTS 3 3300 2 1");
    run("SET b 1");
    run("SET c 1");
    assertThat(get())
        .contains(
            "selected-slots 1 2 3300 all-commands-selected-slots-us",
            "net-bytes-all-commands-selected-slots 32 net-bytes-all-commands-all-slots 64 ",
            "by-net-bytes b 32 ");
    run("HOTKEYS STOP");
    String[][] cases = {
      {"SLOTS", "syntax error"},
      {"SLOTS 0 1", "SLOTS count must be between 1 and 16384"},
      {"SLOTS 2 1", "not enough slot numbers provided"},
      {"SLOTS 2 1 1", "duplicate slot number"},
      {"SLOTS 1 16384", "Invalid or out of range slot"},
      {"SLOTS 1 10000", "slot 10000 not handled by this node"},
      {"SLOTS 1 1 2", "syntax error"},
      {"SLOTS 1 1 SLOTS 1 2", "SLOTS parameter already specified"},
    };
    expectErrors("METRICS 1 CPU ", cases);
  }

  private void expectErrors(String before, String[][] cases) {
    for (String[] words : cases) {
      assertThat(run("HOTKEYS START " + before + words[0]))
          .as(words[0])
          .isEqualTo("-ERR " + words[1] + "\r\n");
    }
  }

  @Test
  void infoShowsASessionUntilItIsReset() {
    start("METRICS 1 CPU");
    assertThat(run("INFO")).contains("hotkeys-tracking-active:1\r\nhotkeys-cmd-cpu-time:0\r\n");
    run("HOTKEYS STOP");
    assertThat(run("INFO hotkeys")).contains("hotkeys-tracking-active:0");
    run("HOTKEYS RESET");
    assertThat(run("INFO")).doesNotContain("hotkeys-");
  }

  @Test
  void errorsAreThoseOfRedis() {
    String[][] cases = {
      {"FOO", "METRICS parameter is required"},
      {"METRICS", "METRICS parameter is required"},
      {"COUNT 5 METRICS 1 CPU", "METRICS parameter is required"},
      {"METRICS 0", "METRICS count must be > 0 and <= 2"},
      {"METRICS x CPU", "METRICS count must be > 0 and <= 2"},
      {"METRICS 3 CPU NET FOO", "METRICS count must be > 0 and <= 2"},
      {"METRICS 2 CPU", "METRICS count does not match number of metric types provided"},
      {"METRICS 1 FOO", "METRICS no valid metrics passed. Supported: CPU|NET"},
      {"METRICS 2 NET NET", "METRICS NET defined more than once!"},
      {"METRICS 1 CPU NET", "syntax error"},
      {"METRICS 1 CPU FOO 1", "syntax error"},
      {"METRICS 1 CPU COUNT", "syntax error"},
      {"METRICS 1 CPU COUNT 65", "COUNT must be between 1 and 64"},
      {"METRICS 1 CPU DURATION 0", "DURATION must be between 1 and 1000000"},
      {"METRICS 1 CPU SAMPLE 2147483648", "SAMPLE ratio must be positive"},
      {"METRICS 1 CPU SLOTS 1 5", "SLOTS parameter cannot be used in non-cluster mode"},
    };
    expectErrors("", cases);
    start("METRICS 2 NET FOO COUNT 1 COUNT 2");
    assertThat(run("HOTKEYS START"))
        .isEqualTo("-ERR hotkey tracking session already in progress\r\n");
  }
}
