package io.vigil.core.router;

import io.vigil.core.base.Address;
import io.vigil.core.base.Generations;
import io.vigil.core.env.Env;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.relay.NodeReport;
import io.vigil.core.relay.Outcome;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watches every node of a group, and takes the one that leads the latest epoch for the primary. It
 * needs no failure detector: a frozen primary's successor announces itself. A wrong choice only
 * costs time, because a node that is not the primary refuses the relay. The exception is a primary
 * that an operator has overruled without its knowledge, which is therefore never chosen again.
 */
final class PrimaryFinder {
  private final Env env;
  private final Dialer dialer;
  private final BiConsumer<Address, NodeReport> onReport;
  private final Runnable onChange;
  private final FirstContact firstContact;
  private final Map<Address, NodeWatch> watches = new LinkedHashMap<>();

  private final Generations generations = new Generations();

  /** Why each node that is not heard has last failed. */
  private final Map<Address, String> failures = new LinkedHashMap<>();

  /** Those of them that have closed or refused the last link, and are not merely silent. */
  private final Set<Address> gone = new LinkedHashSet<>();

  /** The nodes that the group has named. */
  private final Set<Address> learned = new LinkedHashSet<>();

  /** True if the listed nodes may include other shards' beside the first group's. */
  boolean seeksFirstGroup;

  private List<Address> listed;
  private Address primary;
  private long primaryEpoch;
  private boolean stopped;

  /** That of the last primary; null until there has been one. */
  private String group;

  PrimaryFinder(
      Dialer dialer,
      List<Address> listed,
      FirstContact firstContact,
      Runnable onChange,
      BiConsumer<Address, NodeReport> onReport) {
    this.onReport = onReport;
    this.env = dialer.env();
    this.dialer = dialer;
    this.listed = listed;
    this.firstContact = firstContact;
    this.onChange = onChange;
  }

  /** Null while no node is known to lead. */
  Address primary() {
    return primary;
  }

  /** As {@link #primary}, but null during the {@link FirstContact}. */
  Address usablePrimary() {
    return firstContact.isAwaited() ? null : primary;
  }

  boolean hasTriedAll() {
    return Stream.concat(listed.stream(), learned.stream())
        .allMatch(each -> hears(each) || failures.containsKey(each));
  }

  /** Null until there has been a primary. */
  String group() {
    return group;
  }

  boolean hears(Address node) {
    return watches.containsKey(node) && watches.get(node).report() != null;
  }

  void list(List<Address> nodes) {
    listed = nodes;
  }

  void dialAll() {
    listed.forEach(this::dial);
  }

  void stop() {
    stopped = true;
    List.copyOf(watches.values()).forEach(watch -> watch.close("it is no longer needed"));
  }

  boolean isPrimaryBusy() {
    NodeWatch watch = watches.get(primary);
    return watch != null && watch.isBusy(env.clock().monotonicMs());
  }

  boolean isNetworkSilent() {
    List<Address> nodes = List.copyOf(learned.isEmpty() ? listed : learned);
    long missing = nodes.stream().filter(this::isMissing).count();
    long refusing = nodes.stream().filter(gone::contains).count();
    return Outcome.isSilence(nodes.size(), missing - refusing, refusing);
  }

  boolean isUnheard() {
    return watches.keySet().stream().allMatch(this::isMissing);
  }

  private boolean isMissing(Address node) {
    return !hears(node) || watches.get(node).isOverdue(env.clock().monotonicMs());
  }

  void observe(String groupId, long epoch) {
    if (generations.observe(groupId, epoch)) {
      choose();
    }
  }

  List<Address> overruledPrimaries() {
    return watches.values().stream()
        .filter(each -> counts(each) && each.report().leads() && isOverruled(each.report()))
        .map(each -> each.address)
        .toList();
  }

  /** Why there is no primary. */
  String problem(String asker) {
    Map<Address, String> reasons = new LinkedHashMap<>(failures);
    overruledPrimaries().forEach(each -> reasons.put(each, "a forced promotion has overruled it"));
    for (NodeWatch watch : watches.values()) {
      NodeReport report = watch.report();
      if (report != null && report.leads() && !watch.isOfLaterShard && !isOurs(report)) {
        reasons.put(watch.address, "it leads another group than the one used so far");
      }
    }
    return reasons.entrySet().stream()
        .map(each -> "; " + each.getKey() + ": " + each.getValue())
        .collect(
            Collectors.joining("", "no node that this " + asker + " reaches is the primary", ""));
  }

