package io.vigil.core.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Ascii;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.SlabPool;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlobsTest {
  private final Allocator allocator = new Allocator(new SlabPool(new MemoryAccount(1 << 30)), true);
  private final Blobs blobs = new Blobs(allocator);

  @ParameterizedTest
  @ValueSource(ints = {0, 9, Allocator.MAX_BLOCK_BYTES - 2, Allocator.MAX_BLOCK_BYTES - 1, 100_000})
  void aFreedStringStaysReadableWhileFrozen(int length) {
    byte[] source = Ascii.bytes("abcdefg".repeat(length + 1));
    long handle = blobs.move(blobs.store(source, 1, length));
    assertThat(blobs.bytes()).isEqualTo(allocator.ownedBytes());
    blobs.freeze();
    blobs.free(handle);
    assertThat(blobs.bytes()).isZero();
    assertThat(blobs.viewBytes()).isEqualTo(allocator.ownedBytes());
    assertThat(blobs.copy(handle)).isEqualTo(Arrays.copyOfRange(source, 1, 1 + length));
    assertThat(blobs.equal(handle, source, 1, length)).isTrue();
    assertThat(blobs.equal(handle, source, 1, length + 1)).isFalse();
    blobs.thaw();
    assertThat(allocator.ownedBytes()).isZero();
  }
}
