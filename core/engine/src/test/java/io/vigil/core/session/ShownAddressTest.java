package io.vigil.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Connection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShownAddressTest {
  @ParameterizedTest
  @CsvSource({
    // client, relay, shown, local
    "127.0.0.1:5000, , 127.0.0.1:5000, true",
    "10.0.0.9:5000, , 10.0.0.9:5000, false",
    "127.0.0.1:5000, 10.0.0.7:41, 10.0.0.7:5000, false",
    "[::1]:5000, 10.0.0.7:41, 10.0.0.7:5000, false",
    "127.0.0.1:5000, [fd00::7]:41, [fd00::7]:5000, false",
    "/run/vigil.sock:0, 10.0.0.7:41, 10.0.0.7:0, false",
    "10.0.0.9:5000, 10.0.0.7:41, 10.0.0.9:5000, false",
    "10.0.0.9:5000, 127.0.0.1:41, 10.0.0.9:5000, false",
    "127.0.0.1:5000, 127.0.0.77:41, 127.0.0.77:5000, true",
    "127.0.0.9:5000, 127.0.0.1:41, 127.0.0.9:5000, true",
    "/run/vigil.sock:0, 127.0.0.1:41, /run/vigil.sock:0, true"
  })
  void aClientOnItsRelaysMachineHasThatMachinesHost(
      String client, String relay, String shown, boolean local) {
    Connection connection = connection(client, relay == null ? null : connection(relay, null));

    assertThat(Sessions.shownAddress(connection)).isEqualTo(shown);
    assertThat(Sessions.isLocal(connection)).isEqualTo(local);
  }

  private static Connection connection(String peer, Connection carrier) {
    return new NoConnection(peer, "127.0.0.1:6379") {
      @Override
      public Connection carrier() {
        return carrier;
      }
    };
  }
}
