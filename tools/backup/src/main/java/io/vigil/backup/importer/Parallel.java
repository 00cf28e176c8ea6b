package io.vigil.backup.importer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Does the same for several nodes at once. */
final class Parallel {
  interface Task<T> {
    void run(T item) throws IOException;
  }

  private Parallel() {}

  /** Returns, or throws the first failure, only once no task runs any more. */
  static <T> void forEach(Collection<T> items, int threads, Task<T> task) throws IOException {
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      List<Future<T>> results = new ArrayList<>();
      for (T item : items) {
        results.add(
            pool.submit(
                () -> {
                  task.run(item);
                  return item;
                }));
      }
      try {
        for (Future<T> result : results) {
          result.get();
        }
      } finally {
        results.forEach(each -> each.cancel(false));
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
