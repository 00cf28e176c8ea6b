package io.vigil.core.cluster.commands;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotTags;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.KeyFilter;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.SlotKeys;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * CLUSTERSCAN: a walk through the keys of a whole cluster, slot by slot, with one cursor that leads
 * the client to the right node. Cursors are routed as keys are, by what stands in their braces:
 *
 * <pre>
 *   0                            the beginning, or the end; as a key it belongs to some node
 *   0-{AKOB}-0                   a slot from its beginning
 *   c0ffee-{AKOB}-1152921504     on within a slot, at the node that calls itself c0ffee
 * </pre>
 *
 * <p>How keys lie within a slot is each node's own: another one, or the same after a restart,
 * begins such a slot anew, and may show keys again.
 *
 * <p>Limits: while a slot is moved key by key, the walk is sent after the keys that have left, and
 * misses those that have not. Only {@code common} is set on a server without cluster support.
 */
record ClusterScanCommand(ClusterContext context, ClusterCommands common) {
  private static final String START = "0";
  private static final int MARK_LENGTH = 6;
  private static final int DEFAULT_COUNT = 10;
  private static final int NO_SLOT = -1;
  private static final CommandError INVALID_CURSOR = new CommandError("ERR Invalid cursor");
  private static final CommandError OTHER_SLOT =
      new CommandError("ERR Cursor slot mismatch with SLOT argument");
  private static final CommandError REPEATED_SLOT =
      new CommandError("ERR SLOT option can only be specified once");

  CommandSpec spec() {
    return command("clusterscan")
        .routing(Routing.of(Kind.NODE))
        .group(CommandGroup.CLUSTER)
        .since("9.1.0")
        .arity(-2)
        .flags(CommandFlag.READONLY)
        .categories(AclCategory.KEYSPACE)
        .keys(key(1).notKey())
        .arguments(
            arg("cursor", Type.STRING),
            arg("match-pattern", Type.PATTERN).token("MATCH").optional(),
            arg("count", Type.INTEGER).token("COUNT").optional(),
            arg("type", Type.STRING).token("TYPE").optional(),
            arg("slot", Type.INTEGER).token("SLOT").optional())
        .tips("nondeterministic_output", "request_policy:special", "response_policy:special")
        .summary("Iterates over the keys of the whole cluster with a cursor.")
        .complexity("O(N) for N keys shown")
        .handler(common.guarded((DataInvocation in) -> scan(in)));
  }

  private void scan(DataInvocation in) {
    Options options = Options.of(in);
    Place place = in.text(1).equals(START) ? null : Place.of(in);
    if (place != null && options.slot != NO_SLOT && options.slot != place.slot) {
      throw OTHER_SLOT;
    }
    int only = options.onlySlot();
    List<byte[]> keys = new ArrayList<>();
    String next;
    if (options.isContradictory() || place != null && only != NO_SLOT && place.slot > only) {
      next = START;
    } else if (place == null || place.slot < only) {
      next = beginningOf(Math.max(0, only));
    } else {
      next = walk(in, place, options, keys);
    }
    in.reply().array(2);
    in.reply().bulk(next);
    in.reply().array(keys.size());
    keys.forEach(in.reply()::bulk);
  }

  /** Collects keys from a place on, in this node's slots, and says where to go on. */
  private String walk(DataInvocation in, Place place, Options options, List<byte[]> keys) {
    SlotKeys slots = in.database().slotKeys();
    String mark = in.services().runId().substring(0, MARK_LENGTH);
    ClusterNode shard = context.myself().shardPrimary();
    int slot = place.slot;
    long cursor = place.mark.equals(mark) ? place.cursor : 0;
    int seen = 0;
    do {
      List<byte[]> found = new ArrayList<>();
      cursor = slots.scan(slot, cursor, options.count - seen, found);
      seen += found.size();
      found.removeIf(key -> !options.filter.wants(in.database(), key));
      keys.addAll(found);
      if (cursor != 0) {
        return mark + "-{" + SlotTags.of(slot) + "}-" + Long.toUnsignedString(cursor);
      }
      slot++;
      if (options.onlySlot() != NO_SLOT || slot == KeySlot.COUNT) {
        return START;
      }
    } while (seen < options.count && context.map().owner(slot) == shard);
    return beginningOf(slot);
  }

