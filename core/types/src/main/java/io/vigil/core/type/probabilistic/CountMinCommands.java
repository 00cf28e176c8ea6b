package io.vigil.core.type.probabilistic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.keyArg;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The commands of count-min sketches. */
final class CountMinCommands {
  private static final AclCategory CMS = AclCategory.CMS;
  private static final CommandError NO_KEY = new CommandError("CMS: key does not exist");
  private static final CommandError OVERFLOW = new CommandError("CMS: MERGE overflow");
  private static final int FIRST_SOURCE = 3;

  private CountMinCommands() {}

  static List<CommandSpec> all() {
    return List.of(INITBYDIM, INITBYPROB, INCRBY, QUERY, MERGE, INFO);
  }

  private static Sketch forWriting(DataInvocation call) {
    return Sketches.require(Sketches.forWriting(call, CountMinType.TYPE), NO_KEY);
  }

  private static CountMinSketch forReading(DataInvocation call, int index) {
    return new CountMinSketch(
        Sketches.require(Sketches.forReading(call, index, CountMinType.TYPE), NO_KEY).bytes);
  }

  static final CommandSpec INITBYDIM =
      creating("cms.initbydim", CountMinCommands::byDimensions)
          .arguments(keyArg("key"), arg("width", Type.INTEGER), arg("depth", Type.INTEGER))
          .summary("Creates a count-min sketch with a width and a depth.")
          .handler((DataInvocation call) -> create(call, CountMinCommands::byDimensions));

  static final CommandSpec INITBYPROB =
      creating("cms.initbyprob", CountMinCommands::byProbability)
          .arguments(keyArg("key"), arg("error", Type.DOUBLE), arg("probability", Type.DOUBLE))
          .summary("Creates a count-min sketch for an error and the probability of exceeding it.")
          .handler((DataInvocation call) -> create(call, CountMinCommands::byProbability));

  private static CommandSpec.Builder creating(
      String name, Function<Arguments, CountMinSketch.Dimensions> parser) {
    return Sketches.writing(name, CMS, 4)
        .categories(AclCategory.FAST)
        .growth(1, Sketches.creates((words, settings) -> parser.apply(words).size()))
        .complexity("O(W * D) for the width and the depth.");
  }

  private static CountMinSketch.Dimensions byDimensions(Arguments words) {
    return new CountMinSketch.Dimensions(
        Sketches.integer(words, 2, 1, Long.MAX_VALUE, "CMS: invalid width"),
        Sketches.integer(words, 3, 1, Long.MAX_VALUE, "CMS: invalid depth"));
  }

  private static CountMinSketch.Dimensions byProbability(Arguments words) {
    double error = Sketches.fraction(words, 2, "CMS: invalid overestimation value");
    double probability = Sketches.fraction(words, 3, "CMS: invalid prob value");
    // Redis computes the depth in single precision.
    float rounded = Math.max((float) probability, Float.MIN_VALUE);
    float depth = (float) StrictMath.log10(rounded) / (float) StrictMath.log10(0.5);
    return new CountMinSketch.Dimensions(
        (long) Math.ceil(2 / error), Math.max(1, (long) Math.ceil(depth)));
  }

  private static void create(
      DataInvocation call, Function<Arguments, CountMinSketch.Dimensions> parser) {
    if (call.database().lookupWrite(call.arguments(), 1) != 0) {
      throw new CommandError("CMS: key already exists");
    }
    CountMinSketch.Dimensions dimensions = parser.apply(call.arguments());
    Sketch sketch = Sketches.create(call, CountMinType.TYPE, dimensions.size());
    new CountMinSketch(sketch.bytes).initialize(dimensions);
    Sketches.changed(call);
    call.reply().ok();
  }

  static final CommandSpec INCRBY =
      Sketches.writing("cms.incrby", CMS, -4)
          .arguments(
              keyArg("key"),
              block("items", arg("item", Type.STRING), arg("increment", Type.INTEGER)).multiple())
          .summary("Increases the counts of items in a count-min sketch.")
          .complexity("O(D) per item, where D is the depth.")
          .handler((DataInvocation call) -> increment(call));

  private static void increment(DataInvocation call) {
    if (call.count() % 2 != 0) {
      throw call.wrongArity();
    }
    Arguments words = call.arguments();
    Sketch sketch = forWriting(call);
    for (int i = 3; i < call.count(); i += 2) {
      if (Sketches.integer(words, i, "CMS: Cannot parse number") < 0) {
        throw new CommandError("CMS: Number cannot be negative");
      }
    }
    CountMinSketch counters = new CountMinSketch(sketch.bytes);
    int items = call.count() / 2 - 1;
    new WorkLimit(call)
        .spend(CountMinSketch.placementSteps(words, 2, counters.dimensions().depth()));
    sketch.prepareWrite(call, SketchBytes.times(items, counters.dimensions().depth()) + 1, 0);
    Sketches.changed(call);
    call.reply().array(items);
    for (int i = 2; i < call.count(); i += 2) {
      long estimate = counters.increment(words, i, call.integer(i + 1));
      if (estimate == CountMinSketch.MAX_COUNT) {
        Sketches.itemError(call, "CMS: INCRBY overflow");
      } else {
        call.reply().integer(estimate);
      }
    }
  }

  static final CommandSpec QUERY =
      Sketches.reading("cms.query", CMS, -3)
          .arguments(keyArg("key"), arg("item", Type.STRING).multiple())
          .summary("Returns the estimated counts of items in a count-min sketch.")
          .complexity("O(D) per item, where D is the depth.")
          .handler((DataInvocation call) -> query(call));

