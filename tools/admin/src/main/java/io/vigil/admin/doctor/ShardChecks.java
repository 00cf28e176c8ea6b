package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Discovery;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.NodeView;
import io.vigil.core.observe.InfoFields;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** What {@code vigil-shards} adds to the checks of each group. */
record ShardChecks(Discovery found, Report report) {
  private static final long LOSS_REPORTED_SECONDS = 3600;

  /** Any of its nodes names a shard, in SHARDS REMOVE too. */
  static String name(List<Address> nodes) {
    return "shard " + nodes.stream().map(Address::toString).sorted().findFirst().orElse("?");
  }

  void run() {
    List<Member> nodes =
        found.dataNodes().stream().filter(each -> !each.shards().isEmpty()).toList();
    if (nodes.isEmpty()) {
      return;
    }
    nodes.forEach(this::check);
    ShardTable table = read(nodes);
    report.shards = table;
    for (InfoFields shard : table.shards()) {
      List<Address> addresses = NodeView.nodesOf(shard);
      boolean unreachable =
          shard.has("state")
              ? shard.is("state", "unreachable")
              : shard.is("primary", "")
                  && addresses.stream().map(found::at).noneMatch(Member::hasReplied);
      if (unreachable) {
        report.critical(
            Check.SHARD_UNREACHABLE,
            name(addresses),
            "The other shards cannot reach a primary there. Commands for its keys fail, and no"
                + " slots move.");
      }
    }
  }

  /** A router would hold the request while the first group has no primary. */
  private ShardTable read(List<Member> nodes) {
    Member asked =
        nodes.stream()
            .filter(each -> each.isPrimary() && each.info.has("vigil_shards_state"))
            .findFirst()
            .orElse(null);
    InfoFields status = InfoFields.parse(asked == null ? "" : asked.askText("SHARDS", "STATUS"));
    return new ShardTable(
        status,
        status.has("state")
            ? status.numbered("shard")
            : nodes.stream()
                .map(Member::shards)
                .max(Comparator.comparingInt(List::size))
                .orElseThrow());
  }

  private void check(Member node) {
    String awaited = node.info.text("vigil_shard_waiting_for");
    if (!awaited.isEmpty()) {
      report.warning(Check.SHARD_WAITING, node, "Its shard waits for " + awaited + ".");
    }
    if (!node.info.is("vigil_shard_is_first", "1") || !node.isPrimary()) {
      return;
    }
    String tooLarge = node.info.text("vigil_shards_too_large");
    if (!tooLarge.isEmpty()) {
      String cause =
          report.isForConsole() ? "one large slot (see too_large in SHARDS STATUS)" : tooLarge;
      report.warning(
          Check.SHARD_UNBALANCED, node, "Memory cannot be balanced because of " + cause + ".");
    }
    String commands = node.info.text("vigil_shards_cross_slot_commands");
    if (!commands.isEmpty() && node.info.is("vigil_shards_spread", "0")) {
      report.warning(
          Check.CROSS_SLOT_COMMANDS,
          node,
          "Clients have sent commands that would get CROSSSLOT with a second shard: "
              + commands.replace(" ", ", ")
              + ".");
    }
    long lossSeconds = node.info.number("vigil_shards_last_loss_timestamp_seconds");
    if (lossSeconds > 0 && node.firstTimeMs / 1000 - lossSeconds < LOSS_REPORTED_SECONDS) {
      report.warning(
          Check.SHARD_LOST,
          node,
          "Keys of a shard were given up at "
              + Instant.ofEpochSecond(lossSeconds)
              + ". The logs say which, and name any file in which they were saved.");
    }
  }
}
