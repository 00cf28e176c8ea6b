package io.vigil.core.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.SlabPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedPairsTest {
  private final Allocator allocator =
      new Allocator(new SlabPool(new MemoryAccount(Long.MAX_VALUE)), true);

  @ParameterizedTest
  @ValueSource(ints = {4, 8})
  void agreesWithATreeSetWhileItGrowsAndEmpties(int keyBytes) {
    SortedPairs pairs = new SortedPairs(allocator, keyBytes);
    TreeSet<Long> model = new TreeSet<>();
    Random random = new Random(keyBytes);
    for (int i = 0; i < 120_000; i++) {
      long key = random.nextInt(2000) - 1000;
      int id = random.nextInt(1000);
      assertThat(pairs.add(key, id)).isEqualTo(model.add(key * 1024 + id));
    }
    while (!model.isEmpty()) {
      long first = random.nextInt(2400) - 1200;
      long last = first + random.nextInt(300);
      List<Long> expected = new ArrayList<>(model.subSet(first * 1024, (last + 1) * 1024));
      List<Long> found = new ArrayList<>();
      pairs.visit(first, 0, last, (key, id) -> found.add(key * 1024 + id));
      assertThat(found).isEqualTo(expected);
      assertThat(pairs.count(first, last)).isEqualTo(expected.size());
      for (long pair : expected) {
        model.remove(pair);
        assertThat(pairs.remove(pair >> 10, (int) (pair & 1023))).isTrue();
      }
      if (model.size() > 20_000) {
        assertThat(pairs.add(first, 7)).isEqualTo(model.add(first * 1024 + 7));
        pairs.verify();
      }
      assertThat(pairs.bytes()).isEqualTo(allocator.ownedBytes());
    }
    assertThat(pairs.bytes()).isZero();
  }
}
