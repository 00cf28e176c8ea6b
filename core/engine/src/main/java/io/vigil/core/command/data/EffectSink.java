package io.vigil.core.command.data;

import io.vigil.core.base.Arguments;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.session.Session;
import io.vigil.core.session.Watches;

/**
 * Where the effects of commands go: bound by the node to propagation, keyspace events and watched
 * keys.
 */
public interface EffectSink extends Watches.Keys {
  /** A key was changed or removed. */
  void modified(int database, byte[] key, int offset, int length);

  /** As {@link #modified}, when only TTLs have changed. */
  default void expiryChanged(int database, byte[] key, int offset, int length) {
    modified(database, key, offset, length);
  }

  /** As {@link #modified} for clients, although the key is unchanged. */
  void touched(int database, byte[] key, int offset, int length);

  /**
   * A whole database is about to be emptied, or replaced by {@code replacement} (-1 for nothing).
   */
  void modifiedDatabase(int database, int replacement);

  /** A client is about to empty a database. */
  default void flushing(int database) {}

  /**
   * All keys of a database, or of all, are other ones or gone: copies of values that clients keep
   * are void.
   */
  void allKeysChanged();

  /** A keyspace event. */
  void event(NotifyClass type, String event, int database, byte[] key, int offset, int length);

  /** {@code words}, which own their bytes, belong to the effects of the running command. */
  void alsoPropagate(int database, Arguments words, Recipients recipients);

  /** Whether somebody records effects, which therefore are kept until the command is over. */
  default boolean isRecording() {
    return false;
  }

  /** The number of buffers that each effect is copied into. */
  default int copies() {
    return 0;
  }

  /** A transaction or script begins: its effects belong together. */
  void beginUnit();

  /** The unit ends. */
  void endUnit();

  /** True if the open unit has effects that wait for its end. */
  default boolean hasUnitEffects() {
    return false;
  }

  /**
   * Whether anybody knows of the changes: replicas, files, clients. Where nobody does, a command
   * may fail in the middle of them.
   */
  default boolean isHeard() {
    return true;
  }

  /** The command of a client that waited is about to be run again. */
  default void retries(Session client) {}

  /** The command of a client that waited has been run, in so many ns: its effects go out. */
  default void servedBlocked(DataInvocation invocation, long nanos) {}

  /** It found nothing but, perhaps, a key whose time had come: that goes out. */
  default void stillWaits() {}

  /** Either way its client may now be told of what it has changed. */
  default void retried() {}

  /**
   * All data have been removed at a client's request.
   *
   * @return true if the data file holds the empty data set now
   */
  default boolean flushedEverything() {
    return false;
  }
}
