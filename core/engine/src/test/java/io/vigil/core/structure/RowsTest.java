package io.vigil.core.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.SlabPool;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowsTest {
  private final Allocator allocator = new Allocator(new SlabPool(new MemoryAccount(1 << 30)), true);

  private static List<Integer> values(Rows rows, int from, int offset) {
    return IntStream.range(from, rows.count()).mapToObj(row -> rows.getInt(row, offset)).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 136, 1536, Allocator.MAX_BLOCK_BYTES})
  void aViewKeepsItsRowsWhileTheyChangeAndMove(int rowBytes) {
    Rng rng = new Rng(1);
    Rows rows = new Rows(allocator, rowBytes);
    int offset = rowBytes - Integer.BYTES;
    List<Integer> model = new ArrayList<>();
    for (int round = 0; round < 40; round++) {
      Rows view = rows.freeze();
      List<Integer> frozen = List.copyOf(model);
      int released = rng.nextInt(frozen.size() + 1);
      for (int step = 0; step < 400; step++) {
        int row = rng.nextInt(model.size() + 1);
        if (row == model.size() || rng.nextInt(4) < round % 4) {
          rows.putInt(rows.add(0), offset, step);
          model.add(step);
        } else {
          rows.remove(row);
          model.set(row, model.getLast());
          model.removeLast();
        }
        view.releaseBefore(Math.min(released, step));
      }
      allocator.beginMoving();
      for (int cursor = rows.moveStep(0); cursor != 0; ) {
        cursor = rows.moveStep(cursor);
      }
      allocator.endMoving();
      assertThat(values(rows, 0, offset)).isEqualTo(model);
      assertThat(values(view, released, offset)).isEqualTo(frozen.subList(released, frozen.size()));
      assertThat(allocator.ownedBytes()).isEqualTo(rows.bytes() + rows.viewBytes());
      rows.thaw();
    }
    rows.reclaim(Long.MAX_VALUE);
    assertThat(allocator.ownedBytes()).isZero();
  }
}
