package io.vigil.embed;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.IoError;
import io.vigil.core.env.Network;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/**
 * One end of a connection. It queues what arrives from another node while the two are delayed or
 * partitioned, so that, as with TCP, bytes come late but never out of order.
 */
final class FaultyConnection implements Connection, ConnectionEvents {
  private static final int NOT_A_NODE = -1;
  private static final long RECHECK_MS = 2;
  private static final int MAX_QUEUED_BYTES = 1 << 20;

  private record Segment(long arrivalMs, byte[] bytes) {}

  private final FaultyNetwork network;
  private final Deque<Segment> queue = new ArrayDeque<>(0);

  /** Where it was accepted; null for an outgoing connection and once the peer is identified. */
  private Faults.Endpoint listener;

  private Connection socket;
  private ConnectionEvents events;
  private int targetPort;
  private int peer = NOT_A_NODE;
  private int queuedBytes;
  private boolean paused;
  private boolean closing;
  private String pendingCloseReason;

  FaultyConnection(FaultyNetwork network, Faults.Endpoint listener) {
    this.network = network;
    this.listener = listener;
  }

  ConnectionEvents accept(Connection accepted, Network.Acceptor acceptor) {
    socket = accepted;
    events = acceptor.accepted(this);
    return events == null ? null : this;
  }

  Connection connect(Network.ConnectTarget target, ConnectionEvents handler) {
    targetPort = target.port();
    events = handler;
    socket = network.real().network().connect(target, this);
    return this;
  }

  @Override
  public void opened() {
    Faults.Endpoint target = network.faults().endpoint(targetPort);
    if (target != null) {
      peer = target.node();
      if (isPartitioned()) {
        close("No route to host");
        return;
      }
      target.callers().put(socket.localAddress(), network.node());
    }
    events.opened();
  }

  /** The caller registers before it sends anything, but possibly after the accept. */
  private void identifyCaller() {
    if (listener != null && !listener.callers().isEmpty()) {
      peer =
          Objects.requireNonNullElse(listener.callers().remove(socket.remoteAddress()), NOT_A_NODE);
    }
    listener = null;
  }

  @Override
  public void received(byte[] buffer, int offset, int length) {
    identifyCaller();
    if (peer == NOT_A_NODE || (queue.isEmpty() && !isPartitioned() && delayMs() == 0)) {
      events.received(buffer, offset, length);
      return;
    }
    if (queue.isEmpty()) {
      network.real().timers().schedule(RECHECK_MS, this::deliver);
    }
    queue.add(new Segment(nowMs(), Arrays.copyOfRange(buffer, offset, offset + length)));
    queuedBytes += length;
    if (queuedBytes > MAX_QUEUED_BYTES) {
      socket.pauseReading();
    }
  }

  private void deliver() {
    while (!closing
        && !paused
        && !isPartitioned()
        && !queue.isEmpty()
        && nowMs() - queue.getFirst().arrivalMs() >= delayMs()) {
      byte[] bytes = queue.removeFirst().bytes();
      queuedBytes -= bytes.length;
      events.received(bytes, 0, bytes.length);
    }
    if (closing || (pendingCloseReason != null && isPartitioned())) {
      queue.clear();
    } else if (!paused && pendingCloseReason == null) {
      resumeReading();
    }
    if (!queue.isEmpty()) {
      network.real().timers().schedule(RECHECK_MS, this::deliver);
    } else if (pendingCloseReason != null) {
      events.closed(pendingCloseReason);
    }
  }

  private boolean isPartitioned() {
    return network.faults().isPartitioned(network.node(), peer);
  }

  private long delayMs() {
    return network.faults().delayMs(network.node(), peer);
  }

  private long nowMs() {
    return network.real().clock().monotonicMs();
  }

  @Override
  public boolean inputEnded() {
    return queue.isEmpty() && events.inputEnded();
  }

  @Override
  public void closed(String reason) {
    identifyCaller();
    if (queue.isEmpty()) {
      events.closed(reason);
    } else {
      pendingCloseReason = reason;
    }
  }

  @Override
  public void close(String reason) {
    closing = true;
    socket.close(reason);
  }

  @Override
  public void closeAfterFlush(String reason) {
    closing = true;
    socket.closeAfterFlush(reason);
  }

  @Override
  public IoError error() {
    return socket.error();
  }

  @Override
  public void linger() {
    socket.linger();
  }

  @Override
  public boolean isDelivering() {
    return socket.isDelivering();
  }

  @Override
  public boolean hasUnacknowledgedOutput() {
    return socket.hasUnacknowledgedOutput();
  }

  @Override
  public void pauseReading() {
    paused = true;
    socket.pauseReading();
  }

  @Override
  public void resumeReading() {
    paused = false;
    if (queuedBytes <= MAX_QUEUED_BYTES) {
      socket.resumeReading();
    }
  }

  @Override
  public boolean expectsMore() {
    return events.expectsMore();
  }

  @Override
  public void drained() {
    events.drained();
  }

  @Override
  public OutputBuffer output() {
    return socket.output();
  }

  @Override
  public OutputBuffer written() {
    return socket.written();
  }

  @Override
  public void flush() {
    socket.flush();
  }

  @Override
  public void writeFirst() {
    socket.writeFirst();
  }

  @Override
  public void serveBetweenSlowCommands() {
    socket.serveBetweenSlowCommands();
  }

  @Override
  public void whileBusy(BusyMessage message) {
    socket.whileBusy(message);
  }

  @Override
  public void signalEnd() {
    socket.signalEnd();
  }

  @Override
  public String remoteAddress() {
    return socket.remoteAddress();
  }

  @Override
  public String localAddress() {
    return socket.localAddress();
  }

  @Override
  public boolean isUnixSocket() {
    return socket.isUnixSocket();
  }

  @Override
  public List<String> certificateNames(String field) {
    return socket.certificateNames(field);
  }

  @Override
  public void secured() {
    events.secured();
  }

  @Override
  public void tlsMemoryChanged() {
    events.tlsMemoryChanged();
  }

  @Override
  public boolean isEncrypted() {
    return socket.isEncrypted();
  }

  @Override
  public int tlsStateBytes() {
    return socket.tlsStateBytes();
  }

  @Override
  public int descriptor() {
    return socket.descriptor();
  }

  @Override
  public void keepAlive(int seconds) {
    socket.keepAlive(seconds);
  }
}
