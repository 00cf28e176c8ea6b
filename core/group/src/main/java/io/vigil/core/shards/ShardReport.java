package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.router.ShardMap;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a shard's primary tells the first group's in reply to every order.
 *
 * @param version of its view, which has the ledger
 * @param settled see {@link OwnShard#isSettled}
 * @param fit all its voters are online and have {@code vigil-shards}, and a standby site has its
 *     ledger
 * @param digest the sum or digest of its {@link CopiedState}
 * @param map its copy, or empty
 * @param move the slots that it is exporting or importing, or empty
 * @param failure why its last export has failed, or empty
 * @param stored unless it is settled, the slots of which it has keys
 * @param failedSlot the one to blame for {@code failure}, or -1
 * @param sizes null unless they were asked for and are known
 */
record ShardReport(
    String id,
    List<Address> nodes,
    long version,
    SlotLedger ledger,
    boolean settled,
    boolean fit,
    String digest,
    String map,
    String move,
    String failure,
    ShardHost.Load load,
    SortedMap<String, String> voterKeys,
    BitSet stored,
    int failedSlot,
    SizeReport sizes,
    long epoch,
    SiteReport sites) {

  /** True until a move has ended in both ledgers. */
  boolean isBusy() {
    return !move.isEmpty() || (settled && !ledger.transfers().isEmpty());
  }

  /** An outgoing transfer does not count: it may wait for a target that is not settled. */
  boolean mayChangeSlots() {
    return !move.isEmpty() || (settled && !ledger.moving(true).isEmpty());
  }

  int slots() {
    return ledger.owned().cardinality();
  }

  byte[] encode() {
    ByteQueue out = new ByteQueue().text(id).text(Joining.text(nodes)).number(version);
    out.text(ledger.encode()).number(settled ? 1 : 0).number(fit ? 1 : 0);
    out.text(digest).text(map).text(move).text(failure);
    out.number(load.limitBytes()).number(load.usedBytes()).number(load.wholeBytes());
    out.number(load.keys()).number(load.commands()).number(load.evicts() ? 1 : 0);
    out.number(voterKeys.size());
    voterKeys.forEach((voterId, key) -> out.text(voterId).text(key));
    out.text(SlotRanges.text(stored)).number(failedSlot + 1L).number(sizes == null ? 0 : 1);
    if (sizes != null) {
      sizes.encode(out);
    }
    sites.encode(out.number(epoch));
    return out.copy();
  }

  /** Fields that a later version appends are ignored. */
  static ShardReport decode(byte[] bytes) throws Malformed {
    Fields in = Fields.of(bytes);
    String id = in.text();
    List<Address> nodes = nodes(in.text());
    long version = in.number();
    SlotLedger ledger = ledger(in.text());
    return new ShardReport(
        id,
        nodes,
        version,
        ledger,
        in.flag(),
        in.flag(),
        in.text(),
        in.text(),
        in.text(),
        in.text(),
        new ShardHost.Load(
            in.number(), in.number(), in.number(), in.number(), in.number(), in.flag()),
        voterKeys(in),
        slots(in.text()),
        (int) Math.min(in.number(), KeySlot.COUNT) - 1,
        in.flag() ? SizeReport.decode(in, ledger.owned().cardinality()) : null,
        in.number(),
        SiteReport.decode(in));
  }

  private static List<Address> nodes(String text) throws Malformed {
    List<Address> nodes = ShardMap.addresses(text);
    if (nodes == null) {
      throw new Malformed("an address is invalid");
    }
    return nodes;
  }

  private static BitSet slots(String text) throws Malformed {
    BitSet slots = SlotRanges.parse(text);
    if (slots == null) {
      throw new Malformed("a slot range is invalid");
    }
    return slots;
  }

  private static SlotLedger ledger(String text) throws Malformed {
    try {
      return SlotLedger.parse(text);
    } catch (IllegalArgumentException wrong) {
      throw new Malformed(wrong.getMessage());
    }
  }

  private static SortedMap<String, String> voterKeys(Fields in) throws Malformed {
    SortedMap<String, String> keys = new TreeMap<>();
    for (long left = in.number(); left > 0; left--) {
      keys.put(in.text(), in.text());
    }
    return keys;
  }
}
