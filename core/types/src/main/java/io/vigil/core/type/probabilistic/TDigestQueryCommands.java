package io.vigil.core.type.probabilistic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/** Commands that read a t-digest. */
final class TDigestQueryCommands {
  private static final String COST =
      "O(C log C), plus O(log C) per argument, for a compression of C.";

  /** What Redis counts for a digest, beside the capacity for its centroids. */
  private static final int REPORTED_BYTES = 80;

  private TDigestQueryCommands() {}

  static List<CommandSpec> all() {
    return List.of(MIN, MAX, QUANTILE, CDF, RANK, REVRANK, BYRANK, BYREVRANK, TRIMMED_MEAN, INFO);
  }

  private static CommandSpec.Builder fast(String name, int arity) {
    return Sketches.reading(name, AclCategory.TDIGEST, arity).categories(AclCategory.FAST);
  }

  private static CommandSpec.Builder estimating(String name, String argument, Type type) {
    return fast(name, -3).arguments(keyArg("key"), arg(argument, type).multiple()).complexity(COST);
  }

  private static Sketch existing(DataInvocation call) {
    return Sketches.require(Sketches.forReading(call, 1, TDigestType.TYPE), TDigestCommands.NO_KEY);
  }

  /** In a replication stream or AOF, a query stands for a merge pass: see {@link TDigest}. */
  private static Distribution distribution(DataInvocation call, Sketch sketch) {
    Centroids digest = TDigestCommands.load(call, sketch).compress();
    if (call.origin().mustObey()) {
      TDigestCommands.store(call, Sketches.forWriting(call, TDigestType.TYPE), digest);
    } else {
      sketch.structure().queried = true;
    }
    return new Distribution(digest);
  }

