package io.vigil.micro;

import io.vigil.core.base.Rng;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * What a record costs in pages that are byte arrays, in pages that are native segments, and in one
 * native segment: the two accesses of a GET (compare the key, copy the value out) and those of a
 * SET (header and value in). Records begin with a cache line everywhere.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgsAppend = "-XX:+UseCompactObjectHeaders")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class PagesBenchmark {
  private static final int PAGE_SHIFT = 22;
  private static final int PAGE_BYTES = 1 << PAGE_SHIFT;
  private static final int RECORD_BYTES = 128;
  private static final int KEY_BYTES = 16;
  private static final int VALUE_BYTES = 100;

  /** Where the first cache line after an array's header begins, with compact headers. */
  private static final int FIRST_LINE = 64 - 12;

  private static final VarHandle ARRAY_LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfLong SEGMENT_LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  /** Pages held: the first size fits the cache. */
  @Param({"1", "128"})
  public int pages;

  private byte[][] arrays;
  private MemorySegment[] segments;
  private MemorySegment whole;
  private Arena arena;
  private final byte[] key = new byte[KEY_BYTES];
  private final byte[] value = new byte[VALUE_BYTES];
  private final MemorySegment keySegment = MemorySegment.ofArray(key);
  private final Rng rng = new Rng(1);

  /** All memory is there and touched. */
  @Setup(Level.Trial)
  public void allocate() {
    arena = Arena.ofShared();
    arrays = new byte[pages][PAGE_BYTES + FIRST_LINE];
    segments = new MemorySegment[pages];
    whole = arena.allocate((long) pages * PAGE_BYTES, 64);
    whole.fill((byte) 0);
    for (int i = 0; i < pages; i++) {
      segments[i] = arena.allocate(PAGE_BYTES, 64);
      segments[i].fill((byte) 0);
    }
  }

  @TearDown(Level.Trial)
  public void free() {
    arena.close();
  }

  private long address() {
    return (long) rng.nextInt(pages * (PAGE_BYTES / RECORD_BYTES)) * RECORD_BYTES;
  }

  @Benchmark
  public boolean getFromArrays() {
    long address = address();
    byte[] page = arrays[(int) (address >>> PAGE_SHIFT)];
    int at = FIRST_LINE + ((int) address & PAGE_BYTES - 1);
    boolean same = (long) ARRAY_LONG.get(page, at) == 0;
    same &= Arrays.equals(page, at + 8, at + 8 + KEY_BYTES, key, 0, KEY_BYTES);
    System.arraycopy(page, at + 8 + KEY_BYTES, value, 0, VALUE_BYTES);
    return same;
  }

  @Benchmark
  public boolean getFromSegments() {
    long address = address();
    return get(segments[(int) (address >>> PAGE_SHIFT)], address & PAGE_BYTES - 1);
  }

  @Benchmark
  public boolean getFromOneSegment() {
    return get(whole, address());
  }

  private boolean get(MemorySegment page, long at) {
    boolean same = page.get(SEGMENT_LONG, at) == 0;
    same &= MemorySegment.mismatch(page, at + 8, at + 8 + KEY_BYTES, keySegment, 0, KEY_BYTES) < 0;
    MemorySegment.copy(page, ValueLayout.JAVA_BYTE, at + 8 + KEY_BYTES, value, 0, VALUE_BYTES);
    return same;
  }

  @Benchmark
  public void setInArrays() {
    long address = address();
    byte[] page = arrays[(int) (address >>> PAGE_SHIFT)];
    int at = FIRST_LINE + ((int) address & PAGE_BYTES - 1);
    ARRAY_LONG.set(page, at, 0L);
    System.arraycopy(value, 0, page, at + 8 + KEY_BYTES, VALUE_BYTES);
  }

  @Benchmark
  public void setInSegments() {
    long address = address();
    set(segments[(int) (address >>> PAGE_SHIFT)], address & PAGE_BYTES - 1);
  }

  @Benchmark
  public void setInOneSegment() {
    set(whole, address());
  }

  private void set(MemorySegment page, long at) {
    page.set(SEGMENT_LONG, at, 0L);
    MemorySegment.copy(value, 0, page, ValueLayout.JAVA_BYTE, at + 8 + KEY_BYTES, VALUE_BYTES);
  }
}
