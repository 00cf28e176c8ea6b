package io.vigil.core.transcript;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import org.junit.jupiter.api.Test;

/** Numbers for which Java 17 prints other digits than later versions. It runs on both. */
class DecimalRepliesTest {
  private final CommandTester node = new CommandTester();

  @Test
  void json() {
    node.text("JSON.SET", "doubles", "$", "[2e23,1e23,2.82879384806159e17]");
    assertThat(node.text("JSON.GET", "doubles")).contains("[2e23,1e23,2.82879384806159e17]");
    node.text("JSON.SET", "floats", "$", "[1.1754944e-38]", "FPHA", "FP32");
    assertThat(node.text("JSON.GET", "floats")).contains("[1.1754944e-38]");
  }

  @Test
  void timeSeries() {
    node.text("TS.ADD", "series", "1", "2e23");
    assertThat(node.text("TS.GET", "series")).endsWith("+2E23\r\n");
  }

  @Test
  void lua() {
    assertThat(node.text("EVAL", "return tostring(2e23)", "0")).isEqualTo("$5\r\n2e+23\r\n");
  }
}
