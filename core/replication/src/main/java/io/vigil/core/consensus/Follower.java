package io.vigil.core.consensus;

/** The state of a node that neither leads nor tries to, including one outside strong mode. */
final class Follower implements State {
  private final Consensus node;
  private String problem = "";

  Follower(Consensus node) {
    this.node = node;
  }

  /** Records why this node is no longer a candidate or leader. */
  void problem(String reason) {
    problem = reason;
  }

  @Override
  public void step() {
    // Replication drives a follower, through Handshakes.
  }

  @Override
  public ConsensusState reported() {
    return node.takesPart() && node.log.source() != null
        ? ConsensusState.FOLLOWING
        : ConsensusState.OFF;
  }

  @Override
  public String problem() {
    return problem;
  }

  @Override
  public boolean actsAsPrimary() {
    return false;
  }
}