  private static void query(DataInvocation call) {
    CountMinSketch counters = forReading(call, 1);
    long depth = counters.dimensions().depth();
    new WorkLimit(call).spend(CountMinSketch.placementSteps(call.arguments(), 1, depth));
    call.reply().array(call.count() - 2);
    for (int i = 2; i < call.count(); i++) {
      call.reply().integer(counters.estimate(call.arguments(), i));
    }
  }

  static final CommandSpec INFO =
      Sketches.reading("cms.info", CMS, 2)
          .categories(AclCategory.FAST)
          .arguments(keyArg("key"))
          .summary("Returns the width, depth and total count of a count-min sketch.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> info(call));

  private static void info(DataInvocation call) {
    CountMinSketch counters = forReading(call, 1);
    ReplyWriter reply = call.reply();
    reply.map(3);
    reply.simpleField("width", counters.dimensions().width());
    reply.simpleField("depth", counters.dimensions().depth());
    reply.simpleField("count", counters.total());
  }

  // ---- Merging ----

  static final CommandSpec MERGE =
      Sketches.writing("cms.merge", CMS, -4)
          .routing(Routing.ONE_SLOT)
          .actualKeys(CountMinCommands::findKeys)
          .arguments(
              keyArg("destination"),
              arg("numkeys", Type.INTEGER),
              arg("source", Type.STRING).multiple(),
              arg("weight", Type.INTEGER).token("WEIGHTS").multiple().optional())
          .summary("Sets a count-min sketch to the weighted sum of others.")
          .complexity("O(W * D) per source, for the width and the depth.")
          .handler((DataInvocation call) -> merge(call));

  private static boolean findKeys(Arguments words, int base, KeyPositions result) {
    int at = base + 2;
    long sources = Numbers.parseLong(words.array(at), words.offset(at), words.length(at), 0);
    if (sources < 1 || sources > words.count() - base - FIRST_SOURCE) {
      return false;
    }
    result.add(base + 1, KeyFlag.RW.mask());
    for (int i = 0; i < sources; i++) {
      result.add(base + FIRST_SOURCE + i, KeyFlag.RO.mask());
    }
    return true;
  }

  private static void merge(DataInvocation call) {
    CountMinSketch.Dimensions dimensions = new CountMinSketch(forWriting(call).bytes).dimensions();
    long[] weights = weights(call);
    Set<ByteString> distinct = new TreeSet<>();
    for (int i = 0; i < weights.length; i++) {
      call.useBuffer(call.arguments().length(FIRST_SOURCE + i));
      distinct.add(ByteString.copyOf(call.arguments(), FIRST_SOURCE + i));
      if (!forReading(call, FIRST_SOURCE + i).dimensions().equals(dimensions)) {
        throw new CommandError("CMS: width/depth is not equal");
      }
    }
    long cells = dimensions.width() * dimensions.depth();
    new WorkLimit(call).spend(SketchBytes.times(cells, weights.length - distinct.size()));
    List<CountMinSketch> sources = sources(call, weights.length);
    long total = sum(sources, weights, CountMinSketch::total, Long.MAX_VALUE);
    for (long cell = 0; cell < cells; cell++) {
      sum(sources, weights, cell);
    }
    Sketch destination = Sketches.reopen(call, 1, CountMinType.TYPE);
    destination.prepareWrite(call, Long.MAX_VALUE, 0);
    sources = sources(call, weights.length); // The destination may be one, and may have moved.
    CountMinSketch merged = new CountMinSketch(destination.bytes);
    for (long cell = 0; cell < cells; cell++) {
      merged.setCounter(cell, sum(sources, weights, cell));
    }
    merged.setTotal(total);
    Sketches.changed(call);
    call.reply().ok();
  }

  private static long[] weights(DataInvocation call) {
    Arguments words = call.arguments();
    long count = Sketches.integer(words, 2, "CMS: invalid numkeys");
    if (count <= 0) {
      throw new CommandError("CMS: Number of keys must be positive");
    }
    int rest = call.count() - FIRST_SOURCE;
    boolean weighted =
        rest % 2 == 1 && rest / 2 == count && call.is(FIRST_SOURCE + rest / 2, "WEIGHTS");
    if (!weighted && count != rest) {
      boolean hasOption = words.find(FIRST_SOURCE, "WEIGHTS") > 0;
      throw new CommandError("CMS: wrong number of keys" + (hasOption ? "/weights" : ""));
    }
    long[] weights = new long[(int) count];
    for (int i = 0; i < weights.length; i++) {
      int at = call.count() - weights.length + i;
      weights[i] = weighted ? Sketches.integer(words, at, "CMS: invalid weight value") : 1;
    }
    return weights;
  }

  private static List<CountMinSketch> sources(DataInvocation call, int count) {
    List<CountMinSketch> sources = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Sketch source = Sketches.reopen(call, FIRST_SOURCE + i, CountMinType.TYPE);
      sources.add(new CountMinSketch(source.bytes));
    }
    return sources;
  }

  private static long sum(List<CountMinSketch> sources, long[] weights, long cell) {
    return sum(sources, weights, source -> source.counter(cell), CountMinSketch.MAX_COUNT);
  }

  /** A weighted sum, which must lie between 0 and {@code limit}. */
  private static long sum(
      List<CountMinSketch> sources,
      long[] weights,
      ToLongFunction<CountMinSketch> term,
      long limit) {
    long sum = 0;
    try {
      for (int i = 0; i < weights.length; i++) {
        sum = Math.addExact(sum, Math.multiplyExact(term.applyAsLong(sources.get(i)), weights[i]));
      }
    } catch (ArithmeticException overflow) {
      throw OVERFLOW;
    }
    if (sum < 0 || sum > limit) {
      throw OVERFLOW;
    }
    return sum;
  }
}
