package io.vigil.micro;

import io.vigil.core.base.Rng;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.type.zset.SortedIndex;
import java.util.Arrays;
import java.util.TreeMap;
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

/** The B+ tree of sorted sets beside a TreeMap, which knows no ranks. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgsAppend = "-XX:+UseCompactObjectHeaders")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class SortedIndexBenchmark {
  private static final byte[] MEMBER = {'m'};
  private static final int RANGE = 10;

  /** Members held. */
  @Param({"1000", "1000000"})
  public int size;

  private final Allocator allocator = new Allocator(new MemoryAccount(Long.MAX_VALUE));
  // All scores differ, so that members are compared with themselves alone.
  private final SortedIndex index =
      new SortedIndex(
          allocator,
          (element, member, offset, length) ->
              Arrays.compareUnsigned(MEMBER, 0, 1, member, offset, offset + length));
  private final TreeMap<Double, Long> map = new TreeMap<>();
  private final Rng rng = new Rng(1);

  /** Fills both in order of score. */
  @Setup
  public void fill() {
    for (int i = 0; i < size; i++) {
      index.append(i, i + 1);
      map.put((double) i, (long) i);
    }
  }

  @Benchmark
  public long rank() {
    int score = rng.nextInt(size);
    return index.rank(score, MEMBER, 0, 1, score + 1L);
  }

  /** Ten members from a rank on. */
  @Benchmark
  public double rangeByRank() {
    SortedIndex.Cursor cursor = index.cursor(rng.nextInt(size - RANGE));
    double sum = cursor.score();
    for (int i = 1; i < RANGE; i++) {
      cursor.next();
      sum += cursor.score();
    }
    return sum;
  }

  /** Removes a member and puts it back. */
  @Benchmark
  public void replace() {
    double score = rng.nextInt(size);
    index.remove(score, MEMBER, 0, 1, (long) score + 1);
    index.insert(score, MEMBER, 0, 1, (long) score + 1);
  }

  /** Ten entries from a score on: there are no ranks. */
  @Benchmark
  public double rangeByScoreInTreeMap() {
    double sum = 0;
    int left = RANGE;
    for (double score : map.tailMap((double) rng.nextInt(size - RANGE)).keySet()) {
      sum += score;
      if (--left == 0) {
        break;
      }
    }
    return sum;
  }

  /** As {@link #replace}. */
  @Benchmark
  public void replaceInTreeMap() {
    Double score = (double) rng.nextInt(size);
    Long value = map.remove(score);
    map.put(score, value);
  }
}
