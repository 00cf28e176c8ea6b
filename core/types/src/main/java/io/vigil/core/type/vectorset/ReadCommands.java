package io.vigil.core.type.vectorset;

import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.type.vectorset.Syntax.integer;
import static io.vigil.core.type.vectorset.Syntax.keyword;
import static io.vigil.core.type.vectorset.Syntax.string;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.vector.Encoding;
import io.vigil.core.vector.Probe;
import java.util.BitSet;
import java.util.List;

/** The commands that read a vector set without searching it. */
final class ReadCommands {
  private static final int STEPS_PER_DRAW = 10;

  private ReadCommands() {}

  static List<CommandSpec> all() {
    return List.of(VCARD, VDIM, VINFO, VISMEMBER, VGETATTR, VEMB, VLINKS, VRANDMEMBER, VRANGE);
  }

  static final CommandSpec VCARD =
      Syntax.reading("vcard", 2)
          .flags(CommandFlag.FAST)
          .arguments(keyArg("key"))
          .summary("Returns the number of elements in a vector set.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> count(call));

  private static void count(DataInvocation call) {
    VectorSet set = VectorSetValues.forReading(call);
    call.reply().integer(set == null ? 0 : set.count());
  }

  static final CommandSpec VDIM =
      Syntax.reading("vdim", 2)
          .flags(CommandFlag.FAST)
          .arguments(keyArg("key"))
          .summary("Returns the dimension of the stored vectors.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> dimension(call));

  private static void dimension(DataInvocation call) {
    VectorSet set = VectorSetValues.forReading(call);
    if (set == null) {
      throw new CommandError("ERR key does not exist");
    }
    call.reply().integer(set.shape.dimension());
  }

  static final CommandSpec VINFO =
      Syntax.reading("vinfo", 2)
          .flags(CommandFlag.FAST)
          .arguments(keyArg("key"))
          .summary("Returns the options and the size of a vector set.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> info(call));

  private static void info(DataInvocation call) {
    VectorSet set = VectorSetValues.forReading(call);
    ReplyWriter reply = call.reply();
    if (set == null) {
      reply.nullArray();
      return;
    }
    reply.map(9);
    reply.simple("quant-type");
    reply.simple(set.shape.encodingName());
    reply.simpleField("hnsw-m", set.shape.m());
    reply.simpleField("vector-dim", set.shape.dimension());
    reply.simpleField("projection-input-dim", set.shape.inputDimension());
    reply.simpleField("size", set.count());
    reply.simpleField("max-level", set.graph.topLevel());
    reply.simpleField("attributes-count", set.elements.withAttributes());
    // In Redis these two are counters of the process, which replicas do not share.
    reply.simpleField("vset-uid", 0);
    reply.simpleField("hnsw-max-node-uid", set.count());
  }

  static final CommandSpec VISMEMBER =
      Syntax.reading("vismember", 3)
          .since("8.2.0")
          .arguments(keyArg("key"), string("element"))
          .summary("Returns whether an element is in a vector set.")
          .complexity("O(log(N)) where N is the number of elements.")
          .handler((DataInvocation call) -> isMember(call));

  private static void isMember(DataInvocation call) {
    call.reply().bool(Syntax.element(call, VectorSetValues.forReading(call), 2) != NameIndex.NONE);
  }

  static final CommandSpec VGETATTR =
      Syntax.reading("vgetattr", 3)
          .flags(CommandFlag.FAST)
          .arguments(keyArg("key"), string("element"))
          .summary("Returns the attributes of an element.")
          .complexity("O(log(N)) where N is the number of elements.")
          .handler((DataInvocation call) -> attributes(call));

  private static void attributes(DataInvocation call) {
    VectorSet set = VectorSetValues.forReading(call);
    int node = Syntax.element(call, set, 2);
    ReplyWriter reply = call.reply();
    if (node == NameIndex.NONE) {
      reply.nil();
      return;
    }
    set.elements.replyAttributes(node, reply);
  }

  static final CommandSpec VEMB =
      Syntax.reading("vemb", -3)
          .flags(CommandFlag.FAST)
          .arguments(keyArg("key"), string("element"), keyword("RAW").optional())
          .summary("Returns the vector of an element.")
          .complexity("O(log(N)) where N is the number of elements.")
          .handler((DataInvocation call) -> embedding(call));

  private static void embedding(DataInvocation call) {
    for (int i = 3; i < call.count(); i++) {
      if (!call.is(i, "RAW")) {
        throw new CommandError("ERR invalid option");
      }
    }
    VectorSet set = VectorSetValues.forReading(call);
    int node = Syntax.element(call, set, 2);
    ReplyWriter reply = call.reply();
    if (node == NameIndex.NONE) {
      reply.nil();
      return;
    }
    Embedding vector = set.embedding(node);
    if (call.count() == 3) {
      reply.array(set.shape.dimension());
      for (float component : vector.decode()) {
        Syntax.replyDouble(reply, component);
      }
      return;
    }
    boolean hasRange = set.shape.encoding() == Encoding.Q8;
    reply.array(hasRange ? 4 : 3);
    reply.simple(set.shape.encodingName());
    reply.bulk(vector.probe().bytes(), 0, set.shape.componentBytes());
    Syntax.replyDouble(reply, vector.norm());
    if (hasRange) {
      Syntax.replyDouble(reply, vector.range());
    }
  }

  static final CommandSpec VLINKS =
      Syntax.reading("vlinks", -3)
          .flags(CommandFlag.FAST)
          .arguments(keyArg("key"), string("element"), keyword("WITHSCORES").optional())
          .summary("Returns an element's neighbors on each level of the graph, from the top.")
          .complexity("O(log(N)) where N is the number of elements.")
          .handler((DataInvocation call) -> links(call));

  private static void links(DataInvocation call) {
    boolean withScores = call.count() == 4 && call.is(3, "WITHSCORES");
    if (call.count() > 3 && !withScores) {
      throw new CommandError(call.command().arityError());
    }
    VectorSet set = VectorSetValues.forReading(call);
    int node = Syntax.element(call, set, 2);
    ReplyWriter reply = call.reply();
    if (node == NameIndex.NONE) {
      reply.nil();
      return;
    }
    Probe probe = set.graph.vector(node);
    reply.array(set.graph.level(node) + 1L);
    for (int level = set.graph.level(node); level >= 0; level--) {
      int[] links = set.graph.links(node, level);
      if (withScores) {
        reply.map(links.length);
      } else {
        reply.array(links.length);
      }
      for (int link : links) {
        set.elements.name(link).writeTo(reply);
        if (withScores) {
          Syntax.replyDouble(reply, 1 - set.graph.distance(probe, link) / 2);
        }
      }
    }
  }

  static final CommandSpec VRANDMEMBER =
      Syntax.reading("vrandmember", -2)
          .tips("nondeterministic_output")
          .arguments(keyArg("key"), integer("count").optional())
          .summary("Returns random elements; a negative count allows repeats.")
          .complexity("O(N) where N is the number of elements returned.")
          .handler((DataInvocation call) -> random(call));

  private static void random(DataInvocation call) {
    if (call.count() > 3) {
      throw new CommandError(call.command().arityError());
    }
    boolean single = call.count() == 2;
    long count =
        single ? -1 : call.integer(2, new CommandError("ERR COUNT value is not an integer"));
    VectorSet set = count == 0 ? null : VectorSetValues.forReading(call);
    int size = set == null ? 0 : set.graph.count();
    int draws = size == 0 ? 0 : Math.abs(Arithmetic.clamp(count, -Integer.MAX_VALUE, size));
    new WorkLimit(call).spend((long) STEPS_PER_DRAW * Math.max(0, draws - size));
    ReplyWriter reply = call.reply();
    if (!single) {
      reply.array(draws);
    } else if (size == 0) {
      reply.nil();
    }
    // Floyd's sampling: each draw has one more node to choose from, which replaces a repeat.
    BitSet drawn = new BitSet();
    for (int left = draws; left > 0 && !reply.output().isOverflown(); left--) {
      int node = call.rng().nextInt(count < 0 ? size : size - left + 1);
      if (count > 1) {
        node = drawn.get(node) ? size - left : node;
        drawn.set(node);
      }
      set.elements.name(node).writeTo(reply);
    }
  }

  static final CommandSpec VRANGE =
      Syntax.reading("vrange", -4)
          .since("8.4.0")
          .arguments(keyArg("key"), string("start"), string("end"), integer("count").optional())
          .summary("Returns the elements in a lexicographical range.")
          .complexity("O(log(N)+M) with N elements, of which M are returned.")
          .handler((DataInvocation call) -> range(call));

  private static void range(DataInvocation call) {
    if (call.count() > 5) {
      throw new CommandError(call.command().arityError());
    }
    long limit =
        call.count() == 4 ? -1 : call.integer(4, new CommandError("ERR invalid COUNT value"));
    Bound start = Bound.parse(call, 2, "start");
    Bound end = Bound.parse(call, 3, "end");
    if (start.kind == '+' || end.kind == '-') {
      throw new CommandError("ERR '-' can only be used as first argument, '+' only as second");
    }
    VectorSet set = VectorSetValues.forReading(call);
    ReplyWriter reply = call.reply();
    ReplyWriter.Deferred length = reply.deferred();
    long[] count = {0};
    if (set != null && limit != 0) {
      set.names.visit(
          node -> start.admits(set, node, 1),
          node -> {
            if (!end.admits(set, node, -1)) {
              return false;
            }
            set.elements.name(node).writeTo(reply);
            return ++count[0] != limit;
          });
    }
    reply.setArray(length, count[0]);
  }

  private record Bound(int kind, ByteString name) {
    static Bound parse(DataInvocation call, int index, String which) {
      Arguments arguments = call.arguments();
      int length = arguments.length(index);
      int kind = length == 0 ? 0 : arguments.byteAt(index, 0);
      if ((length == 1 ? "-+" : "[(").indexOf(kind) < 0) {
        throw new CommandError("ERR invalid " + which + " range format");
      }
      call.useBuffer(length);
      return new Bound(
          kind, ByteString.copyOf(arguments.array(index), arguments.offset(index) + 1, length - 1));
    }

    /** {@code direction} is 1 for a lower bound and -1 for an upper one. */
    boolean admits(VectorSet set, int node, int direction) {
      return name.length() == 0
          || direction * set.elements.compareName(node, name.array()) >= (kind == '(' ? 1 : 0);
    }
  }
}
