package io.vigil.core.consensus;

import io.vigil.core.base.Generations;
import java.util.List;
import java.util.function.Predicate;

/** Whether a primary goes on leading a strong group. It also steps down whenever it votes. */
public enum Tenure {
  KEPT,
  LATER_EPOCH,
  SHARED_EPOCH,
  /** See {@link ForcedPromotions}. This also ends a replica's part in its epoch. */
  OVERRULED,
  NO_MAJORITY,
  /** It serves asynchronously from now on. */
  DISSOLVED;

  static Tenure afterPromise(View view, long ownPromise, long peerPromise) {
    if (Generations.separate(Math.max(view.epoch(), ownPromise), peerPromise)) {
      return OVERRULED;
    }
    return peerPromise > view.epoch() ? LATER_EPOCH : KEPT;
  }

  /** Forced promotions that share a generation have different voters, which may pick one epoch. */
  static Tenure meeting(View view, long ownPromise, Status peer) {
    boolean leadsToo = peer.has(Status.LEADING) && peer.position().epoch() == view.epoch();
    return leadsToo && Generations.of(view.epoch()) > 0
        ? SHARED_EPOCH
        : afterPromise(view, ownPromise, peer.promised());
  }

  public static Tenure hearing(View view, List<String> heardIds) {
    return view.hasMajority(heardIds::contains) ? KEPT : NO_MAJORITY;
  }

  /** For an elected primary set to async. Without a committed order, all nodes must be async. */
  static Tenure ofAsyncLeader(View view, boolean ordered, long ledMs, List<Status> others) {
    boolean alone =
        view.voters().size() == 1 && others.stream().noneMatch(each -> each.has(Status.STRONG));
    return ordered || (alone && ledMs >= Formation.DISCOVERY_MS) ? DISSOLVED : KEPT;
  }

  /** For one without a vote: each peer must reply, be set to async and have lost its vote too. */
  static Tenure ofFormerVoter(View view, boolean allReply, long waitedMs, List<Status> peers) {
    Predicate<Status> takesPart =
        peer -> peer.has(Status.STRONG) || peer.has(Status.LEADING) || view.contains(peer.id());
    boolean certain = allReply && waitedMs >= Formation.DISCOVERY_MS;
    return certain && peers.stream().noneMatch(takesPart) ? DISSOLVED : KEPT;
  }
}
