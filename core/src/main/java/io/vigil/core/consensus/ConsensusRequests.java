package io.vigil.core.consensus;

import static io.vigil.core.consensus.ReplconfArguments.endpoint;
import static io.vigil.core.consensus.ReplconfArguments.number;
import static io.vigil.core.consensus.ReplconfArguments.option;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.CommandError;
import java.util.function.Consumer;

/**
 * What data nodes and Sentinels send in strong mode. VOTER needs the ACL right to run PSYNC, and
 * the others that to run REPLICAOF.
 *
 * <pre>
 * REPLCONF VOTER status                        replies with this node's status
 * REPLCONF VOTER status ELECT id EPOCH n       first votes, if this node has that id
 * REPLCONF VOTER status FOLLOW id AT address   first follows the sender, which was elected
 * REPLCONF PEERS|NOMINATE ...                  passed to the manager
 * </pre>
 */
public final class ConsensusRequests {
  private static final int MAX_ARGUMENT_BYTES = 32 * 1024;

  private final Consensus node;
  private final Consumer<Invocation> managerRequests;

  public ConsensusRequests(Consensus node) {
    this.node = node;
    this.managerRequests = node.manager.requestHandler(node);
  }

  /** Runs a REPLCONF if it is one of these; false otherwise. */
  public boolean replconf(Invocation in) {
    if (!in.is(1, "VOTER") && !in.is(1, "PEERS") && !in.is(1, "NOMINATE")) {
      return false;
    }
    if (!in.mayBlock()) {
      throw new CommandError("ERR Command not allowed inside a transaction");
    }
    if (!node.isRunning()) {
      overhear(in);
      throw new CommandError("LOADING Redis is loading the dataset in memory");
    }
    if (in.arguments().totalBytes() > MAX_ARGUMENT_BYTES) {
      throw CommandError.SYNTAX;
    }
    if (in.is(1, "VOTER")) {
      voter(in);
    } else {
      managerRequests.accept(in);
    }
    return true;
  }

  private void overhear(Invocation in) {
    boolean isHeartbeat =
        in.is(1, "VOTER") && in.count() == 3 && in.arguments().totalBytes() <= MAX_ARGUMENT_BYTES;
    Status sender = node.selfManager != null && isHeartbeat ? Status.parse(in.text(2)) : null;
    if (sender != null) {
      node.selfManager.askedWhileLoading(sender);
    }
  }

  private void voter(Invocation in) {
    Status sender = Status.parse(in.text(2));
    if (sender == null || (in.count() != 3 && in.count() != 7)) {
      throw CommandError.SYNTAX;
    }
    Status own = node.status();
    if (sender.has(Status.ACTIVE)
        && sender.has(Status.FORMED)
        && sender.isRelatedTo(own)
        && !sender.sharesGroupWith(own)) {
      node.formation.sought();
    }
    // Outside a strong group, a replica's user must have no say in this node's role.
    boolean obeys = node.takesPart() || node.view().isActive();
    if (node.selfManager != null) {
      obeys &= node.selfManager.accepts(sender);
      in.session().markGroupPeer();
      node.selfManager.askedBy(sender);
      node.peers.askedBy(sender);
    }
    if (obeys && in.count() == 7 && in.text(4).equals(own.id()) && sender.isRelatedTo(own)) {
      if (in.is(3, "ELECT")) {
        node.ballot.requested(sender, number(option(in, 5, "EPOCH")));
      } else if (in.is(3, "FOLLOW") && node.manager.needsAnnouncements()) {
        Address address = endpoint(option(in, 5, "AT"));
        // A role change closes this connection, so the reply goes first.
        node.env.timers().schedule(0, () -> node.winnerAnnounced(sender, address));
      } else {
        throw CommandError.SYNTAX;
      }
    }
    in.reply().bulk(node.heartbeat(node.statusFor(sender.id())));
  }
}
