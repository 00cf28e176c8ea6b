package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.resp.Reply;
import java.util.List;

/**
 * One order to a data node to change its role, rewrite its configuration and close its clients.
 *
 * <p>A node that knows it is talking to a Sentinel does all three on REPLICAOF alone. Others get a
 * transaction. That aborts if the node is out of memory or lacks one of the commands; then they are
 * sent one by one, so that at least the role changes.
 */
final class RoleOrder {
  private final DataNode node;

  /** The node's link and name may change before the replies arrive. */
  private final InstanceLink link;

  private final String nodeName;
  private final List<String[]> commands;

  /** {@code target} is null for a promotion. */
  RoleOrder(DataNode node, Address target) {
    this.node = node;
    this.link = node.link;
    this.nodeName = node.describe();
    String host = target == null ? "NO" : target.host();
    String port = target == null ? "ONE" : Integer.toString(target.port());
    this.commands =
        List.of(
            new String[] {node.command("SLAVEOF"), host, port},
            new String[] {node.command("CONFIG"), "REWRITE"},
            new String[] {node.command("CLIENT"), "KILL", "TYPE", "normal"},
            new String[] {node.command("CLIENT"), "KILL", "TYPE", "pubsub"});
  }

  void send() {
    if (node.identity.isIntroduced()) {
      sendSingly(commands.subList(0, 1));
      return;
    }
    link.send(reply -> {}, node.command("MULTI"));
    commands.forEach(command -> link.send(reply -> {}, command));
    link.sendOrder(this::executed, node.command("EXEC"));
  }

  private void executed(Reply reply) {
    if (reply instanceof Reply.Array array && array.elements().size() == commands.size()) {
      for (int i = 0; i < commands.size(); i++) {
        logFailure(commands.get(i), array.elements().get(i));
      }
    } else if (reply instanceof Reply.Failure) {
      sendSingly(commands);
      return;
    }
    refresh();
  }

  private void sendSingly(List<String[]> some) {
    some.forEach(command -> link.sendOrder(reply -> logFailure(command, reply), command));
    refresh();
  }

  private void refresh() {
    if (node.link == link && !node.isReleased()) {
      node.requestInfo();
    }
  }

  private void logFailure(String[] command, Reply reply) {
    if (reply instanceof Reply.Failure failure) {
      String refused = " refused " + String.join(" ", command) + ": ";
      node.sentinel.log().warning(nodeName + refused + failure.text());
    }
  }
}
