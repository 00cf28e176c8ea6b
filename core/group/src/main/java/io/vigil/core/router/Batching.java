package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.relay.Route;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.Routing.Kind;

/**
 * Makes one request of a burst's consecutive {@linkplain Request#plain plain} commands for one
 * shard, so that they are copied, sent and answered together. A batch is sent whole at most once.
 * If anything else happens to it, it is split first, and the rules for single commands apply.
 */
final class Batching {
  /** A batch's commands are kept until the last one is answered. */
  private static final int MAX_BYTES = 16 * 1024;

  private final RoutedClient client;
  private final Router router;

  /** The shard of the last plain request, until the burst ends; null if its slot has no owner. */
  private Backend shard;

  Batching(RoutedClient client) {
    this.client = client;
    this.router = client.router;
  }

  void add(Command command, Arguments words, int slot) {
    Request request = client.queue.tail;
    if (mayExtend(request, slot)) {
      client.queue.extendTail(words);
    } else {
      request = client.queue.add(command, Kind.KEYED, words);
      request.plain = true;
      request.slot = slot;
      request.version = router.version;
      shard = router.ownerOf(slot);
    }
    if (Route.toPrimary(command) == Route.WRITE) {
      request.writesLength = request.length;
    }
    request.replicates |= Request.replicates(command);
  }

  private boolean mayExtend(Request last, int slot) {
    return shard != null
        && last != null
        && last.plain
        && last.length < MAX_BYTES
        && (slot == last.slot || (slot >= 0 && shard.slots.get(slot)));
  }

  static int slotOf(Command command, Arguments words) {
    return KeySlot.of(words, command.spec().keyRange().first());
  }

  /** Call before any request is sent. */
  void endBurst() {
    shard = null;
  }

  /**
   * Leaves {@code batch} its answered commands, which makes it done, or else its first one. Each
   * other command becomes a request behind it.
   */
  void split(Request batch) {
    RequestParser parser = client.queue.parserOf(batch);
    Arguments words = new Arguments();
    long end = batch.start + batch.length;
    batch.plain = false;
    batch.done = batch.replies > 0;
    batch.commands = Math.max(1, batch.replies);
    for (int i = 0; i < batch.commands; i++) {
      parser.next(words);
    }
    batch.length -= parser.pendingBytes();
    Request last = batch;
    while (parser.next(words) == RequestParser.Outcome.COMMAND) {
      Command command = router.commands.find(words, 0);
      int length = parser.commandLength();
      Request request =
          new Request(command, Kind.KEYED, end - parser.pendingBytes() - length, length);
      request.slot = batch.slot == Request.FIRST ? Request.FIRST : slotOf(command, words);
      request.next = last.next;
      last.next = request;
      last = request;
    }
    if (client.queue.tail == batch) {
      client.queue.tail = last;
    }
  }
}
