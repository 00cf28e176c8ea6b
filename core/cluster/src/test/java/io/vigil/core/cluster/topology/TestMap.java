package io.vigil.core.cluster.topology;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster for tables of cases. The primaries p, q and r have a slot each, and a and b follow p.
 */
public final class TestMap {
  public final ClusterMap map = new ClusterMap();

  public TestMap(String myself) {
    for (String id : List.of("p", "q", "r", "empty", "a", "b")) {
      var node = new ClusterNode((id + "0".repeat(40)).substring(0, 40), NodeFlag.PRIMARY.bit(), 0);
      node.configEpoch(3);
      node.linkState(ClusterNode.LinkState.VERIFIED);
      map.add(node);
    }
    map.myself(node(myself));
    map.assign(0, node("p"));
    map.assign(1, node("q"));
    map.assign(2, node("r"));
    map.follow(node("a"), node("p"));
    map.follow(node("b"), node("p"));
  }

  public ClusterNode node(String id) {
    return map.find((id + "0".repeat(40)).substring(0, 40));
  }

  public Set<ClusterNode> nodes(String ids) {
    return ids == null
        ? Set.of()
        : Stream.of(ids.split(" ")).map(this::node).collect(Collectors.toSet());
  }

  public TestMap with(NodeFlag flag, String ids) {
    nodes(ids).forEach(node -> node.set(flag, true));
    return this;
  }
}
