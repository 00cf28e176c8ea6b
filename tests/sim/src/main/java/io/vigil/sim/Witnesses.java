package io.vigil.sim;

import static io.vigil.sim.StrongDeployment.consensus;

import io.vigil.core.consensus.Controls;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.consensus.Status;
import java.util.Collection;
import java.util.List;

/** What the worlds need to know about a group's witness. A group without one passes through. */
final class Witnesses {
  private Witnesses() {}

  /** A node that has yet to find itself in the list counts as a data node. */
  static boolean is(SimMachine node) {
    return node.node().replication().settings.vigilGroupWitness.isThisNode();
  }

  static List<SimMachine> dataNodes(List<SimMachine> nodes) {
    return nodes.stream().filter(each -> !is(each)).toList();
  }

  /**
   * False if only these nodes may have the latest writes, so that the group would wait for them.
   */
  static boolean canSpare(List<SimMachine> nodes, Collection<SimMachine> gone) {
    return nodes.stream().noneMatch(each -> is(each) || consensus(each).view().witness() != null)
        || dataNodes(nodes).stream()
            .anyMatch(each -> !gone.contains(each) && isCurrent(each, nodes));
  }

  private static boolean isCurrent(SimMachine copy, List<SimMachine> nodes) {
    Controls controls = new Controls(consensus(copy));
    if (!copy.isAlive() || !controls.isRunning()) {
      return false;
    }
    Status own = controls.status();
    for (SimMachine other : nodes) {
      Controls its = new Controls(consensus(other));
      Leadership leadership = consensus(other).leadership();
      boolean isAhead =
          is(other) && consensus(other).view().isActive()
              ? its.status().position().isAfter(own.position())
              : leadership != null
                  && leadership.epoch() >= own.position().epoch()
                  && !leadership.hasCaughtUp(own.id());
      if (isAhead || (other.isAlive() && !its.isRunning())) {
        return false;
      }
    }
    return own.has(Status.COMPLETE) && !own.isAmnesic();
  }
}
