package io.vigil.core.type.probabilistic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The commands of Top-K sketches. */
final class TopKCommands {
  private static final AclCategory TOPK = AclCategory.TOPK;
  private static final CommandError NO_KEY = new CommandError("TopK: key does not exist");
  private static final String PER_ITEM = "O(K + D) per item, for K top items and the depth.";
  private static final long MAX_INCREMENT = 100_000;
  private static final String BAD_INCREMENT =
      "TopK: increment must be an integer greater or equal to 0"
          + " ".repeat(28)
          + "and smaller or equal to 100,000";

  /** A bound on the heap entries, positions and other places that one item changes. */
  private static final int HEAP_WRITES = 100;

  // With more heap entries and more items than these, an index is faster than a scan per item.
  private static final int SCANNED_ENTRIES = 4096;
  private static final int SCANNING_ITEMS = 128;

  private static final int TRIAL_STEPS_PER_BUCKET = 8;

  /** The heap that an entry takes in the index, or a bucket in a trial. */
  private static final int COPY_BYTES = 96;

  private TopKCommands() {}

  static List<CommandSpec> all() {
    return List.of(RESERVE, ADD, INCRBY, QUERY, COUNT, LIST, INFO);
  }

  private static SketchBytes forReading(DataInvocation call) {
    return Sketches.require(Sketches.forReading(call, 1, TopKType.TYPE), NO_KEY).bytes;
  }

  static final CommandSpec RESERVE =
      Sketches.writing("topk.reserve", TOPK, -3)
          .categories(AclCategory.FAST)
          .arguments(
              keyArg("key"),
              arg("topk", Type.INTEGER),
              block(
                      "params",
                      arg("width", Type.INTEGER),
                      arg("depth", Type.INTEGER),
                      arg("decay", Type.DOUBLE))
                  .optional())
          .growth(1, Sketches.creates((words, settings) -> shape(words).size()))
          .summary("Creates a Top-K sketch, which tracks the most frequent items.")
          .complexity("O(K + W * D) for K top items, the width and the depth.")
          .handler((DataInvocation call) -> reserve(call));

  private static void reserve(DataInvocation call) {
    if (call.count() != 3 && call.count() != 6) {
      throw call.wrongArity();
    }
    if (call.database().lookupWrite(call.arguments(), 1) != 0) {
      throw new CommandError("TopK: key already exists");
    }
    TopK.Shape shape = shape(call.arguments());
    TopK.initialize(Sketches.create(call, TopKType.TYPE, shape.size()).bytes, shape);
    Sketches.changed(call);
    call.reply().ok();
  }

  private static TopK.Shape shape(Arguments words) {
    long k = Sketches.integer(words, 2, 1, TopK.MAX_DIMENSION, "TopK: invalid k");
    if (words.count() != 6) {
      return new TopK.Shape(k, 8, 7, 0.9);
    }
    long width = Sketches.integer(words, 3, 1, TopK.MAX_DIMENSION, "TopK: invalid width");
    long depth = Sketches.integer(words, 4, 1, TopK.MAX_DIMENSION, "TopK: invalid depth");
    String error = "TopK: invalid decay value. must be '<= 1' & '> 0'";
    double decay = Sketches.real(words, 5, error);
    if (decay <= 0 || decay > 1) {
      throw new CommandError(error);
    }
    return new TopK.Shape(k, width, depth, decay);
  }

  static final CommandSpec ADD =
      Sketches.writing("topk.add", TOPK, -3)
          .arguments(keyArg("key"), arg("item", Type.STRING).multiple())
          .summary("Counts items in a Top-K sketch and returns those that they expel.")
          .complexity(PER_ITEM)
          .handler((DataInvocation call) -> add(call, 1));

  static final CommandSpec INCRBY =
      Sketches.writing("topk.incrby", TOPK, -4)
          .arguments(
              keyArg("key"),
              block("items", arg("item", Type.STRING), arg("increment", Type.INTEGER)).multiple())
          .summary("Increases the counts of items in a Top-K sketch and returns those expelled.")
          .complexity("O(K + D * I) per item, for K top items, the depth and the increment.")
          .handler((DataInvocation call) -> add(call, 2));

  /** Each item takes {@code stride} arguments. An invalid increment ends the command. */
  private static void add(DataInvocation call, int stride) {
    if (call.count() % stride != 0) {
      throw call.wrongArity();
    }
    Arguments words = call.arguments();
    Sketch sketch = Sketches.require(Sketches.forWriting(call, TopKType.TYPE), NO_KEY);
    int end = 2;
    while (end < call.count() && increment(words, end, stride) >= 0) {
      end += stride;
    }
    int items = (end - 2) / stride;
    TopK topK = new TopK(sketch.bytes);
    if (items > 0) {
      requireBoundedWork(call, topK, stride, end);
      prepare(call, sketch, topK, items);
    }
    ReplyWriter reply = call.reply();
    reply.array(end < call.count() ? items + 1 : items);
    for (int i = 2; i < end; i += stride) {
      TopK.Entry expelled = topK.add(sketch, words, i, increment(words, i, stride));
      if (expelled == null) {
        reply.nullBulk();
      } else {
        sketch.bytes.reply(reply, expelled.position(), expelled.length());
      }
    }
    if (end < call.count()) {
      Sketches.itemError(call, BAD_INCREMENT);
    }
  }

