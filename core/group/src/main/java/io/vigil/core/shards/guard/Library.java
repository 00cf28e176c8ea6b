package io.vigil.core.shards.guard;

import io.vigil.core.base.Arguments;
import io.vigil.core.router.LockRenewal;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Client libraries whose use of several slots needs an explanation. Django combines slots only now
 * and then, so it is recognized by its everyday commands.
 */
public enum Library {
  REDISSON(
      "Redisson's probe at startup and its lock renewals are scripts over several slots, but its"
          + " locks work on shards"),
  DJANGO("Django's cache would fail in set_many: give it a database that is not spread");

  private static final String REDISSON_PROBE =
      "redis.call('get', KEYS[1]) redis.call('get', KEYS[2])";

  /** Django's keys are {@code prefix:version:name}, by default with no prefix and version 1. */
  private static final String DJANGO_VERSION = ":1:";

  private static final byte PICKLE_START = (byte) 0x80;

  final String advice;
  private final String label;

  Library(String advice) {
    this.advice = advice;
    this.label = name().toLowerCase(Locale.ROOT);
  }

  /** How {@code cross_slot_commands} lists it. */
  String label() {
    return label;
  }

  /** A sentence for each library in {@code cross_slot_commands}, each after a space. */
  public static String adviceFor(String listed) {
    List<String> names = List.of(listed.split(" ", -1));
    return Stream.of(values())
        .filter(each -> names.contains(each.label))
        .map(each -> " " + each.advice + ".")
        .collect(Collectors.joining());
  }

  /** The one that has evidently sent this command, or null. */
  static Library of(CommandSpec spec, Arguments arguments) {
    if (spec.has(CommandFlag.RUNS_SCRIPT)) {
      return startsWith(arguments, 1, REDISSON_PROBE) || LockRenewal.isKnown(arguments)
          ? REDISSON
          : null;
    }
    return isDjangoSet(arguments) ? DJANGO : null;
  }

  /** True for the commands that {@link #of} takes. */
  static boolean mayShowIn(CommandSpec spec) {
    return spec.name().equals("set") || spec.name().startsWith("eval");
  }

  private static boolean isDjangoSet(Arguments set) {
    if (startsWith(set, 1, DJANGO_VERSION)) {
      return true;
    }
    int length = set.length(2);
    boolean pickled =
        length > 2 && set.byteAt(2, 0) == PICKLE_START && set.byteAt(2, length - 1) == '.';
    // A hash tag in the prefix keeps all its keys in one slot.
    String key = pickled ? set.text(1, Byte.MAX_VALUE) : "";
    return key.contains(DJANGO_VERSION) && key.lastIndexOf('}', key.indexOf(DJANGO_VERSION)) < 0;
  }

  private static boolean startsWith(Arguments arguments, int index, String prefix) {
    int same = 0;
    int most = Math.min(prefix.length(), arguments.length(index));
    while (same < most && arguments.byteAt(index, same) == prefix.charAt(same)) {
      same++;
    }
    return same == prefix.length();
  }
}
