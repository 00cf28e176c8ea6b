package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InterruptedMoveTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # the outside server's primary, its port, failover state, gets the role back
          a,     1, no-failover,          true
          alias, 1, no-failover,          true
          b,     1, no-failover,          false
          a,     2, no-failover,          false
          a,     1, failover-in-progress, false
          """)
  void onlyAServerThatHasHandedOverToThisNodeIsPromoted(
      String host, int port, String state, boolean expected) {
    InfoFields info =
        InfoFields.parse(
            "master_host:"
                + host
                + "\r\nmaster_port:"
                + port
                + "\r\nmaster_failover_state:"
                + state
                + "\r\n");
    assertThat(InterruptedMove.hasHandedOver(info, Arrays.asList("a", null, "alias"), 1))
        .isEqualTo(expected);
  }
}
