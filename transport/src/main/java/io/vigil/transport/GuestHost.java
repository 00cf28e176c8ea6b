package io.vigil.transport;

import io.vigil.core.env.Counter;
import io.vigil.core.env.Host;
import io.vigil.core.env.Kernels;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;

/**
 * The process that a node is a guest in. It shares the heap with the program around it: so it takes
 * no page before it needs one, holds no spare one, never asks the collector for anything, and keeps
 * to a limit that follows from its {@code maxmemory}.
 */
public final class GuestHost implements Host {
  private static final long MIB = 1L << 20;

  /** The same as in {@code vigil proxy}. */
  private static final long USUAL_PROXY_BYTES = 16 * MIB;

  private final SystemHost process;
  private volatile long proxyLimitBytes;
  private volatile long maxMemoryBytes;

  /** {@code exit} is told when the node wants to end, and with what status. */
  public GuestHost(IntConsumer exit) {
    process = new SystemHost(exit);
  }

  /**
   * What each of some nodes may hold that were not told: an eighth of the heap for one, a quarter
   * for several together, but 32 MiB at least.
   */
  public static long defaultMaxMemoryBytes(int nodes) {
    long share = Runtime.getRuntime().maxMemory() / (4L * Math.max(2, nodes));
    return Math.max(32 * MIB, share / MIB * MIB);
  }

  /** {@code maxmemory} as the node starts; 0 for all there is. */
  public void maxMemory(long bytes) {
    maxMemoryBytes = bytes;
  }

  /** Limits a proxy's buffers, including the reserve that its budget adds to the data limit. */
  public void limitProxy(long bytes) {
    proxyLimitBytes = bytes - 4 * MIB;
  }

  @Override
  public long usualDataLimitBytes() {
    return Math.min(dataLimitBytes(), USUAL_PROXY_BYTES);
  }

  /**
   * {@inheritDoc} Pages are never quite full: a quarter more than {@code maxmemory}, and some for
   * the first of each kind. Then it is {@code maxmemory}, with its policy, that is met first.
   */
  @Override
  public long dataLimitBytes() {
    if (proxyLimitBytes > 0) {
      return proxyLimitBytes;
    }
    long most = process.dataLimitBytes();
    long wanted = maxMemoryBytes / 4 * 5 + 16 * MIB;
    return maxMemoryBytes == 0 ? most : Math.min(most, wanted);
  }

  @Override
  public Kernels kernels() {
    return process.kernels();
  }

  @Override
  public long processId() {
    return process.processId();
  }

  @Override
  public boolean isOtherProcess(long id) {
    return process.isOtherProcess(id);
  }

  @Override
  public long physicalMemoryBytes() {
    return process.physicalMemoryBytes();
  }

  @Override
  public long residentBytes() {
    return process.residentBytes();
  }

  @Override
  public long openFilesLimit() {
    return process.openFilesLimit();
  }

  @Override
  public long[] processorMicros() {
    return process.processorMicros();
  }

  @Override
  public long workMicros() {
    return process.workMicros();
  }

  @Override
  public String bootId() {
    return process.bootId();
  }

  @Override
  public String operatingSystem() {
    return process.operatingSystem();
  }

  /** {@inheritDoc} The node's own: that of the process stays as it is. */
  @Override
  public String workingDirectory() {
    return process.workingDirectory();
  }

  @Override
  public void changeDirectory(String path) throws IOException {
    process.changeDirectory(path);
  }

  @Override
  public void stall(long micros) {
    process.stall(micros);
  }

  @Override
  public void exit(int status) {
    process.exit(status);
  }

  @Override
  public <K, V> Map<K, V> newSharedMap() {
    return new ConcurrentHashMap<>();
  }

  @Override
  public Counter newSharedCounter() {
    LongAdder count = new LongAdder();
    return new Counter() {
      @Override
      public void add(long amount) {
        count.add(amount);
      }

      @Override
      public long sum() {
        return count.sum();
      }
    };
  }
}
