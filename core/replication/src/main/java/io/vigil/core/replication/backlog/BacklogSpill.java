package io.vigil.core.replication.backlog;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.propagation.ReplicationStream.Run;
import java.io.IOException;

/**
 * Moves the oldest part of a grown backlog to disk while a replica synchronises, so that a snapshot
 * may take as long as it takes.
 *
 * <pre>
 *   [ file ][ file ][ file ][ memory, at most vigil-backlog-memory ] <- appended
 *     ^ read whole when a replica comes to it    the oldest 4 MB become a file when there is too much
 * </pre>
 *
 * <p>Files are named {@code vigil-backlog-<port>-<number>.tmp} in the working directory, and
 * removed once no replica needs them; what an earlier process left behind is removed at the start.
 * A file is written by one job at a time: when the disk is slower than the writers, memory fills
 * up, and {@link #fullness} says so.
 */
public final class BacklogSpill {
  private static final int FILE_BYTES = 4 << 20;
  private static final int SMALL_FILE_BYTES = 512 << 10;
  private static final long RETRY_MS = 10_000;
  private static final long STALL_MS = 1_000;
  private static final String PREFIX = "vigil-backlog-";
  private static final String SUFFIX = ".tmp";
  private static final String LANE = "backlog";

  private final Env env;
  private final ReplicationStream stream;
  private final Settings settings;
  private long number;
  private long retryMs;
  private long writeBeganMs;
  private MemoryBudget budget = new MemoryBudget();
  private boolean writing;
  private boolean failed;

  public BacklogSpill(Env env, ReplicationStream stream, Settings settings) {
    this.env = env;
    this.stream = stream;
    this.settings = settings;
    stream.onFileDropped(this::remove);
  }

  private String prefix() {
    return PREFIX + settings.linkPort() + "-";
  }

  /** Removes what an earlier process left behind. */
  public void start() {
    env.offloadOrWarn(
        LANE,
        "Cannot look for old backlog files",
        () -> {
          for (String name : env.disk().list(".")) {
            if (name.startsWith(prefix()) && name.endsWith(SUFFIX)) {
              env.disk().delete(name);
            }
          }
        });
  }

  /** Bytes of the backlog that may stay in memory. */
  private long memoryBound() {
    return Math.max(
        settings.vigilBacklogMemoryBytes.get(), stream.backlogBytes() + stream.blockBytes());
  }

  /**
   * What lies in memory beyond the bound, as part of what may for a while; above 1 the disk fails
   * or is too slow.
   */
  public double fullness() {
    double beyond = stream.memoryBytes() - memoryBound() - FILE_BYTES;
    return Math.max(0, beyond / (memoryBound() + 4 * FILE_BYTES));
  }

  /**
   * How much backlog can be kept on the chance that it is needed, without a spill or a throttle.
   */
  public long spareBytes() {
    long configured = Math.min(memoryBound() / 4 * 3, settings.vigilBacklogLimitBytes.get() / 4);
    return failed ? 0 : Math.min(configured, budget.capacityBytes() / 4);
  }

  public void budget(MemoryBudget value) {
    budget = value;
  }

  /** True if the backlog takes a notable part of the reserve. */
  public boolean crowdsBudget() {
    return stream.memoryBytes() > budget.reserveBytes() / 3;
  }

  public boolean isWriting() {
    return writing;
  }

  public boolean hasFailed() {
    return failed;
  }

  /** Has the oldest part written out when there is too much in memory. */
  public void check() {
    check(budget.isUnderPressure());
  }

  /**
   * With {@code memoryWanted}, also shrinks an automatic backlog, and spills what the configuration
   * would keep in memory.
   */
  public void check(boolean memoryWanted) {
    if (memoryWanted && (settings.replBacklogBytes.isAutomatic() || failed || isStalled())) {
      dropHistory();
    }
    spill(memoryWanted);
  }

  private boolean isStalled() {
    return writing && env.clock().monotonicMs() - writeBeganMs > STALL_MS;
  }

  /** Shrinks the backlog until the next {@link BacklogSize#update}. */
  public void dropHistory() {
    stream.backlogBytes(Math.min(stream.backlogBytes(), BacklogSize.MIN_BYTES));
  }

  /** As {@link #check(boolean)}, but gives up no history. */
  public void spill(boolean memoryWanted) {
    if (stream.memoryBytes() <= memoryBound() && !(memoryWanted && crowdsBudget())) {
      failed &= crowdsBudget() && env.clock().monotonicMs() < retryMs;
      return;
    }
    Run run =
        writing || failed && env.clock().monotonicMs() < retryMs
            ? null
            : stream.oldestRun(
                Arithmetic.clamp(budget.reserveBytes() / 16, SMALL_FILE_BYTES, FILE_BYTES));
    if (run == null) {
      return;
    }
    String path = prefix() + ++number + SUFFIX;
    failed = false;
    writing = true;
    writeBeganMs = env.clock().monotonicMs();
    env.offload()
        .run(
            LANE,
            () -> {
              try (DiskFile file = env.disk().create(path)) {
                for (byte[] piece : run.pieces()) {
                  file.write(piece, 0, piece.length);
                }
              }
            },
            failure -> written(run, path, failure));
  }

  private void written(Run run, String path, Exception failure) {
    writing = false;
    if (failure != null) {
      failed = true;
      retryMs = env.clock().monotonicMs() + RETRY_MS;
      env.log().warning("The backlog cannot be written to " + path + ": " + failure.getMessage());
      remove(path);
    } else if (!stream.spilled(run, path)) {
      remove(path);
    }
    check();
  }

  private void remove(String path) {
    env.offloadOrWarn(LANE, "Cannot remove " + path, () -> env.disk().delete(path));
  }

  /** What a reading of a file gives. */
  public interface Content {
    /** {@code failure} is null when {@code bytes} are all of the file. */
    void read(byte[] bytes, Exception failure);
  }

  /** Reads a file whole. */
  public void read(String path, Content content) {
    env.offload()
        .submit(
            LANE,
            () -> {
              try (DiskFile file = env.disk().open(path)) {
                return whole(file);
              }
            },
            content::read);
  }

  private static byte[] whole(DiskFile file) throws IOException {
    byte[] bytes = new byte[Math.toIntExact(file.size())];
    int length = 0;
    while (length < bytes.length) {
      int got = file.read(bytes, length, bytes.length - length);
      if (got <= 0) {
        throw new IOException("the file ends after " + length + " bytes");
      }
      length += got;
    }
    return bytes;
  }
}
