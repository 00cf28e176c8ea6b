package io.vigil.core.cluster.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.env.Connection;
import io.vigil.core.node.ManualEnv;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Bytes that come in pieces, and bytes that are no messages. */
final class BusLinkTest implements BusLink.Events {
  private final MemoryBudget budget = new MemoryBudget();
  private final List<String> heard = new ArrayList<>();
  private final OutputBuffer output = new OutputBuffer();
  private final BusLink link = accepted();

  private Connection connection() {
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "output", "written" -> output;
                  case "close" -> heard.add("close");
                  default -> null;
                });
  }

  @Override
  public MemoryBudget budget() {
    return budget;
  }

  @Override
  public void opened(BusLink opened) {
    heard.add("opened");
  }

  @Override
  public void received(BusLink from, BusMessage message) {
    heard.add(message.type().word() + " " + message.header().currentEpoch());
  }

  @Override
  public void refused(BusLink from, String reason) {
    heard.add("refused: " + reason);
  }

  @Override
  public void closed(BusLink from, String reason) {
    heard.add("closed");
  }

  private static byte[] message(long epoch, int publishedBytes) {
    String id = "a".repeat(40);
    BusMessage.Header header =
        new BusMessage.Header(id, epoch, 0, 0, new BitSet(), null, NodeAddress.NONE, 1, false, 0);
    BusMessage.Body body = new BusMessage.Publication(new byte[1], new byte[publishedBytes]);
    return BusCodec.encode(new BusMessage(BusMessage.Type.PUBLISH, header, body));
  }

  private static byte[] join(byte[]... parts) {
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(parts).mapToInt(part -> part.length).sum());
    Arrays.stream(parts).forEach(all::put);
    return all.array();
  }

  @Test
  void piecesOfAnySizeBecomeMessages() {
    byte[] bytes = join(message(1, 0), message(2, 50_000), message(3, 7));
    for (int size : new int[] {1, 7, 2256, 2270, 60_000}) {
      heard.clear();
      for (int at = 0; at < bytes.length; at += size) {
        link.received(bytes, at, Math.min(size, bytes.length - at));
      }
      assertThat(heard).containsExactly("publish 1", "publish 2", "publish 3");
      assertThat(link.heldBytes()).isLessThanOrEqualTo(16 << 10);
    }
  }

  @Test
  void aDamagedMessageIsPassedOver() {
    byte[] damaged = message(1, 10);
    damaged[BusCodec.HEADER_BYTES] = 1;
    byte[] bytes = join(damaged, message(2, 0));
    link.received(bytes, 0, bytes.length);
    assertThat(heard).hasSize(2).last().isEqualTo("publish 2");
    assertThat(heard.getFirst()).startsWith("refused: ");
  }

  @Test
  void whatIsNoMessageEndsTheLink() {
    byte[] bytes = "PING\r\nPING\r\n".getBytes(java.nio.charset.StandardCharsets.UTF_8);
    link.received(bytes, 0, bytes.length);
    link.received(bytes, 0, bytes.length);
    assertThat(heard).hasSize(3).contains("close", "closed");
  }

  /** A header may promise what it likes: nothing is set aside for it. */
  @Test
  void aStrangerCannotMakeTheNodeHoldMuch() {
    byte[] start = Arrays.copyOf(message(1, 0), 100);
    ByteBuffer.wrap(start).putInt(4, 3 << 20);
    link.received(start, 0, start.length);
    assertThat(heard).isEmpty();
    assertThat(link.heldBytes()).isLessThan(1000);
    BusLink second = accepted();
    ByteBuffer.wrap(start).putInt(4, 5 << 20);
    second.received(start, 0, start.length);
    assertThat(heard).hasSize(3).contains("closed");
  }

  private BusLink accepted() {
    BusLink accepted = new BusLink(this, null, new ManualEnv());
    accepted.accept(connection());
    return accepted;
  }
}
