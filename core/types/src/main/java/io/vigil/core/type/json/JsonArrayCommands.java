package io.vigil.core.type.json;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The commands that search and change JSON arrays. */
final class JsonArrayCommands {
  private static final CommandError OUT_OF_BOUNDS = new CommandError("ERR index out of bounds");
  private static final CommandError NOT_AN_ARRAY = Request.wrongType(Kind.ARRAY);

  private JsonArrayCommands() {}

  static List<CommandSpec> all() {
    return List.of(ARRAPPEND, ARRINSERT, ARRINDEX, ARRPOP, ARRTRIM);
  }

  private static <R> Update<R> arrays(Request request, Document document, JsonPath path) {
    return new Update<R>(request, document, path, Kind.ARRAY::equals)
        .requireLegacyMatch(Request.NO_ARRAY);
  }

  /** An index that may count from the end, limited to {@code [0, greatest]}. */
  private static int clamp(long index, int length, int greatest) {
    return Arithmetic.clamp(index < 0 ? index + length : index, 0, greatest);
  }

  static final CommandSpec ARRAPPEND =
      Request.growing("json.arrappend", -3, "1.0.0")
          .arguments(Request.KEY, Request.PATH, Request.VALUE.multiple())
          .summary("Appends values to the JSON arrays at a path.")
          .handler((DataInvocation call) -> insert(new Request(call), false));

  static final CommandSpec ARRINSERT =
      Request.growing("json.arrinsert", -5, "1.0.0")
          .arguments(
              Request.KEY, Request.PATH, arg("index", Type.INTEGER), Request.VALUE.multiple())
          .summary("Inserts values into the JSON arrays at a path.")
          .handler((DataInvocation call) -> insert(new Request(call), true));

  private static void insert(Request request, boolean hasIndex) {
    if (request.call.count() < 4) {
      throw request.call.wrongArity();
    }
    long index = hasIndex ? request.integer(3) : 0;
    List<Value> elements = new ArrayList<>();
    long bytes = 0;
    int depth = 0;
    for (int i = hasIndex ? 4 : 3; i < request.call.count(); i++) {
      request.budget.reserve(Matches.MATCH_BYTES);
      JsonParser.Parsed parsed = request.parser(i).parse();
      elements.add(parsed.value());
      bytes += parsed.value().packedBytes();
      depth = Math.max(depth, parsed.depth());
    }
    Document document = request.writeExisting();
    Update<Integer> update = arrays(request, document, request.path(2));
    List<Value> targets = update.targets();
    for (Value array : targets) {
      request.requireDepth(array, depth);
    }
    request.budget.requireGrowth(document.bytes(), bytes * targets.size(), 0);
    request.chargeForCopies(targets.size(), bytes, elements.size());
    Update.Operation<Integer> operation =
        array -> {
          int length = array.length();
          long position = !hasIndex ? length : index < 0 ? index + length : index;
          if (position < 0 || position > length) {
            throw OUT_OF_BOUNDS;
          }
          document.insert(array, (int) position, elements);
          return length + elements.size();
        };
    if (update.run(hasIndex ? "json.arrinsert" : "json.arrappend", false, operation)) {
      update.reply(length -> request.reply().integer(length));
    }
  }

  static final CommandSpec ARRINDEX =
      Request.reading("json.arrindex", -4, "1.0.0")
          .arguments(
              Request.KEY,
              Request.PATH,
              Request.VALUE,
              block("range", arg("start", Type.INTEGER), arg("stop", Type.INTEGER).optional())
                  .optional())
          .summary("Finds the first occurrence of a value in the JSON arrays at a path.")
          .handler((DataInvocation call) -> search(new Request(call)));

  private static void search(Request request) {
    int count = request.call.count();
    long start = count > 4 ? request.integer(4) : 0;
    long stop = count > 5 ? request.integer(5) : 0;
    if (count > 6) {
      throw request.call.wrongArity();
    }
    Document document = request.read(1);
    Value wanted = request.parser(3).withErrorCode().parse().value();
    if (!document.exists()) {
      throw Request.NO_PATH;
    }
    List<Value> matches = request.path(2).find(document.root(), request.budget);
    if (request.isLegacy(2)) {
      if (matches.isEmpty() || matches.get(0).kind() != Kind.ARRAY) {
        throw matches.isEmpty() ? Request.NO_PATH : NOT_AN_ARRAY;
      }
      request.reply().integer(indexOf(matches.get(0), wanted, start, stop, request.budget));
      return;
    }
    int[] found = new int[matches.size()];
    Arrays.setAll(
        found,
        i ->
            matches.get(i).kind() == Kind.ARRAY
                ? indexOf(matches.get(i), wanted, start, stop, request.budget)
                : 0);
    request.reply().array(found.length);
    for (int i = 0; i < found.length; i++) {
      if (matches.get(i).kind() == Kind.ARRAY) {
        request.reply().integer(found[i]);
      } else {
        request.reply().nil();
      }
    }
  }

