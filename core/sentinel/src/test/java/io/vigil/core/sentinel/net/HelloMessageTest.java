package io.vigil.core.sentinel.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import org.junit.jupiter.api.Test;

final class HelloMessageTest {
  @Test
  void aHelloIsReadAsItIsWritten() {
    HelloMessage hello =
        new HelloMessage(
            new Address("10.0.0.1", 26379), "id", 7, "mymaster", new Address("::1", 6379), 5);
    assertThat(hello.encode()).isEqualTo("10.0.0.1,26379,id,7,mymaster,::1,6379,5");
    assertThat(HelloMessage.parse(hello.encode())).isEqualTo(hello);
  }

  @Test
  void whatIsNoHelloIsRefused() {
    assertThat(HelloMessage.parse("")).isNull();
    assertThat(HelloMessage.parse("a,b,c")).isNull();
    assertThat(HelloMessage.parse("10.0.0.1,port,id,7,mymaster,10.0.0.2,6379,5")).isNull();
    assertThat(HelloMessage.parse("10.0.0.1,1,id,-7,mymaster,10.0.0.2,6379,5")).isNull();
  }
}
