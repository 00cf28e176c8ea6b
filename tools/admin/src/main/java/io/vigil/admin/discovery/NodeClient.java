package io.vigil.admin.discovery;

import io.vigil.admin.client.Replies;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.List;

/** Asks a node what it is and whom it knows. A tool supplies the login and the error handling. */
public interface NodeClient<N, E extends Exception> {
  Reply call(N node, String... words) throws E;

  default NodeView info(N node) throws E {
    return NodeView.of(call(node, "INFO"));
  }

  /** Empty if it refuses. */
  default List<NodeLine> clusterNodes(N node) throws E, IOException {
    Reply reply = call(node, "CLUSTER", "NODES");
    return reply instanceof Reply.Failure ? List.of() : NodeLine.parse(reply.utf8());
  }

  /** The {@code REPLICAS} or {@code SENTINELS} that a Sentinel or a group's node knows. */
  default List<InfoFields> instances(N node, String kind, String name) throws E {
    return call(node, "SENTINEL", kind, name).elements().stream().map(Replies::fields).toList();
  }
}
