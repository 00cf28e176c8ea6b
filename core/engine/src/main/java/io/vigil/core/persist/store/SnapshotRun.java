package io.vigil.core.persist.store;

import io.vigil.core.base.Pace;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.EvictionPolicy;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.rdb.ByteSink;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.type.DataType;
import io.vigil.core.type.DataTypes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * One snapshot on its way from the data set to its target: the core copies records into one image
 * while a job encodes and writes the other.
 *
 * <pre>
 *   core:    copy A | (commands) | copy B | (commands) | copy A ...
 *   job:              encode A, write ......... | encode B, write ...
 * </pre>
 *
 * <p>A step in the core copies at most {@value #STEP_BYTES} bytes (one record more when it is
 * larger), and as few as its {@link Pace} asks for, so no command waits longer than that. Small
 * steps gather in one image, since each job costs two thread wake-ups. The writer belongs to
 * whichever job runs; jobs of one run never overlap.
 */
public final class SnapshotRun {
  static final int STEP_BYTES = 128 * 1024;
  private static final int LEAST_STEP_BYTES = 8 * 1024;
  private static final int IMAGES = 2;

  /** A step in slow motion: a few keys. */
  private static final int SLOW_STEP_BYTES = 256;

  /** The pause after each image of a throttled run, which then writes about 16 MB per second. */
  private static final int THROTTLE_MICROS = 4_000;

  private final Env env;
  private final KeyspaceSnapshot source;
  private final SnapshotTarget target;
  private final Done done;
  private final RdbWriter writer;
  private final ImageEncoder encoder;
  private final String lane;
  private final ArrayDeque<ImageBuffer> free = new ArrayDeque<>();
  private final ArrayDeque<HeadPart> head = new ArrayDeque<>();
  private final LongConsumer stepTimes;
  private final Pace pace = new Pace(LEAST_STEP_BYTES, STEP_BYTES);
  private final long keyDelayMicros;

  /** The image that steps fill now, or null. */
  private ImageBuffer filling;

  private long owedMicros;
  private long scheduledNanos;
  private long throttledUntilMs = Long.MIN_VALUE;
  private int jobs;
  private boolean sourceEmpty;
  private boolean finishing;
  private boolean cancelled;
  private boolean waiting;
  private boolean stepScheduled;
  private IOException failure;
  private boolean over;

  /** Only the jobs use this, since the next may begin before the core learns of a failure. */
  private boolean lastJobFailed;

  /** How a snapshot ended; called once, in the core. */
  @FunctionalInterface
  public interface Done {
    /** {@code failure} is null when it is whole; {@code cancelled} tells an order from an error. */
    void ended(IOException failure, boolean cancelled);
  }

  /**
   * Starts to copy at the next turn of the loop.
   *
   * @param lane names the offload lane; runs with targets of their own may overlap
   * @param facts what stands at the head of the file
   * @param stepTimes is told the nanoseconds of each step in the core
   */
  public SnapshotRun(
      Env env,
      String lane,
      KeyspaceSnapshot source,
      SnapshotTarget target,
      Format format,
      Map<String, String> facts,
      LongConsumer stepTimes,
      Done done) {
    this.env = env;
    this.lane = lane;
    this.source = source;
    this.target = target;
    this.stepTimes = stepTimes;
    this.done = done;
    this.keyDelayMicros = Math.max(0, format.keyDelayMicros());
    this.writer = format.writer(target::write, source);
    this.encoder =
        new ImageEncoder(writer, target, source.sizes(), format, env.host().dataLimitBytes());
    for (int i = 0; i < IMAGES; i++) {
      free.add(new ImageBuffer(STEP_BYTES));
    }
    head.add(new HeadPart(0, () -> writer.begin(new TreeMap<>())));
    facts.forEach(
        (name, value) ->
            head.add(new HeadPart(name.length() + value.length(), () -> writer.aux(name, value))));
    for (byte[] library : source.libraries()) {
      head.add(new HeadPart(library.length, () -> writer.library(library)));
    }
    submitHead();
    scheduleStep();
  }

  /** An auxiliary field or library, which precede the keys. */
  private record HeadPart(int bytes, Job write) {}

  /** Writes one step of the head. A socket's target holds all output of a job in memory. */
  private void submitHead() {
    List<Job> writes = new ArrayList<>();
    long bytes = 0;
    while (bytes < STEP_BYTES && !head.isEmpty()) {
      HeadPart part = head.remove();
      bytes += part.bytes;
      writes.add(part.write);
    }
    submit(
        () -> {
          for (Job write : writes) {
            write.run();
          }
          writer.flush();
        },
        null);
  }

