package io.vigil.core.group.status;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.env.Clock;
import io.vigil.core.link.PolledPeers;
import io.vigil.core.propagation.Position;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Fetches the other nodes' observations, including those that they have from third nodes, so that
 * the history outlives any one process.
 *
 * <pre>
 *   REPLCONF HISTORY run-id:number  ->  [run-id:number, console, observation...]
 * </pre>
 *
 * The cursor names the last observation that the asking node has from that process.
 */
final class HistoryExchange {
  static final String VERB = "HISTORY";

  /** Keeps the catching up after a restart from delaying commands. */
  static final int MAX_PER_REPLY = 200;

  private final GroupHistory history;
  private final PolledPeers peers;
  private final Clock clock;
  private final Map<Address, HistorySource> sources = new LinkedHashMap<>();

  HistoryExchange(GroupHistory history, PolledPeers peers, Clock clock) {
    this.history = history;
    this.peers = peers;
    this.clock = clock;
  }

  /** Asks these nodes, and forgets all others. */
  void poll(List<Address> nodes) {
    sources.keySet().retainAll(nodes);
    for (Address node : nodes) {
      sources.computeIfAbsent(node, any -> new HistorySource(history, peers, clock)).poll(node);
    }
  }

  /** What a node has said of its console, or empty. */
  String consoleOf(Address peer) {
    return sources.containsKey(peer) ? sources.get(peer).console : "";
  }

  boolean isRefusedBy(Address peer) {
    return sources.containsKey(peer) && sources.get(peer).refused;
  }

  void answer(Invocation in, String console) {
    String prefix = in.services().runId() + ":";
    String cursor = in.text(2);
    long last = cursor.startsWith(prefix) ? Position.number(cursor.substring(prefix.length())) : 0;
    List<String> lines = new ArrayList<>();
    for (Map.Entry<Long, Observation> each : history.after(last).entrySet()) {
      if (lines.size() == MAX_PER_REPLY) {
        break;
      }
      last = each.getKey();
      lines.add(each.getValue().encode());
    }
    lines.removeIf(line -> line.length() > PolledPeers.MAX_STRING_BYTES);
    in.reply().array(2 + lines.size());
    in.reply().bulk(prefix + last);
    in.reply().bulk(console);
    lines.forEach(line -> in.reply().bulk(line));
  }
}
