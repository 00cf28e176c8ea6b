package io.vigil.core.env;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Work that must not run in the core: encoding, compression, disk. A job owns the buffers it is
 * given and reaches no page, structure or database.
 */
public interface Offload {
  /**
   * Runs {@code job} outside the core, then {@code completion} in the core. Jobs of one {@code
   * lane} run one after the other, in the order they were submitted; jobs of different lanes may
   * overlap.
   */
  <T> void submit(String lane, Callable<T> job, Completion<T> completion);

  /** As {@link #submit}, for a job without a result. {@code then} receives its failure, or null. */
  default void run(String lane, FileJob job, Consumer<Exception> then) {
    submit(
        lane,
        () -> {
          job.run();
          return null;
        },
        (unused, failure) -> then.accept(failure));
  }

  /**
   * Blocks the core until {@code lane} is empty, and runs the completions meanwhile. This is for a
   * shutdown, and for other code that is about to use the lane's files directly.
   */
  void await(String lane);

  /** Work on files. */
  @FunctionalInterface
  interface FileJob {
    void run() throws IOException;

    /** Runs the job, and returns its failure or null. */
    default IOException attempt() {
      try {
        run();
        return null;
      } catch (IOException e) {
        return e;
      }
    }
  }

  /** How a job ended. */
  @FunctionalInterface
  interface Completion<T> {
    /**
     * Exactly one of the two is meaningful: {@code failure} is null when the job returned {@code
     * result}.
     */
    void done(T result, Exception failure);
  }
}
