package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotSizesTest {
  private static final int TAG = KeySlot.of(Ascii.bytes("t"), 0, 1);

  private final ManualEnv env = new ManualEnv();
  private final Keyspace keyspace =
      new Keyspace(
          new Settings(env),
          BuiltinTypes.ALL.valueTypes(),
          new Keyspace.Options(1, 1, Long.MAX_VALUE, false, true, 0));
  private final Database database = keyspace.database(0);
  private long changes;
  private final SlotSizes sizes = new SlotSizes(env.env(new MemoryDisk()), database, () -> changes);
  private BitSet owned = new BitSet();

  private void set(String key, int bytes) {
    byte[] name = Ascii.bytes(key);
    database.strings().set(name, 0, name.length, new byte[bytes], 0, bytes, Database.NO_DEADLINE);
    changes++;
  }

  private void fill(String prefix, int count) {
    IntStream.range(0, count).forEach(i -> set(prefix + i, 50));
  }

  private void poll(int seconds) {
    for (int ms = 0; ms < 1000 * seconds; ms++) {
      if (ms % 500 == 0) {
        sizes.refresh(owned);
      }
      env.advanceMs(1);
    }
  }

  @Test
  void theSlotsAddUpToTheMemoryInUse() {
    fill("key", 30_000);
    poll(1);

    assertThat(sizes.isComplete()).isTrue();
    assertThat(IntStream.range(0, KeySlot.COUNT).mapToLong(sizes::bytes).sum())
        .isCloseTo(keyspace.memory().usedBytes(), withinPercentage(1));
  }

  @Test
  void aLargeSlotTakesSeveralTurnsAndAKeyThatGrowsLaterIsFound() {
    fill("{t}", 30_000);
    sizes.refresh(owned);
    assertThat(sizes.isComplete()).isFalse();
    poll(1);
    long before = sizes.bytes(TAG);

    set("{t}17", 5 << 20);
    poll(2);

    assertThat(sizes.bytes(TAG) - before).isCloseTo(5L << 20, withinPercentage(5));
    assertThat(sizes.largestKey(TAG)).isEqualTo(Ascii.bytes("{t}17"));
    assertThat(sizes.largestKey(TAG + 1)).isNull();
    database.flush();
    assertThat(sizes.bytes(TAG)).isZero();
    assertThat(sizes.largestKey(TAG)).isNull();
  }

  @Test
  void slotsThatArriveAreMeasuredBeforeItIsCompleteAgain() {
    poll(1);
    fill("{t}", 30_000);
    owned = new BitSet();
    owned.set(TAG);

    sizes.refresh(owned);
    assertThat(sizes.isComplete()).isFalse();
    poll(1);

    assertThat(sizes.isComplete()).isTrue();
    assertThat(sizes.bytes(TAG)).isCloseTo(keyspace.memory().usedBytes(), withinPercentage(1));
  }

  @Test
  void sizesThatNobodyHasAskedForAreNotTrusted() {
    poll(1);
    fill("key", 30_000);
    env.advanceMs(60_000);

    sizes.refresh(owned);

    assertThat(sizes.isComplete()).isFalse();
  }

  @Test
  void smallChangesAreMeasuredSlowlyAndAfterARestAndNoChangeNotAtAll() {
    fill("{t}", 10_000);
    sizes.refresh(owned);
    env.advanceMs(9);
    assertThat(sizes.isComplete()).as("the first walk hurries").isTrue();
    set("small", 1);
    sizes.refresh(owned);
    assertThat(env.pendingTimers()).isZero();
    env.advanceMs(1_000);
    sizes.refresh(owned);
    env.advanceMs(9);
    set("large", 1 << 20);
    sizes.refresh(owned);
    assertThat(sizes.isComplete()).isTrue();
    assertThat(env.pendingTimers()).as("one slow walk").isEqualTo(1);
    env.advanceMs(2_000);
    sizes.refresh(owned);
    env.advanceMs(9);
    assertThat(env.pendingTimers()).as("after a large change it hurries").isZero();
    env.advanceMs(60_000);
    sizes.refresh(owned);
    assertThat(env.pendingTimers()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"x{t}y, tag {t}", "x{}y, key x{}y", "xy}, key xy}"})
  void theLargestSlotIsNamedByItsHashTagOrKey(String key, String name) {
    set(key, 1);
    sizes.refresh(owned);
    assertThat(SizeReport.of(sizes, SlotRanges.parse("0-16383")).largest()).isEqualTo(name);
  }
}
