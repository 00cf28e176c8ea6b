package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Discovery;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Watch;
import io.vigil.core.observe.InfoFields;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Whether a group's Sentinels agree, and could elect a leader. */
record SentinelChecks(Discovery found, Group group, Report report) {
  private static final List<String> SHARED_SETTINGS =
      List.of("quorum", "down-after-milliseconds", "failover-timeout", "num-other-sentinels");

  void run() {
    group.watches().forEach(this::sentinel);
    agreement("the primary", watch -> found.at(watch.primary()).toString());
    SHARED_SETTINGS.forEach(name -> agreement(name, watch -> watch.primary().text(name)));
    // One Sentinel that can win an election is enough.
    election(
        group.watches().stream()
            .max(
                Comparator.comparing((Watch each) -> canVote(each.sentinel()))
                    .thenComparingLong(this::spareVotes))
            .orElseThrow());
  }

  private void sentinel(Watch watch) {
    Member sentinel = watch.sentinel();
    if (watch.cannotSave()) {
      report.warning(
          Check.SENTINEL_CANNOT_SAVE,
          sentinel,
          "It cannot save its configuration, so it cannot vote.");
    }
    if (sentinel.info.is("sentinel_tilt", "1")) {
      report.warning(
          Check.SENTINEL_TILT, sentinel, "It is in TILT mode and takes no part in a failover.");
    }
    if (sentinel.isStock()) {
      report.note(
          "Redis and Valkey Sentinels do not report whether they can save. SENTINEL FLUSHCONFIG"
              + " tests it by writing the file.");
      if (group.isStrong()) {
        report.add(
            group.watches().stream().allMatch(each -> each.sentinel().isStock()),
            Check.STOCK_SENTINEL,
            sentinel,
            "A strongly consistent group refuses this Sentinel's failovers.");
      }
    }
    if (watch.quorumCheck().startsWith("NOGOODSLAVE")) {
      report.critical(Check.ACL_RIGHTS, sentinel, watch.quorumCheck());
    }
    for (InfoFields peer : watch.peers()) {
      if (!isAlive(peer)) {
        report.warning(
            Check.DEAD_SENTINEL,
            Address.of(peer),
            "It is down or no longer monitors "
                + group
                + ", but still counts toward the majority.");
      }
    }
    for (InfoFields node : watch.dataNodes()) {
      if (Watch.isDown(node) && found.at(node).hasReplied()) {
        report.warning(
            Check.SEEN_AS_DOWN,
            sentinel,
            "It marks " + Address.of(node) + " as down, although that node replies.");
      }
    }
  }

  private void agreement(String what, Function<Watch, String> value) {
    if (group.watches().stream().map(value).distinct().count() > 1) {
      String views =
          group.watches().stream()
              .map(each -> each.sentinel() + " has " + value.apply(each))
              .collect(Collectors.joining(", "));
      report.warning(
          Check.SENTINELS_DISAGREE,
          group,
          "The Sentinels disagree on " + what + ": " + views + ".");
    }
  }

  private boolean isAlive(InfoFields peer) {
    Member member = found.at(peer);
    return !Watch.isDown(peer)
        && member.isReachable()
        && (!member.gaps.isEmpty() || watchOf(member).isPresent());
  }

  private Optional<Watch> watchOf(Member sentinel) {
    return group.watches().stream().filter(each -> each.sentinel() == sentinel).findFirst();
  }

  private boolean canVote(Member sentinel) {
    return !sentinel.info.is("sentinel_tilt", "1")
        && watchOf(sentinel)
            .map(each -> !each.cannotSave() && found.at(each.primary()) == group.primary())
            .orElse(true);
  }

  private long votes(Watch watch) {
    return Stream.concat(
            Stream.of(watch.sentinel()),
            watch.peers().stream().filter(this::isAlive).map(found::at))
        .distinct()
        .filter(this::canVote)
        .count();
  }

  private static long majority(Watch watch) {
    return (watch.peers().size() + 1) / 2 + 1;
  }

  private long spareVotes(Watch watch) {
    return votes(watch) - Math.max(majority(watch), watch.primary().number("quorum"));
  }

  /** The nodes' quorum outlasts SENTINEL RESET, which a partitioned Sentinel may get too. */
  private long rememberedQuorum() {
    return group.nodes().stream()
        .mapToLong(each -> each.info.number("vigil_sentinel_quorum"))
        .max()
        .orElse(0);
  }

  private void election(Watch watch) {
    long votes = votes(watch);
    long quorum = watch.primary().number("quorum");
    String count = votes + " of " + (watch.peers().size() + 1) + " Sentinels can vote";
    if (votes < quorum) {
      report.critical(Check.NO_QUORUM, group, count + ", but the quorum is " + quorum + ".");
    }
    if (votes < majority(watch)) {
      report.critical(
          Check.NO_MAJORITY, group, count + ", but a leader needs " + majority(watch) + ".");
    } else if (votes >= quorum
        && group.watches().stream().allMatch(each -> each.quorumCheck().startsWith("NOQUORUM"))) {
      report.critical(Check.NO_MAJORITY, group, watch.quorumCheck());
    } else if (votes < rememberedQuorum()) {
      report.critical(
          Check.NO_MAJORITY,
          group,
          count + ", but a data node still needs " + rememberedQuorum() + " after a failover.");
    } else if (spareVotes(watch) == 0) {
      report.warning(
          Check.NO_SPARE_SENTINEL,
          group,
          count + ". If one fails together with the primary, there is no failover.");
    }
  }
}
