package io.vigil.core.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.SlabPool;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The table over elements that are nothing but a number, in a block of 16 bytes each; the number's
 * hash is spread or not at will.
 */
class TableTest {
  private final Allocator allocator =
      new Allocator(new SlabPool(new MemoryAccount(Long.MAX_VALUE)), true);
  private final Table table = new Table(allocator, new Numbers());

  private final class Numbers implements Table.Elements {
    @Override
    public boolean keyEquals(long element, byte[] key, int offset, int length) {
      return allocator.pages().equal(element, key, offset, length);
    }

    @Override
    public long hash(long element) {
      return hashOf(allocator.pages().getLong(element));
    }

    @Override
    public int traits(long element) {
      return allocator.pages().getInt(element + 8);
    }
  }

  private static long hashOf(long number) {
    return new Rng(number).nextLong();
  }

  private static byte[] key(long number) {
    byte[] key = new byte[8];
    for (int i = 0; i < 8; i++) {
      key[i] = (byte) (number >>> (8 * i));
    }
    return key;
  }

  private long find(long number) {
    return table.find(hashOf(number), key(number), 0, 8);
  }

  private void add(long number) {
    long element = allocator.allocate(16);
    allocator.pages().putLong(element, number);
    allocator.pages().putInt(element + 8, 0);
    table.insert(hashOf(number), element);
  }

  private void remove(long number) {
    long element = find(number);
    assertThat(element).isNotZero();
    table.removeFound();
    allocator.free(element);
  }

  @Test
  void isThreeQuartersFullAtEverySize() {
    double worst = 1;
    double sum = 0;
    int measured = 0;
    for (int i = 0; i < 60_000; i++) {
      add(i);
      if (i > 2000 && i % 50 == 0) {
        double fill = (double) table.count() / table.slots();
        worst = Math.min(worst, fill);
        sum += fill;
        measured++;
      }
    }
    table.verify();
    assertThat(worst).isGreaterThan(0.75);
    assertThat(sum / measured).isGreaterThan(0.82);
  }

