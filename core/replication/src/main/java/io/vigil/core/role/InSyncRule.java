package io.vigil.core.role;

import io.vigil.core.propagation.InSyncSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The default commit rule under Sentinel and in a cluster: a primary acknowledges a write only when
 * every node that could be promoted has it. The rule knows no time, and {@code insync.pml} checks
 * it under the same names.
 *
 * <pre>
 *   outside --admit--> member --remove--> leaving --confirmed--> outside
 *                        ^------admit--------'
 * </pre>
 *
 * <p>Writes wait for members and for leaving replicas. A primary that has just begun does not know
 * whom its managers could promote, so it is <em>unconfirmed</em> and acknowledges nothing.
 */
final class InSyncRule {
  /** A replica, as far as the rule is concerned. */
  interface Copy {
    String name();

    boolean has(long offset);
  }

  /** Each member, and the offset at which it joined. */
  private final Map<Copy, Long> members = new LinkedHashMap<>();

  /** The members, and the replicas that are leaving. */
  private final List<Copy> awaited = new ArrayList<>();

  private boolean bound;
  private boolean unconfirmed;
  private long version;
  private long firstVersion;
  private InSyncSet published = InSyncSet.NONE;

  /** Within one configuration epoch, this process numbers its sets from {@code first} on. */
  void numberFrom(long first) {
    firstVersion = first;
  }

  /** The node starts, or changes its role or its managers. Only a bound one waits for anything. */
  void begin(boolean isBound) {
    members.clear();
    awaited.clear();
    bound = isBound;
    unconfirmed = isBound;
    published = InSyncSet.NONE;
  }

  /** Writes wait for the replica from now on. It may take over once it has {@code offset}. */
  void admit(Copy replica, long offset) {
    members.putIfAbsent(replica, offset);
    if (!awaits(replica)) {
      awaited.add(replica);
    }
  }

  void remove(Copy member) {
    members.remove(member);
    publish();
  }

  /** Another node may have been promoted, so the managers must confirm this primary again. */
  void doubt() {
    unconfirmed = true;
    publish();
  }

  void publish() {
    Map<String, Long> names = new LinkedHashMap<>();
    members.forEach((member, offset) -> names.put(member.name(), offset));
    version = Math.max(version + 1, InSyncSet.floor(epoch()) + firstVersion);
    published = new InSyncSet(version, bound ? Collections.unmodifiableMap(names) : null);
  }

  /** A manager accepts only versions above this one. True if the set had to be published anew. */
  boolean seen(long other) {
    version = Math.max(version, other);
    boolean outdated = isPublished() ? other > published.version() : !bound;
    if (outdated) {
      publish();
    }
    return outdated;
  }

  /** A quorum of the managers has stored the published set, or the operator stands in for them. */
  void confirmed() {
    awaited.retainAll(members.keySet());
    unconfirmed = false;
  }

  boolean mayAcknowledge(long offset) {
    for (int i = 0; i < awaited.size(); i++) {
      if (!awaited.get(i).has(offset)) {
        return false;
      }
    }
    return !unconfirmed;
  }

  boolean isBound() {
    return bound;
  }

  boolean isUnconfirmed() {
    return unconfirmed;
  }

  /** True while the published set needs the managers' confirmation. */
  boolean awaitsManagers() {
    return isPublished() && (unconfirmed || awaited.size() > members.size());
  }

  boolean isPublished() {
    return published.version() > 0;
  }

  InSyncSet published() {
    return published;
  }

  /** The latest configuration epoch in which a Sentinel has named this node. */
  long epoch() {
    return InSyncSet.epochOf(version);
  }

  boolean awaits(Copy replica) {
    return awaited.contains(replica);
  }

  boolean isMember(Copy replica) {
    return members.containsKey(replica);
  }

  int memberCount() {
    return members.size();
  }
}
