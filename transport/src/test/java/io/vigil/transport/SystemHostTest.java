package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemHostTest {
  @Test
  void readsItsOwnProcess() {
    AtomicInteger status = new AtomicInteger();
    SystemHost host = new SystemHost(status::set);
    assertThat(host.processId()).isEqualTo(ProcessHandle.current().pid());
    assertThat(host.residentBytes()).isBetween(10L << 20, host.physicalMemoryBytes());
    assertThat(host.physicalMemoryBytes()).isGreaterThan(256L << 20);
    assertThat(host.openFilesLimit()).isBetween(256L, 1L << 32);
    long[] micros = host.processorMicros();
    assertThat(micros).hasSize(2);
    assertThat(micros[0]).isPositive();
    assertThat(host.dataLimitBytes()).isPositive().isLessThan(Runtime.getRuntime().maxMemory());
    assertThat(host.operatingSystem()).startsWith(System.getProperty("os.name") + " ");
    host.exit(3);
    assertThat(status).hasValue(3);
  }

  @ParameterizedTest
  @CsvSource({"max,max,4096000", "2000,max,2000", "max,3000,3000", "3000,2000,2000"})
  void memoryIsLimitedByTheUnitAndItsSlice(String unit, String slice, long expected) {
    Map<String, String> files =
        Map.of(
            "/proc/meminfo",
            "MemTotal:  4000 kB\n",
            "/proc/self/cgroup",
            "0::/system.slice/vigil.service\n",
            "/sys/fs/cgroup/system.slice/vigil.service/memory.max",
            unit + "\n",
            "/sys/fs/cgroup/system.slice/memory.max",
            slice + "\n");
    assertThat(SystemHost.physicalMemoryBytes(path -> files.getOrDefault(path, "")))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"256,164,50", "512,406,65", "1024,892,75", "4096,3812,85"})
  void dataMayFillMostOfAContainer(long containerMib, long heapMib, int percent) {
    long limit = SystemHost.dataLimitBytes(heapMib << 20, true);
    assertThat(limit).isBetween((containerMib << 20) * percent / 100, (heapMib - 24) << 20);
  }
}