  /** {@code stop} is exclusive, and 0 means the end. */
  private static int indexOf(Value array, Value wanted, long start, long stop, Budget budget) {
    int length = array.length();
    int end = stop == 0 ? length : clamp(stop, length, length);
    Value element = length == 0 ? null : array.entry(clamp(start, length, length - 1));
    for (; element != null && element.position < end; element = element.next()) {
      if (element.isEqualTo(wanted, budget)) {
        return element.position;
      }
    }
    return -1;
  }

  static final CommandSpec ARRPOP =
      Request.writing("json.arrpop", -2, "1.0.0")
          .arguments(
              Request.KEY,
              oneOf(
                      "format",
                      flag("strings", "STRINGS"),
                      flag("expand1", "EXPAND1"),
                      flag("expand", "EXPAND"))
                  .token("FORMAT")
                  .optional(),
              block("element", Request.PATH, arg("index", Type.INTEGER).optional()).optional())
          .summary("Removes and returns an element of the JSON arrays at a path.")
          .handler((DataInvocation call) -> pop(new Request(call)));

  private static void pop(Request request) {
    DataInvocation call = request.call;
    boolean hasFormat = call.count() > 3 && call.is(2, "FORMAT");
    int pathIndex = hasFormat ? 4 : 2;
    RespForm form = hasFormat ? popForm(request) : null;
    long index =
        call.count() > pathIndex + 1 && call.isInteger(pathIndex + 1)
            ? call.integer(pathIndex + 1)
            : -1;
    Document document = request.writeExisting();
    JsonPath path = request.path(pathIndex);
    Update<Value> update = arrays(request, document, path);
    for (Value array : update.targets()) {
      // The element is copied, printed and sent. That cannot be refused once it is removed.
      Value element = popped(array, index);
      long bytes = element == null ? 0 : element.totalBytes();
      request.budget.spend(bytes / Budget.BYTES_PER_STEP);
      request.budget.reserve(4 * bytes);
    }
    update.run(
        "json.arrpop",
        path.isLegacy(),
        array -> {
          Value element = popped(array, index);
          if (element == null) {
            return null;
          }
          Value copy = Packer.small().copy(element).value();
          document.removeRange(array, element.position, element.position + 1);
          return copy;
        });
    update.reply(
        element -> {
          if (form == null || form.isText(element)) {
            request.print(element, JsonPrinter.Style.COMPACT).writeTo(request.reply());
          } else {
            form.write(element, request.reply());
          }
        });
  }

  private static RespForm popForm(Request request) {
    RespForm form = RespForm.named(request.call.arguments().text(3, 16), "STRINGS");
    // Replicas and the AOF apply the command over RESP2.
    if (request.reply().protocol() == 2 && !request.call.isReplayed()) {
      throw RespForm.NEEDS_RESP3;
    }
    if (form != null && request.isLegacy(4)) {
      throw new CommandError("Legacy paths are supported only with FORMAT STRINGS");
    }
    return form;
  }

  private static Value popped(Value array, long index) {
    int length = array.length();
    return length == 0 ? null : array.entry(clamp(index, length, length - 1));
  }

  static final CommandSpec ARRTRIM =
      Request.writing("json.arrtrim", 5, "1.0.0")
          .arguments(
              Request.KEY, Request.PATH, arg("start", Type.INTEGER), arg("stop", Type.INTEGER))
          .summary("Trims the JSON arrays at a path to a range of indexes.")
          .handler((DataInvocation call) -> trim(new Request(call)));

  private static void trim(Request request) {
    long start = request.integer(3);
    long stop = request.integer(4);
    Document document = request.writeExisting();
    Update<Integer> update = arrays(request, document, request.path(2));
    update.run(
        "json.arrtrim",
        false,
        array -> {
          int length = array.length();
          int from = clamp(start, length, length);
          int to = length == 0 ? 0 : Math.max(from, clamp(stop, length, length - 1) + 1);
          document.removeRange(array, to, length);
          document.removeRange(document.refresh(array), 0, from);
          return to - from;
        });
    update.reply(length -> request.reply().integer(length));
  }
}
