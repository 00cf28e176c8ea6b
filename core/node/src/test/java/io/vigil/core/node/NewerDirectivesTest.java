package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Directives from Redis 8 and Valkey that change replies. */
class NewerDirectivesTest {
  private final CommandTester tester = new CommandTester();
  private final TestClient client = tester.client();

  @Test
  void onlyWritesCountAsUseUnderLrm() {
    tester.configure("maxmemory-policy", "allkeys-lrm");
    tester.run("SET", "k", "v");
    tester.world().advanceMs(5000);
    tester.run("GET", "k");
    assertThat(client.raw("OBJECT", "IDLETIME", "k")).isEqualTo(":5\r\n");
    tester.run("APPEND", "k", "v");
    assertThat(client.raw("OBJECT", "IDLETIME", "k")).isEqualTo(":0\r\n");
  }

  @Test
  void slowlogEntriesAreTruncatedAsConfigured() {
    tester.configure(
        "slowlog-log-slower-than",
        "0",
        "slowlog-entry-max-argc",
        "3",
        "slowlog-entry-max-string-len",
        "4");
    tester.run("SADD", "abcdef", "x", "y");
    assertThat(client.raw("SLOWLOG", "GET", "1"))
        .contains("abcd... (2 more bytes)", "... (2 more arguments)");
  }

  @Test
  void theZoneIsReportedOnceSet() {
    assertThat(client.raw("HELLO")).doesNotContain("availability_zone");
    tester.configure("availability-zone", "east");
    assertThat(client.raw("HELLO"))
        .startsWith("*16")
        .endsWith("availability_zone\r\n$4\r\neast\r\n");
    assertThat(client.raw("INFO", "server")).contains("availability_zone:east\r\n");
  }
}
