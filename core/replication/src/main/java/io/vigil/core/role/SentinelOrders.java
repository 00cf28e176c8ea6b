package io.vigil.core.role;

import static io.vigil.core.consensus.ReplconfArguments.number;
import static io.vigil.core.consensus.ReplconfArguments.option;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.propagation.Position;
import io.vigil.core.session.ClientPause;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandTable;
import java.util.stream.Stream;

/**
 * What Sentinels send to a data node besides its lease.
 *
 * <pre>
 *   REPLCONF GROUP id|? [REPLICAS n]        the group, and how many replicas to expect after a restart
 *   REPLCONF GROUP id DOWN-AFTER ms         the group, and how long a stall may get the primary replaced
 *   REPLCONF FENCE epoch LEADER id          stop following; -FENCED epoch if another leader came first
 *   REPLCONF CATCHUP epoch HOST h PORT p    fetch what another fenced replica has
 *   REPLCONF PROMOTE epoch                  become the primary, if that fence still stands
 *   REPLCONF UNFENCE epoch                  follow the primary again, unless a later fence stands
 *   REPLCONF HANDOVER ms HOST h PORT p      as FAILOVER TO, for a Sentinel without the right to that
 *   REPLICAOF ...                           as from any client, but the node keeps protecting its data
 * </pre>
 */
record SentinelOrders(Replication node) {
  /** By then Sentinels and replicas that know an older group id have had time to name it. */
  private static final long NEW_GROUP_AFTER_MS = 2_000;

  private void requireReady(Invocation in) {
    in.refuseInCluster("ERR REPLCONF " + in.text(1) + " not allowed in cluster mode.");
    if (!in.mayBlock()) {
      throw new CommandError("ERR Command not allowed inside a transaction");
    }
    if (node.restart.isLoading()) {
      throw new CommandError("LOADING Redis is loading the dataset in memory");
    }
  }

  private void requireFailoverBySentinel(Invocation in) {
    requireReady(in);
    if (node.safeguards().electsPrimary() || node.isSelfDirected()) {
      throw new CommandError("ERR Under strong consistency the data nodes elect their primary");
    }
    requireReplicaOf(in);
  }

  private static void requireReplicaOf(Invocation in) {
    if (!couldSendReplicaOf(in)) {
      throw new CommandError(
          "NOPERM REPLICAOF is renamed or disabled, and this connection has not used its new name");
    }
  }

  /** Operators also guard REPLICAOF with {@code rename-command}, which a fence must not bypass. */
  private static boolean couldSendReplicaOf(Invocation in) {
    CommandTable table = in.services().table();
    return in.session().hasSentReplicaOf()
        || Stream.of("replicaof", "slaveof")
            .filter(name -> table.declared(name).equals(table.named(name)))
            .anyMatch(in.session().identity()::mayRun);
  }

  void group(Invocation in) {
    requireReady(in);
    String group = in.text(2);
    boolean unknown = group.equals("?");
    boolean timed = in.count() > 3 && in.is(3, "DOWN-AFTER");
    long downAfterMs = timed ? number(option(in, 3, "DOWN-AFTER")) : -1;
    long replicas = in.count() == 3 || timed ? -1 : number(option(in, 3, "REPLICAS"));
    if (!unknown && !Position.isId(group)) {
      throw CommandError.SYNTAX;
    }
    if (!unknown && node.lineage.isStrangerTo(group)) {
      node.restart.claimedByOtherGroup();
      throw new CommandError("ERR This node holds the data of another group");
    }
    node.restart.claimedByOwnGroup();
    in.session().markSentinel();
    node.lineage.sentinelIntroduced();
    RestartCheck restart = node.restart;
    if (!unknown) {
      node.lineage.join(group);
    } else if (!node.role.isReplica()
        && (!node.consensus().takesPart() || node.consensus().isServing())
        && restart.uptimeMs() >= NEW_GROUP_AFTER_MS) {
      // In strong mode, a primary that has lost its disk serves only after ACCEPT-LOSS.
      node.lineage.establish();
    }
    if (downAfterMs >= 0) {
      node.stall.downAfter(downAfterMs);
    }
    if (replicas >= 0) {
      restart.expect((int) Math.min(replicas, Integer.MAX_VALUE));
    }
    in.reply().ok();
  }

  void fence(Invocation in) {
    requireFailoverBySentinel(in);
    long epoch = number(in.text(2));
    String leader = option(in, 3, "LEADER");
    if (!Position.isId(leader)) {
      throw CommandError.SYNTAX;
    }
    Fence fence = node.fence;
    if (!fence.canGrant(epoch, leader)) {
      throw superseded();
    }
    if (node.role.isReplica()) {
      // A paused replica has received writes that it has not applied yet.
      node.sessions.pause().resume(ClientPause.Purpose.CLIENT_COMMAND);
    }
    Deferred later = in.defer();
    fence.grant(epoch, leader, () -> later.complete(reply -> reply.ok()));
  }

  /** As FAILOVER, which whoever may move the role at once should not lack. */
  void handOver(Invocation in) {
    requireReady(in);
    requireReplicaOf(in);
    if (node.isSelfDirected()) {
      throw new CommandError("ERR The nodes of a group take no orders from Sentinels");
    }
    long timeoutMs = number(in.text(2));
    String host = option(in, 3, "HOST");
    long port = number(option(in, 5, "PORT"));
    if (port > Address.MAX_PORT || timeoutMs == 0) {
      throw CommandError.SYNTAX;
    }
    node.handOver.request(host, (int) port, false, timeoutMs, in.session());
    in.reply().ok();
  }

  void resolve(Invocation in) {
    requireFailoverBySentinel(in);
    long epoch = number(in.text(2));
    Fence fence = node.fence;
    if (in.is(1, "UNFENCE") && epoch >= fence.epoch()) {
      fence.lift();
    } else if (epoch != fence.epoch() || !fence.isActive()) {
      throw superseded();
    } else if (node.sessions.exclusive().isActive()) {
      throw new CommandError("BUSY A script is running");
    } else if (in.is(1, "PROMOTE")) {
      node.safeguards().promote(epoch);
      node.log().notice("MASTER MODE enabled (failover in epoch " + epoch + ")");
    } else {
      String host = option(in, 3, "HOST");
      long port = number(option(in, 5, "PORT"));
      if (port > 65_535) {
        throw CommandError.SYNTAX;
      }
      node.role.follow(Cause.SENTINEL_CATCH_UP, new Address(host, (int) port));
    }
    in.reply().ok();
  }

  private CommandError superseded() {
    return new CommandError("FENCED " + node.fence.epoch());
  }
}
