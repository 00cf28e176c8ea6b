package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Arithmetic;
import java.util.function.IntPredicate;

/**
 * Estimates from a compressed t-digest. Half of a centroid's weight lies on each side of its mean,
 * and the estimate is linear between neighbours. A centroid of weight 1 is an exact observation.
 */
final class Distribution {
  private final Centroids digest;
  private final double[] means;
  private final double[] weights;
  private final double total;

  /** The index of the highest merged centroid; -1 if there is none. */
  private final int last;

  /** For each centroid, the weight of those before it. Weights are integers, so this is exact. */
  private final double[] below;

  /** For each centroid, the rank of its mean. */
  private final double[] centers;

  /** For each centroid, the highest mean so far: rounding can leave the means out of order. */
  private final double[] highest;

  /** For each centroid, the first one after it with another mean. */
  private final int[] tieEnds;

  Distribution(Centroids digest) {
    this.digest = digest;
    this.means = digest.means;
    this.weights = digest.weights;
    this.total = digest.totalWeight;
    this.last = digest.merged - 1;
    below = new double[last + 2];
    centers = new double[last + 1];
    highest = new double[last + 1];
    tieEnds = new int[last + 1];
    for (int i = 0; i <= last; i++) {
      below[i + 1] = below[i] + weights[i];
      centers[i] = i == 0 ? weights[0] / 2 : centers[i - 1] + (weights[i - 1] + weights[i]) / 2;
      highest[i] = i == 0 ? means[0] : Math.max(highest[i - 1], means[i]);
    }
    for (int i = last; i >= 0; i--) {
      tieEnds[i] = i < last && means[i + 1] == means[i] ? tieEnds[i + 1] : i + 1;
    }
  }

  /** The first centroid from {@code start} on that passes a monotonic test, or the end. */
  private int first(int start, IntPredicate test) {
    int low = start;
    int high = last + 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** The value below which a fraction of the observations lies. */
  double quantile(double fraction) {
    if (last <= 0) {
      return last < 0 ? Double.NaN : means[0];
    }
    double rank = fraction * total;
    if (rank < 1) {
      return digest.min;
    }
    if (weights[0] > 1 && rank < weights[0] / 2) {
      return digest.min + (rank - 1) / (weights[0] / 2 - 1) * (means[0] - digest.min);
    }
    if (rank > total - 1) {
      return digest.max;
    }
    if (weights[last] > 2 && total - rank <= weights[last] / 2) {
      return digest.max - (total - rank - 1) / (weights[last] / 2 - 1) * (digest.max - means[last]);
    }
    int next = first(1, i -> centers[i] > rank);
    return next > last
        ? digest.max
        : between(next - 1, rank - centers[next - 1], centers[next] - rank);
  }

  /** The value at these distances in rank from centroid {@code i} and from the next. */
  private double between(int i, double fromLeft, double fromRight) {
    if (weights[i] == 1 && fromLeft < 0.5) {
      return means[i];
    }
    if (weights[i + 1] == 1 && fromRight <= 0.5) {
      return means[i + 1];
    }
    double left = fromLeft - exactHalf(i);
    double right = fromRight - exactHalf(i + 1);
    double value = (means[i] * right + means[i + 1] * left) / (right + left);
    if (!Double.isFinite(value)) {
      value = means[i] * (right / (right + left)) + means[i + 1] * (left / (right + left));
    }
    return Math.max(means[i], Math.min(value, means[i + 1]));
  }

  /** The weight on each side of a centroid that is not spread out. */
  private double exactHalf(int i) {
    return weights[i] == 1 ? 0.5 : 0;
  }

  /** The fraction of observations below a value, plus half of those equal to it. */
  double cdf(double value) {
    if (last < 0) {
      return Double.NaN;
    }
    if (value < digest.min || value > digest.max) {
      return value < digest.min ? 0 : 1;
    }
    if (last == 0) {
      return 0.5;
    }
    if (value < means[0]) {
      return tail(value - digest.min, means[0] - digest.min, weights[0]);
    }
    if (value > means[last]) {
      return 1 - tail(digest.max - value, digest.max - means[last], weights[last]);
    }
    int next = first(0, i -> highest[i] >= value);
    if (means[next] > value) {
      return rankBetween(next - 1, below[next - 1], value) / total;
    }
    return next == last
        ? 1 - 0.5 / total
        : (below[next] + (below[tieEnds[next]] - below[next]) / 2) / total;
  }

  /** The fraction between an extreme and a value that lies before the outermost centroid. */
  private double tail(double distance, double width, double weight) {
    return (distance == 0 ? 0.5 : 1 + distance / width * (weight / 2 - 1)) / total;
  }

  private double rankBetween(int i, double before, double value) {
    double spread = (weights[i] + weights[i + 1]) / 2 - exactHalf(i) - exactHalf(i + 1);
    double start = before + weights[i] / 2 + exactHalf(i);
    return spread == 0 ? start : start + spread * (value - means[i]) / (means[i + 1] - means[i]);
  }

  /** -2 for an empty digest, and -1 for a value beyond the end from which ranks are counted. */
  long rank(double value, boolean reverse) {
    if (total == 0) {
      return -2;
    }
    if (value < digest.min || value > digest.max) {
      return (value < digest.min) == reverse ? (long) total : -1;
    }
    double rank = cdf(value) * total;
    if (Double.isNaN(rank)) {
      return Long.MIN_VALUE; // What Redis replies for a single observation.
    }
    return reverse ? (long) total - Math.round(rank) : (long) Math.ceil(rank - 0.5);
  }

  double byRank(long rank, boolean reverse) {
    if (total == 0) {
      return Double.NaN;
    }
    if (rank == 0) {
      return reverse ? digest.max : digest.min;
    }
    if (rank >= total) {
      return reverse ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    return quantile((reverse ? total - rank - 1 : rank) / total);
  }

  /** The mean of the observations between two quantiles. */
  double trimmedMean(double low, double high) {
    if (last <= 0) {
      return last < 0 ? Double.NaN : means[0];
    }
    double from = Math.floor(total * low);
    double to = Math.ceil(total * high);
    double before = 0;
    double sum = 0;
    double count = 0;
    for (int i = 0; i <= last && before < to; i++) {
      // As in Redis, the upper cut is measured from the start of a centroid that the lower one
      // cuts.
      double taken =
          Math.min(to - before, weights[i] - Arithmetic.clamp(from - before, 0, weights[i]));
      sum += means[i] * taken;
      count += taken;
      before += weights[i];
    }
    return sum / count;
  }
}
