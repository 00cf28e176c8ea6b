package io.vigil.core.sentinel.members;

import io.vigil.core.sentinel.config.StateFields;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * One Sentinel's state in the single-decree Paxos that picks the successor of a member list.
 * Sentinels exchange this whole state, and only once it is durable: a higher {@code promised} acts
 * as a prepare request or a promise, {@code accepted} as an accept request or its acknowledgement.
 *
 * @param list the newest version known to be committed
 * @param proposal the successor accepted in ballot {@code accepted}; null if none
 */
record MemberAgreement(MemberList list, Ballot promised, Ballot accepted, MemberList proposal) {
  /** A proposal number, unique to its proposer. */
  record Ballot(long round, String proposer) implements Comparable<Ballot> {
    static final Ballot NONE = new Ballot(0, "");

    @Override
    public int compareTo(Ballot other) {
      return round != other.round
          ? Long.compare(round, other.round)
          : proposer.compareTo(other.proposer);
    }

    private void write(StateFields out, String name) {
      if (round != 0) {
        out.put(name, round);
        out.put(name + "-proposer", proposer);
      }
    }

    private static Ballot read(StateFields in, String name) {
      return in.has(name) ? new Ballot(in.counter(name), in.text(name + "-proposer")) : NONE;
    }
  }

  static MemberAgreement on(MemberList list) {
    return new MemberAgreement(list, Ballot.NONE, Ballot.NONE, null);
  }

  MemberAgreement prepare(String myId) {
    return new MemberAgreement(list, new Ballot(promised.round + 1, myId), accepted, proposal);
  }

  /** The acceptor's step for another Sentinel's state. */
  MemberAgreement receive(MemberAgreement other) {
    if (other.list.supersedes(list)) {
      return on(other.list).receive(other);
    }
    if (!other.list.equals(list)) {
      return this;
    }
    Ballot highest = other.promised.compareTo(promised) > 0 ? other.promised : promised;
    return other.proposal != null && other.accepted.compareTo(promised) >= 0
        ? new MemberAgreement(list, highest, other.accepted, other.proposal)
        : new MemberAgreement(list, highest, accepted, proposal);
  }

  /**
   * The proposer's and learner's step.
   *
   * @param reports the last durable state of each voter, this Sentinel's included
   * @param wanted the change to propose if no earlier one must be completed; may be null
   */
  MemberAgreement advance(
      String myId, Collection<MemberAgreement> reports, int majority, MemberList wanted) {
    List<MemberAgreement> current = reports.stream().filter(r -> r.list.equals(list)).toList();
    if (proposal != null
        && current.stream().filter(r -> r.accepted.equals(accepted)).count() >= majority) {
      return on(proposal);
    }
    List<MemberAgreement> promises =
        current.stream().filter(r -> r.promised.equals(promised)).toList();
    if (!promised.proposer.equals(myId)
        || accepted.equals(promised)
        || promises.size() < majority) {
      return this;
    }
    MemberList value =
        promises.stream()
            .max(Comparator.comparing(MemberAgreement::accepted))
            .map(MemberAgreement::proposal)
            .orElse(wanted);
    return value == null ? this : new MemberAgreement(list, promised, promised, value);
  }

  void write(StateFields out) {
    list.write(out, "");
    promised.write(out, "promised");
    if (proposal != null) {
      accepted.write(out, "accepted");
      proposal.write(out, "next-");
    }
  }

  /** Returns null if the fields hold no list. */
  static MemberAgreement read(StateFields in) {
    if (!in.has("origin")) {
      return null;
    }
    Ballot accepted = Ballot.read(in, "accepted");
    return new MemberAgreement(
        MemberList.read(in, ""),
        Ballot.read(in, "promised"),
        accepted,
        accepted.round == 0 ? null : MemberList.read(in, "next-"));
  }
}
