package io.vigil.transport;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Dns;
import io.vigil.core.env.IoError;
import io.vigil.core.resp.RequestIndex;
import io.vigil.transport.epoll.EpollProvider;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;

/**
 * A TCP or unix socket of one loop.
 *
 * <pre>
 *   CONNECTING --connected--> OPEN --closeAfterFlush--> DRAINING --written--> CLOSED
 *        `-------------------- close, end of stream, error --------------------^
 * </pre>
 *
 * <p>After {@link #linger}, DRAINING goes on to LINGERING, in which only the sending side is
 * closed.
 *
 * <p>With TLS, CONNECTING lasts until hands are shaken; an accepted connection is OPEN from the
 * start, and what is said to it waits until then.
 *
 * <p>State and output belong to the core; only the channel is touched outside it, by the owning
 * loop. A close asked for by the core takes effect at the end of the turn, through the loop's list
 * of dirty connections, because {@link ConnectionEvents#closed} must not come from inside the call.
 */
final class StreamConnection implements Connection, EventLoop.Ready {
  /** Reason given when the peer ended the stream. */
  static final String CLOSED_BY_PEER = "Client closed connection";

  /** Encrypted bytes that the kernel does not take are kept in memory. */
  private static final int TLS_WRITE_BYTES = 64 * 1024;

  /** Follows TLS output in the stage, so that its record fits in the same place. */
  private static final byte[] RECORD_PADDING = new byte[32];

  private enum State {
    CONNECTING,
    OPEN,
    DRAINING,
    LINGERING,
    CLOSING,
    CLOSED
  }

  private final EventLoop loop;

  /** That of all of the loop to whom nothing was said, until something is. */
  private OutputBuffer output;

  private final boolean unixSocket;

  /** What the peer is called until its address is known; a unix socket has none. */
  private final String peerName;

  // Kept as the channel has them, since they outlast it; as text only for who asks.
  private InetSocketAddress peerAddress;
  private InetSocketAddress ownAddress;
  private ConnectionEvents events;
  private SocketChannel channel;
  private SelectionKey key;
  private volatile State state;
  private volatile boolean readingPaused;
  private volatile boolean inputEnded;
  private volatile boolean lingers;
  private boolean outputEnded;
  private boolean lingerEnded;
  private boolean discardedInput;
  private boolean writeBlocked;
  private boolean dirty;
  private boolean urgent;
  private String closeReason;
  private IoError error = IoError.OTHER;
  private long dialedNanos;
  private boolean hasReceived;
  private Consumer<String> onTlsFailure;
  private Runnable onClosed;

  /** Null without TLS. */
  private TlsStream tls;

  /** Makes {@link #tls} of an outgoing connection once the channel is connected. */
  private Supplier<TlsProvider> pendingTls;

  private String tlsPeer;

  /** Null if the dialed peer's certificate may have any name. */
  private PeerNames peerNames;

  private int reportedTlsBytes;

  /** True once the core knows that hands are shaken. */
  private boolean handshaken;

  /** True when the end of the output has yet to be told of: the kernel did not take it all. */
  private boolean owesDrained;

  // One write: its slice of the loop's stage, and what became of it.
  private int stagedFrom;
  private int stagedBytes;
  private int writtenBytes;
  private String writeFailure;
  private int writeTicket = -1;
  private boolean padded;

  /** A long piece of the output that is written from where it lies, instead of the stage. */
  private ByteBuffer inPlace;

  // Null unless whileBusy was called. The staged message is null if more output follows the slice.
  private BusyMessage busyMessage;
  private BusyMessage stagedBusyMessage;
  private BusySignal.Outlet outlet;

  // A TLS record in the ring's batch.
  private ByteBuffer recordStage;
  private int recordBytes;

  /** A connection that is still being made; {@link #attach} follows. */
  StreamConnection(EventLoop loop, String remoteAddress, ConnectionEvents events) {
    this.loop = loop;
    this.output = loop.unwritten;
    this.events = events;
    this.peerName = remoteAddress;
    this.unixSocket = false;
    this.state = State.CONNECTING;
  }