  /** Dials what is not connected, and checks what is. */
  void tick() {
    Set<Address> wanted = new LinkedHashSet<>(listed);
    wanted.addAll(learned);
    for (NodeWatch watch : List.copyOf(watches.values())) {
      if (!wanted.contains(watch.address) && !watch.address.equals(primary)) {
        watch.close("it has left the group");
        failures.remove(watch.address);
        gone.remove(watch.address);
        watches.remove(watch.address);
      } else if (watch.isClosed()) {
        watches.remove(watch.address);
      } else {
        watch.tick(env.clock().monotonicMs());
      }
    }
    wanted.forEach(this::dial);
  }

  private void dial(Address address) {
    if (!stopped && !watches.containsKey(address)) {
      NodeWatch watch = new NodeWatch(env.clock(), address, this::changed);
      watches.put(address, watch);
      watch.dial(dialer, address, LinkPolicy.RELAY);
    }
  }

  private void changed(NodeWatch watch) {
    NodeReport report = watch.report();
    if (watch.wasTurnedAway()) {
      gone.add(watch.address);
    } else {
      gone.remove(watch.address);
    }
    if (report == null) {
      if (failures.put(watch.address, watch.failure()) == null) {
        env.log().notice("Cannot watch the node " + watch.address + ": " + watch.failure());
      }
    } else if (failures.remove(watch.address) != null) {
      env.log().notice("The node " + watch.address + " replies again.");
    }
    if (report != null) {
      generations.observe(report.group(), report.knownEpoch());
      if (report.promised() != NodeReport.NO_SITE) {
        firstContact.heardNodeWithSite();
      }
    }
    choose();
    if (counts(watch) && (primary == null || primary.equals(watch.address))) {
      if (primary != null) {
        learned.clear();
      }
      learned.addAll(report.nodes());
      learned.forEach(this::dial);
    }
    if (report != null && isOurs(report)) {
      // A node sends its map only once, so a mere promise must not discard it.
      boolean outdated = generations.overrule(report.group(), report.knownEpoch());
      onReport.accept(watch.address, outdated ? report.withoutClaims() : report);
    }
    firstContact.review();
  }

  private void choose() {
    NodeWatch current = watches.get(primary);
    NodeWatch best = leads(current) ? current : null;
    for (NodeWatch watch : watches.values()) {
      if (leads(watch) && (best == null || isBetter(watch, best))) {
        best = watch;
      }
    }
    if (best != null) {
      group = best.report().group();
      primaryEpoch = best.report().epoch();
      follow(best.address);
    } else if (primary != null && isOverruled(group, primaryEpoch)) {
      follow(null);
    } else if (current != null && current.report() != null) {
      follow(null); // It says so itself. A lost watch alone is no reason to drop the relay's link.
    }
  }

  /** A node may be watched under two names. Maps and cluster clients use the group's own. */
  private boolean isBetter(NodeWatch watch, NodeWatch other) {
    List<Address> names = watch.report().nodes();
    return watch.report().epoch() > other.report().epoch()
        || (seeksFirstGroup
            && watch.report().epoch() == other.report().epoch()
            && names.contains(watch.address)
            && !names.contains(other.address));
  }

  private boolean leads(NodeWatch watch) {
    return counts(watch) && watch.report().leads() && !isOverruled(watch.report());
  }

  private boolean isOverruled(NodeReport report) {
    return isOverruled(report.group(), report.knownEpoch());
  }

  /** A promise counts only while its node is heard, because that promotion may never happen. */
  private boolean isOverruled(String groupId, long epoch) {
    return generations.overrule(groupId, epoch)
        || watches.values().stream().anyMatch(each -> each.overrules(groupId, epoch));
  }

  private boolean counts(NodeWatch watch) {
    return watch != null
        && watch.report() != null
        && !(seeksFirstGroup && watch.isOfLaterShard)
        && isOurs(watch.report());
  }

  /**
   * An address may pass to another group's node, which counts only once no node of ours is left.
   */
  private boolean isOurs(NodeReport report) {
    return report.group().equals(group)
        || watches.values().stream()
            .noneMatch(each -> each.report() != null && each.report().group().equals(group));
  }

  private void follow(Address address) {
    if (address == null ? primary != null : !address.equals(primary)) {
      env.log()
          .notice(
              address == null
                  ? primary + " is no longer the primary."
                  : "Forwarding to the primary " + address + ".");
      primary = address;
      onChange.run();
    }
  }
}
