package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Member;
import io.vigil.core.observe.InfoFields;
import java.time.Instant;
import java.util.List;

/** Persistence, strong mode's voters, and safeguards that a failover would switch off. */
record DurabilityChecks(Group group, Report report) {
  private static final List<String> SAFEGUARDS =
      List.of("vigil-min-replicas-to-answer", "vigil-min-sentinels-to-write");
  private static final long LOSS_REPORTED_SECONDS = 3_600;

  void run() {
    group.nodesAndWitnesses().forEach(this::persistence);
    if (group.isStrong()) {
      voters();
      loss();
    } else {
      group.nodes().forEach(this::safeguards);
    }
  }

  /** Its {@code vigil-group-durability}, which is {@code always} where that does not apply. */
  static String level(Member node) {
    return node.info.has("vigil_group_durability")
        ? node.info.text("vigil_group_durability")
        : "always";
  }

  static boolean hasNoPersistence(Member node) {
    return node.info.is("aof_enabled", "0")
        && node.config.has("save")
        && node.config.is("save", "");
  }

  static boolean cannotPersist(Member node) {
    return node.info.is("rdb_last_bgsave_status", "err")
        || node.info.is("aof_last_write_status", "err");
  }

  private void persistence(Member node) {
    if (hasNoPersistence(node) && !level(node).equals("memory")) {
      report.warning(
          Check.NO_PERSISTENCE,
          node,
          "It has neither an AOF nor save points, so it restarts empty."
              + (node.isStock() ? " As a primary it would then wipe its replicas." : ""));
    }
    if (cannotPersist(node)) {
      report.warning(
          Check.PERSISTENCE_FAILING,
          node,
          "Its last snapshot or AOF write failed. As a primary it may refuse writes.");
    }
  }

  /** For servers and Sentinels. The cause outlasts the repair, so the warning does too. */
  static void lostFiles(Member member, Report report) {
    InfoFields info = member.info;
    if (!info.has("vigil_lost_files")) {
      return;
    }
    long seconds = info.number("vigil_last_lost_file_timestamp_seconds");
    if (info.number("vigil_unrepaired_files") > 0) {
      report.warning(Check.FILES_LOST, member, "It has lost files, and cannot create them again.");
    } else if (seconds > 0
        && info.number("server_time_usec") / 1_000_000 - seconds < LOSS_REPORTED_SECONDS) {
      report.warning(
          Check.FILES_LOST,
          member,
          "At "
              + Instant.ofEpochSecond(seconds)
              + " it found that another program had deleted or changed its files.");
    }
  }

  private void safeguards(Member node) {
    Member primary = group.primary();
    for (String directive : SAFEGUARDS) {
      boolean turnsOff = primary.config.is(directive, "auto") && node.config.is(directive, "0");
      boolean isLower =
          !node.config.is(directive, "auto")
              && node.config.number(directive) < primary.config.number(directive);
      if (node.config.has("save") && (turnsOff || isLower)) {
        report.warning(
            Check.SETTINGS_DIFFER,
            node,
            "Its "
                + directive
                + " is lower than the primary's, so promoting it weakens the guarantee.");
      }
    }
    if (node.info.is("vigil_consistency", "strong")) {
      report.warning(
          Check.SETTINGS_DIFFER,
          node,
          "It has vigil-consistency strong, but its primary does not.");
    }
  }

  private void loss() {
    InfoFields info = group.primary().info;
    String field = "vigil_group_last_loss_timestamp_seconds";
    long lossSeconds = info.has(field) ? info.number(field) : 0;
    if (lossSeconds > 0
        && info.number("server_time_usec") / 1_000_000 - lossSeconds < LOSS_REPORTED_SECONDS) {
      report.warning(
          Check.WRITES_LOST,
          group,
          "At "
              + Instant.ofEpochSecond(lossSeconds)
              + " it went on without a majority's state"
              + (group.primary().site().isEmpty() ? "" : ", as in a forced switch")
              + ", so earlier writes may be lost.");
    }
  }

  private void voters() {
    List<Member> voting =
        group.nodesAndWitnesses().stream()
            .filter(each -> each.info.is("vigil_is_voter", "1"))
            .toList();
    InfoFields primary = group.primary().info;
    long voters =
        primary.has("vigil_voters")
            ? primary.number("vigil_voters")
            : group.nodesAndWitnesses().getFirst().info.number("vigil_voters");
    long left = voting.stream().filter(each -> each != group.primary()).count();
    // A replica that could not be examined may well vote.
    left +=
        group.followers().stream().filter(each -> each.isReachable() && !each.isKnown()).count();
    if (primary.has("vigil_voters_online")) {
      left = Math.min(left, primary.number("vigil_voters_online") - 1);
    }
    if (2 * left <= voters) {
      report.critical(
          Check.NO_VOTER_MAJORITY,
          group,
          "If the primary fails, "
              + left
              + " of "
              + voters
              + " voters remain, which is no majority.",
          group.primary().isKnown() && group.primary().isPrimary()
              ? "No spare voter. A majority still serves, but one more failure can stop it."
              : null);
    }
    for (Member node : voting) {
      if (!node.info.is("vigil_voter_durable", "1") && level(node).equals("always")) {
        report.warning(
            Check.VOTER_NOT_DURABLE,
            node,
            "It loses its state in a crash. If a majority crashes together, the group stops until"
                + " CONSISTENCY ACCEPT-LOSS.");
      }
    }
  }
}
