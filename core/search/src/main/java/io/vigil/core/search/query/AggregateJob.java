package io.vigil.core.search.query;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.search.aggregate.Cursors;
import io.vigil.core.search.aggregate.Input;
import io.vigil.core.search.aggregate.Meter;
import io.vigil.core.search.aggregate.Pipeline;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.query.Ranking.Hit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** FT.AGGREGATE. Rows enter the pipeline by key or KNN distance, so every node gives one answer. */
public final class AggregateJob extends QueryJob implements Meter {
  private static final String SCORE = "__score";

  private final Cursors cursors;
  private final Consumer<DataInvocation> cursorGuard;
  private final Pipeline pipeline;
  private final List<Column> inputs = new ArrayList<>();
  private final long maxRows;
  private boolean addsScores;
  private boolean hasCursor;
  private int cursorCount;
  private long maxIdleMs;
  private boolean wantsMore = true;

  public AggregateJob(
      DataInvocation call,
      SearchIndex index,
      Slice slice,
      Cursors cursors,
      Consumer<DataInvocation> cursorGuard) {
    super(index, slice);
    this.cursors = cursors;
    this.cursorGuard = cursorGuard;
    // The steps need the query's names, and the query needs the PARAMS that follow them.
    Request request = new Request(call, index.schema());
    maxRows = request.settings.maxAggregateResults.get();
    List<Integer> steps = new ArrayList<>();
    Pipeline outline = Pipeline.lenient(index.schema());
    while (request.hasNext()) {
      int end = outline.parse(request.words, request.at);
      if (end > request.at) {
        steps.add(request.at);
        if (request.accept("LIMIT")) {
          long offset = request.integer("LIMIT", 0, Long.MAX_VALUE);
          request.checkLimit(offset, request.integer("LIMIT", 0, Long.MAX_VALUE), maxRows);
        }
        request.at = end;
      } else {
        option(request, request.option());
      }
    }
    if (!addsScores) {
      request.scoring = Scoring.DOCSCORE; // The cheapest. redis-py always asks for TFIDF.
    }
    select(request);
    selection.sort(
        selection.knn() != null
            ? null
            : (document, version, score) -> new Hit(0, null, document, version),
        Long.MAX_VALUE);
    List<String> computed = new ArrayList<>(selection.evaluation.distances.keySet());
    if (addsScores) {
      computed.add(SCORE);
    }
    pipeline = new Pipeline(index.schema(), computed, call.redisVersion());
    steps.forEach(at -> pipeline.parse(request.words, at));
    for (Input input : pipeline.inputs()) {
      inputs.add(
          addsScores && input.source().equals(SCORE)
              ? (document, record) -> score(document)
              : typedColumn(input.source()));
    }
    if (pipeline.loadsAll()) {
      inputs.add((document, record) -> content(record));
    }
    pipeline.start(this, call.reply().protocol());
  }

  private void option(Request request, String option) {
    if (option.equals("ADDSCORES")) {
      addsScores = true;
    } else if (option.equals("WITHCURSOR")) {
      hasCursor = true;
    } else if (hasCursor && option.equals("COUNT")) {
      cursorCount = (int) request.integer(option, 0, Integer.MAX_VALUE);
    } else if (hasCursor && option.equals("MAXIDLE")) {
      maxIdleMs = request.integer(option, 0, Long.MAX_VALUE);
    } else {
      request.commonOption(option);
    }
  }

  @Override
  public void work(long units) {
    slice.spend(units);
  }

  @Override
  public void memory(long deltaBytes) {
    slice.hold(deltaBytes);
  }

  @Override
  boolean wantsMore() {
    return wantsMore;
  }

  @Override
  void read(int document) {
    long record = inputs.isEmpty() ? 0 : record(document);
    Object[] values = new Object[inputs.size()];
    Arrays.setAll(values, i -> inputs.get(i).of(document, record));
    wantsMore = pipeline.accept(values);
  }

  @Override
  boolean reply() {
    while (!pipeline.finishStep()) {
      if (slice.isSpent()) {
        return false;
      }
    }
    slice.releaseAll();
    if (hasCursor) {
      cursors.open(call, index, cursorGuard, pipeline.results(), cursorCount, maxIdleMs);
    } else {
      pipeline.results().write(call.reply(), (int) Math.min(maxRows, Integer.MAX_VALUE));
    }
    return true;
  }
}
