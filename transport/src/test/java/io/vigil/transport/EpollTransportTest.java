package io.vigil.transport;

import io.vigil.transport.epoll.EpollProvider;
import java.nio.channels.spi.SelectorProvider;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The same with the system's own calls, where they may be used. */
@EnabledOnOs(OS.LINUX)
class EpollTransportTest extends TransportTest {
  @Override
  SelectorProvider sockets() {
    return EpollProvider.orElseOfJdk();
  }
}
