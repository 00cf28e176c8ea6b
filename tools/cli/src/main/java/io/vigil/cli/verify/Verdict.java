package io.vigil.cli.verify;

import io.vigil.admin.client.Address;
import io.vigil.cli.verify.Peer.Prints;
import io.vigil.core.base.Quote;
import io.vigil.core.replication.verify.KeyPrint;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What is known so far about how one replica differs from its primary. */
final class Verdict {
  final Address replica;

  /** The buckets that have not been compared, or whose differing keys have not been named. */
  final BitSet open = new BitSet();

  /** Why the comparison could not go on; null if it could. */
  String problem;

  private final List<String> differences = new ArrayList<>();
  private long offset = -1;
  private long keys;
  private boolean differs;

  Verdict(Address replica) {
    this.replica = replica;
    open.set(0, KeyPrint.BUCKETS);
  }

  /** True once all buckets have been compared. */
  boolean isCompared() {
    return offset >= 0;
  }

  boolean differs() {
    return differs;
  }

  /** Takes the result of a round over {@code buckets}; the first round covers all. */
  void compare(long at, BitSet buckets, Prints primary, Prints own) {
    BitSet differing = new BitSet();
    buckets.stream()
        .filter(each -> open.get(each) && primary.sums().get(each) != own.sums().get(each))
        .forEach(differing::set);
    if (!isCompared()) {
      offset = at;
      keys = own.keys();
      differs = !differing.isEmpty();
    }
    open.andNot(buckets);
    if (primary.listing() == null || own.listing() == null) {
      open.or(differing);
    } else {
      name(differing, primary.listing(), own.listing());
    }
  }

  private void name(BitSet buckets, List<KeyPrint> primary, List<KeyPrint> own) {
    Map<Long, KeyPrint> unmatched = new HashMap<>();
    own.stream()
        .filter(key -> buckets.get(KeyPrint.bucketOf(key.id())))
        .forEach(key -> unmatched.put(key.id(), key));
    for (KeyPrint key : primary) {
      KeyPrint copy = unmatched.remove(key.id());
      if (buckets.get(KeyPrint.bucketOf(key.id())) && !key.equals(copy)) {
        add(key, copy == null ? "missing on the replica" : difference(key, copy));
      }
    }
    unmatched.values().forEach(key -> add(key, "missing on the primary"));
  }

  private static String difference(KeyPrint key, KeyPrint copy) {
    List<String> parts = new ArrayList<>();
    if (!key.type().equals(copy.type())) {
      parts.add(contrast("type", key.type(), copy.type()));
    } else if (key.value() != copy.value()) {
      parts.add("value differs");
    }
    if (key.expiryMs() != copy.expiryMs()) {
      parts.add(contrast("TTL", expiry(key), expiry(copy)));
    }
    return String.join("; ", parts);
  }

  private static String contrast(String what, String primary, String replica) {
    return what + " differs: " + primary + " on the primary, " + replica + " on the replica";
  }

  private static String expiry(KeyPrint key) {
    return key.expiryMs() < 0 ? "none" : "until " + Instant.ofEpochMilli(key.expiryMs());
  }

  private void add(KeyPrint key, String difference) {
    differences.add(
        (key.database() == KeyPrint.FUNCTIONS ? "library " : "db" + key.database() + " ")
            + Quote.of(key.name().getBytes(StandardCharsets.ISO_8859_1))
            + (key.name().length() == KeyPrint.NAME_BYTES ? "...: " : ": ")
            + difference);
  }

  /** The report's lines, without indentation. */
  List<String> lines() {
    if (!isCompared()) {
      return List.of(replica + ": not compared: " + problem);
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        replica
            + (differs ? ": DIFFERS" : ": identical")
            + " at offset "
            + offset
            + " ("
            + keys
            + " keys)");
    differences.stream().sorted().forEach(line -> lines.add("  " + line));
    if (!open.isEmpty()) {
      lines.add(
          "  at least "
              + open.cardinality()
              + " more keys were not named"
              + (problem == null ? "" : ": " + problem));
    } else if (differs && differences.isEmpty()) {
      lines.add("  the keys that differed were overwritten or removed before they could be named");
    }
    return lines;
  }
}
