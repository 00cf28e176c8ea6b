package io.vigil.micro;

import io.vigil.core.base.Rng;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.structure.Table;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** The key table over elements of 16 bytes beside a HashMap of boxed numbers. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgsAppend = "-XX:+UseCompactObjectHeaders")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class TableBenchmark {
  private static final int ELEMENT_BYTES = 16;

  /** Elements held: those of the first size stay in the cache. */
  @Param({"10000", "2000000"})
  public int size;

  private final Allocator allocator = new Allocator(new MemoryAccount(Long.MAX_VALUE));
  private final Table table = new Table(allocator, new Numbers());
  private final Map<Long, Long> map = new HashMap<>();
  private final byte[] key = new byte[8];
  private final ByteBuffer keyNumber = ByteBuffer.wrap(key).order(java.nio.ByteOrder.LITTLE_ENDIAN);
  private final Rng rng = new Rng(1);

  /** Elements that are nothing but a number, which is their key. */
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
      return 0;
    }
  }

  private static long hashOf(long number) {
    long mixed = number * 0x9e3779b97f4a7c15L;
    return (mixed ^ mixed >>> 32) * 0xd6e8feb86659fd93L;
  }

  /** Fills both. */
  @Setup
  public void fill() {
    for (long number = 0; number < size; number++) {
      insert(number);
      map.put(number, number);
    }
  }

  private void insert(long number) {
    long element = allocator.allocate(ELEMENT_BYTES);
    allocator.pages().putLong(element, number);
    table.insert(hashOf(number), element);
  }

  private long find(long number) {
    keyNumber.putLong(0, number);
    return table.find(hashOf(number), key, 0, key.length);
  }

  @Benchmark
  public long findThere() {
    return find(rng.nextInt(size));
  }

  @Benchmark
  public long findAbsent() {
    return find(size + rng.nextInt(size));
  }

  /** Removes an element and puts it back. */
  @Benchmark
  public void replace() {
    long number = rng.nextInt(size);
    allocator.free(find(number));
    table.removeFound();
    insert(number);
  }

  @Benchmark
  public Long findThereInHashMap() {
    return map.get((long) rng.nextInt(size));
  }

  /** As {@link #replace}. */
  @Benchmark
  public void replaceInHashMap() {
    Long number = (long) rng.nextInt(size);
    map.remove(number);
    map.put(number, number);
  }
}