  /** An accepted connection; reading starts with {@link #start}. {@code unixPath} may be null. */
  StreamConnection(EventLoop loop, SocketChannel channel, String unixPath) throws IOException {
    this.loop = loop;
    this.output = loop.unwritten;
    this.channel = channel;
    this.unixSocket = unixPath != null;
    this.state = State.OPEN;
    this.peerName = unixSocket ? unixPath + ":0" : null;
    this.peerAddress = unixSocket ? null : (InetSocketAddress) channel.getRemoteAddress();
    this.ownAddress = unixSocket ? null : (InetSocketAddress) channel.getLocalAddress();
  }

  /** Gives an accepted connection its handler and starts to read. */
  void start(ConnectionEvents handler) throws IOException {
    events = handler;
    key = loop.register(channel, interest(), this);
    if (!output.isEmpty()) {
      flush();
    }
    loop.noteWork();
  }

  /** Refuses an accepted connection, once what was said to it has been written. */
  void refuse() throws IOException {
    start(Refused.INSTANCE);
    closeAfterFlush("refused");
  }

  /** Before anything is read or written: the stream is encrypted from its first byte on. */
  void secure(TlsStream stream) {
    tls = stream;
  }

  /** An outgoing connection is to be encrypted. */
  void secureOnceConnected(Supplier<TlsProvider> provider, String peer, PeerNames names) {
    peerNames = names;
    pendingTls = provider;
    tlsPeer = peer;
  }

  /** Inside the core: true while hands are being shaken. */
  boolean isShakingHands() {
    return tls != null && !tls.isEstablished() && state != State.CLOSED;
  }

  /** Inside the core: starts to connect an outgoing channel; {@code source} may be null. */
  void attach(SocketChannel connecting, InetSocketAddress peer, String source) throws IOException {
    channel = connecting;
    dialedNanos = System.nanoTime();
    channel.configureBlocking(false);
    if (source != null) {
      bind(source);
    }
    // A loopback peer may answer at once; the key is ready for OP_CONNECT then too.
    channel.connect(peer);
    key = loop.register(channel, SelectionKey.OP_CONNECT, this);
  }

  /** The JDK takes an address that cannot be for a mistake of ours; it is one in the settings. */
  private void bind(String source) throws IOException {
    try {
      channel.bind(new InetSocketAddress(source, 0));
    } catch (UnresolvedAddressException e) {
      throw new IOException(Dns.UNKNOWN_HOST, e);
    } catch (UnsupportedAddressTypeException e) {
      throw new IOException("Address family not supported by protocol", e);
    }
  }

  /** True once the core has given the connection its handler. */
  boolean hasHandler() {
    return events != null;
  }

  /** {@code action} runs in the core once, after the connection is gone. */
  void onClosed(Runnable action) {
    onClosed = action;
  }

  boolean isConnecting() {
    return state == State.CONNECTING;
  }

  @Override
  public void ready(SelectionKey ready) {
    if (state == State.CLOSED || !ready.isValid()) {
      return;
    }
    int operations = ready.readyOps();
    if ((operations & SelectionKey.OP_CONNECT) != 0) {
      finishConnect();
      return;
    }
    if ((operations & SelectionKey.OP_WRITE) != 0) {
      loop.enterCore();
      writeBlocked = false;
      updateInterest();
      queue();
      loop.exitCore();
    }
    if ((operations & SelectionKey.OP_READ) != 0 && discardsInput()) {
      discardInput();
    } else if ((operations & SelectionKey.OP_READ) != 0 && mayRead()) {
      loop.read(this);
    }
  }

  private boolean discardsInput() {
    return lingers
        && (state == State.DRAINING || state == State.LINGERING)
        && !lingerEnded
        && !isShakingHands();
  }

