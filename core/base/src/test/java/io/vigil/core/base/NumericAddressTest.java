package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class NumericAddressTest {
  @Test
  void numericAddressesAreToldFromNames() {
    for (String address :
        List.of(
            "127.0.0.1",
            "255.255.255.255",
            "::1",
            "fe80::1",
            "1:2:3:4:5:6:7:8",
            "::ffff:1.2.3.4")) {
      assertThat(NumericAddress.isValid(address)).as(address).isTrue();
    }
    for (String name :
        List.of(
            "",
            "localhost",
            "256.1.1.1",
            "1.2.3",
            "1.2.3.4.5",
            "1::2::3",
            "1:2",
            ":::",
            "12345::")) {
      assertThat(NumericAddress.isValid(name)).as(name).isFalse();
    }
  }
}
