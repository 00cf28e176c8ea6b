package io.vigil.core.cluster.commands;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;

import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * CLUSTER SLOT-STATS: which slots of this node's shard have the keys, and which take the time, the
 * network and the memory. All but the number of keys is there only where {@code
 * cluster-slot-stats-enabled} asks for it. Only {@code common} is set on a server without cluster
 * support.
 */
record SlotStatsCommand(ClusterContext context, SlotUsage usage, ClusterCommands common) {
  private static final CommandError UNKNOWN_METRIC =
      new CommandError("ERR Unrecognized sort metric for ORDERBY.");
  private static final CommandError REPEATED =
      new CommandError("ERR Multiple filters of the same type are disallowed.");
  private static final CommandError WRONG_LIMIT =
      new CommandError("ERR Limit has to lie in between 1 and 16384 (maximum number of slots).");

  /** What is told of a slot, in the order of the answer. */
  private enum Metric {
    KEY_COUNT("key-count"),
    MEMORY_BYTES("memory-bytes"),
    CPU_USEC("cpu-usec"),
    NETWORK_BYTES_IN("network-bytes-in"),
    NETWORK_BYTES_OUT("network-bytes-out");

    private static final List<Metric> FREE = List.of(KEY_COUNT);
    private static final List<Metric> ALL = List.of(values());

    private final String word;

    Metric(String word) {
      this.word = word;
    }
  }

  CommandSpec spec() {
    return ClusterCommands.sub("slot-stats", "8.2.0", -4)
        .flags(CommandFlag.LOADING)
        .tips(ClusterCommands.CHANCE, "request_policy:all_shards")
        .arguments(
            oneOf(
                "filter",
                block("slotsrange", arg("start-slot", INTEGER), arg("end-slot", INTEGER))
                    .token("SLOTSRANGE"),
                block(
                        "orderby",
                        arg("metric", STRING),
                        arg("limit", INTEGER).token("LIMIT").optional(),
                        oneOf("order", flag("asc", "ASC"), flag("desc", "DESC")).optional())
                    .token("ORDERBY")))
        .summary("Returns usage statistics for this node's slots.")
        .complexity("O(N) for N slots, O(N log N) with ORDERBY; memory-bytes visits their keys")
        .handler(common.guarded(this::run));
  }

  private void run(Invocation in) {
    if (in.count() == 5 && in.is(2, "SLOTSRANGE")) {
      range(in);
    } else if (in.is(2, "ORDERBY")) {
      order(in);
    } else {
      throw in.subcommandSyntax();
    }
  }

  private List<Metric> metrics() {
    return context.settings().clusterSlotStatsEnabled.is("no") ? Metric.FREE : Metric.ALL;
  }

  // ---- SLOTSRANGE

  private void range(Invocation in) {
    int first = SlotCommands.slot(in, 3);
    int last = SlotCommands.slot(in, 4);
    if (first > last) {
      throw new CommandError(
          "ERR Start slot number " + first + " is greater than end slot number " + last);
    }
    BitSet wanted = context.map().shardSlots();
    wanted.clear(0, first);
    wanted.clear(last + 1, KeySlot.COUNT);
    List<Integer> slots = wanted.stream().boxed().toList();
    answer(in, slots, sizes -> slots);
  }

  // ---- ORDERBY

  /** The words behind the metric. */
  private record Order(int limit, boolean ascending) {
    static Order of(Invocation in, int first) {
      int limit = 0;
      int direction = 0;
      for (int i = first; i < in.count(); i++) {
        boolean isLimit = in.is(i, "LIMIT") && i + 1 < in.count();
        boolean isDirection = in.is(i, "ASC") || in.is(i, "DESC");
        if (!isLimit && !isDirection) {
          throw CommandError.SYNTAX;
        } else if (isLimit ? limit != 0 : direction != 0) {
          throw REPEATED;
        } else if (isLimit) {
          limit = limit(in, ++i);
        } else {
          direction = in.is(i, "ASC") ? 1 : -1;
        }
      }
      return new Order(limit == 0 ? KeySlot.COUNT : limit, direction > 0);
    }

    private static int limit(Invocation in, int index) {
      long limit = in.integer(index, WRONG_LIMIT);
      if (limit < 1 || limit > KeySlot.COUNT) {
        throw WRONG_LIMIT;
      }
      return (int) limit;
    }
  }

  private void order(Invocation in) {
    Metric metric =
        metrics().stream()
            .filter(known -> in.text(3).equalsIgnoreCase(known.word))
            .findFirst()
            .orElseThrow(() -> UNKNOWN_METRIC);
    Order order = Order.of(in, 4);
    if (metric == Metric.MEMORY_BYTES) {
      List<Integer> all = context.map().shardSlots().stream().boxed().toList();
      answer(in, all, sizes -> sorted(all, sizes::bytes, order));
    } else {
      List<Integer> first =
          sorted(
              context.map().shardSlots().stream().boxed().toList(),
              slot -> value(metric, slot, null),
              order);
      answer(in, first, sizes -> first);
    }
  }

  /** The slots with the greatest, or smallest, values; equal ones by their number. */
  private static List<Integer> sorted(
      List<Integer> slots, ToLongFunction<Integer> value, Order order) {
    Comparator<Integer> byValue = Comparator.comparingLong(value);
    return slots.stream()
        .sorted(order.ascending ? byValue : byValue.reversed())
        .limit(order.limit)
        .toList();
  }

  // ---- the answer

  /**
   * Measures the memory of some slots, where it is to be told, and answers with those that are then
   * {@code chosen}. What takes long goes on between the commands of others.
   */
  private void answer(
      Invocation in, List<Integer> measured, Function<SlotSizes, List<Integer>> chosen) {
    List<Metric> metrics = metrics();
    BitSet slots = new BitSet();
    if (metrics.contains(Metric.MEMORY_BYTES)) {
      measured.forEach(slots::set);
    }
    SlotSizes sizes = new SlotSizes(context, slots);
    Consumer<ReplyWriter> answer = reply -> write(reply, metrics, chosen.apply(sizes), sizes);
    boolean done = sizes.step();
    while (!done && !in.mayBlock()) {
      done = sizes.step();
    }
    if (done) {
      answer.accept(in.reply());
    } else {
      Deferred reply = in.defer();
      sizes.finish(() -> reply.complete(answer));
    }
  }

  private void write(
      ReplyWriter reply, List<Metric> metrics, List<Integer> slots, SlotSizes sizes) {
    reply.array(slots.size());
    for (int slot : slots) {
      reply.array(2);
      reply.integer(slot);
      reply.map(metrics.size());
      for (Metric metric : metrics) {
        reply.bulk(metric.word);
        reply.integer(value(metric, slot, sizes));
      }
    }
  }

  private long value(Metric metric, int slot, SlotSizes sizes) {
    return switch (metric) {
      case KEY_COUNT -> context.server().keysIn(slot);
      case MEMORY_BYTES -> sizes.bytes(slot);
      case CPU_USEC -> usage.micros(slot);
      case NETWORK_BYTES_IN -> usage.receivedBytes(slot);
      case NETWORK_BYTES_OUT -> usage.sentBytes(slot);
    };
  }
}
