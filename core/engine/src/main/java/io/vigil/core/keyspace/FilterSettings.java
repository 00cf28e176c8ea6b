package io.vigil.core.keyspace;

/** The {@code bf-*} and {@code cf-*} directives: defaults for new Bloom and Cuckoo filters. */
public record FilterSettings(
    double bloomError,
    long bloomCapacity,
    long bloomExpansion,
    long cuckooCapacity,
    long cuckooBucketSize,
    long cuckooIterations,
    long cuckooExpansion,
    long cuckooMaxFilters) {
  /** Replicated commands and AOFs rely on these values, so they must never change. */
  public static final FilterSettings DEFAULT = new FilterSettings(0.01, 100, 2, 1024, 2, 20, 1, 32);
}
