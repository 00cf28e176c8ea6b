package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A cluster. Each node speaks for itself, and the highest epoch wins a slot. */
final class ClusterLayout implements Layout {
  private List<NodeLine> view = List.of();
  private final Set<Address> members = new LinkedHashSet<>();

  private record Claim(NodeLine line, Address address, Sample sample) {}

  @Override
  public Set<Address> members() {
    return members;
  }

  @Override
  public List<Primary> primaries(List<Sample> samples, long nowMs) throws IOException {
    Map<String, Claim> own = new HashMap<>();
    Sample widest = null;
    for (Sample sample : samples) {
      for (NodeLine line : NodeLine.parse(ownLine(sample.clusterNodes()))) {
        // Another cluster's node may have taken over an address.
        if (view.isEmpty() || view.stream().anyMatch(each -> each.id().equals(line.id()))) {
          own.putIfAbsent(line.id(), new Claim(line, sample.address(), sample));
          widest = widest == null || lines(sample) > lines(widest) ? sample : widest;
        }
      }
    }
    if (widest != null) {
      view = NodeLine.members(widest.clusterNodes(), null);
    }
    members.clear();
    List<Claim> claims = new ArrayList<>();
    for (NodeLine line : view) {
      Claim self = own.get(line.id());
      Address address = self == null ? Address.parse(line.address().toString()) : self.address;
      if (address != null) {
        members.add(address);
      }
      if (self != null && self.line.isPrimary()) {
        claims.add(self);
      } else if (line.isPrimary()) {
        // It keeps its place until a successor shows. An unknown address is never dialled.
        claims.add(
            new Claim(line, address == null ? new Address.Tcp(line.id(), 0) : address, null));
      }
    }
    return winners(claims, samples);
  }

  private static List<Primary> winners(List<Claim> claims, List<Sample> samples) {
    claims.sort(Comparator.comparingLong(each -> -each.line.epoch()));
    List<String> partners =
        claims.stream()
            .flatMap(each -> each.line.open().stream())
            .map(NodeLine.OpenSlot::other)
            .toList();
    List<Primary> primaries = new ArrayList<>();
    BitSet taken = new BitSet();
    for (Claim claim : claims) {
      NodeLine line = claim.line;
      BitSet slots = (BitSet) line.slots().clone();
      slots.andNot(taken);
      taken.or(slots);
      boolean required = !slots.isEmpty() || !line.open().isEmpty() || partners.contains(line.id());
      boolean deposed = slots.isEmpty() && !line.slots().isEmpty();
      Sample sample = claim.sample != null && claim.sample.isPrimary() ? claim.sample : null;
      BitSet open = new BitSet();
      line.open().forEach(each -> open.set(each.slot()));
      if (!deposed && (required || sample != null)) {
        primaries.add(
            new Primary(
                claim.address, sample, samples, line.epoch(), line.slots(), open, required));
      }
    }
    return primaries;
  }

  private static String ownLine(String reply) {
    int at = reply.indexOf(" myself,");
    int end = reply.indexOf('\n', at);
    return at < 0 || end < 0 ? "" : reply.substring(reply.lastIndexOf('\n', at) + 1, end);
  }

  private static long lines(Sample sample) {
    return sample.clusterNodes().lines().count();
  }
}
