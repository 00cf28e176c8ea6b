package io.vigil.backup.importer;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** One attempt's way to the source's data. */
interface Source extends Closeable {
  /** Adds the present data of each shard. */
  void read(Images into) throws IOException;

  /** As {@link #read}, when nothing will be copied. */
  default void preview(Images into) throws IOException {
    read(into);
  }

  /** The first images have a key of this module type. */
  default void foundModuleValue(String type, byte[] key, int database) {}

  /** The first images have been copied. */
  default void copied(Images images, Definitions definitions) throws IOException {}

  /** Brings the target to the state of these later images, and returns how to compare the two. */
  Comparison advanceTo(Images images) throws IOException;

  /** Passes on recent writes. Returns how far the target is behind, in milliseconds. */
  default long catchUp() throws IOException {
    return 0;
  }

  /** Once writes have stopped: passes on the last, and throws unless the target has them all. */
  default void finish() throws IOException {}

  /** After {@link #finish}: copies and compares the keys whose writes could not be replayed. */
  default void copyInexact() throws IOException {}

  /** Throws if the source has changed in a way that may have caused another failure. */
  default void requireSameLayout() throws IOException {}

  @Override
  default void close() throws IOException {}

  /** Exported RDB files. */
  record Exports(List<Path> files, Path spool) implements Source {
    @Override
    public void read(Images into) throws IOException {
      for (Path file : files) {
        into.addFile(file, spool);
      }
    }

    @Override
    public Comparison advanceTo(Images images) {
      return new Comparison(0, Set.of());
    }
  }
}
