package io.vigil.core.group;

import io.vigil.core.config.Settings;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Keeps the age of the data through a restart, which would otherwise hide an old standby's lag. */
final class LagFile {
  private static final String LANE = "voter";
  private static final long SAVE_EVERY_MS = 10_000;
  private static final int NUMBERS = 4;

  /**
   * Times are monotonic here, and of the wall clock in the file.
   *
   * @param own the latest sample that this node's log included
   * @param standbyMs until when the standby site had all writes
   */
  record Content(LogTimeline.Sample own, long standbyMs) {}

  private final Env env;
  private final Settings settings;
  private long dueMs = Long.MIN_VALUE;
  private boolean failing;

  LagFile(Env env, Settings settings) {
    this.env = env;
    this.settings = settings;
  }

  /** Null unless there is one for this group. */
  Content read(String group) {
    try {
      String[] fields =
          env.disk().exists(path())
              ? env.disk().readText(path()).strip().split(" ", -1)
              : new String[0];
      long[] numbers =
          Arrays.stream(fields)
              .skip(1)
              .mapToLong(Position::number)
              .filter(each -> each >= 0)
              .toArray();
      if (numbers.length != NUMBERS || !fields[0].equals(group)) {
        return null;
      }
      return new Content(
          new LogTimeline.Sample(new LogPosition(numbers[0], numbers[1]), monotonicMs(numbers[2])),
          monotonicMs(numbers[3]));
    } catch (IOException e) {
      env.log().warning("Cannot read " + path() + ": " + e.getMessage());
      return null;
    }
  }

  boolean isDue() {
    return env.clock().monotonicMs() >= dueMs;
  }

  void save(String group, Content content) {
    dueMs = Long.MAX_VALUE;
    LogPosition position = content.own.position();
    String path = path();
    String line =
        String.join(
            " ",
            group,
            position.epoch() + " " + position.offset(),
            (content.own.atMs() + originMs()) + " " + (content.standbyMs + originMs()) + "\n");
    env.offload()
        .run(
            LANE,
            () ->
                env.disk().replace(path, path + ".tmp", line.getBytes(StandardCharsets.ISO_8859_1)),
            failure -> {
              if (failure != null && !failing) {
                env.log().warning("Cannot save " + path + ": " + failure.getMessage());
              }
              failing = failure != null;
              dueMs = env.clock().monotonicMs() + SAVE_EVERY_MS;
            });
  }

  private long monotonicMs(long wallMs) {
    return Math.min(env.clock().monotonicMs(), wallMs - originMs());
  }

  private long originMs() {
    return env.clock().wallMs() - env.clock().monotonicMs();
  }

  private String path() {
    return Sidecar.LAG.path(settings);
  }
}
