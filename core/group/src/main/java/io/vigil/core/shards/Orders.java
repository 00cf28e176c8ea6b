package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.Sequences;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.cluster.migration.SlotMigration;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.shared.ShardEntries;
import io.vigil.core.spec.CommandError;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;

/**
 * REPLCONF SHARD, whose one argument is a message from another shard's primary.
 *
 * <pre>
 *   JOIN id database empty|data nodes map state   to the first group
 *   TOTALS                                    to the first group, from any node
 *   SITE, SWITCH sender site -|FORCE          between any nodes; see ShardSwitch
 *   CAN-SWITCH site                           likewise
 *   FORCED id epoch                           between any nodes; see ShardGenerations
 *   ESTABLISH ..., OUTCOME ...                of a move, as in CLUSTER SYNCSLOTS
 *   POLL  first epoch -|sizes|sums            from the first group; each gets a ShardReport
 *   COPY  first epoch changes
 *   MOVE  first epoch target slots
 *   GRANT first epoch version slots           what this shard owns from now on
 *   RETURN first epoch switches site          see SwitchRollback
 * </pre>
 */
final class Orders {
  private static final CommandError NOT_NOW =
      new CommandError("TRYAGAIN This node is not a serving primary");
  static final String SIZES = "sizes";

  /** Asks for the state's sum in all later reports. 0.9.0 sends "-", and does not heed this. */
  static final String SUMS = "sums";

  private static final int ORDER_WORDS = 4;
  private static final int JOIN_WORDS = 7;

  private final Shards node;

  // Of the latest order, so that a deposed primary's come too late.
  private String firstId = "";
  private long firstEpoch;
  private boolean firstTakesSums;

  private String copiedSum;

  /** A GRANT that waits while the keys that it takes are saved; otherwise null. */
  private Grant waiting;

  private boolean saving;

  private record Grant(BitSet slots, BitSet givenUp, long version) {}

  Orders(Shards node) {
    this.node = node;
  }

  void receive(Invocation in) {
    in.redact(2);
    if (!node.group.isOfAnyShard(in.session()) || !in.mayBlock()) {
      throw new CommandError("NOPERM Only the nodes of a shard may send this");
    }
    if (in.is(2, Totals.REQUEST)) {
      in.reply().bulk(node.coordinator == null ? "" : node.totals.text());
      return;
    }
    if (node.generations.receive(in.arguments().text(2, Byte.MAX_VALUE))) {
      in.reply().ok();
      return;
    }
    if (node.siteSwitch.receive(in)) {
      return;
    }
    if (!node.own.isFree() || !node.entries.mayPublish()) {
      throw NOT_NOW;
    }
    String message = in.text(2);
    // These two end in binary data.
    int most =
        message.startsWith("COPY ") ? ORDER_WORDS : message.startsWith("JOIN ") ? JOIN_WORDS : -1;
    String[] words = message.split(" ", most);
    if (words[0].equals("ESTABLISH")) {
      establish(in, List.of(words));
    } else if (words[0].equals("OUTCOME") && words.length == 3) {
      in.reply()
          .bulk(node.own.transfers.outcome(words[1], words[2], node.own.moves.isRunning(words[2])));
    } else if (words[0].equals("JOIN") && words.length == JOIN_WORDS) {
      join(in, words);
    } else if (words.length >= ORDER_WORDS && !node.isFirst()) {
      requireLatest(words[1], number(words[2]));
      firstTakesSums |= words[3].equals(SUMS);
      obey(words);
      if (node.map() != null) { // Else the order may be for an earlier group at these addresses.
        node.joining.polled();
      }
      node.log.holdReplyUntilCommit();
      in.reply().bulk(report(words[3].equals(SIZES), firstTakesSums).encode());
    } else {
      throw CommandError.SYNTAX;
    }
    node.soon(0);
  }

  private void join(Invocation in, String[] words) {
    List<Address> nodes = ShardMap.addresses(words[4]);
    if (nodes == null || !words[1].matches("[0-9a-f]{40}")) {
      throw CommandError.SYNTAX;
    }
    if (!node.isFirst()) {
      throw new CommandError(
          "ERR vigil-shards must list the first group, with the addresses of its vigil-group line");
    }
    if (node.coordinator == null || !node.replication.consensus().isViewFinal()) {
      throw NOT_NOW;
    }
    Admission.Caller caller =
        new Admission.Caller(
            new Shard(words[1], nodes, false),
            number(words[2]),
            words[3].equals("empty"),
            ShardMap.parse(words[5]),
            words[6].equals("-") ? null : valuesAfter(words[6]));
    String answer = node.coordinator.admission.called(caller);
    node.log.holdReplyUntilCommit();
    in.reply().bulk(answer);
  }

  private void requireLatest(String id, long epoch) {
    if ((id.equals(firstId) && epoch < firstEpoch) || node.generations.overrule(id, epoch)) {
      throw new CommandError("ERR The first group has a later primary");
    }
    firstTakesSums &= id.equals(firstId) && epoch == firstEpoch;
    firstId = id;
    firstEpoch = epoch;
  }

  /** Also for the first group's orders to itself. One that no longer fits changes nothing. */
  void obey(String[] words) {
    OrderGuard guard = guard();
    switch (words[0] + "/" + words.length) {
      case "POLL/4" -> {}
      case "COPY/4" -> copy(valuesAfter(words[3]));
      case "MOVE/5" -> {
        KnownShard target = node.directory.find(words[3]);
        BitSet slots = slots(words[4]);
        if (guard.mayGive(words[1], slots, target != null && target.primary() != null)) {
          node.own.give(slots, target);
        }
      }
      case "GRANT/5" -> {
        if (guard.takesGrantFrom(words[1]) && guard.isStillAt(number(words[3]))) {
          grant(slots(words[4]));
        }
      }
      case "RETURN/5" -> {
        if (guard.obeys(words[1])) {
          node.siteSwitch.goBack(number(words[3]), words[4]);
        }
      }
      default -> throw CommandError.SYNTAX;
    }
  }

