package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.session.Session;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;

/**
 * Counts the Sentinels that have stored this primary's in-sync set, from what each says when it
 * renews the {@link WriteLease}. The first such statement binds the node, also for its later runs.
 * A Sentinel that is silent or has stopped counts for nothing.
 */
public final class SentinelQuorum {
  /**
   * What a Sentinel says.
   *
   * @param needed how many Sentinels share one with every electing majority; 0 if it knows a
   *     Sentinel that keeps no in-sync sets
   * @param version of the set that it has stored; -1 unless it takes this node for the primary
   */
  record Statement(Session session, Address address, long needed, long version) {}

  private final Replication node;

  /** The latest statement of each connected Sentinel, by its id. */
  private final Map<String, Statement> statements = new LinkedHashMap<>();

  /** The Sentinels on which the operator has run SENTINEL REMOVE. */
  private final Set<String> removed = new HashSet<>();

  SentinelQuorum(Replication node) {
    this.node = node;
  }

  void start() {
    if (node.lineage.isClustered()) {
      node.epochFile.quorum = 0;
    } else if (needed() > 0) {
      node.inSync.managed(true);
    }
  }

  /** 0 unless this node is bound. */
  long needed() {
    return node.epochFile.quorum;
  }

  private void needed(long count) {
    if (count != needed()) {
      node.epochFile.quorum = count;
      node.inSync.record();
      node.inSync.managed(count > 0);
    }
  }

  void heard(String id, Statement said) {
    statements.values().removeIf(each -> each.address.equals(said.address));
    statements.put(id, said);
    removed.remove(id);
    LongSummaryStatistics wanted = wanted();
    if (wanted.getMin() == 0) {
      needed(0);
    } else if (wanted.getMax() > needed() || wanted.getCount() >= needed()) {
      // One Sentinel that has forgotten the others must not make itself the quorum.
      needed(wanted.getMax());
    }
    node.inSync.seen(said.version);
    count();
  }

  private LongSummaryStatistics wanted() {
    statements.values().removeIf(each -> each.session.isClosing());
    return statements.values().stream().mapToLong(Statement::needed).summaryStatistics();
  }

  /** A Sentinel no longer monitors this node. */
  void left(String id) {
    statements.remove(id);
    if (needed() > 0 && removed.add(id) && removed.size() >= needed() && wanted().getCount() == 0) {
      needed(0);
    }
  }

  /** On the operator's order, only the connected Sentinels count. True if that frees the node. */
  boolean forgetAbsent() {
    boolean wasBound = needed() > 0;
    needed(wasBound ? Math.max(0, wanted().getMax()) : 0);
    return wasBound && needed() == 0;
  }

  /** The set has changed, or a Sentinel has spoken. */
  public void count() {
    long version = node.inSync.published().version();
    long stored = statements.values().stream().filter(each -> each.version == version).count();
    boolean waived =
        !node.settings.vigilMinSentinelsToWrite.isAutomatic() && node.lease.needed() == 0;
    if (version > 0 && (stored >= needed() || waived)) {
      node.inSync.confirmed();
    }
  }

  /** True while the Sentinels may be replacing this primary. */
  boolean haveEndedLeases() {
    return needed() > 0 && node.lease.lenders() < needed();
  }
}