  private void discardInput() {
    int count;
    try {
      count = channel.read(loop.encrypted.clear());
    } catch (IOException ignored) {
      count = -1; // The connection is being closed anyway.
    }
    loop.enterCore();
    discardedInput |= count > 0;
    lingerEnded = count < 0;
    if (lingerEnded && state == State.LINGERING) {
      ended(closeReason);
    } else if (lingerEnded) {
      updateInterest();
    }
    loop.exitCore();
  }

  /** Inside the core: the kernel has taken the last output. */
  private void endOutput() {
    if (!lingers || lingerEnded || isShakingHands()) {
      ended(closeReason);
      return;
    }
    state = State.LINGERING;
    outputEnded = true;
    if (outlet != null) {
      outlet.close();
    }
    if (tls != null) {
      tls.end(channel);
    }
    try {
      channel.shutdownOutput();
    } catch (IOException e) {
      ended(SystemErrors.reason(e));
    }
  }

  /** A handshake goes on whatever else the connection is to do. */
  private boolean mayRead() {
    if (tls != null && !tls.isEstablished()) {
      return !tls.isWorking() && state != State.CLOSED;
    }
    return state == State.OPEN && !readingPaused && !inputEnded;
  }

  /** Outside the core: true for a plain connection that has been sending large values. */
  boolean expectsLargeInput() {
    return tls == null && events.readLimit() > EventLoop.BUFFER_BYTES;
  }

  /** Outside the core: reads once; bytes, or -1 at the end of the stream. */
  int read(ByteBuffer buffer) throws IOException {
    BusySignal.Outlet shared = outlet;
    if (tls != null && shared != null) {
      synchronized (shared) {
        return tls.read(channel, loop.encrypted, buffer);
      }
    }
    if (tls != null) {
      return tls.read(channel, loop.encrypted, buffer);
    }
    return channel.read(buffer.limit(Math.min(buffer.limit(), events.readLimit())));
  }

  @Override
  public List<String> certificateNames(String field) {
    return tls == null ? List.of() : CertificateNames.of(tls, field);
  }

  @Override
  public boolean isEncrypted() {
    return tls != null;
  }

  @Override
  public int partialRecordBytes() {
    return tls == null ? 0 : tls.keptBytes();
  }

  @Override
  public int tlsStateBytes() {
    return tls == null ? 0 : tls.stateBytes();
  }

  private void reportTlsMemory() {
    int bytes = tls.stateBytes() + tls.keptBytes();
    if (bytes != reportedTlsBytes && state == State.OPEN) {
      reportedTlsBytes = bytes;
      events.tlsMemoryChanged();
    }
  }

  /** Inside the core, after each read: what the handshake has come to. */
  void noteHandshake() {
    reportTlsMemory();
    if (state == State.CLOSED || handshaken) {
      return;
    }
    if (tls.needsWork()) {
      tls.workBegins();
      loop.handshakes.submit(
          this::work, tls.hasWorked() || state == State.CONNECTING, () -> state == State.CLOSED);
    }
    if (peerNames != null && tls.isEstablished()) {
      try {
        peerNames.check(tlsPeer, tls.peerCertificate());
      } catch (IOException e) {
        fail(e);
        return;
      }
    }
    handshaken = tls.isEstablished();
    if (handshaken && state == State.OPEN && events != null) {
      events.secured();
    }
    if (handshaken && state == State.CONNECTING) {
      state = State.OPEN;
      events.opened();
    }
    if (handshaken && !output.isEmpty() || tls.hasKeptOutput()) {
      queue();
    }
    updateInterest();
  }

  /** On a handshake thread. */
  private void work() {
    tls.work(loop.log);
    if (state != State.CLOSED) {
      loop.readAgain(this);
    }
  }

  /**
   * Outside the core, right before the read that goes on with the handshake. Until then nothing
   * else reads: a second read in the same turn would find the end of the stream before the reply to
   * what the first one found is written.
   */
  void goOn() {
    tls.workDone();
  }

