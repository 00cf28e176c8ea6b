package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** CLIENT CAPA redirect: a replica sends such clients to the primary, as Valkey does. */
class RedirectionTest {
  private static final String REDIRECTED = "-REDIRECT 10.0.0.1:7000\r\n";

  private final CommandTester tester = new CommandTester();
  private final TestClient other = tester.connect();

  @BeforeEach
  void claim() {
    tester.text("SET", "a", "1");
    assertThat(tester.text("CLIENT", "CAPA", "later", "Redirect")).isEqualTo("+OK\r\n");
    assertThat(tester.text("GET", "a")).isEqualTo("$1\r\n1\r\n");
  }

  private void follow() {
    assertThat(other.raw("REPLICAOF", "10.0.0.1", "7000")).isEqualTo("+OK\r\n");
  }

  @Test
  void replicasSendClientsToThePrimary() {
    follow();
    assertThat(tester.text("GET", "a")).isEqualTo(REDIRECTED);
    assertThat(tester.text("SET", "a", "2")).isEqualTo(REDIRECTED);
    assertThat(tester.text("PING")).isEqualTo("+PONG\r\n");
    assertThat(other.raw("GET", "a")).isEqualTo("$1\r\n1\r\n");
    assertThat(other.raw("SET", "a", "2")).startsWith("-READONLY");
  }

  @Test
  void whoWantsToReadThereMay() {
    assertThat(other.raw("READONLY"))
        .isEqualTo("-ERR This instance has cluster support disabled\r\n");
    follow();
    assertThat(tester.text("READONLY")).isEqualTo("+OK\r\n");
    assertThat(tester.text("GET", "a")).isEqualTo("$1\r\n1\r\n");
    assertThat(tester.text("SET", "a", "2")).isEqualTo(REDIRECTED);
    assertThat(tester.text("READWRITE")).isEqualTo("+OK\r\n");
    assertThat(tester.text("GET", "a")).isEqualTo(REDIRECTED);
  }

  @Test
  void transactionsEndWithIt() {
    tester.text("MULTI");
    tester.text("SET", "a", "2");
    follow();
    assertThat(tester.text("EXEC")).isEqualTo(REDIRECTED);
    assertThat(tester.text("EXEC")).isEqualTo("-ERR EXEC without MULTI\r\n");
  }

  @Test
  void whoWaitsIsSentOn() {
    assertThat(tester.text("BLPOP", "list", "0")).isEmpty();
    follow();
    assertThat(tester.client().takeText()).isEqualTo(REDIRECTED);
    assertThat(tester.client().isClosed()).isFalse();
  }
}
