package io.vigil.core.consensus;

import static io.vigil.core.consensus.ReplconfArguments.endpoint;
import static io.vigil.core.consensus.ReplconfArguments.number;
import static io.vigil.core.consensus.ReplconfArguments.option;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.CommandError;
import java.util.function.Consumer;

/**
 * What data nodes and Sentinels send in strong mode. VOTER needs the ACL right to run PSYNC, and
 * the others that to run REPLICAOF. Without the latter, ELECT and FOLLOW may need a {@link
 * Confirmation}.
 *
 * <pre>
 * REPLCONF VOTER status                        replies with this node's status
 * REPLCONF VOTER RENEW                         replies with a {@link Renewal}, if it is settled
 * REPLCONF VOTER status ELECT id EPOCH n       first votes, if this node has that id
 * REPLCONF VOTER status FOLLOW id AT address   first follows the sender, which was elected
 * REPLCONF VOTER status STATE id               replies with the {@link LatestSharedState}
 * REPLCONF VOTER status ECHO id TEXT text      replies with the text, to test the path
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

  /** Handles PEERS and NOMINATE. */
  public void toManager(Invocation in) {
    requireRunning(in);
    managerRequests.accept(in);
  }

  private void requireRunning(Invocation in) {
    if (!in.mayBlock()) {
      throw new CommandError("ERR Command not allowed inside a transaction");
    }
    if (!node.isRunning()) {
      overhear(in);
      String process = node.manager.nominatesItself() ? Peers.PROCESS + in.services().runId() : "";
      throw new CommandError("LOADING Redis is loading the dataset in memory" + process);
    }
    if (in.arguments().totalBytes() > MAX_ARGUMENT_BYTES) {
      throw CommandError.SYNTAX;
    }
  }

  private void overhear(Invocation in) {
    boolean isHeartbeat =
        in.is(1, "VOTER") && in.count() == 3 && in.arguments().totalBytes() <= MAX_ARGUMENT_BYTES;
    Status sender = isHeartbeat ? Status.parse(in.text(2)) : null;
    if (sender != null) {
      node.manager.askedWhileLoading(sender);
    }
  }

  public void voter(Invocation in) {
    requireRunning(in);
    if (in.count() != 3 || !in.is(2, Renewal.REQUEST)) {
      withStatus(in);
    } else if (node.steady.isSettled()) {
      new Renewal(node.log.offset(), node.voter.acknowledged()).writeTo(in.reply());
    } else {
      in.reply().array(0);
    }
  }

  private void withStatus(Invocation in) {
    Status sender = Status.parse(in.text(2));
    boolean wantsState = in.count() == 5 && in.is(3, "STATE");
    if (sender == null || (!wantsState && in.count() != 3 && in.count() != 7)) {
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
    boolean known = in.session().isGroupPeer();
    obeys &= node.manager.askedBy(sender, in.session());
    if (obeys && !node.confirmation.isNeededFor(in.session().identity())) {
      node.forced.heard(sender);
    }
    node.rivals.askedBy(sender, in.session().identity().mayActAsSentinel());
    if (!obeys || in.count() == 3 || !in.text(4).equals(own.id()) || !sender.isRelatedTo(own)) {
      reply(in, sender);
    } else if (wantsState) {
      node.sharedState.writeTo(in.reply());
    } else if (in.is(3, "ECHO")) {
      if (!known && in.session().isGroupPeer()) {
        in.services().sessions().counters().uncountConnection();
      }
      in.reply().bulk(option(in, 5, "TEXT"));
    } else if (in.is(3, "ELECT")) {
      long epoch = number(option(in, 5, "EPOCH"));
      // Only a later epoch waits, so two candidates never wait for each other.
      obey(
          in,
          sender,
          epoch > own.promised(),
          outcome -> node.confirmation.ofPromise(sender.id(), epoch, outcome),
          () -> node.ballot.requested(sender, epoch));
    } else if (in.is(3, "FOLLOW") && node.manager.needsAnnouncements()) {
      Address address = endpoint(option(in, 5, "AT"));
      // A role change closes this connection, so the reply goes first.
      obey(
          in,
          sender,
          SyncVerdict.of(own, sender) == SyncVerdict.ALLOWED,
          outcome -> node.confirmation.ofWinner(sender, address, outcome),
          () -> node.env.timers().schedule(0, () -> node.winnerAnnounced(sender, address)));
    } else {
      throw CommandError.SYNTAX;
    }
  }

  private void obey(
      Invocation in,
      Status sender,
      boolean hasEffect,
      Consumer<Consumer<Boolean>> confirm,
      Runnable action) {
    if (!hasEffect || !node.confirmation.isNeededFor(in.session().identity())) {
      action.run();
      reply(in, sender);
      return;
    }
    Deferred deferred = in.defer();
    confirm.accept(
        confirmed -> {
          if (confirmed) {
            action.run();
          }
          reply(deferred, sender);
        });
  }

  private void reply(Invocation in, Status sender) {
    if (node.ballot.isSavingFor(sender.id()) && !sender.id().equals(node.id())) {
      reply(in.defer(), sender);
    } else {
      in.reply().bulk(statusFor(sender));
    }
  }

  private void reply(Deferred deferred, Status sender) {
    Runnable send = () -> deferred.complete(reply -> reply.bulk(statusFor(sender)));
    if (node.ballot.isSavingFor(sender.id())) {
      node.ballot.afterSave(send);
    } else {
      send.run();
    }
  }

  private String statusFor(Status sender) {
    return node.manager.annotate(node.statusFor(sender.id()), sender).encode();
  }
}
