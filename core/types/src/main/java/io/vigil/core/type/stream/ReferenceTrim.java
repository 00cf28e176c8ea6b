package io.vigil.core.type.stream;

import static io.vigil.core.command.data.Words.ascii;

import io.vigil.core.command.data.DataInvocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A trim with regard to what groups know of the entries. Replicas may be a Redis 7.0, which trims
 * only from the beginning; so they are told the rest before the command itself:
 *
 * <pre>
 *   XTRIM s DELREF MAXLEN 5   ->  XACK s g 1-0 2-0
 *                                 XTRIM s MAXLEN = 5
 *   XTRIM s ACKED MAXLEN 5    ->  XDEL s 3-0 4-0                     behind 2-0, which must stay
 *                                 XSETID s 9-0 MAXDELETEDID 0-1      as it was before XDEL
 *                                 XTRIM s MAXLEN = 6
 * </pre>
 *
 * <p>The IDs to be told are kept until the trim is over; it ends early when there is no room for
 * more of them.
 */
final class ReferenceTrim {
  private static final byte[] XSETID = ascii("XSETID");
  private static final byte[] MAXDELETEDID = ascii("MAXDELETEDID");

  /** As good as none, which XSETID cannot set. */
  private static final StreamId NONE_DELETED = new StreamId(0, 1);

  /** Most IDs in one command, and how many are kept before room is asked for again. */
  private static final int PORTION = 4096;

  /** What an ID takes that is kept, about. */
  private static final long ID_BYTES = 48;

  /** What it takes besides, as a word and then as bytes for replicas and for the file, about. */
  private static final long EFFECT_BYTES = 200;

  private final DataInvocation call;
  private final Stream stream;
  private final TrimOptions options;
  private final StreamId lastId;

  /** All groups have read on to this ID; each entry behind it has to stay with ACKED. */
  private final StreamId readByAll;

  private final Map<StreamGroup, List<StreamId>> pending = new LinkedHashMap<>();
  private final List<StreamId> behindKept = new ArrayList<>();
  private final boolean tells;
  private long keptIds;
  private boolean keeps;
  private boolean isOver;

  /**
   * To be run once, for a stream with groups.
   *
   * @param lastId the stream's last ID before this command
   */
  ReferenceTrim(DataInvocation call, Stream stream, TrimOptions options, StreamId lastId) {
    this.call = call;
    this.stream = stream;
    this.options = options;
    this.lastId = lastId;
    this.readByAll =
        stream.groups().stream().map(StreamGroup::lastId).min(Comparator.naturalOrder()).get();
    this.tells = call.keepsEffects();
  }

  /** Trims the stream; returns how many entries it has lost. */
  long run() {
    long removed =
        stream.trim(
            options.trim(),
            false,
            options.limit(),
            options.references() == References.ACKED ? this::isFree : this::forget,
            () -> isOver);
    byte[] key = call.arguments().copy(1);
    pending.forEach(
        (group, ids) -> {
          ids.forEach(group::acknowledge);
          tell(ids, Streams.XACK, key, group.name());
        });
    if (!behindKept.isEmpty()) {
      if (stream.maxDeletedId().isZero()) {
        stream.setMaxDeletedId(NONE_DELETED);
      }
      tell(behindKept, Streams.XDEL, key);
      call.alsoPropagate(XSETID, key, lastId.bytes(), MAXDELETEDID, stream.maxDeletedId().bytes());
    }
    return removed;
  }

  private void tell(List<StreamId> ids, byte[]... first) {
    for (int from = 0; tells && from < ids.size(); from += PORTION) {
      int to = Math.min(ids.size(), from + PORTION);
      call.alsoPropagate(Streams.words(ids.subList(from, to), first));
    }
  }

  private boolean isFree(StreamId id) {
    isOver |= id.compareTo(readByAll) > 0;
    if (isOver) {
      return false;
    }
    // XDEL cannot name the new entry to replicas, which add it afterwards.
    boolean isNewBehindKept = keeps && id.compareTo(lastId) > 0;
    if (isNewBehindKept || References.isReferredTo(stream, id)) {
      keeps = true;
      return false;
    }
    if (keeps && tells) {
      keep(behindKept, id);
    }
    return true;
  }

  private boolean forget(StreamId id) {
    if (isOver) {
      return false;
    }
    EventEntries.removing(call, stream, id);
    for (StreamGroup group : stream.groups()) {
      if (group.isPending(id)) {
        keep(pending.computeIfAbsent(group, unused -> new ArrayList<>()), id);
      }
    }
    return true;
  }

  private void keep(List<StreamId> ids, StreamId id) {
    ids.add(id);
    keptIds++;
    if (keptIds % PORTION == 0 && !call.origin().mustObey()) {
      long bytes = (keptIds + PORTION) * (ID_BYTES + (tells ? EFFECT_BYTES : 0));
      isOver |= !call.keyspace().canTake(call.database(), bytes);
    }
  }
}
