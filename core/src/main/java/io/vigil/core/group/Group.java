package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.config.Settings;
import io.vigil.core.role.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** This node's part in a self-managed group, and what it knows of the other nodes. */
public final class Group {
  final Settings settings;
  final Replication replication;
  private final PlannedFailover planned = new PlannedFailover(this);
  private final List<BiConsumer<Address, Address>> primaryListeners = new ArrayList<>();
  private final List<Consumer<GroupEvent>> eventListeners = new ArrayList<>();

  public Group(Settings settings, Replication replication) {
    this.settings = settings;
    this.replication = replication;
  }

  /** The name by which Sentinel clients ask for this group. */
  public String name() {
    return settings.vigilGroupName.get();
  }

  /** The elected primary as clients should dial it, or null while this node knows of none. */
  public Address primary() {
    return null;
  }

  /** The epoch of the latest primary that this node knows of; 0 before the group has formed. */
  public long epoch() {
    return replication.consensus().view().epoch();
  }

  /** This node's address in the group, or null until it has found itself. */
  public Address self() {
    return null;
  }

  /** All nodes, this one included. */
  public List<Member> members() {
    return List.of();
  }

  /** What this node waits for; empty while it is, or replicates from, a primary that serves. */
  public String waitingFor() {
    return "";
  }

  /**
   * Asks for a planned failover; any node may.
   *
   * @param successor null for the best one
   * @return null once it is under way, or else the error reply
   */
  public String handOver(Address successor) {
    return planned.request(successor);
  }

  /**
   * The listener gets the last known primary, or null for the first, and the new one. It runs
   * before this node disconnects clients because of that change.
   */
  public void onPrimaryChange(BiConsumer<Address, Address> listener) {
    primaryListeners.add(listener);
  }

  public void onEvent(Consumer<GroupEvent> listener) {
    eventListeners.add(listener);
  }

  void primaryChanged(Address before, Address now) {
    primaryListeners.forEach(listener -> listener.accept(before, now));
  }

  void report(GroupEvent event) {
    eventListeners.forEach(listener -> listener.accept(event));
  }
}
