package io.vigil.core.search.index;

/** Packs coordinates into a number that sorts by latitude, to about a centimetre. */
public final class GeoPoint {
  private static final double UNITS_PER_DEGREE = 1e7;

  private GeoPoint() {}

  public static long of(double longitude, double latitude) {
    return Math.round(latitude * UNITS_PER_DEGREE) << 32
        | Math.round((longitude + 180) * UNITS_PER_DEGREE);
  }

  public static double longitude(long point) {
    return (point & 0xffffffffL) / UNITS_PER_DEGREE - 180;
  }

  public static double latitude(long point) {
    return (point >> 32) / UNITS_PER_DEGREE;
  }
}
