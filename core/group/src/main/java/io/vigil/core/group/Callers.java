package io.vigil.core.group;

import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * When other nodes have last sent heartbeats to this one. Behind a firewall or a wrong {@code
 * bind}, that differs from what this node's own connections show.
 */
final class Callers {
  private static final long NEVER = Long.MIN_VALUE / 2;

  private long lastMs = NEVER;
  private long primaryMs = NEVER;
  private View seen = View.NONE;

  /** The last request of each voter or standby, by its id, the oldest first. */
  private final Map<String, Status> requests = new LinkedHashMap<>();

  void heard(Status caller, String ownId, View view, long nowMs) {
    if (!caller.id().equals(ownId) && !view.isRemoved(caller.id())) {
      lastMs = nowMs;
      primaryMs = caller.has(Status.LEADING) ? lastMs : primaryMs;
      if (view.hasMember(caller.id())) {
        requests.remove(caller.id());
        requests.put(caller.id(), caller);
      }
      if (!view.equals(seen)) {
        seen = view;
        requests.keySet().removeIf(id -> !view.hasMember(id));
      }
    }
  }

  /** True if the last caller that had the data did not say that it was shutting down. */
  boolean lastHolderMayRun() {
    Status last =
        requests.values().stream()
            .filter(each -> each.has(Status.COMPLETE))
            .reduce(null, (earlier, later) -> later);
    Heartbeat said = last == null ? null : Heartbeat.of(last);
    return last != null && (said == null || !said.shuttingDown());
  }

  boolean any() {
    return lastMs != NEVER;
  }

  long lastMs() {
    return lastMs;
  }

  long primaryMs() {
    return primaryMs;
  }
}
