package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.relay.FlowControl;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Relay;
import io.vigil.core.resp.ByteQueue;

/**
 * The last step of {@link FlowControl}: a client's unread replies wait on a primary. A router
 * cannot leave them in their lanes, because it would have to remember how to order and merge them.
 * So it sends the finished replies through one more lane, whose primary echoes them.
 */
final class Spool {
  /** Such a request needs no memory reservation. */
  private static final int CHUNK_BYTES = 16_000;

  private static final Exchange CHUNK = new Exchange.Part(null);

  /** Output that has not been given to the lane yet. */
  final ByteQueue unsent = new ByteQueue();

  private final RoutedClient client;
  private final Lane lane;

  private Spool(RoutedClient client, Backend backend) {
    this.client = client;
    lane = new Lane(client, backend);
    lane.session = client.router.sessions.openAnonymousLane(lane, client.session);
    backend.lanes++;
    backend.relay.begin(lane.session, client.lanes.untrackedState(), client.lanes.password);
  }

  /** Null if this process is a primary itself, or reaches none that can spool. */
  static Spool open(RoutedClient client) {
    Backend backend = client.router.anyUp();
    boolean possible = backend.relay.welcome() != null && !client.router.home.serves();
    return possible ? new Spool(client, backend) : null;
  }

  boolean hasRoom() {
    return unsent.size() + lane.unsentBytes() < Frame.INPUT_WINDOW_BYTES;
  }

  boolean isEmpty() {
    return unsent.isEmpty() && lane.awaited.isEmpty();
  }

  boolean canFeed() {
    return lane.canFeed() || (!unsent.isEmpty() && lane.unsentBytes() == 0);
  }

  /** See {@link Lane#feed}. */
  void feed() {
    while (!unsent.isEmpty() && lane.unsentBytes() < Frame.INPUT_WINDOW_BYTES) {
      int length = Math.min(unsent.size(), CHUNK_BYTES);
      Arguments request = Arguments.of(Relay.SPOOL);
      request.add(unsent.array(), unsent.indexOf(unsent.start()), length);
      lane.send(CHUNK, request);
      unsent.dropTo(unsent.start() + length);
    }
    lane.feed();
  }

  /** Passes on as much as the client takes; false if the rest is lost. */
  boolean read() {
    OutputBuffer output = lane.output();
    while (!lane.aborted && !output.isEmpty() && client.flow.wantsOutput(false)) {
      int from = output.headOffset();
      int length = lane.scanner.scan(output.headArray(), from, from + output.headLength()) - from;
      lane.gathered.append(output.headArray(), from, length);
      output.consume(length);
      if (output.isEmpty()) {
        lane.session.drained();
      }
      if (lane.scanner.isBetweenValues()) {
        byte[] chunk = lane.gathered.copy();
        lane.gathered.restartAt(0);
        if (chunk[0] != '$' || lane.awaited.poll() == null) {
          return false;
        }
        int body = Replies.nextLine(chunk, 0);
        client.replies.writeToSession(chunk, body, chunk.length - body - 2);
      }
    }
    boolean promoted = lane.backend.isHome() && client.router.home.serves();
    return isEmpty() || !(lane.hasEnded() || promoted);
  }

  void close() {
    lane.backend.lanes--;
    lane.session.closed("its client no longer needs it");
    lane.output().discard();
  }

  long heapBytes() {
    return unsent.heapBytes() + lane.heapBytes();
  }
}
