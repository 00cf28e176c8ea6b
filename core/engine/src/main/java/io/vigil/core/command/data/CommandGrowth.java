package io.vigil.core.command.data;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyPositions;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Estimates for {@link CommandSpec.Builder#growth}. Sources are the keys after the destination. */
public enum CommandGrowth implements CommandSpec.Growth {
  /** A string is padded up to the offset in argument 2. */
  TO_BYTE,
  TO_BIT,
  TO_BIT_FIELDS,
  /** A copy of the first key. */
  COPY,
  ALL_SOURCES,
  LARGEST_SOURCE,
  SMALLEST_SOURCE,
  FIRST_SOURCE;

  @Override
  public long bytes(Command command, Arguments arguments, Database database, long longestString) {
    return switch (this) {
      case TO_BYTE -> padding(number(arguments, 2), arguments, database, longestString);
      case TO_BIT -> padding(number(arguments, 2) / 8, arguments, database, longestString);
      case TO_BIT_FIELDS -> padding(highestBit(arguments) / 8, arguments, database, longestString);
      case COPY -> size(arguments, 1, database);
      case ALL_SOURCES -> sources(command, arguments, database).sum();
      case LARGEST_SOURCE -> sources(command, arguments, database).max().orElse(0);
      case SMALLEST_SOURCE -> sources(command, arguments, database).min().orElse(0);
      case FIRST_SOURCE -> sources(command, arguments, database).findFirst().orElse(0);
    };
  }

  private static long padding(
      long length, Arguments arguments, Database database, long longestString) {
    return length > longestString ? 0 : Math.max(0, length - size(arguments, 1, database));
  }

  private static long highestBit(Arguments arguments) {
    long highest = 0;
    for (int i = 2; i + 2 < arguments.count(); i++) {
      if (arguments.is(i, "SET") || arguments.is(i, "INCRBY")) {
        boolean inFields = arguments.length(i + 2) > 1 && arguments.byteAt(i + 2, 0) == '#';
        highest =
            Math.max(
                highest,
                inFields
                    ? afterPrefix(arguments, i + 2) * afterPrefix(arguments, i + 1)
                    : number(arguments, i + 2));
      }
    }
    return highest;
  }

  private static long number(Arguments arguments, int index) {
    return Math.max(
        0,
        Numbers.parseLong(
            arguments.array(index), arguments.offset(index), arguments.length(index), 0));
  }

  private static long afterPrefix(Arguments arguments, int index) {
    int length = arguments.length(index);
    return length < 2
        ? 0
        : Numbers.parseLong(arguments.array(index), arguments.offset(index) + 1, length - 1, 0);
  }

  /** The sizes of all keys after the destination. */
  private static LongStream sources(Command command, Arguments arguments, Database database) {
    KeyPositions keys = new KeyPositions();
    command.findKeys(arguments, 0, keys);
    return IntStream.range(0, keys.count())
        .map(keys::position)
        .sorted()
        .skip(1)
        .mapToLong(key -> size(arguments, key, database));
  }

  private static long size(Arguments arguments, int key, Database database) {
    long record = database.peek(arguments, key);
    return record == 0 ? 0 : database.usage().memoryUsageBytes(record);
  }
}
