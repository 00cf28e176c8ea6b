package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.admin.tool.CliExit;
import io.vigil.core.base.Address;
import io.vigil.core.config.ConfigError;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyOptionsTest {
  @Test
  void nodesMayLackTheirPort() throws ConfigError {
    assertThat(ProxyOptions.parse(List.of("--group", "a", "b:7000,[::1]", "--port", "1")).nodes())
        .containsExactly(new Address("a", 6379), new Address("b", 7000), new Address("::1", 6379));
  }

  @Test
  void aCaTurnsOnTlsToTheGroup() throws ConfigError {
    assertThat(ProxyOptions.parse(List.of("--group", "a", "--tls-ca-cert-file", "f")).directives())
        .endsWith("--tls-replication", "yes", "--tls-ca-cert-file", "f");
  }

  @ParameterizedTest
  @CsvSource({
    "--port 1, --group needs",
    "--group a --port 1 --port 2, --port is given twice",
    "a:1, is not an option",
    "--group a --requirepass x, is not an option",
    "--group 7000, is not an address",
    "--group a:99999, is not an address"
  })
  void mistakesAreNamed(String arguments, String error) {
    assertThatThrownBy(() -> ProxyOptions.parse(List.of(arguments.split(" "))))
        .isInstanceOfAny(ConfigError.class, CliExit.class)
        .hasMessageContaining(error);
  }
}
