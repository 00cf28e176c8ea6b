package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Arithmetic;
import java.util.Arrays;

/**
 * The working copy of a merging t-digest (Dunning and Ertl, 2019): centroids in order of their
 * means, followed by a buffer of those that have not been merged yet.
 */
final class Centroids {
  /** Weights are counted exactly up to here. */
  static final double MAX_WEIGHT = 0x1p53;

  /** Larger compressions act as this one, which bounds the memory and time of a merge pass. */
  private static final double MAX_EFFECTIVE_COMPRESSION = 100_000;

  private static final int MAX_BUFFERED = 65_536;

  final double compression;
  double min = Double.MAX_VALUE;
  double max = -Double.MAX_VALUE;
  double[] means;
  double[] weights;
  int size;
  int merged;
  double mergedWeight;
  double totalWeight;
  long compressions;

  Centroids(double compression, int room) {
    this.compression = compression;
    this.means = new double[room];
    this.weights = new double[room];
  }

  static long capacity(double compression) {
    return 6 * (long) compression + 10;
  }

  /** How many centroids can be added before a merge pass is due. */
  static long vacancies(double compression, int size, int merged) {
    return Math.min(capacity(compression) - 1 - size, MAX_BUFFERED - (size - merged));
  }

  void add(double mean, double weight) {
    if (vacancies(compression, size, merged) <= 0) {
      compress();
    }
    if (size == means.length) {
      means = Arrays.copyOf(means, 2 * size + 8);
      weights = Arrays.copyOf(weights, means.length);
    }
    means[size] = mean;
    weights[size++] = weight;
    totalWeight += weight;
    min = mean < min ? mean : min;
    max = mean > max ? mean : max;
  }

  /** Adds a digest that has been compressed. */
  void addAll(Centroids other) {
    compress();
    for (int i = 0; i < other.size; i++) {
      add(other.means[i], other.weights[i]);
    }
    if (other.size > 0) {
      min = other.min < min ? other.min : min;
      max = other.max > max ? other.max : max;
    }
  }

  /** Merges the buffer. As in Redis, a single observation stays buffered. */
  Centroids compress() {
    if (merged == size || totalWeight <= 1) {
      return this;
    }
    sort(0, size, new double[size / 2], new double[size / 2]);
    double scale =
        Math.min(compression, MAX_EFFECTIVE_COMPRESSION)
            / (2 * Math.PI * totalWeight * Logarithm.of(totalWeight));
    int last = 0;
    double before = 0;
    for (int i = 1; i < size; i++) {
      double joint = weights[last] + weights[i];
      double left = before / totalWeight;
      double right = (before + joint) / totalWeight;
      if (joint * scale <= left * (1 - left) && joint * scale <= right * (1 - right)) {
        means[last] = moved(means[last], means[i], weights[i], joint);
        weights[last] = joint;
      } else {
        before += weights[last++];
        means[last] = means[i];
        weights[last] = weights[i];
      }
    }
    size = last + 1;
    merged = size;
    mergedWeight = totalWeight;
    compressions = Math.min(compressions, Long.MAX_VALUE - 1) + 1;
    return this;
  }

  private static double moved(double mean, double added, double addedWeight, double jointWeight) {
    double moved = mean + (added - mean) * addedWeight / jointWeight;
    if (Double.isFinite(moved)) {
      return moved;
    }
    double share = addedWeight / jointWeight;
    return Arithmetic.clamp(
        mean * (1 - share) + added * share, -Double.MAX_VALUE, Double.MAX_VALUE);
  }

  /** A stable merge sort by mean, so that ties resolve alike on every node. */
  private void sort(int from, int to, double[] spareMeans, double[] spareWeights) {
    int half = (to - from) / 2;
    if (half == 0) {
      return;
    }
    int right = from + half;
    sort(from, right, spareMeans, spareWeights);
    sort(right, to, spareMeans, spareWeights);
    if (means[right - 1] <= means[right]) {
      return;
    }
    System.arraycopy(means, from, spareMeans, 0, half);
    System.arraycopy(weights, from, spareWeights, 0, half);
    for (int left = 0, at = from; left < half; at++) {
      if (right < to && means[right] < spareMeans[left]) {
        means[at] = means[right];
        weights[at] = weights[right++];
      } else {
        means[at] = spareMeans[left];
        weights[at] = spareWeights[left++];
      }
    }
  }
}
