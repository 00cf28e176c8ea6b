package io.vigil.core.sort;

import io.vigil.core.base.Numbers;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * How SORT compares. The order never depends on where elements lie in a table, so a replica that is
 * told of a SORT with STORE makes the same list:
 *
 * <pre>
 *   numbers   by number, then by the bytes of the element
 *   ALPHA     as texts of C (to the first zero byte, as strcoll does in the C locale);
 *             all bytes with STORE. What has no weight comes first.
 *   equal     elements of a list stay as they stood; those of a set go by their bytes
 * </pre>
 */
final class SortOrder implements Comparator<SortOrder.Element> {
  /** An element to be sorted with what it is sorted by. */
  static final class Element {
    final byte[] text;

    /** Its weight as a text; null for none. */
    byte[] weight;

    double number;

    Element(byte[] text) {
      this.text = text;
    }

    /**
     * Reads the weight as a number.
     *
     * @return false if it is none
     */
    boolean readNumber() {
      number = Numbers.scanDoubleInRange(weight, 0, weight.length);
      return !Double.isNaN(number);
    }
  }

  private final boolean alpha;
  private final boolean wholeTexts;
  private final boolean unordered;
  private final int sign;

  /**
   * @param wholeTexts compares what stands behind a zero byte too
   * @param unordered the elements come in no order of their own
   */
  SortOrder(boolean alpha, boolean wholeTexts, boolean unordered, boolean descending) {
    this.alpha = alpha;
    this.wholeTexts = wholeTexts;
    this.unordered = unordered;
    this.sign = descending ? -1 : 1;
  }

  /** Sorts the list, and may drop elements that come after the first {@code needed}. */
  void sort(List<Element> elements, int needed) {
    if (needed > 0 && needed < elements.size() / 4) {
      PriorityQueue<Element> least = new PriorityQueue<>(needed, reversed());
      for (Element each : elements) {
        if (least.size() == needed && compare(each, least.peek()) < 0) {
          least.poll();
        }
        if (least.size() < needed) {
          least.add(each);
        }
      }
      // Filtering the list keeps equal elements in their order, which the heap does not.
      Element last = least.peek();
      elements.removeIf(each -> compare(each, last) > 0);
    }
    elements.sort(this);
  }

  @Override
  public int compare(Element one, Element other) {
    int order = alpha ? compareTexts(one.weight, other.weight) : compareNumbers(one, other);
    return order == 0 && unordered
        ? Arrays.compareUnsigned(one.text, other.text)
        : sign * Integer.signum(order);
  }

  private static int compareNumbers(Element one, Element other) {
    if (one.number == other.number) {
      return Arrays.compareUnsigned(one.text, other.text);
    }
    return one.number > other.number ? 1 : -1;
  }

  private int compareTexts(byte[] one, byte[] other) {
    if (one == null || other == null) {
      return Boolean.compare(one != null, other != null);
    }
    int end = wholeTexts ? one.length : SortPattern.textEnd(one);
    int otherEnd = wholeTexts ? other.length : SortPattern.textEnd(other);
    return Arrays.compareUnsigned(one, 0, end, other, 0, otherEnd);
  }
}
