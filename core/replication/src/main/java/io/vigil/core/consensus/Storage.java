package io.vigil.core.consensus;

import io.vigil.core.config.Durability;
import io.vigil.core.propagation.Position;
import java.util.function.Consumer;

/** What the consensus protocol needs to know about persistence. */
public interface Storage {
  /** The name of the file for the voter's own state. */
  String voterFile();

  /** True if the node starts from its AOF. */
  boolean isAppendOnly();

  /** True if the configuration has every write fsynced before it is acknowledged. */
  boolean fsyncsAlways();

  /** {@link Durability#ALWAYS} outside a group. */
  Durability durability();

  /** True if the AOF has a base and takes effects. */
  boolean isComplete();

  /** Writes pending effects; true if all data then survive the end of this process. */
  boolean isWritten();

  /** The position that the files would be loaded at after a crash; null if they name none. */
  Position writtenPosition();

  /** Writes pending effects; true if all data and the view are then on disk. */
  boolean isDurable();

  /** The position that the fsynced files would be loaded at; null if they name none. */
  Position durablePosition();

  /** How long the last fsync took, or the age of the one in progress if that is more. */
  long fsyncMs();

  /** Forces the data and their exact position to disk; false if that is not possible now. */
  boolean force();

  /** As {@link #force}, in a job. False if it cannot begin, and {@code then} does not follow. */
  boolean forceLater(Consumer<Boolean> then);
}
