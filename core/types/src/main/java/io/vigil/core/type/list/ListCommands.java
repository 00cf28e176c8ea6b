package io.vigil.core.type.list;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/** Commands that add, remove and show elements of one list. */
final class ListCommands {
  private static final CommandError INDEX = new CommandError("ERR index out of range");

  private ListCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(
        LPUSH, RPUSH, LPUSHX, RPUSHX, LPOP, RPOP, LLEN, LINDEX, LRANGE, LSET, LINSERT, LTRIM, LREM);
  }

  /** The list at a key for reading, 0 for none. */
  static long lookup(DataInvocation call) {
    return call.require(call.database().lookupRead(call.arguments(), 1), ListValues.TYPE);
  }

  /** The list at a key for a change, 0 for none. */
  static long lookupWrite(DataInvocation call, int key) {
    return call.require(call.database().lookupWrite(call.arguments(), key), ListValues.TYPE);
  }

  // ---- Adding ----

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.LIST).categories(AclCategory.LIST);
  }

  private static CommandSpec.Builder pushCommand(String name) {
    return declare(name)
        .arity(-3)
        .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
        .keys(key(1).rw().insert())
        .arguments(keyArg("key"), arg("element", Type.STRING).multiple())
        .complexity("O(1) per element");
  }

  static final CommandSpec LPUSH =
      pushCommand("lpush")
          .since("1.0.0")
          .history("2.4.0", "Accepts any number of elements.")
          .summary("Pushes elements onto the head of a list, creating it if needed.")
          .handler((DataInvocation call) -> push(call, true, false));

  static void push(DataInvocation call, boolean atHead, boolean onlyExisting) {
    ListValues lists = ListValues.of(call.database());
    long record = lookupWrite(call, 1);
    if (record == 0 && onlyExisting) {
      call.reply().integer(0);
      return;
    }
    if (record == 0) {
      record = lists.create(call.arguments(), 1);
    }
    for (int i = 2; i < call.count(); i++) {
      record = lists.push(record, atHead, call.arguments(), i);
    }
    call.reply().integer(lists.count(record));
    call.changed(1, NotifyClass.LIST, atHead ? "lpush" : "rpush", call.count() - 2L);
  }

  static final CommandSpec RPUSH =
      pushCommand("rpush")
          .since("1.0.0")
          .history("2.4.0", "Accepts any number of elements.")
          .summary("Pushes elements onto the tail of a list, creating it if needed.")
          .handler((DataInvocation call) -> push(call, false, false));

  static final CommandSpec LPUSHX =
      pushCommand("lpushx")
          .since("2.2.0")
          .history("4.0.0", "Accepts any number of elements.")
          .summary("Pushes elements onto the head of an existing list.")
          .handler((DataInvocation call) -> push(call, true, true));

  static final CommandSpec RPUSHX =
      pushCommand("rpushx")
          .since("2.2.0")
          .history("4.0.0", "Accepts any number of elements.")
          .summary("Pushes elements onto the tail of an existing list.")
          .handler((DataInvocation call) -> push(call, false, true));

  static final CommandSpec LINSERT =
      declare("linsert")
          .since("2.2.0")
          .arity(5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).rw().insert())
          .arguments(
              keyArg("key"),
              oneOf("where", flag("before", "BEFORE"), flag("after", "AFTER")),
              arg("pivot", Type.STRING),
              arg("element", Type.STRING))
          .summary("Inserts an element before or after a pivot in a list.")
          .complexity("O(N) for N elements before the pivot")
          .handler((DataInvocation call) -> insert(call));

  static void insert(DataInvocation call) {
    boolean after = call.is(2, "AFTER");
    if (!after && !call.is(2, "BEFORE")) {
      throw CommandError.SYNTAX;
    }
    ListValues lists = ListValues.of(call.database());
    Arguments words = call.arguments();
    long record = lookupWrite(call, 1);
    if (record == 0) {
      call.reply().integer(0);
      return;
    }
    long[] found = {-1};
    lists.visit(
        record,
        0,
        false,
        (index, element) -> {
          boolean equal = element.equal(words.array(3), words.offset(3), words.length(3));
          found[0] = equal ? index : -1;
          return !equal;
        });
    if (found[0] < 0) {
      call.reply().integer(-1);
      return;
    }
    long index = after ? found[0] + 1 : found[0];
    record = lists.insert(record, index, words.array(4), words.offset(4), words.length(4));
    call.changed(1, NotifyClass.LIST, "linsert", 1);
    call.reply().integer(lists.count(record));
  }

  static final CommandSpec LSET =
      declare("lset")
          .since("1.0.0")
          .arity(4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).rw().update())
          .arguments(keyArg("key"), arg("index", Type.INTEGER), arg("element", Type.STRING))
          .summary("Overwrites the element of a list at an index.")
          .complexity("O(N) for a list of N elements; O(1) at either end")
          .handler((DataInvocation call) -> set(call));

  static void set(DataInvocation call) {
    ListValues lists = ListValues.of(call.database());
    Arguments words = call.arguments();
    long record = lookupWrite(call, 1);
    if (record == 0) {
      throw CommandError.NO_SUCH_KEY;
    }
    long index = call.integer(2);
    long count = lists.count(record);
    index = index < 0 ? index + count : index;
    if (index < 0 || index >= count) {
      throw INDEX;
    }
    lists.set(record, index, words.array(3), words.offset(3), words.length(3));
    call.reply().ok();
    call.changed(1, NotifyClass.LIST, "lset", 1);
  }

  // ---- Removing ----

  static final CommandSpec LPOP =
      declare("lpop")
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().delete())
          .history("6.2.0", "Accepts the argument `count`.")
          .arguments(keyArg("key"), arg("count", Type.INTEGER).since("6.2.0").optional())
          .summary("Removes and returns the first elements of a list.")
          .complexity("O(N) for N elements returned")
          .handler((DataInvocation call) -> pop(call, true));

  static void pop(DataInvocation call, boolean atHead) {
    call.limitArity(3);
    boolean counted = call.count() == 3;
    long count = counted ? call.integer(2, CommandError.OUT_OF_RANGE) : 1;
    if (count < 0) {
      throw CommandError.OUT_OF_RANGE;
    }
    long record = lookupWrite(call, 1);
    if (record == 0) {
      if (counted) {
        call.reply().nullArray();
      } else {
        call.reply().nil();
      }
    } else if (count == 0) {
      call.reply().emptyArray();
    } else if (counted) {
      ListPops.popRange(call, record, 1, atHead, count);
    } else {
      ListPops.popOne(call, record, 1, atHead);
    }
  }

  static final CommandSpec RPOP =
      declare("rpop")
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().delete())
          .history("6.2.0", "Accepts the argument `count`.")
          .arguments(keyArg("key"), arg("count", Type.INTEGER).since("6.2.0").optional())
          .summary("Removes and returns the last elements of a list.")
          .complexity("O(N) for N elements returned")
          .handler((DataInvocation call) -> pop(call, false));

  static final CommandSpec LTRIM =
      declare("ltrim")
          .since("1.0.0")
          .arity(4)
          .flags(CommandFlag.WRITE)
          .keys(key(1).rw().delete())
          .arguments(keyArg("key"), arg("start", Type.INTEGER), arg("stop", Type.INTEGER))
          .summary("Trims a list to a range.")
          .complexity("O(N) for N elements removed")
          .handler((DataInvocation call) -> trim(call));

  static void trim(DataInvocation call) {
    long first = call.integer(2);
    long last = call.integer(3);
    long record = lookupWrite(call, 1);
    if (record == 0) {
      call.reply().ok();
      return;
    }
    ListValues lists = ListValues.of(call.database());
    long count = lists.count(record);
    first = Math.max(0, first < 0 ? first + count : first);
    last = Math.min(count - 1, last < 0 ? last + count : last);
    boolean empty = first > last;
    long before = empty ? count : first;
    long after = empty ? 0 : count - 1 - last;
    if (after > 0) {
      record = lists.remove(record, count - after, after);
    }
    record = lists.remove(record, 0, before);
    call.event(NotifyClass.LIST, "ltrim", 1);
    if (record == 0) {
      call.event(NotifyClass.GENERIC, "del", 1);
    }
    call.modified(1);
    call.dirty(before + after);
    call.reply().ok();
  }

  static final CommandSpec LREM =
      declare("lrem")
          .since("1.0.0")
          .arity(4)
          .flags(CommandFlag.WRITE)
          .keys(key(1).rw().delete())
          .arguments(keyArg("key"), arg("count", Type.INTEGER), arg("element", Type.STRING))
          .summary("Removes occurrences of a value from a list.")
          .complexity("O(N) for a list of N elements")
          .handler((DataInvocation call) -> remove(call));

  static void remove(DataInvocation call) {
    long wanted = signedCount(call, 2);
    if (wanted == Long.MIN_VALUE && !call.origin().mustObey()) {
      // This count means all matches. In the effects of 0.6.0, it means the last element only.
      wanted = 0;
      Arguments sent = call.arguments();
      call.rewrite(sent.copy(0), sent.copy(1), new byte[] {'0'}, sent.copy(3));
    }
    long record = lookupWrite(call, 1);
    if (record == 0) {
      call.reply().integer(0);
      return;
    }
    ListValues lists = ListValues.of(call.database());
    Arguments words = call.arguments();
    boolean backwards = wanted < 0;
    long limit = wanted == 0 ? Long.MAX_VALUE : Math.abs(wanted);
    IndexList found = new IndexList();
    lists.visit(
        record,
        backwards ? lists.count(record) - 1 : 0,
        backwards,
        (index, element) -> {
          if (element.equal(words.array(3), words.offset(3), words.length(3))) {
            found.add(index);
          }
          return found.size() < limit;
        });
    if (found.size() > 0) {
      lists.removeAll(record, found.ascending());
      call.modified(1);
      call.event(NotifyClass.LIST, "lrem", 1);
      if (lists.record() == 0) {
        call.event(NotifyClass.GENERIC, "del", 1);
      }
      call.dirty(found.size());
    }
    call.reply().integer(found.size());
  }

  // ---- Showing ----

  static final CommandSpec LLEN =
      declare("llen")
          .since("1.0.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"))
          .summary("Returns the number of elements of a list.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> length(call));

  static void length(DataInvocation call) {
    long record = lookup(call);
    call.reply().integer(record == 0 ? 0 : ListValues.of(call.database()).count(record));
  }

  static final CommandSpec LINDEX =
      declare("lindex")
          .since("1.0.0")
          .arity(3)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("index", Type.INTEGER))
          .summary("Returns the element of a list at an index.")
          .complexity("O(N) for N elements between the index and the nearer end")
          .handler((DataInvocation call) -> index(call));

  static void index(DataInvocation call) {
    long record = lookup(call);
    if (record == 0) {
      call.reply().nil();
      return;
    }
    ListValues lists = ListValues.of(call.database());
    long index = call.integer(2);
    long count = lists.count(record);
    index = index < 0 ? index + count : index;
    if (index < 0 || index >= count) {
      call.reply().nil();
    } else {
      lists.get(record, index).writeTo(call.reply());
    }
  }

  static final CommandSpec LRANGE =
      declare("lrange")
          .since("1.0.0")
          .arity(4)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("start", Type.INTEGER), arg("stop", Type.INTEGER))
          .summary("Returns the elements of a list in a range.")
          .complexity("O(S+N) for N elements that lie S from the nearer end")
          .handler((DataInvocation call) -> range(call));

  static void range(DataInvocation call) {
    long first = call.integer(2);
    long last = call.integer(3);
    long record = lookup(call);
    if (record == 0) {
      call.reply().emptyArray();
      return;
    }
    long count = ListValues.of(call.database()).count(record);
    first = Math.max(0, first < 0 ? first + count : first);
    last = Math.min(count - 1, last < 0 ? last + count : last);
    if (first > last) {
      call.reply().emptyArray();
    } else {
      ListPops.replyRange(call, record, first, last - first + 1, false);
    }
  }

  /** An argument whose sign gives the direction, so that it must be possible to negate it. */
  static long signedCount(DataInvocation call, int index) {
    long count = call.integer(index);
    if (count == Long.MIN_VALUE
        && call.redisVersion().validatesStrictly()
        && !call.origin().mustObey()) {
      throw new CommandError(
          "ERR value is out of range, value must between "
              + -Long.MAX_VALUE
              + " and "
              + Long.MAX_VALUE);
    }
    return count;
  }
}
