package io.vigil.core.command.common;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Rng;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.env.Env;
import io.vigil.core.observe.HeavyKeys;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Origin;
import java.util.BitSet;
import java.util.List;

/**
 * What commands on keys cost from one HOTKEYS START on: in all, and of the keys that cost most,
 * each by itself. A command's cost is shared out evenly among its keys; one without keys is passed
 * over.
 *
 * <p>Limits: some megabytes at most, since {@link HeavyKeys} has a fixed number of places and keys
 * above {@link #LONGEST_KEY} bytes get none.
 */
final class HotkeySession implements CommandMeters.Meter {
  private static final int PLACES = 1000;
  private static final int LONGEST_KEY = 4096;

  private final Options options;
  private final Env env;
  private final Rng rng;
  private final long startWallMs;
  private final long startMs;
  private final long[] startMicros;
  private final KeyPositions positions = new KeyPositions();
  private final HeavyKeys byNanos = new HeavyKeys(PLACES);
  private final HeavyKeys byBytes = new HeavyKeys(PLACES);
  private final Cost all = new Cost();
  private final Cost selected = new Cost();
  private final Cost sampled = new Cost();

  /** The time that counting the keys has taken. */
  long ownNanos;

  private long endMs;
  private long[] endMicros;

  /**
   * What START asks for.
   *
   * @param keys how many are told
   * @param seconds until it ends by itself, 0 for never
   * @param ratio one in so many commands is looked at
   * @param slots of the keys that count
   * @param isPart whether these were chosen, and are not just all that this node has
   */
  record Options(
      boolean time,
      boolean network,
      int keys,
      int seconds,
      int ratio,
      BitSet slots,
      boolean isPart) {}

  private static final class Cost {
    private long nanos;
    private long bytes;

    void add(long moreNanos, long moreBytes) {
      nanos += moreNanos;
      bytes += moreBytes;
    }
  }

  HotkeySession(Options options, Env env, Rng rng) {
    this.options = options;
    this.env = env;
    this.rng = rng;
    this.startWallMs = env.clock().wallMs();
    this.startMs = env.clock().monotonicMs();
    this.startMicros = env.host().processorMicros();
  }

  /** Nothing is counted from now on. */
  void end() {
    endMs = env.clock().monotonicMs();
    endMicros = env.host().processorMicros();
  }

  boolean isActive() {
    return endMicros == null;
  }

  // ---- counting

  @Override
  public void measured(Invocation in, long nanos, long requestBytes, long replyBytes) {
    Arguments words = in.arguments();
    if (!in.command().findKeys(words, 0, positions) || positions.count() == 0) {
      return;
    }
    // The stream of a primary is not what clients send.
    long bytes = in.origin() == Origin.CLIENT ? requestBytes + replyBytes : 0;
    all.add(nanos, bytes);
    if (options.isPart && !options.slots.get(KeySlot.of(words, positions.position(0)))) {
      return;
    }
    selected.add(nanos, bytes);
    if (options.ratio > 1 && rng.nextInt(options.ratio) > 0) {
      return;
    }
    sampled.add(nanos, bytes);
    long startNanos = env.clock().monotonicNanos();
    for (int i = 0; i < positions.count(); i++) {
      int key = positions.position(i);
      if (words.length(key) <= LONGEST_KEY) {
        add(ByteString.copyOf(words, key), nanos / positions.count(), bytes / positions.count());
      }
    }
    ownNanos += env.clock().monotonicNanos() - startNanos;
  }

  private void add(ByteString key, long nanos, long bytes) {
    if (options.time) {
      byNanos.add(key, nanos);
    }
    if (options.network) {
      byBytes.add(key, bytes);
    }
  }

  // ---- telling

  /** Answers with everything, as a map. */
  void tell(ReplyWriter reply) {
    boolean isSample = options.isPart && options.ratio > 1;
    reply.map(
        7
            + (options.isPart ? 2 : 0)
            + (isSample ? 2 : 0)
            + (options.time ? 3 : 0)
            + (options.network ? 2 : 0));
    reply.field("tracking-active", isActive() ? 1 : 0);
    reply.field("sample-ratio", options.ratio);
    reply.bulk("selected-slots");
    slots(reply);
    if (isSample) {
      reply.field("sampled-commands-selected-slots-us", sampled.nanos / 1000);
    }
    if (options.isPart) {
      reply.field("all-commands-selected-slots-us", selected.nanos / 1000);
    }
    reply.field("all-commands-all-slots-us", all.nanos / 1000);
    if (isSample) {
      reply.field("net-bytes-sampled-commands-selected-slots", sampled.bytes);
    }
    if (options.isPart) {
      reply.field("net-bytes-all-commands-selected-slots", selected.bytes);
    }
    reply.field("net-bytes-all-commands-all-slots", all.bytes);
    reply.field("collection-start-time-unix-ms", startWallMs);
    long nowMs = isActive() ? env.clock().monotonicMs() : endMs;
    reply.field("collection-duration-ms", nowMs - startMs);
    totals(reply);
    if (options.time) {
      reply.bulk("by-cpu-time-us");
      keys(reply, byNanos, 1000);
    }
    if (options.network) {
      reply.bulk("by-net-bytes");
      keys(reply, byBytes, 1);
    }
  }

  private void totals(ReplyWriter reply) {
    if (options.time) {
      long[] micros = isActive() ? env.host().processorMicros() : endMicros;
      reply.field("total-cpu-time-user-ms", (micros[0] - startMicros[0]) / 1000);
      reply.field("total-cpu-time-sys-ms", (micros[1] - startMicros[1]) / 1000);
    }
    if (options.network) {
      reply.field("total-net-bytes", sampled.bytes);
    }
  }

  /** Ranges as pairs, single slots alone. */
  private void slots(ReplyWriter reply) {
    ReplyWriter.Deferred length = reply.deferred();
    int[] ranges = {0};
    SlotRanges.forEach(
        options.slots,
        (first, last) -> {
          reply.array(first == last ? 1 : 2);
          reply.integer(first);
          if (first != last) {
            reply.integer(last);
          }
          ranges[0]++;
        });
    reply.setArray(length, ranges[0]);
  }

  private void keys(ReplyWriter reply, HeavyKeys heavy, long unit) {
    List<HeavyKeys.Heavy> heaviest = heavy.heaviest(options.keys);
    reply.array(2 * heaviest.size());
    for (HeavyKeys.Heavy key : heaviest) {
      reply.bulk(key.key().array());
      reply.integer(key.weight() / unit);
    }
  }
}