  /**
   * How a file is written.
   *
   * @param packs {@code rdbcompression}
   * @param checksums {@code rdbchecksum}
   * @param usage what is said of the use of keys
   * @param version the RDB version, unless a type requires a newer one
   * @param keyDelayMicros slow motion: how long to wait per key; a lever of tests
   */
  public record Format(
      DataTypes types,
      boolean packs,
      boolean checksums,
      Usage usage,
      int version,
      long keyDelayMicros) {
    /** Writes what {@code source} has in this format. */
    RdbWriter writer(ByteSink sink, KeyspaceSnapshot source) {
      int minVersion = RdbFormat.WRITTEN_VERSION;
      for (DataType type : types.all()) {
        if (source.contains(type.valueType())) {
          minVersion = Math.max(minVersion, type.minRdbVersion());
        }
      }
      return new RdbWriter(sink, packs, checksums, RdbFormat.versionHolding(version, minVersion));
    }
  }

  /** What a file says of the use of its keys, by {@code maxmemory-policy}. */
  public enum Usage {
    NOTHING,
    IDLE_TIME,
    FREQUENCY;

    static Usage under(EvictionPolicy policy) {
      return policy.countsFrequency() ? FREQUENCY : policy.goesByUse() ? IDLE_TIME : NOTHING;
    }
  }

  private interface Job {
    void run() throws IOException;
  }

  private void submit(Job job, ImageBuffer image) {
    jobs++;
    env.offload()
        .submit(
            lane,
            () -> {
              if (lastJobFailed) {
                throw new IOException("an earlier write failed");
              }
              lastJobFailed = true;
              job.run();
              lastJobFailed = false;
              return target.endJob();
            },
            (delivery, problem) -> jobDone(image, delivery, problem));
  }

  private void jobDone(ImageBuffer image, SnapshotTarget.Delivery delivery, Exception problem) {
    jobs--;
    if (image != null) {
      image.clear();
      free.add(image);
    }
    if (problem != null && failure == null) {
      failure =
          problem instanceof IOException io
              ? io
              : new IOException("Internal error: " + problem, problem);
    }
    if (over) {
      return;
    }
    if (failure != null || cancelled) {
      stop();
      return;
    }
    waiting = !delivery.deliver(this::resume);
    if (finishing && jobs == 0) {
      end();
    } else if (!waiting) {
      scheduleStep();
    }
  }

  private void resume() {
    waiting = false;
    scheduleStep();
  }

  private void scheduleStep() {
    if (!stepScheduled && !over) {
      stepScheduled = true;
      scheduledNanos = env.clock().monotonicNanos();
      if (owedMicros < 1000) {
        env.timers().afterOutput(this::step);
      } else {
        env.timers().schedule(owedMicros / 1000, this::step);
      }
      owedMicros = 0;
    }
  }

  private void step() {
    stepScheduled = false;
    if (over || cancelled || failure != null || waiting || finishing) {
      return;
    }
    if (!head.isEmpty()) {
      if (jobs == 0) {
        submitHead();
      }
      return;
    }
    if (sourceEmpty) {
      finishing = true;
      submit(
          () -> {
            encoder.finish();
            target.finish();
          },
          null);
      return;
    }
    if (filling == null) {
      filling = free.poll();
    }
    if (filling == null) {
      return;
    }
    copySome();
    if (sourceEmpty || keyDelayMicros > 0 || filling.length() >= STEP_BYTES / 2) {
      ImageBuffer image = filling;
      filling = null;
      owedMicros += env.clock().monotonicMs() < throttledUntilMs ? THROTTLE_MICROS : 0;
      submit(
          () -> {
            encoder.encode(image);
          },
          image);
    }
    if (filling != null || !free.isEmpty() || sourceEmpty) {
      scheduleStep();
    }
  }

  private void copySome() {
    long before = source.records();
    long startNanos = env.clock().monotonicNanos();
    sourceEmpty = !source.step(filling, keyDelayMicros > 0 ? SLOW_STEP_BYTES : pace.units());
    if (sourceEmpty) {
      source.close();
    }
    long tookNanos = env.clock().monotonicNanos() - startNanos;
    pace.took(tookNanos, startNanos - scheduledNanos);
    stepTimes.accept(tookNanos);
    owedMicros += (source.records() - before) * keyDelayMicros;
  }

  /** Leaves most of the CPU to commands for so long, and then goes on at full speed. */
  void throttleFor(long durationMs) {
    throttledUntilMs = env.clock().monotonicMs() + durationMs;
  }

  /**
   * Gives up; {@link Done} follows once the running job has ended. Another snapshot may be opened
   * at once.
   */
  public void cancel() {
    if (!over && !cancelled && !finishing) {
      cancelled = true;
      source.close();
      if (jobs == 0) {
        stop();
      }
    }
  }

  /**
   * Removes what was written before it returns, for a process that ends: {@link Done} does not
   * follow, and a job that is running writes to a file without a name.
   */
  void abandonNow() {
    over = true;
    target.abandon();
  }

  /** Waits for running jobs, then removes what was written. */
  private void stop() {
    if (jobs > 0) {
      return;
    }
    over = true;
    source.close();
    jobs++;
    env.offload().run(lane, () -> target.abandon(), problem -> done.ended(failure, cancelled));
  }

  private void end() {
    over = true;
    done.ended(null, false);
  }

  /** Records copied so far. */
  public long records() {
    return source.records();
  }
}
