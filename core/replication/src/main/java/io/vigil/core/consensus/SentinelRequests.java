package io.vigil.core.consensus;

import static io.vigil.core.consensus.ReplconfArguments.endpoint;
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
import java.util.function.Consumer;

/**
 * Handles what Sentinels send to a data node in strong mode.
 *
 * <pre>
 * REPLCONF PEERS list SENTINEL id SELF address PRIMARY 0|1 FORMED 0|1 MAJORITY n
 * REPLCONF NOMINATE token    runs for election: OK, TRYAGAIN or NOQUORUM
 * </pre>
 */
final class SentinelRequests implements Consumer<Invocation> {
  /** A deferred reply holds up the Sentinel's PINGs, so a longer election is polled. */
  private static final long MAX_DEFERRED_MS = 100;

  private static final int MAX_PEERS = 128;

  private final Consensus node;
  private final SentinelHints hints;
  private final List<Deferred> nominators = new ArrayList<>();
  private String token = "";
  private long deferredMs;

  SentinelRequests(Consensus node, SentinelHints hints) {
    this.node = node;
    this.hints = hints;
    node.afterStep(this::answerNominators);
  }

  @Override
  public void accept(Invocation in) {
    if (in.is(1, "PEERS")) {
      peers(in);
    } else {
      nominate(in);
    }
  }

  private void peers(Invocation in) {
    List<Address> peers =
        Arrays.stream(in.text(2).split(",", -1))
            .filter(each -> !each.isEmpty())
            .limit(MAX_PEERS)
            .map(ReplconfArguments::endpoint)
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
}
