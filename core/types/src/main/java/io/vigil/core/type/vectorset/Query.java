package io.vigil.core.type.vectorset;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import io.vigil.core.vector.Probe;
import java.util.Collection;
import java.util.Iterator;

/** The arguments of a VSIM on a set, and the form of its reply. */
final class Query {
  final VectorSet set;
  final Probe probe;
  int count = 10;
  int ef = 100;
  boolean isExact;

  /** Null without FILTER. */
  Filter filter;

  long filterEffort = Long.MAX_VALUE;

  /** The estimated time that {@link #accepts} has taken. */
  long nanos;

  private float epsilon = Float.POSITIVE_INFINITY;
  private boolean withScores;
  private boolean withAttributes;

  record Hit(float distance, int node) implements Comparable<Hit> {
    @Override
    public int compareTo(Hit other) {
      return distance == other.distance
          ? Integer.compare(node, other.node)
          : Float.compare(distance, other.distance);
    }
  }

  Query(DataInvocation call, VectorSet set) {
    this.set = set;
    Syntax in = new Syntax(call);
    probe = Embedding.of(set.shape, vector(call, in)).probe();
    while (in.hasMore()) {
      if (in.accept("WITHSCORES")) {
        withScores = true;
      } else if (in.accept("WITHATTRIBS")) {
        withAttributes = true;
      } else if (in.accept("TRUTH")) {
        isExact = true;
      } else if (in.acceptOption("COUNT")) {
        count = (int) Math.min(in.nextInteger(1, Long.MAX_VALUE, "COUNT"), Integer.MAX_VALUE);
      } else if (in.acceptOption("EF")) {
        ef = in.nextEf();
      } else if (in.acceptOption("EPSILON")) {
        double value = in.nextDouble();
        if (!(value > 0)) {
          throw new CommandError("ERR invalid EPSILON");
        }
        epsilon = (float) value;
      } else if (in.acceptOption("FILTER")) {
        filter = FilterParser.parse(call.arguments().text(in.next(), FilterParser.MAX_BYTES + 1));
      } else if (in.acceptOption("FILTER-EF")) {
        filterEffort = in.nextInteger(1, Long.MAX_VALUE, "FILTER-EF");
      } else if (!in.accept("NOTHREAD")) {
        throw new CommandError("ERR syntax error in VSIM command");
      }
    }
  }

  private float[] vector(DataInvocation call, Syntax in) {
    if (in.accept("ELE")) {
      int node = Syntax.element(call, set, in.next());
      if (node == NameIndex.NONE) {
        throw new CommandError("ERR element not found in set");
      }
      return set.embedding(node).decode();
    }
    float[] vector = in.nextVector();
    boolean fits = vector.length == set.shape.dimension();
    if (set.shape.isReduced() && (!fits || vector.length == set.shape.inputDimension())) {
      return Projection.apply(set, vector);
    }
    if (!fits) {
      throw Syntax.wrongDimension(vector, set.shape);
    }
    return vector;
  }

  boolean accepts(int node) {
    if (filter == null || set.elements.attributes(node) == Elements.EMPTY) {
      return filter == null;
    }
    boolean matches = filter.matches(set.elements.item(set.elements.attributes(node)));
    nanos += filter.nanos();
    return matches;
  }

  boolean isNear(float distance) {
    return distance / 2 <= epsilon;
  }

  void reply(ReplyWriter reply, Collection<Hit> hits) {
    int extras = (withScores ? 1 : 0) + (withAttributes ? 1 : 0);
    boolean isMap = extras > 0 && reply.protocol() == 3;
    long size = Math.min(count, hits.size());
    if (isMap) {
      reply.map(size);
    } else {
      reply.array(size * (1 + extras));
    }
    for (Iterator<Hit> nearest = hits.iterator(); size > 0; size--) {
      Hit hit = nearest.next();
      set.elements.name(hit.node).writeTo(reply);
      if (isMap && extras == 2) {
        reply.array(2);
      }
      if (withScores) {
        Syntax.replyDouble(reply, Arithmetic.clamp(1 - hit.distance / 2.0, 0, 1));
      }
      if (withAttributes) {
        set.elements.replyAttributes(hit.node, reply);
      }
    }
  }
}
