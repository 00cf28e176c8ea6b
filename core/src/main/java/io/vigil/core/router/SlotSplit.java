package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.relay.ByteQueue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * KEYS, DBSIZE, RANDOMKEY or a flush. Each part names its slots, so a move neither hides a key nor
 * shows it twice.
 */
final class SlotSplit extends Fanout {
  private final BitSet unanswered = new BitSet();
  private final List<byte[]> replies = new ArrayList<>();

  /** FLUSHALL also empties the other databases, even if the first group has no slots. */
  private boolean needsFirst;

  SlotSplit(RoutedClient client, Request request) {
    super(client, request);
    unanswered.set(0, KeySlot.COUNT);
    needsFirst = request.kind == Kind.FLUSHALL;
  }

  private boolean flushes() {
    return request.kind == Kind.FLUSHALL || request.kind == Kind.FLUSHDB;
  }

  /** The request that runs {@code words} over {@code slots}. */
  static Arguments part(BitSet slots, Arguments words) {
    return add(Arguments.of(LocalSlots.PART, SlotRanges.text(slots)), words, 0, words.count());
  }

  @Override
  boolean sendParts(Arguments words) {
    Map<Backend, BitSet> parts = new LinkedHashMap<>();
    BitSet unowned = (BitSet) unanswered.clone();
    for (Backend backend : client.router.backends) {
      BitSet slots = (BitSet) backend.slots.clone();
      unowned.andNot(slots);
      if (slots.intersects(unanswered) || (needsFirst && backend == client.router.first())) {
        if (!flushes()) { // A shard flushes all of its slots or none.
          slots.and(unanswered);
        }
        if (slots.stream().allMatch(unanswered::get)) {
          parts.put(backend, slots);
        } else if (error == null) {
          // A second flush would erase what other clients have written there since the first.
          error = "TRYAGAIN Slots have moved during the flush";
        }
      }
    }
    if (unowned.isEmpty()) {
      parts.forEach((backend, slots) -> sendPart(client.lanes.to(backend), words, slots));
    }
    return unowned.isEmpty();
  }

  private void sendPart(Lane lane, Arguments words, BitSet slots) {
    client.dispatch.noteSent(lane, request);
    lane.send(
        new Piece() {
          @Override
          void take(byte[] reply) {
            unanswered.andNot(slots);
            needsFirst &= lane.backend != client.router.first();
            replies.add(keep(reply));
          }
        },
        part(slots, words));
  }

  @Override
  void merge(ByteQueue out) {
    if (writeError(out, flushes())) {
      return;
    }
    if (flushes()) {
      write(out, Replies.OK);
    } else if (request.kind == Kind.RANDOMKEY) {
      List<byte[]> keys =
          replies.stream().filter(each -> each[0] == '$' && each[1] != '-').toList();
      long random = client.router.env.entropy().nextLong();
      byte[] key =
          keys.isEmpty() ? replies.getFirst() : keys.get(Math.floorMod(random, keys.size()));
      out.append(key, 0, key.length);
    } else {
      long sum = replies.stream().mapToLong(each -> Replies.number(each, 0)).sum();
      write(out, (request.kind == Kind.KEYS ? "*" : ":") + sum + "\r\n");
      for (byte[] reply : replies) {
        int body = Replies.nextLine(reply, 0);
        out.append(reply, body, reply.length - body);
      }
    }
  }
}
