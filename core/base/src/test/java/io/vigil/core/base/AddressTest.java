package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class AddressTest {
  @Test
  void formatsAndParsesIpv6() {
    Address address = new Address("::1", 6379);
    assertThat(address.joined()).isEqualTo("[::1]:6379");
    assertThat(address.spaced()).isEqualTo("::1 6379");
    assertThat(address).hasToString("::1:6379");
    assertThat(Address.parse(address.joined())).isEqualTo(address);
    assertThat(Address.parse(address.toString())).isEqualTo(address);
  }

  @Test
  void rejectsTextWithoutHostOrValidPort() {
    for (String text :
        List.of("", "h", ":1", "h:", "h:0", "h:-1", "h:65536", "h:x", "h:99999999999")) {
      assertThat(Address.parse(text)).as(text).isNull();
    }
    assertThat(Address.parse("h:65535")).isEqualTo(new Address("h", 65_535));
  }
}
