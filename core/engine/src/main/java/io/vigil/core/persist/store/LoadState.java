package io.vigil.core.persist.store;

import io.vigil.core.base.Pace;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Timers;
import io.vigil.core.propagation.Position;
import java.util.function.LongConsumer;

/**
 * Whether a data set is being loaded, and how far: what the LOADING guard asks and INFO shows.
 *
 * <p>Redis loads a small data set without a look at its clients, who never see it. Here they are
 * seen to meanwhile, so in the first moments of a load their commands wait rather than fail. A busy
 * machine or a cold JVM can take long over a small load, so the wait also lasts, up to a limit,
 * until {@code loading-process-events-interval-bytes} are loaded.
 */
public final class LoadState {
  private static final int YOUNG_MS = 200;
  private static final int MAX_YOUNG_MS = 3000;
  private static final int SLOW_STEP_BYTES = 1024;

  private final Clock clock;
  private final Timers timers;
  private int keyDelayMicros;
  private long youngBytes;
  private boolean active;
  private boolean young;
  private boolean besideServedData;
  private long startedSeconds;
  private long totalBytes;
  private long loadedBytes;
  private boolean ownFiles;
  private boolean pastStart;
  private long endOffset = -1;
  private final Pace pace = new Pace(2 * 1024, 64 * 1024);
  private LongConsumer stepTimes = nanos -> {};
  private Runnable grown = () -> {};
  private Runnable ended = () -> {};
  private long startedMs;
  private Timers.Timer growing;

  public LoadState(Clock clock, Timers timers) {
    this.clock = clock;
    this.timers = timers;
  }

  /** Runs {@code action} when a load has ended, before any client continues. */
  public void onEnd(Runnable action) {
    ended = action;
  }

  /** Runs {@code action} when a load has ended, or is no longer young. */
  public void onGrown(Runnable action) {
    grown = action;
  }

  /** True in the first moments of a load. */
  public boolean isYoung() {
    return active && young;
  }

  /** {@code loading-process-events-interval-bytes}. */
  public void youngBytes(long bytes) {
    youngBytes = bytes;
  }

  private void checkAge() {
    if (loadedBytes < youngBytes && clock.monotonicMs() - startedMs < MAX_YOUNG_MS) {
      growing = timers.schedule(YOUNG_MS, this::checkAge);
    } else {
      stopHoldingClients();
    }
  }

  /** The load is no longer young: clients get LOADING from now on. */
  public void stopHoldingClients() {
    if (isYoung()) {
      growing.cancel();
      young = false;
      grown.run();
    }
  }

  /** Tells {@code receiver} for how many nanoseconds each step of a load kept the core. */
  public void onStep(LongConsumer receiver) {
    stepTimes = receiver;
  }

  /**
   * {@code key-load-delay}, a lever of tests: files are loaded in slow motion. Negative is allowed
   * and counts as none.
   */
  public void keyDelayMicros(int micros) {
    keyDelayMicros = Math.max(0, micros);
  }

  /** Bytes that the next step should take of what is loaded. */
  public int stepBytes() {
    // In slow motion steps are short, so that the keys of one do not make a long one.
    return keyDelayMicros > 0 ? SLOW_STEP_BYTES : pace.units();
  }

  /** Milliseconds to wait after a step that loaded so many keys of a file. */
  public long pauseMs(long keys) {
    return keys * keyDelayMicros / 1000;
  }

  /** A step that began at {@code startNanos} of the monotonic clock has ended. */
  public void stepped(long startNanos) {
    long nanos = clock.monotonicNanos() - startNanos;
    pace.took(nanos);
    stepTimes.accept(nanos);
  }

  /**
   * A load begins.
   *
   * @param bytes length of what is loaded; 0 when it is not known
   * @param beside whether clients go on reading the old data meanwhile: {@code async_loading}
   */
  public void begin(long bytes, boolean beside) {
    if (active) {
      growing.cancel();
    }
    active = true;
    young = true;
    besideServedData = beside;
    startedSeconds = clock.wallMs() / 1000;
    startedMs = clock.monotonicMs();
    growing = timers.schedule(YOUNG_MS, this::checkAge);
    totalBytes = bytes;
    loadedBytes = 0;
    endOffset = -1;
  }

  /** Says whether the node is starting from the files of its last run, and not from a backup. */
  public void ownFiles(boolean value) {
    ownFiles = value;
  }

  /** The files of the start, whatever their origin, have been loaded. */
  public void startLoaded() {
    pastStart = true;
  }

  /** True after {@link #startLoaded}, from when on a load comes from a primary or a command. */
  public boolean isPastStart() {
    return pastStart;
  }

  public boolean isLoadingOwnFiles() {
    return active && ownFiles;
  }

  /** The files that are being loaded end at this replication offset; -1 if that is unknown. */
  public void endOffset(long offset) {
    endOffset = offset;
  }

  /** The same from the head of an RDB file, which may name no position. */
  public void endsAt(Position position) {
    endOffset = position == null ? -1 : position.offset();
  }

  public long endOffset() {
    return endOffset;
  }

  /** So many bytes have been loaded by now. */
  public void progress(long bytes) {
    loadedBytes = bytes;
  }

  /** The load has ended, well or not. */
  public void end() {
    if (!active) {
      return;
    }
    active = false;
    besideServedData = false;
    growing.cancel();
    ended.run();
    grown.run();
  }

  /** True during any load. */
  public boolean isActive() {
    return active;
  }

  /** True while clients get LOADING. */
  public boolean isLoading() {
    return active && !besideServedData;
  }

  /** True while old data are served during a load. */
  public boolean isAsync() {
    return active && besideServedData;
  }

  /** Wall clock seconds at which the load began. */
  public long startedSeconds() {
    return startedSeconds;
  }

  public long totalBytes() {
    return totalBytes;
  }

  public long loadedBytes() {
    return loadedBytes;
  }
}
