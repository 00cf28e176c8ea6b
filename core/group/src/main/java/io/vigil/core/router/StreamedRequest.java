package io.vigil.core.router;

import io.vigil.core.base.Invariant;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.RequestStream;

/**
 * The bytes of a request that is too large to keep. The client's queue has only its first
 * arguments, which choose the lane, so it cannot be sent a second time.
 */
final class StreamedRequest implements RequestStream {
  static final String NOT_RUN =
      "TRYAGAIN The request has not run, and was too large to send a second time";

  private final RoutedClient client;
  private final Request request;

  /** What has arrived before the request has a lane. */
  private final ByteQueue waiting = new ByteQueue();

  private Lane lane;

  StreamedRequest(RoutedClient client, Request request) {
    this.client = client;
    this.request = request;
  }

  void sendTo(Lane target) {
    Invariant.check(lane == null, "a streamed request is sent twice");
    lane = target;
    lane.send(request, waiting.array(), 0, waiting.size());
    waiting.restartAt(0);
  }

  boolean wasSent() {
    return lane != null;
  }

  /** Its answer does not depend on the rest of its bytes. */
  private boolean isRefused() {
    return request.done || (lane != null && lane.closeReason != null);
  }

  boolean isFull() {
    return !isRefused() && (lane == null || lane.unsentBytes() >= WINDOW_BYTES);
  }

  long heapBytes() {
    return waiting.heapBytes();
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (isRefused()) {
      return;
    }
    if (lane == null) {
      waiting.append(bytes, offset, length);
    } else {
      lane.continueCommand(bytes, offset, length);
    }
  }

  @Override
  public void pace() {
    if (isFull()) {
      client.intake.suspend(null, true);
      client.wakeSoon();
    }
  }

  @Override
  public void end() {
    client.streamed = null;
  }
}
