package io.vigil.transport;

import com.sun.management.UnixOperatingSystemMXBean;
import io.vigil.core.env.Host;
import io.vigil.core.env.Kernels;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * This process, as {@code /proc} tells it, or else the JDK, whose management classes take long to
 * load. The JDK cannot change the working directory of a process, so it is a value kept here,
 * against which every relative path is resolved.
 */
public final class SystemHost implements Host {
  /** Clock ticks per second in {@code /proc/PID/stat}: fixed on Linux, whatever the kernel's HZ. */
  private static final long TICKS_PER_SECOND = 100;

  private static final Path OOM_SCORE = Path.of("/proc/self/oom_score_adj");

  private static final long MINIMUM_RESERVE_BYTES = 24L << 20;

  /** Set by the launcher where a collection that is asked for runs beside the program. */
  private static final String COLLECTS_BESIDE = "vigil.heap.collectsBeside";

  private final IntConsumer exit;
  private long stalledMicros;
  private final HeapWatch heap =
      Boolean.getBoolean(COLLECTS_BESIDE) ? HeapWatch.ofThisProcess() : null;
  private final SpareArray spare = new SpareArray();
  private final Sampled<Long> resident = new Sampled<>(SystemHost::readResidentBytes);
  private final Sampled<long[]> processor = new Sampled<>(SystemHost::readProcessorMicros);
  private final Kernels kernels = new AdaptiveKernels();
  private volatile long physicalMemoryBytes;
  private volatile String workingDirectory = Platform.corePath(System.getProperty("user.dir"));

  /** Reads a figure at most once per clock tick: {@code /proc} costs more than the rest of INFO. */
  private static final class Sampled<T> {
    private final Supplier<T> source;
    private T value;
    private long readNanos;

    Sampled(Supplier<T> source) {
      this.source = source;
    }

    synchronized T get() {
      long now = System.nanoTime();
      if (value == null || now - readNanos > 1_000_000_000 / TICKS_PER_SECOND) {
        value = source.get();
        readNanos = now;
      }
      return value;
    }
  }

  /** {@code exit} ends the process with a status. */
  public SystemHost(IntConsumer exit) {
    this.exit = exit;
  }

  /** {@code path} as seen from the working directory of {@code host}. */
  public static Path resolve(Host host, String path) {
    Path given = Path.of(SystemText.decoded(path));
    return given.isAbsolute()
        ? given
        : Path.of(SystemText.decoded(host.workingDirectory())).resolve(given);
  }

  @Override
  public boolean ownsProcess() {
    return true;
  }

  @Override
  public Kernels kernels() {
    return kernels;
  }

  @Override
  public long processId() {
    return ProcessHandle.current().pid();
  }

  @Override
  public boolean isOtherProcess(long id) {
    // Linux also finds zombies, and threads by their ids, which a restarted container reuses.
    String status = read("/proc/" + id + "/status");
    boolean isProcess =
        status.isEmpty()
            || (numberAfter(status, "\nTgid:") == id && !status.contains("\nState:\tZ"));
    return id != processId() && isProcess && ProcessHandle.of(id).isPresent();
  }

  /**
   * {@inheritDoc} An eighth of the heap, at least 24 MiB, stays free for buffers and the collector.
   * A large heap needs less when the launcher has tuned the collector.
   */
  @Override
  public long dataLimitBytes() {
    return dataLimitBytes(Runtime.getRuntime().maxMemory(), heap != null);
  }

  @Override
  public long usualDataLimitBytes() {
    Long mib = SerialHeap.USUAL_MIB;
    return mib == null
        ? dataLimitBytes()
        : Math.min(dataLimitBytes(), dataLimitBytes(mib << 20, false));
  }

  /** The proxy's collector shrinks the heap only in a full collection. */
  @Override
  public void returnMemory() {
    System.gc();
  }

  static long dataLimitBytes(long heapBytes, boolean tunedCollector) {
    long reserve = Math.max(MINIMUM_RESERVE_BYTES, heapBytes / 8);
    if (tunedCollector) {
      long buffers = Math.min(heapBytes / 17, 64L << 20);
      long youngGeneration = heapBytes / 80;
      reserve = Math.min(reserve, MINIMUM_RESERVE_BYTES + buffers + youngGeneration);
    }
    return heapBytes - reserve;
  }

  @Override
  public void holds(long bytes) {
    if (heap != null) {
      heap.look(bytes);
    }
  }

  @Override
  public byte[] newArray(int bytes) {
    return spare.take(bytes);
  }

  /** {@inheritDoc} Read once: it stands in every INFO. */
  @Override
  public long physicalMemoryBytes() {
    if (physicalMemoryBytes == 0) {
      long bytes = physicalMemoryBytes(SystemHost::read);
      physicalMemoryBytes =
          bytes > 0 ? bytes : askJdk(UnixOperatingSystemMXBean::getTotalMemorySize);
    }
    return physicalMemoryBytes;
  }

