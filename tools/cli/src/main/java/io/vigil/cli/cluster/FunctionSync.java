package io.vigil.cli.cluster;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.Replies;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Functions do not move with slots, so a master gets the cluster's libraries beforehand. */
final class FunctionSync {
  private final Links links;
  private final Report report;
  private final Set<Node> done = new HashSet<>();

  FunctionSync(Links links, Report report) {
    this.links = links;
    this.report = report;
  }

  /**
   * Loads what the masters with slots have and the target lacks. Another version of a library is
   * replaced only on a target without slots, where no client can depend on it.
   */
  void prepare(Cluster cluster, Node target) throws IOException {
    if (!done.add(target)) {
      return;
    }
    Map<String, String> wanted = new TreeMap<>();
    for (Node master : cluster.masters()) {
      if (master != target && !master.slots.isEmpty()) {
        libraries(master).forEach(wanted::putIfAbsent);
      }
    }
    if (wanted.isEmpty()) {
      return;
    }
    Map<String, String> present =
        Replies.libraries(links.order(target, "FUNCTION", "LIST", "WITHCODE"));
    wanted.entrySet().removeAll(present.entrySet());
    for (Map.Entry<String, String> library : wanted.entrySet()) {
      String name = library.getKey();
      if (present.containsKey(name) && !target.slots.isEmpty()) {
        report.warning("[WARNING] " + target + " keeps its own version of library " + name + "\n");
      } else {
        report.info(">>> Loading library " + name + " into " + target + "\n");
        links.order(
            target, RedisConnection.rawWords("FUNCTION", "LOAD", "REPLACE", library.getValue()));
      }
    }
  }

  private Map<String, String> libraries(Node node) throws IOException {
    Reply list = links.ask(node, "FUNCTION", "LIST", "WITHCODE");
    if (list instanceof Reply.Failure) {
      report.warning("[WARNING] Cannot copy the functions of " + node + ": " + list.utf8() + "\n");
    }
    return Replies.libraries(list);
  }
}
