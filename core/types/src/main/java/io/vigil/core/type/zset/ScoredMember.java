package io.vigil.core.type.zset;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.type.zset.RangeQuery.Ranks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A copy of an element of a sorted set, in the order of sorted sets. */
record ScoredMember(byte[] member, double score) implements Comparable<ScoredMember> {
  /** Copies of a range of elements, lowest first. */
  static List<ScoredMember> listOf(
      DataInvocation call, ZsetValues zsets, long record, Ranks ranks) {
    List<ScoredMember> copies = new ArrayList<>();
    zsets.range(
        record,
        ranks.from(),
        ranks.to(),
        false,
        (member, score) -> copies.add(new ScoredMember(call.copyOf(member), score)));
    return copies;
  }

  void addTo(ZsetBuilder builder) {
    builder.add(member, 0, member.length);
    builder.real(score);
  }

  @Override
  public int compareTo(ScoredMember other) {
    return score == other.score
        ? Arrays.compareUnsigned(member, other.member)
        : score < other.score ? -1 : 1;
  }
}
