package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.base.Generations;
import io.vigil.core.consensus.Status;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The group as a node knows it while it loads its files: it dials nobody yet, but receives the
 * others' heartbeats. This serves only clients, of which Lettuce asks no node but the first.
 */
final class Hearsay {
  private record Heard(Address address, Status status, Heartbeat heartbeat, long atMs) {}

  private final Group group;
  private final Map<Address, Heard> heard = new LinkedHashMap<>();

  /** The latest that this node or a caller has promised; negative until it is needed. */
  private long promised = -1;

  Hearsay(Group group) {
    this.group = group;
  }

  void received(Status status) {
    Address address = Address.parse(status.nodeId());
    Heartbeat heartbeat = Heartbeat.of(status);
    Introduction told = Introduction.of(status);
    boolean stranger = told != null && (told.isCopy() || !told.name().equals(group.name()));
    if (address != null && heartbeat != null && !stranger && listed().contains(address)) {
      promised = Math.max(promised(), status.promised());
      heard.put(address, new Heard(address, status, heartbeat, group.nowMs()));
      heard.values().removeIf(each -> Generations.separate(each.status.promised(), promised));
    }
  }

  long promised() {
    if (promised < 0) {
      promised = group.controls().savedPromise();
    }
    return promised;
  }

  Address primary() {
    return heard.values().stream()
        .filter(each -> isRecent(each) && each.status.has(Status.LEADING))
        .max(Comparator.comparingLong(each -> each.status.position().epoch()))
        .map(Heard::address)
        .or(this::namedByOthers)
        .orElse(null);
  }

  /** A primary that this node's list lacks, or that sends no heartbeats during a slow command. */
  private Optional<Address> namedByOthers() {
    return heard.values().stream()
        .filter(this::isRecent)
        .map(each -> each.heartbeat.primary())
        .filter(Objects::nonNull)
        .filter(
            named ->
                heard.containsKey(named)
                    ? heard.get(named).status.has(Status.LEADING)
                    : !listed().contains(named))
        .findFirst();
  }

  /** This node has yet to find itself in the list, so it appears as one that does not reply. */
  List<Member> members() {
    return listed().stream().map(this::member).toList();
  }

  private Member member(Address address) {
    Heard last = heard.get(address);
    if (last == null) {
      boolean announced = !address.equals(group.witness.address());
      return new Member(address, "", "", false, true, false, false, 0, 0, 0, 0, announced);
    }
    // Without a view, only its site tells that a node may be a standby.
    Heard leader = primary() == null ? null : heard.get(primary());
    boolean isNear = leader == null || leader.heartbeat.site().equals(last.heartbeat.site());
    return new Member(
        address,
        last.status.id(),
        last.heartbeat.runId(),
        false,
        true,
        address.equals(primary()),
        isRecent(last),
        group.nowMs() - last.atMs,
        last.heartbeat.offset(),
        last.heartbeat.priority(),
        last.heartbeat.readPort(),
        last.heartbeat.announced() && isNear);
  }

  private boolean isRecent(Heard each) {
    return group.nowMs() - each.atMs < group.timeoutMs();
  }

  private List<Address> listed() {
    return group.settings.vigilGroup.get();
  }
}
