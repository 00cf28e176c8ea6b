package io.vigil.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * TLS between a channel and its connection: the JDK's engine, and what of its records is under way.
 *
 * <pre>
 *   channel -> [ half a record kept ] -> unwrap -> the loop's read buffer -> core
 *   core -> the loop's stage -> wrap -> [ what the kernel did not take ] -> channel
 * </pre>
 *
 * <p>Both boxes are empty as long as nothing is under way, so an idle connection holds no buffer of
 * ours; the big buffers are the loop's. Signatures and the like, which take a millisecond or more,
 * are not made here: {@link #needsWork} says when, another thread does {@link #work}, and nothing
 * moves until {@link #workDone}. Used by the owning loop only, outside the core but for {@link
 * #end}.
 */
final class TlsStream {
  /** Room for a record and its half-read successor. */
  static final int BUFFER_BYTES = 40 * 1024;

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final SSLEngine engine;
  private byte[] keptIn;
  private byte[] keptOut;
  private int keptOutFrom;
  private boolean working;
  private boolean established;
  private boolean peerClosed;

  /** True once the peer has sent a record: who speaks no TLS would not know what an alert is. */
  private boolean peerSpoke;

  TlsStream(SSLEngine engine) {
    this.engine = engine;
  }

  /** Starts to shake hands: who connects speaks first, by the next {@link #write}. */
  void begin() throws IOException {
    engine.beginHandshake();
  }

  SSLSession session() {
    return engine.getSession();
  }

  /** True once hands are shaken. */
  boolean isEstablished() {
    return established;
  }

  /** True when what was encrypted waits for the kernel. */
  boolean hasKeptOutput() {
    return keptOut != null;
  }

  /** An estimate when called from another thread than the connection's. */
  int keptBytes() {
    byte[] in = keptIn;
    byte[] out = keptOut;
    return (in == null ? 0 : in.length) + (out == null ? 0 : out.length);
  }

  /** True when {@link #work} is to be done now, and nothing before it. */
  boolean needsWork() {
    return !working && engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK;
  }

  /** From now on until {@link #workDone} nothing moves. */
  void workBegins() {
    working = true;
  }

  boolean isWorking() {
    return working;
  }

  void workDone() {
    working = false;
  }

  /** The work, on whatever thread. */
  Void work() {
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
    return null;
  }

  /**
   * Reads what is there and decrypts it into {@code plain}, which has room for all of it.
   *
   * @param net scratch of {@link #BUFFER_BYTES}
   * @return bytes decrypted, or -1 at the end of the stream
   */
  int read(SocketChannel channel, ByteBuffer net, ByteBuffer plain) throws IOException {
    if (working) {
      return 0;
    }
    net.clear();
    if (keptIn != null) {
      net.put(keptIn);
      keptIn = null;
    }
    int count = channel.read(net);
    net.flip();
    int before = plain.position();
    unwrap(channel, net, plain);
    if (net.hasRemaining()) {
      keptIn = new byte[net.remaining()];
      net.get(keptIn);
    }
    int decrypted = plain.position() - before;
    boolean over = peerClosed || count < 0 && !working && !needsWork();
    return decrypted == 0 && over ? -1 : decrypted;
  }

  private void unwrap(SocketChannel channel, ByteBuffer net, ByteBuffer plain) throws IOException {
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
      SSLEngineResult result = engine.unwrap(net, plain);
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
    SSLEngineResult result = engine.wrap(NOTHING, net);
    note(result);
    net.flip();
    return send(channel, net) && result.getStatus() == SSLEngineResult.Status.OK;
  }

  /**
   * Encrypts {@code plain} and writes it, after what was kept and what the handshake has to say.
   *
   * @param net scratch of {@link #BUFFER_BYTES}
   * @return bytes of {@code plain} that are on their way; the rest is to be given again
   */
  int write(SocketChannel channel, ByteBuffer net, ByteBuffer plain) throws IOException {
    if (working || !flush(channel)) {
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
        SSLEngineResult result = engine.wrap(plain, net);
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

  private boolean flush(SocketChannel channel) throws IOException {
    if (keptOut == null) {
      return true;
    }
    ByteBuffer rest = ByteBuffer.wrap(keptOut, keptOutFrom, keptOut.length - keptOutFrom);
    channel.write(rest);
    keptOutFrom = rest.position();
    if (rest.hasRemaining()) {
      return false;
    }
    keptOut = null;
    return true;
  }

  private boolean send(SocketChannel channel, ByteBuffer net) throws IOException {
    channel.write(net);
    if (!net.hasRemaining()) {
      return true;
    }
    keptOut = new byte[net.remaining()];
    net.get(keptOut);
    keptOutFrom = 0;
    return false;
  }

  /** Says goodbye, or what is wrong, if the kernel takes it: the channel is closed next. */
  void end(SocketChannel channel) {
    if (working || keptOut != null || !peerSpoke) {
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
