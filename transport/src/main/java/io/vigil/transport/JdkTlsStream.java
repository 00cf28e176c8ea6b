package io.vigil.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** TLS by the JDK's {@link SSLEngine}. */
final class JdkTlsStream extends TlsStream {
  private static final int STATE_BYTES = 11_700;
  private static final int TYPE_ALERT = 21;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final SSLEngine engine;
  private volatile boolean ended;

  /** True once the peer has sent a record: a plain-text client would not understand an alert. */
  private boolean peerSpoke;

  JdkTlsStream(SSLEngine engine) throws IOException {
    this.engine = engine;
    engine.beginHandshake();
  }

  @Override
  X509Certificate peerCertificate() throws SSLPeerUnverifiedException {
    return (X509Certificate) engine.getSession().getPeerCertificates()[0];
  }

  @Override
  int stateBytes() {
    return STATE_BYTES;
  }

  @Override
  boolean hasStep() {
    return engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK;
  }

  @Override
  void step() {
    for (Runnable task = engine.getDelegatedTask();
        task != null && !ended;
        task = engine.getDelegatedTask()) {
      task.run();
    }
  }

  @Override
  void unwrap(SocketChannel channel, ByteBuffer net, ByteBuffer plain) throws IOException {
    int before = plain.position();
    while (!peerClosed) {
      HandshakeStatus status = engine.getHandshakeStatus();
      if (status == HandshakeStatus.NEED_TASK) {
        if (established) {
          // Nobody does work after the handshake; new keys and tickets of TLS 1.3 need none.
          throw new SSLException("renegotiation is refused");
        }
        return;
      }
      if (status == HandshakeStatus.NEED_WRAP) {
        if (!answer(channel)) {
          return;
        }
        continue;
      }
      if (!net.hasRemaining() && status != HandshakeStatus.NEED_UNWRAP_AGAIN) {
        return;
      }
      // In TLS 1.2 the engine writes nothing after the peer's alert, so the replies go first.
      alertWaits =
          plain.position() > before && net.hasRemaining() && net.get(net.position()) == TYPE_ALERT;
      if (alertWaits) {
        return;
      }
      SSLEngineResult result = call(() -> engine.unwrap(net, plain));
      note(result);
      peerSpoke |= result.bytesConsumed() > 0;
      switch (result.getStatus()) {
        case OK -> {
          // More may follow in the buffer.
        }
        case CLOSED -> peerClosed = true;
        case BUFFER_UNDERFLOW -> {
          return;
        }
        case BUFFER_OVERFLOW -> throw new SSLException("a record is too long");
      }
    }
  }

  private interface EngineCall {
    SSLEngineResult run() throws SSLException;
  }

  /** The engine rethrows what a handshake task threw, which must end only this connection. */
  private static SSLEngineResult call(EngineCall call) throws SSLException {
    try {
      return call.run();
    } catch (RuntimeException e) {
      throw new SSLException(e);
    }
  }

  private void note(SSLEngineResult result) {
    if (result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
      established = true;
    }
  }

  /** Writes what the handshake has to say; false when the kernel does not take it all. */
  private boolean answer(SocketChannel channel) throws IOException {
    if (!flush(channel)) {
      return false;
    }
    ByteBuffer net = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    SSLEngineResult result = call(() -> engine.wrap(NOTHING, net));
    note(result);
    net.flip();
    return send(channel, net) && result.getStatus() == SSLEngineResult.Status.OK;
  }

  @Override
  int write(SocketChannel channel, ByteBuffer net, ByteBuffer plain) throws IOException {
    if (isWorking() || !flush(channel)) {
      return 0;
    }
    while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
      if (!answer(channel)) {
        return 0;
      }
    }
    if (!established) {
      return 0;
    }
    int from = plain.position();
    int packet = engine.getSession().getPacketBufferSize();
    boolean taken = true;
    while (taken && plain.hasRemaining()) {
      net.clear();
      while (plain.hasRemaining() && net.remaining() >= packet) {
        SSLEngineResult result = call(() -> engine.wrap(plain, net));
        if (result.getStatus() != SSLEngineResult.Status.OK) {
          throw new SSLException("the stream is closed");
        }
        if (result.bytesProduced() == 0) {
          throw new SSLException("the stream is stuck"); // Else this would go on for ever.
        }
      }
      net.flip();
      taken = send(channel, net);
    }
    return plain.position() - from;
  }

  @Override
  void end(SocketChannel channel) {
    ended = true;
    if (isWorking() || hasKeptOutput() || !peerSpoke) {
      return;
    }
    engine.closeOutbound();
    try {
      while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && answer(channel)) {
        // An alert, then the end.
      }
    } catch (IOException e) {
      peerClosed = true; // Nobody listens any more.
    }
  }
}
