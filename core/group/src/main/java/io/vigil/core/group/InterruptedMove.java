package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.config.Settings;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.util.Arrays;
import java.util.List;

/**
 * A node that restarts between an outside primary's FAILOVER and the forming of its group is that
 * server's replica again, and each waits for the other. This gives the role back to the outside
 * server, which has every write: the group has acknowledged none.
 */
final class InterruptedMove implements RespLink.Events {
  private static final long CHECK_MS = 1_000;

  private final Group group;
  private RespLink link;
  private Address source;
  private long checkedMs = Long.MIN_VALUE / 2;

  /** Once this run has replicated, a server that follows it does so by the operator's choice. */
  private boolean hasReplicated;

  InterruptedMove(Group group) {
    this.group = group;
  }

  void step() {
    hasReplicated |= group.replication.replica.isConnected();
    if (link != null && link.isStale(LinkPolicy.timeout(2 * CHECK_MS))) {
      close();
    }
    if (link == null && group.nowMs() - checkedMs >= CHECK_MS && isPossible()) {
      checkedMs = group.nowMs();
      source = group.outside.address();
      link = group.controls().connect(source, LinkPolicy.timeout(2 * CHECK_MS), this);
    }
  }

  /** Every node must confirm that no group has formed. */
  private boolean isPossible() {
    return !hasReplicated
        && group.outside.address() != null
        && group.founding.founders().readiness().isReady();
  }

  @Override
  public void opened() {
    link.send(this::described, "INFO", "replication");
  }

  private void described(Reply reply) {
    if (reply instanceof Reply.Bulk info
        && followsThisNode(InfoFields.parse(info.text()))
        && isPossible()) {
      link.send(this::promoted, "REPLICAOF", "NO", "ONE");
    } else {
      close();
    }
  }

  private boolean followsThisNode(InfoFields info) {
    Settings settings = group.replication.settings;
    List<String> hosts =
        Arrays.asList(link.localHost(), settings.replicaAnnounceIp.orNull(), group.self().host());
    return hasHandedOver(info, hosts, settings.announcedPort());
  }

  /** True if the server with that INFO has finished a FAILOVER to one of these hosts. */
  static boolean hasHandedOver(InfoFields info, List<String> hosts, int port) {
    return hosts.stream().anyMatch(host -> info.is("master_host", host))
        && info.number("master_port") == port
        && info.is("master_failover_state", "no-failover");
  }

  private void promoted(Reply reply) {
    String remedy =
        reply instanceof Reply.Failure error
            ? "Run REPLICAOF NO ONE there, which this node may not (" + error.text() + "). Then"
            : "That server is the primary again. Once it has its replicas,";
    group.log.warning(
        "The FAILOVER of %s to this node was interrupted before the group had formed. %s "
            + "repeat the FAILOVER.",
        source, remedy);
    close();
  }

  @Override
  public void closed(String reason) {
    link = null;
  }

  void close() {
    if (link != null) {
      link.close();
      link = null;
    }
  }
}
