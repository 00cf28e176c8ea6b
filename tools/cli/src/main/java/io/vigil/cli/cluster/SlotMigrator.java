package io.vigil.cli.cluster;

import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.NodeView;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Has a node move slots to another one by itself, keys and all: CLUSTER MIGRATESLOTS, which Vigil
 * and Valkey 9 know. It goes on when this program is stopped.
 */
record SlotMigrator(Links links, Report report, LongConsumer pause) {
  private static final int LOOK_MS = 100;
  private static final int LOOKS_PER_DOT = 10;
  private static final Set<String> ENDS = Set.of("success", "failed", "cancelled");

  /** True for a node in strong mode, which refuses key-by-key migration. */
  boolean isRequiredBy(Node node) throws Refusal {
    return NodeView.of(links.ask(node, "INFO", "replication"))
        .info()
        .is("vigil_consistency", "strong");
  }

  /** Moves slots, and returns once they are the target's. */
  void move(Node source, Node target, List<Integer> numbers) throws IOException {
    BitSet slots = new BitSet();
    numbers.forEach(slots::set);
    report.plain(
        "Moving " + slots.cardinality() + " slots from " + source + " to " + target + " at once: ");
    report.flush();
    try {
      order(source, target, slots);
      await(source, target);
    } finally {
      report.plain("\n");
    }
    source.slots.andNot(slots);
    target.slots.or(slots);
  }

  private void order(Node source, Node target, BitSet slots) throws IOException {
    List<String> words = new ArrayList<>(List.of("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"));
    words.addAll(SlotRanges.words(slots));
    words.addAll(List.of("NODE", target.id));
    links.order(source, words.toArray(String[]::new));
  }

  private void await(Node source, Node target) throws IOException {
    InfoFields move = newest(source, target);
    for (int looks = 1; !ENDS.contains(move.text("state")); looks++) {
      if (looks % LOOKS_PER_DOT == 0) {
        report.plain(".");
        report.flush();
      }
      pause.accept(LOOK_MS);
      move = newest(source, target);
    }
    if (!move.text("state").equals("success")) {
      throw new Refusal(
          source, "The migration has " + move.text("state") + ": " + move.text("message"));
    }
  }

  /** The fields of the last move from one node to another, which stands first. */
  private InfoFields newest(Node source, Node target) throws IOException {
    for (Reply move : links.order(source, "CLUSTER", "GETSLOTMIGRATIONS").elements()) {
      if (Replies.fields(move).text("target_node").equals(target.id)) {
        return Replies.fields(move);
      }
    }
    throw new Refusal(source, "The node no longer lists the migration");
  }
}
