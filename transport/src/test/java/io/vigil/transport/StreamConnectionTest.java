package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.BlockPool;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.ConnectionEvents;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import org.junit.jupiter.api.Test;

/** What other loops may do to a connection between the steps of its own. */
class StreamConnectionTest {
  private static final ConnectionEvents NOBODY =
      new ConnectionEvents() {
        @Override
        public void received(byte[] buffer, int offset, int length) {}

        @Override
        public void closed(String reason) {}
      };

  @Test
  void aStagedBlockIsNotRefilledForAnotherClient() {
    BlockPool pool = new BlockPool();
    OutputStage stage = new OutputStage(pool, 16);
    OutputBuffer dropped = new OutputBuffer(pool);
    dropped.write((byte) 1);
    stage.begin();
    dropped.listSendable(16, stage);

    dropped.discard();
    new OutputBuffer(pool).write((byte) 2);
    stage.copy();

    assertThat(stage.buffer.get(0)).isEqualTo((byte) 1);
  }

  @Test
  void itsOutputMayOverflowWhileItIsWritten() throws Exception {
    EventLoop loop = new EventLoop(new Core<>(1), null, SelectorProvider.provider());
    InetAddress self = InetAddress.getLoopbackAddress();
    try (ServerSocketChannel listener = ServerSocketChannel.open();
        SocketChannel peer =
            SocketChannel.open(listener.bind(new InetSocketAddress(self, 0)).getLocalAddress());
        SocketChannel channel = listener.accept()) {
      assertThat(peer.isConnected()).isTrue();
      channel.configureBlocking(false);
      StreamConnection connection = new StreamConnection(loop, channel, null);
      connection.start(NOBODY);
      connection.output().bound(() -> 1 << 20);
      connection.output().write(new byte[1 << 20]);
      OutputStage stage = new OutputStage(loop.blocks, EventLoop.BUFFER_BYTES);
      connection.stage(stage);
      stage.copy();
      connection.writeStaged(stage.buffer);
      connection.output().write(new byte[1 << 20]);
      assertThat(connection.output().isOverflown()).isTrue();
      connection.close("too much");
      connection.settle();
      assertThat(channel.isOpen()).isFalse();
    } finally {
      loop.selector.close();
    }
  }
}
