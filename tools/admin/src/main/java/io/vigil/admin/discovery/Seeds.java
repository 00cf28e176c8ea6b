package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Notices a list of addresses that mixes deployments, of which the tool would choose any. */
final class Seeds {
  private Seeds() {}

  static void requireOneDeployment(List<Address> seeds, List<Sample> samples) throws IOException {
    if (seeds.size() == 1 || samples.stream().anyMatch(each -> each.watch() != null)) {
      return;
    }
    Set<Address> named = new HashSet<>(seeds);
    samples.stream()
        .filter(each -> seeds.contains(each.address()))
        .forEach(each -> named.add(each.source()));
    List<Sample> nodes = samples.stream().filter(each -> named.contains(each.address())).toList();
    for (Sample one : nodes) {
      for (Sample other : nodes) {
        if (areStrangers(one, other)) {
          throw new IOException(
              one.address() + " and " + other.address() + " belong to different deployments");
        }
      }
    }
  }

  /** A lone node beside a larger deployment is none: it may have lost its data and not rejoined. */
  private static boolean areStrangers(Sample one, Sample other) {
    if (one.clusterNodes().isEmpty() != other.clusterNodes().isEmpty()) {
      return true;
    }
    if (!one.clusterNodes().isEmpty()) {
      return nodeIds(one).size() > 1
          && nodeIds(other).size() > 1
          && Collections.disjoint(nodeIds(one), nodeIds(other));
    }
    return one.isPrimary()
        && other.isPrimary()
        && one.replicas().isEmpty() == other.replicas().isEmpty()
        && Collections.disjoint(lineage(one), lineage(other));
  }

  private static Set<String> nodeIds(Sample node) {
    return node.clusterNodes()
        .lines()
        .map(line -> line.split(" ", 2)[0])
        .collect(Collectors.toSet());
  }

  private static Set<String> lineage(Sample node) {
    Set<String> ids = new HashSet<>(List.of(node.runId(), node.history(), node.previousHistory()));
    if (node.info().has("vigil_group_id")) {
      ids.add(node.info().text("vigil_group_id"));
    }
    node.shards().stream().limit(1).forEach(first -> ids.add(first.text("id")));
    ids.removeIf(id -> id.matches("0*"));
    return ids;
  }
}
