package io.vigil.core.link;

import io.vigil.core.base.Address;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.IoError;
import io.vigil.core.env.Network.ConnectTarget;
import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyReader;
import io.vigil.core.resp.ReplyWriter;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * A connection to another node: dialing, sending commands, authentication, liveness and closing. A
 * subclass frames the incoming bytes; {@link RespLink} does so for requests and replies.
 *
 * <pre>
 *   connecting --> open --> closed
 *        +-------------------^
 * </pre>
 *
 * <p>Between the nodes of a group, a {@link NodeProof} precedes {@link #onOpened}.
 *
 * <p>A link is used once. After it has closed no hook runs, and commands are dropped. A dialed link
 * that stays silent after a network outage ends with {@link #AFTER_OUTAGE}; see {@link
 * OutageWatch}.
 */
public abstract class Link implements ConnectionEvents {

  public static final String AFTER_OUTAGE = "still silent after a network outage";

  /** The tolerated silence while the peer owes nothing. */
  protected static final long UNLIMITED = Long.MAX_VALUE;

  /** TCP's own retransmissions are less than a second apart until then. */
  protected static final long REPLY_OVERDUE_MS = 1_000;

  static final byte[] CRLF = {'\r', '\n'};

  private static final int MAX_PROOF_LINE = 2048;

  private final Clock clock;
  protected final long createdMs;
  private long lastHeardMs;
  private Connection connection;
  private ReplyReader reader;
  private OutageWatch watch;
  private Prover prover;
  private Address dialed;

  /** Both are null unless a proof is under way. */
  private NodeProof proof;

  private StringBuilder proofLine;
  private boolean skipsAuth;
  private boolean opened;
  private boolean closed;
  private boolean afterOutage;

  protected Link(Clock clock) {
    this.clock = clock;
    this.createdMs = clock.monotonicMs();
    this.lastHeardMs = createdMs;
  }

  /** A dialed connection is up. */
  protected abstract void onOpened();

  /** Bytes have arrived, valid only during the call. */
  protected abstract void onReceived(byte[] buffer, int offset, int length);

  /** All output has been sent. */
  protected void onDrained() {}

  /** The connection could not be made or has ended, other than by {@link #close}. */
  protected abstract void onClosed(String reason);

  /** How long the open link may be silent, since {@link #expectBytes} or the last bytes. */
  protected long toleratedSilenceMs() {
    return UNLIMITED;
  }

  /** The peer is reachable again, but this link is silent. Repeats until either changes. */
  protected void onOutageEnded() {
    afterOutage = true;
    abort(AFTER_OUTAGE);
  }

  /** True for a closed link whose owner should redial at once. */
  public final boolean endedAfterOutage() {
    return afterOutage;
  }

  /** Starts to connect. No hook runs inside this call. */
  public final void dial(Dialer dialer, Address peer, LinkPolicy policy) {
    ConnectTarget target =
        new ConnectTarget(
            peer.host(),
            peer.port(),
            dialer.bindAddress(),
            policy.connectTimeoutMs(),
            dialer.tls());
    prover = dialer.prover();
    dialed = peer;
    connection = dialer.env().network().connect(target, this);
    if (policy.probeMs() > 0) {
      watch = new OutageWatch(this, dialer, peer, policy.probeMs());
      watch.expect();
    }
  }

  /** Uses a connection that the peer has made, instead of dialing. */
  public final void accept(Connection accepted) {
    connection = accepted;
    opened = true;
  }

  /** For addresses, raw output and read backpressure. */
  public final Connection connection() {
    return connection;
  }

  public final boolean isOpen() {
    return opened && !closed;
  }

  /** True between the connection and {@link #onOpened}. */
  protected final boolean isProving() {
    return proof != null;
  }

  /** True if a proof has taken the place of AUTH. */
  protected final boolean skipsAuth() {
    return skipsAuth;
  }

  public final boolean wasOpened() {
    return opened;
  }

  /** The kind of error that has closed the link, or kept it from opening. */
  public final IoError error() {
    return connection.error();
  }

  public final boolean isClosed() {
    return closed;
  }

  /** This side's host; only once the link is open. */
  public final String localHost() {
    return Address.hostOf(connection.localAddress());
  }

  /** The peer's numeric host; only once the link is open. */
  public final String remoteHost() {
    return Address.hostOf(connection.remoteAddress());
  }

  // ---- liveness, in monotonic milliseconds

  public final long createdMs() {
    return createdMs;
  }

  /** When the link was created, opened or last received bytes. */
  public final long lastHeardMs() {
    return lastHeardMs;
  }

  /** Restarts the silence, as is needed while this side does not read. */
  protected final void heard() {
    lastHeardMs = clock.monotonicMs();
    if (watch != null) {
      watch.heard();
    }
  }

  /** The peer owes bytes from now on, within {@link #toleratedSilenceMs}. */
  protected final void expectBytes() {
    if (watch != null && isOpen()) {
      watch.expect();
    }
  }

  private void stopWatch() {
    if (watch != null) {
      watch.stop();
    }
  }

  /** True if nothing has arrived for longer than the policy allows. */
  public final boolean isStale(LinkPolicy policy) {
    return isStale(policy, clock.monotonicMs() - lastHeardMs);
  }

  /** The same for a protocol that measures silence itself, such as from an unanswered PING. */
  public final boolean isStale(LinkPolicy policy, long silentMs) {
    return silentMs > policy.silenceMs() && clock.monotonicMs() - createdMs > policy.graceMs();
  }

  // ---- output

  /** Bytes that wait to be sent. */
  public final long pendingBytes() {
    return connection.written().pendingBytes();
  }

  /** Sends the node key if there is one; true if so, and then a reply follows. */
  public final boolean sendNodeKey(Credentials credentials) {
    if (skipsAuth || credentials.nodeKey() == null) {
      return false;
    }
    sendCommand(credentials.command(), Credentials.NODE_USER, credentials.nodeKey());
    return true;
  }

  /** Sends AUTH if there is a password; true if so, and then a reply follows. */
  public final boolean sendAuth(Credentials credentials) {
    if (skipsAuth || credentials.password() == null) {
      return false;
    }
    if (credentials.user() == null) {
      sendCommand(credentials.command(), credentials.password());
    } else {
      sendCommand(credentials.command(), credentials.user(), credentials.password());
    }
    return true;
  }

  /** Sends a command in ISO 8859-1, one byte per character. */
  public final void sendCommand(String... arguments) {
    if (closed) {
      return;
    }
    ReplyWriter out = new ReplyWriter(connection.output());
    out.array(arguments.length);
    for (String argument : arguments) {
      out.bulk(argument);
    }
    connection.flush();
  }

  public final void sendCommand(byte[]... arguments) {
    if (closed) {
      return;
    }
    OutputBuffer output = connection.output();
    writeHeader(output, '*', arguments.length);
    for (byte[] argument : arguments) {
      writeBulk(output, argument);
    }
    connection.flush();
  }

  static void writeBulk(OutputBuffer output, byte[] argument) {
    writeHeader(output, '$', argument.length);
    output.write(argument);
    output.write(CRLF);
  }

  static void writeHeader(OutputBuffer output, char kind, long number) {
    output.write((byte) kind);
    output.write(Long.toString(number).getBytes(StandardCharsets.ISO_8859_1));
    output.write(CRLF);
  }

  // ---- input

  /** Before any reply has arrived: a longer string fails the link instead of filling the heap. */
  public final void limitReplies(int bulkBytes) {
    reader = new ReplyReader(bulkBytes, ReplyReader.MAX_DEPTH);
  }

  /** Frames received bytes as RESP values. Malformed input fails the link. */
  protected final void readReplies(byte[] buffer, int offset, int length, Consumer<Reply> handler) {
    if (reader == null) {
      reader = new ReplyReader();
    }
    try {
      reader.read(
          buffer,
          offset,
          length,
          reply -> {
            handler.accept(reply);
            return !closed;
          });
    } catch (ReplyReader.MalformedReply malformed) {
      abort("Protocol error: " + malformed.getMessage());
    }
  }

  @Override
  public final void opened() {
    if (!closed) {
      opened = true;
      stopWatch();
      heard();
      proof = prover == null ? null : prover.begin(dialed, connection.remoteAddress());
      expectBytes();
      if (proof == null) {
        onOpened();
      } else {
        proofLine = new StringBuilder();
        sendCommand("AUTH", Credentials.NODE_USER, proof.hello());
      }
    }
  }

  /** Each reply is one line, and nothing may follow it before the next request. */
  private void readProof(byte[] buffer, int offset, int length) {
    int taken = Math.min(length, MAX_PROOF_LINE);
    proofLine.append(new String(buffer, offset, taken, StandardCharsets.ISO_8859_1));
    int end = proofLine.indexOf("\r\n");
    if (end < 0 && proofLine.length() < MAX_PROOF_LINE) {
      return;
    }
    String next = proof.next(end > 0 ? proofLine.substring(0, end) : "-Protocol error");
    proofLine.setLength(0);
    if (next != null) {
      sendCommand("AUTH", Credentials.NODE_USER, next);
      return;
    }
    NodeProof ended = proof;
    proof = null;
    proofLine = null;
    if (prover.ended(dialed, ended)) {
      skipsAuth = true;
      onOpened();
    } else {
      abort(ended.problem());
    }
  }

  @Override
  public final void received(byte[] buffer, int offset, int length) {
    if (!closed) {
      heard();
      if (proof != null) {
        readProof(buffer, offset, length);
      } else {
        onReceived(buffer, offset, length);
      }
    }
  }

  @Override
  public final void drained() {
    if (!closed) {
      onDrained();
    }
  }

  // ---- closing

  @Override
  public final void closed(String reason) {
    if (!closed) {
      closed = true;
      stopWatch();
      onClosed(reason);
    }
  }

  /** Closes the link without calling {@link #onClosed}. Unsent output is lost. */
  public void close(String reason) {
    if (!closed) {
      closed = true;
      stopWatch();
      connection.close(reason);
    }
  }

  /** Closes the link and calls {@link #onClosed} at once. */
  protected final void abort(String reason) {
    close(reason);
    onClosed(reason);
  }
}
