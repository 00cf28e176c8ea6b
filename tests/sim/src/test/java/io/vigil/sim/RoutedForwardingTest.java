package io.vigil.sim;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The forwarding tests, through a router. */
@Tag("extended")
class RoutedForwardingTest {
  @Nested
  class Forwarding extends ForwardingTest implements GroupFixture.Routed {}

  @Nested
  class Proxy extends ProxyTest implements GroupFixture.Routed {}

  @Nested
  class Outage extends OutageTest implements GroupFixture.Routed {}

  @Nested
  class Fate extends FateTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class AbandonedWrite extends AbandonedWriteTest implements GroupFixture.Routed {}

  @Nested
  class NearCache extends NearCacheTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class DepartedClient extends DepartedClientTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class Resumption extends ResumptionTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class Subscriber extends SubscriberTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class MessageFeed extends MessageFeedTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class StoppingCommand extends StoppingCommandTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class GroupAdministration extends GroupAdministrationTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class GroupReserve extends GroupReserveTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class SlowCommand extends SlowCommandTest implements GroupFixture.Routed {}

  @Nested
  @Tag("slow")
  class ReadPort extends ReadPortTest implements GroupFixture.Routed {}

  @Nested
  class ForwardingMemory extends ForwardingMemoryTest implements GroupFixture.Routed {}

  @Nested
  class FullCache extends FullCacheTest implements GroupFixture.Routed {}
}