  /**
   * SCAN's promise: what is there from the first step to the last is seen, whatever else comes and
   * goes.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aWalkSeesAllThatStaysAndNothingTwice(long seed) {
    Rng rng = new Rng(seed);
    int stay = 3000;
    int passing = 20_000;
    for (int i = 0; i < stay; i++) {
      add(i);
    }
    BitSet present = new BitSet();
    BitSet seen = new BitSet();
    boolean growing = seed % 2 == 0;
    if (!growing) {
      for (int i = 0; i < passing; i++) {
        add(stay + i);
        present.set(i);
      }
    }
    long cursor = 0;
    do {
      long before = cursor;
      cursor =
          table.step(
              cursor,
              element -> {
                int number = (int) allocator.pages().getLong(element);
                assertThat(seen.get(number)).as("a repeat").isFalse();
                seen.set(number);
              });
      assertThat(cursor == 0 || Long.compareUnsigned(cursor, before) > 0).isTrue();
      assertThat(cursor & 0xffff).isZero();
      for (int n = 0; n < 25; n++) {
        int number = rng.nextInt(passing);
        if (!present.get(number) && rng.nextInt(10) < (growing ? 9 : 1)) {
          add(stay + number);
          present.set(number);
        } else if (present.get(number) && rng.nextInt(10) < (growing ? 1 : 9)) {
          remove(stay + number);
          present.clear(number);
        }
      }
    } while (cursor != 0);
    table.verify();
    assertThat(seen.get(0, stay).cardinality()).isEqualTo(stay);
  }

  @Test
  void aStepReturnsAllBelowTheNextCursor() {
    for (int i = 0; i < 20_000; i++) {
      add(i);
    }
    BitSet seen = new BitSet();
    long cursor = 0;
    do {
      cursor = table.step(cursor, element -> seen.set((int) allocator.pages().getLong(element)));
      for (int i = 0; cursor != 0 && i < 20_000; i += 97) {
        if (Long.compareUnsigned(hashOf(i), cursor) < 0) {
          assertThat(seen.get(i)).isTrue();
        }
      }
    } while (cursor != 0);
    assertThat(seen.cardinality()).isEqualTo(20_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 40, 700, 3000})
  void drawsFairly(int count) {
    for (int i = 0; i < count; i++) {
      add(i);
    }
    Rng rng = new Rng(9);
    int[] drawn = new int[count];
    int perElement = 200;
    for (int i = 0; i < count * perElement; i++) {
      drawn[(int) allocator.pages().getLong(table.random(rng))]++;
    }
    double chiSquare = 0;
    for (int times : drawn) {
      chiSquare += (double) (times - perElement) * (times - perElement) / perElement;
    }
    // Mean count - 1, variance twice that: five deviations are never seen by chance.
    assertThat(chiSquare).isLessThan(count - 1 + 5 * StrictMath.sqrt(2.0 * count) + 1);
  }

  @Test
  void emptiesInAnyOrder() {
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < 5000; i++) {
        add(i);
      }
      List<Long> order = new ArrayList<>();
      for (long i = 0; i < 5000; i++) {
        order.add(i);
      }
      if (round == 1) {
        order.sort((a, b) -> Long.compareUnsigned(hashOf(a), hashOf(b)));
      } else if (round == 2) {
        order.sort((a, b) -> Long.compareUnsigned(hashOf(b), hashOf(a)));
      }
      for (int i = 0; i < 5000; i++) {
        remove(order.get(i));
        if (i % 500 == 0) {
          table.verify();
        }
      }
      assertThat(table.count()).isZero();
      assertThat(table.slots()).isZero();
      assertThat(allocator.ownedBytes()).isZero();
    }
  }

  @Test
  void missingKeysAreMissing() {
    for (int i = 0; i < 10_000; i++) {
      add(i);
    }
    for (int i = 10_000; i < 20_000; i++) {
      assertThat(find(i)).isZero();
    }
    for (int i = 0; i < 10_000; i++) {
      assertThat(allocator.pages().getLong(find(i))).isEqualTo(i);
    }
  }

  @Test
  void samplesComeFromEverywhereAndNotTwiceFromOneSegment() {
    for (int i = 0; i < 10_000; i++) {
      add(i);
    }
    BitSet seen = new BitSet();
    Rng rng = new Rng(3);
    for (int i = 0; i < 20_000; i++) {
      int shown =
          table.sample(
              rng, 5, false, element -> seen.set((int) allocator.pages().getLong(element)));
      assertThat(shown).isEqualTo(5);
    }
    assertThat(seen.cardinality()).isGreaterThan(9_990);
    assertThat(table.sample(rng, 5, true, element -> seen.clear())).isZero();
  }

  @Test
  void aSampleOfASmallTableShowsEachOnce() {
    for (int i = 0; i < 7; i++) {
      add(i);
    }
    List<Long> seen = new ArrayList<>();
    table.sample(new Rng(3), 7, false, element -> seen.add(allocator.pages().getLong(element)));
    assertThat(seen).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L, 5L, 6L);
  }

  @Test
  void elementsAreFoundByHashAlone() {
    for (int i = 0; i < 10_000; i++) {
      add(i);
    }
    for (int i = 0; i < 10_000; i++) {
      assertThat(table.findHash(hashOf(i))).isEqualTo(find(i));
    }
    assertThat(table.findHash(hashOf(10_001))).isZero();
    assertThat(table.findHash(hashOf(77))).isNotZero();
    table.removeFound();
    assertThat(find(77)).isZero();
    table.verify();
  }

  private void addUntil(long number, long deadlineMs) {
    long element = allocator.allocate(16);
    allocator.pages().putLong(element, number);
    allocator.pages().putInt(element + 8, Table.DEADLINE);
    table.insert(hashOf(number), element);
    table.noteDeadline(hashOf(number), deadlineMs);
  }

  /**
   * Every third element has a deadline; the table grows, shrinks and is spread between. Whatever is
   * due is found, and only after what was due before it.
   */
  @ParameterizedTest
  @ValueSource(longs = {0, 30_000})
  void whatIsDueIsFoundInTime(long expected) {
    table.expect(expected);
    Rng rng = new Rng(5);
    int elements = 30_000;
    long[] deadlines = new long[elements];
    for (int i = 0; i < elements; i++) {
      if (i % 3 == 0) {
        deadlines[i] = 1 + rng.nextInt(1_000_000);
        addUntil(i, deadlines[i]);
      } else {
        add(i);
      }
    }
    table.verify();
    for (int i = 0; i < elements; i++) {
      if (i % 3 == 1) {
        remove(i);
      }
    }
    int left = elements / 3;
    for (long nowMs = 0; nowMs <= 1_000_000; nowMs += 50_000) {
      while (table.earliestDeadlineMs() <= nowMs) {
        left -= removeDue(nowMs, deadlines);
      }
      table.verify();
      int still = 0;
      for (int i = 0; i < elements; i += 3) {
        still += deadlines[i] > nowMs ? 1 : 0;
      }
      assertThat(left).isEqualTo(still);
    }
    assertThat(table.earliestDeadlineMs()).isEqualTo(Long.MAX_VALUE);
    assertThat(table.count()).isEqualTo(elements / 3);
  }

