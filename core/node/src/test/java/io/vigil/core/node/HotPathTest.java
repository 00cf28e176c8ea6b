package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.ConnectionEvents;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps work from creeping into the path of pipelined commands, without measuring any time. */
class HotPathTest {
  private static final int DEPTH = 16;

  /** The change that passes without a new record. */
  private static final int TOLERANCE_CALLS = DEPTH * 3;

  private static Function<String, Runnable> counted;

  /** Makes bursts of a command on existing keys, from the bytes received to the replies taken. */
  public static final class Bursts implements Function<String, Runnable> {
    @Override
    public Runnable apply(String command) {
      CommandTester tester = new CommandTester();
      for (int i = 0; i < DEPTH; i++) {
        tester.run("SET", "key:" + i, command.startsWith("INCR") ? "1000" : "other");
      }
      byte[] requests =
          IntStream.range(0, DEPTH)
              .mapToObj(i -> TestClient.encode(command.replace("KEY", "key:" + i).split(" ")))
              .collect(Collectors.joining())
              .getBytes(StandardCharsets.ISO_8859_1);
      tester.client().arrives(new String(requests, StandardCharsets.ISO_8859_1));
      assertThat(tester.client().takeText()).isNotEmpty().doesNotContain("-");

      ConnectionEvents session = tester.client().events();
      OutputBuffer output = tester.client().output();
      return () -> {
        session.received(requests, 0, requests.length);
        output.consume(output.pendingBytes());
      };
    }
  }

  @BeforeAll
  @SuppressWarnings("unchecked")
  static void loadCountingCopy() throws ReflectiveOperationException {
    Class<?> copy = new CallCounter().loadClass(Bursts.class.getName());
    counted = (Function<String, Runnable>) copy.getConstructor().newInstance();
  }

  @ParameterizedTest
  @CsvSource({"GET KEY, 7202", "SET KEY value, 9516", "INCR KEY, 8401"})
  void pipelineStaysWithinItsRecordedCalls(String command, int recorded) {
    Map<String, Integer> calls = CallCounter.callsOf(counted.apply(command));

    int total = calls.values().stream().mapToInt(Integer::intValue).sum();
    assertThat(total)
        .withFailMessage(
            "%d pipelined '%s' make %d method calls; %d are recorded. Take new work off this path."
                + " If it has to stay, or the path got shorter, check with 'bench/compare.py --rows"
                + " pipeline' and put %d in HotPathTest's @CsvSource. Calls: %s",
            DEPTH, command, total, recorded, total, calls)
        .isBetween(recorded - TOLERANCE_CALLS, recorded + TOLERANCE_CALLS);
  }

  /** The copy has not run long enough for the JIT to remove an allocation. */
  @ParameterizedTest
  @ValueSource(strings = {"GET KEY", "SET KEY value", "INCR KEY"})
  void pipelineAllocatesNothing(String command) {
    Runnable burst = counted.apply(command);

    // The JVM itself allocates when it links a call or specializes a method handle.
    long least = IntStream.range(0, 8).mapToLong(i -> HeapUse.bytesOf(burst)).min().orElseThrow();

    assertThat(least).as("bytes allocated by %d pipelined '%s'", DEPTH, command).isZero();
  }
}
