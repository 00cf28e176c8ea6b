package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Status;
import io.vigil.core.propagation.Position;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * What a node sends about its identity and, in a reply, about that of the node that asked.
 *
 * @param name its {@code vigil-group-name}
 * @param isCopy see {@link Provenance#isCopy}
 * @param acknowledged the furthest position that it has acknowledged in this run
 * @param holder null unless another process has the asker's identity
 * @param reminder null unless the asker has acknowledged more than it now holds
 */
record Introduction(
    String name, boolean isCopy, LogPosition acknowledged, Holder holder, Reminder reminder) {
  private static final int FIELDS = 9;

  /** {@code isProven} once it has replied after the asker appeared, so both run at once. */
  record Holder(Address address, boolean isProven) {}

  record Reminder(String voterId, LogPosition acknowledged) {}

  /** Null outside a group. Fields that a later version appends are ignored. */
  static Introduction of(Status status) {
    String[] fields = status.introduction().split(";", -1);
    if (fields.length < FIELDS
        || fields[0].length() % 2 != 0
        || !fields[0].chars().allMatch(HexFormat::isHexDigit)) {
      return null;
    }
    Address holder = fields[4].isEmpty() ? null : Address.parse(fields[4]);
    return new Introduction(
        new String(HexFormat.of().parseHex(fields[0]), StandardCharsets.ISO_8859_1),
        fields[1].equals("1"),
        position(fields[2], fields[3]),
        holder == null ? null : new Holder(holder, fields[5].equals("1")),
        fields[6].isEmpty() ? null : new Reminder(fields[6], position(fields[7], fields[8])));
  }

  private static LogPosition position(String epoch, String offset) {
    return new LogPosition(
        Math.max(0, Position.number(epoch)), Math.max(0, Position.number(offset)));
  }

  String encode() {
    return String.join(
        ";",
        HexFormat.of().formatHex(name.getBytes(StandardCharsets.ISO_8859_1)),
        isCopy ? "1" : "0",
        encode(acknowledged),
        holder == null ? ";" : holder.address + (holder.isProven ? ";1" : ";0"),
        reminder == null ? ";;" : reminder.voterId + ";" + encode(reminder.acknowledged));
  }

  private static String encode(LogPosition position) {
    return position.epoch() + ";" + position.offset();
  }
}
