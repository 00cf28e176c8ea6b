package io.vigil.core.consensus;

import java.util.function.BiConsumer;

/** Strong mode's fields in INFO replication. */
public final class ConsensusInfo {
  private ConsensusInfo() {}

  public static void write(Consensus node, BiConsumer<String, Object> out) {
    View view = node.view();
    out.accept("vigil_consistency", node.isStrong() ? "strong" : "async");
    out.accept("vigil_voters", view.voters().size());
    if (!node.isRunning() || (!node.takesPart() && view.group().isEmpty())) {
      return;
    }
    out.accept("vigil_consensus_state", node.state().wireName());
    out.accept("vigil_consensus_problem", node.availability.isInterrupted() ? node.problem() : "");
    out.accept("vigil_unavailable_ms", node.unavailableMs());
    out.accept("vigil_view_version", view.version());
    out.accept("vigil_read_lease_ms", view.leaseMs());
    out.accept("vigil_is_voter", node.isVoter() && !node.isAmnesic() ? 1 : 0);
    out.accept("vigil_voter_durable", node.voter.isDurable() ? 1 : 0);
    Leadership leadership = node.leadership();
    if (leadership != null) {
      out.accept("vigil_voters_online", view.count(leadership::isInSync));
      out.accept("vigil_committed_offset", leadership.committedOffset());
    }
    int number = 0;
    for (View.Voter voter : view.voters()) {
      String online =
          leadership == null ? "" : ",online=" + (leadership.isInSync(voter.id()) ? 1 : 0);
      out.accept(
          "vigil_voter" + number++,
          "id="
              + voter.id()
              + ",name="
              + voter.name()
              + online
              + (voter.isWitness() ? ",witness=1" : ""));
    }
  }
}
