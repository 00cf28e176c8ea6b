package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of CLUSTER NODES. {@code pongMs} is the Unix time of its last reply, or 0; {@code
 * openSlots} are being migrated key by key.
 */
record ClusterEntry(
    String id,
    Address address,
    List<String> flags,
    String primaryId,
    long pongMs,
    BitSet slots,
    List<String> openSlots) {
  private static final Pattern LINE =
      Pattern.compile(
          "(?m)^(\\w+) ([^ @]*):(\\d{1,5})\\S* (\\S+) (\\S+) \\S+ (\\d{1,18})(?: \\S+){2}(.*)$");
  private static final Pattern RANGE = Pattern.compile(" (\\d{1,5})(?:-(\\d{1,5}))?");
  private static final Pattern OPEN = Pattern.compile("\\[(\\d+)-");

  /** {@code source} stands in for the address of a node that has not learned its own. */
  static List<ClusterEntry> parse(String reply, Address source) {
    List<ClusterEntry> entries = new ArrayList<>();
    for (Matcher line = LINE.matcher(reply); line.find(); ) {
      List<String> flags = List.of(line.group(4).split(",", -1));
      Address address =
          flags.contains("myself") && line.group(2).isEmpty()
              ? source
              : Member.address(line.group(2), Long.parseLong(line.group(3)));
      List<String> open = OPEN.matcher(line.group(7)).results().map(each -> each.group(1)).toList();
      if (!flags.contains("handshake")) {
        entries.add(
            new ClusterEntry(
                line.group(1),
                address,
                flags,
                line.group(5),
                Long.parseLong(line.group(6)),
                slots(line.group(7)),
                open));
      }
    }
    return entries;
  }

  private static BitSet slots(String ranges) {
    BitSet slots = new BitSet();
    for (Matcher range = RANGE.matcher(ranges); range.find(); ) {
      int first = Integer.parseInt(range.group(1));
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
      slots.set(first, Math.max(first, last) + 1);
    }
    return slots;
  }

  boolean isMyself() {
    return flags.contains("myself");
  }

  boolean isDown() {
    return flags.contains("fail") || flags.contains("fail?");
  }
}
