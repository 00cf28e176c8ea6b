package io.vigil.core.group.status;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.env.Clock;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.propagation.Position;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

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
  static final LinkPolicy POLICY = LinkPolicy.timeout(5_000);

  /** Keeps the catching up after a restart from delaying commands. */
  private static final int MAX_PER_REPLY = 200;

  private static final int MAX_LINE_BYTES = 16 * 1024;

  /** A node of release 0.3.0 refuses the request, and counts that as an error. */
  private static final long RETRY_MS = 60_000;

  private final GroupHistory history;
  private final Clock clock;
  private final BiFunction<Address, RespLink.Events, RespLink> connect;
  private final Map<Address, Source> sources = new LinkedHashMap<>();

  HistoryExchange(
      GroupHistory history, Clock clock, BiFunction<Address, RespLink.Events, RespLink> connect) {
    this.history = history;
    this.clock = clock;
    this.connect = connect;
  }

  /** Asks these nodes, and forgets all others. */
  void poll(List<Address> peers) {
    for (Source source : sources.values()) {
      if (!peers.contains(source.address)) {
        source.closed("it has left");
      }
    }
    sources.keySet().retainAll(peers);
    peers.forEach(peer -> sources.computeIfAbsent(peer, Source::new).poll());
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
    lines.removeIf(line -> line.length() > MAX_LINE_BYTES);
    in.reply().array(2 + lines.size());
    in.reply().bulk(prefix + last);
    in.reply().bulk(console);
    lines.forEach(line -> in.reply().bulk(line));
  }

  private final class Source implements RespLink.Events {
    private final Address address;
    private RespLink link;
    private String cursor = "-";
    private String console = "";
    private boolean refused;
    private long refusedMs;

    Source(Address address) {
      this.address = address;
    }

    void poll() {
      if (link == null) {
        link = connect.apply(address, this);
        link.limitReplies(MAX_LINE_BYTES);
      } else if (!link.isOpen() || link.pendingReplies() > 0) {
        if (link.isStale(POLICY)) {
          closed("no reply");
        }
      } else if (!refused || clock.monotonicMs() - refusedMs >= RETRY_MS) {
        opened();
      }
    }

    @Override
    public void opened() {
      link.send(this::replied, "REPLCONF", "HISTORY", cursor);
    }

    private void replied(Reply reply) {
      List<String> lines =
          reply.elements().stream()
              .map(each -> each instanceof Reply.Bulk bulk ? bulk.text() : "")
              .toList();
      refused = lines.size() < 2;
      if (refused) {
        // A login may succeed a moment later, but a version stays.
        boolean lasts = reply instanceof Reply.Failure error && error.text().startsWith("ERR");
        refusedMs = clock.monotonicMs() - (lasts ? 0 : RETRY_MS);
        return;
      }
      cursor = lines.get(0);
      console = lines.get(1);
      lines.stream().skip(2).map(Observation::parse).filter(Objects::nonNull).forEach(history::add);
      if (lines.size() == 2 + MAX_PER_REPLY) {
        opened();
      }
    }

    @Override
    public void closed(String reason) {
      if (link != null) {
        link.close(reason);
        link = null;
      }
    }
  }
}
