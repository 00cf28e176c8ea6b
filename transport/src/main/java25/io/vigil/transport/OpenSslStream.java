package io.vigil.transport;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509TrustManager;

/**
 * TLS by OpenSSL, over two memory BIOs. The library receives only complete records and its output
 * is taken at once, so an idle connection holds no record buffers. All buffers must be direct.
 *
 * <p>The native state is created by the first handshake step. It is freed by {@link #end}, or by
 * the step that is running at that moment.
 */
final class OpenSslStream extends TlsStream {
  private static final int ERROR_WANT_READ = 2;
  private static final int ERROR_ZERO_RETURN = 6;
  private static final int BIO_CTRL_PENDING = 10;
  private static final int CTRL_SET_TLSEXT_HOSTNAME = 55;

  private static final int TYPE_CHANGE_CIPHER_SPEC = 20;
  private static final int TYPE_HANDSHAKE = 22;
  private static final int TYPE_APPLICATION_DATA = 23;
  private static final int HEADER_BYTES = 5;
  private static final int MAX_PLAIN_BYTES = 16 * 1024;
  private static final int MAX_RECORD_BYTES = HEADER_BYTES + MAX_PLAIN_BYTES + 2048;

  /** One write's output, even if the peer asked for 512-byte records. */
  private static final int MAX_WRITE_BYTES = MAX_PLAIN_BYTES + 4096;

  /** A memory BIO never shrinks, so it is replaced after holding more than this. */
  private static final int KEPT_BIO_BYTES = 1024;

  private static final int IDLE_BYTES = 20 * 1024;
  private static final int HANDSHAKE_BYTES = 64 * 1024;

  /** Parsed certificates take several times their size on the wire. */
  private static final int BYTES_PER_HANDSHAKE_BYTE = 4;

  private static final int MAX_HANDSHAKE_INPUT_BYTES = 128 * 1024;

  /** For handshakes and alerts: an arena per use costs more until the JIT has compiled it. */
  private static final ThreadLocal<Scratch> SCRATCH = ThreadLocal.withInitial(Scratch::new);

  private static final class Scratch {
    final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    final long address = MemorySegment.ofBuffer(buffer).address();
  }

  private final long context;
  private final OpenSslVerifier verifier;
  private final boolean outgoing;
  private final String serverName;
  private final BufferAddress netAddress = new BufferAddress();
  private final BufferAddress readAddress = new BufferAddress();
  private final BufferAddress writeAddress = new BufferAddress();
  private long ssl;
  private long input;
  private long output;
  private int handshakeInputBytes;
  private boolean broken;

  // Passed to and from a handshake step.
  private byte[] stepInput;
  private byte[] stepOutput;
  private int stepConsumed;
  private boolean stepFinished;
  private IOException stepFailure;

  // Written under this object's lock.
  private boolean stepRunning;
  private boolean ended;

  OpenSslStream(long context, X509TrustManager trust, boolean outgoing, String serverName) {
    this.context = context;
    this.verifier = new OpenSslVerifier(trust, outgoing);
    this.outgoing = outgoing;
    this.serverName = serverName;
    stepInput = outgoing ? new byte[0] : null;
    OpenSsl.SSL_CTX_UP_REF.call(context);
  }

  @Override
  X509Certificate peerCertificate() throws IOException {
    long certificate = established && !ended ? OpenSsl.SSL_GET0_PEER_CERTIFICATE.call(ssl) : 0;
    if (certificate == 0) {
      throw new SSLPeerUnverifiedException("the peer presented no certificate");
    }
    return OpenSslVerifier.toJava(certificate);
  }

  @Override
  int stateBytes() {
    int fixed = hasWorked() && !established ? HANDSHAKE_BYTES : IDLE_BYTES;
    return fixed + handshakeInputBytes * BYTES_PER_HANDSHAKE_BYTE;
  }

  @Override
  boolean hasStep() {
    return stepInput != null;
  }

  @Override
  void step() {
    synchronized (this) {
      if (ended) {
        return;
      }
      stepRunning = true;
    }
    try {
      handshake(SCRATCH.get());
    } catch (IOException e) {
      stepFailure = e;
    } finally {
      stepInput = null;
      OpenSsl.clearErrors();
      synchronized (this) {
        stepRunning = false;
        if (ended) {
          free();
        }
      }
    }
  }

