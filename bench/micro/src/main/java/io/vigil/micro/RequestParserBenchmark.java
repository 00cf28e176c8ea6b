package io.vigil.micro;

import io.vigil.core.base.Arguments;
import io.vigil.core.resp.RequestParser;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Reading commands out of one burst of sixteen; figures are per command. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgsAppend = "-XX:+UseCompactObjectHeaders")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class RequestParserBenchmark {
  private static final int BURST = 16;
  private static final byte[] MULTIBULK =
      burst("*3\r\n$3\r\nSET\r\n$16\r\nkey:000000012345\r\n$64\r\n" + "v".repeat(64) + "\r\n");
  private static final byte[] INLINE = burst("SET key:000000012345 " + "v".repeat(64) + "\r\n");

  private final RequestParser parser = new RequestParser();
  private final Arguments words = new Arguments();

  private static byte[] burst(String command) {
    return command.repeat(BURST).getBytes(StandardCharsets.ISO_8859_1);
  }

  @Benchmark
  @OperationsPerInvocation(BURST)
  public int multibulk() {
    return read(MULTIBULK);
  }

  @Benchmark
  @OperationsPerInvocation(BURST)
  public int inline() {
    return read(INLINE);
  }

  private int read(byte[] bytes) {
    parser.feed(bytes, 0, bytes.length);
    int count = 0;
    while (parser.next(words) == RequestParser.Outcome.COMMAND) {
      count += words.count();
    }
    parser.retain();
    return count;
  }
}
