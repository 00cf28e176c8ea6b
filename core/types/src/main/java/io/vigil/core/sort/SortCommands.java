package io.vigil.core.sort;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;
import static io.vigil.core.spec.KeySpec.unknown;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.RedisVersion.Message;
import io.vigil.core.base.Sequences;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.sort.SortOrder.Element;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.KeySpec;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.list.ListBuilder;
import io.vigil.core.type.list.ListValues;
import io.vigil.core.type.set.SetValues;
import io.vigil.core.type.zset.ZsetValues;
import java.util.ArrayList;
import java.util.List;

/** SORT: the elements of a list, set or sorted set in an order, or what belongs to them. */
public final class SortCommands {
  private static final CommandError NOT_NUMBERS =
      new CommandError("ERR One or more scores can't be converted into double");
  private static final String COMPLEXITY =
      "O(N log N) for N elements; O(N) if BY turns sorting off";
  private static final KeySpec PATTERNS =
      unknown()
          .ro()
          .access()
          .notes("The keys of BY and GET, which are known only once the elements are read");
  private static final KeySpec TARGET =
      unknown().ow().update().notes("The destination of STORE, which has no fixed position");

  /** What an element takes on the heap beside its bytes, about. */
  private static final int OBJECT_BYTES = 150;

  private SortCommands() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(SORT, SORT_RO);
  }

  private static ArgumentSpec[] grammar(ArgumentSpec... last) {
    List<ArgumentSpec> grammar = new ArrayList<>();
    grammar.add(keyArg("key"));
    grammar.add(arg("pattern", Type.PATTERN).token("BY").keySpec(1).optional());
    grammar.add(
        block("offset_count", arg("offset", Type.INTEGER), arg("count", Type.INTEGER))
            .token("LIMIT")
            .optional());
    grammar.add(arg("pattern", Type.PATTERN).token("GET").keySpec(1).optional().multipleToken());
    grammar.add(oneOf("order", flag("asc", "ASC"), flag("desc", "DESC")).optional());
    grammar.add(flag("sorting", "ALPHA").optional());
    grammar.addAll(List.of(last));
    return grammar.toArray(ArgumentSpec[]::new);
  }

  private static boolean findKeyOfSource(Arguments words, int base, KeyPositions result) {
    result.add(base + 1, KeyFlag.RO.mask() | KeyFlag.ACCESS.mask());
    return true;
  }

  /** The key to sort and, if there is one, what stands behind the last STORE. */
  private static boolean findKeys(Arguments words, int base, KeyPositions result) {
    findKeyOfSource(words, base, result);
    int stored = -1;
    for (int i = base + 2; i < words.count(); i++) {
      if (words.is(i, "LIMIT")) {
        i += 2;
      } else if (words.is(i, "GET") || words.is(i, "BY")) {
        i++;
      } else if (words.is(i, "STORE") && i + 1 < words.count()) {
        stored = ++i;
      }
    }
    if (stored > 0) {
      result.add(stored, KeyFlag.OW.mask() | KeyFlag.UPDATE.mask());
    }
    return true;
  }

  static final CommandSpec SORT =
      command("sort")
          .routing(Routing.ONE_SLOT.spanningSlotsIf(words -> !staysInSlot(words)))
          .group(CommandGroup.GENERIC)
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.MOVABLEKEYS)
          .categories(
              AclCategory.SET, AclCategory.SORTEDSET, AclCategory.LIST, AclCategory.DANGEROUS)
          .keys(key(1).ro().access(), PATTERNS, TARGET)
          .keyFinder(SortCommands::findKeys)
          .arguments(grammar(keyArg("destination").token("STORE").keySpec(2).optional()))
          .summary("Sorts a list, set or sorted set, optionally storing the result.")
          .complexity(COMPLEXITY)
          .handler((DataInvocation call) -> sort(call, true));

  static final CommandSpec SORT_RO =
      command("sort_ro")
          .routing(Routing.ONE_SLOT.spanningSlotsIf(words -> !staysInSlot(words)))
          .group(CommandGroup.GENERIC)
          .since("7.0.0")
          .arity(-2)
          .flags(CommandFlag.READONLY, CommandFlag.MOVABLEKEYS)
          .categories(
              AclCategory.SET, AclCategory.SORTEDSET, AclCategory.LIST, AclCategory.DANGEROUS)
          .keys(key(1).ro().access(), PATTERNS)
          .keyFinder(SortCommands::findKeyOfSource)
          .arguments(grammar())
          .summary("Sorts the elements of a list, a set or a sorted set.")
          .complexity(COMPLEXITY)
          .handler((DataInvocation call) -> sort(call, false));

  /** The words behind the key. */
  private static final class Options {
    final List<SortPattern> gets = new ArrayList<>();
    final List<byte[]> fields = new ArrayList<>();
    boolean descending;
    boolean alpha;
    boolean unsorted;
    SortPattern by;
    long offset;
    long limit = -1;
    int target = -1;
  }

  private static Options options(DataInvocation call, boolean mayStore) {
    Options options = new Options();
    for (int i = 2; i < call.count(); i++) {
      int left = call.count() - i - 1;
      if (call.is(i, "ASC")) {
        options.descending = false;
      } else if (call.is(i, "DESC")) {
        options.descending = true;
      } else if (call.is(i, "ALPHA")) {
        options.alpha = true;
      } else if (call.is(i, "LIMIT") && left >= 2) {
        options.offset = call.integer(++i);
        options.limit = call.integer(++i);
      } else if (mayStore && call.is(i, "STORE") && left >= 1) {
        options.target = ++i;
      } else if (call.is(i, "BY") && left >= 1) {
        options.by = new SortPattern(call.arguments().copy(++i), options.fields);
        // Without a star every element has the same weight, and nothing is sorted from here on.
        options.unsorted |= !options.by.hasStar();
        if (options.by.hasStar()) {
          requireAccess(call, "BY", options.by);
        }
      } else if (call.is(i, "GET") && left >= 1) {
        options.gets.add(new SortPattern(call.arguments().copy(++i), options.fields));
        requireAccess(call, "GET", Sequences.last(options.gets));
      } else {
        throw CommandError.SYNTAX;
      }
    }
    return options;
  }

  /** True if the BY and GET patterns lead only to keys in the slot of the sorted key. */
  private static boolean staysInSlot(Arguments words) {
    for (int i = 2; i + 1 < words.count(); i++) {
      if (words.is(i, "STORE")) {
        i++;
      } else if ((words.is(i, "BY") || words.is(i, "GET"))
          && !new SortPattern(words.copy(++i), new ArrayList<>())
              .staysInSlot(KeySlot.of(words, 1))) {
        return false;
      }
    }
    return true;
  }

  /** A pattern's keys are undeclared: they need read access to all keys, and the command's slot. */
  private static void requireAccess(DataInvocation call, String option, SortPattern pattern) {
    if (!pattern.staysInSlot(KeySlot.of(call.arguments(), 1))) {
      call.refuseInCluster("ERR " + option + Message.SORT_ACROSS_SLOTS.in(call.redisVersion()));
    }
    if (!call.mayUseEveryKey(KeyFlag.ACCESS.mask())) {
      throw new CommandError(
          "ERR " + option + " option of SORT denied due to insufficient ACL permissions.");
    }
  }

  private static void sort(DataInvocation call, boolean mayStore) {
    Options options = options(call, mayStore);
    long record = call.database().lookupRead(call.arguments(), 1);
    ValueType type = record == 0 ? ListValues.TYPE : call.database().type(record);
    if (type != ListValues.TYPE && type != SetValues.TYPE && type != ZsetValues.TYPE) {
      throw CommandError.WRONG_TYPE;
    }
    if (options.unsorted
        && type == SetValues.TYPE
        && (options.target > 0 || call.origin() == Origin.SCRIPT)) {
      // What is stored, or seen by a script, must not depend on how a table lies.
      options.unsorted = false;
      options.alpha = true;
      options.by = null;
    }
    long size = record == 0 ? 0 : call.database().collections(type).count(record);
    long start = Math.min(Math.max(options.offset, 0), size);
    long most = Math.min(Math.max(options.limit, -1), size);
    long end = most < 0 ? size : Math.min(start + most, size);
    List<Element> elements;
    if (!options.unsorted) {
      // Weights that are no numbers are an error even where nothing of the order is wanted.
      List<Element> all =
          record == 0
              ? List.of()
              : call.beside(() -> sorted(call, record, type, options, (int) end));
      elements = all.subList((int) start, (int) Math.max(start, end));
    } else if (start < end) {
      elements = call.beside(() -> unsorted(call, record, type, options.descending, start, end));
    } else {
      elements = List.of();
    }
    if (options.target > 0) {
      store(call, options, elements);
    } else {
      reply(call, options.gets, elements);
    }
  }

  /** A part of the elements as they stand: those of a set in no order, others from either end. */
  private static List<Element> unsorted(
      DataInvocation call, long record, ValueType type, boolean descending, long start, long end) {
    List<Element> part = new ArrayList<>();
    Database database = call.database();
    long size = database.collections(type).count(record);
    if (type == ListValues.TYPE) {
      long first = descending ? size - 1 - start : start;
      ListValues.of(database)
          .visit(
              record,
              first,
              descending,
              (index, item) -> {
                part.add(new Element(call.copyOf(item)));
                return part.size() < end - start;
              });
    } else if (type == ZsetValues.TYPE) {
      long from = descending ? size - end : start;
      long to = descending ? size - start : end;
      ZsetValues.of(database)
          .range(
              record,
              from,
              to,
              descending,
              (member, score) -> part.add(new Element(call.copyOf(member))));
    } else {
      return all(call, record, type).subList((int) start, (int) end);
    }
    return part;
  }

  private static List<Element> all(DataInvocation call, long record, ValueType type) {
    List<Element> elements = new ArrayList<>();
    call.database()
        .collections(type)
        .walk(record, ItemParts.FIRST, item -> elements.add(new Element(call.copyOf(item))));
    return elements;
  }

  /** At least the first {@code needed} elements, in order. */
  private static List<Element> sorted(
      DataInvocation call, long record, ValueType type, Options options, int needed) {
    List<Element> elements = all(call, record, type);
    for (Element element : elements) {
      element.weight = options.by == null ? element.text : options.by.valueOf(call, element.text);
      if (options.by != null && element.weight != null) {
        call.useBuffer(element.weight.length);
      }
      if (!options.alpha && element.weight != null && !element.readNumber()) {
        throw NOT_NUMBERS;
      }
    }
    boolean stores = options.target > 0;
    new SortOrder(options.alpha, stores, type != ListValues.TYPE, options.descending)
        .sort(elements, needed);
    return elements;
  }

  private static void reply(DataInvocation call, List<SortPattern> gets, List<Element> elements) {
    call.reply().array(elements.size() * Math.max(1, gets.size()));
    for (Element element : elements) {
      if (gets.isEmpty()) {
        call.reply().bulk(element.text);
      }
      for (SortPattern get : gets) {
        get.writeTo(call, element.text);
      }
    }
  }

  private static void store(DataInvocation call, Options options, List<Element> elements) {
    List<byte[]> values = new ArrayList<>();
    long bytes = 0;
    for (Element element : elements) {
      if (options.gets.isEmpty()) {
        values.add(element.text);
        bytes += element.text.length;
      }
      for (SortPattern get : options.gets) {
        byte[] value = get.valueOf(call, element.text);
        values.add(value == null ? new byte[0] : value);
        bytes += Sequences.last(values).length;
        call.useBuffer(Sequences.last(values).length);
      }
    }
    // The values lie on the heap as well until they are stored.
    call.requireRoom(2 * bytes + (long) values.size() * OBJECT_BYTES);
    byte[] target = call.arguments().copy(options.target);
    if (values.isEmpty()) {
      if (call.database().delete(target, 0, target.length)) {
        call.modified(options.target);
        call.event(NotifyClass.GENERIC, "del", options.target);
        call.dirty(1);
      }
    } else {
      CollectionBuilder list = new ListBuilder(call.database());
      values.forEach(value -> list.add(value, 0, value.length));
      list.attach(target, 0, target.length, Database.NO_DEADLINE);
      call.modified(options.target);
      call.event(NotifyClass.LIST, "sortstore", options.target);
      call.dirty(values.size());
    }
    call.reply().integer(values.size());
  }
}
