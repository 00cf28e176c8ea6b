package io.vigil.embed;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Network.Acceptor;
import io.vigil.core.env.Offload;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes on only the connections that this process has opened. A lookup takes milliseconds, so it
 * runs outside the event loop, for all waiting connections at once.
 */
final class OwnProcessAcceptor implements Acceptor {
  private final Acceptor next;
  private final Offload offload;
  private final int port;
  private final List<Peer> waiting = new ArrayList<>();
  private boolean lookingUp;

  OwnProcessAcceptor(Acceptor next, Offload offload, int port) {
    this.next = next;
    this.offload = offload;
    this.port = port;
  }

  @Override
  public ConnectionEvents accepted(Connection connection) {
    connection.pauseReading();
    Peer peer = new Peer(connection);
    waiting.add(peer);
    lookUp();
    return peer;
  }

  private void lookUp() {
    if (lookingUp || waiting.isEmpty()) {
      return;
    }
    lookingUp = true;
    List<Peer> batch = List.copyOf(waiting);
    waiting.clear();
    List<String> addresses = batch.stream().map(peer -> peer.connection.remoteAddress()).toList();
    offload.submit(
        "own-sockets",
        () -> OwnSockets.among(addresses, port),
        (own, failure) -> {
          lookingUp = false;
          for (Peer peer : batch) {
            if (peer.closed) {
              continue;
            }
            if (failure != null) {
              peer.refuse("The proxy cannot identify the client's process: " + failure);
            } else if (own.contains(peer.connection.remoteAddress())) {
              peer.admit();
            } else {
              peer.refuse("This proxy serves only the application that it runs in.");
            }
          }
          lookUp();
        });
  }

  /** A connection, which is not read before it is admitted. */
  private final class Peer implements ConnectionEvents {
    private final Connection connection;
    private ConnectionEvents admitted;
    private boolean closed;

    Peer(Connection connection) {
      this.connection = connection;
    }

    void admit() {
      connection.resumeReading();
      admitted = next.accepted(connection);
      if (admitted == null) {
        connection.closeAfterFlush("refused");
      }
    }

    void refuse(String reason) {
      connection.output().write(("-DENIED " + reason + "\r\n").getBytes(StandardCharsets.UTF_8));
      connection.closeAfterFlush(reason);
    }

    @Override
    public void received(byte[] buffer, int offset, int length) {
      if (admitted == null) {
        connection.close("not admitted");
      } else {
        admitted.received(buffer, offset, length);
      }
    }

    @Override
    public boolean expectsMore() {
      return admitted != null && admitted.expectsMore();
    }

    @Override
    public int readLimit() {
      return admitted == null ? ConnectionEvents.super.readLimit() : admitted.readLimit();
    }

    @Override
    public void drained() {
      if (admitted != null) {
        admitted.drained();
      }
    }

    @Override
    public boolean inputEnded() {
      return admitted != null && admitted.inputEnded();
    }

    @Override
    public void closed(String reason) {
      closed = true;
      if (admitted != null) {
        admitted.closed(reason);
      }
    }
  }
}