  private void finishConnect() {
    IOException failure = null;
    try {
      channel.finishConnect();
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    } catch (IOException e) {
      failure = SystemErrors.ofConnect(e, System.nanoTime() - dialedNanos);
    }
    loop.enterCore();
    if (failure != null) {
      ended(failure);
    } else if (state == State.CONNECTING) {
      learnAddresses(channel);
      if (pendingTls == null) {
        state = State.OPEN;
        updateInterest();
        events.opened();
        if (!output.isEmpty()) {
          queue();
        }
      } else {
        beginTls();
      }
    }
    loop.exitCore();
  }

  private void beginTls() {
    try {
      secure(pendingTls.get().forConnecting(tlsPeer));
      queue();
      updateInterest();
    } catch (IOException e) {
      close(SystemErrors.reason(e));
    }
  }

  /** Until now the other side was known by the name that was given. */
  private void learnAddresses(SocketChannel channel) {
    try {
      ownAddress = (InetSocketAddress) channel.getLocalAddress();
      peerAddress = (InetSocketAddress) channel.getRemoteAddress();
    } catch (IOException e) {
      // The peer is gone already; the next read says so.
    }
  }

  /** Inside the core: bytes that the loop has read. True when it should read on. */
  boolean deliver(byte[] buffer, int length, RequestIndex requests) {
    hasReceived = true;
    if (state == State.OPEN) {
      events.received(buffer, 0, length, requests);
    }
    return state == State.OPEN && !readingPaused && events.expectsMore();
  }

  /** Inside the core, at the end of the input: true if the handler has more to write. */
  boolean outlivesInput() {
    inputEnded = state == State.OPEN && !isShakingHands() && events.inputEnded();
    if (inputEnded) {
      updateInterest();
    }
    return inputEnded;
  }

  /** Inside the core: as {@link #close}, for an error. */
  void fail(IOException failure) {
    close(diagnose(failure));
  }

  /** {@code listener} gets the cause, in the core, if the handshake fails. */
  void onTlsFailure(Consumer<String> listener) {
    onTlsFailure = listener;
  }

  private boolean isOutgoing() {
    return peerName != null && !unixSocket;
  }

  /** Records the kind of an error, and returns the reason to close with. */
  private String diagnose(IOException failure) {
    String reason = SystemErrors.reason(failure);
    if (state == State.CLOSING || state == State.CLOSED) {
      return reason;
    }
    error = SystemErrors.classify(failure);
    if (hasReceived) {
      return reason;
    }
    // A caller that merely hangs up is a port probe. In TLS 1.3, a server rejects a certificate
    // after its client has finished.
    if (onTlsFailure != null && (error == IoError.TLS || (isOutgoing() && isShakingHands()))) {
      reason = "TLS handshake: " + reason;
      onTlsFailure.accept(reason);
    } else if (isOutgoing() && tls == null && state == State.OPEN) {
      reason += " before any reply; the peer may require TLS";
    }
    return reason;
  }

  /** Inside the core: the peer has ended the stream. */
  void endedByPeer() {
    ended(isOutgoing() ? diagnose(new EOFException("Connection closed")) : CLOSED_BY_PEER);
  }

  @Override
  public IoError error() {
    return tls != null && !handshaken ? IoError.TLS : error;
  }

  /** Inside the core: an error has ended the stream. */
  void ended(IOException failure) {
    ended(diagnose(failure));
  }

  /** Inside the core: the stream is gone. */
  void ended(String reason) {
    if (state == State.CLOSED) {
      return;
    }
    state = State.CLOSED;
    loop.monitors.remove(this);
    output.clear();
    if (outlet != null) {
      outlet.close();
    }
    if (tls != null && channel != null && !outputEnded) {
      tls.end(channel);
    }
    closeChannel();
    if (onClosed != null) {
      onClosed.run();
    }
    events.closed(reason);
  }

