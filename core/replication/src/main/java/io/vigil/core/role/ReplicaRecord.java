package io.vigil.core.role;

import io.vigil.core.base.Numbers;
import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;
import java.io.IOException;

/**
 * Tells the next run of a primary without a manager how many replicas to wait for, and whether its
 * files were complete at the shutdown. Data files cannot say so, since there may be none.
 */
final class ReplicaRecord {
  private static final String COMPLETE = " complete";

  private final Replication node;

  /** -1 if this node has never had a replica. */
  private int count = -1;

  private boolean wasComplete;

  ReplicaRecord(Replication node) {
    this.node = node;
  }

  void load() {
    String text = file().read();
    if (text != null) {
      wasComplete = text.endsWith(COMPLETE);
      count = (int) Math.max(0, Numbers.longOr(text.replace(COMPLETE, ""), 1));
    }
    if (wasComplete) {
      file().set(Integer.toString(count));
    }
  }

  /**
   * True if the last run saved all its data as it ended, so only an operator can have set them
   * back.
   */
  boolean wasComplete() {
    return wasComplete;
  }

  /** True if as many replicas are attached as the last run had. */
  boolean areAllBack() {
    return count > 0 && attached() >= count;
  }

  boolean hadReplicas() {
    return count > 0;
  }

  /** Notes a new highest number of replicas. */
  void update() {
    int attached = attached();
    if (attached > Math.max(0, count) && !node.lineage.isManaged()) {
      record(attached);
    }
  }

  /** The next start does not wait for the replicas that have stayed away. */
  void forgetAbsent() {
    if (attached() < count) {
      record(attached());
    }
  }

  /** The process is about to exit, and no replica has anything that it lacks. */
  void shutDown() {
    if (count >= 0 && (node.aof.isComplete() || node.persistence.state().changes == 0)) {
      try {
        file().setNow(count + COMPLETE);
      } catch (IOException e) {
        node.log().warning("Cannot update " + file().path() + ": " + e.getMessage());
      }
    }
  }

  /** A tool has no port. */
  private int attached() {
    return (int) node.primary.replicas().stream().filter(each -> each.listeningPort() != 0).count();
  }

  private void record(int replicas) {
    count = replicas;
    file().set(Integer.toString(count));
  }

  private MarkerFile file() {
    return new MarkerFile(node.env, Sidecar.REPLICAS.path(node.settings));
  }
}
