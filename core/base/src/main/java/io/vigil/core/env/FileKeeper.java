package io.vigil.core.env;

import java.util.List;
import java.util.function.Function;

/** Remembers a node's small state files, and puts them back if another program removes them. */
public interface FileKeeper {
  /** With the Unix time in milliseconds, the directory for files that a node displaces. */
  String REPLACED = "vigil-replaced-";

  /** Which changes by other programs are undone. */
  enum Protection {
    NONE,
    /** An operator may edit the file, so only a missing or cut-off one is written again. */
    EDITABLE,
    EXACT
  }

  /** {@code failure} says why the file could not be written again, or is null. */
  record Loss(String path, String change, String failure) {}

  /**
   * Applies to the files that {@link Disk#replace} and {@link Disk#readText} handle from now on.
   */
  void protect(Function<String, Protection> byPath);

  /**
   * For a file of fixed size that its owner holds open, and has to create again itself. It is
   * watched until its loss, or until {@link Disk#delete}.
   */
  void watch(String path, Runnable onLoss);

  /**
   * For a periodic job. A change counts once two calls in a row have seen it, so that a program
   * which is still moving or deleting files can finish.
   *
   * @param needsDirectory whether to create a missing data directory that had no state files
   * @param owners receives the actions of {@link #watch}, which the caller runs in the core
   */
  List<Loss> repair(boolean needsDirectory, List<Runnable> owners);
}
