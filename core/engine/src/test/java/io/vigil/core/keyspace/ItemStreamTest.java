package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ItemStreamTest {
  @Test
  void longArraysPassInOrderWithoutGrowingTheStage() {
    byte[] chunk = new byte[(1 << 20) + 5];
    new Random(1).nextBytes(chunk);
    ItemStream items = new ItemStream();
    int capacity = items.stage().length;
    items.string(new Item().text(chunk, 3, chunk.length - 3));
    items.length(7);
    items.bytes(chunk);

    ByteArrayOutputStream received = new ByteArrayOutputStream();
    for (boolean done = false; !done; items.clearStage()) {
      done = items.drain();
      received.write(items.stage(), 0, items.staged());
    }

    ByteBuffer expected = ByteBuffer.allocate(2 * chunk.length + 29).order(ByteOrder.LITTLE_ENDIAN);
    expected.putLong((long) ItemStream.STRING << 56 | (chunk.length - 3));
    expected.put(chunk, 3, chunk.length - 3);
    expected.putLong((long) ItemStream.LENGTH << 56 | 8).putLong(7);
    expected.putLong((long) ItemStream.BYTES << 56 | chunk.length).put(chunk);
    assertThat(received.toByteArray()).isEqualTo(expected.array());
    assertThat(items.stage().length).isEqualTo(capacity);
  }
}
