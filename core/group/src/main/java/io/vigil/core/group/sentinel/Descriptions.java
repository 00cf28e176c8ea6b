package io.vigil.core.group.sentinel;

import io.vigil.core.base.Address;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Clock;
import io.vigil.core.group.Group;
import io.vigil.core.group.GroupSites;
import io.vigil.core.group.Member;
import io.vigil.core.session.Session;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The field lists of SENTINEL MASTER, REPLICAS and SENTINELS, with Redis's names and order. Every
 * node appears twice: as a data node and as a Sentinel. A witness is only a Sentinel.
 */
final class Descriptions {
  private final Group group;
  private final Settings settings;
  private final Clock clock;

  /** As in Sentinel, a failed primary keeps its title until it is replaced. */
  private Address lastPrimary;

  private long changedMs;

  Descriptions(Group group, Settings settings, Clock clock) {
    this.group = group;
    this.settings = settings;
    this.clock = clock;
    this.changedMs = clock.monotonicMs();
  }

  /** Returns the address that lookups have named before, or null. */
  Address primaryChanged(Address now) {
    Address before = lastPrimary;
    lastPrimary = now;
    changedMs = clock.monotonicMs();
    return before;
  }

  /** Null until this node has known or named a primary. */
  Address lastPrimary() {
    Address current = group.primaryForClients();
    return current == null ? lastPrimary : current;
  }

  /**
   * The address for a lookup. A node that has known no primary since its start names a data node,
   * which holds its clients' commands and then forwards them. It keeps to that choice, so that
   * {@code +switch-master} corrects it.
   */
  Address namedPrimary() {
    if (lastPrimary == null) {
      lastPrimary = lastPrimary() == null ? anyDataNode() : lastPrimary();
    }
    return lastPrimary();
  }

  private Address anyDataNode() {
    return Stream.concat(
            group.members().stream().filter(Member::isReachable).map(Member::address),
            settings.vigilGroup.get().stream())
        .filter(each -> !isWitness(each))
        .findFirst()
        .orElse(settings.vigilGroup.get().get(0));
  }

  /**
   * Whether the client is the standby site's own. Clients of the active site ask standbys too,
   * which they must know to follow a forced switch. They are given the standbys' read ports as
   * Sentinels, and so can be told apart.
   */
  boolean isOfStandbySite(Session client) {
    GroupSites sites = group.sites();
    return sites.own().equals(sites.standby())
        && settings.vigilGroupReadPort.getInt() != 0
        && !client.isOnReadPort();
  }

  boolean isWitness(Address node) {
    return node.equals(group.witness().address());
  }

  /** Only the standby site's clients get {@code standbys}: others would read across the link. */
  List<Member> replicaMembers(boolean standbys) {
    return group.members().stream()
        .filter(each -> each.isAnnounced() && !each.address().equals(lastPrimary()))
        .filter(each -> standbys || !group.sites().isStandby(each))
        .toList();
  }

  /** The flag {@code s_down} tells a last primary from a live one. */
  Map<String, Object> primary(Session client) {
    if (group.outsidePrimary() != null) {
      return primary(group.outsidePrimary(), client);
    }
    Address named = namedPrimary();
    Member member =
        group.members().stream()
            .filter(each -> each.address().equals(named))
            .findFirst()
            .orElseGet(() -> unlisted(named));
    return primary(member, client);
  }

  /** A primary that has left the group, or the outside one that has handed over to it. */
  private Member unlisted(Address address) {
    boolean leads = address.equals(group.primary());
    return new Member(address, "", "", false, false, leads, leads, 0, 0, 0, 0, true);
  }

  List<Map<String, Object>> replicas(Session client) {
    return replicaMembers(isOfStandbySite(client)).stream().map(this::replica).toList();
  }

  List<Map<String, Object>> sentinels(Session client) {
    return group.members().stream()
        .filter(each -> !each.isSelf())
        .map(each -> sentinel(each, client))
        .toList();
  }

  private Map<String, Object> primary(Member member, Session client) {
    Map<String, Object> fields =
        common(member, group.name(), "master", group.primaryForClients() == null);
    addDataNode(fields, member, "master");
    int others = group.members().size() - 1;
    int replicas =
        others - (int) group.members().stream().filter(each -> isWitness(each.address())).count();
    fields.put("config-epoch", group.epoch());
    fields.put(
        "num-slaves",
        group.sites().active().isEmpty()
            ? replicas
            : replicaMembers(isOfStandbySite(client)).size());
    fields.put("num-other-sentinels", others);
    fields.put("quorum", group.health().verdict().majority());
    fields.put("failover-timeout", settings.vigilGroupTimeoutMs.get());
    fields.put("parallel-syncs", replicas);
    return fields;
  }

  private Map<String, Object> replica(Member member) {
    Map<String, Object> fields =
        common(member, member.readAddress().joined(), "slave", !member.isReachable());
    fields.put("port", member.readAddress().port());
    addDataNode(fields, member, "slave");
    // A node gets its vote once it has caught up; until then, clients should not read from it.
    boolean follows =
        member.isReachable()
            && (member.isVoter() || isCurrentStandby(member))
            && group.primaryForClients() != null;
    fields.put("master-link-down-time", follows ? 0 : member.silentMs());
    fields.put("master-link-status", follows ? "ok" : "err");
    Address primary = lastPrimary();
    fields.put("master-host", primary == null ? "?" : primary.host());
    fields.put("master-port", primary == null ? 0 : primary.port());
    fields.put("slave-priority", member.priority());
    fields.put("slave-repl-offset", member.offset());
    fields.put("replica-announced", 1);
    return fields;
  }

  private boolean isCurrentStandby(Member member) {
    return group.sites().isStandby(member)
        && group.sites().lagMs(member) < settings.vigilGroupTimeoutMs.get();
  }

  private Map<String, Object> sentinel(Member member, Session client) {
    String name = member.runId().isEmpty() ? member.address().joined() : member.runId();
    Map<String, Object> fields = common(member, name, "sentinel", !member.isReachable());
    if (group.sites().isStandby(member) && !isOfStandbySite(client)) {
      fields.put("port", member.readAddress().port());
    }
    fields.put("last-hello-message", member.silentMs());
    fields.put("voted-leader", "?");
    fields.put("voted-leader-epoch", 0);
    return fields;
  }

  private Map<String, Object> common(Member member, String name, String role, boolean down) {
    long timeoutMs = settings.vigilGroupTimeoutMs.get();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", name);
    fields.put("ip", member.address().host());
    fields.put("port", member.address().port());
    fields.put("runid", member.runId());
    fields.put(
        "flags", (down ? "s_down," : "") + role + (member.isReachable() ? "" : ",disconnected"));
    fields.put("link-pending-commands", 0);
    fields.put("link-refcount", 1);
    fields.put("last-ping-sent", member.isReachable() ? 0 : member.silentMs());
    fields.put("last-ok-ping-reply", member.silentMs());
    fields.put("last-ping-reply", member.silentMs());
    if (down) {
      fields.put("s-down-time", Math.max(0, member.silentMs() - timeoutMs));
    }
    fields.put("down-after-milliseconds", timeoutMs);
    return fields;
  }

  private void addDataNode(Map<String, Object> fields, Member member, String role) {
    fields.put("info-refresh", member.silentMs());
    fields.put("role-reported", role);
    fields.put("role-reported-time", clock.monotonicMs() - changedMs);
  }
}
