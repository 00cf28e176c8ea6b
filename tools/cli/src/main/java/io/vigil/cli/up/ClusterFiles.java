package io.vigil.cli.up;

import io.vigil.core.cluster.NewCluster;
import io.vigil.core.env.Entropy;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/** The files in which the nodes of a cluster keep who belongs to it. */
final class ClusterFiles {
  private static final String NAME = "nodes.conf";

  private final List<Member> nodes;
  private final NewCluster cluster;

  /** Those of a new cluster: the first {@code primaries} of {@code nodes} are to be primaries. */
  ClusterFiles(List<Member> nodes, int primaries) {
    this.nodes = nodes;
    Entropy random = new SecureRandom()::nextBytes;
    List<NewCluster.Member> members = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      int port = nodes.get(i).port();
      int busPort = NewCluster.usualBusPort(port);
      members.add(
          new NewCluster.Member(random.nextId(), i % primaries, null, Member.HOST, port, busPort));
    }
    this.cluster = new NewCluster(primaries, members);
  }

  static Path file(Member node) {
    return node.directory().resolve(NAME);
  }

  /** The file of one node. */
  String textFor(Member self) {
    return String.join("\n", cluster.fileOf(nodes.indexOf(self))) + "\n";
  }
}