  /** Inside the core: what the next write could send. */
  long writableBytes() {
    return writeBlocked ? 0 : output.sendableBytes();
  }

  private void closeChannel() {
    if (channel == null) {
      return;
    }
    try {
      channel.close();
    } catch (IOException e) {
      // The descriptor is released all the same, and the peer is gone either way.
      closeReason = SystemErrors.reason(e);
    }
  }

  /**
   * Inside the core: adds pending output to {@code stage}; false when there is not enough room left
   * and the connection must wait for the next stage. One that is to close does so here, before
   * others are written to: who is told that it is gone must find it gone.
   */
  boolean stage(OutputStage stage) {
    stagedBytes = 0;
    writtenBytes = 0;
    if (state == State.CLOSING) {
      ended(closeReason);
      return true;
    }
    long pending = output.sendableBytes();
    boolean ready = state == State.OPEN || state == State.DRAINING;
    if (pending == 0 || writeBlocked || !ready || tls != null && !tls.isEstablished()) {
      return true;
    }
    int wanted = (int) Math.min(pending, tls == null ? stage.buffer.capacity() : TLS_WRITE_BYTES);
    if (busyMessage != null && outlet == null) {
      outlet = loop.busySignal.open(channel, tls);
    }
    if (wanted >= OutputBuffer.LONG_REPLY_BYTES
        && tls == null
        && loop.usesHeapDirectly()
        && output.headLength() >= wanted) {
      inPlace = ByteBuffer.wrap(output.headArray(), output.headOffset(), wanted);
      stagedBytes = wanted;
      stagedBusyMessage = wanted == output.pendingBytes() ? busyMessage : null;
      return true;
    }
    if (stage.remaining() < wanted) {
      return false;
    }
    stagedFrom = stage.size();
    output.listSendable(wanted, stage);
    stagedBytes = stage.size() - stagedFrom;
    stagedBusyMessage = stagedBytes == output.pendingBytes() ? busyMessage : null;
    padded = tls != null && mayBatch() && stage.remaining() >= RECORD_PADDING.length;
    if (padded) {
      stage.accept(RECORD_PADDING, 0, RECORD_PADDING.length);
    }
    return true;
  }

  /** A batch is written last, and outside the outlet's lock. */
  private boolean mayBatch() {
    return !urgent && outlet == null && loop.ring != null;
  }

  /** Outside the core: hands the staged slice to the kernel. */
  void writeStaged(ByteBuffer buffer) {
    BusySignal.Outlet shared = outlet;
    if (shared == null) {
      write(buffer);
      return;
    }
    synchronized (shared) {
      writeFailure = shared.failure();
      if (writeFailure == null) {
        write(buffer);
      }
      // Not left to settle, which may have to wait for another loop's slow command.
      if (stagedBytes > 0) {
        boolean complete = writtenBytes == stagedBytes && (tls == null || !tls.hasKeptOutput());
        shared.offer(complete ? stagedBusyMessage : null);
      }
    }
  }

  private void write(ByteBuffer buffer) {
    if (stagedBytes == 0 && (tls == null || writeBlocked || outputEnded || state == State.CLOSED)) {
      return;
    }
    if (stagedBytes == 0) {
      stagedFrom = 0;
    }
    try {
      if (inPlace != null) {
        writtenBytes = channel.write(inPlace);
        return;
      }
      if (tls == null && mayBatch()) {
        writeTicket = loop.ring.queueWrite(channel, buffer, stagedFrom, stagedBytes);
        if (writeTicket >= 0) {
          return;
        }
      }
      buffer.limit(stagedFrom + stagedBytes).position(stagedFrom);
      if (padded && stagedBytes > 0 && tls.encryptShort(buffer, loop.encrypted.clear())) {
        queueRecord(loop.encrypted.flip(), buffer.clear());
        writtenBytes = stagedBytes;
        return;
      }
      writtenBytes =
          tls == null ? channel.write(buffer) : tls.write(channel, loop.encrypted, buffer);
    } catch (IOException e) {
      writeFailure = SystemErrors.reason(e);
    }
  }

