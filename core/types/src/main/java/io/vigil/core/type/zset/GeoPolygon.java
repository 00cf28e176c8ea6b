package io.vigil.core.type.zset;

import io.vigil.core.base.Sequences;
import io.vigil.core.type.zset.Geohash.Point;
import java.util.List;

/**
 * A polygon whose edges are straight lines in degrees of longitude and latitude; one that reaches
 * over the 180th meridian is seen as reaching around the world the other way. Distances are those
 * to its center, the mean of its corners on the globe, as in Valkey.
 *
 * @param corners at least three, in order
 */
record GeoPolygon(List<Point> corners, Point center) implements GeoArea {
  private static final double DEGREE = StrictMath.PI / 180;

  /** What is wider than this in either direction is looked for everywhere. */
  private static final double WIDE_DEGREES = 20;

  static GeoPolygon of(List<Point> corners) {
    double x = 0;
    double y = 0;
    double z = 0;
    for (Point corner : corners) {
      double longitude = corner.longitude() * DEGREE;
      double latitude = corner.latitude() * DEGREE;
      x += StrictMath.cos(latitude) * StrictMath.cos(longitude);
      y += StrictMath.cos(latitude) * StrictMath.sin(longitude);
      z += StrictMath.sin(latitude);
    }
    double level = StrictMath.sqrt(x * x + y * y);
    Point center = new Point(StrictMath.atan2(y, x) / DEGREE, StrictMath.atan2(z, level) / DEGREE);
    return new GeoPolygon(List.copyOf(corners), center);
  }

  @Override
  public double distanceWithin(Point place) {
    return contains(place) ? GeoShape.distance(center, place) : -1;
  }

  /** True if a line to the east crosses an odd number of edges. */
  private boolean contains(Point place) {
    boolean within = false;
    Point last = Sequences.last(corners);
    for (Point corner : corners) {
      boolean crosses = corner.latitude() > place.latitude() != last.latitude() > place.latitude();
      if (crosses) {
        double part =
            (place.latitude() - corner.latitude()) / (last.latitude() - corner.latitude());
        double longitude = corner.longitude() + part * (last.longitude() - corner.longitude());
        within ^= place.longitude() < longitude;
      }
      last = corner;
    }
    return within;
  }

  @Override
  public List<Geohash> cells() {
    double west = Geohash.MAX_LONGITUDE;
    double east = -Geohash.MAX_LONGITUDE;
    double south = Geohash.MAX_LATITUDE;
    double north = -Geohash.MAX_LATITUDE;
    for (Point corner : corners) {
      west = Math.min(west, corner.longitude());
      east = Math.max(east, corner.longitude());
      south = Math.min(south, corner.latitude());
      north = Math.max(north, corner.latitude());
    }
    if (east - west > WIDE_DEGREES || north - south > WIDE_DEGREES) {
      return Geohash.everything();
    }
    Point middle = new Point((west + east) / 2, (south + north) / 2);
    // Of all parallels the one nearest to the equator is the longest.
    double widest = south > 0 ? south : Math.min(north, 0);
    double across = GeoShape.distance(new Point(west, widest), new Point(east, widest));
    double up = GeoShape.distance(new Point(west, south), new Point(west, north));
    return new GeoShape(middle, true, across / 2, up / 2, 1).cells();
  }
}
