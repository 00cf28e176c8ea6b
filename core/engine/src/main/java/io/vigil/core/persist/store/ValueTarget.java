package io.vigil.core.persist.store;

import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.rdb.ValueNote;
import java.io.IOException;

/**
 * A target that takes a snapshot value by value. Between the two calls, {@link #write} gets the
 * serialized value without its key; it must ignore what it gets at other times.
 */
public interface ValueTarget extends SnapshotTarget {
  /** True if it has taken a whole value from the image, which is then not serialized. */
  boolean takeImage(ImageBuffer image);

  /** The image has the key and its metadata, and is valid during the call. */
  void beginValue(ImageBuffer image, int rdbType, int rdbVersion) throws IOException;

  void endValue() throws IOException;

  /** Follows the end of the value that it belongs to. */
  void note(ValueNote note) throws IOException;
}
