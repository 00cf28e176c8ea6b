package io.vigil.transport.epoll;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Numbers of sockets are used again at once, so that nobody may hold on to one. */
@EnabledOnOs(OS.LINUX)
class EpollSelectorTest {
  private final NativeEpollProvider provider = (NativeEpollProvider) EpollProvider.orElseOfJdk();
  private final EpollSelector selector = open();
  private final List<AutoCloseable> opened = new ArrayList<>();

  private EpollSelector open() {
    try {
      return provider.openSelector();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  @AfterEach
  void close() throws Exception {
    selector.close();
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private record Pair(Socket peer, EpollSocket own) {}

  private Pair connect() throws IOException {
    EpollListener listener = provider.openServerSocketChannel(StandardProtocolFamily.INET);
    opened.add(listener);
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
    Socket peer =
        new Socket(
            InetAddress.getLoopbackAddress(),
            ((InetSocketAddress) listener.getLocalAddress()).getPort());
    opened.add(peer);
    peer.setSoTimeout(30_000);
    EpollSocket own = (EpollSocket) listener.accept();
    opened.add(own);
    own.configureBlocking(false);
    return new Pair(peer, own);
  }

  @Test
  void tellsWhatIsReadable() throws IOException {
    Pair pair = connect();
    SelectionKey key = pair.own.register(selector, SelectionKey.OP_READ, "mine");
    assertThat(selector.selectNow(_ -> {})).isZero();
    pair.peer.getOutputStream().write("hello".getBytes());

    List<SelectionKey> ready = new ArrayList<>();
    selector.select(ready::add, 10_000);
    assertThat(ready).containsExactly(key);
    assertThat(key.readyOps()).isEqualTo(SelectionKey.OP_READ);
    assertThat(key.attachment()).isEqualTo("mine");
    ByteBuffer direct = ByteBuffer.allocateDirect(3);
    ByteBuffer heap = ByteBuffer.allocate(10);
    assertThat(pair.own.read(direct)).isEqualTo(3);
    assertThat(pair.own.read(heap)).isEqualTo(2);
    assertThat(pair.own.read(heap)).isZero();
    assertThat(new String(heap.array(), 0, 2)).isEqualTo("lo");

    key.interestOps(0);
    pair.peer.close();
    assertThat(selector.select(_ -> {}, 50)).as("nobody waits for the end").isZero();
    key.interestOps(SelectionKey.OP_READ);
    assertThat(selector.select(_ -> {}, 10_000)).isEqualTo(1);
    assertThat(pair.own.read(heap)).isEqualTo(-1);
  }

  @Test
  void aNumberIsNotGivenBackWhileItsThreadMayBeReading() throws Exception {
    Pair first = connect();
    first.own.register(selector, SelectionKey.OP_READ, null);
    selector.selectNow(_ -> {});

    Thread other =
        Thread.ofPlatform()
            .start(
                () -> {
                  try {
                    first.own.close();
                  } catch (IOException e) {
                    throw new IllegalStateException(e);
                  }
                });
    other.join();
    Pair second = connect();
    assertThat(second.own.descriptor()).isNotEqualTo(first.own.descriptor());

    selector.selectNow(_ -> {});
    assertThat(first.peer.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void theEndClosesSocketsAndRingsNowhereElse() throws Exception {
    Pair served = connect();
    served.own.register(selector, SelectionKey.OP_READ, null);
    selector.close();
    assertThat(served.peer.getInputStream().read()).isEqualTo(-1);

    // These get the numbers that the selector had.
    List<Pair> later = List.of(connect(), connect(), connect());
    selector.wakeup();
    for (Pair pair : later) {
      assertThat(hears(pair.peer)).isFalse();
    }
  }

  private static boolean hears(Socket peer) throws IOException {
    peer.setSoTimeout(200);
    try {
      return peer.getInputStream().read() >= 0;
    } catch (SocketTimeoutException _) {
      return false;
    }
  }
}
