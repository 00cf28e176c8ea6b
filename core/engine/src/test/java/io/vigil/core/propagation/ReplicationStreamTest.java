package io.vigil.core.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.Rng;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ReplicationStreamTest {
  private static final String ID = "a".repeat(40);

  private static byte[] random(Rng rng, int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) rng.nextLong();
    }
    return bytes;
  }

  private static byte[] all(OutputBuffer output) {
    byte[] bytes = new byte[(int) output.pendingBytes()];
    output.peek(bytes, 0, bytes.length);
    return bytes;
  }

  @Test
  void recordsNothingBeforeItIsActivated() {
    ReplicationStream stream = new ReplicationStream(ID, 16_384);
    stream.append(new byte[10], 0, 10);
    assertThat(stream.offset()).isZero();
    assertThat(stream.covers(1)).isFalse();
    stream.activate();
    assertThat(stream.firstOffset()).isEqualTo(1);
    assertThat(stream.covers(1)).isTrue();
    assertThat(stream.covers(2)).isFalse();
  }

  @Test
  void aSlowSpillKeepsNoLaterBlockAlive() {
    ReplicationStream stream = new ReplicationStream(ID, 16_384);
    stream.activate();
    stream.append(new byte[10_000], 0, 10_000);
    ReplicationStream.Run beingWritten = stream.oldestRun(2_000);
    stream.append(new byte[100_000], 0, 100_000);
    WeakReference<byte[]> later = new WeakReference<>(stream.oldestRun(1).pieces().getFirst());

    stream.append(new byte[100_000], 0, 100_000);
    System.gc();

    assertThat(later.refersTo(null)).isTrue();
    assertThat(stream.spilled(beingWritten, "file")).isFalse();
  }

  @Test
  void cursorsSeeExactlyTheBytesFromTheirOffsetOn() {
    Rng rng = new Rng(5);
    for (long backlog : new long[] {16_384, 100_000, 1 << 20}) {
      ReplicationStream stream = new ReplicationStream(ID, backlog);
      stream.activate();
      byte[] model = new byte[0];
      for (int round = 0; round < 300; round++) {
        byte[] piece = random(rng, 1 + rng.nextInt(round % 10 == 0 ? 40_000 : 200));
        stream.append(piece, 0, piece.length);
        int old = model.length;
        model = Arrays.copyOf(model, old + piece.length);
        System.arraycopy(piece, 0, model, old, piece.length);
        assertThat(stream.offset()).isEqualTo(model.length);
        assertThat(stream.historyLength()).isGreaterThanOrEqualTo(Math.min(backlog, model.length));
        assertThat(stream.historyLength()).isLessThan(backlog + 16_384 + 40_000);
        long from = stream.firstOffset() + rng.nextLong(stream.historyLength() + 1);
        OutputBuffer output = new OutputBuffer();
        stream.cursorAt(from).drainTo(output, Long.MAX_VALUE);
        assertThat(all(output)).isEqualTo(Arrays.copyOfRange(model, (int) from - 1, model.length));
      }
    }
  }

  @Test
  void aCursorAtTheEndOfATrimmedBlockGetsTheRest() {
    ReplicationStream stream = new ReplicationStream(ID, 16_384);
    stream.activate();
    ReplicationStream.Cursor cursor = stream.cursorAt(1);
    OutputBuffer output = new OutputBuffer();
    stream.append(new byte[1024], 0, 1024);
    cursor.drainTo(new OutputBuffer(), Long.MAX_VALUE);
    stream.keepFrom(cursor.offset());
    byte[] bytes = random(new Rng(1), 500_000);
    stream.append(bytes, 0, bytes.length);
    assertThat(stream.firstOffset()).isEqualTo(cursor.offset());
    assertThat(cursor.drainTo(output, Long.MAX_VALUE)).isEqualTo(bytes.length);
    assertThat(all(output)).isEqualTo(bytes);
  }

  @Test
  void aTrimmedBlockDoesNotKeepLaterOnesAlive() {
    ReplicationStream stream = new ReplicationStream(ID, 16_384);
    stream.activate();
    ReplicationStream.Cursor cursor = stream.cursorAt(1);
    stream.append(new byte[500_000], 0, 500_000);
    assertThat(cursor.drainTo(new OutputBuffer(), Long.MAX_VALUE)).isZero();
  }

  @Test
  void onlyABlockThatEveryOutputHasSentIsFilledAgain() {
    ReplicationStream stream = new ReplicationStream(ID, 16_384);
    stream.activate();
    Rng rng = new Rng(2);
    byte[] bytes = random(rng, 2048);
    stream.append(bytes, 0, bytes.length);
    OutputBuffer fast = new OutputBuffer();
    OutputBuffer slow = new OutputBuffer();
    stream.cursorAt(1).drainTo(fast, Long.MAX_VALUE);
    stream.cursorAt(1).drainTo(slow, Long.MAX_VALUE);
    byte[] sent = fast.headArray();
    fast.consume(2048);
    slow.consume(2000);
    overwrite(stream, rng);
    assertThat(sent).isNotEqualTo(Arrays.copyOf(bytes, 1024));
    assertThat(all(slow)).isEqualTo(Arrays.copyOfRange(bytes, 2000, 2048));
  }

  @Test
  void aBlockThatAnotherThreadMayBeReadingIsNotFilledAgain() {
    ReplicationStream stream = new ReplicationStream(ID, 16_384);
    stream.activate();
    stream.append(new byte[2048], 0, 2048);
    byte[] spilling = stream.oldestRun(1).pieces().getFirst();
    OutputBuffer closed = new OutputBuffer();
    stream.cursorAt(1025).drainTo(closed, Long.MAX_VALUE);
    byte[] staged = closed.headArray();
    closed.clear();
    overwrite(stream, new Rng(3));
    assertThat(spilling).containsOnly(0);
    assertThat(staged).containsOnly(0);
  }

  private static void overwrite(ReplicationStream stream, Rng rng) {
    for (int i = 0; i < 100; i++) {
      stream.append(random(rng, 1000), 0, 1000);
    }
  }

  @Test
  void takingOverKeepsTheOldIdUpToHere() {
    ReplicationStream stream = new ReplicationStream(ID, 16_384);
    stream.activate();
    stream.append(new byte[100], 0, 100);
    stream.takeOver("b".repeat(40));
    assertThat(stream.id()).isEqualTo("b".repeat(40));
    assertThat(stream.secondId()).isEqualTo(ID);
    assertThat(stream.secondIdLimit()).isEqualTo(101);
    stream.follow("c".repeat(40), 7);
    assertThat(stream.secondId()).isEqualTo(ReplicationStream.NO_ID);
    assertThat(stream.secondIdLimit()).isEqualTo(-1);
    assertThat(stream.firstOffset()).isEqualTo(8);
  }
}
