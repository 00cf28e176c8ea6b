package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.View;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Network;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds members that still run at the old addresses, after this node has restarted at the level
 * memory with a list that names none of them. They have the only copies of the data. It sends them
 * nothing, because this node may be a clone: see {@link Provenance}.
 */
final class FormerAddresses {
  private static final long PERIOD_MS = 1_000;
  private static final long TIMEOUT_MS = 2_000;

  private final Group group;
  private final Map<Address, Probe> probes = new LinkedHashMap<>();
  private List<Address> running = List.of();

  FormerAddresses(Group group) {
    this.group = group;
  }

  void step() {
    running =
        hasMovedWithoutData()
            ? group.view().members().stream()
                .map(View.Voter::id)
                .filter(id -> !id.equals(group.controls().id()))
                .filter(id -> !group.roster.any(peer -> peer.id().equals(id)))
                .map(group.view()::addressOf)
                .filter(at -> at != null && probes.computeIfAbsent(at, Probe::new).mayRun())
                .toList()
            : List.of();
  }

  /** The clone of a running node has no record of a shutdown, and lists other hosts. */
  private boolean hasMovedWithoutData() {
    if (!group.provenance.isDisplaced()
        || !group.consensus().isAmnesic()
        || !wasInMemory()
        || group.primary() != null) {
      return false;
    }
    Address own = group.view().addressOf(group.controls().id());
    return group.lastShutdown.isKnown()
        || (own != null
            && group.settings.vigilGroup.get().stream()
                .anyMatch(at -> at.host().equals(own.host())));
  }

  /** The same edit may have changed the level. */
  private boolean wasInMemory() {
    return group.settings.isMemoryOnly() || !group.hasData.getAsBoolean();
  }

  /** Why neither a rollout nor an election without the data may go on; null if they may. */
  Objection objection() {
    if (running.isEmpty()) {
      return null;
    }
    Address member = running.get(0);
    return () ->
        "the data are in the memory of members that still run at their old addresses, such as "
            + member
            + ". To copy the data, add the old addresses to vigil-group and restart this node. To"
            + " give them up, stop those members";
  }

  private final class Probe implements ConnectionEvents {
    private final Address address;
    private Connection connection;
    private boolean opened;
    private boolean failed;
    private long dueMs = Long.MIN_VALUE;

    Probe(Address address) {
      this.address = address;
    }

    boolean mayRun() {
      if (group.nowMs() >= dueMs) {
        dueMs = Long.MAX_VALUE;
        opened = false;
        var target =
            new Network.ConnectTarget(
                address.host(),
                address.port(),
                group.settings.bindSourceAddr.orNull(),
                TIMEOUT_MS,
                false);
        connection = group.env.network().connect(target, this);
      }
      return !failed;
    }

    @Override
    public void opened() {
      opened = true;
      connection.close("the address accepts connections");
    }

    @Override
    public void received(byte[] buffer, int offset, int length) {}

    @Override
    public void closed(String reason) {
      failed = !opened;
      dueMs = group.nowMs() + PERIOD_MS;
    }
  }
}