  private long viewVersion() {
    return node.replication.consensus().view().version();
  }

  private void grant(BitSet granted) {
    BitSet givenUp = Reconciler.givenUp(node.own.stored(), node.own.ledger(), granted);
    if (givenUp.isEmpty()) {
      node.own.settle(granted);
      return;
    }
    waiting = new Grant(granted, givenUp, viewVersion());
    saving = true;
    node.replication.replica.saveGivenUp(
        () -> {
          saving = false;
          node.soon(0);
        });
  }

  /** Call between commands. */
  void step() {
    if (waiting != null && !saving && node.own.isFree()) {
      Grant saved = waiting;
      waiting = null;
      if (guard().isStillAt(saved.version)) {
        node.own.settle(saved.slots);
      }
    }
  }

  private OrderGuard guard() {
    OwnShard own = node.own;
    return new OrderGuard(
        node.map(),
        own.ledger(),
        viewVersion(),
        own.isSettled(),
        !own.moves.isIdle(),
        waiting != null);
  }

  private SnapshotMap<String> valuesAfter(String changes) {
    try {
      return node.state().valuesAfter(changes.getBytes(StandardCharsets.ISO_8859_1));
    } catch (Malformed wrong) {
      throw new CommandError("ERR " + wrong.getMessage());
    }
  }

  private void copy(SnapshotMap<String> values) {
    ShardMap map = values == null ? null : ShardMap.parse(ShardEntries.noteIn(values, Shards.MAP));
    if (map == null
        || map.find(node.own.groupId()) == null
        || (node.map() != null && map.version() < node.map().version())) {
      return;
    }
    if (copiedSum != null && !copiedSum.equals(node.state().sum())) {
      node.logger.warning(
          "Users or settings were changed in this shard's files, and the first group's replace"
              + " them. Make the change there.");
    }
    node.ownState.write(values);
    copiedSum = node.state().sum();
  }

  /** A replica's state follows its primary's copies. */
  void deposed() {
    copiedSum = null;
    waiting = null;
  }

  /** ESTABLISH SOURCE id NAME name SLOTSRANGE first last ... and two words of {@link MoveFacts} */
  private void establish(Invocation in, List<String> words) {
    if (words.size() < 10 || words.size() % 2 != 0 || !words.get(4).matches("[0-9a-f]{40}")) {
      throw CommandError.SYNTAX;
    }
    BitSet slots = new BitSet();
    for (int at = 6; at < words.size() - 2; at += 2) {
      slots.or(slots(words.get(at) + "-" + words.get(at + 1)));
    }
    MoveFacts facts = MoveFacts.parse(Sequences.last(words));
    ShardMap map = node.map();
    String source = words.get(2);
    if (!guard().mayTake(source, node.own.groupId(), slots)) {
      throw new CommandError("ERR This shard cannot take these slots now");
    }
    node.siteSwitch.requireSitesOf(facts);
    in.session().database(node.slots.database());
    node.own.awaitBackup(facts.observed());
    node.own.moves.take(
        words.get(4),
        slots,
        source,
        node.own.transfers.importHandoff(source, null),
        in.session(),
        node.host.importRoom(in.session(), facts.bytes(), map.find(source).leaving()),
        in.defer());
  }

  ShardReport report(boolean withSizes, boolean withSum) {
    Consensus consensus = node.replication.consensus();
    SlotMigration last = node.own.moves.records().stream().findFirst().orElse(null);
    boolean failed = last != null && last.export() && last.state() == SlotMigration.State.FAILED;
    BitSet leaving = waiting == null ? null : waiting.givenUp;
    BitSet moving = last == null || last.isOver() ? leaving : last.slots();
    return new ShardReport(
        node.own.groupId(),
        node.nodes(),
        consensus.view().version(),
        node.own.ledger(),
        node.own.isSettled(),
        consensus.servesWithAllOf(consensus.view().voters().size())
            && consensus.leadership().otherSiteHoldsView()
            && !consensus.view().isSwitching()
            && node.group.sharding().isUnanimous(),
        withSum ? node.state().sum() : node.state().digest(),
        node.map() == null ? "" : node.map().encode(),
        moving == null ? "" : SlotRanges.text(moving),
        failed ? last.message() : "",
        node.host.load(),
        node.entries.voterKeys(),
        node.own.isSettled() ? new BitSet() : node.own.stored(),
        failed ? last.failedSlot() : -1,
        withSizes ? sizes() : null,
        consensus.view().epoch(),
        SiteReport.of(consensus.view(), node.group.sites()));
  }

  /** Null until they are measured, and the memory of the slots that have left is free. */
  private SizeReport sizes() {
    SlotSizes sizes = node.host.slotSizes();
    return sizes.isComplete() && node.own.unserved().isEmpty()
        ? SizeReport.of(sizes, node.own.ledger().owned())
        : null;
  }

  private static long number(String word) {
    return Numbers.parseLong(word).orElseThrow(() -> CommandError.SYNTAX);
  }

  private static BitSet slots(String word) {
    BitSet slots = SlotRanges.parse(word);
    if (slots == null) {
      throw CommandError.SYNTAX;
    }
    return slots;
  }
}
