package io.vigil.core.group;

import io.vigil.core.base.Sequences;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.Status;
import java.util.LinkedHashSet;
import java.util.Optional;

/** Refuses the nodes of releases before 0.9.0, and logs that once for each of them. */
final class ReleaseCheck {
  private static final String REASON =
      "a release before 0.9.0 cannot run beside this one. Upgrade to 0.9.0 first";
  private static final int MOST_LOGGED = 16;

  private final Group group;

  /** By voter id and address, which a node learns only after its start. */
  private final LinkedHashSet<String> logged = new LinkedHashSet<>();

  ReleaseCheck(Group group) {
    this.group = group;
  }

  Optional<Objection> objectionTo(Status peer) {
    if (peer.isSupported()) {
      return Optional.empty();
    }
    if (logged.add(peer.id() + peer.nodeId())) {
      String node = peer.nodeId().isEmpty() ? "a node" : "the node " + peer.nodeId();
      group.log.warning("Refused %s: %s.", node.replaceAll("[^ -~]", "?"), REASON);
    }
    if (logged.size() > MOST_LOGGED) {
      Sequences.removeFirst(logged);
    }
    return Optional.of(() -> REASON);
  }
}
