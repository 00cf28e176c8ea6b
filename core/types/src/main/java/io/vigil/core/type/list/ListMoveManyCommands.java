package io.vigil.core.type.list;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.Sequences;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.Words;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * LMOVEM and BLMOVEM, which move several elements from list to list at once.
 *
 * <pre>
 *   a b c d  LEFT LEFT COUNT 2   OBO, one by one   b a ...   each is pushed before the one behind it
 *                                BULK              a b ...   they keep their order
 * </pre>
 *
 * <p>The two differ only where elements are taken off the end to which they are added. Replicas get
 * a pop and a push, which older servers know.
 */
final class ListMoveManyCommands {
  private static final byte[] LPOP = Words.ascii("LPOP");
  private static final byte[] RPOP = Words.ascii("RPOP");
  private static final byte[] LPUSH = Words.ascii("LPUSH");
  private static final byte[] RPUSH = Words.ascii("RPUSH");
  private static final byte[] LSET = Words.ascii("LSET");

  private static final CommandError TOO_FEW =
      new CommandError("ERR count should be greater than 0");

  private ListMoveManyCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(LMOVEM, BLMOVEM);
  }

  private static ArgumentSpec howMany() {
    return block(
            "how-many",
            oneOf(
                "selector",
                arg("count", Type.INTEGER).token("COUNT"),
                arg("exactly", Type.INTEGER).token("EXACTLY")),
            oneOf("ordering", flag("obo", "OBO"), flag("bulk", "BULK")))
        .optional();
  }

  /**
   * What is to be moved.
   *
   * @param exactly whether fewer elements than {@code count} are too few
   * @param reversed whether elements are added in the other order than they stand in
   */
  private record Request(
      boolean fromHead, boolean toHead, long count, boolean exactly, boolean reversed) {
    /** Reads the ends, and what stands from {@code options} on. */
    static Request of(DataInvocation call, int options) {
      boolean fromHead = ListMoveCommands.isHead(call, 3);
      boolean toHead = ListMoveCommands.isHead(call, 4);
      if (call.count() == options) {
        return new Request(fromHead, toHead, 1, false, false);
      }
      boolean exactly = call.is(options, "EXACTLY");
      if (call.count() != options + 3 || !exactly && !call.is(options, "COUNT")) {
        throw CommandError.SYNTAX;
      }
      long count = call.integer(options + 1, TOO_FEW);
      if (count < 1) {
        throw TOO_FEW;
      }
      boolean oneByOne = call.is(options + 2, "OBO");
      if (!oneByOne && !call.is(options + 2, "BULK")) {
        throw CommandError.SYNTAX;
      }
      return new Request(fromHead, toHead, count, exactly, oneByOne && fromHead == toHead);
    }

    long fewest() {
      return exactly ? count : 1;
    }
  }

  static final CommandSpec LMOVEM =
      command("lmovem")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.LIST)
          .since("8.10.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .categories(AclCategory.LIST)
          .keys(key(1).rw().access().delete(), key(2).rw().insert())
          .arguments(
              keyArg("source"),
              keyArg("destination").keySpec(1),
              ListMoveCommands.end("wherefrom"),
              ListMoveCommands.end("whereto"),
              howMany())
          .summary("Moves multiple elements between lists and returns them.")
          .complexity("O(N) for N elements moved")
          .handler((DataInvocation call) -> moveMany(call));

  static void moveMany(DataInvocation call) {
    if (!move(call, Request.of(call, 5))) {
      call.reply().nullArray();
    }
  }

  static final CommandSpec BLMOVEM =
      command("blmovem")
          .routing(Routing.blocking(5))
          .group(CommandGroup.LIST)
          .since("8.10.0")
          .arity(-6)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.BLOCKING)
          .categories(AclCategory.LIST)
          .keys(key(1).rw().access().delete(), key(2).rw().insert())
          .arguments(
              keyArg("source"),
              keyArg("destination").keySpec(1),
              ListMoveCommands.end("wherefrom"),
              ListMoveCommands.end("whereto"),
              arg("timeout", Type.DOUBLE),
              howMany())
          .summary("Like LMOVEM, but blocks until enough elements are available.")
          .complexity("O(N) for N elements moved")
          .handler((DataInvocation call) -> moveManyOrWait(call));

  static void moveManyOrWait(DataInvocation call) {
    Request request = Request.of(call, 6);
    long timeoutMs = call.timeoutMs(5);
    if (!move(call, request) && !call.waitForMore(1, ListValues.TYPE, timeoutMs)) {
      call.reply().nullArray();
    }
  }

  /** False, and nothing has happened, when the source has too few elements. */
  private static boolean move(DataInvocation call, Request request) {
    ListValues lists = ListValues.of(call.database());
    long source = ListCommands.lookupWrite(call, 1);
    if (source == 0 || lists.count(source) < request.fewest()) {
      return false;
    }
    ListCommands.lookupWrite(call, 2);
    // The lookup of the one may have moved the other.
    source = ListCommands.lookupWrite(call, 1);
    long count = lists.count(source);
    long taken = Math.min(request.count, count);
    long first = request.fromHead ? 0 : count - taken;
    List<byte[]> moved = elements(call, lists, source, first, taken);
    if (request.reversed) {
      Collections.reverse(moved);
    }
    long left;
    if (call.sameWords(1, 2)) {
      // What is added first keeps the list from vanishing on the way.
      left = push(lists, source, request.toHead, moved);
      left = lists.remove(left, first + (request.toHead ? taken : 0), taken);
      propagateWithin(call, request, moved);
    } else {
      left = lists.remove(source, first, taken);
      long target = ListCommands.lookupWrite(call, 2);
      push(lists, target == 0 ? lists.create(call.arguments(), 2) : target, request.toHead, moved);
      propagatePop(call, request, taken);
      propagatePush(call, request, moved);
    }
    call.preventPropagation();
    call.modified(2);
    call.event(NotifyClass.LIST, request.toHead ? "lpush" : "rpush", 2);
    call.reply().array(taken);
    moved.forEach(call.reply()::bulk);
    ListPops.removed(call, left, 1, request.fromHead, taken);
    return true;
  }

  private static List<byte[]> elements(
      DataInvocation call, ListValues lists, long record, long first, long count) {
    List<byte[]> elements = new ArrayList<>();
    lists.visit(
        record,
        first,
        false,
        (index, element) -> {
          call.useBuffer(3 * element.length()); // the reply, the stream and the AOF
          elements.add(call.copyOf(element));
          return elements.size() < count;
        });
    return elements;
  }

  /** Adds elements so that they stand in their order; returns where the record is now. */
  private static long push(ListValues lists, long record, boolean atHead, List<byte[]> elements) {
    long pushed = record;
    for (byte[] element : atHead ? Sequences.reversed(elements) : elements) {
      pushed = lists.push(pushed, atHead, element, 0, element.length);
    }
    return pushed;
  }

  // ---- What replicas are told ----

  private static void propagatePop(DataInvocation call, Request request, long taken) {
    call.alsoPropagate(
        request.fromHead ? LPOP : RPOP, call.arguments().copy(1), Numbers.longBytes(taken));
  }

  private static void propagatePush(DataInvocation call, Request request, List<byte[]> moved) {
    List<byte[]> words = new ArrayList<>();
    words.add(request.toHead ? LPUSH : RPUSH);
    words.add(call.arguments().copy(2));
    words.addAll(request.toHead ? Sequences.reversed(moved) : moved);
    call.alsoPropagate(words.toArray(byte[][]::new));
  }

  /** Within one list: a pop of all elements would delete it, and its deadline with it. */
  private static void propagateWithin(DataInvocation call, Request request, List<byte[]> moved) {
    if (request.fromHead != request.toHead) {
      propagatePush(call, request, moved);
      propagatePop(call, request, moved.size());
    } else if (request.reversed) {
      int first = request.fromHead ? 0 : -moved.size();
      for (int i = 0; i < moved.size(); i++) {
        call.alsoPropagate(
            LSET, call.arguments().copy(1), Numbers.longBytes(first + i), moved.get(i));
      }
    }
  }
}