  private static void requireBoundedWork(DataInvocation call, TopK topK, int stride, int end) {
    Arguments words = call.arguments();
    WorkLimit limit = prepareSearches(call, topK, stride, topK.shape.depth());
    long units = 0;
    for (int i = 2; i < end; i += stride) {
      units += increment(words, i, stride);
    }
    if (limit.covers(topK.mostDecaySteps(units))) {
      return;
    }
    long items = (end - 2) / stride;
    long buckets = SketchBytes.times(Math.min(items, topK.shape.width()), topK.shape.depth());
    limit.spend(buckets * TRIAL_STEPS_PER_BUCKET);
    call.requireBuffer(buckets * COPY_BYTES);
    TopK.Trial trial = topK.new Trial();
    for (int i = 2; i < end; i += stride) {
      trial.add(words, i, increment(words, i, stride), limit);
    }
  }

  /** Spends the steps of finding the items in so many rows, and indexes a large heap. */
  private static WorkLimit prepareSearches(DataInvocation call, TopK topK, int stride, long rows) {
    WorkLimit limit = new WorkLimit(call);
    limit.spend(CountMinSketch.placementSteps(call.arguments(), stride, rows));
    long k = topK.shape.k();
    if (k > SCANNED_ENTRIES && (call.count() - 2) / stride > SCANNING_ITEMS) {
      call.requireBuffer(k * COPY_BYTES);
      topK.buildIndex();
    }
    return limit;
  }

  private static void prepare(DataInvocation call, Sketch sketch, TopK topK, int items) {
    long nameBytes = call.arguments().totalBytes();
    long compaction = topK.compactionBytes();
    if (compaction < 0) {
      sketch.prepareWrite(call, items * (topK.shape.depth() + HEAP_WRITES), nameBytes);
    } else {
      sketch.prepareWrite(call, Long.MAX_VALUE, Math.max(compaction, nameBytes));
      topK.compactNames(sketch);
    }
    Sketches.changed(call);
  }

  /** Negative if it is invalid. */
  private static long increment(Arguments words, int item, int stride) {
    int at = item + 1;
    long value =
        stride == 1
            ? 1
            : Numbers.parseLong(words.array(at), words.offset(at), words.length(at), -1);
    return value > MAX_INCREMENT ? -1 : value;
  }

  static final CommandSpec QUERY =
      Sketches.reading("topk.query", TOPK, -3)
          .arguments(keyArg("key"), arg("item", Type.STRING).multiple())
          .summary("Tests for each item whether it is among the top items of a Top-K sketch.")
          .complexity("O(K) per item, for K top items.")
          .handler((DataInvocation call) -> query(call));

  private static void query(DataInvocation call) {
    TopK topK = new TopK(forReading(call));
    prepareSearches(call, topK, 1, 0);
    call.reply().array(call.count() - 2);
    for (int i = 2; i < call.count(); i++) {
      call.reply().bool(topK.contains(call.arguments(), i));
    }
  }

  static final CommandSpec COUNT =
      Sketches.reading("topk.count", TOPK, -3)
          .arguments(keyArg("key"), arg("item", Type.STRING).multiple())
          .summary("Returns the estimated counts of items in a Top-K sketch.")
          .complexity(PER_ITEM)
          .handler((DataInvocation call) -> count(call));

  private static void count(DataInvocation call) {
    TopK topK = new TopK(forReading(call));
    prepareSearches(call, topK, 1, topK.shape.depth());
    call.reply().array(call.count() - 2);
    for (int i = 2; i < call.count(); i++) {
      call.reply().integer(topK.estimate(call.arguments(), i));
    }
  }

  static final CommandSpec LIST =
      Sketches.reading("topk.list", TOPK, -2)
          .arguments(keyArg("key"), flag("withcount", "WITHCOUNT").optional())
          .summary("Returns the top items of a Top-K sketch, most frequent first.")
          .complexity("O(K log K) for K top items.")
          .handler((DataInvocation call) -> list(call));

  private static void list(DataInvocation call) {
    call.limitArity(3);
    boolean withCount = call.count() == 3;
    if (withCount && !Sketches.abbreviates(call.arguments(), 2, "WITHCOUNT")) {
      throw new CommandError("WITHCOUNT keyword expected");
    }
    SketchBytes bytes = forReading(call);
    TopK topK = new TopK(bytes);
    List<TopK.Entry> entries = new ArrayList<>();
    for (long index = 0; index < topK.shape.k(); index++) {
      if (topK.count(index) > 0) {
        call.useBuffer(0);
        entries.add(topK.entry(index));
      }
    }
    entries.sort(Comparator.comparingLong(TopK.Entry::count).reversed());
    ReplyWriter reply = call.reply();
    reply.array(entries.size() * (withCount ? 2L : 1L));
    for (TopK.Entry entry : entries) {
      bytes.reply(reply, entry.position(), entry.length());
      if (withCount) {
        reply.integer(entry.count());
      }
    }
  }

  static final CommandSpec INFO =
      Sketches.reading("topk.info", TOPK, 2)
          .categories(AclCategory.FAST)
          .arguments(keyArg("key"))
          .summary("Returns the parameters of a Top-K sketch.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> info(call));

  private static void info(DataInvocation call) {
    TopK.Shape shape = new TopK(forReading(call)).shape;
    ReplyWriter reply = call.reply();
    reply.map(4);
    reply.simpleField("k", shape.k());
    reply.simpleField("width", shape.width());
    reply.simpleField("depth", shape.depth());
    reply.simple("decay");
    Sketches.replyDouble(reply, shape.decay());
  }
}
