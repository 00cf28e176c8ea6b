package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BoundAddressesTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1 -::*, 127.0.0.1, true",
    "127.0.0.1 -::*, 127.0.0.2, false",
    "127.0.0.1 -::*, ::1, true",
    "* -::*, 127.0.0.2, true",
    "0.0.0.0, ::1, false"
  })
  void aWildcardCoversOnlyItsOwnFamily(String bind, String local, boolean served) throws Exception {
    assertThat(new BoundAddresses(List.of(bind.split(" "))).contains(InetAddress.getByName(local)))
        .isEqualTo(served);
  }
}
