package io.vigil.core.router;

import io.vigil.core.base.Address;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.relay.NodeReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks the addresses in {@code vigil-shards} for their group's id, so that their spelling does not
 * matter. A group needs this only until it has a map.
 */
public final class ListedNodes {
  private final Dialer dialer;
  private final List<Address> addresses;
  private final Runnable onReport;
  private final Map<Address, NodeWatch> watches = new LinkedHashMap<>();

  /** The last one of each address, even if it has since gone down. */
  private final Map<Address, NodeReport> reports = new LinkedHashMap<>();

  /** The groups of which a listed node has said that it is not in the first group. */
  private final Set<String> unplaced = new TreeSet<>();

  public ListedNodes(Directory directory, List<Address> addresses, Runnable onReport) {
    this.dialer = directory.dialer;
    this.addresses = addresses;
    this.onReport = onReport;
  }

  /** Dials what is not connected, and checks what is. */
  public void tick() {
    for (Address address : addresses) {
      NodeWatch watch = watches.get(address);
      if (watch == null || watch.isClosed()) {
        watch = new NodeWatch(dialer.env().clock(), address, this::heard);
        watches.put(address, watch);
        watch.dial(dialer, address, LinkPolicy.RELAY);
      } else {
        watch.tick(dialer.env().clock().monotonicMs());
      }
    }
  }

  public void close() {
    watches.values().forEach(watch -> watch.close("it is no longer needed"));
    watches.clear();
  }

  private void heard(NodeWatch watch) {
    NodeReport report = watch.report();
    if (report != null && !report.group().isEmpty()) {
      reports.put(watch.address, report);
      if (watch.isOfLaterShard) {
        unplaced.add(report.group());
      }
      onReport.run();
    }
  }

  public boolean belongsTo(Address address, String groupId) {
    return reports.containsKey(address) && reports.get(address).group().equals(groupId);
  }

  /**
   * The addresses that lead to the caller's group. A copy of the first group's disks has its id
   * too, but other members. If those are private, the caller goes by its own report, which says
   * "not first" until then, unlike the reports of such an original.
   */
  public List<Address> ofOwnGroup(String groupId, List<Address> members) {
    return addresses.stream()
        .filter(each -> belongsTo(each, groupId))
        .filter(
            each -> {
              List<Address> named = reports.get(each).nodes();
              return named.isEmpty()
                  ? unplaced.contains(groupId)
                  : named.stream().anyMatch(members::contains);
            })
        .toList();
  }
}
