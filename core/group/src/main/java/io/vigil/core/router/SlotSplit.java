package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * KEYS, DBSIZE, RANDOMKEY or a flush. Each part names its slots, so a move neither hides a key nor
 * shows it twice.
 */
final class SlotSplit extends Fanout {
  /** Such a part is propagated key by key, so it is kept small. */
  private static final int ONLY_SLOTS = 32;

  private final BitSet unanswered = new BitSet();
  private final List<byte[]> replies = new ArrayList<>();

  /** A flush begins with the first group, which logs it, and has the other databases. */
  private boolean needsFirst;

  SlotSplit(RoutedClient client, Request request) {
    super(client, request);
    unanswered.set(0, KeySlot.COUNT);
    needsFirst = flushes();
  }

  private boolean flushes() {
    return request.kind == Kind.FLUSHALL || request.kind == Kind.FLUSHDB;
  }

  /** The request that runs {@code words} over {@code slots}. */
  static Arguments part(BitSet slots, Arguments words) {
    return part(SlotRanges.text(slots), words);
  }

  private static Arguments part(String ranges, Arguments words) {
    return add(Arguments.of(LocalSlots.PART, ranges), words, 0, words.count());
  }

  @Override
  boolean sendParts(Arguments words) {
    if (error != null) {
      return true;
    }
    BitSet unowned = (BitSet) unanswered.clone();
    client.router.backends.forEach(each -> unowned.andNot(each.slots));
    if (!unowned.isEmpty()) {
      return false;
    }
    for (Backend backend : needsFirst ? List.of(client.router.first()) : client.router.backends) {
      BitSet slots = (BitSet) backend.slots.clone();
      slots.and(unanswered);
      if (flushes() && !slots.equals(backend.slots)) {
        flushOnly(backend, slots, words);
      } else if (needsFirst || !slots.isEmpty()) {
        sendPart(backend, slots, part(slots, words));
      }
    }
    return true;
  }

  /** The shard's other slots have been flushed, and clients may have written to them since. */
  private void flushOnly(Backend backend, BitSet slots, Arguments words) {
    for (int from = slots.nextSetBit(0); from >= 0; from = slots.nextSetBit(from + ONLY_SLOTS)) {
      BitSet some = new BitSet();
      some.set(from, from + ONLY_SLOTS);
      some.and(slots);
      sendPart(backend, some, part(LocalSlots.ONLY + SlotRanges.text(some), words));
    }
  }

  private void sendPart(Backend backend, BitSet slots, Arguments part) {
    Lane lane = client.lanes.to(backend);
    client.dispatch.noteSent(lane, request);
    lane.send(
        new Piece() {
          @Override
          void take(byte[] reply) {
            unanswered.andNot(slots);
            replies.add(keep(reply));
            if (needsFirst && error == null) {
              needsFirst = false;
              sendMoreLater();
            }
          }
        },
        part);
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
      byte[] key = keys.isEmpty() ? replies.get(0) : keys.get(Math.floorMod(random, keys.size()));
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