  private int removeDue(long nowMs, long[] deadlines) {
    int due = table.takeDueSegment();
    List<Long> gone = new ArrayList<>();
    for (int i = 0; i < due; i++) {
      long number = allocator.pages().getLong(table.dueElement(i));
      if (deadlines[(int) number] <= nowMs) {
        gone.add(number);
      } else {
        table.noteDeadline(hashOf(number), deadlines[(int) number]);
      }
    }
    gone.forEach(this::remove);
    return gone.size();
  }

  @Test
  void samplesOfDeadlinesComeFromEverywhereAlike() {
    for (int i = 0; i < 10_000; i++) {
      addUntil(i, 1 + i);
    }
    int[] drawn = new int[16];
    Rng rng = new Rng(3);
    for (int i = 0; i < 160_000; i++) {
      table.sample(rng, 1, true, e -> drawn[(int) (hashOf(allocator.pages().getLong(e)) >>> 60)]++);
    }
    for (int times : drawn) {
      assertThat(times).isBetween(9_500, 10_500);
    }
  }

  /** What a file says of the number of its keys may be wrong, in either direction. */
  @ParameterizedTest
  @ValueSource(longs = {1, 5_000, 100_000, 150_000, 1L << 40, Long.MAX_VALUE, -1})
  @Tag("extended")
  void holdsWhatComesWhateverWasExpected(long expected) {
    table.expect(expected);
    for (int i = 0; i < 100_000; i++) {
      add(i);
      if (i % 10_000 == 0) {
        table.verify();
        assertThat(table.slots()).isLessThan(70_000 + 150L * i);
      }
    }
    table.verify();
    if (expected == 100_000) {
      assertThat((double) table.count() / table.slots()).isGreaterThan(0.75);
    }
    for (int i = 0; i < 100_000; i++) {
      assertThat(allocator.pages().getLong(find(i))).isEqualTo(i);
    }
    for (int i = 0; i < 100_000; i++) {
      remove(i);
    }
    assertThat(table.slots()).isZero();
  }

  /** So they come when one database is copied to another by SCAN. */
  @ParameterizedTest
  @ValueSource(longs = {0, 40_000})
  void takesKeysInTheOrderOfTheirHashes(long expected) {
    table.expect(expected);
    List<Long> order = new ArrayList<>();
    for (long i = 0; i < 40_000; i++) {
      order.add(i);
    }
    order.sort((a, b) -> Long.compareUnsigned(hashOf(a), hashOf(b)));
    for (int i = 0; i < 40_000; i++) {
      add(order.get(i));
      if (i % 1000 == 0) {
        table.verify();
      }
    }
    assertThat((double) table.count() / table.slots()).isGreaterThan(0.6);
  }
}