  /** The least of the machine's memory and the limits of this cgroup and its parents. */
  static long physicalMemoryBytes(UnaryOperator<String> files) {
    List<String> limits = new ArrayList<>();
    limits.add("/sys/fs/cgroup/memory.max");
    limits.add("/sys/fs/cgroup/memory/memory.limit_in_bytes");
    for (String line : files.apply("/proc/self/cgroup").lines().toList()) {
      String path = line.startsWith("0::/") ? line.substring(3) : "";
      for (; !path.isEmpty(); path = path.substring(0, path.lastIndexOf('/'))) {
        limits.add("/sys/fs/cgroup" + path + "/memory.max");
      }
    }
    long machine = numberAfter(files.apply("/proc/meminfo"), "MemTotal:") * 1024;
    return limits.stream()
        .mapToLong(file -> numberAfter(files.apply(file), ""))
        .filter(bytes -> bytes > 0)
        .reduce(machine, Math::min);
  }

  @Override
  public long residentBytes() {
    return resident.get();
  }

  private static long readResidentBytes() {
    // Without /proc, the committed heap is the closest figure.
    long bytes = numberAfter(read("/proc/self/status"), "VmRSS:") * 1024;
    return bytes > 0 ? bytes : Runtime.getRuntime().totalMemory();
  }

  @Override
  public long openFilesLimit() {
    // The word is "unlimited" where there is no limit.
    String limits = read("/proc/self/limits");
    long limit =
        limits.isEmpty()
            ? askJdk(UnixOperatingSystemMXBean::getMaxFileDescriptorCount)
            : numberAfter(limits, "Max open files");
    return limit > 0 ? limit : Long.MAX_VALUE;
  }

  @Override
  public long[] processorMicros() {
    return processor.get().clone();
  }

  private static long[] readProcessorMicros() {
    String stat = read("/proc/self/stat");
    if (stat.isEmpty()) {
      return new long[] {askJdk(UnixOperatingSystemMXBean::getProcessCpuTime) / 1000, 0};
    }
    long[] micros = new long[2];
    // The second field is the program's name in parentheses and may hold anything.
    int at = stat.lastIndexOf(')') + 1;
    for (int field = 3; field <= 15 && at > 0; field++) {
      int from = stat.indexOf(' ', at) + 1;
      at = stat.indexOf(' ', from);
      if (field >= 14 && at > 0) {
        long ticks = Long.parseLong(stat.substring(from, at));
        micros[field - 14] = ticks * 1_000_000 / TICKS_PER_SECOND;
      }
    }
    return micros;
  }

  @Override
  public String bootId() {
    return read("/proc/sys/kernel/random/boot_id").strip();
  }

  @Override
  public String operatingSystem() {
    String machine = System.getProperty("os.arch");
    return System.getProperty("os.name")
        + " "
        + System.getProperty("os.version")
        + " "
        + (machine.equals("amd64") ? "x86_64" : machine);
  }

  @Override
  public String workingDirectory() {
    return workingDirectory;
  }

  @Override
  public void changeDirectory(String path) throws IOException {
    Path target = resolve(this, path);
    if (!Files.exists(target)) {
      throw new IOException("No such file or directory");
    }
    if (!Files.isDirectory(target)) {
      throw new IOException("Not a directory");
    }
    if (!Files.isExecutable(target)) {
      throw SystemErrors.about(target, new AccessDeniedException(target.toString()));
    }
    workingDirectory = Platform.corePath(target.toRealPath().toString());
  }

  @Override
  public long workMicros() {
    return Host.super.workMicros() + stalledMicros;
  }

  @Override
  public void stall(long micros) {
    stalledMicros += micros;
    long end = System.nanoTime() + micros * 1000;
    for (long left = micros * 1000; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(this, left);
    }
  }

  @Override
  public int outOfMemoryScore() throws IOException {
    return Integer.parseInt(Files.readString(OOM_SCORE).strip());
  }

  @Override
  public void setOutOfMemoryScore(int score) throws IOException {
    Files.writeString(OOM_SCORE, Integer.toString(score), StandardOpenOption.WRITE);
  }

  @Override
  public void exit(int status) {
    exit.accept(status);
  }

  /** 0 if the JDK does not know either. */
  private static long askJdk(ToLongFunction<UnixOperatingSystemMXBean> figure) {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? Math.max(0, figure.applyAsLong(system))
        : 0;
  }

  /** A small file of the kernel's, or nothing where there is no such file. */
  private static String read(String path) {
    try (InputStream in = new FileInputStream(path)) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException ignored) {
      return "";
    }
  }

  /** The number that follows {@code label}; 0 when there is none. */
  private static long numberAfter(String text, String label) {
    int at = text.indexOf(label);
    if (at < 0) {
      return 0;
    }
    at += label.length();
    while (at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) == '\t')) {
      at++;
    }
    long number = 0;
    for (int digits = 0; at < text.length() && digits < 18; at++, digits++) {
      int digit = text.charAt(at) - '0';
      if (digit < 0 || digit > 9) {
        break;
      }
      number = number * 10 + digit;
    }
    return number;
  }
}
