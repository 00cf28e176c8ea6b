package io.vigil.core.persist.load;

import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.aof.Seal;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.rdb.RdbException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** Compares the files of a sealed backup with their sizes and checksums, in steps. */
final class SealCheck {
  private final Env env;
  private final LoadState state;
  private final AofFiles files;
  private final FileSteps steps;
  private final ArrayDeque<Segment> remaining = new ArrayDeque<>();
  private final boolean mayHaveGrown;
  private final Consumer<String> done;
  private Seal.Digest digest;

  /**
   * @param mayHaveGrown whether another server may have appended to the last file, as its AOF
   * @param done receives what is wrong, or null
   */
  SealCheck(Env env, LoadState state, AofFiles files, boolean mayHaveGrown, Consumer<String> done) {
    this.env = env;
    this.state = state;
    this.files = files;
    this.steps = new FileSteps(env, state);
    this.mayHaveGrown = mayHaveGrown;
    this.done = done;
  }

  /** Calls {@code done} at once if nothing is sealed. */
  void start(Manifest manifest) {
    manifest.toLoad().stream().filter(each -> each.seal() != null).forEach(remaining::add);
    if (remaining.isEmpty()) {
      done.accept(null);
    } else {
      state.begin(remaining.stream().mapToLong(each -> each.seal().size()).sum(), false);
      step();
    }
  }

  private void step() {
    Segment segment = remaining.getFirst();
    String path = files.path(segment.name());
    String problem = null;
    try {
      if (digest == null) {
        steps.open(path);
        digest = new Seal.Digest();
      }
      if (!steps.step(this::take)) {
        problem = remaining.removeFirst().seal().mismatch(path, digest);
        digest = null;
      }
    } catch (IOException | RdbException e) {
      problem = "Cannot read " + path + " of the sealed backup: " + e.getMessage();
    }
    if (problem != null || remaining.isEmpty()) {
      done.accept(problem);
    } else {
      env.timers().schedule(0, this::step);
    }
  }

  private long take(byte[] array, int offset, int length) {
    long sealedBytes = remaining.getFirst().seal().size() - digest.size();
    boolean ignoresRest = mayHaveGrown && remaining.size() == 1;
    digest.update(array, offset, ignoresRest ? (int) Math.min(length, sealedBytes) : length);
    return 0;
  }
}
