package io.vigil.core.type.array;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.regex.Expression;
import io.vigil.core.regex.ExpressionParser;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;

/** ARGREP: where in an array texts are. */
final class ArraySearchCommand {
  private ArraySearchCommand() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(ARGREP);
  }

  static final CommandSpec ARGREP =
      command("argrep")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(-6)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.ARRAY)
          .keys(key(1).ro().access())
          .arguments(
              keyArg("key"),
              arg("start", Type.STRING),
              arg("end", Type.STRING),
              oneOf(
                      "predicate",
                      test("exact", "EXACT", "string"),
                      test("match", "MATCH", "string"),
                      test("glob", "GLOB", "pattern"),
                      test("re", "RE", "pattern"))
                  .multiple(),
              oneOf(
                      "options",
                      flag("and", "AND"),
                      flag("or", "OR"),
                      arg("limit", Type.INTEGER).token("LIMIT"),
                      flag("withvalues", "WITHVALUES"),
                      flag("nocase", "NOCASE"))
                  .optional()
                  .multiple())
          .summary("Searches a range of an array for matching values.")
          .complexity("O(N) matches for N values in the range")
          .handler((DataInvocation call) -> search(call));

  private static ArgumentSpec test(String name, String token, String text) {
    return block(name, flag(name, token), arg(text, Type.STRING));
  }

  /** What stands behind the range, in any order; texts are read once all options are known. */
  private static final class Options {
    final List<Integer> tests = new ArrayList<>();
    boolean all;
    boolean withValues;
    boolean ignoresCase;
    long limit = Long.MAX_VALUE;

    Options(DataInvocation call) {
      int at = 4;
      while (at < call.count()) {
        boolean last = at + 1 == call.count();
        if (!last && isTest(call, at)) {
          tests.add(at++);
        } else if (!last && call.is(at, "LIMIT")) {
          limit = Arrays.limit(call, ++at);
        } else if (call.is(at, "AND") || call.is(at, "OR")) {
          all = call.is(at, "AND");
        } else if (call.is(at, "WITHVALUES")) {
          withValues = true;
        } else if (call.is(at, "NOCASE")) {
          ignoresCase = true;
        } else {
          throw CommandError.SYNTAX;
        }
        at++;
      }
      if (tests.isEmpty()) {
        throw CommandError.SYNTAX;
      }
    }

    private static boolean isTest(DataInvocation call, int at) {
      return call.is(at, "EXACT")
          || call.is(at, "MATCH")
          || call.is(at, "GLOB")
          || call.is(at, "RE");
    }

    List<TextTest> read(DataInvocation call) {
      List<TextTest> read = new ArrayList<>();
      for (int at : tests) {
        byte[] text = call.arguments().copy(at + 1);
        read.add(
            call.is(at, "EXACT")
                ? new TextTest.Exact(text, ignoresCase)
                : call.is(at, "MATCH")
                    ? new TextTest.Part(text, ignoresCase)
                    : call.is(at, "GLOB")
                        ? new TextTest.Like(text, ignoresCase)
                        : new TextTest.Matching(expression(text)));
      }
      return read;
    }

    private Expression expression(byte[] text) {
      if (text.length == 0) {
        throw new CommandError("ERR regular expression is empty");
      }
      return ExpressionParser.parse(text, ignoresCase);
    }
  }

  static void search(DataInvocation call) {
    requireEnd(call, 2);
    requireEnd(call, 3);
    Options options = new Options(call);
    List<TextTest> tests = options.read(call);
    long record = Arrays.lookup(call);
    long greatest = record == 0 ? 0 : Arrays.values(call).length(record) - 1;
    Arrays.replyFound(
        call,
        record,
        IndexRange.between(end(call, 2, greatest), end(call, 3, greatest)),
        new Arrays.Found(options.limit, options.withValues),
        element -> passes(element.bytes(), tests, options.all));
  }

  private static void requireEnd(DataInvocation call, int position) {
    end(call, position, 0);
  }

  /**
   * The word at {@code position} as an end of the range: {@code -} and {@code +} are the array's.
   */
  private static long end(DataInvocation call, int position, long greatest) {
    if (call.is(position, "-")) {
      return 0;
    }
    return call.is(position, "+") ? greatest : Arrays.index(call, position);
  }

  private static boolean passes(byte[] text, List<TextTest> tests, boolean all) {
    for (TextTest test : tests) {
      if (test.passes(text) != all) {
        return !all;
      }
    }
    return all;
  }
}
