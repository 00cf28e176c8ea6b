package io.vigil.core.execution;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.config.EventRules;
import io.vigil.core.execution.EventStreams.Target;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import java.util.List;
import java.util.stream.Stream;

/**
 * The memory that the entries of events take until their command has ended, so that a command whose
 * entries would not fit is refused before its first change.
 *
 * <p>An entry takes about 600 bytes, and several copies of its key. Expiry is not refused, but goes
 * on in smaller steps.
 */
public final class EntryPrices {
  /** The objects of an entry that waits, with its user and client. */
  private static final int ENTRY_BYTES = 256;

  /** The objects of a command for replicas and files, which are freed as its copies are made. */
  private static final int EFFECT_BYTES = 288;

  /** A stream below this length is trimmed so often that each entry pays for an XTRIM. */
  private static final int SHORT_LENGTH = 1_000;

  /** A key is at least 32 bytes of a request, and has few events. */
  private static final int BYTES_PER_REQUEST_BYTE = 64;

  /** The most events of a key in a command that {@link #eventsOf} does not know. */
  private static final int USUAL_EVENTS = 2;

  private static final List<String> DELETED = List.of("del");
  private static final List<String> SET = List.of("new", "set");
  private static final List<String> SET_WITH_TTL = List.of("new", "set", "expire");
  private static final List<String> EXPIRED = List.of("expired");
  private static final List<String> FIELD_EXPIRED = List.of("hexpired");
  private static final List<String> UNREQUESTED = List.of("expired", "hexpired", "evicted");

  private final Keyspace keyspace;
  private final Propagation propagation;
  private final MemoryBudget budget;
  private List<Target> targets = List.of();

  /** For each target, some of the events that it takes and that a command can ask for. */
  private List<List<String>> requested = List.of();

  EntryPrices(Keyspace keyspace, Propagation propagation, MemoryBudget budget) {
    this.keyspace = keyspace;
    this.propagation = propagation;
    this.budget = budget;
  }

  void follow(List<Target> value) {
    targets = value;
    requested =
        value.stream()
            .map(target -> target.lines().stream().flatMap(EntryPrices::requestedOf).toList())
            .toList();
  }

  private static Stream<String> requestedOf(EventRules.Line line) {
    return EventRules.EVENTS.stream()
        .filter(event -> line.selects(event) && !UNREQUESTED.contains(event))
        .limit(USUAL_EVENTS);
  }

  /** One entry without its value: in the waiting list, in the stream, and in each copy. */
  long ofEntry(Target target, long nameBytes) {
    int copies = propagation.copies();
    long effects = copies == 0 ? 0 : target.maxLength() < SHORT_LENGTH ? 2 : 1;
    long textBytes = MemoryBudget.arrayBytes(nameBytes) + target.name().length();
    return ENTRY_BYTES + effects * EFFECT_BYTES + textBytes * (2 + copies);
  }

  /** A generous estimate, for a request of this size, that looks at no key. */
  public long roughly(long requestBytes) {
    return requestBytes * BYTES_PER_REQUEST_BYTE * targets.size();
  }

  /** True if the entries of such a request fit in the margin that every write leaves. */
  public boolean isNegligible(long requestBytes) {
    return roughly(requestBytes) <= budget.floorBytes() / 4;
  }

  /** The entries that a command may make, also by finding that its keys or fields have expired. */
  public long of(Command command, Arguments words, int database) {
    if (!propagation.isPrimary() || command.spec().has(CommandFlag.RUNS_SCRIPT)) {
      return 0; // A script pays for each call.
    }
    KeyPositions keys = new KeyPositions();
    command.findJudgedKeys(words, 0, keys);
    Database data = keyspace.database(database);
    boolean writes = command.spec().has(CommandFlag.WRITE);
    List<String> events = eventsOf(command.spec().name(), words.count());
    long bytes = 0;
    for (int i = 0; i < keys.count(); i++) {
      int at = keys.position(i);
      long record = data.peekStored(words.array(at), words.offset(at), words.length(at));
      boolean expired = record != 0 && data.isExpired(record);
      boolean changes = writes && (keys.flags(i) & KeyFlag.RO.mask()) == 0;
      boolean expiresFields =
          changes
              && record != 0
              && command.spec().group() == CommandGroup.HASH
              && data.expiry().earliestFieldMs(record) < keyspace.wallMs();
      for (int j = 0; j < targets.size(); j++) {
        Target target = targets.get(j);
        bytes += expired ? ofEvents(target, EXPIRED, words, at) : 0;
        bytes +=
            changes ? ofEvents(target, events == null ? requested.get(j) : events, words, at) : 0;
        bytes += expiresFields ? ofEvents(target, FIELD_EXPIRED, words, at) * words.count() : 0;
      }
    }
    return bytes;
  }

  /** The events of each key, for the commands that usually come in bulk; null for the others. */
  private static List<String> eventsOf(String command, int words) {
    return switch (command) {
      case "del", "unlink", "migrate" -> DELETED;
      case "mset", "msetnx" -> SET;
      case "set" -> words == 3 ? SET : SET_WITH_TTL;
      case "msetex" -> SET_WITH_TTL;
      default -> null;
    };
  }

  /** Twice as much for a line with values, which may take half of the room. */
  private long ofEvents(Target target, List<String> events, Arguments words, int key) {
    long bytes = 0;
    for (String event : events) {
      EventRules.Line line =
          target.lineFor(event, words.array(key), words.offset(key), words.length(key));
      bytes += line == null ? 0 : ofEntry(target, words.length(key)) * (line.values() ? 2 : 1);
    }
    return bytes;
  }
}
