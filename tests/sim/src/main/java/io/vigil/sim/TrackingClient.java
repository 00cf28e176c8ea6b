package io.vigil.sim;

import io.vigil.core.base.Address;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.Link;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.resp.Reply;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A client-side cache. It reads a key again only once that is invalidated, so a lost push shows.
 */
final class TrackingClient extends Link {
  private static final long CONNECT_TIMEOUT_MS = 500;
  private static final long READ_MS = 30;
  private static final int ROUNDS_PER_PING = 30;

  private final Scenario scenario;
  private final List<String> keys;
  private final Map<String, String> cache = new TreeMap<>();

  /** The key of each unanswered command; empty if it has none. */
  private final ArrayDeque<String> pending = new ArrayDeque<>();

  private int rounds;

  /** The endpoint must keep running. */
  TrackingClient(Scenario scenario, SimMachine endpoint, List<String> keys) {
    super(scenario.clients.clock());
    this.scenario = scenario;
    this.keys = keys;
    dial(
        new Dialer(scenario.clients, null, false),
        new Address(endpoint.address(), endpoint.port()),
        LinkPolicy.timeout(CONNECT_TIMEOUT_MS));
  }

  @Override
  protected void onOpened() {
    pending.addAll(List.of("", ""));
    sendCommand("HELLO", "3");
    sendCommand("CLIENT", "TRACKING", "ON");
    readMissing();
  }

  private void readMissing() {
    if (isOpen()) {
      for (String key : keys) {
        if (!cache.containsKey(key) && !pending.contains(key)) {
          pending.add(key);
          sendCommand("GET", key);
        }
      }
      if (++rounds % ROUNDS_PER_PING == 0) {
        pending.add("");
        sendCommand("PING");
      }
      scenario.after(READ_MS, this::readMissing);
    }
  }

  @Override
  protected void onReceived(byte[] buffer, int offset, int length) {
    readReplies(buffer, offset, length, this::take);
  }

  private void take(Reply reply) {
    scenario.print("cache", pending.peek() + " => " + SimClient.text(reply));
    Violation.check(!(reply instanceof Reply.Failure), "the cache got " + reply);
    if (!(reply instanceof Reply.PushReply push)) {
      cache.put(pending.remove(), reply instanceof Reply.Bulk value ? value.text() : "nil");
    } else if (push.elements().get(1) instanceof Reply.Array invalid) {
      invalid.elements().forEach(key -> cache.remove(key.asText()));
    } else {
      cache.clear();
    }
  }

  @Override
  protected void onClosed(String reason) {
    throw new Violation("the cache was closed: " + reason);
  }

  /** Call once the keys no longer change. */
  void verify(SimClient reader, long timeoutMs) {
    for (String key : keys) {
      String value = reader.call("GET", key);
      scenario.awaitNoProblem(
          timeoutMs,
          () -> value.equals(cache.get(key)) ? null : "the cache has " + cache + ", not " + value);
    }
    close("done");
  }
}
