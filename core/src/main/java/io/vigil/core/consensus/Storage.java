package io.vigil.core.consensus;

/** What the consensus protocol needs to know about persistence. */
public interface Storage {
  /** The name of the file for the voter's own state. */
  String voterFile();

  /** True if the node starts from its AOF. */
  boolean isAppendOnly();

  /** True if the configuration has every write fsynced before it is acknowledged. */
  boolean fsyncsAlways();

  /** Writes pending effects; true if all data and the view are then on disk. */
  boolean isDurable();

  /** The offset that the fsynced files would be loaded at; -1 if they name none. */
  long durableOffset();

  /** Forces the data and their exact position to disk; false if that is not possible now. */
  boolean force();
}
