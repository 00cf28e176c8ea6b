package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.core.base.SlotRanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A cluster. Each node speaks for itself, and the highest epoch wins a slot.
 *
 * <p>A seed may be a load balancer, whose next connection leads to another node. So it stands for a
 * node only if that has never answered at its announced address, as behind a port mapping.
 */
final class ClusterLayout implements Layout {
  private List<NodeLine> view = List.of();
  private final Set<Address> members = new LinkedHashSet<>();

  /** By id, the nodes that have answered at their announced address. */
  private final Set<String> reachedDirectly = new HashSet<>();

  private record Claim(NodeLine line, Address address, Sample sample) {}

  @Override
  public Set<Address> members() {
    return members;
  }

  @Override
  public List<Primary> primaries(List<Sample> samples, long nowMs) throws IOException {
    List<Claim> answers = new ArrayList<>();
    Sample widest = null;
    for (Sample sample : samples) {
      for (NodeLine line : NodeLine.parse(ownLine(sample.clusterNodes()))) {
        // Another cluster's node may have taken over an address.
        if (view.isEmpty() || view.stream().anyMatch(each -> each.id().equals(line.id()))) {
          answers.add(new Claim(line, sample.address(), sample));
          widest = widest == null || lines(sample) > lines(widest) ? sample : widest;
        }
      }
    }
    if (widest != null) {
      view = NodeLine.members(widest.clusterNodes(), null);
    }
    members.clear();
    List<Claim> claims = new ArrayList<>();
    List<Sample> nodes = new ArrayList<>();
    for (NodeLine line : view) {
      Address announced = announced(line, answers);
      Claim self = ownClaim(line.id(), announced, answers);
      Address address = self == null ? announced : self.address;
      if (announced != null) {
        members.add(announced);
      }
      if (self != null) {
        nodes.add(self.sample);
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
    return winners(claims, nodes);
  }

  /** Null if unknown. A node whose IP address has changed may still name the old one for itself. */
  private static Address announced(NodeLine line, List<Claim> answers) throws IOException {
    NodeLine best = line;
    for (Claim other : line.isMyself() ? answers : List.<Claim>of()) {
      if (!other.line.id().equals(line.id())) {
        best =
            NodeLine.parse(other.sample.clusterNodes()).stream()
                .filter(each -> each.id().equals(line.id()) && !each.isOutOfReach())
                .findAny()
                .orElse(line);
        break;
      }
    }
    return Address.parse(best.address().toString());
  }

  /** Null if the node does not answer. */
  private Claim ownClaim(String id, Address announced, List<Claim> answers) {
    List<Claim> own = answers.stream().filter(each -> each.line.id().equals(id)).toList();
    for (Claim each : own) {
      if (each.address.equals(announced)) {
        reachedDirectly.add(id);
        return each;
      }
    }
    return own.isEmpty() || (announced != null && reachedDirectly.contains(id))
        ? null
        : own.getFirst();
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
      BitSet slots = SlotRanges.minus(line.slots(), taken);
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
