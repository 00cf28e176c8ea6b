package io.vigil.core.observe;

import io.vigil.core.base.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the keys with the greatest weights among any number of them, in a fixed number of places
 * (Space-Saving, by Metwally, Agrawal and El Abbadi, 2005).
 *
 * <pre>
 *   places   b 3   c 5   a 9          a heap, the least weight first
 *   + d 1    d 4   c 5   a 9          d takes the place of b, and b's weight with it: 3 of the 4 may not be its own
 * </pre>
 *
 * <p>A key whose share of all weight is more than one place's is never missed. What is told of a
 * key is the part of its weight that is certain: all of it, as long as there are places for all
 * keys.
 */
public final class HeavyKeys {
  private final int places;
  private final Map<ByteString, Place> byKey = new HashMap<>();
  private final List<Place> heap = new ArrayList<>();

  /** A key and the weight that it has for certain. */
  public record Heavy(ByteString key, long weight) {}

  private static final class Place {
    private final ByteString key;
    private final long inherited;
    private long weight;
    private int index;

    Place(ByteString key, long inherited, int index) {
      this.key = key;
      this.inherited = inherited;
      this.weight = inherited;
      this.index = index;
    }

    Heavy certain() {
      return new Heavy(key, weight - inherited);
    }
  }

  public HeavyKeys(int places) {
    this.places = places;
  }

  /** Adds to the weight of a key. */
  public void add(ByteString key, long weight) {
    Place place = byKey.get(key);
    if (place == null) {
      place = heap.size() < places ? open(key) : takeOver(key);
      byKey.put(key, place);
    }
    place.weight += weight;
    sink(place);
  }

  /** A new place weighs nothing yet, so it rises to the top. */
  private Place open(ByteString key) {
    Place place = new Place(key, 0, heap.size());
    heap.add(place);
    while (place.index > 0 && heap.get((place.index - 1) / 2).weight > 0) {
      swap(place, heap.get((place.index - 1) / 2));
    }
    return place;
  }

  private Place takeOver(ByteString key) {
    Place least = heap.get(0);
    byKey.remove(least.key);
    Place place = new Place(key, least.weight, 0);
    heap.set(0, place);
    return place;
  }

  private void sink(Place place) {
    Place lighter = lighterBelow(place);
    while (lighter != null && lighter.weight < place.weight) {
      swap(place, lighter);
      lighter = lighterBelow(place);
    }
  }

  private Place lighterBelow(Place place) {
    int left = 2 * place.index + 1;
    if (left >= heap.size()) {
      return null;
    }
    Place one = heap.get(left);
    Place other = left + 1 < heap.size() ? heap.get(left + 1) : one;
    return other.weight < one.weight ? other : one;
  }

  private void swap(Place one, Place other) {
    int index = one.index;
    one.index = other.index;
    other.index = index;
    heap.set(one.index, one);
    heap.set(other.index, other);
  }

  /** Up to {@code most} keys, the heaviest first. */
  public List<Heavy> heaviest(int most) {
    return heap.stream()
        .map(Place::certain)
        .sorted(Comparator.comparingLong(Heavy::weight).reversed().thenComparing(Heavy::key))
        .limit(most)
        .toList();
  }
}
