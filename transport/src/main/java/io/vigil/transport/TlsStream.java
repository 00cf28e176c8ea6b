package io.vigil.transport;

import io.vigil.core.env.Log;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLException;

/**
 * TLS between a channel and its connection: the records in transit. Subclasses add the engine.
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
abstract class TlsStream {
  /** Room for a record and its half-read successor. */
  static final int BUFFER_BYTES = 40 * 1024;

  private byte[] keptIn;
  private byte[] keptOut;
  private int keptOutFrom;
  private boolean working;
  private boolean hasWorked;
  private RuntimeException workFailure;
  private IOException readFailure;
  boolean established;
  boolean peerClosed;

  /** {@link #unwrap} has left an alert for the next read. */
  boolean alertWaits;

  /** The peer's verified certificate; throws if it presented none. */
  abstract X509Certificate peerCertificate() throws IOException;

  /** Estimated memory of the engine and its session. */
  abstract int stateBytes();

  /** True when the handshake is waiting for {@link #step}. */
  abstract boolean hasStep();

  /** Runs an expensive part of the handshake. It may run during or after {@link #end}. */
  abstract void step();

  /** Consumes complete records of {@code net}, and sends what the handshake has to send. */
  abstract void unwrap(SocketChannel channel, ByteBuffer net, ByteBuffer plain) throws IOException;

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
    return !working && hasStep();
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
    hasWorked = true;
  }

  /** True once a step of the handshake has run. */
  boolean hasWorked() {
    return hasWorked;
  }

  /** Runs on a handshake thread. The next {@link #read} reports a failure. */
  void work(Log log) {
    try {
      step();
    } catch (RuntimeException e) {
      // The connection's own error is logged like any rejected peer, which would hide a bug.
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace));
      log.warning("Unexpected failure in a TLS handshake: " + trace.toString().strip());
      workFailure = e;
    }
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
    if (workFailure != null) {
      throw new SSLException(workFailure);
    }
    if (readFailure != null) {
      throw readFailure;
    }
    net.clear();
    if (keptIn != null) {
      net.put(keptIn);
      keptIn = null;
    }
    int count = channel.read(net);
    net.flip();
    int before = plain.position();
    try {
      unwrap(channel, net, plain);
    } catch (IOException e) {
      if (plain.position() == before) {
        throw e;
      }
      readFailure = e; // The records before the bad one are delivered first.
    }
    if (net.hasRemaining()) {
      keptIn = new byte[net.remaining()];
      net.get(keptIn);
    }
    int decrypted = plain.position() - before;
    if (decrypted > 0 && (peerClosed || alertWaits || readFailure != null)) {
      endInput(channel);
    }
    boolean over = peerClosed || count < 0 && !working && !needsWork();
    return decrypted == 0 && over ? -1 : decrypted;
  }

  /**
   * The stream ends behind the data just read, and the peer may now wait for our closing alert.
   * This makes the socket readable, so that the end is found once the data have been answered.
   */
  private void endInput(SocketChannel channel) {
    try {
      channel.shutdownInput();
    } catch (IOException e) {
      readFailure = e; // A socket that was reset is readable already.
    }
  }

  /**
   * Encrypts {@code plain} and writes it, after what was kept and what the handshake has to say.
   *
   * @param net scratch of {@link #BUFFER_BYTES}
   * @return bytes of {@code plain} that are on their way; the rest is to be given again
   */
  abstract int write(SocketChannel channel, ByteBuffer net, ByteBuffer plain) throws IOException;

  /**
   * After the handshake: encrypts all of {@code plain} into {@code net}, for the caller to send or
   * {@link #keep}. False if {@link #write} must be used instead.
   */
  boolean encryptShort(ByteBuffer plain, ByteBuffer net) throws IOException {
    return false;
  }

  /** Writes kept output; false if some remains. */
  boolean flush(SocketChannel channel) throws IOException {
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

  /** Writes {@code net} behind any kept output; false if some has to be kept. */
  boolean send(SocketChannel channel, ByteBuffer net) throws IOException {
    if (keptOut != null) {
      keptOut = ByteBuffer.allocate(keptOut.length + net.remaining()).put(keptOut).put(net).array();
      return false;
    }
    channel.write(net);
    if (!net.hasRemaining()) {
      return true;
    }
    keep(net);
    return false;
  }

  /** Keeps what the kernel did not take. There must be no kept output yet. */
  void keep(ByteBuffer net) {
    keptOut = new byte[net.remaining()];
    net.get(keptOut);
    keptOutFrom = 0;
  }

  /** Sends the closing alert if the kernel takes it, and frees the engine. Called once. */
  abstract void end(SocketChannel channel);
}