  /** Adds a TLS record to the ring's batch, in place of its plain text, or else writes it now. */
  private void queueRecord(ByteBuffer record, ByteBuffer stage) throws IOException {
    recordBytes = record.remaining();
    if (recordBytes <= stagedBytes + RECORD_PADDING.length) {
      recordStage = stage.put(stagedFrom, record, 0, recordBytes);
      writeTicket = loop.ring.queueWrite(channel, stage, stagedFrom, recordBytes);
    }
    if (writeTicket < 0) {
      tls.send(channel, record);
    }
  }

  /** Inside the core: takes account of what was written, and of a close that was asked for. */
  void settle() {
    dirty = false;
    inPlace = null;
    if (writeTicket >= 0) {
      collectWrite();
    }
    if (state == State.CLOSED || state == State.LINGERING) {
      return;
    }
    // Another loop may have made it overflow since: it has forgotten what was written.
    if (writtenBytes > 0) {
      output.consume(Math.min(writtenBytes, output.pendingBytes()));
    }
    if (tls != null) {
      noteHandshake();
    }
    if (writeFailure != null
        && tls != null
        && isOutgoing()
        && !hasReceived
        && state != State.CLOSING
        && mayRead()) {
      // The next read fails too, and finds the alert in which the peer says why.
      writeFailure = null;
    } else if (writeFailure != null || state == State.CLOSING) {
      ended(state == State.CLOSING ? closeReason : writeFailure);
    } else if (tls != null && tls.hasKeptOutput() || writtenBytes < stagedBytes) {
      writeBlocked = true;
      owesDrained = tls != null;
      updateInterest();
    } else if (!output.isEmpty()) {
      if (!writeBlocked
          && output.sendableBytes() > 0
          && state != State.CONNECTING
          && !isShakingHands()) {
        queue();
      }
    } else if (state == State.DRAINING) {
      endOutput();
    } else if (stagedBytes > 0 || owesDrained) {
      owesDrained = false;
      events.drained();
    }
  }

  private void collectWrite() {
    try {
      int sent = loop.ring.written(writeTicket);
      if (tls == null) {
        writtenBytes = sent;
      } else if (sent < recordBytes) {
        tls.keep(recordStage.clear().slice(stagedFrom + sent, recordBytes - sent));
      }
    } catch (IOException e) {
      writeFailure = SystemErrors.reason(e);
    }
    writeTicket = -1;
  }

  private int interest() {
    int operations = 0;
    if (mayRead() || discardsInput()) {
      operations |= SelectionKey.OP_READ;
    }
    if (writeBlocked) {
      operations |= SelectionKey.OP_WRITE;
    }
    return operations;
  }

  private void updateInterest() {
    if (key != null && key.isValid() && (state != State.CONNECTING || tls != null)) {
      try {
        key.interestOps(interest());
      } catch (UncheckedIOException e) {
        close(SystemErrors.reason(e.getCause())); // Nobody would hear of it any more.
      }
      loop.noteWork();
    }
  }

  private void queue() {
    if (!dirty) {
      dirty = true;
      loop.markDirty(this);
    }
  }

  @Override
  public OutputBuffer output() {
    if (output == loop.unwritten) {
      output = new OutputBuffer(loop.blocks);
    }
    return output;
  }

  @Override
  public OutputBuffer written() {
    return output;
  }

  @Override
  public void flush() {
    if (!dirty && key != null && !writeBlocked) {
      queue();
    }
  }

  @Override
  public void writeFirst() {
    urgent = true;
  }

  @Override
  public void serveBetweenSlowCommands() {
    if (state == State.OPEN) {
      loop.monitors.add(this);
    }
  }

  /** Outside the core: reads without a sign from the selector. */
  void poll() {
    if (mayRead()) {
      loop.read(this);
    }
  }

