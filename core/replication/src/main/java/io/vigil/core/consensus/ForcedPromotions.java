package io.vigil.core.consensus;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Generations;

/**
 * Lets only an operator overrule CONSISTENCY ACCEPT-LOSS or SWITCH FORCE. Each forced promotion
 * starts a new generation, which is the high bits of the epoch, and no election leaves its view's
 * generation.
 *
 * <p>A node that hears of a later generation promises that generation's epoch 0. The promise is
 * saved and passed on like any other, and ends the node's part in all earlier epochs.
 */
record ForcedPromotions(Consensus node) {
  private static final String OVERRULED =
      "CONSISTENCY ACCEPT-LOSS has promoted another node, with which this one has yet to"
          + " synchronize. If no node leads, look for \"another group\" in the other nodes' logs";

  /** The start of 2025. Counted from there, epochs fit a double until 2042. */
  private static final long ORIGIN_SECONDS = 1_735_689_600;

  /** Keeps a clock that is far off from using up the epochs. */
  private static final long MAX_SECONDS = 1L << 32;

  private static final int WIDE_SKIP = 1_000_000;

  /** Leaves room for thousands of skips in one generation. */
  private static final int NARROW_SKIP = 2_000;

  /** The clock only orders promotions that know nothing of each other: the later one holds. */
  long forcedEpoch() {
    return epochAt(node.env.clock().wallMs());
  }

  /** Skips the generation that the other site would have begun by now, on either site's clock. */
  long overrulingEpoch(long otherClockMs) {
    return epochAt(Math.max(node.env.clock().wallMs(), otherClockMs))
        + (2L << Generations.LOW_BITS);
  }

  private long epochAt(long wallMs) {
    long seconds = wallMs / 1000 - ORIGIN_SECONDS;
    long next =
        Math.max(
            Generations.of(node.highestKnownEpoch()) + 1,
            Arithmetic.clamp(seconds, Generations.FIRST, MAX_SECONDS));
    if (node.view().sites().exist() && !siteOf(next).equals(node.manager.site())) {
      next++;
    }
    return (next << Generations.LOW_BITS) + 1 + node.random().nextInt(WIDE_SKIP);
  }

  /** An epoch of this generation beyond those that nodes may have used and forgotten. */
  long distantEpoch() {
    long known = node.highestKnownEpoch();
    int skip = Generations.of(known) == 0 ? WIDE_SKIP : NARROW_SKIP;
    return known + skip + node.random().nextInt(skip);
  }

  boolean overruleView() {
    return node.view().isOverruledBy(node.voter.promised());
  }

  /** Takes note of a member's status, from a reply or a request. */
  void heard(Status peer) {
    if (peer.group().isEmpty()
        ? peer.has(Status.FORMED)
        : peer.group().equals(node.view().group()) || peer.replaces(node.status())) {
      heard(peer.promised());
    }
  }

  /** A node of this group has promised that epoch. */
  void heard(long promised) {
    if (node.isMember()
        && Tenure.afterPromise(node.view(), node.voter.promised(), promised) == Tenure.OVERRULED) {
      giveUp(Generations.of(promised), "the operator has promoted another node");
    }
  }

  /** Ends this generation without a successor, so that only the operator can start the next. */
  void overruleOwnView() {
    long next = Math.max(Generations.of(node.view().epoch()) + 1, Generations.FIRST);
    if (node.view().sites().exist() && siteOf(next).equals(node.manager.site())) {
      next++; // A site finishes its own promotions by itself.
    }
    giveUp(next, "another group has a primary");
  }

  private void giveUp(long generation, String reason) {
    node.stepDown(reason);
    // If the save fails, the promise still holds in this run and the save is retried.
    node.ballot.promise(generation << Generations.LOW_BITS, "", saved -> {});
    node.env
        .log()
        .warning(explanation() + ". Meanwhile this node neither serves nor elects a primary.");
    node.refresh();
    node.stepSoon();
  }

  /** What a node says while its view is overruled. */
  String explanation() {
    if (node.rivals.isRivalRunning()) {
      return node.rivals.explanation();
    }
    return node.view().sites().exist()
        ? "The site "
            + promotedSite()
            + " has been promoted by force, and this node has yet to synchronize with its primary."
            + " If that site has none, send SWITCH with FORCE to the site whose writes should stay"
        : OVERRULED;
  }

  /** The site that has overruled this node's view. */
  String promotedSite() {
    return siteOf(Generations.of(node.voter.promised()));
  }

  /** Even for one site and odd for the other, so that they never share a generation. */
  private String siteOf(long generation) {
    String own = node.manager.site();
    String other = node.view().sites().otherThan(own);
    return (own.compareTo(other) < 0) == (generation % 2 == 0) ? own : other;
  }
}
