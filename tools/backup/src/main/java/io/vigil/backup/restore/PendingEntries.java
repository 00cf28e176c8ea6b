package io.vigil.backup.restore;

import static io.vigil.backup.restore.LargeValue.bytes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Amends the commands that build a stream. A group may have pending entries that were trimmed or
 * deleted, which XCLAIM ignores, so those are added as placeholders and deleted at the end.
 */
final class PendingEntries {
  private final byte[] key;
  private final LargeValue.Sink sink;
  private final TreeSet<Id> claimed = new TreeSet<>();
  private final List<Id> placeholders = new ArrayList<>();
  private List<byte[]> setId;

  private record Id(long ms, long sequence) implements Comparable<Id> {
    @Override
    public int compareTo(Id other) {
      return ms == other.ms
          ? Long.compareUnsigned(sequence, other.sequence)
          : Long.compareUnsigned(ms, other.ms);
    }

    byte[] bytes() {
      return LargeValue.bytes(Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(sequence));
    }
  }

  PendingEntries(byte[] key, LargeValue.Sink sink) {
    this.key = key;
    this.sink = sink;
  }

  /** The first pass over the commands. */
  void note(List<byte[]> command) {
    if (LargeValue.name(command).equals("XCLAIM")) {
      claimed.add(id(command.get(5)));
    }
  }

  /** The second. */
  void pass(List<byte[]> command) throws IOException {
    String name = LargeValue.name(command);
    if (name.equals("XADD")) {
      if (LargeValue.text(command.get(2)).equals("MAXLEN")) {
        return; // It creates an empty stream, as the placeholders will.
      }
      addPlaceholdersBefore(id(command.get(2)));
    } else if (name.equals("XSETID")) {
      addPlaceholdersBefore(null);
      setId = command;
      return;
    }
    sink.accept(command);
  }

  /** All that are left if {@code next} is null. */
  private void addPlaceholdersBefore(Id next) throws IOException {
    while (!claimed.isEmpty() && (next == null || claimed.first().compareTo(next) <= 0)) {
      Id id = claimed.pollFirst();
      if (!id.equals(next)) {
        placeholders.add(id);
        sink.accept(List.of(bytes("XADD"), key, id.bytes(), bytes(""), bytes("")));
      }
    }
  }

  void finish() throws IOException {
    for (Id id : placeholders) {
      sink.accept(List.of(bytes("XDEL"), key, id.bytes()));
    }
    sink.accept(setId);
  }

  private static Id id(byte[] text) {
    String[] parts = LargeValue.text(text).split("-", 2);
    return new Id(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
  }
}