  @Override
  public void whileBusy(BusyMessage message) {
    busyMessage = message;
  }

  @Override
  public void signalEnd() {
    if (outlet != null) {
      outlet.sendLast();
    } else if (state == State.OPEN
        && stagedBytes == writtenBytes
        && Thread.currentThread() == loop.thread()) {
      byte[] last = new byte[(int) Math.min(output.sendableBytes(), TLS_WRITE_BYTES)];
      output.peek(0, last, 0, last.length);
      ByteBuffer buffer = ByteBuffer.allocateDirect(last.length).put(last).flip();
      try {
        output.consume(
            tls == null ? channel.write(buffer) : tls.write(channel, loop.encrypted, buffer));
      } catch (IOException e) {
        close(SystemErrors.reason(e));
      }
    }
  }

  /** Inside the core: whether this is written to before others. */
  boolean isUrgent() {
    return urgent;
  }

  @Override
  public void close(String reason) {
    if (state != State.CLOSED && state != State.CLOSING) {
      state = State.CLOSING;
      closeReason = reason;
      queue();
    }
  }

  @Override
  public void closeAfterFlush(String reason) {
    if (state == State.CONNECTING) {
      close(reason);
    } else if (state == State.OPEN) {
      state = State.DRAINING;
      closeReason = reason;
      updateInterest();
      queue();
    }
  }

  @Override
  public void linger() {
    lingers = true;
    updateInterest();
  }

  @Override
  public boolean isDelivering() {
    boolean heard = discardedInput;
    discardedInput = false;
    if (state != State.LINGERING) {
      return !output.isEmpty() || writeBlocked;
    }
    return heard || hasUnacknowledgedOutput();
  }

  @Override
  public boolean hasUnacknowledgedOutput() {
    // The end of the stream counts as one byte. A unix socket has no queue apart from the peer's.
    return !unixSocket && channel.isOpen() && EpollProvider.unacknowledgedBytes(channel) > 1;
  }

  @Override
  public void pauseReading() {
    if (!readingPaused) {
      readingPaused = true;
      updateInterest();
    }
  }

  @Override
  public void resumeReading() {
    if (readingPaused) {
      readingPaused = false;
      updateInterest();
    }
  }

  @Override
  public String remoteAddress() {
    return peerAddress == null ? peerName : Addresses.text(peerAddress);
  }

  @Override
  public String localAddress() {
    return unixSocket ? peerName : Addresses.text(ownAddress);
  }

  @Override
  public boolean isUnixSocket() {
    return unixSocket;
  }

  @Override
  public int descriptor() {
    return EpollProvider.descriptor(channel);
  }

  @Override
  public void keepAlive(int seconds) {
    if (unixSocket || state == State.CLOSED || state == State.CONNECTING) {
      return;
    }
    set(StandardSocketOptions.SO_KEEPALIVE, seconds > 0);
    // An application on the module path may lack jdk.net. The system's intervals apply then.
    if (seconds > 0 && ModuleLayer.boot().findModule("jdk.net").isPresent()) {
      // As Redis: probe after the interval, then three times in as long again.
      set(ExtendedSocketOptions.TCP_KEEPIDLE, seconds);
      set(ExtendedSocketOptions.TCP_KEEPINTERVAL, Math.max(seconds / 3, 1));
      set(ExtendedSocketOptions.TCP_KEEPCOUNT, 3);
    }
  }

  private <T> void set(SocketOption<T> option, T value) {
    try {
      channel.setOption(option, value);
    } catch (IOException e) {
      // Only a socket that is already gone refuses; the next read or write reports that.
      closeReason = closeReason == null ? SystemErrors.reason(e) : closeReason;
    }
  }

  /** The handler of a connection that nobody wanted. */
  private enum Refused implements ConnectionEvents {
    INSTANCE;

    @Override
    public void received(byte[] buffer, int offset, int length) {}

    @Override
    public void closed(String reason) {}
  }
}
