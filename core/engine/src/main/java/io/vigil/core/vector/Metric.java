package io.vigil.core.vector;

/** How far apart two vectors are. A distance is never NaN: one that overflows is infinite. */
public enum Metric {
  /** The squared Euclidean distance. */
  L2,
  /** One minus the dot product. */
  IP,
  /** One minus the cosine. A zero vector is at distance 1. */
  COSINE
}
