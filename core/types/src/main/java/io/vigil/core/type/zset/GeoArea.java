package io.vigil.core.type.zset;

import io.vigil.core.type.zset.Geohash.Point;
import java.util.List;

/** What a search for places looks through. */
sealed interface GeoArea permits GeoShape, GeoPolygon {
  /** The cells that cover it, in the order in which they are looked through. */
  List<Geohash> cells();

  /** Metres from the center to a place, or -1 if that does not lie within. */
  double distanceWithin(Point place);
}
