package io.vigil.backup.store;

import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A value that is read from files, and again when their contents have changed. If the new files are
 * invalid, the old value stays in use. Safe for use by several threads.
 */
public final class Reloaded<T> implements Supplier<T> {
  private final String what;
  private final List<Path> paths;
  private final Loader<T> loader;
  private final Consumer<String> log;
  private List<String> contents;
  private T value;

  /** Reads the files. */
  public interface Loader<T> {
    T load() throws IOException;
  }

  /**
   * @param what names the files in the log
   * @param paths files, or directories of them
   * @throws IOException if the first load fails
   */
  public Reloaded(String what, List<Path> paths, Loader<T> loader, Consumer<String> log)
      throws IOException {
    this.what = what;
    this.paths = paths;
    this.loader = loader;
    this.log = log;
    contents = read();
    value = loader.load();
  }

  @Override
  public synchronized T get() {
    List<String> now = read();
    if (!now.equals(contents)) {
      contents = now;
      try {
        value = loader.load();
        log.accept("Reloaded " + what);
      } catch (IOException e) {
        log.accept(
            "Warning: Cannot reload " + what + "; no change is made: " + SystemErrors.reason(e));
      }
    }
    return value;
  }

  private List<String> read() {
    List<String> all = new ArrayList<>();
    for (Path path : paths) {
      try (Stream<Path> files = Files.isDirectory(path) ? Files.list(path) : Stream.of(path)) {
        // A pipe can be read only once.
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          all.add(file + "\n" + Files.readString(file, StandardCharsets.ISO_8859_1));
        }
      } catch (IOException e) {
        all.add(e.toString()); // The loader reports a file that it needs.
      }
    }
    return all;
  }
}
