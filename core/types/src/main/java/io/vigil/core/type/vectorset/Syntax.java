package io.vigil.core.type.vectorset;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeySpec;
import java.util.Locale;

/** What the commands share: parts of their declarations, and a cursor over their arguments. */
final class Syntax {
  static final CommandError INVALID_VECTOR = new CommandError("ERR invalid vector specification");

  private static final int MAX_EF = 1_000_000;

  private final DataInvocation call;
  private final Arguments arguments;
  private int at = 2;

  /** Starts after the key. */
  Syntax(DataInvocation call) {
    this.call = call;
    this.arguments = call.arguments();
  }

  static CommandSpec.Builder writing(String name, int arity) {
    return declare(name, arity)
        .flags(CommandFlag.WRITE)
        .keys(KeySpec.key(1).rw().access().update());
  }

  static CommandSpec.Builder reading(String name, int arity) {
    return declare(name, arity).flags(CommandFlag.READONLY).keys(KeySpec.key(1).ro().access());
  }

  private static CommandSpec.Builder declare(String name, int arity) {
    return CommandSpec.command(name).module(BundledModule.VECTORSET).since("8.0.0").arity(arity);
  }

  static ArgumentSpec string(String name) {
    return arg(name, ArgumentSpec.Type.STRING);
  }

  static ArgumentSpec integer(String name) {
    return arg(name, ArgumentSpec.Type.INTEGER);
  }

  static ArgumentSpec keyword(String token) {
    return flag(token.toLowerCase(Locale.ROOT), token);
  }

  static ArgumentSpec components() {
    return block("values", integer("num"), arg("value", ArgumentSpec.Type.DOUBLE).multiple())
        .token("VALUES");
  }

  static CommandError wrongDimension(float[] vector, Shape shape) {
    return new CommandError(
        "ERR Vector dimension mismatch - got "
            + vector.length
            + " but set has "
            + shape.dimension());
  }

  /** With the digits of Redis 8, whichever version the server reports. */
  static void replyDouble(ReplyWriter reply, double value) {
    reply.doubleValue(value, RedisVersion.V8);
  }

  boolean hasMore() {
    return at < arguments.count();
  }

  /** Consumes the next argument if it is the keyword. */
  boolean accept(String keyword) {
    boolean found = hasMore() && call.is(at, keyword);
    at += found ? 1 : 0;
    return found;
  }

  /** As {@link #accept}, if a value follows. */
  boolean acceptOption(String keyword) {
    return at + 1 < arguments.count() && accept(keyword);
  }

  /** Consumes an argument and returns its index. */
  int next() {
    return at++;
  }

  long nextInteger(long least, long most, String name) {
    long value = call.isInteger(at) ? call.integer(at++) : least - 1;
    if (value < least || value > most) {
      throw new CommandError("ERR invalid " + name);
    }
    return value;
  }

  int nextEf() {
    return (int) nextInteger(1, MAX_EF, "EF");
  }

  int nextDimension() {
    return (int) nextInteger(1, Shape.MAX_DIMENSION, "vector specification");
  }

  /** NaN if it is missing or no number. */
  double nextDouble() {
    return hasMore()
        ? Numbers.parseDouble(arguments.array(at), arguments.offset(at), arguments.length(at++))
        : Double.NaN;
  }

  float[] nextVector() {
    float[] vector;
    if (acceptOption("VALUES")) {
      vector = new float[nextDimension()];
      for (int i = 0; i < vector.length; i++) {
        vector[i] = (float) nextDouble();
      }
    } else {
      int bytes = acceptOption("FP32") ? arguments.length(at) : 0;
      if (bytes == 0 || bytes % Float.BYTES != 0 || bytes / Float.BYTES > Shape.MAX_DIMENSION) {
        throw INVALID_VECTOR;
      }
      vector = new float[bytes / Float.BYTES];
      Embedding.littleEndian(arguments.copy(at++)).asFloatBuffer().get(vector);
    }
    for (float component : vector) {
      if (!Float.isFinite(component) && !call.origin().mustObey()) {
        throw INVALID_VECTOR;
      }
    }
    return vector;
  }

  /** The node that an argument names, or NONE. The set may be null. */
  static int element(DataInvocation call, VectorSet set, int index) {
    return set == null ? NameIndex.NONE : set.names.find(copy(call, index));
  }

  static byte[] copy(DataInvocation call, int index) {
    call.useBuffer(call.arguments().length(index));
    return call.arguments().copy(index);
  }
}
