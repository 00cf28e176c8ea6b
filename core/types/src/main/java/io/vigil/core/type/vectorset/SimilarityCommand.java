package io.vigil.core.type.vectorset;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.type.vectorset.Syntax.integer;
import static io.vigil.core.type.vectorset.Syntax.keyword;
import static io.vigil.core.type.vectorset.Syntax.string;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.SlicedReads;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.vector.Graph;
import io.vigil.core.vector.Neighbors;
import java.util.ArrayList;
import java.util.List;

/**
 * VSIM. The graph is searched in one step of bounded work. If that is not enough, or with TRUTH, an
 * {@link ExactScan} runs in slices. The choice depends only on the data, so replicas agree.
 */
final class SimilarityCommand implements SlicedReads.Job {
  private static final long GRAPH_NANOS = 20_000_000;

  static final CommandSpec VSIM =
      Syntax.reading("vsim", -4)
          .arguments(
              keyArg("key"),
              oneOf(
                  "query",
                  string("element").token("ELE"),
                  string("blob").token("FP32"),
                  Syntax.components()),
              keyword("WITHSCORES").optional(),
              keyword("WITHATTRIBS").optional(),
              integer("count").token("COUNT").optional(),
              arg("delta", ArgumentSpec.Type.DOUBLE).token("EPSILON").optional(),
              integer("search-exploration-factor").token("EF").optional(),
              string("expression").token("FILTER").optional(),
              integer("max-filtering-effort").token("FILTER-EF").optional(),
              keyword("TRUTH").optional(),
              keyword("NOTHREAD").optional())
          .summary("Returns the elements that are most similar to a vector or an element.")
          .complexity("O(log(N)) with N elements; O(N) with TRUTH or a selective filter.")
          .handler(
              (DataInvocation call) -> call.slicedReads().run(call, 0, SimilarityCommand::new));

  private Query query;
  private ExactScan scan;

  @Override
  public boolean step(DataInvocation call, SlicedReads.Slice slice) {
    VectorSet set = VectorSetValues.forReading(call);
    if (set == null) {
      call.reply().emptyArray();
      return true;
    }
    // Between two slices, the key may have got another value.
    if (query == null || query.set != set) {
      close();
      query = new Query(call, set);
      List<Query.Hit> found = query.isExact ? null : searchGraph(set.graph);
      if (found != null) {
        query.reply(call.reply(), found);
        return true;
      }
      scan = new ExactScan(query);
      set.scans.add(scan);
    }
    boolean isDone = scan.step(slice);
    if (isDone) {
      query.reply(call.reply(), scan.hits());
    }
    return isDone;
  }

  /** Null if it costs too much. */
  private List<Query.Hit> searchGraph(Graph graph) {
    long maxDistances = GRAPH_NANOS / graph.nanosPerDistance();
    int ef = Math.max(query.ef, query.count);
    if (ef > maxDistances / 4) {
      return null;
    }
    Neighbors found =
        query.filter == null
            ? graph.search(query.probe, ef, null, maxDistances)
            : graph.searchNodes(
                query.probe,
                ef,
                node -> query.nanos > GRAPH_NANOS || query.accepts(node),
                maxDistances,
                query.filterEffort);
    if (found == null || query.nanos > GRAPH_NANOS) {
      return null;
    }
    List<Query.Hit> hits = new ArrayList<>();
    for (int i = 0;
        i < Math.min(found.size(), query.count) && query.isNear(found.distance(i));
        i++) {
      hits.add(new Query.Hit(found.distance(i), found.node(i)));
    }
    return hits;
  }

  @Override
  public void close() {
    if (scan != null) {
      query.set.scans.remove(scan);
      scan = null;
    }
  }
}