  private static String beginningOf(int slot) {
    return "0-{" + SlotTags.of(slot) + "}-0";
  }

  /**
   * What a cursor says.
   *
   * @param mark of the node whose place it is
   */
  private record Place(String mark, int slot, long cursor) {
    static Place of(DataInvocation in) {
      String[] parts = in.text(1).split("-", -1);
      if (parts.length != 3) {
        throw INVALID_CURSOR;
      }
      int slot = KeySlot.of(in.arguments(), 1);
      try {
        return new Place(parts[0], slot, Long.parseUnsignedLong(parts[2]));
      } catch (NumberFormatException malformed) {
        throw INVALID_CURSOR;
      }
    }
  }

  /**
   * The words behind the cursor.
   *
   * @param slot that was asked for, or {@link #NO_SLOT}
   * @param patternSlot the only one with keys that match, or {@link #NO_SLOT}
   */
  private record Options(KeyFilter filter, int count, int slot, int patternSlot) {
    static Options of(DataInvocation in) {
      byte[] pattern = null;
      String type = null;
      long count = DEFAULT_COUNT;
      int slot = NO_SLOT;
      for (int i = 2; i < in.count(); i += 2) {
        if (i + 1 >= in.count()) {
          throw CommandError.SYNTAX;
        } else if (in.is(i, "COUNT")) {
          count = in.integer(i + 1);
          if (count < 1) {
            throw CommandError.SYNTAX;
          }
        } else if (in.is(i, "MATCH")) {
          pattern = in.arguments().copy(i + 1);
        } else if (in.is(i, "TYPE")) {
          type = type(in.keyspace(), in.text(i + 1));
        } else if (in.is(i, "SLOT")) {
          if (slot != NO_SLOT) {
            throw REPEATED_SLOT;
          }
          slot = SlotCommands.slot(in, i + 1);
        } else {
          throw CommandError.SYNTAX;
        }
      }
      int patternSlot = pattern == null ? NO_SLOT : slotOf(pattern);
      int most = (int) Math.min(count, Integer.MAX_VALUE);
      return new Options(new KeyFilter(pattern, type), most, slot, patternSlot);
    }

    private static String type(Keyspace keyspace, String word) {
      String name = word.toLowerCase(Locale.ROOT);
      if (keyspace.types().stream().noneMatch(type -> type.redisName().equalsIgnoreCase(name))) {
        throw new CommandError("ERR unknown type name '" + word + "'");
      }
      return name;
    }

    /** The slot that all matching keys are of, where the pattern says so before any wildcard. */
    private static int slotOf(byte[] pattern) {
      int literal = 0;
      while (literal < pattern.length && "*?[\\".indexOf(pattern[literal]) < 0) {
        literal++;
      }
      String beginning = new String(pattern, 0, literal, StandardCharsets.ISO_8859_1);
      int open = beginning.indexOf('{');
      boolean hasTag = open >= 0 && beginning.indexOf('}', open + 1) > open + 1;
      boolean isKey = literal == pattern.length && literal > 0;
      return hasTag || isKey ? KeySlot.of(pattern, 0, literal) : NO_SLOT;
    }

    /** The one slot that is of interest, or {@link #NO_SLOT}. */
    int onlySlot() {
      return slot != NO_SLOT ? slot : patternSlot;
    }

    /** True when no key that matches can be in the slot that was asked for. */
    boolean isContradictory() {
      return slot != NO_SLOT && patternSlot != NO_SLOT && slot != patternSlot;
    }
  }
}
