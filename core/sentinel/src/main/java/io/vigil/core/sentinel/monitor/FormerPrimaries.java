package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.base.Sequences;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.sentinel.config.StateFields;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The addresses at which a group has had a primary. A forgotten replica that returns is found again
 * through its primary, but a former primary connects to nobody. So forgotten ones are probed, and
 * one that replies is monitored again, which demotes it.
 */
public final class FormerPrimaries {
  private static final int MAX_ADDRESSES = 32;
  private static final long PROBE_PERIOD_MS = 2_000;

  private final MonitoredPrimary group;
  private final Set<Address> addresses = new LinkedHashSet<>();
  private final List<RespLink> probes = new ArrayList<>();
  private long lastProbeMs = Long.MIN_VALUE / 2;

  FormerPrimaries(MonitoredPrimary group) {
    this.group = group;
  }

  public void add(Address address) {
    Sequences.addLast(addresses, address);
    if (addresses.size() > MAX_ADDRESSES) {
      Sequences.removeFirst(addresses);
    }
  }

  boolean contains(Address address) {
    return addresses.stream().anyMatch(known -> group.sentinel.names().areSame(known, address));
  }

  public void clear() {
    addresses.clear();
    closeProbes();
  }

  public void tick(long nowMs) {
    recordCurrent();
    if (nowMs - lastProbeMs >= PROBE_PERIOD_MS) {
      lastProbeMs = nowMs;
      closeProbes();
      addresses.stream().filter(this::isForgotten).forEach(address -> new Probe(address).start());
    }
  }

  private void recordCurrent() {
    add(group.address);
    for (MonitoredReplica replica : group.replicas()) {
      if (replica.isPromoted() || replica.reportedPrimary) {
        add(replica.address);
      }
    }
  }

  private boolean isForgotten(Address address) {
    return group.findReplica(address) == null
        && !group.sentinel.names().areSame(group.address, address);
  }

  private void closeProbes() {
    probes.forEach(RespLink::close);
    probes.clear();
  }

  public void write(StateFields out) {
    recordCurrent();
    // Without the current one: an operator who edits the monitor line wants it left alone.
    out.putAll(
        "former-primaries",
        addresses.stream()
            .filter(address -> !address.equals(group.currentAddress()))
            .map(Address::spaced)
            .toList());
  }

  public void read(StateFields in) {
    for (String text : in.all("former-primaries")) {
      int space = text.lastIndexOf(' ');
      int port = Integer.parseInt(text.substring(space + 1));
      if (space < 1 || port < 1 || port > 65_535) {
        throw new IllegalArgumentException("invalid address '" + text + "'");
      }
      add(new Address(text.substring(0, space), port));
    }
  }

  /** Any reply to PING counts; an open connection alone may be a proxy's. */
  private final class Probe implements RespLink.Events {
    private final Address address;
    private RespLink peer;

    Probe(Address address) {
      this.address = address;
    }

    void start() {
      peer = group.sentinel.connect(address, LinkPolicy.SENTINEL_PROBE, this);
      probes.add(peer);
    }

    @Override
    public void opened() {
      peer.send(reply -> replied(), group.command("PING"));
    }

    private void replied() {
      if (isForgotten(address)) {
        group.sentinel.events().notice("+slave", group.addReplica(address), "");
        group.sentinel.saveConfiguration();
      }
    }

    @Override
    public void closed(String reason) {
      probes.remove(peer);
    }
  }
}