  private void handshake(Scratch scratch) throws IOException {
    if (ssl == 0) {
      create(scratch);
    }
    if (stepInput.length > 0) {
      scratch.buffer.clear().put(stepInput);
      OpenSsl.check(OpenSsl.BIO_WRITE.call(input, scratch.address, stepInput.length));
    }
    try {
      int result = verifier.handshake(ssl);
      stepFinished = result == 1;
      if (!stepFinished && (int) OpenSsl.SSL_GET_ERROR.call(ssl, result) != ERROR_WANT_READ) {
        throw OpenSsl.takeError();
      }
    } finally {
      stepOutput = takeOutput(scratch); // After a failure, the alert.
    }
    stepConsumed = stepInput.length - (int) OpenSsl.BIO_CTRL.call(input, BIO_CTRL_PENDING);
    if (stepFinished) {
      replaceInput(); // Application data behind the handshake is still in the kept input.
      replaceOutput();
    }
  }

  private void create(Scratch scratch) throws IOException {
    ssl = OpenSsl.SSL_NEW.create(context);
    replaceInput();
    replaceOutput();
    (outgoing ? OpenSsl.SSL_SET_CONNECT_STATE : OpenSsl.SSL_SET_ACCEPT_STATE).call(ssl);
    if (serverName != null) {
      scratch.buffer.clear().put(serverName.getBytes(StandardCharsets.US_ASCII)).put((byte) 0);
      OpenSsl.check(OpenSsl.SSL_CTRL.call(ssl, CTRL_SET_TLSEXT_HOSTNAME, 0, scratch.address));
    }
  }

  private void replaceInput() throws IOException {
    input = OpenSsl.BIO_NEW.create(OpenSsl.BIO_S_MEM.call(0));
    OpenSsl.SSL_SET0_RBIO.call(ssl, input);
  }

  private void replaceOutput() throws IOException {
    output = OpenSsl.BIO_NEW.create(OpenSsl.BIO_S_MEM.call(0));
    OpenSsl.SSL_SET0_WBIO.call(ssl, output);
  }

  /** Null when there is none. */
  private byte[] takeOutput(Scratch scratch) throws IOException {
    long pending = OpenSsl.BIO_CTRL.call(output, BIO_CTRL_PENDING);
    if (pending <= 0) {
      return null;
    }
    byte[] bytes = new byte[(int) pending];
    for (int taken = 0; taken < bytes.length; ) {
      int count = OpenSsl.check(OpenSsl.BIO_READ.call(output, scratch.address, BUFFER_BYTES));
      scratch.buffer.clear().get(bytes, taken, count);
      taken += count;
    }
    return bytes;
  }

  /** Channels write direct buffers faster. */
  private static ByteBuffer toBuffer(byte[] bytes) {
    return bytes.length > BUFFER_BYTES
        ? ByteBuffer.wrap(bytes)
        : SCRATCH.get().buffer.clear().put(bytes).flip();
  }

  @Override
  void unwrap(SocketChannel channel, ByteBuffer net, ByteBuffer plain) throws IOException {
    if (ended) {
      throw new ClosedChannelException();
    }
    if (!established) {
      continueHandshake(channel, net);
    }
    if (established) {
      decrypt(net, plain);
    }
  }

  /** Applies the result of the last step and prepares the next. */
  private void continueHandshake(SocketChannel channel, ByteBuffer net) throws IOException {
    if (stepOutput != null) {
      send(channel, toBuffer(stepOutput));
      stepOutput = null;
    }
    if (stepFailure != null) {
      throw stepFailure;
    }
    net.position(stepConsumed);
    handshakeInputBytes += stepConsumed;
    stepConsumed = 0;
    if (handshakeInputBytes > MAX_HANDSHAKE_INPUT_BYTES) {
      throw new SSLException("the handshake is too long");
    }
    established = stepFinished;
    int end = net.position();
    for (int bytes = recordBytes(net, end); bytes > 0; bytes = recordBytes(net, end)) {
      end += bytes;
    }
    if (!established && end > net.position()) {
      stepInput = new byte[end - net.position()];
      net.get(net.position(), stepInput);
    }
  }

  /** The size of the record at {@code offset}, or 0 if it is incomplete. */
  private static int recordBytes(ByteBuffer net, int offset) throws SSLException {
    int available = net.limit() - offset;
    if (available < HEADER_BYTES) {
      return 0;
    }
    int type = net.get(offset);
    if (type < TYPE_CHANGE_CIPHER_SPEC || type > TYPE_APPLICATION_DATA) {
      throw new SSLException("not a TLS record; is the peer using plain text?");
    }
    int bytes = HEADER_BYTES + net.getChar(offset + HEADER_BYTES - Character.BYTES);
    if (bytes > MAX_RECORD_BYTES) {
      throw new SSLException("a record is too long");
    }
    return bytes <= available ? bytes : 0;
  }

