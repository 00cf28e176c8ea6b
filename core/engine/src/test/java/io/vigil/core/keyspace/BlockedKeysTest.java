package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BlockedKeysTest {
  private static final int KEYS = 200_000;

  private final BlockedKeys keys = new BlockedKeys();

  private static byte[] name(int key) {
    return ("key:" + key).getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Milliseconds, where comparing each key with all others takes minutes. */
  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD, unit = TimeUnit.SECONDS)
  void manyKeysAreSignalledOnceEachInOrder() {
    for (int i = 0; i < KEYS; i++) {
      keys.add(new BlockedKeys.Key(0, ByteString.wrap(name(i))), () -> BlockedKeys.Need.KEY);
    }
    keys.signal(0, name(7));
    keys.signalAll(0);
    for (int i = 0; i < KEYS; i++) {
      keys.signal(0, name(i));
    }
    assertThat(keys.nextReady().name()).isEqualTo(ByteString.wrap(name(7)));
    for (int i = 1; i < KEYS; i++) {
      keys.nextReady();
    }
    assertThat(keys.hasReady()).isFalse();
  }
}