  /** The arguments after the key. */
  static double[] numbers(DataInvocation call, String what) {
    call.requireBuffer((long) call.count() * Double.BYTES);
    String error = "ERR T-Digest: error parsing " + what;
    double[] numbers = new double[call.count() - 2];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = Sketches.real(call.arguments(), 2 + i, error);
    }
    return numbers;
  }

  private static void replyEach(
      DataInvocation call, double[] inputs, DoubleUnaryOperator estimate) {
    call.reply().array(inputs.length);
    for (double input : inputs) {
      Sketches.replyDouble(call.reply(), estimate.applyAsDouble(input));
    }
  }

  static final CommandSpec MIN =
      fast("tdigest.min", 2)
          .arguments(keyArg("key"))
          .summary("Returns the smallest observation in a t-digest.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> extreme(call, false));

  static final CommandSpec MAX =
      fast("tdigest.max", 2)
          .arguments(keyArg("key"))
          .summary("Returns the largest observation in a t-digest.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> extreme(call, true));

  private static void extreme(DataInvocation call, boolean largest) {
    TDigest digest = new TDigest(existing(call).bytes);
    double value = largest ? digest.max() : digest.min();
    Sketches.replyDouble(call.reply(), digest.centroids() == 0 ? Double.NaN : value);
  }

  static final CommandSpec QUANTILE =
      estimating("tdigest.quantile", "quantile", Type.DOUBLE)
          .summary("Estimates the values at quantiles of a t-digest.")
          .handler((DataInvocation call) -> quantile(call));

  private static void quantile(DataInvocation call) {
    Sketch sketch = existing(call);
    double[] fractions = numbers(call, "quantile");
    for (double fraction : fractions) {
      if (fraction < 0 || fraction > 1) {
        throw new CommandError("ERR T-Digest: quantile should be in [0,1]");
      }
    }
    replyEach(call, fractions, distribution(call, sketch)::quantile);
  }

  static final CommandSpec CDF =
      estimating("tdigest.cdf", "value", Type.DOUBLE)
          .summary("Estimates the fraction of a t-digest's observations below each value.")
          .handler((DataInvocation call) -> cdf(call));

  private static void cdf(DataInvocation call) {
    Sketch sketch = existing(call);
    double[] values = numbers(call, "cdf");
    replyEach(call, values, distribution(call, sketch)::cdf);
  }

  static final CommandSpec RANK =
      estimating("tdigest.rank", "value", Type.DOUBLE)
          .summary("Estimates how many of a t-digest's observations are below each value.")
          .handler((DataInvocation call) -> rank(call, false));

  static final CommandSpec REVRANK =
      estimating("tdigest.revrank", "value", Type.DOUBLE)
          .summary("Estimates how many of a t-digest's observations are above each value.")
          .handler((DataInvocation call) -> rank(call, true));

  private static void rank(DataInvocation call, boolean reverse) {
    Sketch sketch = existing(call);
    double[] values = numbers(call, "value");
    Distribution distribution = distribution(call, sketch);
    call.reply().array(values.length);
    for (double value : values) {
      call.reply().integer(distribution.rank(value, reverse));
    }
  }

  static final CommandSpec BYRANK =
      estimating("tdigest.byrank", "rank", Type.INTEGER)
          .summary("Estimates the values at ranks of a t-digest, counted from the smallest.")
          .handler((DataInvocation call) -> byRank(call, false));

  static final CommandSpec BYREVRANK =
      estimating("tdigest.byrevrank", "rank", Type.INTEGER)
          .summary("Estimates the values at ranks of a t-digest, counted from the largest.")
          .handler((DataInvocation call) -> byRank(call, true));

  private static void byRank(DataInvocation call, boolean reverse) {
    Sketch sketch = existing(call);
    for (int i = 2; i < call.count(); i++) {
      if (Sketches.integer(call.arguments(), i, "ERR T-Digest: error parsing rank") < 0) {
        throw new CommandError("ERR T-Digest: rank needs to be non negative");
      }
    }
    Distribution distribution = distribution(call, sketch);
    call.reply().array(call.count() - 2);
    for (int i = 2; i < call.count(); i++) {
      Sketches.replyDouble(call.reply(), distribution.byRank(call.integer(i), reverse));
    }
  }

  static final CommandSpec TRIMMED_MEAN =
      Sketches.reading("tdigest.trimmed_mean", AclCategory.TDIGEST, 4)
          .arguments(
              keyArg("key"),
              arg("low_cut_quantile", Type.DOUBLE),
              arg("high_cut_quantile", Type.DOUBLE))
          .summary("Estimates the mean of a t-digest's observations between two quantiles.")
          .complexity("O(C log C) where C is the compression.")
          .handler((DataInvocation call) -> trimmedMean(call));

  private static void trimmedMean(DataInvocation call) {
    Sketch sketch = existing(call);
    Arguments words = call.arguments();
    double low = Sketches.real(words, 2, "ERR T-Digest: error parsing low_cut_percentile");
    double high = Sketches.real(words, 3, "ERR T-Digest: error parsing high_cut_percentile");
    if (low < 0 || low > 1 || high < 0 || high > 1) {
      throw new CommandError(
          "ERR T-Digest: low_cut_percentile and high_cut_percentile should be in [0,1]");
    }
    if (low >= high) {
      throw new CommandError(
          "ERR T-Digest: low_cut_percentile should be lower than high_cut_percentile");
    }
    Sketches.replyDouble(call.reply(), distribution(call, sketch).trimmedMean(low, high));
  }

  static final CommandSpec INFO =
      fast("tdigest.info", 2)
          .arguments(keyArg("key"))
          .summary("Returns the parameters and counters of a t-digest.")
          .complexity("O(C log C) where C is the compression.")
          .handler((DataInvocation call) -> info(call));

  private static void info(DataInvocation call) {
    Sketch sketch = existing(call);
    Centroids digest = TDigestCommands.load(call, sketch);
    if (sketch.structure().queried) {
      digest.compress();
    }
    long capacity = Centroids.capacity(digest.compression);
    ReplyWriter reply = call.reply();
    reply.map(9);
    reply.simpleField("Compression", (long) digest.compression);
    reply.simpleField("Capacity", capacity);
    reply.simpleField("Merged nodes", digest.merged);
    reply.simpleField("Unmerged nodes", digest.size - digest.merged);
    reply.simpleField("Merged weight", (long) digest.mergedWeight);
    reply.simpleField("Unmerged weight", (long) (digest.totalWeight - digest.mergedWeight));
    reply.simpleField("Observations", (long) digest.totalWeight);
    reply.simpleField("Total compressions", digest.compressions);
    reply.simpleField("Memory usage", REPORTED_BYTES + capacity * TDigest.CENTROID_BYTES);
  }
}
