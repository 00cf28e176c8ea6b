package io.vigil.transport;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;

/** A TLS client that decides which records share a TCP segment. */
final class EnginePeer {
  private static final int BUFFER_BYTES = 32 * 1024;

  private final SSLEngine engine;
  private final Socket socket;
  private final ByteArrayOutputStream queued = new ByteArrayOutputStream();

  EnginePeer(SSLEngine engine, Socket socket) {
    this.engine = engine;
    this.socket = socket;
  }

  /** In TLS 1.3 its last message stays queued. */
  void handshake() throws IOException {
    engine.beginHandshake();
    while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> wrap(ByteBuffer.allocate(0));
        default -> {
          flush();
          readRecord();
        }
      }
    }
  }

  void queue(String text) throws IOException {
    ByteBuffer plain = StandardCharsets.US_ASCII.encode(text);
    while (plain.hasRemaining()) {
      wrap(plain);
    }
  }

  void queueClosingAlert() throws IOException {
    engine.closeOutbound();
    wrap(ByteBuffer.allocate(0));
  }

  void flush() throws IOException {
    queued.writeTo(socket.getOutputStream());
    queued.reset();
  }

  /** Reads so many bytes, or up to the closing alert; throws if the socket ends without one. */
  String read(int bytes) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.length() < bytes && !engine.isInboundDone()) {
      text.append(readRecord());
    }
    return text.toString();
  }

  private void wrap(ByteBuffer plain) throws IOException {
    ByteBuffer net = ByteBuffer.allocate(BUFFER_BYTES);
    engine.wrap(plain, net);
    queued.write(net.array(), 0, net.position());
  }

  private CharSequence readRecord() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    ByteBuffer net = ByteBuffer.allocate(BUFFER_BYTES);
    in.readFully(net.array(), 0, 5);
    in.readFully(net.array(), 5, net.getChar(3));
    ByteBuffer plain = ByteBuffer.allocate(BUFFER_BYTES);
    engine.unwrap(net.limit(5 + net.getChar(3)), plain);
    return StandardCharsets.US_ASCII.decode(plain.flip());
  }
}
