package io.vigil.admin.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ServerUriTest {
  private static String parse(String uri) {
    ConnectionOptions options = new ConnectionOptions();
    ServerUri.apply(uri, options);
    return options.host + " " + options.port + " " + options.database;
  }

  @Test
  void anIpv6AddressIsInBrackets() {
    assertThat(parse("redis://[::1]:7002")).isEqualTo("::1 7002 0");
    assertThat(parse("rediss://me:secret@[fd00::1]/3")).isEqualTo("fd00::1 6379 3");
    assertThat(parse("redis://[fe80::1%25eth0]:1")).isEqualTo("fe80::1%eth0 1 0");
    assertThat(parse("redis://db:7002/1")).isEqualTo("db 7002 1");
    for (String wrong : new String[] {"redis://::1:7002", "redis://[::1", "redis://[::1]7002"}) {
      assertThatThrownBy(() -> parse(wrong)).hasMessageContaining("redis://[::1]:6379");
    }
  }
}
