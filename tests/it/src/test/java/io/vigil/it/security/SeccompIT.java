package io.vigil.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Ports;
import io.vigil.it.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A busy server stays up under a seccomp filter that refuses one of its unusual system calls. */
@Tag("peer")
@Tag("extended")
class SeccompIT {
  /** Arguments: a system call's number, the filter's action for it, and the command to run. */
  private static final String SANDBOX =
      """
      import ctypes, os, struct, sys
      LOAD, JUMP_IF_EQUAL, RETURN, ALLOW = 0x20, 0x15, 6, 0x7FFF0000
      action = {"error": 0x50001, "kill": 0x80000000}[sys.argv[2]]
      code = ctypes.create_string_buffer(struct.pack(
          "HBBI" * 4, LOAD, 0, 0, 0, JUMP_IF_EQUAL, 0, 1, int(sys.argv[1]), RETURN, 0, 0, action, RETURN, 0, 0, ALLOW))
      prctl = ctypes.CDLL(None).prctl
      assert prctl(38, 1, 0, 0, 0) == 0  # PR_SET_NO_NEW_PRIVS
      assert prctl(22, 2, struct.pack("HP", 4, ctypes.addressof(code)), 0, 0) == 0  # PR_SET_SECCOMP
      os.execv(sys.argv[3], sys.argv[3:])
      """;

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "425, kill, '', a seccomp filter is active",
    "426, error, yes, io_uring is not available",
    "427, error, yes, io_uring is not available"
  })
  void epollServes(String call, String action, String setting, String reason) throws IOException {
    Script.Result result =
        Script.run(
            folder,
            Map.of(
                "sandbox",
                SANDBOX,
                "filter",
                call + " " + action,
                "port",
                "" + Ports.block(1),
                "VIGIL_IO_URING",
                setting),
            """
            python3 -c "$sandbox" $filter "$(command -v redis-server)" --port $port --save '' > log &
            server=$!
            until grep -q 'Ready to accept' log; do kill -0 $server || exit; sleep 0.05; done
            timeout 100 redis-benchmark -p $port -t get -n 10000 -q > /dev/null
            kill $server
            wait $server
            status=$?
            cat log
            exit $status
            """);
    assertThat(result.output()).contains("Using epoll alone, since " + reason);
    assertThat(result.code()).as(result.output()).isZero();
  }

  /** The first call is io_uring_setup, and the other sched_setattr on x86-64 and on Arm. */
  @ParameterizedTest
  @CsvSource({
    "425, 425, kill, grep -q ' 20000000$' /proc/$server/task/*/sched",
    "314, 274, kill, grep -q 'keep their time slice' log",
    "314, 274, error, grep -q 'keep their time slice' log"
  })
  void theCompilersGetTheirTimeSliceUnlessTheFilterForbidsIt(
      String onX86, String onArm, String action, String outcome) throws IOException {
    String[] kernel = System.getProperty("os.version").split("\\D", -1);
    Assumptions.assumeTrue(
        100 * Integer.parseInt(kernel[0]) + Integer.parseInt(kernel[1]) >= 612
            && Files.exists(Path.of("/proc/self/sched")),
        "the kernel has and shows time slices");
    String call = System.getProperty("os.arch").equals("amd64") ? onX86 : onArm;
    Script.Result result =
        Script.run(
            folder,
            Map.of("sandbox", SANDBOX, "port", "" + Ports.block(1), "VIGIL_HEAP", "256"),
            """
            python3 -c "$sandbox" %s %s "$(command -v redis-server)" --port $port --save '' > log &
            server=$!
            until %s && grep -q 'Ready to accept' log; do kill -0 $server || exit; sleep 0.05; done
            kill $server
            wait $server
            """
                .formatted(call, action, outcome));
    assertThat(result.code()).as(result.output()).isZero();
  }
}
