package io.vigil.core.consensus;

import static io.vigil.core.consensus.ReplconfArguments.number;
import static io.vigil.core.consensus.ReplconfArguments.option;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What data nodes and Sentinels send in strong mode. VOTER needs the ACL right to run PSYNC, and
 * the others that to run REPLICAOF.
 *
 * <pre>
 * REPLCONF VOTER status                        replies with this node's status
 * REPLCONF VOTER status ELECT id EPOCH n       first votes, if this node has that id
 * REPLCONF VOTER status FOLLOW id AT address   first follows the sender, which was elected
 * REPLCONF PEERS list SENTINEL id SELF address PRIMARY 0|1 FORMED 0|1 MAJORITY n
 * REPLCONF NOMINATE token                      runs for election: OK, TRYAGAIN or NOQUORUM
 * </pre>
 */
public final class ConsensusRequests {
  /** A deferred reply holds up the Sentinel's PINGs, so a longer election is polled. */
  private static final long MAX_DEFERRED_MS = 100;

  private static final int MAX_PEERS = 128;
  private static final int MAX_ARGUMENT_BYTES = 32 * 1024;

  private final Consensus node;
  private final List<Deferred> nominators = new ArrayList<>();
  private String token = "";
  private long deferredMs;

  public ConsensusRequests(Consensus node) {
    this.node = node;
    node.afterStep(this::answerNominators);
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
      throw new CommandError("LOADING Redis is loading the dataset in memory");
    }
    if (in.arguments().totalBytes() > MAX_ARGUMENT_BYTES) {
      throw CommandError.SYNTAX;
    }
    if (in.is(1, "VOTER")) {
      voter(in);
    } else if (!(node.manager instanceof SentinelHints hints)) {
      throw new CommandError("ERR REPLCONF " + in.text(1) + " not allowed in cluster mode.");
    } else if (in.is(1, "PEERS")) {
      peers(in, hints);
    } else {
      nominate(in);
    }
    return true;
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
      node.soughtMs = node.nowMs();
    }
    // Outside a strong group, a replica's user must have no say in this node's role.
    boolean obeys = node.takesPart() || node.view().isActive();
    if (obeys && in.count() == 7 && in.text(4).equals(own.id()) && sender.isRelatedTo(own)) {
      if (in.is(3, "ELECT")) {
        node.voteRequested(sender, number(option(in, 5, "EPOCH")));
      } else if (in.is(3, "FOLLOW") && !node.isClustered()) {
        Address address = endpoint(option(in, 5, "AT"));
        // A role change closes this connection, so the reply goes first.
        node.env.timers().schedule(0, () -> node.winnerAnnounced(sender, address));
      } else {
        throw CommandError.SYNTAX;
      }
    }
    in.reply().bulk(node.statusFor(sender.id()).encode());
  }

  private void peers(Invocation in, SentinelHints hints) {
    List<Address> peers =
        Arrays.stream(in.text(2).split(",", -1))
            .filter(each -> !each.isEmpty())
            .limit(MAX_PEERS)
            .map(ConsensusRequests::endpoint)
            .toList();
    hints.add(
        option(in, 3, "SENTINEL"),
        new SentinelHints.Hint(
            endpoint(option(in, 5, "SELF")),
            peers,
            number(option(in, 7, "PRIMARY")) != 0,
            number(option(in, 9, "FORMED")) != 0,
            number(option(in, 11, "MAJORITY")),
            node.nowMs()));
    node.stepSoon();
    in.reply().ok();
  }

  private void nominate(Invocation in) {
    if (!node.takesPart()) {
      throw new CommandError("NOQUORUM this node is not set to vigil-consistency strong");
    }
    if (!token.equals(in.text(2))) {
      token = in.text(2);
      node.nominate();
    }
    if (node.isElecting()) {
      deferredMs = nominators.isEmpty() ? node.nowMs() : deferredMs;
      nominators.add(in.defer());
    } else {
      outcome(in.reply());
    }
  }

  private void answerNominators() {
    if (!nominators.isEmpty()
        && (!node.isElecting() || node.nowMs() - deferredMs >= MAX_DEFERRED_MS)) {
      List<Deferred> waiting = List.copyOf(nominators);
      nominators.clear();
      waiting.forEach(each -> each.complete(this::outcome));
    }
  }

  private void outcome(ReplyWriter reply) {
    boolean cutOff = node.state() == ConsensusState.NO_QUORUM && node.availability.hasExpired();
    if (node.leadership() != null && !cutOff) {
      reply.ok();
    } else {
      reply.error((node.isElecting() ? "TRYAGAIN " : "NOQUORUM ") + node.problem());
    }
  }

  private static Address endpoint(String text) {
    Address address = Address.parse(text);
    if (address == null) {
      throw new CommandError("ERR Invalid address, expected host:port");
    }
    return address;
  }
}
