package io.vigil.core.type.json;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.function.Consumer;

/** The commands that describe the values at a path. */
final class JsonInspectCommands {
  private static final CommandError NO_OBJECT = Request.noPathOr("not an object");

  private JsonInspectCommands() {}

  static List<CommandSpec> all() {
    return List.of(TYPE, STRLEN, ARRLEN, OBJLEN, OBJKEYS, RESP, DEBUG);
  }

  private static CommandSpec.Builder declare(String name, String summary) {
    return Request.reading(name, -2, "1.0.0")
        .arguments(Request.KEY, Request.PATH.optional())
        .summary(summary);
  }

  static final CommandSpec TYPE =
      declare("json.type", "Returns the types of the JSON values at a path.")
          .handler((DataInvocation call) -> type(new Request(call)));

  private static void type(Request request) {
    Document document = request.read(1);
    List<Value> matches =
        document.exists() ? request.path(2).find(document.root(), request.budget) : List.of();
    ReplyWriter reply = request.reply();
    if (reply.protocol() == 3) {
      reply.array(1);
    }
    if (document.exists() && !request.isLegacy(2)) {
      reply.array(matches.size());
      matches.forEach(match -> reply.bulk(match.kind().wireName));
    } else if (matches.isEmpty()) {
      reply.nil();
    } else {
      reply.bulk(matches.get(0).kind().wireName);
    }
  }

  /**
   * A question about values of one kind, with RedisJSON's errors.
   *
   * @param noKey for a JSONPath and a missing key
   * @param noMatch for a legacy path without a match; null for a nil reply
   * @param otherKind for a legacy path whose first match is of another kind
   */
  private record Question(
      Kind kind, CommandError noKey, CommandError noMatch, CommandError otherKind) {
    void answerLength(DataInvocation call) {
      answer(new Request(call), false, value -> call.reply().integer(value.length()));
    }

    void answer(Request request, boolean readsWhole, Consumer<Value> writer) {
      Document document = request.read(1);
      ReplyWriter reply = request.reply();
      if (!document.exists()) {
        refuse(request.isLegacy(2) ? null : noKey, reply);
        return;
      }
      List<Value> matches = request.path(2).find(document.root(), request.budget);
      if (!request.isLegacy(2)) {
        request.chargeFor(readsWhole ? matches : List.of());
        reply.array(matches.size());
        for (Value match : matches) {
          if (match.kind() == kind) {
            writer.accept(match);
          } else {
            reply.nil();
          }
        }
      } else if (matches.isEmpty() || matches.get(0).kind() != kind) {
        refuse(matches.isEmpty() ? noMatch : otherKind, reply);
      } else {
        writer.accept(matches.get(0));
      }
    }

    private static void refuse(CommandError error, ReplyWriter reply) {
      if (error != null) {
        throw error;
      }
      reply.nil();
    }
  }

  private static final Question STRING_LENGTH =
      new Question(Kind.STRING, Request.NO_KEY, Request.NO_PATH, Request.NOT_A_STRING);
  private static final Question ARRAY_LENGTH =
      new Question(Kind.ARRAY, Request.NO_KEY, Request.NO_PATH, Request.NO_ARRAY);
  private static final Question OBJECT_LENGTH =
      new Question(Kind.OBJECT, NO_OBJECT, null, Request.wrongType(Kind.OBJECT));
  private static final Question OBJECT_NAMES =
      new Question(Kind.OBJECT, Request.NO_KEY, null, NO_OBJECT);

  static final CommandSpec STRLEN =
      declare("json.strlen", "Returns the lengths in bytes of the JSON strings at a path.")
          .handler((DataInvocation call) -> STRING_LENGTH.answerLength(call));

  static final CommandSpec ARRLEN =
      declare("json.arrlen", "Returns the lengths of the JSON arrays at a path.")
          .handler((DataInvocation call) -> ARRAY_LENGTH.answerLength(call));

  static final CommandSpec OBJLEN =
      declare("json.objlen", "Returns the numbers of members of the JSON objects at a path.")
          .handler((DataInvocation call) -> OBJECT_LENGTH.answerLength(call));

  static final CommandSpec OBJKEYS =
      declare("json.objkeys", "Returns the member names of the JSON objects at a path.")
          .handler(
              (DataInvocation call) ->
                  OBJECT_NAMES.answer(
                      new Request(call), true, object -> writeNames(object, call.reply())));

  private static void writeNames(Value object, ReplyWriter reply) {
    reply.array(object.length());
    for (Value member = object.first(); member != null; member = member.next()) {
      RespForm.writeString(member.name(), reply);
    }
  }

  static final CommandSpec RESP =
      declare("json.resp", "Returns the JSON values at a path as RESP types.")
          .handler((DataInvocation call) -> resp(new Request(call)));

  private static void resp(Request request) {
    Document document = request.read(1);
    if (document.exists()) {
      replyEach(request, document, 2, value -> RespForm.TAGGED.write(value, request.reply()));
    } else {
      request.reply().nil();
    }
  }

  private static void replyEach(
      Request request, Document document, int pathIndex, Consumer<Value> writer) {
    List<Value> matches = request.path(pathIndex).find(document.root(), request.budget);
    if (!request.isLegacy(pathIndex)) {
      request.chargeFor(matches);
      request.reply().array(matches.size());
      matches.forEach(writer);
    } else if (matches.isEmpty()) {
      throw Request.NO_PATH;
    } else {
      writer.accept(matches.get(0));
    }
  }

  static final CommandSpec DEBUG =
      Request.declare("json.debug", -2, "1.0.0", CommandFlag.READONLY)
          .routing(Routing.ONE_SLOT)
          .actualKeys(JsonInspectCommands::findKey)
          .arguments(
              oneOf(
                  "subcommand",
                  block("memory", arg("key", Type.STRING), Request.PATH.optional()).token("MEMORY"),
                  flag("help", "HELP")))
          .summary("Reports the memory that the JSON values at a path take.")
          .handler((DataInvocation call) -> debug(new Request(call)));

  private static boolean findKey(Arguments arguments, int base, KeyPositions result) {
    if (arguments.count() > base + 2 && arguments.is(base + 1, "MEMORY")) {
      result.add(base + 2, KeyFlag.RO.mask() | KeyFlag.ACCESS.mask());
    }
    return true;
  }

  private static void debug(Request request) {
    DataInvocation call = request.call;
    ReplyWriter reply = call.reply();
    if (call.is(1, "HELP")) {
      reply.array(2);
      reply.bulk("MEMORY <key> [path] - reports memory usage");
      reply.bulk("HELP                - this message");
      return;
    }
    if (!call.is(1, "MEMORY")) {
      throw new CommandError("ERR unknown subcommand - try `JSON.DEBUG HELP`");
    }
    if (call.count() < 3) {
      throw call.wrongArity();
    }
    Document document = request.read(2);
    if (document.exists()) {
      replyEach(
          request,
          document,
          3,
          value -> reply.integer(value.parent == null ? document.bytes() : value.totalBytes()));
    } else if (request.isLegacy(3)) {
      reply.integer(0);
    } else {
      reply.emptyArray();
    }
  }
}
