package io.vigil.core.type.json;

import static io.vigil.core.spec.ArgumentSpec.arg;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/** The commands that change numbers, booleans and strings in place. */
final class JsonScalarCommands {
  private static final CommandError NO_NUMBER = Request.noPathOr("does not contains a number");
  private static final CommandError NO_BOOLEAN = Request.noPathOr("not a bool");
  private static final CommandError NO_STRING = Request.noPathOr("not a string");
  private static final CommandError OVERFLOW = new CommandError("ERR numeric overflow");
  private static final CommandError NOT_FINITE = new CommandError("ERR result is not a number");

  private JsonScalarCommands() {}

  static List<CommandSpec> all() {
    return List.of(
        Arithmetic.ADD.declare("Adds to the JSON numbers at a path."),
        Arithmetic.MULTIPLY.declare("Multiplies the JSON numbers at a path."),
        Arithmetic.POWER.declare("Raises the JSON numbers at a path to a power."),
        TOGGLE,
        STRAPPEND);
  }

  private enum Arithmetic {
    ADD("json.numincrby"),
    MULTIPLY("json.nummultby"),
    POWER("json.numpowby");

    final String commandName;

    Arithmetic(String commandName) {
      this.commandName = commandName;
    }

    CommandSpec declare(String summary) {
      return Request.writing(commandName, 4, "1.0.0")
          .arguments(Request.KEY, Request.PATH, arg("value", Type.DOUBLE))
          .summary(summary)
          .handler((DataInvocation call) -> calculate(new Request(call), this));
    }

    Value apply(Value number, Value operand) {
      if (number.isLong() && operand.isLong()) {
        return Packer.small().integer(exact(number.integer(), operand.integer())).value();
      }
      double result =
          switch (this) {
            case ADD -> number.real() + operand.real();
            case MULTIPLY -> number.real() * operand.real();
            case POWER -> StrictMath.pow(number.real(), operand.real());
          };
      if (!Double.isFinite(result)) {
        throw NOT_FINITE;
      }
      if (number.parent != null && Document.isNarrow(number.parent)) {
        double rounded = number.parent.precision().round(result);
        result = Double.isFinite(rounded) ? rounded : result;
      }
      return Packer.small().real(result).value();
    }

    private long exact(long number, long operand) {
      try {
        return switch (this) {
          case ADD -> Math.addExact(number, operand);
          case MULTIPLY -> Math.multiplyExact(number, operand);
          case POWER -> power(number, operand);
        };
      } catch (ArithmeticException e) {
        throw OVERFLOW;
      }
    }

    private static long power(long base, long exponent) {
      if (exponent < 0) {
        throw OVERFLOW;
      }
      if (exponent <= 1) {
        return exponent == 0 ? 1 : base;
      }
      long half = power(base, exponent / 2);
      return Math.multiplyExact(Math.multiplyExact(half, half), exponent % 2 == 0 ? 1 : base);
    }
  }

  private static void calculate(Request request, Arithmetic arithmetic) {
    Document document = request.writeExisting();
    JsonPath path = request.path(2);
    ReplyWriter reply = request.reply();
    Update<Value> update = new Update<>(request, document, path, Kind::isNumeric);
    if (reply.protocol() == 2) {
      update.requireLegacyMatch(NO_NUMBER);
    }
    int targets = update.targets().size();
    Value operand = targets == 0 ? null : request.parser(3).withErrorCode().parse().value();
    if (operand != null && !operand.kind().isNumeric()) {
      throw new CommandError("bad input number");
    }
    request.budget.requireRoom((long) Long.BYTES * targets);
    Update.Operation<Value> operation =
        number -> {
          Value result = arithmetic.apply(number, operand);
          document.replace(number, result);
          return result;
        };
    if (!update.run(arithmetic.commandName, false, operation)) {
      return;
    }
    if (reply.protocol() == 3) {
      update.replyAll(result -> RespForm.EXPAND.write(result, reply));
    } else if (path.isLegacy()) {
      request.print(update.lastResult(), JsonPrinter.Style.COMPACT).writeTo(reply);
    } else {
      Value none = Packer.small().literal(Packed.NULL).value();
      update.results().replaceAll(result -> result == null ? none : result);
      TextBuffer text = new TextBuffer(request.budget);
      new JsonPrinter(text, JsonPrinter.Style.COMPACT).list(update.results());
      text.writeTo(reply);
    }
  }

  static final CommandSpec TOGGLE =
      Request.writing("json.toggle", 3, "2.0.0")
          .arguments(Request.KEY, Request.PATH)
          .summary("Inverts the JSON booleans at a path.")
          .handler((DataInvocation call) -> toggle(new Request(call)));

  private static void toggle(Request request) {
    Document document = request.writeExisting();
    JsonPath path = request.path(2);
    Update<Boolean> update =
        new Update<Boolean>(request, document, path, Kind.BOOLEAN::equals)
            .requireLegacyMatch(NO_BOOLEAN);
    update.run(
        "json.toggle",
        false,
        match -> {
          boolean result = !match.isTrue();
          document.replace(
              match, Packer.small().literal(result ? Packed.TRUE : Packed.FALSE).value());
          return result;
        });
    if (path.isLegacy()) {
      request.reply().bulk(update.lastResult().toString());
    } else {
      update.replyAll(result -> request.reply().integer(result ? 1 : 0));
    }
  }

  static final CommandSpec STRAPPEND =
      Request.growing("json.strappend", -3, "1.0.0")
          .arguments(Request.KEY, Request.PATH.optional(), Request.VALUE)
          .summary("Appends to the JSON strings at a path.")
          .handler((DataInvocation call) -> append(new Request(call)));

  private static void append(Request request) {
    Document document = request.writeExisting();
    boolean hasPath = request.call.count() > 3;
    JsonPath path = hasPath ? request.path(2) : JsonPath.LEGACY_ROOT;
    Update<Integer> update =
        new Update<Integer>(request, document, path, Kind.STRING::equals)
            .requireLegacyMatch(NO_STRING);
    int targets = update.targets().size();
    byte[] suffix = targets == 0 ? new byte[0] : suffix(request, hasPath ? 3 : 2);
    request.budget.requireGrowth(document.bytes(), (long) targets * suffix.length, 0);
    request.chargeForCopies(targets, suffix.length, 1);
    update.run(
        "json.strappend",
        false,
        string -> {
          int length = string.length() + suffix.length;
          document.appendText(string, suffix);
          return length;
        });
    update.reply(length -> request.reply().integer(length));
  }

  private static byte[] suffix(Request request, int index) {
    Value suffix = request.parser(index).withErrorCode().parse().value();
    if (suffix.kind() != Kind.STRING) {
      throw Request.NOT_A_STRING;
    }
    request.budget.reserve(suffix.length());
    return suffix.text();
  }
}
