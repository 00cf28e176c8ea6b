package io.vigil.core.sentinel;

/** Explains the choice of a replica by what ranked each of the others below it. */
final class SelectionReason {
  private static final int MAX_LISTED = 8;

  private SelectionReason() {}

  static String of(MonitoredPrimary group, MonitoredReplica chosen) {
    StringBuilder text =
        new StringBuilder(
            "It had priority " + chosen.priority + " and offset " + chosen.report.dataOffset());
    text.append(group.replicas.size() == 1 ? ", and was the only replica." : ".");
    int listed = 0;
    for (MonitoredReplica other : group.replicas.values()) {
      if (other != chosen && listed++ < MAX_LISTED) {
        text.append(' ')
            .append(other.address.joined())
            .append(' ')
            .append(drawback(group, other, chosen))
            .append('.');
      }
    }
    if (group.strong.isActive()) {
      text.append(" In strong mode a majority of the data nodes then has to elect it.");
    }
    return text.toString();
  }

  private static String drawback(
      MonitoredPrimary group, MonitoredReplica other, MonitoredReplica chosen) {
    long nowMs = group.sentinel.nowMs();
    boolean strong = group.strong.isActive();
    long behind = chosen.report.dataOffset() - other.report.dataOffset();
    if (!other.answers(nowMs)) {
      return "was unreachable";
    }
    if (other.priority == 0) {
      return "has priority 0";
    }
    if (strong && !other.report.isVoter) {
      return "was not a voter";
    }
    if (!strong && !new Candidates(group, nowMs).isPromotable(other)) {
      return other.identity.orderRefusal() != null
          ? "refuses REPLICAOF"
          : "had outdated data or no complete sync";
    }
    if (other.priority > chosen.priority) {
      return "had a less preferred priority, " + other.priority;
    }
    if (behind > 0) {
      return "was " + behind + " bytes behind";
    }
    if (!strong) {
      return "was equally current but has a higher run id";
    }
    return behind == 0 && other.priority == chosen.priority
        ? "was equally current"
        : "had an older epoch or lost an election";
  }
}
