package io.vigil.micro;

import io.vigil.core.structure.Listpack;
import java.nio.charset.StandardCharsets;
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

/** The packed form of small collections: fields and values of a hash, one after the other. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgsAppend = "-XX:+UseCompactObjectHeaders")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class ListpackBenchmark {
  /** Pairs of a field and a value. */
  @Param({"10", "128"})
  public int pairs;

  private final byte[] array = new byte[1 << 16];
  private byte[] lastField;
  private byte[] absent;

  /** Fills the listpack. */
  @Setup
  public void fill() {
    Listpack.writeEmpty(array, 0);
    for (int i = 0; i < pairs; i++) {
      lastField = text("field:" + i);
      append(lastField);
      append(text("value:" + i));
    }
    absent = text("field:x");
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private void append(byte[] text) {
    int end = Listpack.bytes(array, 0) - 1;
    Listpack.splice(array, 0, end, 0, Listpack.entryBytes(text, 0, text.length), 1);
    Listpack.writeEntry(array, end, text, 0, text.length);
  }

  @Benchmark
  public int findLastField() {
    return Listpack.find(array, Listpack.first(array, 0), lastField, 0, lastField.length, 1);
  }

  @Benchmark
  public int findAbsentField() {
    return Listpack.find(array, Listpack.first(array, 0), absent, 0, absent.length, 1);
  }

  /** Reads every entry once. */
  @Benchmark
  public long walk() {
    long bytes = 0;
    int entry = Listpack.first(array, 0);
    while (entry != Listpack.NONE) {
      bytes += Listpack.length(array, entry);
      entry = Listpack.next(array, entry);
    }
    return bytes;
  }
}