  private void decrypt(ByteBuffer net, ByteBuffer plain) throws IOException {
    int largest = 0;
    while (!peerClosed) {
      int from = net.position();
      int bytes = recordBytes(net, from);
      if (bytes == 0) {
        break;
      }
      if (net.get(from) == TYPE_HANDSHAKE) {
        throw new SSLException("renegotiation is refused");
      }
      OpenSsl.check(OpenSsl.BIO_WRITE.call(input, netAddress.atPosition(net), bytes));
      net.position(from + bytes);
      largest = Math.max(largest, bytes);
      int count =
          (int) OpenSsl.SSL_READ.call(ssl, readAddress.atPosition(plain), plain.remaining());
      if (count > 0) {
        plain.position(plain.position() + count);
      } else {
        noteEmptyRead(count);
      }
    }
    if (largest > KEPT_BIO_BYTES) {
      replaceInput();
    }
  }

  /** The record was a ticket, a key update, an alert or invalid. */
  private void noteEmptyRead(int result) throws IOException {
    int error = (int) OpenSsl.SSL_GET_ERROR.call(ssl, result);
    peerClosed = error == ERROR_ZERO_RETURN;
    if (!peerClosed && error != ERROR_WANT_READ) {
      throw fail();
    }
    // Replies to key updates leave with the next write, and must not pile up until then.
    if (OpenSsl.BIO_CTRL.call(output, BIO_CTRL_PENDING) > KEPT_BIO_BYTES) {
      throw new SSLException("too many key updates");
    }
  }

  private IOException fail() {
    broken = true;
    return OpenSsl.takeError();
  }

  @Override
  int write(SocketChannel channel, ByteBuffer net, ByteBuffer plain) throws IOException {
    if (ended) {
      throw new ClosedChannelException();
    }
    if (!flush(channel) || !established) {
      return 0;
    }
    int from = plain.position();
    boolean taken = true;
    while (taken && plain.hasRemaining()) {
      net.clear();
      while (plain.hasRemaining() && net.remaining() >= MAX_WRITE_BYTES) {
        encrypt(plain, net);
      }
      taken = send(channel, net.flip());
    }
    int written = plain.position() - from;
    if (written > KEPT_BIO_BYTES) {
      replaceOutput();
    }
    return written;
  }

  @Override
  boolean encryptShort(ByteBuffer plain, ByteBuffer net) throws IOException {
    if (ended || hasKeptOutput() || plain.remaining() > KEPT_BIO_BYTES) {
      return false;
    }
    encrypt(plain, net);
    return true;
  }

  private void encrypt(ByteBuffer plain, ByteBuffer net) throws IOException {
    int bytes = Math.min(plain.remaining(), MAX_PLAIN_BYTES);
    if ((int) OpenSsl.SSL_WRITE.call(ssl, writeAddress.atPosition(plain), bytes) != bytes) {
      throw fail();
    }
    plain.position(plain.position() + bytes);
    long count = OpenSsl.BIO_READ.call(output, netAddress.atPosition(net), net.remaining());
    net.position(net.position() + OpenSsl.check(count));
  }

  @Override
  void end(SocketChannel channel) {
    synchronized (this) {
      ended = true;
      if (stepRunning) {
        return;
      }
    }
    if (established && !hasKeptOutput()) {
      sendClosingAlert(channel);
    }
    free();
  }

  private void sendClosingAlert(SocketChannel channel) {
    if (!broken && (int) OpenSsl.SSL_SHUTDOWN.call(ssl) < 0) {
      OpenSsl.clearErrors();
    }
    try {
      byte[] alert = takeOutput(SCRATCH.get());
      if (alert != null) {
        channel.write(toBuffer(alert));
      }
    } catch (IOException e) {
      peerClosed = true; // The peer is already gone.
    }
  }

  private void free() {
    OpenSsl.SSL_FREE.call(ssl);
    OpenSsl.SSL_CTX_FREE.call(context);
    ssl = 0;
  }

  /** Caches a direct buffer's address: a loop passes the same buffers every time. */
  private static final class BufferAddress {
    private ByteBuffer buffer;
    private long base;

    @SuppressWarnings("ReferenceEquality") // equals would compare the contents.
    long atPosition(ByteBuffer current) {
      if (current != buffer) {
        if (!current.isDirect()) {
          throw new IllegalArgumentException("OpenSSL needs a direct buffer");
        }
        base = MemorySegment.ofBuffer(current).address() - current.position();
        buffer = current;
      }
      return base + current.position();
    }
  }
}
