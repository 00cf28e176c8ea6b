package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.session.Refusal;
import io.vigil.core.session.Refusal.Kind;
import java.util.ArrayDeque;
import java.util.function.ObjLongConsumer;

/**
 * Where a channel's unanswered commands end, which is enough to give each an error. It is made only
 * before they are refused, or before their bytes are dropped.
 */
final class Outline {
  /** The errors for more commands could exceed a proxy's memory. */
  private static final int MAX_DROPPED_COMMANDS = 16_384;

  private static final int ENTRY_BYTES = 32;

  private record Entry(Kind kind, long end) {}

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private long end;

  /** The commands up to here were too many to list. */
  private long gapEnd;

  /** Visits each command from {@code position} on, with the position of its end. */
  static void parse(ByteQueue input, long position, ObjLongConsumer<Arguments> visitor) {
    RequestParser parser =
        RequestParser.of(input.array(), input.indexOf(position), (int) (input.end() - position));
    Arguments command = new Arguments();
    while (parser.next(command) == RequestParser.Outcome.COMMAND) {
      visitor.accept(command, input.end() - parser.pendingBytes());
    }
  }

  /** Adds the commands that follow both {@code done} and those that it has. */
  void extend(ByteQueue input, long done) {
    long from = Math.max(end, done);
    if (from < input.start()) {
      gapEnd = input.end();
    } else {
      parse(input, from, (command, commandEnd) -> add(Kind.of(command), commandEnd));
    }
    end = input.end();
  }

  void add(Kind kind, long commandEnd) {
    entries.add(new Entry(kind, commandEnd));
    end = commandEnd;
  }

  /** Forgets the commands if they are too many to keep. */
  void limit() {
    if (entries.size() > MAX_DROPPED_COMMANDS) {
      entries.clear();
      gapEnd = end;
    }
  }

  /** Forgets the answered commands; true if no others are left. */
  boolean dropTo(long done) {
    while (!entries.isEmpty() && entries.getFirst().end <= done) {
      entries.removeFirst();
    }
    return end <= done;
  }

  /** False if some commands after {@code done} are unknown. Those up to doubtEnd may have run. */
  boolean list(Refusal refusal, long done, long doubtEnd) {
    if (gapEnd <= done) {
      entries.forEach(entry -> refusal.add(entry.kind, entry.end <= doubtEnd));
    }
    return gapEnd <= done;
  }

  long heapBytes() {
    return (long) ENTRY_BYTES * entries.size();
  }
}
