package io.vigil.core.acl;

import io.vigil.core.acl.RuleException.Problem;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.Numbers;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.Denial;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** The databases that a selector allows: {@code alldbs}, {@code resetdbs} or {@code db=0,2}. */
record DatabaseRule(boolean all, SortedSet<Long> indexes) {
  static final String PREFIX = "db=";
  static final DatabaseRule ALL = new DatabaseRule(true, Collections.emptySortedSet());
  static final DatabaseRule NONE = new DatabaseRule(false, Collections.emptySortedSet());

  private static final long NOT_A_NUMBER = Long.MIN_VALUE;
  private static final long DATA_CATEGORIES =
      AclCategory.KEYSPACE.mask() | AclCategory.READ.mask() | AclCategory.WRITE.mask();

  static DatabaseRule parse(String rule) throws RuleException {
    SortedSet<Long> indexes = new TreeSet<>();
    for (String text : rule.substring(PREFIX.length()).split(",", -1)) {
      long index = number(text);
      if (index == NOT_A_NUMBER) {
        throw new RuleException(Problem.SYNTAX);
      }
      if (index < 0 || index > Integer.MAX_VALUE) {
        throw new RuleException(Problem.DATABASE_OUT_OF_RANGE);
      }
      indexes.add(index);
    }
    return new DatabaseRule(false, indexes);
  }

  String text() {
    if (indexes.isEmpty()) {
      return all ? "alldbs" : "resetdbs";
    }
    return PREFIX + String.join(",", indexes.stream().map(String::valueOf).toList());
  }

  /** Why the command at {@code base} may not run in database {@code selected}, or null. */
  Denial check(Command command, Arguments arguments, int base, int selected) {
    if (all) {
      return null;
    }
    Denial whole = new Denial(Denial.Kind.DATABASE, base);
    boolean allowed = indexes.contains((long) selected);
    return switch (command.fullName()) {
      case "flushall", "sflush", "trimslots", "cluster|flushslot", "cluster|migrateslots" -> whole;
      case "select", "swapdb" -> checkIndexes(arguments, base + 1);
      case "move" -> allowed ? checkIndexes(arguments, base + 2) : whole;
      case "copy" -> allowed ? checkIndexes(arguments, base + 3) : whole;
      case "watch",
          "eval",
          "eval_ro",
          "evalsha",
          "evalsha_ro",
          "fcall",
          "fcall_ro",
          "cluster|getkeysinslot",
          "cluster|countkeysinslot" ->
          allowed ? null : whole;
      default -> allowed || (command.spec().categories() & DATA_CATEGORIES) == 0 ? null : whole;
    };
  }

  /** Every number from {@code first} on names a database; the command rejects anything invalid. */
  private Denial checkIndexes(Arguments arguments, int first) {
    for (int i = first; i < arguments.count(); i++) {
      long index =
          Numbers.parseLong(
              arguments.array(i), arguments.offset(i), arguments.length(i), NOT_A_NUMBER);
      if (index != NOT_A_NUMBER && !indexes.contains(index)) {
        return new Denial(Denial.Kind.DATABASE, i);
      }
    }
    return null;
  }

  private static long number(String text) {
    return Numbers.parseLong(Latin1.bytes(text), 0, text.length(), NOT_A_NUMBER);
  }
}
