package io.vigil.core.type.json;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** JSON.GET and JSON.MGET. */
final class JsonGetCommands {
  private JsonGetCommands() {}

  static List<CommandSpec> all() {
    return List.of(GET, MGET);
  }

  static final CommandSpec GET =
      Request.reading("json.get", -2, "1.0.0")
          .arguments(
              Request.KEY,
              arg("indent", Type.STRING).token("INDENT").optional(),
              arg("newline", Type.STRING).token("NEWLINE").optional(),
              arg("space", Type.STRING).token("SPACE").optional(),
              oneOf(
                      "format",
                      flag("string", "STRING"),
                      flag("expand1", "EXPAND1"),
                      flag("expand", "EXPAND"))
                  .token("FORMAT")
                  .optional(),
              Request.PATH.optional().multiple())
          .summary("Returns the values at one or more paths of a JSON document.")
          .handler((DataInvocation call) -> get(new Request(call)));

  private static final class Options {
    JsonPrinter.Style style = JsonPrinter.Style.COMPACT;
    RespForm form;

    /** The indexes of the paths among the arguments. */
    final int[] paths;

    int pathCount;

    Options(DataInvocation call) {
      paths = new int[call.count() - 2];
      for (int i = 2; i < call.count(); i++) {
        if (call.is(i, "FORMAT")) {
          format(call, ++i);
        } else if (call.is(i, "INDENT")) {
          style = new JsonPrinter.Style(text(call, ++i), style.newline(), style.space());
        } else if (call.is(i, "NEWLINE")) {
          style = new JsonPrinter.Style(style.indent(), text(call, ++i), style.space());
        } else if (call.is(i, "SPACE")) {
          style = new JsonPrinter.Style(style.indent(), style.newline(), text(call, ++i));
        } else if (!call.is(i, "NOESCAPE")) {
          paths[pathCount++] = i;
        }
      }
    }

    /** RESP2 refuses the option before a path and ignores it after one. */
    private void format(DataInvocation call, int index) {
      boolean resp3 = call.reply().protocol() == 3;
      if (!resp3 && pathCount == 0) {
        throw RespForm.NEEDS_RESP3;
      }
      RespForm named =
          RespForm.named(new String(text(call, index), StandardCharsets.ISO_8859_1), "STRING");
      form = resp3 ? named : null;
    }

    private static byte[] text(DataInvocation call, int index) {
      if (index == call.count()) {
        throw call.wrongArity();
      }
      return call.arguments().copy(index);
    }
  }

  private static void get(Request request) {
    Options options = new Options(request.call);
    Document document = request.read(1);
    if (!document.exists()) {
      request.reply().nil();
    } else if (options.form != null) {
      expand(request, document.root(), options);
    } else if (options.pathCount > 1) {
      severalPaths(request, document.root(), options).writeTo(request.reply());
    } else {
      JsonPath path =
          options.pathCount == 0 ? JsonPath.LEGACY_ROOT : request.path(options.paths[0]);
      TextBuffer text = onePath(request, document.root(), path, options.style);
      if (text == null) {
        throw Request.NO_PATH;
      }
      text.writeTo(request.reply());
    }
  }

  /** Null if a legacy path has no match. */
  private static TextBuffer onePath(
      Request request, Value root, JsonPath path, JsonPrinter.Style style) {
    List<Value> matches = path.find(root, request.budget);
    if (path.isLegacy()) {
      return matches.isEmpty() ? null : request.print(matches.get(0), style);
    }
    TextBuffer text = new TextBuffer(request.budget);
    new JsonPrinter(text, style).list(matches);
    return text;
  }

