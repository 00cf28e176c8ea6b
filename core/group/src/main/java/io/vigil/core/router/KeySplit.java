package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.ReplyScanner;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Routing.Kind;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * MGET, MSET, DEL, UNLINK, EXISTS or TOUCH with keys on several shards. The parts are not atomic
 * together, so MSET is refused unless the operator allows it.
 */
final class KeySplit extends Fanout {
  private static final String MSET_REFUSED =
      "CROSSSLOT MSET is not atomic across shards: give its keys one hash tag, as in {user:1}:name."
          + " For a cache, where readers may see half of it, set vigil-shards-split-mset yes";

  private final int step;
  private final int keys;
  private final BitSet unanswered = new BitSet();

  /** For MGET, the reply that has each key's value, and where that starts and ends. */
  private byte[][] sources;

  private int[] bounds;
  private long sum;

  KeySplit(RoutedClient client, Request request, Arguments words) {
    super(client, request);
    step = stepOf(request);
    keys = (words.count() - 1) / step;
    unanswered.set(0, keys);
    if (request.kind == Kind.MGET) {
      sources = new byte[keys][];
      bounds = new int[2 * keys];
    }
  }

  private static int stepOf(Request request) {
    return request.kind == Kind.MSET ? 2 : 1;
  }

  /** False if one shard has all keys, or will refuse the command anyway. */
  static boolean isNeeded(Router router, Request request, Arguments words) {
    int step = stepOf(request);
    Backend owner = router.ownerOf(request.slot);
    for (int at = 1 + step; at < words.count() && (words.count() - 1) % step == 0; at += step) {
      if (router.ownerOf(KeySlot.of(words, at)) != owner) {
        return true;
      }
    }
    return false;
  }

  @Override
  boolean sendParts(Arguments words) {
    Map<Backend, BitSet> parts = new LinkedHashMap<>();
    for (int key = unanswered.nextSetBit(0); key >= 0; key = unanswered.nextSetBit(key + 1)) {
      Backend owner = client.router.ownerOf(KeySlot.of(words, 1 + key * step));
      if (owner == null) {
        return false;
      }
      parts.computeIfAbsent(owner, unused -> new BitSet()).set(key);
    }
    if (request.kind == Kind.MSET && parts.size() > 1 && !succeeded && !maySplit(parts.keySet())) {
      error = MSET_REFUSED;
      Dispatch.countCrossSlot(client.lanes.to(client.router.anyUp()));
      return true;
    }
    parts.forEach((backend, chosen) -> sendPart(client.lanes.to(backend), words, chosen));
    return true;
  }

  /** An import writes to a target that is closed to readers. */
  private boolean maySplit(Set<Backend> owners) {
    return client.lanes.state.has(ConnectionState.IMPORT_SOURCE)
        || owners.stream().allMatch(each -> each.shard.splitsMset);
  }

  private void sendPart(Lane lane, Arguments words, BitSet chosen) {
    Arguments part = add(new Arguments(), words, 0, 1);
    chosen.stream().forEach(key -> add(part, words, 1 + key * step, 1 + (key + 1) * step));
    client.dispatch.choose(lane, request);
    client.dispatch.noteSent(lane, request);
    lane.send(
        new Piece() {
          @Override
          void take(byte[] reply) {
            unanswered.andNot(chosen);
            if (reply[0] == ':') {
              sum += Replies.number(reply, 0);
            } else if (reply[0] == '*') {
              takeValues(keep(reply), chosen);
            }
          }
        },
        part);
  }

  private void takeValues(byte[] reply, BitSet chosen) {
    ReplyScanner scanner = new ReplyScanner();
    int at = Replies.nextLine(reply, 0);
    for (int key = chosen.nextSetBit(0); key >= 0; key = chosen.nextSetBit(key + 1)) {
      sources[key] = reply;
      bounds[2 * key] = at;
      at = scanner.scan(reply, at, reply.length);
      bounds[2 * key + 1] = at;
    }
  }

  @Override
  void merge(ByteQueue out) {
    if (writeError(out, request.command.spec().has(CommandFlag.WRITE))) {
      return;
    }
    if (request.kind != Kind.MGET) {
      write(out, request.kind == Kind.MSET ? Replies.OK : ":" + sum + "\r\n");
      return;
    }
    write(out, "*" + keys + "\r\n");
    for (int key = 0; key < keys; key++) {
      out.append(sources[key], bounds[2 * key], bounds[2 * key + 1] - bounds[2 * key]);
    }
  }
}
