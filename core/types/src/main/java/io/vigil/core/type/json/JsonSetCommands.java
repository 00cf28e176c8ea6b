package io.vigil.core.type.json;

import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Sequences;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** JSON.SET, JSON.MSET and JSON.MERGE. */
final class JsonSetCommands {
  private JsonSetCommands() {}

  static List<CommandSpec> all() {
    return List.of(SET, MSET, MERGE);
  }

  static final CommandSpec SET =
      Request.growing("json.set", -4, "1.0.0")
          .arguments(
              Request.KEY,
              Request.PATH,
              Request.VALUE,
              oneOf("condition", flag("nx", "NX"), flag("xx", "XX")).optional(),
              oneOf(
                      "precision",
                      flag("fp16", "FP16"),
                      flag("bf16", "BF16"),
                      flag("fp32", "FP32"),
                      flag("fp64", "FP64"))
                  .token("FPHA")
                  .optional())
          .summary("Sets the value at a path of a JSON document, or creates the document.")
          .handler((DataInvocation call) -> assign(call, Assignment.Mode.SET, "json.set"));

  static final CommandSpec MERGE =
      Request.growing("json.merge", -4, "2.6.0")
          .arguments(Request.KEY, Request.PATH, Request.VALUE)
          .summary("Applies a JSON Merge Patch at a path of a JSON document.")
          .handler((DataInvocation call) -> assign(call, Assignment.Mode.MERGE, "json.merge"));

  private static void assign(DataInvocation call, Assignment.Mode plain, String event) {
    Assignment.Mode mode = plain;
    Precision precision = null;
    for (int i = 4; i < call.count(); i++) {
      if (mode == Assignment.Mode.SET && (call.is(i, "NX") || call.is(i, "XX"))) {
        mode = call.is(i, "NX") ? Assignment.Mode.SET_IF_MISSING : Assignment.Mode.SET_IF_PRESENT;
      } else if (call.is(i, "FORMAT")) {
        if (!List.of("JSON", "STRING").contains(optionValue(call, ++i))) {
          throw new CommandError("ERR wrong format");
        }
      } else if (plain == Assignment.Mode.SET && call.is(i, "FPHA")) {
        precision = precision(optionValue(call, ++i));
      } else {
        throw CommandError.SYNTAX;
      }
    }
    Request request = new Request(call);
    Document document = request.write(1);
    JsonParser.Parsed value = request.parser(3).withArraysOf(precision).parse();
    Assignment assignment = new Assignment(request, document, request.path(2), value, mode);
    if (assignment.changesAnything()) {
      assignment.apply();
      request.changed(event, 1);
      call.reply().ok();
      return;
    }
    if (document.exists()) {
      request.finish(event, false);
    }
    call.reply().nil();
  }

  private static String optionValue(DataInvocation call, int index) {
    if (index == call.count()) {
      throw call.wrongArity();
    }
    return call.arguments().text(index, 16).toUpperCase(Locale.ROOT);
  }

  private static Precision precision(String name) {
    return switch (name) {
      case "FP16" -> Precision.F16;
      case "BF16" -> Precision.BF16;
      case "FP32" -> Precision.F32;
      case "FP64" -> Precision.F64;
      default -> throw new CommandError("ERR invalid FPHA type");
    };
  }

  static final CommandSpec MSET =
      Request.declare("json.mset", -4, "2.6.0", CommandFlag.WRITE, CommandFlag.DENYOOM)
          .routing(Routing.ONE_SLOT)
          .keys(key(1).range(-1, 3, 0).rw())
          .arguments(block("triplet", Request.KEY, Request.PATH, Request.VALUE).multiple())
          .summary("Sets values in several JSON documents.")
          .handler((DataInvocation call) -> setMany(Request.ofSeveralKeys(call)));

  private static void setMany(Request request) {
    DataInvocation call = request.call;
    if (call.count() % 3 != 1) {
      throw call.wrongArity();
    }
    List<JsonParser.Parsed> values = new ArrayList<>();
    long bytes = 0;
    for (int index = 1; index < call.count(); index += 3) {
      Document document = request.write(index);
      request.budget.reserve(Matches.MATCH_BYTES);
      values.add(request.parser(index + 2).parse());
      bytes += plan(request, document, index, Sequences.last(values)).addedBytes();
    }
    request.budget.requireRoom(bytes);
    // Each report indexes the whole document, so it follows the last change.
    Set<ByteString> written = new LinkedHashSet<>();
    try {
      applyTriplets(call, values, written);
    } finally {
      written.forEach(key -> call.modified(key.array()));
    }
  }

  private static void applyTriplets(
      DataInvocation call, List<JsonParser.Parsed> values, Set<ByteString> written) {
    Request again = Request.ofSeveralKeys(call);
    for (int index = 1; index < call.count(); index += 3) {
      // Planned again, because an earlier triplet may have changed the same document.
      Assignment assignment;
      try {
        again.budget.release(again.budget.reservedBytes());
        assignment = plan(again, again.write(index), index, values.get(index / 3));
      } catch (CommandError e) {
        if (index == 1) {
          throw e;
        }
        propagateOnly(call, index);
        call.reply().error(e.text());
        return;
      }
      if (assignment.changesAnything()) {
        assignment.apply();
        call.event(NotifyClass.MODULE, "json.mset", index);
      }
      call.dirty(1);
      written.add(ByteString.copyOf(call.arguments(), index));
    }
    call.reply().ok();
  }

  private static Assignment plan(
      Request request, Document document, int index, JsonParser.Parsed value) {
    return new Assignment(request, document, request.path(index + 1), value, Assignment.Mode.SET);
  }

  /** Propagates the first {@code count} arguments, whose triplets have been applied. */
  private static void propagateOnly(DataInvocation call, int count) {
    Arguments all = call.arguments();
    Arguments applied = new Arguments();
    for (int i = 0; i < count; i++) {
      applied.add(all.array(i), all.offset(i), all.length(i));
    }
    call.rewrite(applied);
  }
}