  /** An object with a member for each valid path. One JSONPath makes all of them count as such. */
  private static TextBuffer severalPaths(Request request, Value root, Options options) {
    Arguments arguments = request.call.arguments();
    boolean legacy = Arrays.stream(options.paths, 0, options.pathCount).allMatch(request::isLegacy);
    TextBuffer text = new TextBuffer(request.budget);
    JsonPrinter printer = new JsonPrinter(text, options.style);
    Set<String> seen = new LinkedHashSet<>();
    printer.open('{');
    for (int i = 0; i < options.pathCount; i++) {
      int index = options.paths[i];
      JsonPath path = PathParser.parseOrNull(arguments, index);
      if (path == null || !seen.add(arguments.text(index))) {
        continue;
      }
      request.budget.reserve(Matches.MATCH_BYTES + arguments.length(index));
      List<Value> matches = path.find(root, request.budget);
      Packer name =
          Packer.small()
              .string(arguments.array(index), arguments.offset(index), arguments.length(index));
      printer.member(seen.size() == 1, name.value());
      if (!legacy) {
        printer.list(matches);
      } else if (matches.isEmpty()) {
        throw Request.NO_PATH;
      } else {
        printer.value(matches.get(0));
      }
    }
    printer.close('}', seen.isEmpty());
    return text;
  }

  /** An array of matches for each path. Everything that can fail precedes the reply. */
  private static void expand(Request request, Value root, Options options) {
    List<List<Value>> groups = new ArrayList<>();
    for (int i = 0; i < Math.max(1, options.pathCount); i++) {
      JsonPath path = options.pathCount == 0 ? JsonPath.ROOT : request.path(options.paths[i]);
      groups.add(path.find(root, request.budget));
    }
    List<Value> all = groups.stream().flatMap(List::stream).toList();
    request.chargeFor(all);
    List<TextBuffer> texts = new ArrayList<>();
    for (Value match : all) {
      texts.add(options.form.isText(match) ? request.print(match, options.style) : null);
    }
    ReplyWriter reply = request.reply();
    reply.array(groups.size());
    int next = 0;
    for (List<Value> matches : groups) {
      reply.array(matches.size());
      for (Value match : matches) {
        TextBuffer text = texts.get(next++);
        if (text == null) {
          options.form.write(match, reply);
        } else {
          text.writeTo(reply);
        }
      }
    }
  }

  static final CommandSpec MGET =
      Request.declare("json.mget", -3, "1.0.0", CommandFlag.READONLY)
          .routing(Routing.ONE_SLOT)
          .keys(key(1).ro().notes("The key containing the JSON document"))
          .actualKeys(JsonGetCommands::findKeys)
          .arguments(Request.KEY.multiple(), Request.PATH)
          .summary("Returns the values at one path of several JSON documents.")
          .handler((DataInvocation call) -> getMany(new Request(call)));

  private static boolean findKeys(Arguments arguments, int base, KeyPositions result) {
    for (int i = base + 1; i < arguments.count() - 1; i++) {
      result.add(i, KeyFlag.RO.mask() | KeyFlag.ACCESS.mask());
    }
    return true;
  }

  private static void getMany(Request request) {
    DataInvocation call = request.call;
    JsonPath path = PathParser.parseOrNull(call.arguments(), call.count() - 1);
    List<TextBuffer> texts = new ArrayList<>();
    // A key that is named again is not searched again.
    Map<ByteString, TextBuffer> byKey = new TreeMap<>();
    for (int i = 1; i < call.count() - 1; i++) {
      long record = call.database().lookupRead(call.arguments(), i);
      if (path == null || record == 0 || call.database().type(record) != JsonValues.TYPE) {
        texts.add(null);
        continue;
      }
      ByteString key = ByteString.copyOf(call.arguments(), i);
      TextBuffer text = byKey.get(key);
      if (text != null) {
        text.addUse();
      } else if (!byKey.containsKey(key)) {
        text = onePath(request, request.open(i, record).root(), path, JsonPrinter.Style.COMPACT);
        byKey.put(key, text);
      }
      texts.add(text);
    }
    byKey.clear();
    call.reply().array(texts.size());
    for (int i = 0; i < texts.size(); i++) {
      TextBuffer text = texts.set(i, null);
      if (text == null) {
        call.reply().nil();
      } else {
        text.writeTo(call.reply());
      }
    }
  }
}
