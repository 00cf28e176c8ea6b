package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node timeout below the tick interval must not make every tick look like a stall. */
class ShortNodeTimeoutTest {
  @ParameterizedTest
  @ValueSource(strings = {"1", "50", "99"})
  void clusterBecomesHealthyAndStaysSo(String timeoutMs) {
    TestNet net = new TestNet();
    net.form(3, 0, "cluster-node-timeout", timeoutMs);
    for (int i = 0; i < 50; i++) {
      net.passMs(30);
      assertThat(net.members).allMatch(member -> member.cluster.health.isOk());
    }
  }
}
