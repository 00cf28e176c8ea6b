package io.vigil.core.type.vectorset;

import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.type.vectorset.Syntax.integer;
import static io.vigil.core.type.vectorset.Syntax.keyword;
import static io.vigil.core.type.vectorset.Syntax.string;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.vector.Encoding;
import java.util.List;

/** VADD, VREM and VSETATTR. They are deterministic and propagate as they are. */
final class WriteCommands {
  private static final int DEFAULT_EF = 200;

  /** Names and attributes are copied and parsed in one step. */
  private static final int MAX_STRING_BYTES = 4 << 20;

  private WriteCommands() {}

  static List<CommandSpec> all() {
    return List.of(VADD, VREM, VSETATTR);
  }

  static final CommandSpec VADD =
      Syntax.writing("vadd", -5)
          .flags(CommandFlag.DENYOOM)
          .growth(1, (command, arguments, database, longest) -> growth(arguments, database))
          .arguments(
              keyArg("key"),
              integer("dim").token("REDUCE").optional(),
              oneOf("vector", string("blob").token("FP32"), Syntax.components()),
              string("element"),
              keyword("CAS").optional(),
              oneOf("quantization", keyword("NOQUANT"), keyword("Q8"), keyword("BIN")).optional(),
              integer("build-exploration-factor").token("EF").optional(),
              string("attributes").token("SETATTR").optional(),
              integer("numlinks").token("M").optional())
          .summary("Adds an element to a vector set, or replaces its vector.")
          .complexity("O(log(N)) where N is the number of elements.")
          .handler((DataInvocation call) -> add(call));

  /** An estimate from unchecked arguments: the vector as floats, its links, and a new matrix. */
  private static long growth(Arguments arguments, Database database) {
    long components = Math.max(arguments.count(), arguments.totalBytes() / Float.BYTES);
    long rows = 0;
    if (arguments.is(2, "REDUCE") && database.peek(arguments, 1) == 0) {
      rows = Numbers.parseLong(arguments.array(3), arguments.offset(3), arguments.length(3), 0);
    }
    long floats = (1L + Arithmetic.clamp(rows, 0, Shape.MAX_DIMENSION)) * components;
    return 2L * VectorSet.OBJECT_BYTES
        + Math.min(floats * Float.BYTES, Projection.MAX_MATRIX_BYTES);
  }

  private static void add(DataInvocation call) {
    Syntax in = new Syntax(call);
    int reduced = in.acceptOption("REDUCE") ? in.nextDimension() : 0;
    float[] vector = in.nextVector();
    if (reduced > vector.length && !call.origin().mustObey()) {
      throw Syntax.INVALID_VECTOR;
    }
    if (!in.hasMore()) {
      throw new CommandError(call.command().arityError());
    }
    byte[] name = stored(call, in.next());
    byte[] attributes = null;
    Encoding encoding = Encoding.Q8;
    int m = Shape.DEFAULT_M;
    int ef = DEFAULT_EF;
    while (in.hasMore()) {
      if (in.acceptOption("EF")) {
        ef = in.nextEf();
      } else if (in.acceptOption("M")) {
        m = (int) in.nextInteger(Shape.MIN_M, Shape.MAX_M, "M");
      } else if (in.acceptOption("SETATTR")) {
        attributes = stored(call, in.next());
      } else if (in.accept("NOQUANT")) {
        encoding = Encoding.FLOAT32;
      } else if (in.accept("Q8")) {
        encoding = Encoding.Q8;
      } else if (in.accept("BIN")) {
        encoding = Encoding.BINARY;
      } else if (!in.accept("CAS")) {
        throw new CommandError("ERR invalid option after element");
      }
    }
    Shape asked =
        reduced == 0
            ? new Shape(vector.length, 0, encoding, m)
            : new Shape(reduced, vector.length, encoding, m);
    VectorSet set = VectorSetValues.forWriting(call);
    if (set == null) {
      set = create(call, asked);
    } else {
      requireMatch(set.shape, asked, vector);
    }
    Embedding embedding =
        Embedding.of(set.shape, reduced == 0 ? vector : Projection.apply(set, vector));
    call.dirty(1);
    boolean isNew = set.put(name, embedding, attributes, ef);
    call.modified(1);
    call.reply().bool(isNew);
  }

  private static VectorSet create(DataInvocation call, Shape shape) {
    if (shape.matrixBytes() > Projection.MAX_MATRIX_BYTES && !call.origin().mustObey()) {
      throw new CommandError("ERR the projection matrix of REDUCE would exceed 32 MiB");
    }
    // The matrix is built on the heap and then copied.
    call.requireRoom(VectorSet.OBJECT_BYTES + 2 * shape.matrixBytes());
    return VectorSetValues.create(call, shape);
  }

  private static void requireMatch(Shape shape, Shape asked, float[] vector) {
    if (asked.encoding() != shape.encoding()) {
      throw new CommandError("ERR asked quantization mismatch with existing vector set");
    }
    if (asked.m() != shape.m()) {
      throw new CommandError("ERR asked M value mismatch with existing vector set");
    }
    if (shape.isReduced()
        ? !asked.isReduced() || asked.dimension() != shape.dimension()
        : vector.length != shape.dimension()) {
      throw Syntax.wrongDimension(vector, shape);
    }
    if (asked.isReduced() && !shape.isReduced()) {
      throw new CommandError("ERR cannot add projection to existing set without projection");
    }
  }

  private static byte[] stored(DataInvocation call, int index) {
    if (call.arguments().length(index) > MAX_STRING_BYTES && !call.origin().mustObey()) {
      throw new CommandError("ERR the name or the attributes of an element exceed 4 MiB");
    }
    return Syntax.copy(call, index);
  }

  static final CommandSpec VREM =
      Syntax.writing("vrem", 3)
          .arguments(keyArg("key"), string("element"))
          .summary("Removes an element from a vector set, and the set with its last element.")
          .complexity("O(log(N)) where N is the number of elements.")
          .handler((DataInvocation call) -> remove(call));

  private static void remove(DataInvocation call) {
    VectorSet set = VectorSetValues.forWriting(call);
    int node = Syntax.element(call, set, 2);
    if (node != NameIndex.NONE) {
      call.dirty(1);
      set.remove(node);
      if (set.count() == 0) {
        VectorSetValues.deleteEmpty(call);
      }
      call.modified(1);
    }
    call.reply().bool(node != NameIndex.NONE);
  }

  static final CommandSpec VSETATTR =
      Syntax.writing("vsetattr", 4)
          .flags(CommandFlag.FAST)
          .arguments(keyArg("key"), string("element"), string("json"))
          .summary("Sets the attributes of an element; an empty string removes them.")
          .complexity("O(log(N)) where N is the number of elements.")
          .handler((DataInvocation call) -> setAttributes(call));

  private static void setAttributes(DataInvocation call) {
    VectorSet set = VectorSetValues.forWriting(call);
    int node = Syntax.element(call, set, 2);
    if (node != NameIndex.NONE) {
      byte[] attributes = stored(call, 3);
      if (attributes.length > 0) {
        call.requireRoom(attributes.length);
      }
      call.dirty(1);
      set.setAttributes(node, attributes);
      call.modified(1);
    }
    call.reply().bool(node != NameIndex.NONE);
  }
}
