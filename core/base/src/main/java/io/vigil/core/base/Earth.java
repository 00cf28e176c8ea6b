package io.vigil.core.base;

/** The sphere on which Redis measures distances. */
public final class Earth {
  public static final double RADIUS_M = 6372797.560856;
  public static final double DEGREE = StrictMath.PI / 180;
  public static final double MAX_LATITUDE = 85.05112878;

  private Earth() {}

  /** Metres along a great circle. */
  public static double distance(
      double longitude, double latitude, double otherLongitude, double otherLatitude) {
    double from = latitude * DEGREE;
    double to = otherLatitude * DEGREE;
    double sinLongitude = StrictMath.sin((otherLongitude * DEGREE - longitude * DEGREE) / 2);
    if (sinLongitude == 0) {
      return RADIUS_M * StrictMath.abs(to - from);
    }
    double sinLatitude = StrictMath.sin((to - from) / 2);
    double a =
        sinLatitude * sinLatitude
            + StrictMath.cos(from) * StrictMath.cos(to) * sinLongitude * sinLongitude;
    return 2 * RADIUS_M * StrictMath.asin(StrictMath.sqrt(Math.min(1, a)));
  }
}
